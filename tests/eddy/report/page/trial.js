// The page's model of a trial: its lanes, operations, messages and faults.
//
// Times are in microseconds since the start of the main phase; setup messages have negative times.
// Anything with a duration starts at `t0` and ends at `t1`.

import {parseJson} from "./load.js";

/** The final state of a message. */
export const DELIVERED = 0, LOST = 1, IN_FLIGHT = 2;

/** The category of a message: to or from a client, between nodes, or to or from a service. */
export const CLIENT = 0, NODE = 1, SERVICE = 2;

/** The styles in which messages are drawn. The first three are indexed by category. */
export const MESSAGE_STYLES = ["client", "node", "service", "duplicate", "lost"];
const DUPLICATE_STYLE = 3, LOST_STYLE = 4;

/** Describes each workload's operations. See "Workloads" in README.md. */
const WORKLOADS = {
  "unique-ids": {formats: {generate: "new-value"}},
  "broadcast": {formats: {broadcast: "value", read: "values"}, charts: ["stable-latency"]},
  "g-set": {formats: {add: "value", read: "values"}, charts: ["stable-latency"]},
  "kafka": {
    valueName: "message", charts: ["lag"], hasLogs: true,
    formats: {send: "log", poll: "log", txn: "log", assign: "keys"},
  },
  "lin-kv": {valueName: "value", formats: {read: "register", write: "register", cas: "register"}},
  "txn-rw-register": {valueName: "value", formats: {txn: "txn"}},
  "txn-list-append": {valueName: "value", formats: {txn: "txn"}},
};

/** Builds the model from the result of loadData(). */
export function buildTrial({results, history, faults, logs, messageLines}) {
  const options = results.options ?? {}, nodeCount = options["node-count"] || 1;
  const name = options.workload ?? "";
  const description = options.custom ? {} : WORKLOADS[name];
  const trial = {
    results, options, logs, messageLines,
    workload: {name, valueName: "", formats: {}, charts: [], hasLogs: false, ...description},
    nodes: options.nodes ?? Array.from({length: nodeCount}, (_, i) => "n" + i),
    workerCount: options.concurrency || nodeCount,
  };
  const lines = messageLines.map((line) => parseJson(line));
  trial.unrecordedCount = lines.at(-1)?.left_out === undefined ? 0 : lines.pop().left_out;
  trial.hasAllMessages = trial.unrecordedCount === 0 &&
      !lines.some(({message}) => Object.values(message.body ?? {}).some(isPlaceholder));

  trial.lanes = buildLanes(trial, lines);
  trial.laneByName = new Map(trial.lanes.flatMap(({names}, i) => names.map((key) => [key, i])));

  trial.ops = pairOperations(trial, history);
  trial.opByIndex = new Map(trial.ops.flatMap((op) => [[op.index, op], [op.endIndex, op]]));
  trial.opsByWorker = Array.from({length: trial.workerCount}, () => []);
  for (const op of trial.ops) trial.opsByWorker[op.worker].push(op);

  const messages = trial.messages = buildMessageTable(trial, lines);

  trial.start = messages.count > 0 ? messages.t0[0] : 0;
  trial.end = trial.ops.reduce((end, op) => Math.max(end, op.t1), 1000);
  trial.lastEventTime = messages.t1.reduce((last, t1) => Math.max(last, t1), trial.end);
  trial.faults = faults.map((fault) => buildFault(trial, fault));
  return trial;
}

/** Whether the value is "(N bytes)", which eddy substitutes for a long value. */
function isPlaceholder(value) {
  return typeof value === "string" && /^\(\d+ bytes\)$/.test(value);
}

/**
 * Converts a fault's times, and groups its nodes by effect in `groups`: [{effect, nodes}]. The list
 * of nodes is empty if the fault affects the whole network.
 */
function buildFault(trial, {began_ns, ended_ns, effects, ...fault}) {
  const byEffect = Object.groupBy(Object.keys(effects), (node) => effects[node]);
  const groups = Object.entries(byEffect).map(([effect, nodes]) =>
    ({effect, nodes: nodes.filter((node) => trial.nodes.includes(node))}));
  return {
    ...fault, groups, t0: began_ns / 1000, t1: ended_ns === null ? trial.end : ended_ns / 1000,
    name: `${fault.kind} ${groups.map(({nodes}) => nodes.join(" ")).join(" | ")}`,
  };
}

/** Pairs invocations with completions. A pending operation lasts until the history ends. */
function pairOperations({nodes, workerCount, workload, laneByName}, history) {
  const ops = [], pending = new Map();  // by process
  for (const event of history) {
    const time = event.time / 1000;
    if (event.process === "nemesis") continue;
    if (event.type === "invoke") {
      const worker = event.process % workerCount;
      const op = {
        id: ops.length, index: event.index, endIndex: null,
        f: event.f, format: workload.formats[event.f] || "",
        process: event.process, worker, lane: laneByName.get("worker " + worker),
        // Maelstrom's histories name neither, but there a worker never changes its node.
        client: event.client ?? `process ${event.process}`,
        node: event.node ?? nodes[worker % nodes.length],
        request: event.value, reply: null, type: "info", error: null, isPending: true,
        t0: time, t1: Math.max(time, history.at(-1).time / 1000),
      };
      pending.set(event.process, op);
      ops.push(op);
    } else if (pending.has(event.process)) {
      Object.assign(pending.get(event.process), {
        endIndex: event.index, reply: event.value, type: event.type, error: event.error,
        isPending: false, isReplyOmitted: isPlaceholder(event.value), t1: time,
      });
      pending.delete(event.process);
    }
  }
  return ops;
}

/** Returns the process that opens a client, or null if none does. See Worker::open_client(). */
function clientToProcess({workerCount, nodes}, name) {
  if (!/^c[1-9]\d*$/.test(name)) return null;
  const number = name.slice(1) - 1;
  if (number < workerCount) return number;
  return number < workerCount + nodes.length ? null : number - nodes.length;
}

/**
 * Returns the diagram's lanes from top to bottom: each node followed by its workers, then the
 * services, then eddy's setup clients. All clients of a worker share one lane.
 */
function buildLanes(trial, lines) {
  const clients = Array.from({length: trial.workerCount}, () => new Set());
  const services = new Set(), setupClients = new Set();
  for (const name of new Set(lines.flatMap(({message}) => [message.src, message.dest]))) {
    const process = clientToProcess(trial, name);
    if (process !== null) clients[process % trial.workerCount].add(name);
    else if (/^(seq-kv|lin-kv|lww-kv|lin-tso)$/.test(name)) services.add(name);
    else if (!trial.nodes.includes(name)) setupClients.add(name);
  }
  const lanes = [];
  trial.nodes.forEach((node, i) => {
    lanes.push({kind: "node", label: node, names: [node]});
    for (let worker = i; worker < trial.workerCount; worker += trial.nodes.length) {
      const label = `c${worker + 1}${clients[worker].size > 1 ? "…" : ""}`;
      lanes.push({kind: "client", label, names: [...clients[worker], "worker " + worker], worker});
    }
  });
  for (const name of [...services].sort())
    lanes.push({kind: "service", label: name, names: [name]});
  if (setupClients.size > 0) lanes.push({kind: "setup", label: "eddy", names: [...setupClients]});
  return lanes;
}

/**
 * Stores the messages in columns, for speed. Rows are sorted by send time, and each copy of a
 * duplicated message has its own row. `src` and `dest` are lane indexes, `line` is an index into
 * `messageLines`, and `op` is an operation id or -1.
 */
function buildMessageTable(trial, lines) {
  const rows = lines.flatMap(({took_us: delivered = [], lost_us: lost = []}, line) => {
    if (delivered.length + lost.length === 0)
      return [{line, latency: 0, state: IN_FLIGHT, isDuplicate: false}];
    return [
      ...delivered.map((latency, i) => ({line, latency, state: DELIVERED, isDuplicate: i > 0})),
      ...lost.map((latency) => ({line, latency, state: LOST, isDuplicate: delivered.length > 0})),
    ];
  });
  const count = rows.length, opByRequest = new Map();
  const table = {
    count, maxLatency: 0,
    t0: new Float64Array(count), t1: new Float64Array(count),
    src: new Uint16Array(count), dest: new Uint16Array(count),
    state: new Uint8Array(count), style: new Uint8Array(count), isDuplicate: new Uint8Array(count),
    category: new Uint8Array(count), line: new Uint32Array(count),
    op: new Int32Array(count).fill(-1), type: new Array(count),
  };
  rows.forEach(({line, latency, state, isDuplicate}, row) => {
    const {sent_us: sent, message} = lines[line];
    table.t0[row] = sent;
    table.t1[row] = sent + latency;
    table.maxLatency = Math.max(table.maxLatency, latency);
    table.src[row] = trial.laneByName.get(message.src);
    table.dest[row] = trial.laneByName.get(message.dest);
    const kinds = [trial.lanes[table.src[row]].kind, trial.lanes[table.dest[row]].kind];
    const isClient = kinds.includes("client") || kinds.includes("setup");
    const category = isClient ? CLIENT : kinds.includes("service") ? SERVICE : NODE;
    table.category[row] = category;
    table.style[row] = state === LOST ? LOST_STYLE : isDuplicate ? DUPLICATE_STYLE : category;
    table.state[row] = state;
    table.isDuplicate[row] = isDuplicate;
    table.line[row] = line;
    table.type[row] = String(message.body?.type);
    if (isClient) table.op[row] = linkToOperation(trial, sent, message, opByRequest);
  });
  return table;
}

/**
 * Returns the id of the operation that a client's message belongs to, or -1. Requests are matched
 * by time, and replies by `in_reply_to`.
 */
function linkToOperation(trial, time, {src, dest, body}, opByRequest) {
  if (trial.lanes[trial.laneByName.get(dest)].kind === "client")
    return opByRequest.get(`${dest} ${body?.in_reply_to}`) ?? -1;
  const {worker} = trial.lanes[trial.laneByName.get(src)], ops = trial.opsByWorker[worker] ?? [];
  const op = ops[upperBound(ops.length, (i) => ops[i].t0, time + 1) - 1];
  const id = op && time <= op.t1 + 1 ? op.id : -1;
  opByRequest.set(`${src} ${body?.msg_id}`, id);
  return id;
}

/** Returns the index of the first of `count` sorted values that exceeds `limit`, or `count`. */
export function upperBound(count, valueAt, limit) {
  let low = 0, high = count;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (valueAt(middle) <= limit) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Returns a range of rows that includes every message in flight between two times. */
export function rowsBetween({count, t0, maxLatency}, from, to) {
  const sendTime = (row) => t0[row];
  return {
    begin: upperBound(count, sendTime, from - maxLatency - 1e-3),
    end: upperBound(count, sendTime, to),
  };
}

/** Parses a row's message into {src, dest, body}. A body that is not an object is wrapped. */
export function messageAt(trial, row) {
  const {message} = parseJson(trial.messageLines[trial.messages.line[row]]), {body} = message;
  return {...message, body: typeof body === "object" && body !== null ? body : {body}};
}

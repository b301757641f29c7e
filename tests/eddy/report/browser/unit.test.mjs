// Tests of the page's modules that need no browser.

import assert from "node:assert/strict";
import {test} from "node:test";
import {gzipSync} from "node:zlib";
import {loadData, parseJson} from "../page/load.js";
import {formatBody, formatClient} from "../page/text.js";
import {TimeScale, View, collapseIdleTime} from "../page/time.js";
import {buildTrial} from "../page/trial.js";

/** Returns a minimal trial. Each operation and each message is given as [t0, t1]. */
function makeTrial(ops, messages) {
  const end = Math.max(...ops.map(([, t1]) => t1));
  return {
    start: 0, end, lastEventTime: end, faults: [], results: {},
    ops: ops.map(([t0, t1]) => ({t0, t1})),
    messages: {t0: messages.map(([t0]) => t0), t1: messages.map(([, t1]) => t1)},
  };
}

const mostlyIdle =
    makeTrial([[0, 120], [10312500, 10312600]], [[0, 40], [60, 120], [10312500, 10312600]]);

test("a long idle interval is collapsed", () => {
  const {gaps} = collapseIdleTime(mostlyIdle, mostlyIdle.end);
  assert.deepEqual(gaps.map(({t0, t1}) => [t0, t1]), [[120, 10312500]]);
  assert.ok(gaps[0].width < 120);
});

test("time is not collapsed while a message is in flight", () => {
  const trial = makeTrial([[0, 120], [10000000, 10000100]], [[60, 10000050]]);
  assert.equal(collapseIdleTime(trial, trial.end).gaps.length, 0);
});

test("toPosition() is increasing, and toTime() is its inverse", () => {
  const scale =
      new TimeScale([{t0: 1e6, t1: 11e6, width: 3e4}, {t0: 11.2e6, t1: 15e6, width: 3e4}]);
  let previous = -Infinity;
  for (let time = -1e6; time < 2e7; time += 12345.5) {
    const position = scale.toPosition(time);
    assert.ok(position > previous);
    assert.ok(Math.abs(scale.toTime(position) - time) < 1e-3);
    previous = position;
  }
});

test("ticks are spaced apart and labeled with their exact times", () => {
  for (const trial of [mostlyIdle, makeTrial([[0, 13e6]], []), makeTrial([[0, 700]], [])]) {
    const view = new View(trial), spacing = view.span / 8, ticks = view.ticks(spacing);
    assert.ok(ticks.length >= 2);
    ticks.forEach(({time, text}, i) => {
      assert.ok(Math.abs(1e6 * parseFloat(text) - time) < 1e-3, `${text} at ${time}`);
      if (i > 0)
        assert.ok(view.toPosition(time) - view.toPosition(ticks[i - 1].time) >= 0.9 * spacing);
    });
  }
});

test("an operation has the client and the node that the history names, or else Maelstrom's", () => {
  const history = [{process: 0, client: "c10", node: "n2"}, {process: 7}].map(
      (event, index) => ({...event, index, type: "invoke", f: "read", time: index}));
  const results = {options: {"node-count": 3, "concurrency": 6}};
  const {ops} = buildTrial({results, history, messageLines: [], faults: []});
  assert.deepEqual(ops.map(formatClient), ["c10 of n2", "process 7 of n1"]);
});

test("a message is labelled with its values", () => {
  const cas = {create_if_not_exists: true, from: 3, key: "sum", msg_id: 1, to: 5, type: "cas"};
  assert.equal(formatBody(cas), 'cas "sum": 3 → 5');
  assert.equal(formatBody({key: 7, type: "write", value: 5}), "write 7 = 5");
  assert.equal(formatBody({in_reply_to: 1, type: "cas_ok"}), "cas_ok");
});

const skip = !JSON.rawJSON && "this version of Node.js lacks JSON.rawJSON";
test("integers beyond 2^53 stay exact", {skip}, () => {
  const text = '{"a":[9007199254740993,-12345678901234567890,1,2.5],"b":"9007199254740993"}';
  assert.equal(parseJson(text).a[0], 9007199254740993n);
  assert.equal(JSON.stringify(parseJson(text)), text);
});

test("control characters that could disguise text are escaped", async () => {
  const textContent = gzipSync(JSON.stringify({why: "a\u009b\u202eb"})).toString("base64");
  globalThis.document = {
    getElementById: (id) => id === "data-results" && {textContent, remove() {}},
  };
  assert.equal((await loadData()).results.why, "a\\u009b\\u202eb");
});

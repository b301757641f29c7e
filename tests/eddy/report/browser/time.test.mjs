// The page's time axis and numbers, without a browser.

import assert from "node:assert/strict";
import {test} from "node:test";
import {gzipSync} from "node:zlib";
import {loadRun, parseJson} from "../page/load.js";
import {Fold, View, foldOf} from "../page/time.js";

/** A run with operations and messages, [begin, end] each. */
function runOf(ops, messages) {
  const end = Math.max(...ops.map(([, t1]) => t1));
  return {begin: 0, end, lastEvent: end, faults: [], results: {}, ops: ops.map(([t0, t1]) => ({t0, t1})),
    messages: {t0: messages.map(([t0]) => t0), t1: messages.map(([, t1]) => t1)}};
}

const waiting = runOf([[0, 120], [10312500, 10312600]], [[0, 40], [60, 120], [10312500, 10312600]]);

test("a long idle stretch is drawn short", () => {
  const {gaps} = foldOf(waiting, waiting.end);
  assert.deepEqual(gaps.map(({t0, t1}) => [t0, t1]), [[120, 10312500]]);
  assert.ok(gaps[0].width < 120);
});

test("time is not folded while a message is on its way", () => {
  const run = runOf([[0, 120], [10000000, 10000100]], [[60, 10000050]]);
  assert.equal(foldOf(run, run.end).gaps.length, 0);
});

test("places and times are each other's inverse", () => {
  const fold = new Fold([{t0: 1e6, t1: 11e6, width: 3e4}, {t0: 11.2e6, t1: 15e6, width: 3e4}]);
  let last = -Infinity;
  for (let time = -1e6; time < 2e7; time += 12345.5) {
    assert.ok(fold.place(time) > last);
    assert.ok(Math.abs(fold.time(fold.place(time)) - time) < 1e-3);
    last = fold.place(time);
  }
});

test("marks stand at round times, apart from each other, and say where they stand", () => {
  for (const run of [waiting, runOf([[0, 13e6]], []), runOf([[0, 700]], [])]) {
    const view = new View(run), apart = view.span / 8, marks = view.ticks(apart);
    assert.ok(marks.length >= 2);
    marks.forEach(({time, text}, i) => {
      assert.ok(Math.abs(1e6 * parseFloat(text) - time) < 1e-3, `${text} at ${time}`);
      if (i > 0) assert.ok(view.place(time) - view.place(marks[i - 1].time) >= 0.9 * apart);
    });
  }
});

test("integers beyond 2^53 stay exact", {skip: !JSON.rawJSON && "this Node.js has no JSON.rawJSON"}, () => {
  const text = '{"a":[9007199254740993,-12345678901234567890,1,2.5],"b":"9007199254740993"}';
  assert.equal(parseJson(text).a[0], 9007199254740993n);
  assert.equal(JSON.stringify(parseJson(text)), text);
});

test("characters that could disguise a node's text are spelled out", async () => {
  const textContent = gzipSync(JSON.stringify({why: "a\u009b\u202eb"})).toString("base64");
  globalThis.document = {getElementById: (id) => /results|links/.test(id) && {textContent, remove() {}}};
  assert.equal((await loadRun()).results.why, "a\\u009b\\u202eb");
});

// Opens the reports that scripts/test_report.sh made (REPORTS has a directory for each run) and uses them
// as a person would.

import assert from "node:assert/strict";
import {mkdirSync, readdirSync, readFileSync} from "node:fs";
import {join} from "node:path";
import {test} from "node:test";
import {open, settle, recordedMessages, arrowsOf, noBrowser} from "./browser.mjs";

const reports = process.env.REPORTS, screenshots = process.env.SCREENSHOTS;
const limits = {timeout: 300000, skip: noBrowser};  // a busy machine is slow

async function picture(page, name) {
  if (!screenshots) return;
  mkdirSync(screenshots, {recursive: true});
  await page.screenshot({path: join(screenshots, name + ".png"), fullPage: true});
}

/** A test with the report of that run open, which must cause no errors, warnings or requests. */
function use(run, what, f, look) {
  test(`${run}: ${what}`, limits, async (t) => {
    const {page, problems} = await open(t, join(reports, run), look);
    await f(page);
    assert.deepEqual(problems, []);
  });
}

async function follow(page, text) {
  await page.fill("#search", text);
  await page.press("#search", "Enter");
  await settle(page);
}

async function showFinding(page, number = 0) {
  await page.locator(".cause").nth(number).click();
  await settle(page);
}

for (const run of readdirSync(reports).sort())
  use(run, "says whether it is valid, and findings lead to their place", async (page) => {
    const {valid, messages} = await page.evaluate(() =>
      ({valid: eddyReport.run.results.valid, messages: eddyReport.run.messages.count}));
    if (messages > 0)
      assert.equal(messages, recordedMessages(join(reports, run)).reduce((sum, each) => sum + arrowsOf(each), 0));
    assert.match(await page.textContent(".badge"), valid === true ? /✓ valid/ : valid === false ? /✗ invalid/ : /unknown/);
    await picture(page, run);
    if (valid !== false) return;
    await showFinding(page);
    await picture(page, `${run}-finding`);
    const isInView = await page.evaluate(() => {
      const {run: {ops}, scene: {finding, followed}, view} = eddyReport;
      return finding.ops.every((op) => followed.ops.has(op.id) && op.t1 >= view.t0 && ops[op.id].t0 <= view.t1);
    });
    assert.ok(isInView);
  });

use("broadcast-valid", "a value can be followed to every node", async (page) => {
  await follow(page, "3");
  assert.equal(await page.evaluate(() => eddyReport.scene.followed.holders.map(({node}) => node).sort().join()), "n0,n1,n2,n3,n4");
  assert.match(await page.textContent(".toolbar"), /Following value 3/);
  await page.click("#panel .steps button >> nth=0");
  assert.match(await page.textContent("#panel"), /broadcast 3/);
});

use("broadcast-valid", "a click on an arrow shows its message and follows its value", async (page) => {
  const row = await page.evaluate(() => {
    const {run: {messages: m}, view} = eddyReport;
    const found = m.type.findIndex((type, i) => type === "broadcast" && m.t0[i] > 1e6);
    view.set(m.t0[found] - 2000, m.t0[found] + 2000);
    return found;
  });
  await settle(page);
  const {x0, y0, x1, y1} = await page.evaluate((i) => eddyReport.diagram.frame.arrow(i), row);
  await page.click("#diagram", {position: {x: (x0 + x1) / 2, y: (y0 + y1) / 2}});
  await settle(page);
  assert.equal(await page.evaluate(() => eddyReport.scene.selected.row), row);
  assert.match(await page.textContent("#panel pre"), /"type": ?"broadcast"/);
  assert.notEqual(await page.evaluate(() => eddyReport.scene.followed.term.value), undefined);
});

use("broadcast-valid", "keys, wheel and buttons zoom, move, step and stop", async (page) => {
  const span = () => page.evaluate(() => eddyReport.view.span), whole = await span();
  await page.focus("#diagram");
  await page.keyboard.press("+");
  assert.ok(await span() < whole);
  const begin = await page.evaluate(() => eddyReport.view.t0);
  await page.keyboard.press("ArrowRight");
  assert.ok(await page.evaluate(() => eddyReport.view.t0) > begin);
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  assert.notEqual(await page.evaluate(() => eddyReport.scene.followed), null);
  await page.keyboard.press("Escape");
  assert.equal(await page.evaluate(() => eddyReport.scene.followed), null);
  await page.click("text=Whole run");
  assert.ok(Math.abs(await span() - whole) < 1);
  await page.hover("#diagram");
  await page.keyboard.down("Control");
  await page.mouse.wheel(0, -120);
  await settle(page);
  assert.ok(await span() < whole);
});

use("broadcast-valid", "filters hide messages", async (page) => {
  const shown = () => page.evaluate(() => eddyReport.scene.shown.reduce((a, b) => a + b, 0)), all = await shown();
  await page.click(".filters summary");
  await page.click('.filters input[data-name="replicate"]');
  assert.ok(await shown() < all);
  await page.click("text=Remove filters");
  assert.equal(await shown(), all);
});

use("broadcast-valid", "a figure and its details are on separate lines", async (page) => {
  const [value, details] = await page.locator(".figures > div").first().locator("dd")
      .evaluateAll((all) => all.map((each) => each.getBoundingClientRect().toJSON()));
  assert.ok(value.bottom <= details.top + 1);
});

use("broadcast-smallest", "the first line says why values are lost", async (page) => {
  assert.match(await page.locator(".cause").first().textContent(), /nodes sent nothing to each other/);
});

use("broadcast-smallest", "the smallest test links to the whole one", async (page) => {
  assert.equal(await page.locator('a[href="../report.html"]').count(), 1);
});

use("kafka-invalid", "a finding shows the log of its key", async (page) => {
  await showFinding(page);
  assert.ok(await page.locator(".log td").count() > 0);
});

use("txn-rw-register-invalid", "a cycle of transactions is drawn over them", async (page) => {
  const number = await page.evaluate(() => eddyReport.findings.findIndex((finding) => finding.cycle));
  await page.evaluate((i) => document.querySelectorAll(".cause")[i].click(), number);
  const path = await page.evaluate(() => eddyReport.scene.finding.path.map(({label}) => label));
  assert.ok(path.length >= 3 && path[0] === "T1" && path.at(-1) === "T1");
});

use("lin-kv-invalid", "an order of a key's operations ends at the one that has no place", async (page) => {
  const path = await page.evaluate(() => eddyReport.findings.find((finding) => finding.path.length > 0).path);
  assert.equal(path.at(-1).label, "✕");
  path.slice(0, -1).forEach(({op, time}, i) => assert.ok(op.t0 <= time && time <= op.t1 && (i === 0 || time > path[i - 1].time)));
});

use("long-integers", "integers beyond 2^53 are exact, and Maelstrom's verdict is shown", async (page) => {
  assert.match(await page.textContent(".verdict"), /own verdict: ✗ invalid/);
  await follow(page, "9007199254740993");
  assert.match(await page.textContent("#panel"), /9007199254740993/);
});

for (const [name, look] of [["phone", {width: 390, height: 800, touch: true}], ["dark", {dark: true}]])
  use("broadcast-valid", `fits a ${name} screen`, async (page) => {
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    await picture(page, `broadcast-valid-${name}`);
  }, look);

use("kafka-long", "100,000 messages are drawn as few lines", async (page) => {
  const {count, lines} = await page.evaluate(() =>
    ({count: eddyReport.run.messages.count, lines: eddyReport.diagram.frame.paint().lines}));
  assert.ok(count > 100000 && lines <= 4000, `${count} messages, ${lines} lines`);
});

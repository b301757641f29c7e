// End-to-end tests of the reports that tests/eddy/scripts/test_report.sh generates. $REPORTS has one
// subdirectory per report.

import assert from "node:assert/strict";
import {mkdirSync, readdirSync} from "node:fs";
import {join} from "node:path";
import {test} from "node:test";
import {countRecordedMessages, openReport, skipReason, waitForRedraw} from "./browser.mjs";

const {REPORTS, SCREENSHOTS} = process.env;
const TEST_OPTIONS = {timeout: 300000, skip: skipReason};  // allow for a busy machine

async function saveScreenshot(page, name) {
  if (!SCREENSHOTS) return;
  mkdirSync(SCREENSHOTS, {recursive: true});
  await page.screenshot({path: join(SCREENSHOTS, name + ".png"), fullPage: true});
}

/** Defines a test of one report. Any error, warning or network request fails it. */
function testReport(report, description, body, screen) {
  test(`${report}: ${description}`, TEST_OPTIONS, async (t) => {
    const {page, problems} = await openReport(t, join(REPORTS, report), screen);
    await body(page);
    assert.deepEqual(problems, []);
  });
}

async function follow(page, text) {
  await page.fill("#search", text);
  await page.press("#search", "Enter");
  await waitForRedraw(page);
}

async function showFirstFinding(page) {
  await page.locator(".finding").first().click();
  await waitForRedraw(page);
}

for (const report of readdirSync(REPORTS).sort())
  testReport(report, "shows the verdict, and a finding reveals its operations", async (page) => {
    const valid = await page.evaluate(() => eddyReport.trial.results.valid);
    const count = await page.evaluate(() => eddyReport.trial.messages.count);
    if (count > 0) assert.equal(count, countRecordedMessages(join(REPORTS, report)));
    assert.match(await page.textContent(".badge"),
        valid === true ? /✓ valid/ : valid === false ? /✗ invalid/ : /unknown/);
    await saveScreenshot(page, report);
    if (valid !== false) return;
    const why = await page.evaluate(() => eddyReport.trial.results.why);
    assert.equal(await page.locator(".verdict .line").first().textContent(), why);
    await showFirstFinding(page);
    await saveScreenshot(page, `${report}-finding`);
    assert.ok(await page.evaluate(() => {
      const {scene: {finding, trace}, view} = eddyReport;
      return finding.ops.every((op) =>
        trace.ops.has(op.id) && op.t1 >= view.t0 && op.t0 <= view.t1);
    }));
  });

testReport("broadcast-valid", "a value can be followed to every node", async (page) => {
  await follow(page, "3");
  const nodes = await page.evaluate(() => eddyReport.scene.trace.holders.map(({node}) => node));
  assert.deepEqual(nodes.sort(), ["n0", "n1", "n2", "n3", "n4"]);
  assert.match(await page.textContent(".toolbar"), /Following value 3/);
  await page.click("#panel .steps button >> nth=0");
  assert.match(await page.textContent("#panel"), /broadcast 3/);
});

testReport("broadcast-valid", "clicking selects an arrow and follows its value", async (page) => {
  const row = await page.evaluate(() => {
    const {trial: {messages: {type: types, t0}}, view} = eddyReport;
    const found = types.findIndex((type, i) => type === "broadcast" && t0[i] > 1e6);
    view.setTimes(t0[found] - 2000, t0[found] + 2000);
    return found;
  });
  await waitForRedraw(page);
  const {x0, y0, x1, y1} = await page.evaluate((i) => eddyReport.diagram.frame.arrow(i), row);
  await page.click("#diagram", {position: {x: (x0 + x1) / 2, y: (y0 + y1) / 2}});
  await waitForRedraw(page);
  assert.equal(await page.evaluate(() => eddyReport.scene.selected.row), row);
  assert.match(await page.textContent("#panel pre"), /"type": ?"broadcast"/);
  assert.notEqual(await page.evaluate(() => eddyReport.scene.trace.term.value), undefined);
});

testReport("broadcast-valid", "the keyboard, wheel and toolbar control the view", async (page) => {
  const span = () => page.evaluate(() => eddyReport.view.span), fullSpan = await span();
  await page.focus("#diagram");
  await page.keyboard.press("+");
  assert.ok(await span() < fullSpan);
  const start = await page.evaluate(() => eddyReport.view.t0);
  await page.keyboard.press("ArrowRight");
  assert.ok(await page.evaluate(() => eddyReport.view.t0) > start);
  await page.keyboard.press("ArrowDown");
  await page.keyboard.press("Enter");
  assert.notEqual(await page.evaluate(() => eddyReport.scene.trace), null);
  await page.keyboard.press("Escape");
  assert.equal(await page.evaluate(() => eddyReport.scene.trace), null);
  await page.click('button:text("Zoom to fit")');
  assert.ok(Math.abs(await span() - fullSpan) < 1);
  await page.hover("#diagram");
  await page.keyboard.down("Control");
  await page.mouse.wheel(0, -120);
  await waitForRedraw(page);
  assert.ok(await span() < fullSpan);
});

testReport("broadcast-valid", "filters hide messages", async (page) => {
  const count = () => page.evaluate(() => eddyReport.scene.rowMask.reduce((a, b) => a + b, 0));
  const total = await count();
  await page.click(".filters summary");
  await page.click('.filters input[data-name="replicate"]');
  assert.ok(await count() < total);
  await page.click("text=Clear filters");
  assert.equal(await count(), total);
});

testReport("broadcast-valid", "a metric and its note are on separate lines", async (page) => {
  const [value, note] = await page.locator(".metrics > div").first().locator("dd")
      .evaluateAll((cells) => cells.map((cell) => cell.getBoundingClientRect().toJSON()));
  assert.ok(value.bottom <= note.top + 1);
});

testReport("broadcast-smallest", "the summary says that nodes were silent", async (page) => {
  const text = await page.innerText("body");
  assert.match(text, /nodes sent nothing to each other/);
});

testReport("kafka-invalid", "a finding shows the log of its key", async (page) => {
  await showFirstFinding(page);
  assert.ok(await page.locator(".log td").count() > 0);
});

testReport("txn-rw-register-invalid", "a dependency cycle is drawn as a path", async (page) => {
  const index = await page.evaluate(() => eddyReport.findings.findIndex(({cycle}) => cycle));
  await page.evaluate((i) => document.querySelectorAll(".finding")[i].click(), index);
  const labels = await page.evaluate(() => eddyReport.scene.finding.path.map(({label}) => label));
  assert.ok(labels.length >= 3 && labels[0] === "T1" && labels.at(-1) === "T1");
});

testReport("lin-kv-invalid", "the linearization ends at the illegal operation", async (page) => {
  const {path} = await page.evaluate(() =>
    eddyReport.findings.find((finding) => finding.path.length > 0));
  assert.equal(path.at(-1).label, "✕");
  path.slice(0, -1).forEach(({op, time}, i) =>
    assert.ok(op.t0 <= time && time <= op.t1 && (i === 0 || time > path[i - 1].time)));
});

testReport("broadcast-invalid", "links to the smallest test, which has no charts", async (page) => {
  await page.waitForSelector(".charts figure");
  await page.click(".verdict a");
  await page.waitForSelector("html[data-ready=yes]");
  assert.match(page.url(), /smallest/);
  assert.equal(await page.locator(".charts").count(), 0);
});

testReport("long-integers", "includes the nodes' logs", async (page) => {
  assert.match(await page.locator("details", {hasText: "n0.log"}).textContent(), /<b>started/);
});

testReport("long-integers", "shows Maelstrom's verdict and exact integers", async (page) => {
  assert.match(await page.textContent(".verdict"), /✗ invalid.*judged by Maelstrom/);
  await follow(page, "9007199254740993");
  assert.match(await page.textContent("#panel"), /9007199254740993/);
});

const SCREENS = {phone: {width: 390, height: 800, touch: true}, dark: {dark: true}};
for (const [name, screen] of Object.entries(SCREENS))
  testReport("broadcast-valid", `fits a ${name} screen`, async (page) => {
    assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
    await saveScreenshot(page, `broadcast-valid-${name}`);
  }, screen);

testReport("kafka-long", "100,000 messages are drawn as at most 4,000 arrows", async (page) => {
  const count = await page.evaluate(() => eddyReport.trial.messages.count);
  const {arrowCount} = await page.evaluate(() => eddyReport.diagram.frame.paint());
  assert.ok(count > 100000 && arrowCount <= 4000, `${count} messages, ${arrowCount} arrows`);
});

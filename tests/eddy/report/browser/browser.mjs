// Helpers that open reports in headless Chromium.

import assert from "node:assert/strict";
import {existsSync, readFileSync} from "node:fs";
import {join} from "node:path";
import {after} from "node:test";
import {pathToFileURL} from "node:url";
import {gunzipSync} from "node:zlib";

const {chromium} = await import("playwright-core").catch(() => ({}));
const CHROMIUM_PATH = process.env.CHROMIUM || "/usr/bin/chromium";
const CHROMIUM_FLAGS = [
  "--disable-gpu", "--disable-quic", "--no-first-run",
  "--disable-background-networking", "--disable-component-update", "--disable-sync",
];

/** The reason to skip the browser tests, or false if they can run. */
export const skipReason = !existsSync(CHROMIUM_PATH) ? "no browser at " + CHROMIUM_PATH
  : !chromium && "playwright-core is not installed";

// The tests share one browser, but each has its own context.
const browser =
    skipReason ? null : await chromium.launch({executablePath: CHROMIUM_PATH, args: CHROMIUM_FLAGS});
after(() => browser?.close());

/**
 * Opens the report in `directory` for the duration of the test `t`, and waits until it is drawn.
 * Returns {page, problems}; `problems` collects errors, warnings and network requests.
 */
export async function openReport(t, directory, screen = {}) {
  const {width = 1400, height = 900, dark = false, touch = false} = screen;
  const context = await browser.newContext(
      {viewport: {width, height}, colorScheme: dark ? "dark" : "light", hasTouch: touch});
  t.after(() => context.close());
  const page = await context.newPage();
  const problems = [];
  page.on("console", (message) => {
    if (["error", "warning"].includes(message.type())) problems.push(message.text());
  });
  page.on("pageerror", (error) => problems.push(String(error.stack)));
  page.on("request", (request) => {
    if (!/^(file|data|blob):/.test(request.url())) problems.push("request to " + request.url());
  });
  await page.goto(pathToFileURL(join(directory, "report.html")).href);
  await page.waitForFunction(() => document.documentElement.dataset.ready, null, {timeout: 120000});
  const ready = await page.evaluate(() => document.documentElement.dataset.ready);
  assert.equal(ready, "yes", problems.join("\n"));
  await waitForRedraw(page);
  return {page, problems};
}

/** Waits for the charts' debounce delay and two more frames. */
export async function waitForRedraw(page) {
  await page.evaluate(() => new Promise((resolve) =>
    setTimeout(() => requestAnimationFrame(() => requestAnimationFrame(resolve)), 250)));
}

/** Returns the number of recorded messages, counting each copy of a duplicated one. */
export function countRecordedMessages(directory) {
  const text = gunzipSync(readFileSync(join(directory, "messages.jsonl.gz"))).toString();
  return text.split("\n").filter(Boolean).reduce((sum, line) => {
    const {took_us: delivered = [], lost_us: lost = []} = JSON.parse(line);
    return sum + Math.max(1, delivered.length + lost.length);
  }, 0);
}

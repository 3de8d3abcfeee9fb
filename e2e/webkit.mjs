// Smoke tests in WebKitGTK, the engine of Safari; the details are tested in Chromium. Run `xvfb-run -a node e2e/webkit.mjs` with
// NETSPLIT_URL and NETSPLIT_CLI set; an argument selects tests by name. Any page error fails the test that it happens in.
// The last line is `N passed, N failed`.
import assert from "node:assert/strict";
import { By, Key, until } from "selenium-webdriver";
import { native } from "./native.mjs";
import { systems } from "./systems.mjs";
import { startWebKit } from "./webkit-driver.mjs";

const { NETSPLIT_URL: url, NETSPLIT_CLI: cli } = process.env;
if (!url || !cli) throw new Error("set NETSPLIT_URL to the page's URL and NETSPLIT_CLI to the native command line");

const WAIT_MS = 60_000;
const LEADER = '[role="button"][aria-label*=", leader"]';

const { driver, evaluate, open, takeErrors, stop } = await startWebKit(url);

const find = (css) => driver.wait(until.elementLocated(By.css(css)), WAIT_MS);
const button = (name) => driver.wait(until.elementLocated(By.xpath(`//button[@aria-label="${name}" or normalize-space()="${name}"][not(@disabled)]`)), WAIT_MS);
/** By keyboard, which cannot miss while late parts of the page move things around. */
const press = async (name) => (await button(name)).sendKeys(Key.ENTER);
const state = () => evaluate(() => netsplit.getState());

const tests = {
  async "errors in the page are noticed"() {
    await open("?lab=raft-election&paused=1");
    await find(".plot");
    assert.deepEqual(await takeErrors(), []);
    await evaluate(async () => {
      console.error("logged");
      document.head.append(Object.assign(document.createElement("style"), { textContent: "p {}" }));
      const box = document.body.appendChild(document.createElement("div"));
      new ResizeObserver(() => (box.style.height = "1px")).observe(box);
    });
    let errors = "";
    const expected = ["logged", "policy violation", "ResizeObserver loop"];
    const noticed = async () => ((errors += await takeErrors()), expected.every((text) => errors.includes(text)));
    await driver.wait(noticed, WAIT_MS, () => `only these were noticed: ${errors}`);
  },

  async "Raft elects a leader, a click crashes it, and the shared link replays natively"() {
    await open("?lab=raft-election&paused=1&speed=0.5");
    await press("Play");
    await find(LEADER);
    await press("Pause");
    // A fixed moment, so that no message happens to be under the pointer.
    await evaluate(() => netsplit.seek(1_000_000));
    // The driver cannot aim at an SVG element, so it gets coordinates.
    const { x, y, width, height } = await evaluate((node) => node.querySelector(".reach").getBoundingClientRect().toJSON(), await find(LEADER));
    await driver.actions().move({ x: Math.round(x + width / 2), y: Math.round(y + height / 2) }).click().perform();
    await press("Crash");
    await find('[role="button"][aria-label*="crashed"]');
    const link = await evaluate(() => (netsplit.seek(3_000_000), netsplit.shareUrl()));
    assert.equal(native("replay", link).digest, (await state()).digest);
  },

  async "dragging on the stage or the space-time diagram cannot select text"() {
    await open("?lab=vector-clocks&paused=1");
    for (const css of [".layers", ".st"]) assert.equal(await (await find(css)).getCssValue("-webkit-user-select"), "none", css);
  },

  async "a tour goes through all its steps"() {
    await open("?tour=committed-and-gone");
    await find("#tour-next");
    const tour = () => evaluate(() => netsplit.getTour());
    const { steps } = await tour();
    for (let index = 1; index < steps.length; index += 1) {
      await evaluate((next) => next.click(), await find("#tour-next"));
      await driver.wait(async () => (await tour()).index === index, WAIT_MS, `step ${index}`);
    }
  },

  async "Find a bug finds a run in a worker, and it fails natively too"() {
    await open("?lab=paxos&variant=ignores-accepted-value&paused=1&lens=checks");
    await press("Find a bug");
    await press("Open this run");
    await find("body:not(:has(dialog[open]))");
    const { verdicts } = native("replay", await evaluate(() => netsplit.shareUrl()));
    assert.ok(verdicts.some(({ status }) => status === "violated"));
  },

  async "an embedded lab computes the native digest, and exports a PNG with a caption"() {
    await open("?lab=paxos&paused=1");
    const { digest, width, height } = await evaluate(async () => {
      await new Promise((onload) => document.head.append(Object.assign(document.createElement("script"), { src: "embed.js", onload })));
      const lab = window.netsplitEmbed.createLab("body", { lab: "raft-election", variant: "correct", seed: 7, t: "1s" });
      const { width, height } = await createImageBitmap(await lab.exportImage({ format: "png", caption: true }));
      return { digest: (await lab.getState()).digest, width, height };
    });
    assert.equal(digest, native("run", "raft-election", "--seed", "7", "--for", "1s").digest);
    assert.equal(width, 1920);
    assert.ok(height > 1200, `the picture is ${height} pixels high`);
  },
};

// One page loads all labs in turn, which is much faster than a page for each.
let labsPage;
for (const { id } of systems) {
  tests[`${id} is drawn and computes the native digest`] = async () => {
    await (labsPage ??= open("?lab=raft-election&paused=1"));
    const digest = await evaluate(async (lab) => {
      await netsplit.load({ format: 1, lab, seed: 7 });
      netsplit.seek(1_000_000);
      return netsplit.getState().digest;
    }, id);
    assert.equal(digest, native("run", id, "--seed", "7", "--for", "1s").digest);
  };
}

let [passed, failed] = [0, 0];
try {
  for (const [name, test] of Object.entries(tests).filter(([name]) => name.includes(process.argv[2] ?? ""))) {
    const problems = await test().then(() => [], (error) => [error.stack]);
    problems.push(...(await takeErrors().catch((error) => [error.stack])));
    console.log(`${problems.length > 0 ? "FAILED" : "ok"}  ${name}`);
    for (const problem of problems) console.log(problem.replace(/^/gm, "    "));
    if (problems.length > 0) failed += 1;
    else passed += 1;
  }
} finally {
  await stop();
}
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed > 0 || passed === 0 ? 1 : 0;

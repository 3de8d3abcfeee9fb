// Smoke journeys in a second browser engine. `firefox.config.mjs` runs them; the details are tested in Chromium.
import { expect } from "@playwright/test";
import { test } from "./firefox.mjs";
import { native } from "./native.mjs";
import { systems } from "./systems.mjs";

const button = (name) => `//button[@aria-label="${name}" or normalize-space()="${name}"][not(@disabled)]`;
const LEADER = '//*[@role="button"][contains(@aria-label, ", leader")]';
const LINK = '//*[@role="switch"][@aria-label="Link n1–n2"]';

const state = (tab) => tab.evaluate(() => netsplit.getState());

/** Waits for an element. Puppeteer's own waiting compiles text in the page, which the policy forbids. */
async function find(tab, xpath) {
  let element;
  const look = () => tab.evaluateHandle((xpath) => document.evaluate(xpath, document).iterateNext(), xpath);
  await expect.poll(async () => Boolean((element = (await look()).asElement())), { message: xpath, timeout: 60_000 }).toBe(true);
  return element;
}

/** By keyboard, which cannot miss while late parts of the page move things around. */
const press = async (tab, xpath, key = "Enter") => {
  await find(tab, xpath);
  // The action before may move the focus in the next frame.
  await tab.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  await (await find(tab, xpath)).evaluate((element) => element.focus());
  await tab.keyboard.press(key);
};

test("a card on the home page opens its lab, and errors there would be noticed", async ({ tab, open, complaints }) => {
  await open("?paused=1");
  await press(tab, '//a[contains(@class, "card")][.//b="Two-phase commit"]');
  await expect.poll(async () => (await state(tab)).lab).toBe("two-phase-commit");
  await tab.evaluate(() => {
    console.error("logged");
    document.head.append(Object.assign(document.createElement("style"), { textContent: "p {}" }));
  });
  await expect.poll(() => complaints.join()).toMatch(/^logged.*policy violation/s);
  // The browser may still add its own report of the violation.
  tab.removeAllListeners("pageerror");
  complaints.length = 0;
});

test("play, cut a link and crash the leader: the shared link replays natively", async ({ tab, open }) => {
  await open("?lab=raft-election&paused=1&speed=0.5");
  await find(tab, '//*[@aria-label="Time"]');
  await press(tab, button("Play"));
  await find(tab, LEADER);
  await press(tab, button("Pause"));
  await find(tab, button("Play"));
  // A fixed moment, so that no message happens to be under the pointer.
  await tab.evaluate(() => netsplit.seek(1_000_000));
  await (await find(tab, LEADER)).click();
  await press(tab, button("Crash"));
  await find(tab, '//*[@role="button"][contains(@aria-label, "crashed")]');
  await press(tab, LINK, " ");
  await find(tab, `${LINK}[@aria-checked="false"]`);
  await tab.evaluate(() => netsplit.seek(3_000_000));
  expect(native("replay", await tab.evaluate(() => netsplit.shareUrl())).digest).toBe((await state(tab)).digest);
});

test("a link from the command line opens the same run", async ({ tab, open }) => {
  const { run } = native("explore", "distributed-lock", "--variant", "no-fencing");
  await open(run);
  await expect.poll(async () => (await state(tab)).digest).toBe(native("replay", run).digest);
});

test("every lab's chunk loads and computes the native digest", async ({ tab, open }) => {
  await open("?lab=raft-election&paused=1");
  for (const { id } of systems) {
    const digest = await tab.evaluate(async (lab) => {
      await netsplit.load({ format: 1, lab, seed: 7 });
      netsplit.seek(1_000_000);
      return netsplit.getState().digest;
    }, id);
    expect(digest, id).toBe(native("run", id, "--seed", "7", "--for", "1s").digest);
  }
});

test("a tour goes through all its steps", async ({ tab, open }) => {
  await open("?tour=committed-and-gone");
  const next = '//*[@id="tour-next"]';
  await find(tab, next);
  const tour = () => tab.evaluate(() => netsplit.getTour());
  const { steps } = await tour();
  for (let index = 1; index < steps.length; index += 1) {
    // The card moves the focus at each step, so a key could go astray.
    await (await find(tab, next)).evaluate((button) => button.click());
    await expect.poll(async () => (await tour()).index).toBe(index);
  }
});

test("Find a bug finds a run in a worker, and it fails natively too", async ({ tab, open }) => {
  await open("?lab=paxos&variant=ignores-accepted-value&paused=1");
  await press(tab, '//*[@id="status"]');
  await press(tab, button("Find a bug"));
  await press(tab, button("Open this run"));
  await find(tab, "//body[not(.//dialog[@open])]");
  const link = await tab.evaluate(() => netsplit.shareUrl());
  expect(native("replay", link).verdicts.map(({ status }) => status)).toContain("violated");
});

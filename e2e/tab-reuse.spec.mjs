// A test that gets the tab of the test before finds nothing of what that test did.
import { expect, open, test } from "./fixtures.mjs";

test.describe.configure({ mode: "serial" });

const LAB = "?lab=raft-election&paused=1";
/** @type {import("@playwright/test").Page} */
let previous;

test("a test changes storage and the viewport, and listens to requests", async ({ page }) => {
  await open(page, LAB);
  await page.evaluate(() => [localStorage, sessionStorage].forEach((storage) => storage.setItem("leftover", "1")));
  await page.setViewportSize({ width: 390, height: 844 });
  page.on("request", () => {});
  expect(page.listenerCount("request")).toBe(1);
  previous = page;
});

test("the next test gets the same tab without them, and adds a script", async ({ page }) => {
  expect(page === previous).toBe(!process.env.NETSPLIT_FRESH_CONTEXTS);
  expect(page.listenerCount("request")).toBe(0);
  await page.addInitScript(() => (window.leftover = true));
  await open(page, LAB);
  const found = await page.evaluate(() => [localStorage.getItem("leftover"), sessionStorage.getItem("leftover"), innerWidth]);
  expect(found).toEqual([null, null, 1280]);
});

test("a script cannot be reset, so the test after that gets a new tab", async ({ page }) => {
  await open(page, LAB);
  expect(await page.evaluate(() => "leftover" in window)).toBe(false);
});

test("errors are noticed in a reused tab", async ({ page, complaints }) => {
  complaints.allow(/on purpose/);
  await open(page, LAB);
  await page.evaluate(() => {
    console.error("logged on purpose");
    setTimeout(() => {
      throw new Error("thrown on purpose");
    });
  });
  await expect.poll(() => complaints.seen).toEqual(["console: logged on purpose", "exception: thrown on purpose"]);
});

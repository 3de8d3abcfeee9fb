// Chromium keeps one invalidation set for all rules that have `:has()` before their subject. If one such subject has no class,
// id, tag or attribute, as in `.a:has(.b) > *`, nearly every change to the page restyles all of it.
import { expect, open, test } from "./fixtures.mjs";

/** The number of elements in each style recalculation after an element is added to the parent. */
async function restyledCounts(browser, page, parent) {
  await open(page, "?lab=saga&paused=1");
  await page.evaluate(() => new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done))));
  await browser.startTracing(page, { categories: ["devtools.timeline"] });
  await page.locator(parent).evaluate((element) => {
    element.insertAdjacentHTML("beforeend", element instanceof SVGElement ? "<path/>" : "<button></button>");
    document.body.getBoundingClientRect();
  });
  const { traceEvents } = JSON.parse(await browser.stopTracing());
  const counts = traceEvents.filter(({ name }) => name === "UpdateLayoutTree").map(({ args }) => args.elementCount);
  expect(counts).not.toEqual([]);
  return counts;
}

test("adding an element restyles a small part of the page", async ({ browser, page }) => {
  const counts = await restyledCounts(browser, page, ".stage-foot");
  expect(Math.max(...counts)).toBeLessThan((await page.locator("body *").count()) / 3);
});

// Once such a rule has tested an ancestor of the stage, each new figure invalidates the whole set.
test("adding a figure restyles nothing beside it", async ({ browser, page }) => {
  expect(Math.max(...(await restyledCounts(browser, page, ".backdrop")))).toBeLessThan(5);
});

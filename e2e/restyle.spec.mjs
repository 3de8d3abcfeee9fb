// Chromium keeps one invalidation set for all rules that have `:has()` before their subject. If one such subject has no class,
// id, tag or attribute, as in `.a:has(.b) > *`, nearly every change to the page restyles all of it.
import { expect, open, test } from "./fixtures.mjs";

test("adding an element restyles a small part of the page", async ({ browser, page }) => {
  await open(page, "?lab=saga&paused=1");
  await browser.startTracing(page, { categories: ["devtools.timeline"] });
  const elementCount = await page.evaluate(() => {
    document.querySelector(".stage-foot").append(document.createElement("button"));
    document.body.getBoundingClientRect();
    return document.body.querySelectorAll("*").length;
  });
  const { traceEvents } = JSON.parse(await browser.stopTracing());
  const restyled = traceEvents.filter(({ name }) => name === "UpdateLayoutTree").map(({ args }) => args.elementCount);
  expect(restyled).not.toEqual([]);
  expect(Math.max(...restyled)).toBeLessThan(elementCount / 3);
});

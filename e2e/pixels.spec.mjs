// Tests that compare screenshots. They need a browser that rasterizes the whole page.
import { launchOptions } from "./browser.mjs";
import { expect, open, test } from "./fixtures.mjs";

test.use({ launchOptions });

test("the playhead is visible with forced colors", async ({ page }) => {
  await page.emulateMedia({ forcedColors: "active" });
  await open(page, "?lab=raft-log&variant=correct&paused=1&lens=log");
  // The playhead is drawn by the slider's own shadow tree: it is there if the picture changes without it.
  const axis = page.locator(".axis");
  const shown = await axis.screenshot();
  await page.getByRole("slider", { name: "Time", exact: true }).evaluate((slider) => (slider.hidden = true));
  expect((await axis.screenshot()).equals(shown)).toBe(false);
});

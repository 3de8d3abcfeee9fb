// One post, built by real site generators and loaded directly. docs/examples/README.md says how to add those beyond VitePress.
import { buildPost } from "../docs/examples/posts/build.mjs";
import { observed, ready, scrollTo } from "./embed-helpers.mjs";
import { expect } from "./fixtures.mjs";
import { test } from "./hosts.mjs";

const CAPTIONS = ["Tokyo steps down, and x=7 is lost.", "P1 never hears of b.", "Frankfurt crashes, and the others carry on."];
const SCREENS = [{ width: 1366, height: 650 }, { width: 390, height: 664 }];

for (const generator of (process.env.NETSPLIT_GENERATORS ?? "vitepress").split(",")) {
  test(`a post in ${generator} is whole on a desktop, on a phone and in print`, async ({ page, host }) => {
    test.slow();
    host.mount("post", await buildPost(generator));
    for (const screen of SCREENS) {
      await page.setViewportSize(screen);
      await page.goto(`${host.url}post/`);
      // The scenarios have a player, and the TOML fence has none.
      const printed = page.locator(".captions .of-still, .printed svg");
      await expect(page.locator("netsplit-lab")).toHaveCount(CAPTIONS.length);
      for (const lab of await page.locator("netsplit-lab").all()) {
        await scrollTo(lab);
        await observed(page);
      }
      await expect(printed).toHaveCount(CAPTIONS.length, { timeout: 60_000 });
      await page.emulateMedia({ media: "print" });
      await expect(page.locator("netsplit-lab svg:visible")).toHaveCount(CAPTIONS.length);
      await expect(printed.filter({ visible: true })).toContainText(CAPTIONS);
      await page.emulateMedia({ media: null });
      for (const lab of await page.locator("netsplit-lab").all()) {
        await scrollTo(lab);
        await ready(lab);
      }
      await expect(page.getByText("That is the end of the post.")).toBeVisible();
      await expect(page.locator("pre:visible")).toHaveCount(0);
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(screen.width);
    }
  });
}

// The clicker and the player, in reveal.js. tools/decks has the same with the other slide tools.
import { pictureName } from "../packages/embed/fence/picture-name.js";
import { labOf } from "./embed-helpers.mjs";
import { expect } from "./fixtures.mjs";
import { test as base } from "./hosts.mjs";
import { CAPTIONS, DRAWING, STORY, animate, captionOf, control, expectAtEndOf, fence, image, watchWasm } from "./player-helpers.mjs";

const test = base.extend({
  /** Opens a deck with a title slide, a slide with this figure, and a last slide. */
  deck: async ({ page, host, baseURL }, use) => {
    host.put("story.netsplit.svg", animate());
    host.put(`figures/${pictureName(STORY)}`, animate());
    await use(async (figure, query = "") => {
      const slides = ["<h2>Title</h2>", `<h2>Story</h2>${figure}`, "<h2>End</h2>"].map((slide) => `<section>${slide}</section>`);
      const scripts = `<script src="revealjs/reveal.js"></script><script src="${baseURL}fence.js" data-figures="figures/" defer></script>`;
      const body = `<div class="reveal"><div class="slides">${slides.join("")}</div></div>${scripts}<script>Reveal.initialize({ transition: "none" });</script>`;
      host.put("index.html", `<!doctype html><meta charset="utf-8"><title>Deck</title><link rel="stylesheet" href="revealjs/reveal.css">${body}`);
      await page.goto(host.url + query);
      await expect(page.locator(".reveal.ready")).toBeAttached();
    });
  },
});

async function press(page, key, heading) {
  await page.keyboard.press(key);
  await expect(page.locator("section.present h2")).toHaveText(heading);
}

for (const [kind, figure] of Object.entries({ "an image": image(), "a fence": fence(STORY) })) {
  test(`the clicker plays ${kind} one step at a time, forward and back, without the simulator`, async ({ page, context, deck }) => {
    const wasm = watchWasm(context);
    await deck(figure);
    const lab = labOf(page);
    for (const index of [0, 1, 2]) {
      await press(page, "PageDown", "Story");
      await expectAtEndOf(lab, index);
    }
    for (const part of [page.getByText("Story", { exact: true }), lab.locator(".picture"), lab.locator(".controls")]) await expect(part).toBeInViewport({ ratio: 1 });
    expect((await lab.locator(".picture").boundingBox()).height).toBeGreaterThan(450);

    await press(page, "PageDown", "End");
    for (const index of [2, 1, 0]) {
      await press(page, "PageUp", "Story");
      await expectAtEndOf(lab, index);
    }
    await press(page, "PageUp", "Title");
    expect(wasm).toEqual([]);
  });

  test(`the clicker does not skip ${kind} that is still loading`, async ({ page, deck }) => {
    const held = new Promise((done) => page.route("**/*.netsplit.svg", (route) => (route.request().resourceType() === "fetch" ? done(route) : route.continue())));
    await deck(figure);
    await press(page, "PageDown", "Story");
    await page.keyboard.press("PageDown");
    // Longer than the clicker waits for a live lab.
    await page.waitForTimeout(3500);
    await press(page, "PageDown", "Story");
    await press(page, "PageUp", "Title");
    await press(page, "PageDown", "Story");
    await (await held).continue();
    await expectAtEndOf(labOf(page), 0);
  });

  test(`the print view has the still of ${kind}, once on each page`, async ({ page, deck }) => {
    await deck(`${figure}<p class="fragment">More</p>`, "?print-pdf");
    await expect(page.locator(".pdf-page")).toHaveCount(4);
    await expect(page.locator("netsplit-lab .captions .current")).toHaveText([CAPTIONS[2], CAPTIONS[2]]);
    await expect(page.locator("netsplit-lab svg:visible")).toHaveClass(["still", "still"]);
    await expect(page.locator("netsplit-lab")).toHaveCount(2);
  });
}

test("another window of the deck follows the steps", async ({ page, context, host, deck }) => {
  await deck(image(), "#/1");
  const other = await context.newPage();
  await other.goto(`${host.url}#/1`);
  for (const window of [page, other]) await expectAtEndOf(labOf(window), 0);
  for (const [key, index] of [["PageDown", 1], ["PageDown", 2], ["PageUp", 1]]) {
    await page.keyboard.press(key);
    await expectAtEndOf(labOf(other), index);
  }
});

test("after the speaker has tried the figure, the clicker goes on with the story", async ({ page, deck }) => {
  await deck(image(), "#/1");
  const lab = labOf(page);
  await expectAtEndOf(lab, 0);
  await lab.locator(".picture").click();
  await expect(control(lab, "Back to the story")).toBeVisible(DRAWING);
  await lab.locator("iframe").click({ position: { x: 5, y: 5 } });
  await press(page, "PageDown", "Story");
  await expect(lab.locator("iframe")).toHaveCount(0);
  await expectAtEndOf(lab, 1);
  await press(page, "PageDown", "Story");
  await expect(captionOf(lab)).toHaveText(CAPTIONS[2]);
});

// Presents a deck in Slidev, Marp and Quarto with a clicker, offline, and reads a post in Hugo. See README.md.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { test as base, expect } from "@playwright/test";
import serveStatic from "serve-static";
import { call, expectPlaying, inside, ready, scrollTo } from "../../e2e/embed-helpers.mjs";
import { DIST } from "../../packages/netsplit/contents.mjs";
import { servePage } from "../../packages/netsplit/serve.mjs";
import { buildHugo, buildMarp, buildMarpWithImage, buildQuarto, buildSlidev } from "./build.mjs";

const LAST_LINE = 3;
/** A code block, and the frames and buttons that the tools give it. */
const CODE = "pre, marp-pre, .sourceCode, [class*=code-copy], .slidev-code-wrapper";
const PICTURES = ["Tokyo steps down.", "A server crashes & <the others> go on.", "Lima is down."];

/** Serves a folder as any static host would, until the tests end. */
async function serve({ root, page }) {
  const send = serveStatic(root);
  const server = createServer((request, response) => send(request, response, () => response.writeHead(404).end())).listen(0, "127.0.0.1");
  await once(server.unref(), "listening");
  return `http://127.0.0.1:${server.address().port}/${page}`;
}

const TOOLS = {
  Slidev: {
    build: buildSlidev,
    open: serve,
    current: '#slideshow > .slidev-page:not([class*="-leave-"]):visible',
    presenter: async (page, url) => {
      const window = await page.context().newPage();
      await window.goto(`${url}#/presenter/1`);
      await expect(window.locator("#slideshow h1")).toBeVisible();
      return window;
    },
  },
  Marp: {
    build: async () => buildMarp(await servePage(0)),
    open: ({ root, page }) => pathToFileURL(join(root, page)).href,
    current: ".bespoke-marp-active section",
    presenter: async (page) => {
      const [window] = await Promise.all([page.waitForEvent("popup"), page.keyboard.press("p")]);
      await expect(window.locator(".bespoke-marp-active h1")).toBeVisible();
      await expectLine(window.locator("netsplit-lab").first(), 0);
      return window;
    },
  },
  Quarto: {
    build: buildQuarto,
    open: serve,
    current: "section.present",
    presenter: async (page) => {
      const [window] = await Promise.all([page.waitForEvent("popup"), page.keyboard.press("s")]);
      await expect(window.frameLocator("#current-slide iframe").locator("section.present h1")).toBeVisible();
      return window;
    },
  },
  Hugo: { build: buildHugo, open: serve },
};

const sites = {};
/** Builds a tool's project once. */
const siteOf = (name) => (sites[name] ??= TOOLS[name].build().then(async (built) => ({ ...built, url: await TOOLS[name].open(built) })));

const test = base.extend({
  // Nothing beyond this machine answers, and no script may throw.
  context: async ({ context }, use) => {
    const errors = [];
    context.on("weberror", (error) => errors.push(error.error().message));
    await context.route((url) => /^https?:/.test(url.protocol) && url.hostname !== "127.0.0.1", (route) => route.abort("internetdisconnected"));
    await use(context);
    // Slidev asks to keep the screen awake, which a headless browser refuses.
    expect(errors.filter((message) => !/Wake Lock/.test(message))).toEqual([]);
  },
});

/** Reads the player, because a call would make the figure live. */
const expectLine = (lab, line) => expect(lab.locator("[role=slider]")).toHaveAttribute("aria-valuenow", String(line + 1), { timeout: 60_000 });
const expectResting = (lab) => expect(lab.getByRole("button", { name: "Play" })).toBeVisible();

/** Opens a deck, and returns what the tests do with it. */
async function openDeck(page, name) {
  const { url } = await siteOf(name);
  await page.goto(url);
  const slide = page.locator(TOOLS[name].current);
  const lab = slide.locator("netsplit-lab");
  await expect(slide.locator("h1")).toHaveText("Title");

  /** Presses a key, and expects this slide, and this line of its story. */
  async function press(key, heading, line, window = page) {
    await window.keyboard.press(key);
    await expect(slide.locator("h1, h2")).toHaveText([heading]);
    if (line !== undefined) await expectLine(lab, line);
  }
  return { url, slide, lab, press };
}

const timeOf = async (lab) => (await call(lab, "getState")).time_us;

/** Expects a lab's time to stand still, although it has not been paused. */
async function expectWaiting(lab) {
  await expect(async () => {
    const before = await timeOf(lab);
    await lab.page().waitForTimeout(700);
    expect(await timeOf(lab)).toBe(before);
  }).toPass({ timeout: 5000 });
  expect((await call(lab, "getState")).playing).toBe(true);
}

/** Expects the slide's content to be within the window, and its figure to be large and whole. */
async function expectFit(slide, lab) {
  const hasPlayer = (await lab.getAttribute("data-player")) !== null;
  if (!hasPlayer) await ready(lab);
  for (const part of await slide.locator("h2, p:visible:not(.announcer), netsplit-lab, iframe, .picture, .controls").all()) await expect(part).toBeInViewport({ ratio: 0.995 });
  const [figure, { width, height }] = [await lab.boundingBox(), lab.page().viewportSize()];
  expect(figure.height / Math.min(height, (width * 9) / 16)).toBeGreaterThan(0.45);
  expect(figure.width).toBeGreaterThan(figure.height);
  if (!hasPlayer) expect(await inside(lab).locator("html").evaluate((root) => root.scrollHeight - innerHeight)).toBeLessThanOrEqual(1);
  await expect(slide.locator(CODE).filter({ visible: true })).toHaveCount(0);
  await lab.page().screenshot({ path: test.info().outputPath(`${await slide.locator("h2").textContent()}-${width}.png`) });
}

function expectPictures(pdf) {
  const pages = execFileSync("pdftotext", [pdf, "-"], { encoding: "utf8" }).split("\f").slice(0, -1);
  expect(pages).toHaveLength(6);
  for (const [index, caption] of PICTURES.entries()) expect(pages[index + 1]).toContain(caption);
  // Only a picture shows the nodes' terms. A figure without one prints its caption or its source.
  for (const text of pages.slice(1, 4)) expect(text).toMatch(/term \d/);
  expect(pages[4]).toMatch(/line 2: [^]*Madrid/);
}

async function printDeck(page, url) {
  await page.goto(url);
  await expect(page.locator(".reveal.ready")).toBeVisible();
  await page.keyboard.press("e");
  await expect(page.locator(".pdf-page .finished")).toHaveCount(4);
  const path = test.info().outputPath("slides.pdf");
  await page.pdf({ path, preferCSSPageSize: true, printBackground: true });
  return path;
}

for (const name of ["Slidev", "Marp", "Quarto"]) {
  test.describe(name, () => {
    test("PageDown and PageUp alone present the deck, forward and back", async ({ page }) => {
      const { slide, lab, press } = await openDeck(page, name);
      // The next figure is loaded ahead of its slide, and has not begun.
      const upcoming = page.locator("netsplit-lab").first();
      await expectLine(upcoming, 0);
      await page.waitForTimeout(700);
      await expect(upcoming.locator(".played")).toHaveCSS("scale", "0 1");
      await press("PageDown", "Story", 0);
      // The first line plays by itself, and then the story waits for the speaker.
      await expectResting(lab);
      for (let line = 1; line <= LAST_LINE; line++) await press("PageDown", "Story", line);
      await press("PageDown", "Button");
      await expectPlaying(lab);
      await press("PageDown", "Fragment", 0);
      await expect(lab).not.toBeInViewport();
      await press("PageDown", "Fragment", 0);
      await expectResting(lab);
      await press("PageDown", "Fragment", 1);
      await press("PageDown", "Broken");
      await expect(slide.getByRole("alert").filter({ visible: true })).toContainText(/line 2: .*Madrid/);
      await page.screenshot({ path: test.info().outputPath("Broken.png") });
      await press("PageDown", "Thanks");

      await press("PageUp", "Broken");
      await press("PageUp", "Fragment", 1);
      await press("PageUp", "Fragment", 0);
      await press("PageUp", "Fragment");
      await expect(lab).not.toBeInViewport();
      await press("PageUp", "Button");
      for (let line = LAST_LINE; line >= 0; line--) await press("PageUp", "Story", line);
      await press("PageUp", "Title");
    });

    test("the clicker still works after a click on a figure or a button, and a figure rests with its slide", async ({ page }) => {
      const { slide, lab, press } = await openDeck(page, name);
      const click = async (target) => {
        await inside(lab).locator(target).first().click();
        await expect(lab).toBeFocused();
      };
      await press("PageDown", "Story", 0);
      await lab.locator(".mark").first().click();
      for (let line = 1; line <= LAST_LINE; line++) await press("PageDown", "Story", line);
      await lab.locator(".picture").click();
      await expect(lab.getByRole("button", { name: "Back to the story" })).toBeVisible({ timeout: 60_000 });
      await click("[aria-label*=Oslo][role=button]");
      await press("PageDown", "Button");
      await expectPlaying(lab);
      await click("main");
      await press("PageUp", "Story", LAST_LINE);
      await expectWaiting(page.locator("#outage"));

      await press("PageDown", "Button");
      await slide.getByRole("button", { name: "restart it" }).click();
      await expect.poll(async () => (await call(lab, "getRun")).commands.at(-1).do).toBe("restart");
      await press("PageDown", "Fragment");
    });

    test("a story starts over after a jump to an earlier slide", async ({ page }) => {
      const { url, slide, press } = await openDeck(page, name);
      await press("PageDown", "Story", 0);
      await press("PageDown", "Story", 1);
      await page.goto(url + { Slidev: "#/1", Marp: "#1", Quarto: "#/0" }[name]);
      await expect(slide.locator("h1")).toHaveText("Title");
      await press("PageDown", "Story", 0);
    });

    test("the deck's overview keeps its keys", async ({ page }) => {
      const { lab, press } = await openDeck(page, name);
      await press("PageDown", "Story", 0);
      const slider = await lab.getByRole("slider").elementHandle();
      await page.keyboard.press("o");
      await expect(page.locator(".z-modal .slidev-page, .bespoke-marp-overview:not([inert]), .reveal.overview").first()).toBeVisible();
      await page.keyboard.press("ArrowRight");
      await page.waitForTimeout(1000);
      expect(await slider.getAttribute("aria-valuenow")).toBe("1");
    });

    for (const viewport of [{ width: 1366, height: 650 }, { width: 1920, height: 1080 }]) {
      test(`each figure fits its slide at ${viewport.width} x ${viewport.height}`, async ({ page }) => {
        await page.setViewportSize(viewport);
        const { slide, lab, press } = await openDeck(page, name);
        for (let line = 0; line <= LAST_LINE; line++) await press("PageDown", "Story", line);
        await expectFit(slide, lab);
        await press("PageDown", "Button");
        await expectFit(slide, lab);
        await press("PageDown", "Fragment");
        await press("PageDown", "Fragment", 0);
        await expectFit(slide, lab);
      });
    }

    test("the audience follows a clicker in the presenter view", async ({ page }) => {
      const { url, press } = await openDeck(page, name);
      const window = await TOOLS[name].presenter(page, url);
      // The tools connect their windows some time after these have loaded, and give no sign of it.
      await window.waitForTimeout(2000);
      for (let line = 0; line <= LAST_LINE; line++) await press("PageDown", "Story", line, window);
      await expect(window.locator("[data-netsplit-error]")).toHaveCount(0);
      await window.screenshot({ path: test.info().outputPath("presenter.png") });
      await press("PageDown", "Button", undefined, window);
      await press("PageUp", "Story", LAST_LINE, window);
      await press("PageUp", "Story", LAST_LINE - 1, window);
    });

    test("the PDF has each figure's picture, or the reason why it has none", async ({ page }) => {
      const { url, exportPdf } = await siteOf(name);
      expectPictures(await (exportPdf?.() ?? printDeck(page, url)));
    });
  });
}

test("a Marp deck from disk plays its image without any server, says why that is all, and prints its still", async ({ page }) => {
  const { root } = await buildMarpWithImage();
  await page.goto(pathToFileURL(join(root, "slides.html")).href);
  const slide = page.locator(TOOLS.Marp.current);
  await expect(slide.getByRole("status")).toContainText("Opened from disk");
  for (const part of [slide.locator("h2"), slide.getByRole("img"), slide.getByRole("status")]) await expect(part).toBeInViewport({ ratio: 0.995 });
  const before = await page.screenshot({ path: test.info().outputPath("from-disk.png") });
  await expect.poll(async () => before.equals(await page.screenshot())).toBe(false);

  await page.emulateMedia({ media: "print" });
  await expect(slide.locator("img:visible")).toHaveAttribute("src", /#still$/);
});

test("Marp's way of printing has the pictures also with a published netsplit", async ({ page, context }) => {
  // Marp's own browser cannot be given a stand-in for the published site, so this repeats its steps.
  const { root } = await siteOf("Marp");
  const published = "https://example.org/netsplit/";
  await context.route(`${published}**`, (route) => {
    const path = new URL(route.request().url()).pathname.replace("/netsplit/", "") || "index.html";
    return route.fulfill({ path: join(DIST, path) });
  });
  await page.goto("data:text/html,");
  await page.setContent(readFileSync(join(root, "slides.html"), "utf8").replace(/http:\/\/127\.0\.0\.1:\d+\//, published), { waitUntil: "networkidle" });
  await page.pdf({ path: test.info().outputPath("slides.pdf"), preferCSSPageSize: true });
  expectPictures(test.info().outputPath("slides.pdf"));
});

for (const [name, path] of [["Hugo", ""], ["Quarto", "post.html"]]) {
  test(`a post in ${name} plays on a laptop and on a phone, and prints its pictures`, async ({ page }) => {
    const { url } = await siteOf(name);
    for (const viewport of [{ width: 1366, height: 650 }, { width: 390, height: 664 }]) {
      await page.setViewportSize(viewport);
      await page.goto(new URL(path, url).href);
      const [story, outage] = [0, 1].map((index) => page.locator("netsplit-lab").nth(index));
      await expect(page.locator("netsplit-lab")).toHaveCount(2);
      await expect(page.locator(CODE).filter({ visible: true })).toHaveCount(0);
      await scrollTo(story);
      await expectLine(story, 1);
      await page.screenshot({ path: test.info().outputPath(`post-${viewport.width}.png`) });
      await page.getByRole("button", { name: "restart it" }).click();
      await expect.poll(async () => (await call(outage, "getRun")).commands.at(-1).do).toBe("restart");
      expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBeLessThanOrEqual(viewport.width);
    }
    await page.emulateMedia({ media: "print" });
    await expect(page.locator(".of-still:visible, .printed svg:visible")).toContainText(PICTURES.slice(0, 2));
  });
}

test("a figure says why it cannot start: in a deck that is opened from disk, or with the script copied into the page", async ({ page }) => {
  const { root, url } = await siteOf("Quarto");
  await page.goto(`${pathToFileURL(join(root, "slides.html"))}#/story`);
  await expect(page.locator("section.present").getByRole("alert")).toContainText("it needs a web server");
  await page.keyboard.press("PageDown");
  await expect(page.locator("section.present h2")).toHaveText("Button");
  await page.goto(new URL("inlined.html", url).href);
  await expect(page.getByRole("alert").first()).toContainText("fence.js was copied into this page");
});

// Labs in real sites: the examples of docs/examples, and the Embed dialog's snippets, each built with its site's own tool.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { button, call, expectPlaying, focused, inside, labOf, readDialog, ready, tourText, withApp } from "./embed-helpers.mjs";
import { expect } from "./fixtures.mjs";
import { test } from "./hosts.mjs";

const EXAMPLES = new URL("../docs/examples/", import.meta.url);
const LAB = "?lab=raft-election&seed=7&set.nodes=3&paused=1";

const source = (path) => readFileSync(new URL(path, EXAMPLES), "utf8");
/** Imports a package that is installed for the examples. */
const tool = (name) => import(pathToFileURL(createRequire(EXAMPLES).resolve(name)));
const markdown = (snippet) => `# Pasted\n\nBefore.\n\n${snippet}\n\n*After.*\n`;

async function expectPastedLab(page) {
  await expectPlaying(labOf(page));
  expect(await call(labOf(page), "getState")).toMatchObject({ lab: "raft-election", seed: 7, set: { nodes: 3 } });
}

const tickDark = (page) => page.getByLabel("Dark theme").check();
/** For each example: how a reader makes it dark, what else is special about it, and the files that put the dialog's text in it. */
const HOSTS = {
  html: {
    site: "Plain HTML",
    pasted: ({ snippet }) => ({ "pasted.html": `<!doctype html><title>Pasted</title>\n${snippet}` }),
    darken: tickDark,
  },
  mdbook: {
    site: "mdBook",
    pasted: ({ snippet }) => ({ "src/pasted.md": markdown(snippet), "src/SUMMARY.md": `${source("mdbook/src/SUMMARY.md")}- [Pasted](pasted.md)\n` }),
    async darken(page) {
      await button(page, "Change theme").click();
      await page.getByRole("menuitem", { name: "Coal" }).click();
    },
    async more(page) {
      await page.locator("output").click();
      await page.keyboard.press("ArrowRight");
      await expect(button(page, "Start the lab: Raft replicates a log")).toBeVisible();
    },
  },
  reveal: { darken: (page) => page.evaluate(() => document.documentElement.style.setProperty("--r-main-color", "#eee")) },
  react: {
    darken: tickDark,
    async more(page) {
      await button(page, "Next seed").click();
      await expect(labOf(page)).toHaveAttribute("seed", "2");
      expect((await call(labOf(page), "getState")).seed).toBe(2);
      await button(page, "Hide the lab").click();
      await expect.poll(() => page.frames().length).toBe(1);
    },
  },
  vitepress: {
    site: "VitePress",
    pasted: ({ setup, snippet }) => ({ "pasted.md": markdown(snippet), ".vitepress/config.js": `export default {\nbase: "/vitepress/",\n${setup}\n};` }),
    darken: (page) => page.getByRole("switch").first().click(),
    async more(page) {
      await page.getByRole("link", { name: "Further reading" }).click();
      await expect.poll(() => page.frames().length).toBe(1);
    },
  },
  notebook: {
    darken: tickDark,
    async more(page) {
      await page.getByLabel("Seed").fill("7");
      await expect(labOf(page)).toHaveAttribute("seed", "7");
      expect((await call(labOf(page), "getState")).seed).toBe(7);
      await expect.poll(() => page.frames().length).toBe(2);
      await expect(page.getByLabel("Seed")).toBeFocused();
    },
  },
};

for (const [name, { site, pasted, darken, more }] of Object.entries(HOSTS)) {
  test(`in ${name} the lab appears, obeys, reports, follows the theme and leaves focus and keys alone${site ? ", and the dialog's snippet plays" : ""}`, async ({ page, context, host }) => {
    test.slow();
    await host.example(name, pasted?.(await withApp(context, LAB, (app) => readDialog(app, { "Your site": site }))));
    const lab = labOf(page);
    await ready(lab);
    await expect(button(inside(lab), /^n3, follower/)).toBeVisible();
    await expect(inside(lab).locator("html")).toHaveAttribute("data-theme", "light");

    expect(await focused(page)).toBe("body");
    await page.evaluate(() => addEventListener("keydown", ({ key }) => (window.pressed = key)));
    await page.keyboard.press("x");
    await expect.poll(() => page.evaluate(() => window.pressed)).toBe("x");

    await button(page, "Crash n3").click();
    await expect(button(inside(lab), /^n3, .*crashed/)).toBeVisible();
    await expect(page.locator("output")).toHaveText(/n[1245] is the leader/);
    await call(lab, "pause");
    expect(await focused(page)).toBe("button");

    await darken(page);
    await expect(inside(lab).locator("html")).toHaveAttribute("data-theme", "dark");
    await more?.(page);

    if (!pasted) return;
    await page.goto(`${host.url}${name}/pasted.html`);
    await expectPastedLab(page);
  });
}

test("in reveal.js the keys step through a tour and change slides at both ends, wherever the focus is", async ({ page, host }) => {
  test.slow();
  await host.example("reveal");
  const lab = labOf(page, 1);
  await ready(lab);
  expect((await call(lab, "getTour")).id).toBe("cut-the-leader-off");
  await call(lab, "loadTour", tourText("First words", "Last words"));
  const place = () => lab.evaluate(async (lab) => [document.querySelectorAll("section.past").length, (await lab.getTour()).index]);
  const press = async (key, slide, step) => {
    await page.keyboard.press(key);
    await expect.poll(place).toEqual([slide, step]);
  };
  const enter = async () => {
    await inside(lab).locator(".tour").getByText(/words/).last().click();
    await expect.poll(() => focused(page)).toBe("netsplit-lab");
  };
  await press("PageDown", 1, 0);
  await expect(inside(lab).locator("html")).toHaveAttribute("data-theme", "dark");
  await press("Space", 1, 1);
  expect(await focused(page)).toBe("body");
  await press("ArrowRight", 2, 1);
  await press("PageUp", 1, 1);
  await press("ArrowLeft", 1, 0);
  await press("PageUp", 0, 0);
  await press("PageDown", 1, 0);

  await enter();
  await press("ArrowRight", 1, 1);
  await press("PageDown", 2, 1);
  await press("PageUp", 1, 1);
  await enter();
  await press("PageUp", 1, 0);
  await press("ArrowLeft", 0, 0);
  await press("PageDown", 1, 0);
});

test("the MDX snippet compiles, and plays when React renders it", async ({ page, context, host }) => {
  const title = 'A {braced} "quoted" <title>';
  const snippets = await withApp(context, LAB, async (app) => {
    const lab = await readDialog(app, { "Your site": "MDX" });
    await app.evaluate((text) => netsplit.loadTour(text), tourText(title));
    return [lab, await readDialog(app, { "Your site": "MDX" })].map(({ snippet }) => snippet);
  });
  const [{ compile }, { build }] = await Promise.all([tool("@mdx-js/mdx"), tool("esbuild")]);
  const render = 'import { createElement } from "react"; import { createRoot } from "react-dom/client"; createRoot(document.querySelector("main")).render(createElement(MDXContent));';
  const stdin = { contents: `${await compile(markdown(snippets.join("\n\n")))}\n${render}`, resolveDir: fileURLToPath(EXAMPLES) };
  host.put("article.js", (await build({ stdin, bundle: true, format: "esm", write: false })).outputFiles[0].text);
  host.put("index.html", '<!doctype html><title>Pasted</title><main></main><script type="module" src="article.js"></script>');
  await page.goto(host.url);
  await expect(page.locator("em")).toHaveText("After.");
  await expectPastedLab(page);
  expect((await call(labOf(page, 1), "getTour")).title).toBe(title);
  await expect(labOf(page, 1).locator("iframe")).toHaveAttribute("title", title);
});

test("the reveal.js snippets have large type, play only on their own slide, and give a tour the deck's keys", async ({ page, context, host }) => {
  const [lab, plain, tour] = await withApp(context, LAB, async (app) => {
    const lab = await readDialog(app, { "Your site": "reveal.js" });
    const plain = await readDialog(app, { "Your site": "reveal.js", Load: "As a plain iframe, no script" });
    await app.evaluate(() => netsplit.loadTour("cut-the-leader-off"));
    return [lab, plain, await readDialog(app, { "Your site": "reveal.js" })];
  });
  host.put(
    "index.html",
    `<!doctype html><title>Pasted</title><link rel="stylesheet" href="revealjs/reveal.css">
    <div class="reveal"><div class="slides">${lab.snippet}<section>${lab.snippet}${lab.snippet}</section>${tour.snippet}${plain.snippet}</div></div>
    <script src="revealjs/reveal.js"></script>${lab.setup}<script>Reveal.initialize({ transition: "none" });</script>`,
  );
  await page.goto(host.url);
  const labs = [0, 1, 2].map((index) => labOf(page, index));
  await Promise.all(labs.map(ready));
  await expectPastedLab(page);
  await expect(inside(labs[0]).locator(".stage-head")).toHaveCSS("zoom", "1.2");

  const times = () => Promise.all(labs.map(async (lab) => (await call(lab, "getState")).time_us));
  const waiting = (await times()).slice(1);
  await expectPlaying(labs[0]);
  expect((await times()).slice(1)).toEqual(waiting);
  await page.keyboard.press("ArrowRight");
  await expectPlaying(labs[1]);
  const [left] = await times();
  await expectPlaying(labs[1]);
  expect(await times()).toEqual([left, expect.any(Number), waiting[1]]);

  const guided = labOf(page, 3);
  await ready(guided);
  await page.evaluate(() => window.Reveal.slide(2));
  await expect(inside(guided).locator(".tour")).toBeVisible();
  await expect.poll(() => page.keyboard.press("PageDown").then(async () => (await call(guided, "getTour")).index)).toBeGreaterThan(0);
  await button(inside(guided), /^n1,/).press("Escape");
  await expect(inside(guided).locator("html")).toHaveAttribute("data-present");

  await expect(page.locator("section > iframe")).not.toHaveAttribute("src");
  await page.evaluate(() => window.Reveal.slide(3));
  await expect(button(page.frameLocator("section > iframe"), /^n\d, leader/)).toBeVisible();
});

test("fences in reveal.js share their slide, follow the clicker from a focused slider, and print once per page", async ({ page, host, baseURL }) => {
  const fence = (text) => `<pre><code class="language-netsplit">${text}</code></pre>`;
  const stories = ["A", "B"].map((node) => fence(`raft: A, B, C\nelect ${node}\ncrash ${node}: ${node} is down.`));
  host.put(
    "index.html",
    `<!doctype html><meta charset="utf-8"><title>Deck</title><link rel="stylesheet" href="revealjs/reveal.css"><div class="reveal"><div class="slides">
    <section>${fence('lab = "circuit-breaker"\nguide = true')}</section><section><h2>Two</h2>${stories.join("")}<p class="fragment">End</p></section></div></div>
    <script src="revealjs/reveal.js"></script><script src="${baseURL}fence.js" defer></script><script>Reveal.initialize({ transition: "none" });</script>`,
  );
  await page.goto(host.url);
  await inside(labOf(page)).locator(".live-controls").getByRole("slider").first().press("PageDown");
  await expect(page.locator("h2")).toBeVisible();

  const labs = [labOf(page, 1), labOf(page, 2)];
  for (const part of [page.locator("h2"), ...labs, page.locator(".fragment")]) await expect(part).toBeInViewport({ ratio: 1 });
  expect((await labs[0].boundingBox()).height).toBeGreaterThan(250);
  for (const lab of labs) await expect(button(lab, "Play")).toBeVisible({ timeout: 60_000 });
  for (const [key, lines] of [["PageDown", [1, 0]], ["PageDown", [1, 1]], ["PageUp", [1, 0]]]) {
    await page.keyboard.press(key);
    await expect.poll(() => Promise.all(labs.map(async (lab) => (await lab.getByRole("slider").getAttribute("aria-valuenow")) - 1))).toEqual(lines);
  }

  await page.goto(`${host.url}?print-pdf`);
  await expect(page.locator(".pdf-page")).toHaveCount(3);
  await expect(page.locator(".pdf-page").last().locator(".captions .current")).toHaveText(["A is down.", "B is down."], { timeout: 60_000 });
  await expect(page.locator(".pdf-page").last().locator("svg.still:visible")).toHaveCount(2);
  await expect(page.locator("netsplit-lab")).toHaveCount(5);
});

test("snippets for a copy at /netsplit/ play in the Vite dev server", async ({ page, context, complaints }, info) => {
  const at = { "netsplit is hosted at": "/netsplit/" };
  const [element, plain] = await withApp(context, LAB, async (app) => [
    await readDialog(app, at),
    await readDialog(app, { ...at, Load: "As a plain iframe, no script" }),
  ]);
  expect(element.snippet).toContain('app-url="/netsplit/"');
  const root = info.outputPath("site");
  mkdirSync(root, { recursive: true });
  cpSync(new URL("../dist", import.meta.url), `${root}/public/netsplit`, { recursive: true });
  writeFileSync(`${root}/index.html`, `<!doctype html><title>Pasted</title><link rel="icon" href="data:,">\n${element.snippet}`);
  writeFileSync(`${root}/plain.html`, `<!doctype html><title>Pasted</title><link rel="icon" href="data:,">\n${plain.snippet}`);
  const { createServer } = await tool("vite");
  const server = await createServer({ root, cacheDir: `${root}/.vite`, configFile: false, logLevel: "warn", server: { host: "127.0.0.1", port: 0, watch: null } });
  try {
    const [url] = (await server.listen()).resolvedUrls.local;
    complaints.allow(new RegExp(`^request to another origin: ${url}`));
    await page.goto(url);
    await expectPastedLab(page);
    await page.goto(`${url}plain.html`);
    await expect(button(page.frameLocator("iframe"), /^n\d, leader/)).toBeVisible();
  } finally {
    await page.close();
    await server.close();
  }
});

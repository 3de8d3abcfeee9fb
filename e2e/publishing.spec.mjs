// Fences in published pages: hydration, Astro's markup, first pictures and print.
import MarkdownIt from "markdown-it";
import { findFences } from "../packages/netsplit/markdown.mjs";
import { labOf, ready, scrollTo } from "./embed-helpers.mjs";
import { expect } from "./fixtures.mjs";
import { test } from "./hosts.mjs";

const WAITING = 'lab = "paxos"\nloading = "click"';
const fence = (text) => `<pre><code class="language-netsplit">${text.replaceAll("<", "&lt;")}</code></pre>`;

test("a built VitePress page gets no new element before Vue has mounted", async ({ page, host, baseURL }) => {
  host.put("app.1.js", "");
  const head = `<meta name="generator" content="VitePress v1.6.4"><script type="module" src="/app.1.js"></script><script src="${baseURL}fence.js" defer></script>`;
  host.put("index.html", `<!doctype html>${head}<div id="app">${fence(WAITING)}<p>The end.</p></div>`);
  await page.goto(host.url);
  expect(await page.locator("#app > *").count()).toBe(2);
  await page.locator("#app").evaluate((app) => (app.__vue_app__ = {}));
  await expect(labOf(page)).toHaveAttribute("figure", WAITING);
});

test("Astro's markup keeps the lines of a fence", async ({ page, host, baseURL }) => {
  const lines = WAITING.split("\n").map((line) => `<span class="line"><span>${line}</span></span>`);
  await host.open(`<pre class="astro-code" data-language="netsplit"><code>${lines.join("\n")}</code></pre>`, `${baseURL}fence.js`);
  await expect(labOf(page)).toHaveAttribute("figure", WAITING);
});

test("the page and the command line take the same fences for figures", async ({ page, host, baseURL }) => {
  const accepted = ["netsplit", "Netsplit", "NETSPLIT title", "netsplit,linenos", "netsplit{2}", "{.netsplit}"];
  const refused = ["netsplit-run", "netsplit2", "toml netsplit", ""];
  const markdown = [...accepted, ...refused].map((info) => `\`\`\`${info}\n${WAITING}\ncaption = "${info}"\n\`\`\`\n`).join("\n");
  const captions = (texts) => texts.map((text) => text.match(/caption = "(.*)"/)[1]);
  expect(captions(findFences(markdown).fences.map(({ text }) => text))).toEqual(accepted);
  await host.open(new MarkdownIt().render(markdown), `${baseURL}fence.js`);
  expect(captions(await page.locator("netsplit-lab").evaluateAll((labs) => labs.map((lab) => lab.getAttribute("figure"))))).toEqual(accepted);
});

test("a figure without a player that is near but not in view has a first picture, and prints its result and caption", async ({ page, host, baseURL }) => {
  await host.open(`${"<br>".repeat(70)}${fence('lab = "raft-election"\ncaption = "One <b> is down."')}<hr>${fence(`${WAITING}\ncaption = "Unloaded."`)}`, `${baseURL}fence.js`);
  const [opening, printed] = [".opening svg", ".printed svg"].map((selector) => page.locator(selector));
  await expect(printed).toContainText("One <b> is down.", { timeout: 60_000 });
  await expect(labOf(page)).toHaveJSProperty("status", "poster");
  await expect(opening).toBeVisible();
  await expect(printed).toBeHidden();
  await page.emulateMedia({ media: "print" });
  await expect(opening).toBeHidden();
  await expect(printed).toBeVisible();
  await expect(labOf(page, 1).getByText("Unloaded.")).toBeVisible();
  await page.emulateMedia({ media: null });
  await scrollTo(labOf(page));
  await ready(labOf(page));
  await expect(opening).toBeHidden();
});

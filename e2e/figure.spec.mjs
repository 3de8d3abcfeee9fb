// Figures in a browser: steps, loops, captions, fences, buttons in the prose, and their errors.
import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { button, call, inside, labOf, readDialog, ready, withApp } from "./embed-helpers.mjs";
import { expect, expectAccessible, open } from "./fixtures.mjs";
import { test } from "./hosts.mjs";

const fence = (text) => `<pre><code class="language-netsplit">${text.replaceAll("<", "&lt;")}</code></pre>`;
const stateOf = (lab) => call(lab, "getState");
const commandsOf = async (lab) => ((await call(lab, "getRun")).commands ?? []).map((command) => `${command.do} ${command.at_us}`);
const CRASH = 'lab = "raft-election"\nid = "split"\nset = { nodes = 3 }\ndo = [{ at = "1s", do = "crash", node = "n1" }]\n';
const HEAL = '[try.heal]\ndo = [{ do = "restart", node = "n1" }]\n';
const TOUR = `format = 4\nid = "mine"\ntitle = "Mine"\nsummary = "Mine."\nlab = "raft-election"
[[step]]\nwords = "First"
[[step]]\nwords = "Second"\nat = "1s"\nspeed = 1\nwait = { time = "200ms" }\ntry = { label = "Do it", do = [{ do = "crash", node = "n3" }] }
[[step]]\nwords = "Third"`;

/** Resolves with the step events on both sides of the loop's next jump back. */
const nextJump = (lab) =>
  lab.evaluate((lab) => new Promise((done) => {
    let before = 0;
    lab.on("step", ({ time_us }) => (time_us < before ? done([before, time_us]) : (before = time_us)));
  }));

test("a fence becomes a figure that the prose can act on and replay", async ({ page, host, baseURL }) => {
  const text = `${CRASH}at = "500ms"\npaused = true\ncaption = "<b>Down</b> שלום"\n${HEAL}[try.early]\nat = "700ms"\ndo = [{ do = "pause", node = "n2" }]`;
  const prose = '<p><a href="#netsplit:split:heal">heal</a> <span data-netsplit="split:early">early</span></p>';
  await host.open(prose + fence(text), `${baseURL}fence.js`);
  const lab = labOf(page);
  expect(await stateOf(lab)).toMatchObject({ time_us: 500_000, playing: false, set: { nodes: 3 } });
  await expect(inside(lab).locator(".figure-row > *")).toHaveText(["Play", "Replay", "<b>Down</b> שלום", "Open in the lab"]);
  expect((await inside(lab).locator(".viewport").boundingBox()).height).toBeGreaterThan(400);
  await expectAccessible(page.frames()[1], ".figure-row");
  await button(page, "heal").click();
  await expect.poll(() => commandsOf(lab)).toEqual(["crash 1000000", "restart 1000000"]);
  expect(page.url()).toBe(host.url);
  await button(inside(lab), "Pause").click();
  await expect(button(inside(lab), /^Play/)).toBeVisible();
  await button(page, "early").press("Space");
  await expect.poll(() => commandsOf(lab)).toEqual(["pause 700000", "crash 1000000"]);
  await button(inside(lab), "Replay").click();
  await expect.poll(() => commandsOf(lab)).toEqual(["crash 1000000"]);
});

test("the markup of each site generator gives the same fence, after hydration and until its block is removed", async ({ page, host, baseURL }) => {
  const text = 'lab = "paxos"\n\nloading = "click"';
  const tokenLines = text.split("\n").map((line) => `<div class="token-line"><span class="token plain">${line}</span><br></div>`);
  const ecLines = text.split("\n").map((line) => `<div class="ec-line"><div class="code">${line || "\n"}</div></div>`);
  const markup = {
    starlight: `<div class="expressive-code"><figure class="frame"><pre data-language="netsplit"><code>${ecLines.join("")}</code></pre><div class="copy"><button></button></div></figure></div>`,
    mkdocs: `<pre class="netsplit"><nav class="md-code__nav"><button></button></nav><code>${text}</code></pre>`,
    sphinx: `<div class="highlight-netsplit notranslate"><div class="highlight"><pre><span></span>${text}\n</pre></div>\n</div>`,
    docusaurus: `<div class="language-netsplit theme-code-block"><div><pre class="prism-code language-netsplit"><code>${tokenLines.join("")}</code></pre><div><button></button></div></div></div>`,
    mdbook: `<pre><div class="buttons"><button class="clip-button"></button></div><code class="language-netsplit hljs">${text}\n</code></pre>`,
  };
  const script = `<script src="${baseURL}fence.js"></script>`;
  host.put("index.html", `<!doctype html><html data-has-hydrated="false">${script}${Object.values(markup).join("")}${script}`);
  await page.goto(host.url);
  const figures = () => page.locator("body > netsplit-lab").evaluateAll((labs) => labs.map((lab) => lab.getAttribute("figure").trim()));
  expect(await figures()).toEqual([]);
  await page.evaluate(() => (document.documentElement.dataset.hasHydrated = "true"));
  expect(await figures()).toEqual(Array(5).fill(text));
  await expect(page.locator("pre:visible")).toHaveCount(0);
  await page.locator(".theme-code-block").evaluate((block) => block.remove());
  expect(await figures()).toHaveLength(4);
});

test("a loop repeats until the reader acts", async ({ page, host, baseURL }) => {
  await host.open(fence(`${CRASH}loop = "900ms..1.3s"\nspeed = 0.5\n${HEAL}`), `${baseURL}fence.js`);
  const lab = labOf(page);
  await ready(lab);
  expect((await nextJump(lab))[1]).toBeGreaterThanOrEqual(900_000);
  await call(lab, "act", "heal");
  await expect.poll(async () => (await stateOf(lab)).time_us).toBeGreaterThan(1_800_000);
});

test("until holds the last frame, and a timed action has the same outcome on every press", async ({ page, host, baseURL }) => {
  await host.open(fence(`${CRASH}at = "900ms"\nuntil = "1.3s"\nspeed = 1\n${HEAL.replace("{", '{ at = "1.1s",')}`), `${baseURL}fence.js`);
  const lab = labOf(page);
  await ready(lab);
  const expectHeld = () => expect.poll(() => stateOf(lab)).toMatchObject({ time_us: 1_300_000, playing: false });
  await expectHeld();
  for (let press = 0; press < 2; press++) {
    await call(lab, "act", "heal");
    expect((await stateOf(lab)).time_us).toBeGreaterThanOrEqual(1_100_000);
    await expectHeld();
    expect(await commandsOf(lab)).toEqual(["crash 1000000", "restart 1100000"]);
  }
  await call(lab, "play");
  await expect.poll(async () => (await stateOf(lab)).time_us).toBeGreaterThan(1_600_000);
});

test("a loop repeats one step of a scenario, and a whole one plays on with a warning", async ({ page, host }) => {
  const story = "raft: Oslo, Paris, Tokyo\nisolate leader\nwait for new leader\nheal";
  await host.open(`<netsplit-lab scenario="${story}" step="2" loop="400ms..500ms"></netsplit-lab>`);
  const lab = labOf(page);
  await ready(lab);
  const [before, after] = await nextJump(lab);
  expect([before <= 500_000, after >= 400_000]).toEqual([true, true]);

  await lab.evaluate((lab) => lab.removeAttribute("step"));
  await ready(lab);
  await expect(inside(lab).locator(".problem")).toContainText("loop: cannot reach past one step");
  await expect.poll(() => call(lab, "getTour"), { timeout: 30_000 }).toMatchObject({ index: 2, standing: "reached" });
});

test("step opens a tour there, and a step that it lacks is reported", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off&step=3");
  await expect(page.locator(".tour-place")).toContainText("Step 3 of");
  await expect(page.locator("#tour-next")).toBeVisible();
  expect(await page.evaluate(() => netsplit.getState().playing)).toBe(false);
  expect((await readDialog(page)).snippet).toContain('tour="cut-the-leader-off" step="3"');
  await open(page, "?tour=cut-the-leader-off&step=30");
  await expect(page.getByRole("alert")).toContainText(/step: this tour has \d steps/);
});

test("an embed stays on its step, and without a guide performs it", async ({ page, host, context }) => {
  const tour = await withApp(context, "?lab=raft-election", (app) => app.evaluate((text) => netsplit.loadTour(text).then(netsplit.tourUrl), TOUR));
  await host.open(`<netsplit-lab tour="${tour}"></netsplit-lab>`);
  const lab = labOf(page);
  // As React and Vue set it.
  await lab.evaluate((lab) => (lab.step = 2));
  await ready(lab);
  await expect(inside(lab).locator(".tour button:visible")).toHaveText(["Do it"]);
  for (const key of ["n", "Escape"]) await button(inside(lab), "Do it").press(key);
  expect(await call(lab, "previousStep")).toBe(false);
  expect(await call(lab, "getTour")).toMatchObject({ index: 1, standing: "inviting" });

  await lab.evaluate((lab) => lab.setAttribute("guide", "false"));
  await ready(lab);
  await expect.poll(() => stateOf(lab)).toMatchObject({ time_us: 1_200_000, playing: false });
  expect(await commandsOf(lab)).toEqual(["crash 1000000"]);
  await expect(inside(lab).getByRole("link", { name: "Open in the lab" })).toHaveAttribute("href", tour.replace("#", "?step=2#"));

  await lab.evaluate((lab) => lab.setAttribute("loop", "1s..1.6s"));
  await ready(lab);
  await nextJump(lab);
  await nextJump(lab);
});

test("the poster stays, and the lab's default run is hidden, until the figure is ready", async ({ page, host, baseURL }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  const held = new Promise((done) => page.route(/\/figure(-\w+)?\.js$/, done));
  await host.open('<netsplit-lab tour="cut-the-leader-off" step="3" guide="false"><p slot="poster">Still</p></netsplit-lab>', `${baseURL}fence.js`);
  const lab = labOf(page);
  await expect(inside(lab).locator(".layers")).toBeAttached();
  await expect(inside(lab).locator("html")).toHaveCSS("opacity", "0");
  await expect(page.getByText("Still")).toBeVisible();
  await (await held).continue();
  expect(await stateOf(lab)).toMatchObject({ playing: false, time_us: (await call(lab, "getTour")).steps[2].end_us });
  await expect(inside(lab).locator("html")).toHaveCSS("opacity", "1");
  await expect(page.getByText("Still")).toBeHidden();
  await page.emulateMedia({ media: "print" });
  await expect(page.getByText("Still")).toBeVisible();
});

test("errors appear in place with their line, also those that only the app can find", async ({ page, host, baseURL }) => {
  test.slow();
  await host.open(`<a href="#netsplit:gone:play">play</a>${fence("seed = 2\nlab: paxos")}`, `${baseURL}fence.js`);
  await expect(page.getByRole("alert")).toContainText(/line 2: .*not YAML/);
  await expect(page.locator("a")).toHaveAttribute("data-netsplit-error", /^no figure has the id "gone"; /);
  await expect(page.locator("iframe")).toHaveCount(0);
  for (const [text, error] of [
    ['seed = 2\nlab = "rafting"', /line 2: lab: .*rafting/],
    ['\ntour = "nowhere"', /line 2: tour: .*nowhere/],
    ['\nrun = "#v1.abc"', /line 2: link/],
    [`${CRASH}lens = "x"`, /line 5: lens/],
    ['lab = "raft-election"\n[set]\nnodes = 3\nnods = 3', /line 4: set.nods: /],
    ['lab = "raft-election"\ndo = [\n{ at = "2s", do = "heal-all" },\n{ at = "1s", do = "crash", node = "x9" }]', /line 4: do\[1\].node: .*x9/],
    [CRASH + HEAL.replace("restart", "reboot"), /line 6: try.heal.do\[0\].*reboot/],
  ]) {
    await page.locator("code").evaluate((code, text) => (code.textContent = text), text);
    await ready(labOf(page)).catch(() => {});
    await expect(page.getByRole("alert")).toContainText(error);
  }
});

test("node names come from the attribute and the fence, and survive a replay", async ({ page, host, baseURL }) => {
  const element = '<netsplit-lab tour="cut-the-leader-off" step="2" names="n1=São Paulo, n2=東京"></netsplit-lab>';
  const fences = ['n1 = "São Paulo"\nn2 = "東京"', `n2 = "${"x".repeat(25)}"`].map((names) => fence(`${CRASH}[names]\n${names}`));
  await host.open(element + fences.join(""), `${baseURL}fence.js`);
  for (const lab of [labOf(page, 0), labOf(page, 1)]) {
    await call(lab, "act", "replay");
    expect((await stateOf(lab)).nodes.slice(0, 2).map(({ name }) => name)).toEqual(["São Paulo", "東京"]);
  }
  await expect(stateOf(labOf(page, 2))).rejects.toThrow();
  await expect(page.getByRole("alert")).toContainText(/line 6: names?\.n2: .*24/);
});

test("an embedded moment has the guide of that moment", async ({ page }) => {
  await open(page, "?lab=raft-election&t=500ms");
  const link = await page.evaluate(() => {
    netsplit.apply({ do: "partition", groups: [["n3", "n4"], ["n1", "n2", "n5"]] });
    netsplit.seek(1_100_000);
    return netsplit.shareUrl();
  });
  await open(page, `?embed=1${new URL(link).hash}`);
  await expect(page.locator(".guide h1")).toHaveText("Two leaders.");
});

test("the worker that draws stills answers null where no app is deployed, and throws nothing", async ({ page, host }) => {
  host.put("netsplit/index.html", "<!doctype html><title>Empty</title>");
  await page.goto(`${host.url}netsplit/`);
  const started = page.waitForEvent("worker");
  await page.evaluate(() => void (window.drawer = new Worker("stills-worker.js", { type: "module" })));
  // A failure that came before the first request would have no handler.
  await (await started).evaluate(() => fetch("index.html").then((response) => response.text()));

  const answer = await page.evaluate(() => {
    window.drawer.postMessage({ figure: { attributes: {} }, options: {} });
    return new Promise((done) => (window.drawer.onmessage = ({ data }) => done(data)));
  });
  expect(answer).toBeNull();
});

test("a page opened from disk shows the fallback and asks for a server", async ({ page, request, complaints }, info) => {
  complaints.allow(/^request to another origin: file:/);
  writeFileSync(info.outputPath("embed.js"), await (await request.get("embed.js")).body());
  writeFileSync(info.outputPath("host.html"), '<!doctype html><script src="embed.js"></script><netsplit-lab app-url="./"><p>Fallback</p></netsplit-lab>');
  await page.goto(pathToFileURL(info.outputPath("host.html")).href);
  await expect(page.getByRole("alert")).toContainText("needs a web server");
  await expect(page.getByText("Fallback")).toBeVisible();
});

test("the dialog previews a figure, and its fence and its HTML give the same run with a working button", async ({ page, host, baseURL }) => {
  test.slow();
  await open(page, "?lab=raft-election&seed=7&t=1s");
  const digest = await page.evaluate(() => (netsplit.apply({ do: "crash", node: "n1" }), netsplit.seek(1_500_000), netsplit.getState().digest));
  const choices = { Guide: "Hidden", "Button in your text": "Restart n1" };
  const html = await readDialog(page, choices);
  const markdown = await readDialog(page, { ...choices, "Your site": "Markdown fence" }, async (dialog) => {
    await dialog.getByRole("textbox", { name: "Loop" }).fill("1s");
    await expect(dialog).toContainText("loop: expected a range");
    await dialog.getByRole("textbox", { name: "Loop" }).fill("");
    await dialog.getByRole("textbox", { name: "Caption" }).fill('A "crash"');
    await expect(dialog.frameLocator("iframe").locator(".figure-row p")).toHaveText('A "crash"');
  });
  expect(markdown.setup).toContain(`${baseURL}fence.js`);
  const [, text, label, href] = /^```netsplit\n([^]*)```\n\n\[(.*)\]\((.*)\)$/.exec(markdown.snippet);
  expect(text).toContain('{ at = "1s", do = "crash", node = "n1" }');
  for (const content of [html.snippet, `${markdown.setup}${fence(text)}<a href="${href}">${label}</a>`]) {
    await host.open(content, null);
    expect(await stateOf(labOf(page))).toMatchObject({ digest, playing: false });
    await button(page, "Restart n1").click();
    await expect.poll(() => commandsOf(labOf(page))).toEqual(["crash 1000000", "restart 1500000"]);
  }
});

test("a fence's commands take names, but ids and keys mean themselves", async ({ page, host, baseURL }) => {
  const commands = ['do = "partition", groups = [["Oslo"], ["n3"]]', 'do = "request", node = "n3", op = { transfer = "Oslo" }', 'do = "request", node = "Oslo", op = { put = ["Oslo", 1] }'];
  const text = `lab = "raft-log"\npaused = true\nnames = { n1 = "Oslo", n2 = "n3" }\ndo = [${commands.map((command) => `{ ${command} }`)}]\n${HEAL.replace("n1", "Oslo")}`;
  await host.open(fence(text), `${baseURL}fence.js`);
  expect((await call(labOf(page), "getRun")).commands).toMatchObject([{ groups: [["n1"], ["n3"]] }, { op: { transfer: "n1" } }, { node: "n1", op: { put: ["Oslo", 1] } }]);
});

test("a fence carries its own system, and marks the line of a mistake in it", async ({ page, host, baseURL }) => {
  const system = '[client.Users]\nrate = 10\ncalls = [{ to = "Till" }]\n[service.Till]\ntakes = "5ms"\n';
  const text = `do = [{ at = "1s", do = "crash", node = "Till" }]\nsystem = '''\n${system}'''\nloading = "eager"\npaused = true`;
  await host.open(fence(text) + fence(text.replace("5ms", "soon")), `${baseURL}fence.js`);
  const { id } = (await stateOf(labOf(page))).nodes.find(({ name }) => name === "Till");
  expect(await call(labOf(page), "getRun")).toMatchObject({ system, commands: [{ do: "crash", node: id }] });
  await expect(labOf(page, 1).locator("mark")).toContainText("soon");
});

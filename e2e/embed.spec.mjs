// Labs inside other pages: the loader, the element, and the channel under attack.
import { writeFileSync } from "node:fs";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";
import { button, call, inside, labOf, observed, ready, scrollTo, tag, tourText } from "./embed-helpers.mjs";
import { expect, expectAccessible, open } from "./fixtures.mjs";
import { test } from "./hosts.mjs";
import { runOf } from "./systems.mjs";

test("only a loader of at most 5 KB and a poster are fetched before a click or a scroll", async ({ page, host, baseURL, request }) => {
  expect(gzipSync(await (await request.get("embed.js")).body()).length).toBeLessThanOrEqual(5000);
  const fetched = new Set();
  page.on("request", (request) => request.url().startsWith(baseURL) && fetched.add(request.url().slice(baseURL.length)));
  await host.open(`${tag('loading="click"')}<hr>${tag()}`);
  const [clicked, scrolled] = [labOf(page, 0), labOf(page, 1)];
  await expect(clicked.locator("img")).toHaveJSProperty("naturalWidth", 960);
  await clicked.evaluate((lab) => void [lab.ready, lab.on("note", () => {}), lab.setTheme("light")]);
  await observed(page);
  await expectAccessible(page);
  await expect(page.locator("iframe")).toHaveCount(0);
  expect([...fetched]).toEqual(["embed.js", "posters/raft-election-light.svg"]);

  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await ready(clicked);
  await page.keyboard.press("Tab");
  await expect(inside(clicked).locator(":focus")).toHaveCount(1);
  await expectAccessible(page.frames()[1]);
  await expect(scrolled).toHaveJSProperty("status", "poster");
  await scrollTo(scrolled);
  await ready(scrolled);
});

test("createLab passes its options on, and the methods answer in order", async ({ page, host }) => {
  await host.open("");
  await page.evaluate(() => void netsplitEmbed.createLab("main", { lab: "raft-election", seed: 7, set: { nodes: 3 }, t: "1s", speed: 0.5, controls: "none", theme: "dark", loading: "click" }));
  const lab = labOf(page);
  const opened = await call(lab, "getState");
  expect(opened).toMatchObject({ seed: 7, set: { nodes: 3 }, time_us: 1_000_000, speed: 0.5, playing: false });
  await expect(inside(lab).locator("html[data-chrome=none][data-theme=dark]")).toBeVisible();
  const link = await call(lab, "shareUrl");

  const seen = await lab.evaluate(async (lab) => {
    const notes = { kept: 0, ended: 0 };
    lab.on("note", () => notes.kept++);
    lab.on("note", () => notes.ended++)();
    lab.load({ lab: "raft-log" });
    lab.seek(0);
    lab.step(50);
    lab.setAttribute("speed", 2);
    const state = await lab.getState();
    const [svg, png] = [await lab.exportImage(), await createImageBitmap(await lab.exportImage({ format: "png" }))];
    return { notes, state, run: await lab.getRun(), scale: png.width / (await svg.text()).match(/ width="([\d.]+)"/)[1] };
  });
  expect(seen).toMatchObject({ notes: { ended: 0 }, state: { lab: "raft-log", speed: 2 }, run: { lab: "raft-log" }, scale: 2 });
  expect(seen.notes.kept).toBeGreaterThan(0);
  await expect(call(lab, "apply", { do: "crash", node: "n99" })).rejects.toThrow(/node.*n99/);
  await call(lab, "load", link);
  expect((await call(lab, "getState")).digest).toBe(opened.digest);
});

test("the element explains a violation, lists its pictures, and captions a PNG on request", async ({ page, host }) => {
  await host.open(tag());
  const lab = labOf(page);
  await expect(call(lab, "explain")).rejects.toThrow(/violat/);
  expect(await call(lab, "exportable")).toContainEqual({ id: "space-time", title: expect.any(String) });
  await call(lab, "load", runOf("raft-election", "bugs/forgets-vote.json"));
  const { step, story } = await call(lab, "explain");
  expect(story.length).toBeGreaterThan(0);
  expect((await call(lab, "getState")).step).toBe(step - 1);
  const height = (caption) => lab.evaluate(async (lab, caption) => (await createImageBitmap(await lab.exportImage({ format: "png", caption }))).height, caption);
  expect(await height(true)).toBeGreaterThan(await height(false));
  await expect(call(lab, "exportImage", { caption: true })).rejects.toThrow(/caption: /);
});

test("mistakes in attributes reach the host, and a lab that cannot start shows its fallback", async ({ page, host }) => {
  await host.open(`${tag('app-url="javascript:alert(1)"')}${tag('tour="no-such-tour" loading="click"')}`);
  await expect(ready(labOf(page))).rejects.toThrow(/app-url: must be the URL/);
  await expect(page.getByRole("alert")).toContainText("app-url");
  expect(await page.locator("netsplit-lab").evaluateAll((labs) => labs.map((lab) => !!lab.firstChild.assignedSlot))).toEqual([true, false]);
  const problem = await labOf(page, 1).evaluate((lab) => new Promise((done) => (lab.on("error", done), lab.pause())));
  expect(problem.message).toContain("no-such-tour");
});

test("eight self-hosted labs share their files, rest while off screen, and are freed when removed", async ({ page, host, context }) => {
  test.slow();
  await host.open(`${tag()}<hr>`.repeat(8), "netsplit/embed.js");
  for (let index = 0; index < 8; index++) {
    await scrollTo(labOf(page, index));
    await ready(labOf(page, index));
  }
  expect(host.asked.filter((path) => /\/netsplit-\w+\.wasm$/.test(path))).toHaveLength(1);

  await page.evaluate(() => Promise.all([...document.querySelectorAll("netsplit-lab")].map((lab) => lab.play())));
  const times = () => page.evaluate(() => Promise.all([...document.querySelectorAll("netsplit-lab")].map(async (lab) => (await lab.getState()).time_us)));
  let before = await times();
  const moving = async () => {
    const now = await times();
    const moved = now.flatMap((time, index) => (time === before[index] ? [] : [index]));
    before = now;
    return moved;
  };
  await expect.poll(moving).toEqual([7]);
  await scrollTo(labOf(page, 2));
  await expect.poll(moving).toEqual([2]);

  // A listener left on the window is what would keep a removed lab alive.
  const devtools = await context.newCDPSession(page);
  const { objectId } = (await devtools.send("Runtime.evaluate", { expression: "window" })).result;
  const listening = async () => (await devtools.send("DOMDebugger.getEventListeners", { objectId })).listeners.filter(({ type }) => type === "message").length;
  expect(await listening()).toBe(8);
  const answers = await page.evaluate(() =>
    Promise.all(
      [...document.querySelectorAll("netsplit-lab")].map((lab, index) => {
        const answer = lab.getState().catch(({ message }) => message);
        lab[index % 2 ? "destroy" : "remove"]();
        return answer;
      }),
    ),
  );
  expect(answers).toEqual(Array(8).fill("the lab was removed"));
  expect(await listening()).toBe(0);
  await expect.poll(() => page.frames().length).toBe(1);
});

test.describe("with a touch screen", () => {
  test.use({ hasTouch: true });

  for (const [stage, surface] of [["network", ".layers"], ["space-time", ".stage .st-area"]]) {
    test(`wheel and finger over the ${stage} stage scroll the host`, async ({ page, host, context }) => {
      await host.open(`${tag(`stage="${stage}"`)}<hr>`);
      await ready(labOf(page));
      const area = inside(labOf(page)).locator(surface).first();
      await expect(area).toBeVisible();
      const devtools = await context.newCDPSession(page);
      const touch = (type, ...touchPoints) => devtools.send("Input.dispatchTouchEvent", { type, touchPoints });
      const wheel = async (x, y) => {
        await page.mouse.move(x, y);
        await page.mouse.wheel(0, 40);
      };
      const swipe = async (x, y) => {
        await touch("touchStart", { x, y });
        for (const up of [20, 40, 60]) await touch("touchMove", { x, y: y - up });
        await touch("touchEnd");
      };
      for (const gesture of [wheel, swipe]) {
        const scrolled = () => page.evaluate(() => scrollY);
        const from = await scrolled();
        const { x, y, width, height } = await area.boundingBox();
        // A diagram that is taller than its frame scrolls to its own end first.
        await expect.poll(() => gesture(x + width / 2, y + height / 2).then(scrolled), { intervals: [100] }).toBeGreaterThan(from + 50);
      }
    });
  }
});

test("the height follows the content only when asked, and reduced motion keeps a lab still", async ({ page, host }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await page.setViewportSize({ width: 360, height: 1400 });
  await host.open('<netsplit-lab lab="raft-election"></netsplit-lab><netsplit-lab lab="raft-election" auto-height></netsplit-lab>');
  const [fixed, growing] = [labOf(page, 0), labOf(page, 1)];
  const overflow = (lab) => inside(lab).locator("html").evaluate((root) => root.scrollHeight - innerHeight);
  for (const lab of [fixed, growing]) {
    await lab.evaluate((lab) => (lab.style.height = "360px"));
    expect((await call(lab, "getState")).playing).toBe(false);
  }
  await expect(growing).not.toHaveCSS("height", "360px");
  await expect.poll(() => overflow(growing)).toBeLessThanOrEqual(1);
  await expect.poll(() => overflow(fixed)).toBeGreaterThan(1);
  await expect(fixed).toHaveCSS("height", "360px");
  await page.setViewportSize({ width: 900, height: 1400 });
  await expect(growing).toHaveCSS("height", "360px");
});

test("an embedded tour leaves room for both its card and the stage", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off&embed=1");
  for (const [width, height] of [[700, 500], [800, 600], [1200, 600]]) {
    await page.setViewportSize({ width, height });
    for (const [part, least] of [[".tour", 200], [".stage", width * 0.6]]) {
      await expect.poll(async () => (await page.locator(part).boundingBox())?.width).toBeGreaterThanOrEqual(least);
    }
    await expect(page.locator("#tour-next")).toBeInViewport({ ratio: 1 });
  }
});

test("a lab works in a sandbox of its own, inside a sandboxed host, and in a file on disk", async ({ page, host, baseURL, complaints }, info) => {
  host.put("cell.html", `<!doctype html><script src="netsplit/embed.js"></script>${tag('loading="eager"')}`);
  await host.open(`${tag('sandbox="allow-scripts"')}<iframe id="cell" sandbox="allow-scripts" src="cell.html" width="800" height="600"></iframe>`, "netsplit/embed.js");
  for (const lab of [labOf(page), labOf(page.frameLocator("#cell"))]) {
    await call(lab, "apply", { do: "crash", node: "n1" });
    expect((await call(lab, "getState")).nodes[0].up).toBe(false);
    expect(await inside(lab).locator("html").evaluate(() => origin)).toBe("null");
  }

  complaints.allow(/^request to another origin: file:/);
  writeFileSync(info.outputPath("host.html"), `<!doctype html><script src="${baseURL}embed.js"></script>${tag()}`);
  const other = await page.context().newPage();
  await other.goto(pathToFileURL(info.outputPath("host.html")).href);
  expect((await call(labOf(other), "getState")).lab).toBe("raft-election");
});

test("the loader of protocol version 1 still works with today's app", async ({ page, host, baseURL }) => {
  await host.open(tag(`app-url="${baseURL}" seed="7"`), "kept/v1.js");
  const note = await labOf(page).evaluate((lab) => new Promise((done) => (lab.on("note", done), lab.step(50))));
  expect(note.node).toMatch(/^n\d$/);
  expect(await call(labOf(page), "getState")).toMatchObject({ lab: "raft-election", seed: 7 });
});

test("another origin can show and drive a site's own tour, and read it only if the site shares it", async ({ page, context, host, baseURL }) => {
  const body = tourText("A secret", "Another secret");
  await context.route("**/private.toml", (route) => route.fulfill({ body }));
  await context.route("**/broken.toml", (route) => route.fulfill({ body: "secret = 1" }));
  await context.route("**/public.toml", (route) => route.fulfill({ body, headers: { "access-control-allow-origin": "*" } }));
  await host.open(["private", "public"].map((name) => `<netsplit-lab tour="${name}.toml" loading="eager"></netsplit-lab>`).join(""));
  const [closed, shared] = [labOf(page, 0), labOf(page, 1)];
  await ready(closed);
  expect((await call(shared, "getTour")).title).toBe("A secret");

  await expect(inside(closed).getByText("A secret").last()).toBeVisible();
  for (const method of ["getTour", "tourUrl", "getRun", "getState", "export"]) {
    await expect(call(closed, method), method).rejects.toThrow("private.toml is not shared with this site");
  }
  await closed.evaluate((lab) => void lab.on("tour", (tour) => (window.leaked = tour)));
  expect(await call(closed, "nextStep")).toBe(true);
  await expect(inside(closed).getByText("Another secret").last()).toBeVisible();
  expect(await page.evaluate(() => window.leaked)).toBeUndefined();

  // An error quotes the file.
  const message = await closed.evaluate((lab) => new Promise((done) => (lab.on("error", ({ message }) => message.includes("broken") && done(message)), lab.setAttribute("tour", "broken.toml"))));
  expect(message).toMatch(/^tour: broken.toml is not shared/);

  const draw = (tour) =>
    page.evaluate(async ([src, tour]) => {
      const frame = document.body.appendChild(Object.assign(document.createElement("iframe"), { src }));
      await new Promise((done) => (frame.onload = done));
      const { port1, port2 } = new MessageChannel();
      frame.contentWindow.postMessage("", "*", [port2]);
      port1.postMessage({ figure: { attributes: { tour }, query: {} }, options: {} });
      return new Promise((done) => (port1.onmessage = ({ data }) => done(data)));
    }, [`${baseURL}stills.html`, tour]);
  expect(await draw("private.toml")).toBeNull();
  expect(await draw("public.toml")).toHaveProperty("tree");
});

test("an option that another one would overrule is reported", async ({ page, host }) => {
  const scenario = 'scenario="raft: Oslo, Paris, Tokyo&#10;elect Oslo"';
  for (const [attributes, expected] of [
    [`${scenario} compare="fixed-timeout"`, "compare: cannot be combined with a tour or a scenario"],
    [`${scenario} run="#v1.abc"`, "run: cannot be combined with scenario"],
    ['tour="#tour1.abc" run="#v1.abc"', "run: cannot be combined with tour"],
    ['lab="paxos" set="nodes"', "set.nodes: "],
  ]) {
    await host.open(`<netsplit-lab ${attributes}></netsplit-lab>`);
    const alert = expected.startsWith("set") ? inside(labOf(page)).locator(".problem").first() : labOf(page).getByRole("alert");
    await expect(alert).toContainText(expected, { timeout: 60_000 });
  }
});

test("a hostile host is refused with a reason, runs nothing and loses nothing", async ({ page, host, baseURL }) => {
  host.put("sibling.html", "<!doctype html>");
  await host.open('<iframe src="sibling.html"></iframe>', null);
  const sibling = page.frames()[1];
  const embed = (name, origin) => page.evaluate((properties) => document.body.append(Object.assign(document.createElement("iframe"), properties)), { name, width: 800, height: 560, src: `${baseURL}?lab=raft-election&embed=1&t=1s&host=${origin}` });
  await page.evaluate(() => addEventListener("message", () => (window.hellos = (window.hellos ?? 0) + 1)));
  await embed("ours", new URL(host.url).origin);
  await embed("theirs", "https://example.org");
  await expect.poll(() => page.evaluate(() => window.hellos)).toBe(2);
  const [OURS, THEIRS] = [1, 2];
  const connect = (from, to, v) =>
    from.evaluate(async ([to, v]) => {
      const { port1, port2 } = new MessageChannel();
      top[to].postMessage({ ns: "netsplit", v, type: "connect" }, "*", [port2]);
      const { data } = await new Promise((done) => (port1.onmessage = done));
      if (data.type === "ready") window.port = port1;
      return data.message ?? data.type;
    }, [to, v]);
  expect(await connect(page, THEIRS, 1)).toMatch(/^origin: /);
  expect(await connect(sibling, OURS, 1)).toMatch(/^source: /);
  expect(await connect(page, OURS, 2)).toMatch(/^version: /);
  expect(await connect(page, OURS, 1)).toBe("ready");
  expect(await connect(page, OURS, 1)).toMatch(/already has a channel/);

  const send = (message) =>
    page.evaluate((message) => {
      port.postMessage(message);
      return new Promise((done) => (port.onmessage = ({ data }) => data.type !== "height" && done(data)));
    }, message);
  const message = (method, args = "[]") => ({ ns: "netsplit", v: 1, type: "call", id: 1, method, args });
  await send(message("apply", '[{"do":"crash","node":"n1"}]'));
  const before = await send(message("getRun"));
  expect(JSON.parse(before.value).commands).toHaveLength(1);
  const deep = "[".repeat(100_000) + "]".repeat(100_000);
  for (const [bad, reason] of [
    [null, /^ns: /],
    ["undo", /^ns: /],
    [{ ...message("undo"), v: 2 }, /^version: /],
    [{ ...message("undo"), type: "eval" }, /^type: /],
    [{ ...message("undo"), id: {} }, /^id: /],
    [{ ...message(), type: "listen", events: ["keydown"] }, /^events: /],
    [message("constructor"), /^method: /],
    [message("__proto__"), /^method: /],
    [message("undo", []), /^args: /],
    [message("undo", "[{"), /^args: /],
    [message("undo", `["${"x".repeat(1_100_000)}"]`), /^args: is longer/],
    [message("seek", "[-1]"), /^us: /],
    ...["load", "apply", "export"].map((method) => [message(method, deep), /nested more than/]),
    ...["loadTour", "setTheme", "setBranch"].map((method) => [message(method, deep), /^\w+: /]),
    [message("loadTour", '["format = 2\\n<script>"]'), /^tour: /],
  ]) {
    expect(await send(bad)).toMatchObject({ type: "error", message: expect.stringMatching(reason) });
  }
  expect(await send(message("getRun"))).toEqual(before);

  const attack = '<img src=x onerror="window.hacked=1"><script>window.hacked=1</script>';
  expect(await send(message("loadTour", JSON.stringify([tourText("Plain", attack), 1])))).toMatchObject({ type: "result" });
  const card = page.frameLocator("[name=ours]").locator(".tour");
  await expect(card).toContainText(attack);
  await expect(card.locator("img, script")).toHaveCount(0);
  expect(await card.evaluate(() => window.hacked)).toBeUndefined();
});

test("the loader does not trust what is in its iframe", async ({ page, host, baseURL }) => {
  const app = (name, script) => {
    host.put(`${name}.html`, `<script>
      onmessage = ({ ports: [port] }) => { const send = (fields) => port.postMessage({ ns: "netsplit", v: 1, ...fields }); ${script} };
      parent.postMessage({ ns: "netsplit", v: 1, type: "hello" }, "*");
    </script>`);
  };
  app("future", 'send({ v: 2, type: "ready" })');
  app("markup", 'send({ type: "refused", message: "<u>no</u>".repeat(9999) })');
  app("greedy", `port.postMessage(null); send({ type: "height", value: 1e9 }); send({ type: "ready" });
    port.onmessage = ({ data: { id } }) => send({ type: "result", id, value: {} })`);
  host.put("moved.html", `<script>location.replace("${baseURL}" + location.search)</script>`);
  await host.open(["future", "markup", "greedy", "moved"].map((name) => `<netsplit-lab app-url="${name}.html" loading="click" auto-height></netsplit-lab>`).join(""));
  for (const [index, reason] of [/version: /, /<u>no/, /malformed/, /origin: expected/].entries()) {
    await expect(call(labOf(page, index), "getState")).rejects.toThrow(reason);
  }
  expect((await labOf(page, 1).getByRole("alert").textContent()).length).toBeLessThan(2100);
  await expect(page.locator("u")).toHaveCount(0);
  await expect(labOf(page, 2)).toHaveCSS("height", "2000px");
});

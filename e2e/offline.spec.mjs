// After one visit the page works without its server, and an update never leaves it stale or mixed. Each test has a server of its
// own that forbids HTTP caching, so whatever works offline is the service worker's doing.
import { once } from "node:events";
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import { built } from "../xtask/src/site/built.mjs";
import { writeWorker } from "../xtask/src/site/offline.mjs";
import { launchOptions } from "./browser.mjs";
import { test as base, expect } from "./fixtures.mjs";
import { systems } from "./systems.mjs";
import { runThrough, toolbar } from "./talk.mjs";

const TYPES = { html: "text/html", js: "text/javascript", css: "text/css", wasm: "application/wasm", svg: "image/svg+xml" };
const LAB = "?lab=raft-election&paused=1";

const test = base.extend({
  serviceWorkers: "allow",
  /** dist/ below a sub-path, with what a test writes over it. Like many hosts it answers unknown paths with a page. */
  site: async ({ complaints }, use) => {
    const dist = built(fileURLToPath(new URL("../dist", import.meta.url)));
    const changed = new Map();
    const read = (file) => (changed.has(file) ? Buffer.from(changed.get(file)) : dist.read(file));
    const site = { ...dist, read, text: (file) => read(file).toString(), write: (file, content) => changed.set(file, content), asked: [] };
    const server = createServer((request, response) => {
      const file = request.url.split("?")[0].replace(/\/$/, "/index.html").replace("/tools/netsplit/", "");
      site.asked.push(file);
      if (site.silent && file === "index.html") return;
      response.setHeader("Cache-Control", "no-store");
      response.setHeader("Content-Security-Policy", "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'");
      try {
        response.setHeader("Content-Type", TYPES[file.split(".").at(-1)] ?? "text/plain").end(read(file));
      } catch {
        response.setHeader("Content-Type", "text/html").end("<!doctype html><p>Welcome");
      }
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    site.url = `http://127.0.0.1:${server.address().port}/tools/netsplit/`;
    site.stop = () => server.close().closeAllConnections();
    complaints.allow(new RegExp(`another origin: ${new URL(site.url).origin}/`));
    await use(site);
    site.stop();
  },
});
test.describe.configure({ timeout: 240_000 });

async function visit(page, address) {
  await page.goto(address);
  await page.evaluate(() => window.netsplit.ready.then(() => undefined));
}
const patiently = expect.configure({ timeout: 120_000 });
const stored = (page) => patiently.poll(() => page.evaluate(() => navigator.serviceWorker.controller?.state)).toBe("activated");
const get = (page, path) => page.evaluate((path) => fetch(path).then((response) => (response.ok ? response.text() : response.status)), path);

test("after one visit, a restarted browser opens every lab and gives a talk with the server gone", async ({ playwright, site }, info) => {
  const inBrowser = async (work) => {
    const context = await playwright.chromium.launchPersistentContext(info.outputPath("profile"), { ...launchOptions, serviceWorkers: "allow" });
    await work(await context.newPage()).finally(() => context.close());
  };
  site.write("lessons/mine.toml", site.text(site.named("tour-cut-the-leader-off.toml")).replace(/^title = .*/m, 'title = "My own lesson"'));
  await inBrowser(async (page) => {
    await visit(page, `${site.url}?tour=lessons/mine.toml&paused=1`);
    await expect(page.locator("body")).toContainText("My own lesson");
    await stored(page);
    await expect.poll(() => page.evaluate(() => caches.match("lessons/mine.toml").then(Boolean))).toBe(true);
    expect(site.asked.indexOf("sw.js"), "the page's own needs come first").toBeGreaterThan(site.asked.indexOf(site.named("actions.wasm")));
    const manifest = await (await page.context().newCDPSession(page)).send("Page.getAppManifest");
    expect(manifest).toMatchObject({ url: `${site.url}manifest.webmanifest`, errors: [] });
    for (const { src, sizes } of JSON.parse(manifest.data).icons) expect([16, 20].map((at) => site.read(src).readUInt32BE(at)).join("x")).toBe(sizes);
  });
  site.stop();
  await inBrowser(async (page) => {
    await visit(page, `${site.url}?tour=lessons/mine.toml&paused=1`);
    await expect(page.locator("body")).toContainText("My own lesson");
    await visit(page, `${site.url}labs/paxos/?seed=7&paused=1&chrome=none`);
    expect(await page.evaluate(() => window.netsplit.run())).toMatchObject({ lab: "paxos", seed: 7 });
    for (const { id } of systems) expect(await page.evaluate((lab) => window.netsplit.load({ lab }).then(() => window.netsplit.run().lab), id)).toBe(id);
    for (const file of ["bugs/paxos/reuses-ballot.json", site.named("tour-dueling-proposers.toml")]) expect(await get(page, file)).toBe(site.text(file));
    await visit(page, `${site.url}?lab=raft-log&paused=1&lens=code`);
    await expect(page.locator("netsplit-code mark").first()).toBeVisible();
    await visit(page, `${site.url}?present=1&paused=1`);
    await expect(toolbar(page)).toBeVisible();
    await runThrough(page);
  });
});

test("the worker leaves earlier engines alone", async ({ page, site }) => {
  await visit(page, site.url + LAB);
  await stored(page);
  for (const path of ["engine/1/", "engine/1/netsplit-0123456789abcdef.js", "engine/1/tour.toml"]) {
    const [response] = await Promise.all([page.waitForResponse(site.url + path), get(page, path)]);
    expect(response.fromServiceWorker(), path).toBe(false);
  }
});

test("an update shows at once, and replaces the offline copy only when all of it has arrived", async ({ page, site, complaints }) => {
  complaints.allow(/Failed to load resource|integrity|fetching the script/);
  const extra = (version) => `extra-${String(version).repeat(16)}.js`;
  const { files } = site;
  const deploy = (version) => {
    site.write("index.html", site.text("index.html").replace(/<html[^>]*>/, `<html lang="en" data-page="${version}">`));
    site.write("boot.js", `${site.text("boot.js")};window.bootVersion=${version};`);
    site.write(extra(version - 1), null);
    site.write(extra(version), `// ${version}`);
    // Without the many small files, which only take time here.
    site.files = [...files.filter((file) => !/\.(json|toml)$|-(card|dark)-/.test(file)), extra(version)];
    writeWorker(site);
  };
  /** Of the page and of its script, after a fresh visit. */
  const versions = async () => {
    await visit(page, site.url + LAB);
    return page.evaluate(() => [Number(document.documentElement.dataset.page), window.bootVersion]);
  };
  /** Asks for an update, and says what state the newest worker is in once it is done installing. */
  const update = () =>
    page.evaluate(async () => {
      const { installing, waiting, active } = await (await navigator.serviceWorker.ready).update();
      const worker = installing ?? waiting ?? active;
      if (worker.state === "installing") await new Promise((done) => (worker.onstatechange = done));
      return worker.state;
    });

  deploy(1);
  expect(await versions()).toEqual([1, 1]);
  await stored(page);

  await test.step("a tour follows the server, and a page is never passed off as a file", async () => {
    for (const text of ["one", "two", null]) {
      site.write("mine.toml", text);
      await expect.poll(() => get(page, "mine.toml")).toBe(text ?? 404);
    }
    expect(await get(page, extra(9))).toBe(404);
  });

  await test.step("an upload with one bad file", async () => {
    deploy(2);
    site.write(extra(2), "// cut sh");
    await patiently.poll(update).toBe("redundant");
    await patiently.poll(versions).toEqual([2, 2]);
    site.silent = true;
    expect(await versions()).toEqual([1, 1]);
    site.silent = false;
  });

  await test.step("the upload is complete", async () => {
    site.asked.length = 0;
    site.write(extra(2), "// 2");
    await patiently.poll(update).toBe("installed");
    expect(site.asked.filter((file) => file.endsWith(".wasm")), "what is unchanged is not downloaded again").toEqual([]);
    site.stop();
    expect(await get(page, extra(1)), "a tab of the old build keeps its files").toBe("// 1");
    expect(await versions()).toEqual([2, 2]);
    expect(await get(page, extra(2))).toBe("// 2");
  });
});

test("no worker is registered in an embed, in a frame, or when the visitor saves data", async ({ page, site }) => {
  await page.addInitScript(() => {
    if (!navigator.serviceWorker) return;
    navigator.serviceWorker.register = async () => void (window.registered = true);
    if (location.search.includes("save-data")) Object.defineProperty(navigator.connection, "saveData", { value: true });
    // boot.js decides in its only timer of this length.
    const { setTimeout } = window;
    window.setTimeout = (then, ms, ...rest) => (ms === 2000 ? setTimeout(() => (then(), (window.decided = true))) : setTimeout(then, ms, ...rest));
  });
  site.write("article.html", `<!doctype html><iframe src="./${LAB}" width="800" height="600"></iframe>`);
  for (const address of [LAB, `${LAB}&embed=1`, `${LAB}&save-data`, "article.html"]) {
    await page.goto(site.url + address);
    const registered = () => page.frames().at(-1).evaluate(() => window.decided && Boolean(window.registered));
    await patiently.poll(registered, address).toBe(address === LAB);
  }
});

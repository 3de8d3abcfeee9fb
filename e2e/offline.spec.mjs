// What was opened or saved works without its server, and an update never leaves it stale or mixed. Each test has a server of its
// own that allows no HTTP cache to answer, so whatever works offline is the service worker's doing.
import { once } from "node:events";
import { createServer } from "node:http";
import { fileURLToPath } from "node:url";
import { gzipSync } from "node:zlib";
import { isHashed, plainName } from "../packages/netsplit/contents.mjs";
import { integrity, offlineFiles, withOfflineFiles } from "../packages/netsplit/rewrite.mjs";
import { built, source } from "../xtask/src/site/built.mjs";
import { writeWorker } from "../xtask/src/site/offline.mjs";
import { launchOptions } from "./browser.mjs";
import { use } from "./controls.mjs";
import { test as base, expect, expectAccessible, settled } from "./fixtures.mjs";
import { systems } from "./systems.mjs";
import { runThrough, toolbar } from "./talk.mjs";
import { HAS_FINAL_SIZES } from "./sizes.mjs";

const TYPES = { html: "text/html", js: "text/javascript", css: "text/css", wasm: "application/wasm", svg: "image/svg+xml" };
const LAB = "?lab=raft-election&paused=1";

const test = base.extend({
  serviceWorkers: "allow",
  /** dist/ below a sub-path, with what a test writes over it. Like many hosts it answers unknown paths with a page. */
  site: async ({ complaints }, use) => {
    const dist = built(fileURLToPath(new URL("../dist", import.meta.url)));
    const changed = new Map();
    const read = (file) => (changed.has(file) ? Buffer.from(changed.get(file)) : dist.read(file));
    const site = { ...dist, read, text: (file) => read(file).toString(), write: (file, content) => changed.set(file, content), asked: [], answers: new Map() };
    const server = createServer((request, response) => {
      const file = request.url.split("?")[0].replace(/\/$/, "/index.html").replace("/tools/netsplit/", "");
      site.asked.push(file);
      if (site.silent && file === "index.html") return;
      if (site.down) return response.destroy();
      const isOwnTour = file.endsWith(".toml") && !isHashed(file);
      response.setHeader("Cache-Control", !site.cacheable && !isOwnTour ? "no-store" : isHashed(file) ? "max-age=31536000, immutable" : "no-cache");
      if (site.answers.has(file)) {
        const [status, headers, body] = site.answers.get(file);
        return response.writeHead(status, headers).end(body);
      }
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
const dialog = (page) => page.getByRole("dialog", { name: "Save for offline use" });
const openDialog = (page) => page.evaluate(() => window.netsplitAddon("offline"));
const saved = (page) => patiently(dialog(page).getByRole("status")).toContainText("Saved.");
const loadLab = (page, lab) => page.evaluate((lab) => window.netsplit.load({ format: 9, lab }).then(() => window.netsplit.run().lab), lab);
const buildPaths = (site) => Object.keys(offlineFiles(site.text("sw.js")));
/** Those of the paths that are in no cache. */
const unsaved = (page, paths) =>
  page.evaluate(async (paths) => {
    const requests = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
    const addresses = new Set(requests.flat().map(({ url }) => url));
    return paths.filter((path) => !addresses.has(new URL(`./${path}`, location).href));
  }, paths);
const fullyStored = (page, site) => patiently.poll(() => unsaved(page, buildPaths(site))).toEqual([]);
const usedFiles = (page) => page.evaluate(() => performance.getEntriesByType("resource").map(({ name }) => name.split("/").at(-1)));

/** Waits until the worker has all that the page has fetched. */
async function usedStored(page) {
  await stored(page);
  await settled(page);
  await patiently.poll(async () => unsaved(page, (await usedFiles(page)).filter(isHashed))).toEqual([]);
}

/** Asks for an update, and says what state the newest worker is in once it is done installing. */
const update = (page) =>
  page.evaluate(async () => {
    const { installing, waiting, active } = await (await navigator.serviceWorker.ready).update();
    const worker = installing ?? waiting ?? active;
    if (worker.state === "installing") await new Promise((done) => (worker.onstatechange = done));
    return worker.state;
  });

const extra = (version, name = "extra.js") => name.replace(".", `-${String(version).repeat(16)}.`);

/** Publishes another build, in which the page, `boot.js` and the files `names` have changed. */
function deploy(site, version, names = ["extra.js"]) {
  site.write("index.html", site.text("index.html").replace(/<html[^>]*>/, `<html lang="en" data-page="${version}">`));
  site.write("boot.js", `${site.text("boot.js")};window.bootVersion=${version};`);
  for (const name of names) {
    site.write(extra(version - 1, name), null);
    site.write(extra(version, name), `// ${version}`);
  }
  // Without the many small files, which only take time here.
  const kept = site.files.filter((file) => !/\.(json|toml)$|-(card|dark)-/.test(file) && !names.includes(plainName(file)));
  site.files = [...kept, ...names.map((name) => extra(version, name))];
  writeWorker(site);
}

/** Replaces the worker with the released one, which checks its files by subresource integrity. */
function useReleasedWorker(site) {
  const hashes = buildPaths(site).map((path) => [path, integrity(site.read(path.split("?")[0] || "index.html"))]);
  site.write("sw.js", withOfflineFiles(source("fixtures/released/sw.js.txt"), Object.fromEntries(hashes)));
}

/** Leaves the app, so that the waiting worker takes over and deletes the earlier build. */
async function activateUpdate(page, site) {
  await page.goto(new URL("/elsewhere", site.url).href);
  await patiently.poll(() => page.evaluate(async () => (await caches.keys()).filter((name) => name.includes(" build ")).length)).toBe(1);
}

for (const [name, address] of [["the home page", ""], ["a lab", "?lab=raft-election"]]) {
  test(`a first visit to ${name} downloads at most 1.6 MB in all, and then opens offline`, async ({ page, site }) => {
    site.cacheable = true;
    await page.goto(site.url + address);
    await usedStored(page);
    const downloaded = site.asked.filter(isHashed);
    const used = [...(await usedFiles(page)), site.named("icon.svg")];
    expect(downloaded.filter((file) => !used.includes(file)), "files that the page has not used").toEqual([]);
    const bytes = site.asked.reduce((sum, file) => sum + gzipSync(site.read(file)).length, 0);
    test.info().annotations.push({ type: "gzip bytes", description: String(bytes) });
    if (HAS_FINAL_SIZES) expect(bytes).toBeLessThanOrEqual(1_600_000);

    await (await page.context().newCDPSession(page)).send("Network.clearBrowserCache");
    site.stop();
    await visit(page, site.url + address);
    await expect(page.locator(".node").first()).toBeVisible();
    await expect(page.getByRole("alert")).toHaveCount(0);
    await visit(page, `${site.url}?page=challenges`);
    await expect(page.getByRole("heading", { name: "Challenges" })).toBeVisible();
  });
}

test("a partial copy keeps what was opened through an update, and says what it lacks", async ({ page, site, complaints }) => {
  complaints.allow(/Failed to load resource|fetching the script/);
  deploy(site, 1, ["used.js", "unused.js"]);
  await visit(page, site.url + LAB);
  await stored(page);
  await loadLab(page, "paxos");
  await get(page, extra(1, "used.js"));
  await usedStored(page);

  deploy(site, 2, ["used.js", "unused.js", "new-shared.wasm", "new-lab.wasm", "source-new-lab.json"]);
  site.asked.length = 0;
  await patiently.poll(() => update(page)).toBe("installed");
  expect(site.asked.filter(isHashed).map(plainName).sort()).toEqual(["new-shared.wasm", "used.js"]);
  // Only the waiting worker knows this file.
  await get(page, extra(2, "new-lab.wasm"));
  await usedStored(page);
  await activateUpdate(page, site);
  site.stop();

  await visit(page, site.url + LAB);
  expect(await page.evaluate(() => window.bootVersion)).toBe(2);
  for (const name of ["used.js", "new-lab.wasm"]) expect(await get(page, extra(2, name))).toBe("// 2");
  expect(await loadLab(page, "paxos")).toBe("paxos");
  await page.setViewportSize({ width: 390, height: 664 });
  await page.goto(`${site.url}?lab=saga`);
  await expect(page.getByRole("alert")).toContainText(/Saga.* it is not saved for offline use/);
  await expect(page.getByRole("alert")).toBeInViewport({ ratio: 1 });
  await page.locator(".opening img").evaluate((picture) => picture.decode());
});

test("a full copy of the released worker stays full through updates", async ({ page, site, complaints }) => {
  complaints.allow(/Failed to load resource|fetching the script/);
  deploy(site, 1);
  useReleasedWorker(site);
  site.write("mine.toml", "mine");
  await visit(page, site.url + LAB);
  await stored(page);
  await get(page, "mine.toml");
  for (const version of [2, 3]) {
    const added = `added${version}.js`;
    deploy(site, version, [added]);
    site.asked.length = 0;
    site.down = false;
    await patiently.poll(() => update(page)).toBe("installed");
    expect(site.asked.filter(isHashed)).toEqual([extra(version, added)]);
    await activateUpdate(page, site);
    site.down = true;
    await visit(page, `${site.url}?lab=saga&paused=1`);
    expect(await page.evaluate(() => window.bootVersion)).toBe(version);
    expect(await unsaved(page, buildPaths(site))).toEqual([]);
    expect(await get(page, "mine.toml")).toBe("mine");
  }
});

test("the More menu saves for offline use", async ({ page, site }) => {
  deploy(site, 1);
  await visit(page, site.url + LAB);
  await use(page, "Save for offline use");
  await saved(page);
  expect(await unsaved(page, buildPaths(site))).toEqual([]);
  await page.keyboard.press("Escape");
  await expect(page.getByRole("button", { name: "More", exact: true })).toBeFocused();
});

test("saving names the cause of a failure, and continues where it stopped", async ({ page, site, complaints }) => {
  complaints.allow(/Failed to load resource|fetching the script/);
  deploy(site, 1);
  site.write(extra(1), "// cut sh");
  await visit(page, site.url + LAB);
  await openDialog(page);
  const [alert, retry] = [dialog(page).getByRole("alert"), dialog(page).getByRole("button", { name: "Try again" })];
  await patiently(alert).toContainText(`${extra(1)} on the server is damaged`);
  const total = buildPaths(site).length;
  await expect(dialog(page)).toContainText(`${total - 1} of ${total} files`);
  await expectAccessible(page, "dialog.offline");
  expect(await get(page, extra(1)), "the damaged file passes, but is not kept").toBe("// cut sh");

  site.down = true;
  await retry.press("Enter");
  await patiently(alert).toContainText("the server cannot be reached");

  Object.assign(site, { down: false, asked: [] }).write(extra(1), "// 1");
  await retry.press("Enter");
  await saved(page);
  expect(site.asked.filter(isHashed)).toEqual([extra(1)]);
  await expect(dialog(page).getByRole("button", { name: "Close" })).toBeFocused();
});

test("the dialog says why a page cannot be saved", async ({ page, site }) => {
  await page.addInitScript(() => delete Navigator.prototype.serviceWorker);
  site.write("draft.html", site.text("index.html").replace(/ data-worker="[^"]*"/, ""));
  for (const [file, reason] of [["", "no service workers"], ["draft.html", "draft build"]]) {
    await visit(page, site.url + file + LAB);
    await openDialog(page);
    await expect(dialog(page).getByRole("status")).toContainText(reason);
  }
});

test("presenting saves everything unseen, and a talk then plays with the network off", async ({ page, context, site, complaints }) => {
  complaints.allow(/fetching the script/);
  await visit(page, `${site.url}?lab=paxos&paused=1`);
  await stored(page);
  await use(page, "Present");
  await fullyStored(page, site);
  await expect(page.locator("dialog[open], .problem, progress")).toHaveCount(0);
  site.stop();
  await context.setOffline(true);
  await visit(page, `${site.url}?present=1&paused=1`);
  await expect(toolbar(page)).toBeVisible();
  await runThrough(page);
});

test("presenting reports a failed save, and takes the notice back once it succeeds", async ({ page, site, complaints }) => {
  complaints.allow(/Failed to load resource|fetching the script/);
  deploy(site, 1);
  site.write(extra(1), "// cut sh");
  await visit(page, `${site.url}?lab=paxos&paused=1&present=1`);
  const notice = page.locator(".problem");
  await patiently(notice).toContainText(`Not saved for offline use: ${extra(1)} on the server is damaged`);

  site.write(extra(1), "// 1");
  await page.evaluate(() => dispatchEvent(new Event("online")));
  await fullyStored(page, site);
  await expect(notice).toHaveCount(0);
});

test("installing the app saves everything", async ({ page, site }) => {
  deploy(site, 1);
  await visit(page, site.url + LAB);
  await stored(page);
  await page.evaluate(() => dispatchEvent(new Event("appinstalled")));
  await fullyStored(page, site);
});

test("once it is saved, a restarted browser opens every lab with the server gone", async ({ playwright, site }, info) => {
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
    expect(site.asked.indexOf("sw.js"), "the page's own needs come first").toBeGreaterThan(site.asked.indexOf(site.named("raft-election.wasm")));
    await openDialog(page);
    await saved(page);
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
    for (const { id } of systems) expect(await page.evaluate((lab) => window.netsplit.load({ format: 9, lab }).then(() => window.netsplit.run().lab), id)).toBe(id);
    for (const file of ["bugs/paxos/reuses-ballot.json", site.named("tour-dueling-proposers.toml")]) expect(await get(page, file)).toBe(site.text(file));
    await visit(page, `${site.url}?lab=raft-log&paused=1&lens=code`);
    await expect(page.locator("netsplit-code mark").first()).toBeVisible();
  });
});

const LOGIN_PAGE = [200, { "Content-Type": "text/html" }, "<!doctype html><p>Sign in"];
/** The ways in which a server turns a visitor away. The last leads to this server under another origin. */
const refusals = (site) => ({
  401: [401, {}, "Who are you?"],
  403: [403, { "Content-Type": "text/html" }, "<p>Forbidden"],
  "a login page": LOGIN_PAGE,
  "a redirect": [302, { Location: "/login" }],
  "a redirect to another origin": [302, { Location: new URL("/login", site.url.replace("127.0.0.1", "localhost")).href }],
});
const isStored = (page, site, file) => page.evaluate((address) => caches.match(address).then(Boolean), site.url + file);

test("a tour is kept only while the server hands it out and allows storing it", async ({ page, site, complaints }) => {
  complaints.allow(/Failed to load resource|another origin|Failed to fetch|network error/);
  site.write("mine.toml", "secret");
  await visit(page, site.url + LAB);
  await stored(page);
  const answerAfterStoring = async (answer) => {
    site.answers.clear();
    expect(await get(page, "mine.toml")).toBe("secret");
    expect(await isStored(page, site, "mine.toml")).toBe(true);
    site.answers.set("mine.toml", answer);
    return get(page, "mine.toml").catch(() => "failed");
  };

  for (const [name, refusal] of Object.entries(refusals(site))) {
    expect.soft(await answerAfterStoring(refusal), name).not.toBe("secret");
    expect.soft(await isStored(page, site, "mine.toml"), name).toBe(false);
  }
  expect(await answerAfterStoring([200, { "Cache-Control": "private, No-Store" }, "new"])).toBe("new");
  expect.soft(await isStored(page, site, "mine.toml"), "no-store").toBe(false);

  site.write("moved.toml", "moved");
  expect(await answerAfterStoring([301, { Location: "moved.toml", "Cache-Control": "no-store" }])).toBe("moved");
  for (const status of [429, 503]) {
    await answerAfterStoring([status, { "Cache-Control": "no-store" }]);
    expect(await isStored(page, site, "mine.toml"), String(status)).toBe(true);
  }
});

test("a visitor who is turned away from the page loses the tours that are closed to them", async ({ page, site, complaints }) => {
  complaints.allow(/Failed to load resource|another origin/);
  const files = ["talk.toml", "story.netsplit", "public.toml"];
  for (const file of files) site.answers.set(file, [200, { "Cache-Control": "no-cache" }, file]);
  const open = new Map(site.answers);
  for (const [name, refusal] of Object.entries(refusals(site))) {
    site.answers = new Map(open);
    await visit(page, site.url + LAB);
    await stored(page);
    for (const file of files) await get(page, file);

    for (const file of ["index.html", "talk.toml", "story.netsplit"]) site.answers.set(file, refusal);
    await page.goto(site.url + LAB);
    await page.goto(new URL("/elsewhere", site.url).href);
    await expect.poll(() => Promise.all(files.map((file) => isStored(page, site, file))), name).toEqual([false, false, true]);
  }
});

test("an update deletes the tours that the released worker stored in spite of no-store", async ({ page, site }) => {
  deploy(site, 1);
  useReleasedWorker(site);
  site.answers.set("secret.toml", [200, { "Cache-Control": "no-store" }, "secret"]);
  await visit(page, site.url + LAB);
  await stored(page);
  await get(page, "secret.toml");
  expect(await isStored(page, site, "secret.toml")).toBe(true);

  deploy(site, 2);
  await patiently.poll(() => update(page)).toBe("installed");
  await activateUpdate(page, site);
  await expect.poll(() => isStored(page, site, "secret.toml")).toBe(false);
});

test("an update shows at once, and replaces the offline copy only when all of it has arrived", async ({ page, site, complaints }) => {
  complaints.allow(/Failed to load resource|integrity|fetching the script/);
  /** Of the page and of its script, after a fresh visit. */
  const versions = async () => {
    await visit(page, site.url + LAB);
    return page.evaluate(() => [Number(document.documentElement.dataset.page), window.bootVersion]);
  };

  deploy(site, 1);
  expect(await versions()).toEqual([1, 1]);
  await openDialog(page);
  await saved(page);

  await test.step("a tour follows the server, and a page is never passed off as a file", async () => {
    for (const text of ["one", "two", null]) {
      site.write("mine.toml", text);
      await expect.poll(() => get(page, "mine.toml")).toBe(text ?? 404);
    }
    expect(await get(page, extra(9))).toBe(404);
  });

  await test.step("an upload with one bad file", async () => {
    deploy(site, 2);
    site.write(extra(2), "// cut sh");
    await patiently.poll(() => update(page)).toBe("redundant");
    await patiently.poll(versions).toEqual([2, 2]);
    site.silent = true;
    expect(await versions()).toEqual([1, 1]);
    site.silent = false;
  });

  await test.step("the upload is complete", async () => {
    site.asked.length = 0;
    site.write(extra(2), "// 2");
    await patiently.poll(() => update(page)).toBe("installed");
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

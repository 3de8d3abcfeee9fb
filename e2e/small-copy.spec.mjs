// A copy of chosen labs (`npx netsplit copy --labs`): its files, and the page below a site's root. A 404 fails a test.
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import serveStatic from "serve-static";
import { DIST, ROOT, plainName } from "../packages/netsplit/contents.mjs";
import { readInventory } from "../packages/netsplit/inventory.mjs";
import { offlineFiles, sha256 } from "../packages/netsplit/rewrite.mjs";
import { use } from "./controls.mjs";
import { expect, test as base } from "./fixtures.mjs";
import { runOf } from "./systems.mjs";

const LEFT_OUT = "it is not included in this copy of netsplit, which only has paxos, hash-ring";

const copy = (...args) => execFileSync(process.execPath, [join(ROOT, "packages/netsplit/cli.mjs"), "copy", ...args], { encoding: "utf8" });
const filesIn = (folder) => readdirSync(folder, { recursive: true }).filter((path) => statSync(join(folder, path)).isFile()).sort();
/** In blocks of 4 KiB. */
const diskBytes = (folder, files) => files.reduce((sum, file) => sum + Math.ceil(statSync(join(folder, file)).size / 4096) * 4096, 0);
const labOf = (page) => page.evaluate(() => window.netsplit.ready.then((netsplit) => netsplit.getState().lab));

const test = base.extend({
  /** A site with a copy that lacks the default lab. */
  site: async ({ complaints }, use, info) => {
    const folder = info.outputPath("site");
    copy(join(folder, "netsplit"), "--labs", "paxos,hash-ring");
    writeFileSync(join(folder, "favicon.ico"), "");
    const files = serveStatic(folder);
    const server = createServer((request, response) => {
      response.setHeader("Content-Security-Policy", "default-src 'self'; script-src 'self' 'wasm-unsafe-eval'");
      files(request, response, () => response.writeHead(404).end());
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const url = `http://127.0.0.1:${server.address().port}/`;
    complaints.allow(new RegExp(`^request to another origin: ${url}`));
    const stop = () => server.close().closeAllConnections();
    await use({ folder, url, app: `${url}netsplit/`, stop });
    stop();
  },
});

test("it has the files of its labs, and none of others", () => {
  const folder = test.info().outputPath("copy");
  expect(copy(folder, "--labs", "leader-election, synod,", "--labs=paxos")).toContain("MB, with raft-election, paxos\n");
  const names = filesIn(folder).map(plainName);
  const ofLabs = ["workbench.wasm", "tools.wasm", "raft.wasm", "paxos.wasm", "source-paxos.json", "tour-dueling-proposers.toml", "bugs/paxos/reuses-ballot.json"];
  const forFigures = ["embed.js", "fence.js", "figure.js", "bridge.js", "posters/paxos-dark.svg"];
  expect(names).toEqual(expect.arrayContaining([...ofLabs, ...forFigures, "LICENSE-MIT", "THIRD-PARTY-NOTICES.txt"]));
  expect(names.filter((name) => /raft-log|hash-ring|one-server-leaves|^(labs\/|articles\/|slides|sandbox)/.test(name))).toEqual([]);
});

test("the largest pair of labs without the script interpreter takes about 11 MB", () => {
  const labs = readInventory(DIST).labs.filter(({ id }) => id !== "own-node");
  const pair = (a, b) => ({ ids: `${a.id},${b.id}`, bytes: diskBytes(DIST, [...new Set([...a.files, ...b.files])]) });
  const [largest] = labs.flatMap((a, index) => labs.slice(0, index).map((b) => pair(a, b))).sort((a, b) => b.bytes - a.bytes);
  const folder = test.info().outputPath("copy");
  copy(folder, "--labs", largest.ids);
  expect(diskBytes(folder, filesIn(folder)), largest.ids).toBeLessThan(11.5e6);
});

test("it replaces a full copy, and keeps only earlier versions of its own files", () => {
  const [folder, fresh] = ["copy", "fresh"].map((name) => test.info().outputPath(name));
  copy(folder);
  const manifest = JSON.parse(readFileSync(join(folder, "netsplit-files.json"), "utf8"));
  const earlier = ["paxos", "saga"].map((lab) => `${lab}-0123456789abcdef.wasm`);
  for (const file of [...earlier, "mine.toml"]) writeFileSync(join(folder, file), "");
  for (const file of earlier) manifest.files[file] = sha256("", "hex");
  writeFileSync(join(folder, "netsplit-files.json"), JSON.stringify(manifest));

  for (const target of [folder, fresh]) copy(target, "--labs", "paxos");
  const names = (place) => new Set(filesIn(place).map(plainName));
  expect(names(folder)).toEqual(names(fresh).add("mine.toml"));
  expect(filesIn(folder)).toContain(earlier[0]);
  expect(copy(folder, "--labs", "paxos")).toMatch(/ 0 files written, \d+ unchanged, 0 removed/);
});

test("the full page's offline copy has no stills and no articles", () => {
  const paths = Object.keys(offlineFiles(readFileSync(join(DIST, "sw.js"), "utf8")));
  expect(new Set(paths.flatMap((path) => path.match(/^[^/]+\//) ?? []))).toEqual(new Set(["bugs/"]));
});

test("it opens its first lab, and has tours, links, source, export and search", async ({ page, site }) => {
  await page.goto(`${site.app}?tour=one-server-leaves&paused=1`);
  expect(await labOf(page)).toBe("hash-ring");
  expect(await page.evaluate(() => window.netsplit.exportSvg())).toContain("<svg");
  const link = await page.evaluate(() => window.netsplit.shareUrl());
  await page.locator("a.logo").click();
  await page.waitForURL(/lab=paxos/);
  expect(await labOf(page)).toBe("paxos");
  const run = runOf("paxos", "bugs/reuses-ballot.json");
  expect(await page.evaluate((run) => window.netsplit.load(run).then(() => window.netsplit.getState().digest), run)).toBe(run.end.digest);

  await page.goto(site.app + new URL(link).hash);
  expect(await labOf(page)).toBe("hash-ring");
  await page.goto(`${site.app}?lab=synod&variant=reuses-ballot&paused=1&lens=code`);
  await labOf(page);
  await expect(page.locator("netsplit-code mark").first()).toBeVisible();
  await use(page, "Find a bug");
  await expect(page.getByRole("button", { name: "Open this run" })).toBeVisible();
});

test("it says what was left out", async ({ page, site }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  for (const [query, message] of [
    ["lab=leader-election&embed=1", `Raft: leader election could not be loaded: ${LEFT_OUT}`],
    ["lab=saga", LEFT_OUT],
    ["tour=cut-the-leader-off", `Raft: leader election could not be loaded: ${LEFT_OUT}`],
    ["history", "need a full copy of netsplit, made without --labs"],
  ]) {
    await page.goto(`${site.app}?${query}`);
    await expect(page.getByRole("alert")).toContainText(message);
    await expect(page.getByRole("alert")).toBeInViewport({ ratio: 1 });
  }
});

test("a fence and an element become figures", async ({ page, site }) => {
  writeFileSync(
    join(site.folder, "index.html"),
    `<!doctype html><script src="netsplit/fence.js"></script>
    <pre><code class="language-netsplit">tour = "one-server-leaves"\nstep = 2\nid = "ring"</code></pre>
    <netsplit-lab id="paxos" lab="paxos" loading="click"></netsplit-lab>`,
  );
  await page.goto(site.url);
  await expect(page.locator("#ring")).toHaveJSProperty("status", "ready");
  expect(await page.locator("#ring").evaluate(async (figure) => (await figure.getState()).lab)).toBe("hash-ring");
  await page.locator("#paxos").scrollIntoViewIfNeeded();
  await expect.poll(() => page.locator("#paxos img").evaluate((poster) => poster.naturalWidth)).toBeGreaterThan(0);
  await page.locator("#paxos").getByRole("button").click();
  await expect(page.locator("#paxos")).toHaveJSProperty("status", "ready");
});

test("a figure of a lab that was left out shows why", async ({ page, site, complaints }) => {
  complaints.allow(/status of 404/); // Its poster.
  const html = '<!doctype html><script src="netsplit/embed.js"></script><netsplit-lab lab="saga" guide="false"></netsplit-lab>';
  writeFileSync(join(site.folder, "index.html"), html);
  await page.goto(site.url);
  const frame = page.locator("iframe");
  const alert = frame.contentFrame().getByRole("alert");
  await expect(alert).toContainText(LEFT_OUT);
  for (const part of [frame, alert]) {
    await expect.poll(() => part.evaluate((element) => element.checkVisibility({ opacityProperty: true, visibilityProperty: true }))).toBe(true);
  }
});

test.describe("with a service worker", () => {
  test.use({ serviceWorkers: "allow" });

  test("it works offline once it is saved", async ({ page, site }) => {
    await page.goto(`${site.app}?paused=1`);
    await page.evaluate(() => window.netsplitAddon("offline"));
    await expect(page.getByRole("dialog")).toContainText("Saved.", { timeout: 120_000 });
    site.stop();
    await page.goto(`${site.app}?tour=one-server-leaves`);
    expect(await labOf(page)).toBe("hash-ring");
  });
});

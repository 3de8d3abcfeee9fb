// The published page comes in chunks. One that does not come, or not as it should, is said where it is missed; the run
// that is open stays as it is, and trying again works.
import { readFileSync } from "node:fs";
import { use } from "./controls.mjs";
import { expect, open, settled, test } from "./fixtures.mjs";
import { letThrough } from "./routes.mjs";
import { builtFile } from "./sizes.mjs";
import { systems } from "./systems.mjs";

const QUERY = "?lab=raft-election&seed=5&paused=1";
const dist = (name) => new URL(`../dist/${name}`, import.meta.url);
const chunk = (name) => builtFile(name, "wasm");
const HASH_RING = new RegExp(chunk("hash-ring"));
const state = (page) => page.evaluate(() => window.netsplit.getState());
const choose = (page, lab) => page.getByRole("combobox", { name: "Lab" }).selectOption(lab);
const wasm = { contentType: "application/wasm" };

/** What can happen to a chunk on its way, and what the page says then. */
const MISHAPS = {
  "is not there": [(route) => route.fulfill({ status: 404, body: "gone" }), "the server answers 404; this page may be out of date"],
  "meets a server that fails": [(route) => route.fulfill({ status: 500, body: "oh" }), "the server answers 500"],
  "is answered with a page": [(route) => route.fulfill({ contentType: "text/html", body: "<!doctype html><p>Welcome" }), "something else in its place"],
  "belongs to another build": [(route) => route.fulfill({ ...wasm, body: otherBuild() }), "another version of this page"],
  "is another chunk": [(route) => route.fulfill({ ...wasm, path: dist(chunk("clocks")).pathname }), / bytes arrived|another version/],
  "is cut short": [(route) => route.fulfill({ ...wasm, body: readFileSync(dist(chunk("hash-ring"))).subarray(0, 5_000) }), /only 5000 of \d+ bytes arrived/],
  "meets no server": [(route) => route.abort("connectionrefused"), "the server cannot be reached"],
};

/** The same length, and one byte of a text differs. */
function otherBuild() {
  const bytes = Buffer.from(readFileSync(dist(chunk("hash-ring"))));
  bytes[bytes.length - 100] ^= 1;
  return bytes;
}

for (const [what, [mishap, said]] of Object.entries(MISHAPS)) {
  test(`a lab's chunk that ${what} is said, and leaves the run alone`, async ({ page, complaints }) => {
    complaints.allow(/Failed to load resource/);
    await open(page, QUERY);
    await page.route(HASH_RING, mishap);
    const before = await state(page);
    await choose(page, "hash-ring");
    const alert = page.getByRole("alert");
    await expect(alert).toContainText("could not be loaded: ");
    await expect(alert).toContainText(said);
    expect(await state(page)).toEqual(before);
    // The list of labs shows the one that is open.
    await expect(page.getByRole("combobox", { name: "Lab" })).toHaveValue("raft-election");
    await page.evaluate(() => window.netsplit.step(1));
    expect((await state(page)).step).toBe(before.step + 1);
    // The browser may keep what was wrong; trying again asks the server.
    await letThrough(page, HASH_RING);
    await alert.getByRole("button", { name: "Try again" }).click();
    await expect.poll(async () => (await state(page)).lab).toBe("hash-ring");
    await expect(page.getByRole("combobox", { name: "Lab" })).toHaveValue("hash-ring");
    await expect(alert).toHaveCount(0);
  });
}

const TOUR = "committed-and-gone";
const tourFile = builtFile(`tour-${TOUR}`, "toml");
const tourText = () => readFileSync(dist(tourFile), "utf8");
const plain = { contentType: "text/plain; charset=utf-8" };

/** The lab has several, in a list. */
async function chooseTour(page) {
  await page.getByRole("button", { name: "Take the tour", exact: true }).first().click();
  await page.getByRole("dialog", { name: "Tours of this lab" }).getByRole("button", { name: "When is an entry committed?" }).click();
}

/** What can happen to the text of a tour, and what the page says then. */
const TOUR_MISHAPS = {
  "is not there": [(route) => route.fulfill({ status: 404, body: "gone" }), "the server answers 404"],
  "is answered with a page": [(route) => route.fulfill({ contentType: "text/html", body: "<!doctype html><p>Welcome" }), "something else in its place"],
  "is cut short": [(route) => route.fulfill({ ...plain, body: tourText().slice(0, 900) }), /only 9\d\d of \d+ bytes arrived/],
  "is another text": [(route) => route.fulfill({ ...plain, body: `${tourText()}#` }), "another version of this page"],
  "meets no server": [(route) => route.abort("connectionrefused"), "the server cannot be reached"],
};

for (const [what, [mishap, said]] of Object.entries(TOUR_MISHAPS)) {
  test(`a tour that ${what} is said, and leaves the run alone`, async ({ page, complaints }) => {
    complaints.allow(/Failed to load resource/);
    await open(page, "?lab=raft-log&seed=5&paused=1");
    await page.route(new RegExp(tourFile), mishap);
    const before = await state(page);
    await chooseTour(page);
    const alert = page.getByRole("alert");
    await expect(alert).toContainText(/^When is an entry committed\?.* could not be loaded: /);
    await expect(alert).toContainText(said);
    await expect(page.getByRole("region", { name: "Tour" })).toHaveCount(0);
    expect(await state(page)).toEqual(before);
    await letThrough(page, new RegExp(tourFile));
    await alert.getByRole("button", { name: "Try again" }).click();
    await expect(page.getByRole("region", { name: "Tour" })).toContainText("Step 1 of");
    await expect(alert).toHaveCount(0);
    // What has come once is there.
    await page.route(new RegExp(tourFile), (route) => route.abort());
    await chooseTour(page);
    await expect(page.getByRole("region", { name: "Tour" })).toContainText("Step 1 of");
    await expect(alert).toHaveCount(0);
  });
}

test("a slow tour is waited for, and a newer wish takes its place", async ({ page }) => {
  await open(page, "?lab=raft-log&seed=5&paused=1");
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route(new RegExp(tourFile), async (route) => {
    await held;
    await route.continue();
  });
  const before = await state(page);
  await chooseTour(page);
  await expect(page.getByRole("status").filter({ hasText: "Loading" })).toHaveText(/^Loading When is an entry committed\?/);
  expect(await state(page)).toEqual(before);
  await choose(page, "hash-ring");
  await expect.poll(async () => (await state(page)).lab).toBe("hash-ring");
  release();
  await settled(page);
  await expect(page.getByRole("region", { name: "Tour" })).toHaveCount(0);
  expect((await state(page)).lab).toBe("hash-ring");
});

test("an address with a tour takes one text and its lab's chunk", async ({ page }) => {
  const asked = [];
  page.on("request", (request) => asked.push(new URL(request.url()).pathname.split("/").at(-1)));
  await open(page, "?tour=one-server-leaves&paused=1");
  await expect(page.getByRole("region", { name: "Tour" })).toContainText("Step 1 of");
  expect(asked.filter((file) => file.endsWith(".toml"))).toEqual([builtFile("tour-one-server-leaves", "toml")]);
  expect(asked).toContain(chunk("hash-ring"));
  expect(asked).not.toContain(chunk("raft-election"));
});

test("a slow chunk is waited for, and says so", async ({ page }) => {
  await open(page, QUERY);
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route(HASH_RING, async (route) => {
    await held;
    await route.continue();
  });
  const before = await state(page);
  await choose(page, "hash-ring");
  await expect(page.getByRole("status").filter({ hasText: "Loading" })).toBeVisible();
  expect(await state(page)).toEqual(before);
  release();
  await expect.poll(async () => (await state(page)).lab).toBe("hash-ring");
});

test("a chunk that never comes is given up on", async ({ page }) => {
  await open(page, QUERY);
  const before = await state(page);
  await page.route(HASH_RING, () => {});
  // The minute is over at once.
  await page.evaluate(() => {
    const { timeout } = AbortSignal;
    AbortSignal.timeout = () => timeout.call(AbortSignal, 1);
  });
  await choose(page, "hash-ring");
  await expect(page.getByRole("alert")).toContainText("could not be loaded: it did not arrive within 60 seconds");
  expect(await state(page)).toEqual(before);
});

test("the inspector waits for its lab's panes, also through Try again", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  // Nothing is fetched ahead, and no script asks.
  await page.addInitScript(() => (window.requestIdleCallback = () => {}));
  const panes = new RegExp(chunk("raft-panes"));
  await page.route(panes, (route) => route.fulfill({ status: 503, body: "later" }));
  await page.goto(`./${QUERY}&t=1s&lens=inspector`);
  const alert = page.getByRole("alert");
  await expect(alert).toContainText("A part of the page could not be loaded: the server answers 503");
  await expect(page.getByRole("button", { name: /^n\d, leader/ })).toBeVisible();
  await letThrough(page, panes);
  await alert.getByRole("button", { name: "Try again" }).click();
  await expect(page.getByRole("region", { name: "Inspector" })).toContainText(/voted for/i);
  await expect(alert).toHaveCount(0);
});

test("reloading keeps the run", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  await open(page, QUERY);
  await page.evaluate(() => {
    window.netsplit.seek(400_000);
    window.netsplit.apply({ do: "crash", node: "n1" });
    window.netsplit.seek(900_000);
  });
  const { lab, seed, time_us, step, digest } = await state(page);
  await page.route(HASH_RING, (route) => route.fulfill({ status: 404, body: "gone" }));
  await choose(page, "hash-ring");
  await Promise.all([page.waitForEvent("load"), page.getByRole("alert").getByRole("button", { name: "Reload" }).click()]);
  await page.evaluate(() => window.netsplit.ready.then(() => undefined));
  expect(await state(page)).toMatchObject({ lab, seed, time_us, step, digest });
});

test("a part of the page that does not come is said", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  await page.route(new RegExp(chunk("space-time")), (route) => route.fulfill({ status: 503, body: "later" }));
  await open(page, QUERY);
  const before = await state(page);
  const stage = page.getByRole("region", { name: "Stage" });
  await use(page, "Space-time");
  // One message, however many parts wait for it.
  const alert = page.getByRole("alert");
  await expect(alert).toContainText("A part of the page could not be loaded: the server answers 503");
  expect((await state(page)).digest).toBe(before.digest);
  await letThrough(page, new RegExp(chunk("space-time")));
  await alert.getByRole("button", { name: "Try again" }).click();
  await expect(alert).toHaveCount(0);
  await expect(stage.getByRole("group", { name: "Axis" })).toBeVisible();
  await expect(stage.locator(".st-area")).toBeVisible();
});

test("what leads through a tour comes with the first one, or that is said", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  await page.route(new RegExp(chunk("asides")), (route) => route.fulfill({ status: 503, body: "later" }));
  await open(page, "?lab=raft-log&seed=5&paused=1");
  const before = await state(page);
  await chooseTour(page);
  const alert = page.getByRole("alert");
  await expect(alert).toContainText(/^When is an entry committed\?.* could not be loaded: the server answers 503/);
  expect(await state(page)).toEqual(before);
  await letThrough(page, new RegExp(chunk("asides")));
  await alert.getByRole("button", { name: "Try again" }).click();
  await expect(page.getByRole("region", { name: "Tour" })).toContainText("Step 1 of");
  await expect(alert).toHaveCount(0);
});

test("what can be done to a node comes ahead, and takes the focus also when it comes late", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  const actions = new RegExp(chunk("actions"));
  // Ahead of anybody's wish it may fail, and nobody hears of it.
  await page.route(actions, (route) => route.fulfill({ status: 503, body: "later" }));
  const failed = page.waitForResponse(actions);
  // Scripts are answered by the same file, so none asks.
  await page.goto(`./${QUERY}`);
  await failed;
  const alert = page.getByRole("alert");
  await expect(alert).toHaveCount(0);
  const node = page.getByRole("button", { name: /^n1,/ });
  await node.focus();
  await node.press("Enter");
  await expect(alert).toContainText("A part of the page could not be loaded: the server answers 503");
  await letThrough(page, actions);
  await alert.getByRole("button", { name: "Try again" }).click();
  await expect(alert).toHaveCount(0);
  const tools = page.getByRole("toolbar", { name: "Actions" });
  await expect(tools.getByRole("button", { name: "Crash" })).toBeVisible();
  await page.evaluate(() => window.netsplit.ready.then(() => undefined));
  const { digest } = await state(page);
  // Where it is there already, the focus goes to it at once.
  await page.keyboard.press("Escape");
  await node.focus();
  await node.press("Enter");
  await expect(tools.getByRole("button", { name: "Deselect n1" })).toBeFocused();
  // The run was not touched.
  await open(page, QUERY);
  expect((await state(page)).digest).toBe(digest);
});

test("who asks whether the page is ready waits for what answers, also through Try again", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  const actions = new RegExp(chunk("actions"));
  await page.route(actions, (route) => route.fulfill({ status: 503, body: "later" }));
  await page.goto(`./${QUERY}`);
  await page.evaluate(() => void (window.asked = window.netsplit.ready.then((netsplit) => netsplit.getState().lab)));
  const alert = page.getByRole("alert");
  await expect(alert).toContainText("A part of the page could not be loaded: the server answers 503");
  const early = () => page.evaluate(() => Promise.resolve().then(() => window.netsplit.getState()).catch((error) => error.message));
  // The lab may come after the failure; until then no run is open.
  await expect.poll(early).toBe("not ready: await netsplit.ready");
  // Wait for the page's prefetch to fail, or the retry could share its request. This `prepare` starts later, so it ends later.
  const prefetched = await page.evaluate(async () => {
    await new Promise((idle) => requestIdleCallback(idle));
    const loader = await import(document.querySelector("script[data-chunks]").dataset.chunks);
    return loader.prepare();
  });
  expect(prefetched).toBe(false);
  await letThrough(page, actions);
  await alert.getByRole("button", { name: "Try again" }).click();
  expect(await page.evaluate(() => window.asked)).toBe("raft-election");
});

test("what answers scripts comes by itself once the page is idle", async ({ page }) => {
  await page.goto(`./${QUERY}`);
  await expect.poll(() => page.evaluate(() => Promise.resolve().then(() => window.netsplit.getState().lab).catch(() => ""))).toBe("raft-election");
});

test("nothing is fetched ahead while the stage is on its way", async ({ page }) => {
  const asked = [];
  page.on("request", (request) => asked.push(request.url().split("/").at(-1)));
  const stage = new Promise((held) => page.route(new RegExp(chunk("space-time")), held));
  await page.goto("./?lab=vector-clocks&paused=1");
  const route = await stage;
  // The page's own idle callback comes before this one.
  await page.evaluate(() => new Promise((idle) => requestIdleCallback(idle)));
  await settled(page, 1);
  expect(asked).not.toContain(chunk("actions"));
  await route.continue();
  await expect.poll(() => asked).toContain(chunk("actions"));
});

test("forms that come late take the focus", async ({ page }) => {
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route(new RegExp(chunk("actions")), async (route) => {
    await held;
    await route.continue();
  });
  await page.goto(`./${QUERY}`);
  await use(page, "Split");
  const form = page.getByRole("dialog", { name: "Split" });
  await expect(form).toBeAttached();
  await expect(form.getByRole("checkbox")).toHaveCount(0);
  release();
  await expect(form.getByRole("checkbox").first()).toBeFocused();
});

test("opening a lab takes its own chunk, what its family shares, and no other lab's", async ({ page }) => {
  const asked = [];
  page.on("request", (request) => {
    const file = new URL(request.url()).pathname.split("/").at(-1);
    // These are fetched ahead, sooner or later.
    if (file.endsWith(".wasm") && !["actions", "panes"].map(chunk).includes(file)) asked.push(file);
  });
  await open(page, QUERY);
  const ofLabs = ["raft", ...systems.map((system) => system.id)].filter((name) => asked.includes(chunk(name)));
  expect(ofLabs).toEqual(["raft", "raft-election"]);
  // The last chunk that is fetched ahead.
  await expect.poll(() => asked).toContain(chunk("lenses"));
  // Another lab of the same family needs what is its own.
  asked.length = 0;
  await choose(page, "raft-log");
  await expect.poll(async () => (await state(page)).lab).toBe("raft-log");
  await settled(page);
  expect(asked).toEqual([chunk("raft-log")]);
  asked.length = 0;
  await choose(page, "hash-ring");
  await expect.poll(async () => (await state(page)).lab).toBe("hash-ring");
  await expect(page.locator(".ring-base")).toBeVisible();
  await settled(page);
  expect(asked.sort()).toEqual([chunk("hash-ring"), chunk("hash-ring-panes"), chunk("partitioning"), chunk("ring")].sort());
});

test("without the engine's chunk the home page says so, can be searched, and plays after Try again", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  const engine = new RegExp(chunk("engine"));
  await page.route(engine, (route) => route.fulfill({ status: 503, body: "later" }));
  await page.goto("./");
  const alert = page.getByRole("alert");
  await expect(alert).toContainText("could not be loaded: the server answers 503");
  await page.getByRole("searchbox", { name: "Search labs" }).fill("no such thing");
  await expect(page.getByText("No matching labs.")).toBeVisible();
  await letThrough(page, engine);
  await alert.getByRole("button", { name: "Try again" }).click();
  await expect(page.getByRole("button", { name: /^n1,/ })).toBeVisible();
  await expect(alert).toHaveCount(0);
});

test("a lab that was left before anybody looked into it has its nodes' state when one goes back", async ({ page }) => {
  await page.addInitScript(() => (window.requestIdleCallback = () => {}));
  await page.goto("./?lab=raft-election&embed=1&chrome=full&lens=story&t=1s");
  await use(page, /^Cut off n/);
  await choose(page, "gossip");
  await expect(page).toHaveTitle(/Gossip/);
  await page.evaluate(() => window.netsplit.ready.then(() => undefined));
  await page.getByRole("button", { name: /^Back to the run before/ }).click();
  expect((await state(page)).nodes[0].detail).toHaveProperty("term");
});

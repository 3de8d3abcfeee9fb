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
  await page.getByRole("button", { name: "Tour", exact: true }).first().click();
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
    await use(page, "Leave the tour");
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

test("the player works without the workbench, which comes after Try again", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  const workbench = new RegExp(chunk("workbench"));
  await page.route(workbench, (route) => route.fulfill({ status: 503, body: "later" }));
  await open(page, `${QUERY}&t=1s&lens=inspector`);
  const alert = page.getByRole("alert");
  await expect(alert).toContainText("A part of the page could not be loaded: the server answers 503");
  expect((await state(page)).nodes[0].detail).toHaveProperty("term");
  await page.getByRole("button", { name: /^n1,/ }).press("Enter");
  await expect(page.getByRole("button", { name: "Deselect n1" })).toBeFocused();
  await letThrough(page, workbench);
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
  const { lab, seed, time_us, step, state_hash } = await state(page);
  await page.route(HASH_RING, (route) => route.fulfill({ status: 404, body: "gone" }));
  await choose(page, "hash-ring");
  await Promise.all([page.waitForEvent("load"), page.getByRole("alert").getByRole("button", { name: "Reload" }).click()]);
  await page.evaluate(() => window.netsplit.ready.then(() => undefined));
  expect(await state(page)).toMatchObject({ lab, seed, time_us, step, state_hash });
});

test("a part of the page that does not come is said", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  await page.route(new RegExp(chunk("diagram")), (route) => route.fulfill({ status: 503, body: "later" }));
  await open(page, QUERY);
  const before = await state(page);
  const stage = page.getByRole("region", { name: "Stage" });
  await use(page, "Space-time");
  // One message, however many parts wait for it.
  const alert = page.getByRole("alert");
  await expect(alert).toContainText("A part of the page could not be loaded: the server answers 503");
  expect((await state(page)).state_hash).toBe(before.state_hash);
  await letThrough(page, new RegExp(chunk("diagram")));
  await alert.getByRole("button", { name: "Try again" }).click();
  await expect(alert).toHaveCount(0);
  await expect(stage.getByRole("group", { name: "Axis" })).toBeVisible();
  await expect(stage.locator(".st-area")).toBeVisible();
});

test("forms that come late take the focus", async ({ page }) => {
  let release;
  const held = new Promise((resolve) => (release = resolve));
  await page.route(new RegExp(chunk("workbench")), async (route) => {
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
    if (file.endsWith(".wasm")) asked.push(file);
  });
  await open(page, QUERY);
  const ofLabs = ["raft", ...systems.map((system) => system.id)].filter((name) => asked.includes(chunk(name)));
  expect(ofLabs).toEqual(["raft", "raft-election"]);
  expect(asked).not.toContain(chunk("workbench"));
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
  expect(asked.sort()).toEqual([chunk("hash-ring"), chunk("partitioning"), chunk("kit")].sort());
});

test("without its lab's chunk the home page says so, can be searched, and plays after Try again", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  const raft = new RegExp(chunk("raft"));
  await page.route(raft, (route) => route.fulfill({ status: 503, body: "later" }));
  await page.goto("./");
  const alert = page.getByRole("alert");
  await expect(alert).toContainText("could not be loaded: the server answers 503");
  await page.getByRole("searchbox", { name: "Search labs" }).fill("xyzzy");
  await expect(page.getByText(/^No lab matches/)).toBeVisible();
  await letThrough(page, raft);
  await alert.getByRole("button", { name: "Try again" }).click();
  await expect(page.getByRole("button", { name: /^n1,/ })).toBeVisible();
  await expect(alert).toHaveCount(0);
});

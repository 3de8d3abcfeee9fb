// Checks the page's interface against snapshots, and that it opens the data that releases have stored.
//
// fixtures/interface/page-*.json describe `window.netsplit`, addresses and both npm packages. Additions pass. After a reviewed
// removal, run with UPDATE_EXPECT=1 and --workers 1. If the manual shows what went away, the changelog needs an upgrade step.
//
// fixtures/released/page-*.json are recorded from a released page, never from a later one. Recording adds to them, and keeps
// what they have. To add a release, run these commands in a checkout of it:
//
//   cargo xtask build
//   NETSPLIT_CLI=path/to/netsplit NETSPLIT_RECORD_RELEASE=1 npx playwright test --config e2e/playwright.config.mjs --workers 1 released.spec
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { expect, open } from "./fixtures.mjs";
import { test } from "./hosts.mjs";
import { ADDRESSES, visit } from "./released/address.mjs";
import { sampleCalls, sampleScenarioCalls, sampleSystemCalls } from "./released/calls.mjs";
import { observeAttributes, sampleElement, sampleExports } from "./released/embed.mjs";
import { observeButtons, observeFences, observeStories } from "./released/fence.mjs";
import { exportProgress, observeRecording, observeReplay, observeTalk } from "./released/files.mjs";
import { observeAnimations, observeFigures, observePackage } from "./released/package.mjs";
import { observePicture } from "./released/picture.mjs";
import { breaks, merge, shapeOf } from "./released/shapes.mjs";
import { SCENARIOS, dumpStorage, restoreStorage } from "./released/storage.mjs";

const RECORDING = process.env.NETSPLIT_RECORD_RELEASE === "1";
const FOLDER = new URL("../fixtures/released/", import.meta.url);

/** An entry of a fixture. While recording, the result of `observe` is merged into it first. */
async function released(topic, name, observe) {
  const file = new URL(`page-${topic}.json`, FOLDER);
  const entries = existsSync(file) ? JSON.parse(readFileSync(file, "utf8")) : {};
  // A storage dump is one release's data, so two do not merge. A new storage format needs a new scenario.
  if (RECORDING && !(topic === "storage" && name in entries)) {
    entries[name] = merge(entries[name], await observe());
    mkdirSync(FOLDER, { recursive: true });
    writeFileSync(file, `${JSON.stringify(entries, null, 2)}\n`);
  }
  expect(Object.keys(entries), `page-${topic}.json`).toContain(name);
  return entries[name];
}

/** An entry of a snapshot. With UPDATE_EXPECT, the result of `observe` replaces it first. */
async function snapshot(topic, name, observe) {
  const file = new URL(`../fixtures/interface/page-${topic}.json`, import.meta.url);
  const entries = JSON.parse(readFileSync(file, "utf8"));
  if (process.env.UPDATE_EXPECT) {
    entries[name] = await observe();
    writeFileSync(file, `${JSON.stringify(entries, null, 2)}\n`);
  }
  expect(Object.keys(entries), `page-${topic}.json`).toContain(name);
  return entries[name];
}

async function expectShapeKept(topic, name, samples) {
  const shape = shapeOf(samples);
  expect(breaks(await snapshot(topic, name, () => shape), shape)).toEqual([]);
}

test("a shape may grow, but may not lose a field or change a type", () => {
  const shape = (...values) => shapeOf({ state: values });
  const was = shape({ nodes: [{ id: "n1" }], step: 1, reason: null }, { step: null });
  expect(breaks(was, shape({ nodes: [{ id: "n2", added: true }], step: 2, reason: "why" }))).toEqual([]);
  expect(breaks(was, shape({ nodes: [{ name: "n1" }], step: "1", reason: null }))).toEqual([
    "state.nodes[].id is gone",
    "state.step was null | number, and is string",
  ]);
  expect(breaks(shape({ step: 1 }), shape({ step: 1 }, { step: null }))).toEqual(["state.step was number, and is null | number"]);
});

test("recording adds pins and replaces none", () => {
  expect(merge({ gone: 1, both: { list: [1] } }, { both: { list: [2], added: 3 } })).toEqual({ gone: 1, both: { list: [1], added: 3 } });
});

test("window.netsplit keeps its members, results and events", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const netsplit = await page.evaluateHandle(() => window.netsplit);
  const members = await netsplit.evaluate((api) => Object.fromEntries(Object.entries(api).map(([name, value]) => [name, { $type: value.constructor.name }])));
  // Whether a method is declared `async` does not show in its result.
  for (const member of Object.values(members)) member.$type = member.$type.replace("Async", "");
  const captions = await netsplit.evaluate((api) => api.export({ format: "caption", at_us: [0, 100_000] }));
  await expectShapeKept("api", "window.netsplit", { netsplit: [members], "export(times)": [captions], ...(await sampleCalls(netsplit)) });
});

test("window.netsplit keeps systems, display names and sides", async ({ page }) => {
  await open(page, "?lab=own-system&paused=1");
  await expectShapeKept("api", "systems, names and sides", await sampleSystemCalls(page));
});

test("window.netsplit keeps scenarios and explainers", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  await expectShapeKept("api", "scenarios and explainers", await sampleScenarioCalls(page));
});

test("getState() keeps the shape of panes, scenes and work", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const states = await page.evaluate(async () => {
    const states = [];
    for (const { id } of window.netsplit.labs()) {
      await window.netsplit.load({ format: 1, lab: id });
      window.netsplit.seek(1_000_000);
      const { panes, scene, nodes } = window.netsplit.getState();
      states.push({ panes, scene, work: nodes.flatMap((node) => node.work ?? []) });
    }
    return states;
  });
  await expectShapeKept("api", "panes", { "getState()": states.map(({ panes }) => ({ panes })) });
  await expectShapeKept("api", "scenes", { scene: states.flatMap(({ scene }) => scene ?? []), work: states.flatMap(({ work }) => work) });
});

for (const address of Object.keys(ADDRESSES)) {
  test(`the address ${address || "without parameters"} keeps its effects`, async ({ page }) => {
    const observe = await visit(page, address);
    await expect.poll(observe).toMatchObject(await snapshot("address", address, observe));
  });
}

test("the embed package keeps its exports", async () => {
  await expectShapeKept("embed", "exports", await sampleExports());
});

test("the embed element keeps its attributes", async ({ page, host }) => {
  const observed = await observeAttributes(page, host);
  expect(observed).toMatchObject(await snapshot("embed", "attributes", () => observed));
});

test("the embed element keeps its methods, events and messages", async ({ page, host, baseURL }) => {
  await expectShapeKept("embed", "element", await sampleElement(page, host, baseURL));
});

test("a fence keeps its fields and markup", async ({ page, host }) => {
  const observed = await observeFences(page, host);
  expect(observed).toMatchObject(await snapshot("embed", "fences", () => observed));
});

test("a fence keeps playing scenarios and Mermaid diagrams", async ({ page, host, baseURL }) => {
  const observed = await observeStories(page, host, baseURL);
  expect(observed).toMatchObject(await snapshot("embed", "stories", () => observed));
});

test("a figure keeps its buttons in the prose", async ({ page, host, baseURL }) => {
  const observed = await observeButtons(page, host, baseURL);
  expect(observed).toMatchObject(await snapshot("embed", "buttons", () => observed));
});

test("the package netsplit keeps its commands and script types", async ({ request }, { outputDir }) => {
  const observed = await observePackage(request, outputDir);
  expect(observed).toMatchObject(await snapshot("package", "netsplit", () => observed));
});

test("the package netsplit keeps rendering and checking figures", async () => {
  const observed = observeFigures(test.info().outputDir);
  expect(observed).toMatchObject(await snapshot("package", "figures", () => observed));
});

test("the package netsplit keeps drawing animations, and the names of fences' pictures", async () => {
  const observed = observeAnimations(test.info().outputDir);
  expect(observed).toMatchObject(await snapshot("package", "animations", () => observed));
});

for (const format of [1, 2]) {
  test(`an animated figure of format ${format} plays, and goes live`, async ({ page, host, baseURL }) => {
    const file = `inputs/figure-format-${format}.netsplit.svg`;
    const observed = await observePicture(page, host, baseURL, file);
    expect(observed).toMatchObject(await released("files", file, () => observed));
  });
}

for (const [file, partCount] of [["talk-format-1.toml", 5], ["talk-with-scenario.toml", 3]]) {
  test(`${file} opens each of its parts`, async ({ page }) => {
    const observed = await observeTalk(page, file, partCount);
    expect(observed).toMatchObject(await released("files", file, () => observed));
  });
}

test("netsplit open reads a recording of netsplit test", async ({ request }) => {
  const observed = await observeRecording(request);
  expect(observed).toMatchObject(await released("files", "recordings/echo-1", () => observed));
});

test("the page replays a recording of netsplit test", async ({ page, complaints }) => {
  const observed = await observeReplay(page, complaints);
  expect(observed).toMatchObject(await released("files", "recordings/echo-1, replayed", () => observed));
});

test("a progress file of format 1 is imported whole", async ({ page }) => {
  const observed = await exportProgress(page, "fixtures/released/progress-format-1.json");
  expect(observed).toMatchObject(await released("files", "progress-format-1.json", () => observed));
});

for (const [name, { write, read }] of Object.entries(SCENARIOS)) {
  test(`the page opens what the release stored: ${name}`, async ({ page, browser, baseURL }) => {
    const dump = await released("storage", name, async () => {
      const writer = await browser.newPage();
      await write(writer);
      return dumpStorage(writer, baseURL).finally(() => writer.close());
    });
    await restoreStorage(page, dump, baseURL);
    const restored = await read(page, dump.address);
    expect(restored).toMatchObject(await released("storage", `${name}, read back`, () => restored));
  });
}

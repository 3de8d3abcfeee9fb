// The editor of the lab own-system: forms, gestures, the text, drafts and files, Find a bug, and what carries an edited system.
import { readFileSync } from "node:fs";
import { parse } from "smol-toml";
import { openTab, use } from "./controls.mjs";
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";
import { besideLink, dragFinger, dragMouse, nodeButton, nodeCenter, onLink } from "./stage.mjs";

const LAB = "?lab=own-system&paused=1";
const SMALL = `format = 1
title = "Small" # Keep me.

[client.Users]
rate = 10
calls = [{ to = "App", timeout = "1s" }]
objective = { success = "99%" }

[service.App]
takes = "5ms"
`;

const button = (page, name) => page.getByRole("button", { name, exact: true });
const panel = (page) => page.locator(".system-panel");
const heading = (page) => panel(page).getByRole("heading", { level: 2 });
const problem = (page) => panel(page).getByRole("alert");
const editor = (page) => page.getByRole("textbox", { name: /^System/ });
const choose = (page, name, label) => panel(page).getByRole("combobox", { name, exact: true }).selectOption({ label });
const run = (page) => page.evaluate(() => netsplit.run());
const system = async (page) => parse((await run(page)).system);
const idOf = (page, name) => page.evaluate((name) => netsplit.getState().nodes.find((node) => node.name === name).id, name);
const card = async (page, name) => nodeButton(page, await idOf(page, name));
const pause = (page) => page.evaluate(() => netsplit.pause());

async function openLab(page, text, query = "") {
  await open(page, LAB + query);
  if (text) await page.evaluate((system) => netsplit.load({ format: 9, lab: "own-system", system }).then(() => netsplit.pause()), text);
  await openTab(page, "Edit");
  await expect(heading(page)).toHaveText(text ? parse(text).title : "Shop");
}

async function connect(page, from, to, drag = dragMouse) {
  await settled(page);
  await drag(page, [await nodeCenter(page, await idOf(page, from)), await nodeCenter(page, await idOf(page, to))]);
}

async function add(page, kind) {
  await button(page, "+ Add a component").click();
  await page.getByRole("dialog").getByRole("button", { name: new RegExp(`^${kind}`) }).click();
  await expect(heading(page)).toHaveText(kind);
}

async function clickCall(page, from, to) {
  await settled(page);
  await page.mouse.click(...(await onLink(page, await idOf(page, from), await idOf(page, to), 0.5)));
}

async function write(page, text) {
  await editor(page).press("ControlOrMeta+a");
  await page.keyboard.insertText(text);
}

test("a system of five components is built, broken, fixed, compared and shared with the mouse alone", async ({ page, context }) => {
  await openLab(page);
  await choose(page, "New, open, save", "New system");
  await expect(heading(page)).toHaveText("My system");
  await pause(page);
  for (const [kind, caller] of [["Cache", "App"], ["Database", "Cache"], ["Service", "App"]]) {
    await add(page, kind);
    await connect(page, caller, kind);
    await expect(heading(page)).toHaveText(`${caller} → ${kind}`);
  }
  expect((await run(page)).layout, "a drop on another card moves none").toBeUndefined();

  await (await card(page, "Service")).click();
  await button(page, "Slow down").click();
  await page.evaluate(() => netsplit.seek(netsplit.getState().time_us + 8e6));
  const violated = panel(page).getByRole("img", { name: "violated" });
  await expect(violated.first()).toBeVisible();
  await expectAccessible(page);

  await clickCall(page, "App", "Service");
  await expect(page.locator(".link[data-selected]")).toHaveAccessibleDescription("App calls Service, slow");
  await choose(page, "Timeout", "100 ms");
  await choose(page, "If it fails", "carry on");
  await expect(page.locator(".gates")).toContainText(/100 ms timeout\s*optional/);
  await expect(violated).toHaveCount(0);
  expect((await run(page)).commands.map((command) => command.do), "a click on a call cuts nothing").toEqual(["request"]);
  await expectAccessible(page);

  await button(page, "Replay and compare").click();
  await expect(page.getByRole("region", { name: "Second stage" })).toBeVisible();
  await page.evaluate(() => netsplit.seek(12e6));
  const left = async (name) => (await page.getByRole("heading", { name, exact: true }).boundingBox()).x;
  expect(await left("Before")).toBeLessThan(await left("After"));
  await expect(page.locator(".differences thead th")).toHaveText(["Differs now", "Before", "After"]);
  await expect(page.locator(".differences")).not.toContainText(/\b[nc]\d\b/);
  await expect(page.getByRole("region", { name: "Second stage" })).toContainText("Service");
  await expectAccessible(page);

  await use(page, "Share");
  const address = await page.getByRole("dialog", { name: "Share" }).getByRole("textbox").first().inputValue();
  const other = await context.newPage();
  await other.goto(address);
  expect(await other.evaluate(async () => (await netsplit.ready).run().system)).toBe((await run(page)).system);
  await expect(other.getByRole("heading", { name: "Before", exact: true })).toBeVisible();
  await page.reload();
  await expect(page.getByRole("heading", { name: "Before", exact: true })).toBeVisible();
});

test("a card is moved by mouse and keyboard, and stays through an edit and a reload", async ({ page }) => {
  await openLab(page, SMALL);
  await settled(page);
  const [x, y] = await nodeCenter(page, "n1");
  const distanceTo = async (left, top) => nodeCenter(page, "n1").then((at) => Math.hypot(at[0] - left, at[1] - top));
  await dragMouse(page, [[x, y], [x, y - 150]], false);
  await page.keyboard.press("Escape");
  await page.mouse.up();
  expect((await run(page)).layout).toBeUndefined();
  await dragMouse(page, [[x, y], [x, y - 150]]);
  await expect.poll(() => distanceTo(x, y - 150)).toBeLessThan(3);
  await nodeButton(page, "n1").press("ArrowLeft");
  await expect.poll(() => distanceTo(x, y - 150)).toBeGreaterThan(12);
  const moved = await nodeCenter(page, "n1");
  await add(page, "Database");
  await page.reload();
  await expect(page.locator(".node")).toHaveCount(3);
  await expect.poll(() => distanceTo(...moved)).toBeLessThan(3);
});

test("a stack opens to its replicas, one of which is crashed", async ({ page }) => {
  await openLab(page);
  await expect(nodeButton(page, "n2")).toHaveCount(0);
  await nodeButton(page, "n1").dblclick();
  await nodeButton(page, "n2").click();
  await button(page, "Crash").click();
  await button(page, "Stack replicas").press("Enter");
  await expect(nodeButton(page, "n1")).toBeFocused();
  await expect(nodeButton(page, "n1")).toHaveAccessibleName(/Shop, 1 of 2 replicas up/);
  expect((await run(page)).commands).toMatchObject([{ do: "crash", node: "n2" }]);
});

test("only a large system has zoom buttons, and it pans by mouse, finger and keyboard", async ({ page }) => {
  await openLab(page);
  await expect(button(page, "Zoom in")).toHaveCount(0);
  await open(page, `${LAB}&variant=demo-shop`);
  await button(page, "Zoom in").click();
  const { x, y } = await page.locator(".layers").boundingBox();
  const stroke = [[x + 20, y + 8], [x + 60, y + 8]];
  for (const pan of [() => page.keyboard.press("ArrowLeft"), () => dragMouse(page, stroke), () => dragFinger(page, stroke)]) {
    await settled(page);
    const [before] = await nodeCenter(page, "n1");
    await pan();
    await expect.poll(async () => (await nodeCenter(page, "n1"))[0]).toBeGreaterThan(before + 20);
  }
  expect(await run(page)).toMatchObject({ commands: [], end: { time_us: 0 } });
  await expectAccessible(page);
});

test("names stay text, a refused edit changes nothing, and every edit can be undone", async ({ page }) => {
  await openLab(page, SMALL, "&theme=dark");
  const name = '<b>決済 "a.b"</b>';
  await (await card(page, "App")).click();
  await page.getByRole("textbox", { name: "Name" }).fill(name);
  await page.keyboard.press("Enter");
  await expect(heading(page)).toHaveText(name);
  await button(page, "+ Schedule an event").click();
  await choose(page, "What happens", "is down");
  expect(await system(page)).toMatchObject({ client: { Users: { calls: [{ to: name }] } }, event: [{ on: name, down: true }] });
  await expectAccessible(page);

  const before = (await run(page)).system;
  await connect(page, name, "Users");
  await expect(problem(page)).toContainText("is a client");
  await (await card(page, name)).click();
  await choose(page, "Workers", "Other…");
  await page.keyboard.type("many\n");
  await expect(problem(page)).toContainText("whole number");
  expect((await run(page)).system).toBe(before);

  await button(page, `Delete ${name}`).click();
  expect(await system(page)).toEqual({ format: 1, title: "Small", client: { Users: { rate: 10, objective: { success: "99%" } } } });
  for (let step = 0; step < 4; step += 1) await page.keyboard.press("ControlOrMeta+z");
  expect((await run(page)).system).toBe(SMALL);
  await button(page, "Redo the edit").click();
  expect((await system(page)).service).toHaveProperty([name]);
});

test("the keyboard edits a call, and a double click and a stroke still break things", async ({ page }) => {
  await openLab(page, SMALL);
  await page.getByRole("switch", { name: "Link n1–c1" }).press("Enter");
  await expect(heading(page)).toBeFocused();
  await page.getByRole("combobox", { name: "Retries" }).press("ArrowDown");
  await expect(page.getByRole("combobox", { name: "Retries" })).toBeFocused();
  expect((await run(page)).system).toBe(SMALL.replace('"1s"', '"1s", retries = 1'));

  await dragMouse(page, [await besideLink(page, "c1", "n1", 0.5, -40), await besideLink(page, "c1", "n1", 0.5, 40)]);
  await nodeButton(page, "n1").dblclick();
  expect((await run(page)).commands.map((command) => command.do)).toEqual(["cut", "crash"]);
});

test("undoing a deletion brings back the crash of the deleted component", async ({ page }) => {
  await openLab(page, SMALL);
  await page.evaluate(() => netsplit.apply({ do: "crash", node: "n1" }));
  const { commands } = await run(page);
  await (await card(page, "App")).click();
  await button(page, "Delete App").click();
  expect((await run(page)).commands).toEqual([]);
  await button(page, "Undo the edit").click();
  expect((await run(page)).commands).toEqual(commands);
});

test.describe("on a small laptop", () => {
  test.use({ viewport: { width: 1366, height: 650 } });

  test("a selected card's menu covers no control, and its form has room", async ({ page }) => {
    await openLab(page);
    await (await card(page, "Cache")).click();
    await panel(page).getByRole("button", { name: "Flush" }).click();
    await pause(page);
    await expect(page.locator(".selection.docked")).toBeVisible();
    for (const control of [page.getByRole("slider", { name: /^Traffic/ }), button(page, "Undo"), button(page, "Reset"), button(page, "+ Add a component")]) {
      await control.click({ trial: true, position: { x: 6, y: 12 } });
    }
    expect((await page.locator(".system-form").boundingBox()).height).toBeGreaterThan(330);
  });
});

test.describe("on a phone", () => {
  test.use({ hasTouch: true, viewport: { width: 390, height: 664 } });

  test("a tap on a call opens the folded tab, and cuts nothing", async ({ page }) => {
    await open(page, LAB);
    await expect.poll(() => page.evaluate(() => Boolean(customElements.get("netsplit-system"))), "the editor loads while it is folded").toBe(true);
    await page.touchscreen.tap(...(await onLink(page, await idOf(page, "Shop 1"), await idOf(page, "Payments"), 0.8)));
    await expect(heading(page)).toHaveText("Shop → Payments");
    await expect(heading(page)).toBeInViewport();
    await choose(page, "Calls at once", "6");
    expect(await run(page)).toMatchObject({ commands: [], system: expect.stringContaining("limit = 6") });
  });

  test("a finger adds a component and a call", async ({ page }) => {
    await openLab(page, SMALL);
    await add(page, "Database");
    await page.locator(".layers").scrollIntoViewIfNeeded();
    await connect(page, "App", "Database", dragFinger);
    await expect(heading(page)).toHaveText("App → Database");
    await (await card(page, "App")).tap();
    await page.getByRole("textbox", { name: "Name" }).fill("Web");
    await (await card(page, "Users")).tap();
    await expect(heading(page)).toHaveText("Users");
    expect((await system(page)).client.Users.calls[0].to, "a typed name goes to the card that it was typed for").toBe("Web");
    expect(await page.evaluate(() => document.scrollingElement.scrollWidth)).toBe(390);
    await expectAccessible(page);
  });
});

test("a mistake in the text names its line, leaves the last good system running, and survives a reload", async ({ page }) => {
  const asked = [];
  page.on("request", (request) => asked.push(request.url()));
  await openLab(page);
  expect(asked.filter((url) => /\/(system-text|script|sandbox)-/.test(url))).toEqual([]);
  await choose(page, "New, open, save", "Edit as text");
  await write(page, SMALL);
  await expect(heading(page)).toHaveText("Small");
  await write(page, SMALL.replace("takes", "taks"));
  await expect(problem(page)).toContainText(/Line 10: .*did you mean "takes"/);
  expect((await run(page)).system).toBe(SMALL);
  await expectAccessible(page);

  await page.reload();
  await expect(editor(page)).toContainText("taks");
  await expect(problem(page)).toContainText("Line 10");
  expect((await run(page)).system).toBe(SMALL);

  await open(page, `${LAB}&variant=monolith`);
  await expect(heading(page)).not.toHaveText("Small");
  expect((await run(page)).system).toBeUndefined();
  await page.getByRole("button", { name: /^Continue with Small/ }).click();
  await expect(problem(page)).toContainText("Line 10");
  expect((await run(page)).system).toBe(SMALL);
});

test("a file is opened as people save it, and saved again", async ({ page }) => {
  await openLab(page);
  async function openFile(buffer) {
    const chooser = page.waitForEvent("filechooser");
    await panel(page).getByRole("combobox", { name: "New, open, save" }).press("Shift");
    await choose(page, "New, open, save", "Open a file…");
    await (await chooser).setFiles({ name: "mine.toml", mimeType: "text/plain", buffer });
  }
  await openFile(Buffer.from([0x89, 0, 1, 0xff, 0, 0]));
  await expect(problem(page)).toContainText("mine.toml is not valid text at line 1");
  await openFile(Buffer.from(`\ufeff${SMALL.replaceAll("\n", "\r\n")}`, "utf16le"));
  await expect(heading(page)).toHaveText("Small");
  await pause(page);
  const download = page.waitForEvent("download");
  await choose(page, "New, open, save", "Save as a file");
  expect((await download).suggestedFilename()).toBe("small.toml");
  expect(readFileSync(await (await download).path(), "utf8")).toBe(SMALL);
});

test("Find a bug lists the single faults, and opens their runs", async ({ page }) => {
  await openLab(page, SMALL);
  await use(page, "Find a bug");
  const dialog = page.getByRole("dialog", { name: "Find a bug" });
  await expect(dialog.getByRole("status")).toContainText(/\d+ of \d+ single faults/, { timeout: 90_000 });
  const errors = dialog.getByRole("listitem").filter({ hasText: "App returns errors" });
  await expect(errors.getByText("Users: 100 % fail")).toBeVisible();
  await expect(errors.getByText(/held for 20 s; last bad request/)).toBeHidden();
  await errors.getByText("App returns errors").click();
  await expect(errors.getByText(/held for 20 s; last bad request/)).toBeVisible();
  await expectAccessible(page);
  await dialog.getByRole("button", { name: "Open this run: App is slow (3 s)" }).click();
  await expect(panel(page).getByRole("img", { name: "violated" })).toBeVisible();
  expect((await run(page)).system).toBe(SMALL);
});

test("a recorded tour and an embed carry the system, and a tour keeps the stage's own gestures", async ({ page }) => {
  await openLab(page, SMALL);
  await use(page, "Embed");
  await expect(page.getByRole("dialog").getByRole("textbox", { name: /^Paste/ })).toHaveValue(/run="#v1\./);
  await button(page, "Close").click();

  await page.evaluate(() => window.netsplitAddon("editor"));
  await expect.poll(() => page.evaluate(() => netsplit.getTour()?.text)).toContain(`system = '''\n${SMALL}'''`);
  expect((await run(page)).system).toBe(SMALL);

  const tour = await page.evaluate(() => netsplit.tourUrl());
  await page.goto("about:blank");
  await page.goto(tour.replace("edit=1", ""));
  await page.evaluate(() => netsplit.ready.then(() => {}));
  await openTab(page, "Edit");
  await expect(button(page, "Leave it and edit the system")).toBeVisible();
  await clickCall(page, "Users", "App");
  expect((await run(page)).commands).toMatchObject([{ do: "cut" }]);
});

test("rare settings are folded away, and a switch removes its whole table", async ({ page }) => {
  await openLab(page, `${SMALL}workers = 4\n`);
  await (await card(page, "App")).click();
  await expect(panel(page).getByText("Health check every")).toBeHidden();
  await panel(page).getByText("More settings").click();
  await choose(page, "Health check every", "1 s");
  await choose(page, "Fails open below", "50 %");
  await choose(page, "Autoscales up to", "4");
  await expect.poll(async () => (await system(page)).service.App).toMatchObject({ health: { every: "1s", "fail-open": "50%" }, autoscale: { max: 4 } });
  // The text had format 1, in which a new check would have been costly.
  expect((await system(page)).format).toBe(2);
  await expectAccessible(page);
  await choose(page, "Health check every", "off");
  await expect.poll(async () => (await system(page)).service.App.health).toBeUndefined();

  await (await card(page, "Users")).click();
  await panel(page).getByText("More settings").click();
  await choose(page, "Load", "users who wait");
  await panel(page).getByRole("button", { name: /^App/ }).click();
  await choose(page, "Circuit breaker", "rate 50 %");
  await expect.poll(async () => (await system(page)).client.Users).toMatchObject({ users: 10, think: "~1s", calls: [{ breaker: { rate: "50%" } }] });
});

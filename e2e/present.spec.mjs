// A speaker's tools: talks, the notes window, pointers, the audience link, the toolbar. And the page on paper.
import { readFileSync } from "node:fs";
import { PDFDocument } from "@cantoo/pdf-lib";
import jsQR from "jsqr";
import { use } from "./controls.mjs";
import { readTalk } from "../assets/addons/present/talk.js";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";
import { expectPlace, openNotes, openTalk, runThrough, state, toolbar } from "./talk.mjs";

const read = (path) => readFileSync(new URL(path, import.meta.url), "utf8");
const talkOf = (...parts) => `format = 1\ntitle = "T"\n${parts.map((part) => `[[part]]\n${part}\n`).join("")}`;

async function present(page, query = "") {
  await open(page, `?present=1&paused=1${query}`);
  await expect(toolbar(page)).toBeVisible();
}

test("a talk runs by keyboard alone, from the page and from the notes", async ({ page }) => {
  await present(page);
  await runThrough(page);
});

test("the example opens from an address, keeps its place, and needs no network once it is open", async ({ page, context }) => {
  await page.route("**/talks/example.toml", (route) => route.fulfill({ body: read("../docs/examples/talk.toml") }));
  await present(page, "&talk=talks/example.toml");
  await expectPlace(page, "Part 1 of 4 · Step 1 of 8");
  await page.keyboard.press("o");
  await expectAccessible(page, "dialog");
  await page.getByRole("button", { name: /^2\.2/ }).click();
  await expectPlace(page, "Part 2 of 4 · Step 2 of 2");
  await page.reload();
  await expectPlace(page, "Part 2 of 4 · Step 2 of 2");
  await expect(page.locator(".tour")).toBeVisible();
  // From here on no request is ever answered.
  await context.route("**", () => {});
  await page.getByRole("button", { name: "Finish" }).click();
  await expectPlace(page, /^Part 3 of 4 · Step 1 /);
  await toolbar(page).getByRole("button", { name: "Previous" }).click();
  await expectPlace(page, "Part 2 of 4 · Step 2 of 2");
  await page.getByRole("button", { name: "Leave the tour" }).click();
  await expect(page.locator(".tour")).toHaveCount(0);
  await page.keyboard.press("PageDown");
  await expect(page.locator(".tour")).toContainText("Step 2 of 2");
});

test("two tabs have their own notes, with a timer", async ({ page, context }) => {
  const other = await context.newPage();
  const windows = [];
  for (const tab of [page, other]) {
    await present(tab, "&tour=cut-the-leader-off");
    await expect(tab.locator(".tour")).toBeVisible();
    await tab.evaluate(() => window.netsplit.goToStep(7));
    windows.push(await openNotes(tab));
  }
  const [notes, otherNotes] = windows;
  await notes.keyboard.press("p");
  await expect(notes.getByRole("status")).toHaveText("Step 7 of 8");
  await otherNotes.keyboard.press("b");
  await expect(otherNotes.getByText("The screen is black.")).toBeVisible();
  await expect(other.locator(".tour")).toContainText("Step 8 of 8");
  await expect(page.locator(".black")).toHaveCount(0);

  const timer = notes.getByRole("timer");
  const setClock = (ms) => page.evaluate((ms) => void (Date.now = () => ms), ms);
  await setClock(0);
  await notes.getByRole("button", { name: "Reset timer" }).press("Enter");
  await setClock(65_000);
  await expect(timer).toHaveText("1:05");
  await notes.getByRole("button", { name: "Pause timer" }).press("Enter");
  await setClock(100_000);
  await notes.getByRole("button", { name: "Resume timer" }).press("Enter");
  await setClock(102_000);
  await expect(timer).toHaveText("1:07");
  await expectAccessible(notes);
});

test("mistakes in a talk file name the line, or the part and field", () => {
  for (const [text, error] of [
    ["format = 1\ntitle = ", /^line 2: /],
    ["```toml\nformat = 1\n```", "line 1: the fence's own ``` line"],
    ["format = 2", "format: expected 1"],
    [talkOf(), "part: is missing"],
    ['audience = "javascript:alert(1)"', "audience: expected an http"],
    [talkOf('lab = "a"\ntour = "b"'), "part 1: needs exactly one"],
    [talkOf('lab = "a"', 'tour = "b"\nseed = 1'), "part 2: seed: unknown field"],
    [talkOf('lab = "a"\nat = 3'), "part 1: at: expected a time"],
    [talkOf('lab = "a"\nset = { nodes = [3] }'), "part 1: set.nodes: expected a number, true, false or text"],
    [talkOf("scenario = '''\nlab = 'a'\nsed = 1\n'''"), "part 1: scenario: line 2: sed: unknown field"],
    [talkOf("scenario = '''\nlab = 'a'\nlens = 'log'\n'''"), "part 1: scenario: line 2: lens: is not available in a talk"],
    [talkOf('link = "https://example.org/"'), "part 1: link: expected a link"],
  ]) {
    expect(() => readTalk(text)).toThrow(error);
  }
  const example = (guide) => read(`../docs/${guide}.md`).match(/```toml\n(.*?)```/s)[1];
  expect(readTalk(example("TALKS")).parts).toHaveLength(2);
  expect(readTalk(example("guides/give-a-talk")).parts).toHaveLength(2);
  expect(readTalk(example("TOURS")).parts).toHaveLength(1);
});

test("a talk takes a TOML fence, and the values and quotes that a fence takes", async ({ page }) => {
  const fence = 'lab = "raft-election"\nnames = { n3 = "Rome" }\nset = { nodes = 3 }\ndo = [{ at = "600ms", do = "crash", node = "Rome" }]\nat = "500ms"\nuntil = "700ms"\nspeed = 1\ncaption = "Rome crashes."';
  await present(page, "");
  await openTalk(page, talkOf(`scenario = '''\n${fence}\n'''`, "lab = “hash-ring”\nset = { sample-data = false }\nspeed = 1"));
  await expect(page.getByText("Rome crashes.").first()).toBeVisible();
  await expect.poll(() => state(page)).toMatchObject({ time_us: 500_000, playing: false });
  expect(await page.evaluate(() => netsplit.run())).toMatchObject({ names: { n3: "Rome" }, set: { nodes: 3 }, commands: [{ at_us: 600_000, do: "crash", node: "n3" }] });
  await page.keyboard.press("n");
  await expect.poll(() => state(page)).toMatchObject({ time_us: 700_000, playing: false });

  await page.keyboard.press("n");
  await expect.poll(() => state(page)).toMatchObject({ lab: "hash-ring", set: { "sample-data": "off" } });
  await page.keyboard.press("n");
  await expect.poll(async () => (await state(page)).time_us).toBeGreaterThan(1_000_000);
});

test("a talk that cannot be given is refused, and the run stays", async ({ page }) => {
  await present(page, "&seed=5&t=1s&talk=//example.org/talk.toml");
  await expect(page.getByRole("alert")).toContainText("expected a .toml file on this site");
  const { state_hash, speed } = await state(page);
  for (const [part, error] of [
    ['lab = "raft-election"\nset = { nods = 3 }', "talk.toml: part 2: set.nods: "],
    ['tour = "no-such-tour"', "talk.toml: part 2: tour: "],
  ]) {
    await openTalk(page, talkOf('tour = "cut-the-leader-off"', part));
    await expect(page.getByRole("alert")).toContainText(error);
    expect(await state(page)).toMatchObject({ state_hash, speed });
    await expect(page.locator(".tour")).toHaveCount(0);
  }
});

test("the QR code leads to the same run, and a link that is too long says so", async ({ page }) => {
  await present(page, "&seed=5&t=1s&theme=dark");
  await page.evaluate(() => window.netsplit.apply({ do: "crash", node: "n2" }));
  const { state_hash } = await state(page);
  await page.keyboard.press("a");
  const code = page.getByRole("img", { name: "QR code" });
  const { size, pixels } = await code.evaluate((canvas) => {
    const size = canvas.width * 3;
    const context = new OffscreenCanvas(size, size).getContext("2d");
    context.imageSmoothingEnabled = false;
    context.drawImage(canvas, 0, 0, size, size);
    return { size, pixels: context.getImageData(0, 0, size, size).data.join() };
  });
  const link = jsQR(Uint8ClampedArray.from(pixels.split(",")), size, size, { inversionAttempts: "dontInvert" }).data;
  expect(link).toBe(await page.evaluate(() => window.netsplit.shareUrl()));
  await expect(page.getByText("only works on this computer")).toBeVisible();
  await expectAccessible(page, "dialog");
  await page.keyboard.press("Escape");
  await expect(page.locator("dialog")).toHaveCount(0);

  await openTalk(page, `audience = "https://example.org/${"x".repeat(2900)}/"\n${talkOf(`link = "${link}"`, 'lab = "raft-election"')}`);
  await expectPlace(page, "Part 1 of 2");
  expect((await state(page)).state_hash).toBe(state_hash);
  await page.keyboard.press("a");
  await expect(page.getByText("too long for a QR code")).toBeVisible();
  await expect(code).toHaveCount(0);
});

test("the tools come and go with Present, never in an embed, and pointers let clicks through", async ({ page }) => {
  const sheet = page.locator('link[href*="/present-"]');
  for (const query of ["&embed=1&present=1", ""]) {
    await open(page, `?lab=raft-election&paused=1${query}`);
    await expect(sheet).toHaveCount(0);
  }
  const pointers = page.locator(".talk-laser, .talk-spotlight");
  const centre = async () => {
    const { x, y, width, height } = await pointers.boundingBox();
    return [x + width / 2, y + height / 2].map(Math.round);
  };
  for (const [key, name, control] of [["l", "Laser", "Play"], ["h", "Spotlight", "Pause"]]) {
    await use(page, "Present");
    await expect(toolbar(page)).toBeVisible();
    await expect(sheet).toHaveCount(1);
    await page.keyboard.press(key);
    await expect(toolbar(page).getByRole("button", { name, pressed: true })).toBeVisible();
    await page.mouse.move(400, 300);
    await expect.poll(centre).toEqual([400, 300]);
    await page.keyboard.press("Shift+ArrowRight");
    await expect.poll(centre).toEqual([432, 300]);
    await page.getByRole("button", { name: control, exact: true }).click();
    await toolbar(page).getByRole("button", { name: "Exit" }).click();
    await expect(toolbar(page)).toHaveCount(0);
    await page.keyboard.press(key);
    await expect(pointers).toHaveCount(0);
  }
});

test("the toolbar covers nothing in any window, and reaches the page's help and full screen", async ({ page }) => {
  for (const query of ["", "&tour=cut-the-leader-off"]) {
    await present(page, query);
    for (const [width, height] of [[320, 480], [844, 390], [1024, 768], [1920, 1080], [1280, 800]]) {
      await page.setViewportSize({ width, height });
      const faults = (bar) => {
        const box = (element) => element.getBoundingClientRect();
        const overlap = (a, b) => Math.min(a.right, b.right) > Math.max(a.left, b.left) + 1 && Math.min(a.bottom, b.bottom) > Math.max(a.top, b.top) + 1;
        const covered = [...document.querySelectorAll(".viewport, .stage-foot, footer, .tour")].filter((part) => overlap(box(part), box(bar)));
        return [...covered, ...[...bar.children].filter((child) => box(child).right > innerWidth)].map((part) => part.tagName);
      };
      await expect.poll(() => toolbar(page).evaluate(faults), `${width}x${height}${query}`).toEqual([]);
    }
    await expect(toolbar(page)).toBeInViewport({ ratio: 0.99 });
  }
  await expectAccessible(page);
  await page.keyboard.press("f");
  await expect(page.locator(":fullscreen")).toHaveCount(1);
  await toolbar(page).getByRole("button", { name: "Keys" }).click();
  await expect(page.getByRole("dialog", { name: "Help" })).toBeVisible();
});

test("a dark tour prints dark on white, without controls", async ({ page }) => {
  await present(page, "&tour=cut-the-leader-off&theme=dark");
  await page.emulateMedia({ media: "print" });
  await expect(page.locator("body")).toHaveCSS("background-color", "rgb(255, 255, 255)");
  await expect(page.locator(".tour-words")).toHaveCSS("color", "rgb(29, 36, 51)");
  for (const control of [".talk-bar", ".tour-way", ".tools"]) await expect(page.locator(control)).toBeHidden();
});

test("a presented step prints on one sheet, which the stage fills", async ({ page }) => {
  await present(page, "&tour=cut-the-leader-off&theme=dark");
  await expect(page.locator(".tour")).toBeVisible();
  expect((await PDFDocument.load(await page.pdf({ landscape: true }))).getPageCount()).toBe(1);
  await expect(page.locator(".talk-sheet")).toHaveCount(0);
  await expect(page.locator("html")).toHaveAttribute("data-theme", "dark");

  await page.evaluate(() => dispatchEvent(new Event("beforeprint")));
  await page.emulateMedia({ media: "print" });
  await expect(page.locator(".talk-sheet .tour-words")).toContainText("Five servers");
  await expect(page.getByRole("slider")).toHaveCount(0);
  const [picture, paper] = [await page.locator(".talk-picture .netsplit-light").boundingBox(), page.viewportSize()];
  expect((picture.width * picture.height) / (paper.width * paper.height)).toBeGreaterThan(0.7);
});

test("a lab in a talk has the settings of its address", async ({ page }) => {
  for (const [query, fields] of [["", ""], ["&variant=correct", 'variant = "correct"'], ["&set.nodes=3", "set = { nodes = 3 }"]]) {
    await present(page, `&lab=hash-ring${query}`);
    const { set, state_hash, time_us } = await state(page);
    await openTalk(page, talkOf(`lab = "hash-ring"\n${fields}`, 'lab = "raft-election"'));
    await expectPlace(page, "Part 1 of 2");
    expect(await state(page), fields).toMatchObject({ set, state_hash, time_us });
  }
});

test("Back leads to the previous part, and a talk shows that it has ended", async ({ page }) => {
  await present(page);
  await openTalk(page, talkOf('lab = "paxos"', 'tour = "elections-explained"'));
  await expectPlace(page, "Part 1 of 2");
  for (const _ of [1, 2]) await page.keyboard.press("n");
  await page.locator("#tour-back").click();
  await expectPlace(page, "Part 1 of 2");

  await openTalk(page, talkOf('lab = "paxos"'));
  await expectPlace(page, "");
  for (const _ of [1, 2]) await page.keyboard.press("n");
  await expect(page.getByRole("region", { name: "The end" })).toBeVisible();
  await page.keyboard.press("p");
  await expect(page.getByRole("region", { name: "The end" })).toBeHidden();
});

test("every kind of part has its title, its picture and its words in the same place", async ({ page }) => {
  const parts = ['title = "Mine"\nscenario = "raft: A, B, C\\ncrash B"', 'tour = "failed-but-charged"', 'lab = "raft-election"', 'tour = "elections-explained"'];
  await page.setViewportSize({ width: 1366, height: 650 });
  await present(page);
  await openTalk(page, talkOf(...parts));
  await expectPlace(page, /^Part 1 of 4/);
  const rows = () => page.evaluate(() => [".part-title", ".viewport", ".stage-head"].map((part) => Math.round(document.querySelector(part).getBoundingClientRect().top)));
  const first = await rows();
  expect(first).toEqual(first.toSorted((a, b) => a - b));
  for (const step of ["4.1", "3.1", "2.4"]) {
    await page.keyboard.press("o");
    await page.locator(".talk-steps button", { has: page.getByText(step, { exact: true }) }).press("Enter");
    await expectPlace(page, new RegExp(`^Part ${step[0]} of 4`));
    await expect.poll(rows, step).toEqual(first);
  }
  const label = page.locator(".headlines span", { hasText: "Paid but not shipped" });
  await expect.poll(() => label.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
});

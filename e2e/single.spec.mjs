// The page as one HTML file (`cargo xtask bundle`), opened from disk with nothing beside it.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath, pathToFileURL } from "node:url";
import { use } from "./controls.mjs";
import { expect, test as base } from "./fixtures.mjs";
import { filesOf, runOf, systems } from "./systems.mjs";
import { expectPlace, openNotes } from "./talk.mjs";

const test = base.extend({
  /** Packs dist/ with these labs and files, and gives the file's address. Any other request fails the test. */
  pack: async ({ complaints }, use, info) => {
    complaints.allow(/another origin: file:.*\/my%20talk\.html/);
    await use((...contents) => {
      const out = info.outputPath("out", "my talk.html");
      execFileSync(process.execPath, ["xtask/src/single.mjs", "dist", out, ...contents], { cwd: fileURLToPath(new URL("..", import.meta.url)) });
      return pathToFileURL(out).href;
    });
  },
});
test.describe.configure({ timeout: 240_000 });

async function visit(page, address) {
  await page.goto(address);
  await page.evaluate(() => window.netsplit.ready.then(() => undefined));
}
const state = (page) => page.evaluate(() => window.netsplit.getState());

test("without the labs' pages, a card keeps its still while it has the pointer", async ({ page, pack }) => {
  await visit(page, `${pack()}?paused=1`);
  const card = page.locator('a.card[href*="lab=paxos"]');
  await card.hover();
  await expect.poll(() => card.locator(".thumbnail img").evaluate((image) => image.naturalWidth)).toBeGreaterThan(0);
  await expect(card.locator("canvas, .starter")).toHaveCount(0);
});

test("one file has all labs, with pictures, font, recorded bugs, tours and add-ons", async ({ page, pack }) => {
  const file = pack();
  await page.emulateMedia({ reducedMotion: "reduce" });
  await visit(page, file);
  await expect(page.getByRole("link", { name: /^Read: / })).toHaveCount(0);
  await page.locator(".thumbnail").first().scrollIntoViewIfNeeded();
  await expect.poll(() => page.locator(".thumbnail img").first().evaluate((image) => image.naturalWidth)).toBeGreaterThanOrEqual(600);
  expect(await page.evaluate(async () => (await document.fonts.load("1em Inter")).map(({ status }) => status))).toEqual(["loaded"]);
  await page.getByRole("link", { name: "Learning paths", exact: true }).click();
  await page.locator('a[href*="&variant="]').first().click();
  await expect.poll(async () => (await state(page)).variant).not.toBe("correct");
  await expect(page).toHaveURL(/my%20talk\.html\?lab=/);

  await visit(page, `${file}?tour=dueling-proposers`);
  await expect.poll(async () => (await state(page)).lab).toBe("paxos");

  await visit(page, `${file}?lab=raft-log&paused=1&lens=code`);
  await expect(page.locator("netsplit-code mark").first()).toBeVisible();
  await page.evaluate(() => window.netsplitAddon("offline"));
  await expect(page.getByRole("dialog")).toContainText("nothing to save: this page is a single file");

  await visit(page, `${file}?lab=paxos&chrome=none`);
  for (const { id } of systems) expect(await page.evaluate((lab) => window.netsplit.load({ format: 9, lab }).then(() => window.netsplit.run().lab), id)).toBe(id);
  const run = runOf("raft-election", "bugs/forgets-vote.json");
  await page.evaluate((run) => window.netsplit.load(run), run);
  expect((await state(page)).digest).toBe(run.end.digest);

  const addons = (await page.locator("script[data-addons]").getAttribute("data-addons")).split(" ").filter((name) => name.endsWith(".js") && !name.includes("-worker-"));
  for (const name of addons) expect(await page.evaluate(async (name) => typeof (await import(window.netsplitFile(name))).start, name), name).toBe("function");

  // A file cannot start a worker.
  await visit(page, `${file}?lab=paxos&variant=reuses-ballot`);
  await use(page, "Find a bug");
  await expect(page.getByRole("button", { name: "Open this run" })).toBeVisible();
});

test("a file of chosen labs opens the first, carries the author's tour, and says what was left out", async ({ page, pack }, info) => {
  const tour = info.outputPath("mine.toml");
  writeFileSync(tour, readFileSync(filesOf(systems.find(({ id }) => id === "paxos"), "tours", ".toml")[0], "utf8").replace(/^title = .*/m, 'title = "My own lesson"'));
  const file = pack("raft-log", "paxos", tour);
  await visit(page, `${file}?paused=1`);
  expect((await state(page)).lab).toBe("raft-log");
  const labs = page.getByRole("combobox", { name: "Lab" });
  await labs.selectOption("hash-ring");
  await expect(page.getByRole("alert")).toContainText("it is not included in this file, which only has raft-log, paxos.");
  await labs.selectOption("paxos");
  await expect.poll(async () => (await state(page)).lab).toBe("paxos");
  await visit(page, `${file}?tour=mine.toml`);
  await expect(page.locator("body")).toContainText("My own lesson");
  await visit(page, `${file}?tour=dueling-proposers`);
  await expect.poll(async () => (await state(page)).lab).toBe("paxos");
});

test("a file carries the licenses and the third-party notices, as plain text", async ({ page, pack }) => {
  const texts = ["../LICENSE-MIT", "../assets/fonts/LICENSE-OFL.txt", "../dist/THIRD-PARTY-NOTICES.txt"].map((path) => readFileSync(new URL(path, import.meta.url), "utf8"));
  await visit(page, `${pack("paxos")}?paused=1`);
  const comments = await page.evaluate(() => [...document.body.childNodes].filter((node) => node instanceof Comment).map(({ data }) => data));
  const words = (text) => text.match(/\w+/g).join(" ");
  for (const text of texts) expect(words(comments.join()).includes(words(text)), text.slice(0, 40)).toBe(true);
});

test("a talk that is packed into the file runs from disk, with its notes window", async ({ page, pack }, info) => {
  const talk = info.outputPath("talk.toml");
  writeFileSync(talk, 'format = 1\ntitle = "T"\n[[part]]\nlab = "paxos"\n[[part]]\ntour = "dueling-proposers"\n');
  await visit(page, `${pack("paxos", talk)}?present=1&paused=1&talk=talk.toml`);
  await expectPlace(page, "Part 1 of 2");
  const notes = await openNotes(page);
  await expect(notes.getByRole("status")).toHaveText("Part 1 of 2");
  expect(await notes.evaluate(() => getComputedStyle(document.body).fontFamily)).toContain("Inter");
  await notes.keyboard.press("b");
  await expect(notes.getByText("The screen is black.")).toBeVisible();
});

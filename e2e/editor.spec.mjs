// The tour editor as an author uses it: preview, errors, drafts, Record, files and links. And reporting a mistake.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { use } from "./controls.mjs";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";
import { tourField as field, replaceTourText, tourFieldText } from "./tour-editor.mjs";

test.use({ permissions: ["clipboard-read", "clipboard-write"], contextOptions: { reducedMotion: "reduce" } });

const TOUR = `format = 2
id = "mine"
title = "Mine"
summary = "Two steps."
lab = "raft-election"

[[step]]
words = """
First words.
[[step]]
"""
at = "100ms"

[[step]]
at = "400ms"
try = { label = "Crash", do = [{ do = "crash", node = "n1" }] }
words = "Second words."`;

const fragment = (text) => `#tour1.${deflateRawSync(text).toString("base64url")}`;
const editor = (page) => page.getByRole("region", { name: "Tour editor" });
const card = (page) => page.getByRole("region", { name: "Tour", exact: true });
const button = (within, name) => within.getByRole("button", { name, exact: true });
const clipboard = (page) => page.evaluate(() => navigator.clipboard.readText());

async function edit(page, query = `?edit=1${fragment(TOUR)}`) {
  await open(page, query);
  await expect(editor(page)).toContainText("No errors");
}

async function downloaded(page, action) {
  const [file] = await Promise.all([page.waitForEvent("download"), action()]);
  return [file.suggestedFilename(), readFileSync(await file.path(), "utf8")];
}

/** Goes to each time and applies each command; returns where the run ends up. */
const act = (page, ...actions) =>
  page.evaluate((actions) => {
    for (const action of actions) window.netsplit[typeof action === "number" ? "seek" : "apply"](action);
    const { time_us, step, digest } = window.netsplit.getState();
    return { time_us, step, digest };
  }, actions);

/** The command line accepts the editor's text, and its last step ends exactly there. */
async function expectReplay(page, end) {
  const [text, file] = [await tourFieldText(page), test.info().outputPath("recorded.toml")];
  writeFileSync(file, text);
  execFileSync(process.env.NETSPLIT_CLI, ["tour", file, "--check"]);
  await page.evaluate((text) => window.netsplit.loadTour(text, 39), text);
  expect(await act(page, await page.evaluate(() => window.netsplit.getTour().steps.at(-1).end_us))).toEqual(end);
}

async function record(page, says) {
  await button(editor(page), "Record").press("Enter");
  await expect(editor(page)).toContainText(says);
}

test("the preview follows the caret and the typing, and an error leads to its line", async ({ page }) => {
  await edit(page);
  await expect(field(page)).toBeFocused();
  await page.keyboard.press("Control+End");
  await expect(card(page)).toContainText("Second words.");
  await expect(editor(page).locator(".cm-shaded")).toHaveText(TOUR.split("\n").slice(13));
  await page.keyboard.press("ArrowLeft");
  await page.keyboard.type(" pb?");
  await expect(card(page)).toContainText("Second words. pb?");
  for (let line = 17; line > 10; line -= 1) await page.keyboard.press("ArrowUp");
  await expect(card(page)).toContainText("First words.");

  await replaceTourText(page, TOUR.replace("n1", "n9"));
  const error = editor(page).getByRole("button", { name: 'Line 16, step 2: try.do[0].node: unknown node "n9"' });
  await expect(error).toBeVisible();
  await expect(card(page)).toContainText("First words.");
  await page.keyboard.press("Tab");
  await expect(error).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(field(page)).toBeFocused();
  await expect(editor(page).locator(".cm-lintRange-error")).toContainText(["try ="]);
  await expect(field(page)).toHaveAttribute("aria-invalid", "true");
  await page.keyboard.type(" # Here");
  expect((await tourFieldText(page)).split("\n")[15]).toMatch(/^try = .* # Here$/);
  await expectAccessible(page);
  await button(editor(page), "Copy link").press("Enter");
  await expect(editor(page)).toContainText("Fix the error first");
  await use(page, "Present");
  await expect(editor(page)).toBeHidden();
});

test("a draft survives a reload, a second tab and another tour", async ({ page, context }) => {
  await edit(page, "?tour=cut-the-leader-off&edit=1");
  await expect.poll(() => tourFieldText(page)).toMatch(/id = "cut-the-leader-off"/);
  const broken = `${TOUR}\nhalf a line`;
  await replaceTourText(page, broken);
  await page.reload();
  await expect.poll(() => tourFieldText(page)).toBe(broken);
  await expect(editor(page)).toContainText("Line 18");

  const other = await context.newPage();
  await open(other, "?edit=1&paused=1");
  await expect.poll(() => tourFieldText(other)).toBe(broken);
  const theirs = TOUR.replace("Mine", "Theirs");
  await replaceTourText(other, theirs);
  await expect.poll(() => page.evaluate(() => JSON.stringify(localStorage))).toContain("Theirs");
  await other.close();
  await replaceTourText(page, TOUR);
  for (const [name, text] of [[/^Theirs/, theirs], [/^Mine/, broken], [/^Mine/, TOUR]]) {
    await button(editor(page), "Open…").click();
    await page.getByRole("dialog").getByRole("button", { name }).last().click();
    await expect.poll(() => tourFieldText(page)).toBe(text);
  }

  await page.evaluate(() => {
    Storage.prototype.setItem = () => {
      throw new Error("full");
    };
  });
  await replaceTourText(page, `${broken}, and more`);
  await expect(editor(page).getByRole("alert")).toContainText("your drafts are not saved");
});

test("a step can be typed key by key, with brackets and a multi-line string", async ({ page }) => {
  await edit(page);
  const step = `\n[[step]]\nwords = """\nIt's the "third".\n"""\ndo = [{ do = "heal-all" }]`;
  await page.keyboard.press("Control+End");
  await page.keyboard.type(step);
  expect(await tourFieldText(page)).toBe(TOUR + step);
  await expect(card(page)).toContainText("third");
});

test("all drafts of earlier releases stay until they are deleted, however many there are", async ({ page }) => {
  const texts = Array.from({ length: 44 }, (_, index) => TOUR.replace("Mine", `Draft ${index}.`));
  await open(page, "?lab=raft-election&paused=1");
  await page.evaluate((texts) => {
    const drafts = texts.map((source, index) => ({ id: `netsplit.draft.${index}`, source, base: "", savedMs: index }));
    localStorage.setItem("netsplit-tour-drafts", JSON.stringify(drafts.slice(0, 22)));
    for (const { id, source, savedMs } of drafts.slice(22)) localStorage.setItem(id, JSON.stringify({ text: source, time: savedMs }));
    localStorage.setItem("netsplit.draft.damaged", "{");
  }, texts);
  await edit(page, "?edit=1&paused=1");
  await page.keyboard.type("# Edited\n");
  await button(editor(page), "Open…").click();
  page.on("dialog", (question) => question.accept());
  for (const index of [0, 42]) await button(page, `Delete Draft ${index}.`).click();

  await page.reload();
  await expect.poll(() => tourFieldText(page)).toBe(`# Edited\n${texts[43]}`);
  await button(editor(page), "Open…").click();
  await expect(page.getByRole("dialog").getByRole("listitem")).toHaveText([43, ...Array.from({ length: 41 }, (_, index) => 41 - index)].map((index) => new RegExp(`^Draft ${index}\\.`)));
  expect(await page.evaluate(() => Object.keys(localStorage).filter((key) => key.startsWith("netsplit.draft.")))).toEqual(["netsplit.draft.damaged"]);
});

test("Record writes steps that replay the run: continued, branched, crowded, and with another seed", async ({ page }) => {
  await edit(page);
  await record(page, "Nothing to record");
  const crash = (node) => ({ do: "crash", node });
  const split = { do: "partition", groups: [["n1", "n2"], ["n3", "n4", "n5"]] };
  let end = await act(page, 400_000, crash("n1"), 500_123, split, crash("n2"), 700_000, { do: "heal-all" }, 900_000);
  await record(page, "starting at step 3.");
  await expect.poll(() => tourFieldText(page)).not.toMatch(/variant/);
  await expectReplay(page, end);

  const requests = Array.from({ length: 45 }, (_, index) => [450_001 + index * 1001, { do: "request", node: "n4", op: "time-out" }]);
  end = await act(page, ...requests.flat(), 600_000);
  await record(page, "starting at step 5. It restarts the run");
  await expectReplay(page, end);

  await page.evaluate(() => window.netsplit.load({ lab: "raft-election", seed: 7, set: { nodes: 3 } }));
  end = await act(page, 300_000, crash("n3"), 800_000);
  await record(page, "it became a new tour");
  await expect(editor(page)).toContainText("No errors · 2 steps");
  await expectReplay(page, end);
});

test("Record says when it is not exact, can be undone, and keeps a run that it cannot record", async ({ page }) => {
  await edit(page, "?lab=quorum&variant=correct&edit=1");
  const before = await tourFieldText(page);
  await page.evaluate(() => window.netsplit.step(20));
  await act(page, { do: "crash", node: "n2" });
  await record(page, "1 µs later");
  await page.keyboard.press("Control+z");
  await expect.poll(() => tourFieldText(page)).toBe(before);
  await expect(editor(page)).toContainText("No errors · 1 step");

  const end = await act(page, 300_000, ...Array(401).fill({ do: "heal-all" }), 310_000);
  await record(page, "Could not record");
  await expect.poll(() => tourFieldText(page)).toBe(before);
  await expect.poll(() => act(page)).toEqual(end);
});

test("the editor is fetched on demand, and starts from what was done on the stage", async ({ page }) => {
  const fetched = [];
  page.on("request", (request) => /\/(editor|report)-/.test(request.url()) && fetched.push(request.url()));
  await open(page, "?lab=raft-election&t=500ms");
  await page.getByRole("button", { name: /^n2, / }).dblclick();
  await expect(page.getByRole("button", { name: /^n2, .*crashed/ })).toBeVisible();
  const end = await act(page, 900_000);
  expect(fetched).toEqual([]);
  const write = async () => {
    await use(page, "Share");
    await button(page, "Write a tour…").click();
    await expect(editor(page)).toContainText("No errors");
    await expect.poll(() => tourFieldText(page)).toMatch(/Crash n2\./);
  };
  await write();
  await expectReplay(page, end);
  await button(page, "Close the editor").click();
  await expect(editor(page)).toBeHidden();
  await expect(page).not.toHaveURL(/edit=1/);
  await write();
});

test("tours come from files, text and links, leave as files and links, and are never markup", async ({ page }) => {
  const script = "<img src=x onerror=window.hacked=1><script>window.hacked=1</script>";
  const hostile = TOUR.replace("Mine", script).replace("First words.", script);
  await open(page, `?edit=1&paused=1${fragment(hostile.replace("n1", script))}`);
  await expect(editor(page).getByRole("button", { name: /^Line 16/ })).toContainText("<img src=x");
  const dialog = page.getByRole("dialog", { name: "Open a tour" });
  const ask = () => button(editor(page), "Open…").press("Enter");
  const paste = async (text) => {
    await dialog.getByRole("textbox").fill(text);
    await button(dialog, "Open").press("Enter");
  };
  await ask();
  await dialog.locator("input").setInputFiles({ name: "a.toml", mimeType: "text/plain", buffer: Buffer.from(hostile) });
  await expect(card(page)).toContainText(script);
  await ask();
  await expect(dialog.getByRole("listitem")).toContainText(script);
  expect(await page.evaluate(() => [window.hacked, document.querySelector('img[src="x"]')])).toEqual([undefined, null]);
  for (const [text, problem] of [
    [fragment(TOUR).slice(0, -12), "damaged"],
    [fragment("#".repeat(300_000)), "more than 256 KiB"],
    ["?tour=//example.org/a.toml", "another site"],
    ["https://example.org/", "no tour"],
  ]) {
    await paste(text);
    await expect(dialog.getByRole("alert")).toContainText(problem);
  }
  await expectAccessible(page, "dialog.addon");
  await paste(`https://example.org/${fragment(`# ä\n${TOUR}`)}`);
  await expect.poll(() => tourFieldText(page)).toBe(`# ä\n${TOUR}`);
  await ask();
  await paste(TOUR);
  await expect.poll(() => tourFieldText(page)).toBe(TOUR);

  expect(await downloaded(page, () => field(page).press("Control+s"))).toEqual(["mine.toml", TOUR]);
  await button(editor(page), "Copy link").click();
  await expect(editor(page)).toContainText("Link copied");
  const [address, packed] = (await clipboard(page)).split("#tour1.");
  expect(address).not.toContain("edit");
  expect(String(inflateRawSync(Buffer.from(packed, "base64url")))).toBe(TOUR);
});

test("links for readers have no notes or comments, unless the author asks for them", async ({ page }) => {
  const text = `# For Acme\n${TOUR.replace("[[step]]\n", '[[step]]\nnotes = "Ask Acme."\n')}`;
  const tourIn = (link) => String(inflateRawSync(Buffer.from(/#tour1\.([\w-]+)/.exec(link)[1], "base64url")));
  await open(page, `?edit=1&paused=1${fragment(text)}`);
  await button(editor(page), "Copy link").click();
  await expect(editor(page)).toContainText("Link copied");
  expect(tourIn(await clipboard(page))).toBe(TOUR);
  await button(editor(page), "Copy with them").click();
  await expect(editor(page)).toContainText("with your notes");
  expect(tourIn(await clipboard(page))).toBe(text);

  await page.reload();
  await expect.poll(() => page.evaluate(() => window.netsplit?.getTour?.()?.text)).toBe(text);
  await expect(page.evaluate(() => netsplit.tourUrl({ note: true }))).rejects.toThrow("note");
  await page.evaluate(() => window.netsplitAddon("snippet"));
  expect(tourIn(await page.locator("textarea[name=snippet]").inputValue())).toBe(TOUR);
});

test.describe("on a phone", () => {
  test.use({ viewport: { width: 375, height: 720 }, hasTouch: true, colorScheme: "dark" });

  test("text and preview take turns", async ({ page }) => {
    await page.route("**/lessons/mine.toml", (route) => route.fulfill({ body: TOUR }));
    await open(page, "?tour=lessons/mine.toml&edit=1");
    await expect.poll(() => tourFieldText(page)).toBe(TOUR);
    await page.waitForLoadState("networkidle");
    await replaceTourText(page, TOUR.replace("Second", "Other"));
    await expect(card(page)).toBeHidden();
    await expectAccessible(page, ".editor");
    await button(page, "Preview").tap();
    await expect(card(page)).toContainText("Other words.");
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(375);
    await button(page, "Edit text").tap();
    await expect(field(page)).toBeInViewport();
  });
});

test("a report carries the run, and prefills an issue where the page names a tracker", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const end = await act(page, 300_000, { do: "crash", node: "n3" }, 600_000);
  const dialog = page.getByRole("dialog", { name: "Report a mistake" });
  const words = dialog.getByRole("textbox", { name: "What is wrong" });
  const report = async (content) => {
    await page.evaluate((content) => document.head.prepend(Object.assign(document.createElement("meta"), { name: "netsplit-issues", content })), content);
    await use(page, "Share");
    await button(page, "Report a mistake…").click();
    await expect(words).toBeFocused();
  };
  await report("javascript:alert(1)");
  await expect(dialog.getByRole("link")).toHaveCount(0);
  await words.fill("n3 & #4 <b>lead</b>");
  await button(dialog, "Copy report").click();
  await expect(dialog).toContainText("Report copied");
  const text = await clipboard(page);
  const version = await page.evaluate(() => window.netsplit.version);
  for (const part of ["<b>lead</b>", `Step: ${end.step},`, `Digest: ${end.digest}`, `netsplit ${version}`]) expect(text).toContain(part);
  expect(await downloaded(page, () => button(dialog, "Save as file").click())).toEqual(["netsplit-report-raft-election.md", text]);
  await page.keyboard.press("Escape");
  await expect(button(page, "Share")).toBeFocused();

  await report("https://example.org/issues/new?labels=mistake");
  const asked = async () => Object.fromEntries(new URL(await dialog.getByRole("link").getAttribute("href")).searchParams);
  expect(await asked()).toEqual({ labels: "mistake", title: "raft-election: n3 & #4 <b>lead</b>", body: text });
  await expectAccessible(page, "dialog.addon");
  await words.fill("long ".repeat(2000));
  await expect(dialog).toContainText("too long to prefill");
  expect((await asked()).body).toMatch(/^Paste/);

  await open(page, /#v1\.\S+/.exec(text)[0]);
  await expect.poll(() => act(page)).toEqual(end);
});

test("beside the editor, a tour's panel stays clear of the picture", async ({ page }) => {
  await open(page, "?tour=one-server-leaves&edit=1");
  await expect(page.locator(".editor")).toBeVisible();
  const overlap = async () => {
    const [panel, picture] = [await page.locator("aside.panel").boundingBox(), await page.locator(".viewport").boundingBox()];
    return panel.x + panel.width - picture.x;
  };
  await expect.poll(overlap).toBeLessThanOrEqual(1);
});

test("typing keeps the moves that are not recorded yet, until they are recorded or discarded", async ({ page }) => {
  const crashed = () => page.evaluate(() => window.netsplit.run().commands.map(({ node }) => node));
  const type = async (text) => {
    await field(page).press("ControlOrMeta+End");
    await page.keyboard.insertText(text);
    await expect(editor(page)).toContainText("Your moves are not recorded yet");
  };
  await edit(page);
  await act(page, 200_000, { do: "crash", node: "n2" });
  await type("\n# One");
  expect(await crashed()).toEqual(["n2"]);
  await button(editor(page), "discard them").click();
  await expect.poll(crashed).toEqual([]);
  await expect(editor(page)).not.toContainText("Your moves");

  // The step's own button is no move of the author's.
  await button(card(page), "Crash").click();
  await expect.poll(crashed).toEqual(["n1"]);
  await field(page).press("ControlOrMeta+End");
  await page.keyboard.insertText("!");
  await expect.poll(crashed).toEqual([]);

  await act(page, 500_000, { do: "crash", node: "n3" });
  await type("\n# Two");
  await button(editor(page), "Record").click();
  await expect(editor(page)).toContainText("Recorded");
  expect(await tourFieldText(page)).toMatch(/# Two[^]*"n3"/);
});

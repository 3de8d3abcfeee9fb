// The page makes an animated SVG, and opens one wherever it opens a scenario.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { ROOT } from "../packages/netsplit/contents.mjs";
import { use } from "./controls.mjs";
import { button } from "./embed-helpers.mjs";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";

const STORY = "raft: Lima, Quito, Bogotá\nelect Quito: Quito [leads].\n";
const TIMED = 'lab = "paxos"\nnames = { n1 = "Lima" }\nat = "100ms"\nuntil = "300ms"\n';

const animate = (input) => execFileSync(process.execPath, [join(ROOT, "packages/netsplit/cli.mjs"), "render", "-", "--animate"], { input, encoding: "utf8" });
const expectStory = (page) => expect.poll(() => page.evaluate(() => netsplit.getTour()?.text)).toBe(STORY);
const asFile = (name, text) => ({ name, mimeType: "image/svg+xml", buffer: Buffer.from(text) });

async function drop(page, target, files) {
  const dataTransfer = await page.evaluateHandle((files) => {
    const transfer = new DataTransfer();
    for (const [name, text] of Object.entries(files)) transfer.items.add(new File([text], name));
    return transfer;
  }, files);
  await target.dispatchEvent("drop", { dataTransfer });
}

let svg;
test.beforeAll(() => (svg = animate(STORY)));

test("Share, an address and a talk open an animation as its scenario", async ({ page }) => {
  await open(page, "?lab=paxos&paused=1");
  await use(page, "Share");
  await page.getByLabel("Open a saved run or a scenario").setInputFiles(asFile("a.netsplit.svg", svg));
  await expectStory(page);

  await page.route("**/stories/a.netsplit.svg", (route) => route.fulfill({ body: svg }));
  for (const address of ["?tour=stories/a.netsplit.svg", "?present=1&talk=stories/a.netsplit.svg"]) {
    await open(page, address);
    await expect.poll(() => page.evaluate(() => netsplit.getTour()?.text.trim()), address).toBe(STORY.trim());
  }
});

test("an animation or a scenario that is dropped on the home page plays", async ({ page }) => {
  for (const files of [{ "a.netsplit.svg": svg }, { "a.netsplit": STORY }]) {
    await open(page, "?paused=1");
    await drop(page, page.locator("h1"), files);
    await expectStory(page);
    await expect(page.locator(".scenario-controls")).toBeVisible();
  }
});

test("a file that cannot be opened gets a message, and leaves the run as it is", async ({ page }) => {
  await open(page, "?lab=paxos&paused=1");
  const drops = [
    [{ "cut.netsplit.svg": svg.slice(0, svg.indexOf("</netsplit>") - 20) }, /cut\.netsplit\.svg: .*damaged/],
    [{ "logo.svg": '<svg xmlns="http://www.w3.org/2000/svg"/>' }, /logo\.svg: .*--animate/],
    [{ "new.netsplit.svg": svg.replace(/"format": ?1/, '"format":2') }, /new\.netsplit\.svg: .*newer/],
    [{ "a.svg": svg, "b.svg": svg }, /one file at a time/],
  ];
  for (const [files, message] of drops) {
    await drop(page, page.locator(".stage"), files);
    await expect(page.locator(".problem")).toContainText(message);
  }
  expect(await page.evaluate(() => netsplit.getState().lab)).toBe("paxos");
});

test("the animation of a TOML fence opens as its figure", async ({ page }) => {
  const body = animate(TIMED);
  await open(page, "?lab=raft-election&paused=1");
  await drop(page, page.locator(".stage"), { "a.netsplit.svg": body });
  await expect(page).toHaveURL(/until=300ms.*lab=paxos/);
  await expect(page.locator(".node").first()).toHaveAccessibleName(/Lima/);

  await page.route("**/stories/a.netsplit.svg", (route) => route.fulfill({ body }));
  await page.goto("?tour=stories/a.netsplit.svg&theme=dark");
  await expect(page).toHaveURL(/lab=paxos.*theme=dark/);
});

test("Make your own takes a dropped animation, and saves the same bytes with their line of Markdown", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page, "?lab=raft-election&make=1");
  const editor = page.getByRole("textbox", { name: "Scenario" });
  await drop(page, editor, { "logo.svg": "<svg/>" });
  await expect(page.locator(".make [role=status]")).toContainText("logo.svg: ");
  await drop(page, editor, { "a.netsplit.svg": svg });
  await expectStory(page);
  await expect(editor).not.toContainText("<svg");

  await expect(page.locator(".make-buttons button").first()).toHaveText("Animated SVG");
  await button(page, "Animated SVG").click();
  await page.getByLabel("Name it").fill("my (first) story.svg");
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, /^Save$/).click()]);
  expect(readFileSync(await download.path(), "utf8") === svg).toBe(true);
  expect(download.suggestedFilename()).toBe("my-first-story.netsplit.svg");
  await button(page, "Copy the line").click();
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe("![Quito \\[leads\\].](./my-first-story.netsplit.svg)");
  await expectAccessible(page);
});

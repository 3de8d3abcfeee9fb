// Find a bug: a worker finds the run that the command line finds, and it opens just before its violation.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { use } from "./controls.mjs";
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";
import { letThrough } from "./routes.mjs";
import { PER_LAB, selectedLabs } from "./selection.mjs";
import { filesOf } from "./systems.mjs";

const cli = (...args) => JSON.parse(spawnSync(process.env.NETSPLIT_CLI, [...args, "--json"], { encoding: "utf8" }).stdout.split("\n")[0]);
const button = (within, name) => within.getByRole("button", { name, exact: true });

async function search(page, query) {
  await open(page, `?${query}&paused=1`);
  await use(page, "Find a bug", (button) => button.press("Enter"));
  return page.getByRole("dialog", { name: "Find a bug" });
}

for (const [lab, variant] of [
  ["raft-election", "majority-of-reachable"],
  ["paxos", "ignores-accepted-value"],
  ["distributed-lock", "no-fencing"],
  ["raft-log", "commits-old-terms"],
  ["raft-log", "overlapping-changes"],
  ["raft-log", "change-before-own-term"],
  ["raft-log", "lease-reads-with-drift"],
]) {
  test(`${lab}, ${variant}: found, shrunk and opened by keyboard`, async ({ page }) => {
    test.setTimeout(300_000);
    const wanted = cli("explore", lab, "--variant", variant, "--guided");
    const dialog = await search(page, `lab=${lab}&variant=${variant}`);
    await expect(button(dialog, "Open this run")).toBeFocused({ timeout: 180_000 });
    await expect(dialog.getByRole("status")).toContainText(wanted.reason);
    await expectAccessible(page, "dialog");
    await page.keyboard.press("Enter");
    await expect(dialog).toHaveCount(0);
    const state = () => page.evaluate(() => netsplit.getState());
    const paused = await state();
    expect(paused).toMatchObject({ seed: wanted.seed, step: wanted.step - 1, playing: false });
    expect(paused.verdicts.map(({ status }) => status)).not.toContain("violated");
    const named = new RegExp(wanted.reason.replace(/[.*+?^${}()|[\]\\]/g, "\\$&").replace(/\b([a-z]\d+|db)\b/g, "[\\w ’]+"));
    await expect(page.getByRole("region", { name: "Why it broke" })).toContainText(named);
    await expect(page.locator("[data-source|=violation] h1")).toContainText(/is about to (be violated|happen)$/);
    await expect(page.locator(".st-story .violation")).toBeAttached();
    // The link goes on to the violation.
    const link = await page.evaluate(() => netsplit.shareUrl());
    await page.goto("about:blank");
    await open(page, new URL(link).hash);
    await expect(page.locator("[data-source|=violation]")).toContainText(named);
    expect((await state()).digest).toBe(cli("replay", wanted.run).digest);
  });
}

test("the next search keeps the user's settings, and not those of the hit that is open", async ({ page }) => {
  const dialog = await search(page, "lab=raft-election&variant=fixed-timeout&set.heartbeat-ms=40");
  await expect(dialog.getByRole("status")).toContainText("Settings changed: nodes=3", { timeout: 60_000 });
  await button(dialog, "Open this run").click();
  await expect(dialog).toHaveCount(0);
  await use(page, "Find a bug");
  await dialog.getByRole("combobox").selectOption("correct");
  await expect(dialog.getByRole("status")).toContainText("settings: heartbeat-ms=40.");
});

for (const [lab, variant] of [
  ["quorum", "wall-clock-versions"],
  ["global-transaction-clock", "skips-gaps"],
]) {
  test(`${lab}: a search after Watch it break finds the bug`, async ({ page }) => {
    test.setTimeout(300_000);
    await open(page, `?lab=${lab}&variant=${variant}&paused=1`);
    await button(page, "Watch it break").click();
    await expect(page.locator("[data-source|=violation]")).toBeVisible();
    await use(page, "Find a bug");
    const dialog = page.getByRole("dialog", { name: "Find a bug" });
    await expect(button(dialog, "Open this run")).toBeVisible({ timeout: 180_000 });
    await expect(dialog.getByRole("status")).toContainText("violated:");
  });
}

test("no search inherits the settings of a recording or a tour, and the next run's settings count again", PER_LAB, async ({ page, context }) => {
  test.slow();
  // Workers that stay silent leave the dialog at its first status, which names the settings.
  await context.route(/search-worker/, (route) => route.fulfill({ contentType: "text/javascript", body: "" }));
  await open(page, "?lab=raft-election&paused=1");
  const dialog = page.getByRole("dialog", { name: "Find a bug" });
  const settingsOfSearch = async () => {
    await use(page, "Find a bug");
    await expect(dialog.getByRole("status")).toContainText("Searching");
    const settings = await dialog.getByRole("status").locator("small").allTextContents();
    await page.keyboard.press("Escape");
    await expect(dialog).toHaveCount(0);
    return settings.join("");
  };
  for (const system of selectedLabs) {
    const recordings = filesOf(system, "bugs", ".json").map((file) => JSON.parse(readFileSync(file, "utf8")));
    const recording = recordings.find(({ set = {} }) => Object.keys(set).length > 0);
    if (!recording) continue;
    await page.evaluate(({ lab, variant }) => netsplit.load({ format: 9, lab, variant }), recording);
    // Some variants have broken by their opening moment, and the violation then replaces the button.
    await settled(page);
    if (await page.locator("[data-source=violation]").count()) continue;
    await page.locator(".demonstrate").dispatchEvent("click");
    await page.waitForFunction(() => Object.keys(netsplit.run().set).length > 0);
    await page.evaluate(() => netsplit.pause());
    expect(await settingsOfSearch(), system.id).toBe("");
  }
  await page.evaluate(() => netsplit.loadTour('format = 2\nid = "a"\ntitle = "A"\nsummary = "A."\nlab = "raft-election"\nset = { nodes = 3 }\n[[step]]\nwords = "A."\n'));
  expect(await settingsOfSearch(), "in a tour").toBe("");
  await page.evaluate(() => netsplit.load({ lab: "raft-election", set: { nodes: 3 } }));
  expect(await settingsOfSearch()).toContain("nodes=3");
});

test("a search that finds nothing counts, stops, goes on, and leaves the run alone", async ({ page }) => {
  const dialog = await search(page, "lab=paxos");
  await dialog.getByRole("combobox").selectOption("correct");
  const before = await page.evaluate(() => netsplit.shareUrl());
  await expect(dialog.locator("dd").first()).toHaveText(/\d\d/);
  await button(dialog, "Stop").click();
  await expect.poll(() => page.workers().length).toBe(0);
  await button(dialog, "Keep searching").click();
  await expect(dialog.locator("dd").first()).toHaveText(/\d\d/);
  expect(page.workers()).toHaveLength(1);
  await page.keyboard.press("Escape");
  await expect.poll(() => page.workers().length).toBe(0);
  expect(await page.evaluate(() => netsplit.shareUrl())).toBe(before);
});

test("a search starts with the lab's first bug, and one of the correct variant ends with a result", async ({ page }) => {
  test.setTimeout(300_000);
  const dialog = await search(page, "lab=paxos");
  await expect(dialog.getByRole("combobox")).toHaveValue("forgets-promise");
  await dialog.getByRole("combobox").selectOption("correct");
  await expect(dialog.getByRole("status")).toContainText(/^No bug found. This variant passed every check in [\d,]+ runs/, { timeout: 240_000 });
  await expect.poll(() => page.workers().length).toBe(0);
  await button(dialog, "Done").click();
  await expect(dialog).toHaveCount(0);
});

test("a worker that does not come is said, and can be tried again", async ({ page, context, complaints }) => {
  complaints.allow(/Failed to load/);
  await context.route(/search-worker/, (route) => route.fulfill({ status: 404, body: "gone" }));
  const dialog = await search(page, "lab=paxos&variant=reuses-ballot");
  await expect(dialog.getByRole("status")).toContainText("The search failed");
  await letThrough(context, /search-worker/);
  await button(dialog, "Try again").click();
  await expect(button(dialog, "Open this run")).toBeVisible();
});

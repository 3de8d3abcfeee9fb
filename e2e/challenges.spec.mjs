// Challenges in the page: the card, solving with the mouse, replays, embeds, and progress. The catalog's native tests
// play every challenge.
import { readFileSync } from "node:fs";
import { openTab } from "./controls.mjs";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";
import { nodeButton } from "./stage.mjs";

const card = (page) => page.getByRole("region", { name: "Challenge", exact: true });
const button = (page, name) => page.getByRole("button", { name, exact: true });
const state = (page) => page.evaluate(() => window.netsplit.getState());
const seek = (page, us) => page.evaluate((us) => window.netsplit.seek(us), us);
const stored = (page) => page.evaluate(() => localStorage.getItem("netsplit.challenges"));

async function crash(page, node) {
  await nodeButton(page, node).click();
  await button(page, "Crash").click();
}

test("a break-it challenge shows its goal, budget and hints, and its solution is stored and shared", async ({ page, browser, baseURL }) => {
  await open(page, "?challenge=work-queue/lose-a-job");
  await expect(card(page)).toContainText("0 of 2 faults used");
  expect(await state(page)).toMatchObject({ lab: "work-queue", variant: "auto-ack", playing: false });
  await expect(card(page)).not.toContainText("only copy");
  await button(page, "Hint").click();
  await expect(card(page)).toContainText("only copy");
  await expectAccessible(page);

  await crash(page, "c1");
  await crash(page, "c3");
  await expect(card(page)).toContainText("Solved with 2 faults. Par is 1.");
  await expect(card(page)).toContainText("Lesson: Acknowledge after the work");
  expect(await stored(page)).toBe("work-queue/lose-a-job");
  await expectAccessible(page);

  const link = await card(page).getByRole("link").getAttribute("href");
  const other = await browser.newPage({ baseURL });
  await open(other, link.slice(link.indexOf("?")));
  await expect(card(other)).toContainText("This solution takes 2 faults.");
  expect((await state(other)).state_hash).toBe((await state(page)).state_hash);
  expect(await stored(other)).toBeNull();
  await other.close();

  await button(page, "Replay with the fix").click();
  await expect(card(page)).toContainText("The same moves, with the fix in place.");
  expect((await state(page)).variant).toBe("correct");

  await button(page, "Next challenge").click();
  await expect(card(page).getByRole("heading")).toHaveText("Lose a saved post");
  expect(page.url()).toContain("?challenge=single-leader/lose-a-post");
  await page.goBack();
  await expect(card(page).getByRole("heading")).toHaveText("Lose a job");
});

test("an attempt over budget does not count, and neither does watching the solution", async ({ page }) => {
  await open(page, "?challenge=work-queue/lose-a-job");
  for (const node of ["c1", "c2", "c3"]) await crash(page, node);
  await expect(card(page)).toContainText("Over budget: 3 faults used, and the limit is 2.");
  await button(page, "Show solution").click();
  await expect(card(page)).toContainText("This solution takes 1 fault.");
  expect(await stored(page)).toBeNull();
  await button(page, "Try it yourself").click();
  await expect(card(page)).toContainText("0 of 2 faults used");

  await button(page, "Leave the challenge").click();
  await expect(card(page)).toHaveCount(0);
  await openTab(page, "Checks");
  await page.getByRole("link", { name: /^Tune the lease/ }).click();
  await expect(card(page).getByRole("heading")).toHaveText("Tune the lease");
});

test("a move that misses gets a verdict, and can be rewound", async ({ page }) => {
  await open(page, "?challenge=two-phase-commit/block-everybody");
  const before = await state(page);
  await crash(page, "n2");
  await seek(page, 2_000_000);
  await expect(card(page)).toContainText(/Not solved yet.*transfer.*, but that is not the goal/);
  await button(page, "Rewind that move").click();
  await expect(card(page)).toContainText("0 of 1 fault used");
  expect(await state(page)).toMatchObject({ state_hash: before.state_hash, playing: false });
});

test("a keep-it-up challenge works in an embed", async ({ page }) => {
  await page.setViewportSize({ width: 700, height: 500 });
  await open(page, "?challenge=cache/cold-start&embed=1");
  await button(page, "Start the outage").click();
  await seek(page, 6_000_000);
  await expect(card(page)).toContainText("A goal was missed.");
  await expect(card(page).getByRole("listitem").filter({ hasText: "Missed:" })).toHaveCount(2);

  await page.getByRole("switch", { name: "Single-flight" }).check();
  await expect(card(page)).toContainText("1 of 1 setting changed");
  await button(page, "Start the outage").click();
  await seek(page, 5_900_000);
  await button(page, "Play the run").click();
  await expect(card(page)).toContainText("Solved at par, with 1 setting.");
  expect(await state(page)).toMatchObject({ time_us: 6_000_000, playing: false });
  await expect(button(page, "Next challenge")).toHaveCount(0);
});

test("an unknown challenge is reported with the closest id", async ({ page }) => {
  await open(page, "?challenge=race/end-at-too");
  await expect(page.getByRole("alert")).toContainText('unknown challenge "race/end-at-too"; expected one of race/end-at-two');
});

test("progress shows on the pages of paths and challenges, and an import adds to it or changes nothing", async ({ page }) => {
  await open(page, "?tour=three-of-five");
  await page.evaluate(() => {
    localStorage.setItem("netsplit.challenges", "quorum/two-replicas-down");
    window.netsplit.goToStep(window.netsplit.getTour().steps.length - 1);
  });
  await button(page, "Finish").click();
  await open(page, "?paused=1");
  await page.getByRole("link", { name: "Learning paths", exact: true }).click();
  await expect(page.locator(".paths h2", { hasText: "Dynamo-style databases" })).toContainText(/2 of \d+/);
  await page.getByRole("link", { name: "Challenges", exact: true }).click();
  const progress = page.getByRole("group", { name: "Progress" });
  await expect(progress).toBeInViewport();
  await expect(progress).toContainText(/solved 1 of \d+ challenges and finished 1 of \d+ tours/);
  await expect(page.getByRole("link", { name: /^Pick R and W.*solved$/ })).toBeVisible();
  await expectAccessible(page);

  const downloading = page.waitForEvent("download");
  await button(page, "Export progress").click();
  const exported = JSON.parse(readFileSync(await (await downloading).path(), "utf8"));
  expect(exported).toMatchObject({ challenges: ["quorum/two-replicas-down"], tours: ["three-of-five"] });

  const choose = (buffer) => page.getByLabel("Import progress").setInputFiles({ name: "mine.json", mimeType: "application/json", buffer });
  const text = JSON.stringify({ ...exported, challenges: ["race/end-at-two"] }, null, 2);
  await choose(Buffer.from(text.slice(0, -20)));
  await expect(progress).toContainText(/mine\.json: it is not JSON: .* line \d+ .*Your progress is unchanged\./);
  expect(await stored(page)).toBe("quorum/two-replicas-down");
  // As Notepad saves it: UTF-16 with a byte order mark, and CRLF.
  await choose(Buffer.from(`\ufeff${text.replaceAll("\n", "\r\n")}`, "utf16le"));
  await expect(progress).toContainText("solved 2 of");
  expect(await stored(page)).toBe("quorum/two-replicas-down race/end-at-two");

  await page.getByRole("link", { name: /^Lose a job/ }).click();
  await expect(card(page).getByRole("heading")).toHaveText("Lose a job");
});

// The code lens in the page. What its index says of each event is in code-index.spec.mjs.
import { openLens } from "./controls.mjs";
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";
import { PER_LAB, selectedLabs } from "./selection.mjs";
import { indexed } from "./systems.mjs";

const RAFT = "?lab=raft-log&variant=correct&paused=1&t=300ms";
const lens = (page) => page.getByRole("region", { name: "Code", exact: true });
const lit = (within, hasText) => within.locator("mark", { hasText }).first();

test("the source comes when the lens opens, and a rule of the story is one click from its lines", async ({ page }) => {
  const asked = [];
  page.on("request", (request) => asked.push(...(request.url().match(/\/(source|code)-/g) ?? [])));
  await open(page, `${RAFT}&lens=story`);
  expect(asked).toEqual([]);
  await page.getByRole("log").getByRole("button", { name: /leads term 1: with/ }).click();
  await openLens(page, "Code");
  await expect(lens(page)).toContainText("it has a majority");
  await expect(lit(lens(page), "Msg::RequestVoteReply")).toBeInViewport();
  await expect(lit(lens(page), "fn on_request_vote_reply")).toBeVisible();
  await expect(lens(page), "the rule on the way to the note").toContainText("if elected(votes)");
  await expect(lit(lens(page), "Note::Proposed")).not.toBeInViewport();
  for (const [name, line] of [["proposed", "Note::Proposed"], ["became leader", "Note::BecameLeader"]]) {
    await lens(page).getByRole("button", { name }).click();
    await expect(lit(lens(page), line)).toBeInViewport();
  }
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    await expectAccessible(page, ".lens-code");
  }

  const [enlarge, large] = [lens(page).getByRole("button", { name: "Enlarge" }), page.getByRole("dialog", { name: "Code" })];
  await enlarge.press("Enter");
  await expect(lit(large, "Msg::RequestVoteReply")).toBeInViewport();
  await large.getByRole("combobox", { name: "File" }).selectOption("raft/kv.rs");
  await expect(large).toContainText("pub struct Kv");
  await expectAccessible(page, "dialog.code-large");
  await page.keyboard.press("Escape");
  await expect(enlarge).toBeFocused();
});

test("it follows the picked node, through a crash and a restart", async ({ page }) => {
  await open(page, `${RAFT}&lens=code`);
  const apply = (command) => page.evaluate((command) => window.netsplit.apply(command), command);
  await apply({ do: "request", node: "c1", op: { put: ["x", 1] } });
  await apply({ do: "request", node: "n1", op: "time-out" });
  await expect(lit(lens(page), "Op::TimeOut =>")).toBeVisible();
  await apply({ do: "crash", node: "c1" });
  await page.getByRole("button", { name: /^c1, / }).click();
  await expect(lens(page)).toContainText(/Following Alice.*on_requestraft\/client\.rs/);
  await apply({ do: "restart", node: "c1" });
  await expect(lit(lens(page), "fn boot")).toBeVisible();
});

test("a bug branch is folded away, except under its own variant or on request", async ({ page }) => {
  await open(page, "?lab=paxos&paused=1&lens=code");
  await page.evaluate(() => window.netsplit.apply({ do: "request", node: "p1", op: { propose: 7 } }));
  const source = lens(page).getByRole("group", { name: "Source" });
  await expect(source).toContainText("fn prepare");
  await expect(source).not.toContainText("bug!");
  await lens(page).getByRole("checkbox", { name: "Show all bug branches" }).press("Space");
  await expect(source).toContainText("Bug, not active: reuses a ballot");
  await expect(source).toContainText("if bug!(fx, reuses_ballot)");
  await expect(lit(source, "bug!")).toHaveCount(0);

  await open(page, "?lab=paxos&variant=reuses-ballot&paused=1&t=1ms&lens=code");
  await expect(lit(source, "if bug!(fx, reuses_ballot)")).toBeInViewport();
  await expect(source).toContainText("Active bug: reuses a ballot");
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    await expectAccessible(page, ".lens-code");
  }
  const lastStep = lens(page).getByRole("button", { name: "Last step" });
  await lastStep.press("Enter");
  await expect(lastStep).toHaveAttribute("aria-pressed", "true");
  await expect(lastStep).toBeFocused();
  await expect(lit(source, "fn boot")).toBeVisible();
});

test("the circuit breaker lab shows the breaker, passes over its workload, and has room for each line", async ({ page }) => {
  await page.setViewportSize({ width: 1440, height: 900 });
  await open(page, "?lab=circuit-breaker&paused=1&t=1s&lens=code");
  const source = lens(page).getByRole("group", { name: "Source" });
  for (let step = 0; step < 12; step += 1) {
    await page.evaluate(() => window.netsplit.step());
    await settled(page);
    await expect(source.getByText("algorithms/traffic/breaker.rs").first()).toBeInViewport();
    await expect(source).not.toContainText("workload.rs");
  }
  const wrapped = await source.locator(".code-line").evaluateAll((rows) => rows.filter((row) => row.offsetHeight > 20).map((row) => row.textContent));
  expect(wrapped.filter((text) => text.length <= 116), "120 columns, less the margin of a method").toEqual([]);
});

test("every lab shows its last handler", PER_LAB, async ({ page }) => {
  test.slow();
  await open(page, RAFT);
  for (const { id: lab } of selectedLabs) {
    // It shows its script or its system instead.
    if (!indexed.some(({ id }) => id === lab)) continue;
    await page.evaluate((lab) => window.netsplit.load({ format: 9, lab }).then(() => (window.netsplit.pause(), window.netsplit.seek(300_000))), lab);
    await expect(async () => {
      await openLens(page, "Code", (button) => button.dispatchEvent("click"));
      await expect(lit(page.locator(`[data-source="${lab}"]`))).toBeVisible({ timeout: 2_000 });
    }, lab).toPass();
  }
});

test("on a phone, a script or a source that did not come can be tried again", async ({ page, complaints }) => {
  complaints.allow(/Failed to load/);
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, RAFT);
  const failed = new Set();
  await page.route(/\/(code-\w+\.(js|css)|source-.*)$/, (route, request) => (failed.has(request.url()) ? route.continue() : (failed.add(request.url()), route.abort())));
  await openLens(page, "Code");
  await page.waitForFunction(() => performance.getEntriesByType("resource").some(({ name }) => /code-\w+\.css/.test(name)));
  await page.getByRole("alert").getByRole("button", { name: "Try again" }).click();
  await expect(lens(page).getByRole("alert")).toHaveText("The source could not be loaded: the server cannot be reached.");
  await lens(page).getByRole("button", { name: "Try again" }).click();
  await expect(lit(lens(page))).toBeInViewport();
  const source = lens(page).getByRole("group", { name: "Source" });
  await expect(source).toBeFocused();
  await expect(source).toHaveCSS("overflow-y", "auto");
  await expect.poll(() => source.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
});

// Explaining a violation, dropping a message of its cone, and the differences between two runs side by side.
import { use } from "./controls.mjs";
import { expect, expectAccessible, open, openWithClock, runUntil, settled, test } from "./fixtures.mjs";

const state = (page) => page.evaluate(() => window.netsplit.getState());
const story = (page) => page.getByRole("region", { name: "Why it broke" });
const differences = (page) => page.getByRole("region", { name: "Differences" });
const stages = (page) => ["Stage", "Second stage"].map((name) => page.getByRole("region", { name, exact: true }));
const explain = (page) =>
  page.evaluate(async () => {
    await window.netsplit.load(await (await fetch("bugs/raft-election/forgets-vote.json")).json());
    return window.netsplit.explain();
  });

/** The middle of the mark of a sentence in the diagram. */
async function markOf(page, told, words) {
  const number = told.story.findIndex(({ text }) => text.startsWith(words)) + 1;
  const mark = page.locator(".st-story").getByText(String(number), { exact: true });
  await expect(mark).toBeVisible();
  await settled(page);
  const { x, y, width, height } = await mark.boundingBox();
  return [x + width / 2, y + height / 2];
}

test("explain() pauses before the violation, and an arrow of its cone opens the run without that message", async ({ page }) => {
  await open(page, "?paused=1");
  await expect(page.evaluate(() => window.netsplit.explain())).rejects.toThrow("no violation so far");
  const told = await explain(page);
  expect(await state(page)).toMatchObject({ step: told.step - 1, playing: false });
  await expect(story(page).getByRole("listitem")).toContainText([...told.story.map(({ text }) => text), told.reason]);
  await expect(page.locator("[data-source|=violation]")).toContainText(told.reason);
  await expect(page.locator("[data-shows=PastArrow]")).toHaveAttribute("d", /^M/);
  await expect(page.locator(".st-story .violation")).toBeInViewport();
  await expectAccessible(page);

  const [from, to] = [await markOf(page, told, "n5 starts an election"), await markOf(page, told, "n1 votes for n5")];
  const spot = from.map((start, axis) => start + (to[axis] - start) * 0.87);
  await page.mouse.move(...spot);
  await expect(page.getByText("What if this message had been dropped?")).toBeVisible();
  await page.mouse.click(...spot);
  const [first, second] = stages(page);
  await expect(second.locator(".side.is-violated")).toContainText(told.name);
  await expect(first.locator(".side.is-violated")).toHaveCount(0);
  await expect(differences(page).getByRole("row", { name: told.name }).getByRole("cell")).toHaveText(["holds", "violated"]);
  await expect(differences(page).getByRole("row", { name: /^voted/ }).getByRole("cell")).toHaveText(["none", "n5"]);
  for (const stage of [first, second]) await expect(stage.locator(".glow.differs")).toHaveCount(1);
  await expectAccessible(page);

  const { commands } = await page.evaluate(() => window.netsplit.run());
  const drop = commands.findLast(({ act }) => act === "drop");
  expect(drop.id).toMatch(/^n5>n1#/);
  for (const way of [differences(page).getByRole("button", { name: /^First divergence/ }), page.locator(".divergence-mark path")]) {
    await page.evaluate(() => window.netsplit.seek(0));
    await expect(page.locator(".glow.differs")).toHaveCount(0);
    await way.click();
    await expect.poll(async () => (await state(page)).time_us).toBe(drop.at_us);
  }
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(second).toHaveCount(0);
  await expect(page.locator(".glow.differs, .divergence-mark")).toHaveCount(0);
});

test("on a phone, by keyboard", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, "?lab=raft-election&variant=forgets-vote&paused=1");
  await page.getByRole("button", { name: "Watch it break" }).click();
  await use(page, "Explain", (button) => button.press("Enter"));
  await expect(story(page).getByRole("heading")).toBeFocused();
  await expectAccessible(page);
  await page.getByRole("button", { name: "Close the explanation" }).press("Enter");
  await expect(page.locator("#caption")).toBeFocused();
  await use(page, "Explain", (button) => button.press("Enter"));
  await expect(story(page).getByRole("heading")).toBeFocused();
  await story(page).getByRole("button", { name: /^What if n5/ }).last().press("Enter");
  await expect(differences(page).getByRole("heading")).toBeFocused();
  await expect(differences(page).getByRole("button", { name: /^First divergence/ })).toBeVisible();
});

test("an explanation ends with its violation, and D drops what an event received", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  await explain(page);
  await expect(story(page)).toBeVisible();
  await page.evaluate(() => window.netsplit.apply({ do: "crash", node: "n1" }));
  await expect(story(page)).toHaveCount(0);
  await page.mouse.move(...(await markOf(page, await explain(page), "n1 votes for n5")));
  await page.getByRole("application").press("d");
  await expect(differences(page)).toContainText("First divergence");
});

test("the divergence of two variants turns up while they play", async ({ page }) => {
  await openWithClock(page, "?lab=raft-election&seed=7&compare=fixed-timeout&paused=1&t=0s&speed=1&lens=story");
  await runUntil(page, differences(page).getByText("No divergence found so far"));
  await page.evaluate(() => window.netsplit.play());
  await runUntil(page, differences(page).getByRole("button", { name: /^First divergence at 0\.1/ }));
  await expect(page.locator(".glow.differs").first()).toBeVisible();
});

// The first ten seconds, and the moment after something broke: the card says what has just happened, and what broke says why.
import { expect, expectAccessible, open, openWithClock, runUntil, settled, test } from "./fixtures.mjs";

const state = (page) => page.evaluate(() => window.netsplit.getState());
const seek = (page, time_us) => page.evaluate((time_us) => window.netsplit.seek(time_us), time_us);
const card = (page) => page.locator(".caption");
const done = (page) => page.getByRole("list", { name: "Done" }).getByRole("listitem");
const causesOf = async (page) => {
  await page.getByRole("region", { name: "Caption" }).getByRole("button", { name: "Causes" }).click();
  return page.getByRole("list", { name: "How it came about" }).getByRole("button");
};
const leaders = async (page) => (await state(page)).nodes.filter((node) => node.role === "leader").map((node) => node.id);

test("at home one click splits the cluster, and within ten seconds the page says that two lead", async ({ page }) => {
  await openWithClock(page, "?paused=1");
  await page.evaluate(() => window.netsplit.play());
  const cut = page.getByRole("button", { name: "Partition" });
  await runUntil(page, cut);
  await expect(cut).toBeEnabled();
  await cut.click();
  await expect(card(page).getByRole("heading")).toHaveText(/^n\d reaches only n\d\.$/);
  await runUntil(page, card(page).getByRole("heading", { name: "Two leaders.", exact: true }), { most: 10_000 });
  const [one, other] = await leaders(page);
  const said = await card(page).getByRole("paragraph").textContent();
  expect(said).toContain(`${one} leads term`);
  expect(said).toContain(`${other} leads term`);
  await expect(done(page)).toHaveText(["These servers elect one leader. Can you get two?", /is cut off/]);
  // Axe needs timers, and a page that stands still.
  await page.evaluate(() => window.netsplit.pause());
  await page.clock.resume();
  await expectAccessible(page);
});

test("the card goes on by its buttons, and back with the run", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1&t=300ms");
  const title = card(page).getByRole("heading");
  await page.getByRole("button", { name: "Partition" }).click();
  await expect(title).toHaveText("n3 reaches only n2.");
  await seek(page, 1_000_000);
  await expect(title).toHaveText("Two leaders.");
  // By keyboard as well.
  await card(page).getByRole("button", { name: "Heal" }).focus();
  await page.keyboard.press("Enter");
  await seek(page, 1_500_000);
  await expect(title).toHaveText("One leader again.");
  await expect(done(page)).toHaveCount(3);
  await seek(page, 300_000);
  await expect(done(page)).toHaveCount(1);
  await seek(page, 290_000);
  await expect(title).toHaveText("These servers elect one leader. Can you get two?");
  await expect(done(page)).toHaveCount(0);
  await seek(page, 1_500_000);
  await card(page).getByRole("button", { name: "Take the tour" }).click();
  await expect(page.getByRole("heading", { name: "Cut the leader off" })).toBeVisible();
});

test("an embedded lab shows callouts, and no later step of the guide", async ({ page }) => {
  await open(page, "?lab=raft-election&embed=1&paused=1&t=300ms");
  await page.getByRole("button", { name: "Partition" }).click();
  await seek(page, 1_000_000);
  await expect(card(page).getByRole("heading")).toHaveText("n3 still thinks it is the leader.");
  await expect(card(page).getByRole("button")).toHaveCount(0);
});

test("an embedded lab has a button for what it invites to", async ({ page }) => {
  await open(page, "?lab=circuit-breaker&embed=1&paused=1");
  await card(page).getByRole("button").first().click();
  expect(await page.evaluate(() => window.netsplit.run().commands)).toMatchObject([{ do: "request", node: "n2" }]);
});

test("a card that asks for a weaker store goes on when the store shows the anomalies that it allows", async ({ page }) => {
  await open(page, "?lab=consistency-models&paused=1");
  await card(page).getByRole("button", { name: "Cut a link and ask" }).click();
  await seek(page, 10_000_000);
  const verdicts = await page.evaluate(() => window.netsplit.getState().verdicts);
  expect(verdicts.filter((verdict) => verdict.status === "violated")).toEqual([]);
  expect(verdicts.filter((verdict) => verdict.suspended && verdict.reason).length).toBeGreaterThan(0);
  await expect(card(page).getByRole("button", { name: "Heal the link" })).toBeVisible();
});

for (const [name, viewport] of Object.entries({ desk: { width: 1280, height: 800 }, phone: { width: 390, height: 844 }, tablet: { width: 1024, height: 768 } })) {
  test(`no card covers a node: ${name}`, async ({ page }) => {
    await page.setViewportSize(viewport);
    const clear = async () => {
      await settled(page);
      return page.evaluate(() => {
        const boxes = (selector) => [...document.querySelectorAll(selector)].map((part) => part.getBoundingClientRect()).filter((box) => box.width > 0);
        const nodes = boxes(".stage .node .reach");
        const meets = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
        return boxes(".guide").every((card) => nodes.every((node) => !meets(card, node)));
      });
    };
    await open(page, "?lab=raft-election&paused=1&t=300ms");
    expect(await clear()).toBe(true);
    await page.getByRole("button", { name: "Partition" }).click();
    await seek(page, 1_000_000);
    await expect(card(page).getByRole("heading")).toHaveText("Two leaders.");
    expect(await clear()).toBe(true);
    await open(page, "?lab=raft-election&variant=forgets-vote&paused=1");
    await page.getByRole("button", { name: "Watch it break" }).click();
    await expect(page.getByRole("button", { name: "Same run, correct variant" })).toBeVisible();
    expect(await clear()).toBe(true);
    await expect(await causesOf(page)).toHaveCount(4);
  });
}

test("at 200 % zoom, what broke stays above the play buttons", async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 400 });
  await open(page, "?lab=raft-election&variant=forgets-vote&paused=1");
  await page.getByRole("button", { name: "Watch it break" }).click();
  await expect(page.getByRole("button", { name: "Same run, correct variant" })).toBeVisible();
  const [broken, buttons] = [await page.locator(".caption").boundingBox(), await page.locator(".transport").boundingBox()];
  expect(broken.y + broken.height).toBeLessThanOrEqual(buttons.y);
});

test("what broke names its causes in order, marks who was part of it, and shows the same run done right", async ({ page }) => {
  await open(page, "?lab=raft-election&variant=forgets-vote&paused=1");
  await page.getByRole("button", { name: "Watch it break" }).click();
  const causes = await causesOf(page);
  await expect(causes).toHaveText([/n1 starts an election for term 1/, /n1 crashes/, /n1 restarts/, /n1 votes for n5/]);
  await expect(page.getByRole("region", { name: "Caption" }).getByText("The vote is kept in memory only: a server that restarts votes again in the same term.", { exact: true })).toBeVisible();
  await expect(page.getByRole("button", { name: /^n1, .*part of what broke$/ })).toBeVisible();
  // n5 is named as well, but did nothing wrong.
  await expect(page.getByRole("button", { name: /part of what broke$/ })).toHaveCount(1);
  await expectAccessible(page);
  // Each leads to its moment, and the others stay.
  const steps = [];
  for (const cause of await causes.all()) {
    await cause.focus();
    await page.keyboard.press("Enter");
    await expect(cause).toHaveAttribute("aria-current", "step");
    steps.push((await state(page)).step);
  }
  expect(steps).toEqual(steps.toSorted((a, b) => a - b));
  await page.keyboard.press("Escape");
  await expect(causes).toHaveCount(0);
  await expect(page.locator(".cause-marks circle")).toHaveCount(4);
  await page.getByRole("button", { name: "Same run, correct variant" }).click();
  const second = page.getByRole("region", { name: "Second stage" });
  await expect(second.getByRole("heading", { level: 1 })).toHaveText("Correct");
  await expect(second.getByRole("button", { name: /is violated/ })).toHaveCount(0);
});

test("Watch it break leaves while its recording plays", async ({ page }) => {
  await open(page, "?lab=work-queue&variant=auto-ack&paused=1");
  const watch = page.getByRole("button", { name: "Watch it break" });
  await page.evaluate(() => window.netsplit.on("step", () => window.netsplit.pause()));
  await watch.click();
  await expect(watch).toHaveCount(0);
  expect((await state(page)).verdicts.filter(({ status }) => status === "violated")).toEqual([]);
});

test("in a hall the causes are as large as what a tour says", async ({ page }) => {
  await page.setViewportSize({ width: 1920, height: 1080 });
  await open(page, "?lab=raft-election&variant=forgets-vote&paused=1&present=1");
  await page.getByRole("button", { name: "Watch it break" }).click();
  const cause = (await causesOf(page)).first();
  await expect(cause).toBeVisible();
  const size = (element) => parseFloat(getComputedStyle(element).fontSize) * (element.currentCSSZoom ?? 1);
  expect(await cause.evaluate(size)).toBeGreaterThan(23);
  await expect(cause).toBeInViewport({ ratio: 1 });
});

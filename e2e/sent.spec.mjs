// What others get to see of a run: a link that somebody sent, a page inside another one; and what a lab dares people to do.
import { use } from "./controls.mjs";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";

const state = (page) => page.evaluate(() => window.netsplit.getState());
const commands = (page) => page.evaluate(() => window.netsplit.run().commands);
const line = (page) => page.getByText(/^Somebody sent you this run/);

test("a link that somebody sent says what was done, and shows it", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1&t=280ms");
  await expect(line(page)).toHaveCount(0);
  await use(page, "Cut off n3");
  await page.evaluate(() => window.netsplit.seek(700_000));
  const { state_hash } = await state(page);
  const url = await page.evaluate(() => window.netsplit.shareUrl());
  await page.goto("about:blank");
  await page.clock.install({ time: 0 });
  await open(page, new URL(url).hash);
  await expect(line(page)).toHaveText("Somebody sent you this run: n3 was cut off at 0.28\u{a0}s.");
  expect(await state(page)).toMatchObject({ state_hash, playing: false });
  await expectAccessible(page);
  await page.clock.pauseAt(600_000);
  await page.getByRole("button", { name: "Watch" }).click();
  await expect(line(page)).toHaveCount(0);
  const now = await state(page);
  expect(now.playing).toBe(true);
  expect(now.time_us).toBeLessThan(280_000);
  expect((await commands(page)).length).toBe(1);
});

test("an embedded page has a small way out, which carries the run as it is", async ({ page, context }) => {
  await open(page, "?lab=raft-election&embed=1&paused=1&t=300ms");
  await page.evaluate(() => window.netsplit.apply({ do: "crash", node: "n2" }));
  const out = page.getByRole("link", { name: "Open in netsplit" });
  const opened = context.waitForEvent("page");
  await out.click();
  const whole = await opened;
  await whole.waitForFunction(() => globalThis.netsplit?.ready);
  await whole.evaluate(() => window.netsplit.ready);
  await expect(whole.getByRole("combobox", { name: "Lab" })).toBeVisible();
  await expect(line(whole)).toContainText("n2 crashed at 0.3\u{a0}s.");
  expect(await commands(whole)).toEqual(await commands(page));
  // The page itself has none: it is where that leads.
  await expect(whole.getByRole("link", { name: "Open in netsplit" })).toHaveCount(0);
});

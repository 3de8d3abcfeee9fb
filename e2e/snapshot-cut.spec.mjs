// The cut through the snapshot lab's diagram, by mouse and by keyboard.
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";

const sum = (page) => page.getByRole("group", { name: "Money at the cut" }).locator("p");
const handle = (page, name) => page.getByRole("slider", { name: `Cut at ${name}` });

test.beforeEach(async ({ page }) => {
  await open(page, "?lab=snapshot&paused=1&t=190ms");
  await expect(sum(page)).toHaveText(/consistent.*In flight \$20, Total \$300/);
  await settled(page);
});

test("a dragged cut shows money from the future, and leaves the run alone", async ({ page }) => {
  const box = await handle(page, "Alice").boundingBox();
  await handle(page, "Alice").hover();
  await page.mouse.down();
  await page.mouse.move(20, box.y, { steps: 3 });
  await page.mouse.up();
  await expect(sum(page)).toHaveText(/\$30 arrives from the future.*Total \$330/);
  await expect(page.locator(".caption")).toContainText("Your cut is inconsistent: $30 arrives from the future.");
  expect(await page.evaluate(() => window.netsplit.run().commands ?? [])).toEqual([]);
});

test("a key moves the cut past one transfer, and a snapshot replaces it", async ({ page }) => {
  await handle(page, "Bob").press("ArrowRight");
  await expect(sum(page)).toHaveText(/Bob \$150.*In flight \$0, Total \$300/);
  await expect(page.locator(".caption")).toContainText("Your cut is consistent.");
  await expectAccessible(page);
  await page.evaluate(() => window.netsplit.apply({ do: "request", node: "n1", op: "snapshot" }));
  await page.evaluate(() => window.netsplit.seek(400_000));
  await expect(sum(page)).toHaveText(/^Snapshot: consistent/);
});

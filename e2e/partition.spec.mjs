// Partitions on the stage: drawing one, moving a node across its border by mouse, touch and keyboard, and Raft's guide through one.
import { expect, expectAccessible, open, test } from "./fixtures.mjs";
import { dragFinger, dragMouse, nodeButton, nodeCenter } from "./stage.mjs";

const sides = (page) => page.evaluate(() => window.netsplit.getState().sides);
const advance = (page, us) => page.evaluate((us) => window.netsplit.seek(window.netsplit.getState().time_us + us), us);
const button = (page, name) => page.getByRole("button", { name, exact: true });
const SPLIT = [["n1", "n4", "n5", "c1"], ["n2", "n3", "c2"]];
const N1_MOVED = [["n1", "n2", "n3", "c2"], ["n4", "n5", "c1"]];

/** Opens the election with n3 as the leader, and draws a line down between n1 and n3. */
async function split(page, drag) {
  // Without the glide, nodes are at their places at once.
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page, "?lab=raft-election&t=300ms&paused=1");
  const [[left], [right], box] = [await nodeCenter(page, "n1"), await nodeCenter(page, "n3"), await page.locator(".layers").boundingBox()];
  await drag(page, [box.y + 3, box.y + box.height - 3].map((y) => [(left + right) / 2, y]));
  await expect.poll(() => sides(page)).toEqual(SPLIT);
}

async function dragAcrossAndUndo(page, drag) {
  await split(page, drag);
  const [home, target] = [await nodeCenter(page, "n1"), await nodeCenter(page, "n2")];
  await drag(page, [home, target]);
  await expect.poll(() => sides(page)).toEqual(N1_MOVED);
  const [[x, y], { width }] = [await nodeCenter(page, "n1"), await nodeButton(page, "n2").locator(".reach").boundingBox()];
  const neighbor = await nodeCenter(page, "n2");
  expect(Math.hypot(x - neighbor[0], y - neighbor[1]), "n1 stands clear of n2").toBeGreaterThan(width - 10);
  await expectAccessible(page);

  await button(page, "Undo").click();
  expect(await sides(page)).toEqual(SPLIT);
  await expect.poll(() => nodeCenter(page, "n1")).toEqual(home);
}

test("a node dragged across the border changes sides, and one undo takes that back", ({ page }) => dragAcrossAndUndo(page, dragMouse));

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true });

  test("a finger draws a partition and drags a node across it", ({ page }) => dragAcrossAndUndo(page, dragFinger));
});

test("a node changes sides by keyboard, and Heal all ends the partition", async ({ page }) => {
  await split(page, dragMouse);
  await expect(page.locator(".sides-text")).toContainText("Majority: 3 of 5 (n1, n4, n5, Alice). Minority: 2 of 5 (n2, n3, Bob).");
  await nodeButton(page, "n1").press("Enter");
  await button(page, "Change side").press("Enter");
  expect(await sides(page)).toEqual(N1_MOVED);
  await page.keyboard.press("Escape");
  await expect(page.getByRole("slider", { name: /Heartbeat/ })).toBeVisible();
  await expectAccessible(page);
  await button(page, "Heal all").click();
  expect(await sides(page)).toEqual([]);
  await expect(page.locator(".layer .sides > *")).toHaveCount(0);
});

test("the guide leads to one committed and one stuck write, which healing overwrites", async ({ page }) => {
  await open(page, "?lab=raft-election&t=300ms&paused=1");
  await button(page, "Partition").click();
  await advance(page, 300_000);
  await button(page, "Write to both").click();
  await advance(page, 700_000);
  await expect(nodeButton(page, "c1")).toHaveAccessibleName(/Committed, Write: x=9/);
  await expect(nodeButton(page, "c2")).toHaveAccessibleName(/Waiting, Write: x=7/);
  await expect(nodeButton(page, "n3")).toHaveAccessibleName(/x=7 has 2 acks, needs 3/);
  await button(page, "Heal").click();
  await advance(page, 150_000);
  await expect(nodeButton(page, "n3")).toHaveAccessibleName(/x=7 overwritten/);
  await advance(page, 2_000_000);
  await expect(nodeButton(page, "c2")).toHaveAccessibleName(/Lost, Write: x=7/);
  await button(page, "Write x=7 now").click();
  await advance(page, 300_000);
  await expect(nodeButton(page, "c2")).toHaveAccessibleName(/Committed, Retry: x=7/);
});

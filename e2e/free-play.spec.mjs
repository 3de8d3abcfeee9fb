// The guide when the reader leaves it, and the way back.
import { expect, expectAccessible, open, test } from "./fixtures.mjs";
import { nodeButton } from "./stage.mjs";

test("a crash that the guide did not ask for leads to free play, and the keyboard leads back", async ({ page }) => {
  await open(page, "?lab=raft-election&t=300ms&paused=1");
  const guide = page.locator(".caption");
  await guide.getByRole("button", { name: "Partition" }).click();
  await page.evaluate(() => window.netsplit.seek(1_000_000));
  await nodeButton(page, "n3").dblclick();
  await expect(guide).toHaveAttribute("data-source", "answer");
  await expect(guide).toContainText("You crashed n3");
  await expectAccessible(page);

  await guide.getByRole("button", { name: "Back to the guide" }).press("Enter");
  await expect(guide.getByRole("heading")).toHaveText("Two leaders.");
  await expect(page.locator("#caption")).toBeFocused();
  expect(await page.evaluate(() => window.netsplit.run().commands.map((command) => command.do))).toEqual(["partition"]);
});

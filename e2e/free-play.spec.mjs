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

test.describe("on a phone", () => {
  test.use({ viewport: { width: 390, height: 664 }, hasTouch: true });

  test("the home page's playback bar covers neither Heal all nor Undo", async ({ page }) => {
    await open(page);
    await page.evaluate(() => window.netsplit.apply({ do: "cut", from: "n1", to: "n2" }));

    for (const name of ["Heal all", "Undo"]) {
      const button = page.getByRole("toolbar", { name: "Actions" }).getByRole("button", { name });
      await expect(button).toBeInViewport({ ratio: 1 });
      const isOnTop = await button.evaluate((element) => {
        const { x, y, width, height } = element.getBoundingClientRect();
        return element.contains(document.elementFromPoint(x + width / 2, y + height / 2));
      });
      expect(isOnTop, name).toBe(true);
    }
    await expect(page.getByRole("slider", { name: "Time" })).toBeInViewport({ ratio: 1 });
  });

  test("a tapped node's details go when it is deselected", async ({ page }) => {
    await open(page, "?lab=raft-election&t=1s&paused=1");
    const details = page.locator(".stage svg text", { hasText: /^Leader$/ });
    await nodeButton(page, "n3").tap();
    await expect(details).toBeVisible();

    await page.getByRole("button", { name: /^Deselect/ }).tap();
    await expect(details).toHaveCount(0);
  });
});

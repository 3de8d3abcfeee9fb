// The stores of other labs in `consistency-models`: from a row of verdicts to a witness, and on into the store's own lab.
import { expect, expectAccessible, open, test } from "./fixtures.mjs";

const state = (page) => page.evaluate(() => window.netsplit.getState());
const lab = (page) => page.evaluate(() => window.netsplit.run().lab);

test("a store is fetched and judged when it is chosen, and its witness opens in its own lab", async ({ page }) => {
  const fetched = [];
  page.on("request", (request) => fetched.push(request.url()));
  await open(page, "?lab=consistency-models&paused=1&lens=stores");
  const pane = page.locator(".pane").filter({ hasText: "Choose a store." });
  const rows = pane.locator(".pane-grid tbody tr");

  await pane.getByRole("button", { name: "CRAQ", exact: true }).click();
  await expect(rows.locator("td .says")).toHaveText(Array(7).fill("yes"));
  expect(fetched.filter((url) => /single.leader.*\.wasm/.test(url))).toEqual([]);

  await pane.getByRole("button", { name: "Async", exact: true }).click();
  await expect(rows.nth(1).locator("td .says")).toHaveText(["no", "no", "no", "no", "no", "yes", "yes"]);
  expect(await lab(page)).toBe("consistency-models");

  await pane.getByRole("row").filter({ hasText: "Monotonic Reads" }).getByRole("button", { name: "why" }).click();
  await expect(pane).toContainText("older than what it has read before");
  await expect(pane.locator(".pane-drawing")).toBeVisible();
  await expectAccessible(page);

  const moment = (await state(page)).panes.stores.blocks.at(-2).lines[0].acts[0].open;
  await pane.getByRole("button", { name: "Open this moment in its lab" }).click();
  await expect.poll(() => lab(page)).toBe("single-leader");
  expect((await state(page)).time_us).toBe(moment.at_us);
  await expect(page.getByRole("button", { name: "Go to that moment" })).toBeVisible();
});

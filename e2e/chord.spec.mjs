// The gestures on an overlay network: selecting a node, typing a key and adding a node.
import { expect, expectAccessible, open, test } from "./fixtures.mjs";

test("a selected node shows its fingers, and a typed key hops to its owner", async ({ page }) => {
  await open(page, "?lab=chord&paused=1");
  const stage = page.getByRole("region", { name: "Stage" });
  await expect(stage).toContainText("Fingers of Node 8");
  await expectAccessible(page);
  await stage.getByRole("button", { name: /^n7, Node 42/ }).click();
  await expect(stage).toContainText("Fingers of Node 42");
  await page.locator("#picked").click();
  await stage.getByRole("spinbutton", { name: "Key" }).fill("3e1");
  await stage.getByRole("button", { name: "Find" }).click();
  await expect(stage).toContainText("The lookup of key 30 visits 8, 21. The answer is 32.", { timeout: 20_000 });
});

test("an added server joins the ring", async ({ page }) => {
  await open(page, "?lab=chord&paused=1");
  await page.getByRole("button", { name: "Add a server" }).click();
  await page.evaluate(() => window.netsplit.seek(4_000_000));
  await expect(page.getByRole("button", { name: /^n4, Node 21.*Successors: 26, 32, 38/ })).toBeVisible();
});

test("a dragged node takes another identifier, and the arrow keys do the same", async ({ page }) => {
  await open(page, "?lab=chord&paused=1&set.draggable=on");
  const stage = page.getByRole("region", { name: "Stage" });
  const node = (name) => stage.getByRole("button", { name: new RegExp(`^n\\d+, Node ${name}\\b`) });
  const lastOp = () => page.evaluate(() => window.netsplit.run().commands.at(-1).op);
  const target = await node(21).boundingBox();
  await node(42).hover();
  await page.mouse.down();
  await page.mouse.move(target.x + target.width / 2 - 12, target.y + target.height / 2 + 30, { steps: 4 });
  await expect(stage).toContainText("Leaves keys 39–42 to 48");
  await page.mouse.up();
  await expect(node((await lastOp()).rejoin)).toBeVisible();

  await node(8).focus();
  await page.keyboard.press("ArrowRight");
  await expect(stage).toContainText("Takes key 9 from 14");
  await expectAccessible(page);
  await page.keyboard.press("Enter");
  expect(await lastOp()).toEqual({ rejoin: 9 });
});

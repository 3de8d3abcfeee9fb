// One journey through every lab, by mouse, by keyboard and by touch: take up the invitation, send a request, crash a node, read
// each pane. Whatever the hand, it is the same run.
import { openTab, use } from "./controls.mjs";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";
import { PER_LAB, selectedLabs } from "./selection.mjs";

test.use({ hasTouch: true, reducedMotion: "reduce" });

const DESK = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 844 };

const button = (within, name) => within.getByRole("button", { name, exact: true });
const commands = (page) => page.evaluate(() => window.netsplit.run().commands);
const wait = (page, us) => page.evaluate((us) => window.netsplit.seek(window.netsplit.getState().time_us + us), us);

async function enter(control) {
  expect(await control.evaluate((element) => element.tabIndex), "Tab stops there").toBeGreaterThanOrEqual(0);
  await control.press("Enter");
}

/** Acts on the run with `press`, and returns the hash of its state. */
async function journey(page, press, id) {
  const offer = page.locator(".caption .acts button:enabled").first();
  if (await offer.count()) {
    await press(offer);
    expect(await commands(page)).not.toEqual([]);
  }
  // The invitation may have crashed a lab's only machine.
  await page.evaluate(() => {
    const { nodes } = window.netsplit.getState();
    if (nodes.length === 1 && !nodes[0].up) window.netsplit.apply({ do: "restart", node: nodes[0].id });
  });
  await use(page, "Request", press);
  await press(page.getByRole("dialog", { name: "Request" }).locator("button[type=submit]"));
  expect((await commands(page)).at(-1).do).toBe("request");
  await wait(page, 1_500_000);
  const node = await page.evaluate(() => window.netsplit.getState().nodes.find((node) => node.up).id);
  const card = page.locator(`.node[aria-label^="${node},"]`);
  if (/replicas up/.test(await card.getAttribute("aria-label"))) {
    await press(card);
    await press(button(page, "Show replicas"));
  }
  await press(card);
  if (press === enter) await expect(page.getByRole("button", { name: /^Deselect / })).toBeFocused();
  await press(button(page.locator(".tools"), "Crash"));
  expect((await commands(page)).at(-1)).toMatchObject({ do: "crash", node });
  await wait(page, 500_000);
  return page.evaluate(() => window.netsplit.getState().state_hash);
}

/** Opens each of the lab's own panes. */
async function readPanes(page, press) {
  // The tabs are one stop for Tab, and arrow keys move among them.
  await openTab(page, "Inspect", press === enter ? (tab) => tab.press("Enter") : press);
  const builtIn = /^(Metrics|Inspector|Wire|Code|Space-time|Clocks)$/;
  const panes = page.getByRole("group", { name: "Lenses" }).getByRole("button").filter({ hasNotText: builtIn });
  for (const pane of await panes.all()) {
    if ((await pane.getAttribute("aria-pressed")) === "false") await press(pane);
  }
  await expect(page.locator(".pane").filter({ hasText: /\w/ })).toHaveCount(await panes.count());
}

for (const { id } of selectedLabs) {
  test(`${id} by mouse, by keyboard and by touch`, PER_LAB, async ({ page }) => {
    const take = async (press, viewport, theme) => {
      await page.setViewportSize(viewport);
      // A plain own-node opens its bug hunt, which script.spec.mjs follows.
      const variant = id === "own-node" ? "&variant=correct" : "";
      await open(page, `?lab=${id}${variant}&paused=1&stage=network&theme=${theme}`);
      await expect(page.getByRole("button", { name: /^Speed: / })).toBeVisible();
      const state_hash = await journey(page, press, id);
      if (viewport === DESK) {
        await readPanes(page, press);
        // The markup is the same in both themes.
        await expectAccessible(page, undefined, theme === "dark" ? ["color-contrast", "link-in-text-block"] : undefined);
      }
      await expect(page.locator(".problem")).toHaveCount(0);
      return state_hash;
    };
    const state_hash = await take((control) => control.click(), DESK, "light");
    expect(await take(enter, DESK, "dark"), "by keyboard").toBe(state_hash);
    expect(await take((control) => control.tap(), PHONE, "light"), "by touch").toBe(state_hash);
  });
}

test("a text that is typed on both sides of a partition merges", async ({ page }) => {
  await open(page, "?lab=crdt&paused=1&set.update-every-ms=0");
  await openTab(page, "Inspect");
  const [one, other] = ["n1", "n3"].map((name) => page.getByRole("textbox", { name, exact: true }));
  const type = async (field, keys, text) => {
    for (const key of keys) await field.press(key);
    await field.pressSequentially(text);
    await field.blur();
    await wait(page, 1_000_000);
  };
  await type(one, [], "buy tea");
  await expect(other).toHaveValue("buy tea");
  await page.evaluate(() => window.netsplit.apply({ do: "partition", groups: [["n1"], ["n2", "n3"]] }));
  await type(one, ["End"], " and milk");
  await type(other, ["Home", "Delete", "Delete", "Delete"], "get");
  await expect(one).toHaveValue("buy tea and milk");
  await expect(other).toHaveValue("get tea");
  await button(page, "Heal all").click();
  await wait(page, 2_000_000);
  for (const field of [one, other]) await expect(field).toHaveValue("get tea and milk");
});

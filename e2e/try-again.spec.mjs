// A hint card never ends on a disabled button: when its moment is missed, it offers Try again.
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";
import { PER_LAB, selectedLabs } from "./selection.mjs";

const actions = (page) => page.locator(".caption .acts");
const button = (page, name) => actions(page).getByRole("button", { name, exact: true });
const disabled = (page) => actions(page).getByRole("button", { disabled: true });
const commands = (page) => page.evaluate(() => window.netsplit.run().commands);
const wait = (page, us) => page.evaluate((us) => window.netsplit.seek(window.netsplit.getState().time_us + us), us);

/** Skips 45 seconds of watching at the speed that is set. */
const keepWatching = (page) => page.evaluate(() => window.netsplit.getState().speed).then((speed) => wait(page, Math.round(45_000_000 * speed)));

async function expectRestart(page) {
  await expect(button(page, "Try again")).toBeVisible();
  await expect(disabled(page)).toHaveCount(0);
  await button(page, "Try again").press("Enter");
  await expect(button(page, "Try again")).toHaveCount(0);
  await expect(page.locator(".caption-words")).toBeFocused();
  await expect(actions(page).getByRole("button").first()).toBeEnabled();
  await expect(disabled(page)).toHaveCount(0);
  expect(await commands(page)).toEqual([]);
}

test("cap: after healing at once", async ({ page }) => {
  await open(page, "?lab=cap&paused=1&set.seating=general");
  await button(page, "Cut London off").click();
  await wait(page, 1_500_000);
  await button(page, "Sell anyway").click();
  await button(page, "Heal").click();
  await keepWatching(page);
  await expectRestart(page);
});

test("cap: after waiting until the tickets are sold", async ({ page }) => {
  await open(page, "?lab=cap&seed=3&paused=1&set.stock=6&t=30s");
  await button(page, "Cut London off").click();
  await expect(button(page, "Try again"), "the next hint may still come").toHaveCount(0);
  await keepWatching(page);
  await expectAccessible(page, ".caption");
  await expectRestart(page);
  expect(await page.evaluate(() => window.netsplit.getState().seed)).toBe(3);
});

for (const [lab, presses, title, settings = ""] of [
  ["physical-clocks", 1, /steers a clock to the wrong time/, "&set.scheme=ntp&set.latency-ms=8..14"],
  ["consistency-models", 1, /sees an answer but no question/],
]) {
  test(`${lab}: not while a slow hint is on its way`, async ({ page }) => {
    await open(page, `?lab=${lab}&paused=1${settings}`);
    for (let press = 0; press < presses; press += 1) {
      await wait(page, 300_000);
      await actions(page).getByRole("button").first().click();
    }
    const heading = page.locator(".caption h1");
    for (let waits = 0; waits < 30 && !title.test(await heading.textContent()); waits += 1) {
      expect(await button(page, "Try again").count()).toBe(0);
      await wait(page, 200_000);
    }
    await expect(heading).toHaveText(title);
  });
}

test("when the address has already set what the button would", async ({ page }) => {
  await open(page, "?lab=capacity&paused=1&set.arrivals-per-s=90");
  await keepWatching(page);
  await expectRestart(page);
});

for (const [address, presses, blocked] of [
  ["?lab=gateway&set.hedge-ms=65", ["Stall one call"], "Hedge after 65 ms"],
  ["?lab=race&set.scheduler=round-robin&set.guard=atomic", [], "Show me"],
]) {
  test(`${address}: a setting that disables the button can be reset at once`, async ({ page }) => {
    await open(page, address);
    for (const name of presses) await button(page, name).click();
    await expect(button(page, blocked)).toBeDisabled();

    await button(page, "Reset the settings").click();
    await expect(button(page, "Reset the settings")).toHaveCount(0);
    for (const name of presses) await button(page, name).click();
    await expect(button(page, blocked)).toBeEnabled();
  });
}

test("no lab's card ends on a disabled button, whether its buttons are pressed in haste or its nodes crash", PER_LAB, async ({ page }) => {
  test.slow();
  await open(page, "?lab=raft-election&paused=1");
  const labs = page.getByRole("combobox", { name: "Lab" });
  const pressAll = async () => {
    for (let presses = 0; presses < 4; presses += 1) {
      await page.evaluate(() => [...document.querySelectorAll(".caption .acts > button:enabled")].findLast(({ textContent }) => !/^(Take the tour|Try again)$/.test(textContent))?.click());
    }
  };
  const crashAll = () =>
    page.evaluate(() => {
      for (const { id } of window.netsplit.getState().nodes.filter(({ up }) => up)) window.netsplit.apply({ do: "crash", node: id });
    });
  for (const { id } of selectedLabs.toReversed()) {
    await labs.selectOption(id);
    await page.waitForFunction((id) => window.netsplit.getState().lab === id, id);
    for (const disturb of [pressAll, crashAll]) {
      await disturb();
      await keepWatching(page);
      await settled(page);
      const buttons = await actions(page).locator("button").evaluateAll((all) => all.map((one) => ({ name: one.textContent, disabled: one.disabled, shown: one.checkVisibility() })));
      expect(buttons.filter(({ disabled, shown }) => disabled && shown), id).toEqual([]);
      if (buttons.some(({ disabled }) => disabled)) expect(buttons.map(({ name }) => name), id).toContain("Try again");
    }
  }
});

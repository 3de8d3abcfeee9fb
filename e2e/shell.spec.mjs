// The lab page around the stage: all controls within two clicks, and a panel that follows addresses and tours.
import { control, lensButton, openTab, statusChip, use } from "./controls.mjs";
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";

const DESK = { width: 1280, height: 800 };
const PHONE = { width: 390, height: 844 };

const state = (page) => page.evaluate(() => window.netsplit.getState());
const tab = (page, name) => page.getByRole("tab", { name });
const region = (page, name) => page.getByRole("region", { name, exact: true });

const BUTTONS = [
  ...["Find a bug", "Share", "Embed", "Present", "Help", "Dark theme"],
  ...["Split", "Request", "Settings", "Compare", /^New seed/, "Distance is latency", /^Cut off n\d/],
  ...["Space-time", "Network", "Zoom in", "Zoom out", "Turning points", "Steps", "All", "Commands"],
  ...["Play", "Step", "Step back", "Reset"],
  ...["election", "fault", "violation"].flatMap((kind) => [`Previous ${kind}`, `Next ${kind}`]),
];
const OTHER_CONTROLS = [["slider", "Time"], ["slider", "Speed"], ["combobox", "Zoom"], ["combobox", "Variant"]];

for (const [size, viewport] of Object.entries({ desk: DESK, phone: PHONE })) {
  test(`every control is visible after at most one click: ${size}`, async ({ page }) => {
    await page.setViewportSize(viewport);
    await open(page, "?lab=raft-log&paused=1&t=1s&theme=light");
    for (const [role, name] of [...BUTTONS.map((name) => ["button", name]), ...OTHER_CONTROLS]) {
      let clicks = 0;
      const press = (button) => ((clicks += 1), button.click());
      await expect(await control(page, name, { role, press }), String(name)).toBeVisible();
      expect(clicks, String(name)).toBeLessThanOrEqual(1);
      await page.keyboard.press("Escape");
      await expect(page.getByRole("dialog")).toHaveCount(0);
    }
    await openTab(page, "Inspect");
    const lenses = await page.evaluate(() => window.netsplit.labs().find(({ id }) => id === "raft-log").lenses);
    await expect(page.getByRole("group", { name: "Lenses" }).getByRole("button")).toHaveCount(lenses.length - ["story", "checks"].length);
  });

  test(`the menus and tabs are accessible: ${size}`, async ({ page }) => {
    await page.setViewportSize(viewport);
    await open(page, `?lab=raft-log&variant=commits-old-terms&paused=1&t=1s&theme=${size === "desk" ? "light" : "dark"}`);
    for (const name of ["Story", "Checks", "Inspect"]) {
      await openTab(page, name);
      await expectAccessible(page);
    }
    for (const name of ["Help", "Step back"]) {
      await control(page, name);
      await expectAccessible(page, ".popover");
      await page.keyboard.press("Escape");
    }
  });
}

test("a form replaces the More menu, and the focus returns to the menu's button", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1&t=1s");
  await use(page, "Split", (button) => button.press("Enter"));
  await expect(page.getByRole("dialog", { name: "Split" }).getByRole("checkbox").first()).toBeFocused();
  await page.keyboard.press("Escape");
  await expect(page.getByRole("button", { name: "More", exact: true })).toBeFocused();
  await page.keyboard.press("Enter");
  await expect(page.getByRole("dialog", { name: "More" })).toBeVisible();
});

test("an embed and presenter mode have the More menu at the foot of the stage", async ({ page }) => {
  for (const mode of ["embed", "present"]) {
    await open(page, `?lab=raft-election&paused=1&t=1s&${mode}=1`);
    await page.locator(".stage-foot").getByRole("button", { name: "More" }).click();
    await page.getByRole("button", { name: "Split", exact: true }).click();
    await expect(page.getByRole("dialog", { name: "Split" })).toBeInViewport({ ratio: 1 });
  }
});

test("variants are named by their kind", async ({ page }) => {
  await open(page, "?lab=hash-ring&paused=1");
  const variants = await page.evaluate(() => window.netsplit.labs().find(({ id }) => id === "hash-ring").variants);
  const label = ({ kind, title }) => ({ correct: "Correct", bug: `Bug: ${title}`, cost: `Trade-off: ${title}` })[kind];
  await expect(page.getByRole("combobox", { name: "Variant" }).getByRole("option")).toHaveText([...variants.map(label), "Find a bug…"]);
  expect(new Set(variants.map(({ kind }) => kind)).size).toBe(3);
});

test("the variant does not read Correct while a setting gives up a guarantee", async ({ page }) => {
  await open(page, "?lab=distributed-lock&set.fencing=off&paused=1");
  const shown = page.getByRole("combobox", { name: "Variant" }).locator("option:checked");
  await expect(shown).toHaveText("Weakened by settings");
  await page.evaluate(() => window.netsplit.apply({ do: "set", key: "fencing", value: "on" }));
  await expect(shown).toHaveText("Correct");
});

test("making a service fail is marked as a fault, and its recovery as a repair", async ({ page }) => {
  await open(page, "?lab=circuit-breaker&paused=1&t=1s");
  for (const [op, kind, us] of [["fails", "fault", 2_000_000], ["works", "repair", 3_000_000]]) {
    await page.evaluate(([op, us]) => (window.netsplit.apply({ do: "request", node: "n2", op }), window.netsplit.seek(us)), [op, us]);
    await expect(page.locator(`.axis .mark.${kind}`)).toHaveCount(1);
  }
});

test("an address opens the tab of its first lens, with all of its lenses", async ({ page }) => {
  for (const viewport of [DESK, PHONE]) {
    await page.setViewportSize(viewport);
    await open(page, "?lab=raft-log&paused=1&t=1s&lens=inspector,checks");
    await expect(tab(page, "Inspect")).toHaveAttribute("aria-selected", "true");
    for (const name of ["Inspector", "Checks"]) await expect(region(page, name)).toBeVisible();
    await tab(page, "Story").click();
    await expect(region(page, "Checks")).toHaveCount(0);
    await tab(page, "Inspect").click();
    await expect(lensButton(page, "Inspector")).toHaveAttribute("aria-pressed", "true");
  }
});

test("the story has its tab to itself at first, and when an address asks for it", async ({ page }) => {
  for (const query of ["lab=raft-log", "lab=gossip&lens=story"]) {
    await open(page, `?${query}&paused=1&t=1s`);
    if (!query.includes("lens")) await statusChip(page).click();
    await expect(page.locator(".panel .story:not(.unseen)")).toBeVisible();
    await settled(page);
    await expect(page.locator(".panel .pane"), query).toHaveCount(0);
  }
});

const tourWith = (fields) => `format = 2\nid = "a"\ntitle = "A"\nsummary = "A."\nlab = "raft-log"\n[[step]]\nwords = "A."\n${fields}\n`;

test("on a phone a tour opens its pane, and every control that it highlights is visible", async ({ page }) => {
  await page.setViewportSize(PHONE);
  await open(page, "?lab=raft-log&paused=1");
  const highlighted = { reset: "Reset", "step-back": "Step back", share: "Share", "cut-off": /^Cut off/, "heal-all": "Heal all", undo: "Undo", seed: /^New seed/, speed: /^Speed/ };
  await page.evaluate((text) => window.netsplit.loadTour(text), tourWith(`lens = ["inspector"]\nhighlight = ${JSON.stringify(Object.keys(highlighted))}`));
  await expect(region(page, "Inspector")).toBeVisible();
  for (const name of Object.values(highlighted)) await expect(page.getByRole("button", { name, exact: true })).toBeVisible();
});

test("the summary of the checks follows the run", async ({ page }) => {
  await open(page, "?lab=raft-election&variant=fixed-timeout&paused=1&t=0s");
  await expect(statusChip(page)).toContainText("Checks hold");
  await openTab(page, "Story");
  const summary = page.locator(".checks-summary");
  const safety = (await state(page)).verdicts.filter(({ kind }) => kind === "always");
  await expect(summary).toContainText(`All ${safety.length} safety checks hold`);
  await page.evaluate(() => window.netsplit.seek(8_000_000));
  const { name } = (await state(page)).verdicts.find(({ status }) => status === "violated");
  for (const part of [summary, statusChip(page)]) await expect(part).toContainText(`Violated: ${name}`);
  await expect(tab(page, "Checks")).toHaveAttribute("aria-selected", "true");
});

test("selecting a node, Heal all and Undo do not move the picture", async ({ page }) => {
  for (const viewport of [DESK, PHONE, { width: 844, height: 390 }]) {
    await page.setViewportSize(viewport);
    await open(page, "?lab=raft-election&paused=1&t=1s");
    const sizes = async () => {
      await settled(page);
      return page.locator(".layers, .stage-foot, footer").evaluateAll((parts) => parts.map((part) => [part.offsetWidth, part.offsetHeight]));
    };
    const before = await sizes();
    await page.getByRole("button", { name: /^n1,/ }).press("Enter");
    await page.getByRole("toolbar", { name: "Actions" }).getByRole("button", { name: "Cut off", exact: true }).click();
    expect(await sizes()).toEqual(before);
    await expect(page.getByRole("button", { name: "Undo" })).toBeVisible();
    await page.getByRole("button", { name: "Deselect n1" }).click();
    for (const name of ["Heal all", "Undo"]) await expect(page.getByRole("button", { name })).toBeVisible();
    expect(await sizes()).toEqual(before);
  }
});

test("the header is one row, and from 640 px on it has the lab's whole name", async ({ page }) => {
  await open(page, "?lab=raft-log&paused=1");
  const longest = await page.evaluate(() => window.netsplit.labs().reduce((a, b) => (b.title.length > a.title.length ? b : a)).id);
  await open(page, `?lab=${longest}&paused=1`);
  const spareWidth = (select) => {
    const { font, paddingLeft, paddingRight } = getComputedStyle(select);
    const text = Object.assign(new OffscreenCanvas(1, 1).getContext("2d"), { font }).measureText(select.selectedOptions[0].text);
    return select.clientWidth - parseFloat(paddingLeft) - parseFloat(paddingRight) - text.width;
  };
  for (const width of [960, 820, 640, 320]) {
    await page.setViewportSize({ width, height: 900 });
    expect((await page.locator("header").boundingBox()).height).toBeLessThan(56);
    if (width >= 640) expect(await page.getByRole("combobox", { name: "Lab" }).evaluate(spareWidth), `${width} px`).toBeGreaterThanOrEqual(0);
  }
});

test("a speed from the menu is set and shown", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  await page.getByRole("button", { name: /^Speed: / }).click();
  await page.getByRole("button", { name: "0.5×" }).click();
  expect((await state(page)).speed).toBe(0.5);
  await expect(page.getByRole("button", { name: "Speed: 0.5×" })).toBeFocused();
});

test("the panel starts closed, opens from the status by keyboard, and stays as the reader left it", async ({ page }) => {
  await open(page, "?lab=raft-log&paused=1");
  await expect(tab(page, "Story")).toHaveCount(0);
  await expectAccessible(page);
  await statusChip(page).press("Enter");
  await expect(tab(page, "Story")).toBeFocused();
  await open(page, "?lab=gossip&paused=1");
  await page.getByRole("button", { name: "Close the panel" }).press("Enter");
  await expect(statusChip(page)).toBeFocused();
  await open(page, "?lab=raft-log&paused=1");
  await expect(tab(page, "Story")).toHaveCount(0);
});

test("the variant menu opens Find a bug, and keeps its variant", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  await page.locator(".variant select").selectOption({ label: "Find a bug…" });
  await expect(page.getByRole("dialog", { name: "Find a bug" })).toBeVisible();
  await expect(page.locator(".variant select")).toHaveValue("correct");
});

test("opening the panel takes no room from a challenge's words", async ({ page }) => {
  await page.setViewportSize({ width: 1366, height: 650 });
  await open(page, "?challenge=saga/pay-for-nothing");
  await use(page, "Hint");
  const before = await page.locator(".tour-words").boundingBox();
  await openTab(page, "Story");
  expect(await page.locator(".tour-words").boundingBox()).toEqual(before);
  await expect(page.locator(".tour-words")).toBeInViewport({ ratio: 1 });
});

test("a step's pane stands beside the picture, without tabs or the story", async ({ page }) => {
  for (const query of ["", "&present=1"]) {
    await open(page, `?tour=cut-the-leader-off&step=6${query}`);
    await expect(page.locator(".lens-log .pane-grid")).toBeInViewport({ ratio: 0.99 });
    await expect(page.getByRole("tab")).toHaveCount(0);
    await expect(page.locator(".story:not(.unseen)")).toHaveCount(0);
  }
});

test("a figure without a guide has the callout as its caption", async ({ page }) => {
  for (const query of ["guide=0", "chrome=none"]) {
    await open(page, `?lab=raft-election&embed=1&t=200ms&${query}`);
    await expect(region(page, "Caption").getByRole("heading")).toHaveText((await state(page)).scene.callout.title);
    await expect(region(page, "Caption").getByRole("button")).toHaveCount(0);
  }
});

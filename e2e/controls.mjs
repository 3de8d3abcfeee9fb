// Reaches the lab page's controls wherever they are: on the page, in a menu or in a tab.

const click = (locator) => locator.click();

const moreButton = (page) => page.getByRole("button", { name: "More", exact: true });
export const statusChip = (page) => page.getByRole("button", { name: /Details$/ });
const causesButton = (page) => page.getByRole("button", { name: "Causes" }).first();
const speedButton = (page) => page.getByRole("button", { name: /^Speed: / });
const branchesButton = (page) => page.getByRole("button", { name: /^\d+ branches$/ });
const diagramToolsButton = (page) => page.getByRole("button", { name: "Diagram tools" });
const moreActionsButton = (page) => page.getByRole("button", { name: "More actions" });

/** The foot's controls, which a docked menu may replace. */
const FOOT = /^(Heal all|Add a server)$/;

/** The buttons that open menus, by the names of the controls inside. */
const MENUS = [
  [/^(Split|Request|Settings|Compare|New seed|Distance is latency|Cut off|Share|Reset|Tour:)/, moreButton],
  [/^(Make your own|Present|Embed|Save for offline use|Help|Dark theme|Light theme|Ring|Network|Space-time|Zoom in|Zoom out)$/, moreButton],
  [/^(Find a bug|Turning points|Steps|All|Commands)$/, statusChip],
  [/^Explain$/, causesButton],
  [/^(Speed|Auto|Step|Step back|Zoom|Branch|(Previous|Next) .*)$/, speedButton],
  [/^Branches$/, branchesButton],
  [/^(Logs|Processes|Axis|Search events|Collapse routine events)$/, diagramToolsButton],
];

/**
 * Returns the control with this accessible name, after opening its menu if it is not visible. `name` is exact, or a pattern for
 * the start of the name. `press` activates the menu's button; the default is a click.
 */
export async function control(page, name, { role = "button", press = click } = {}) {
  const locator = page.getByRole(role, { name, exact: true });
  const text = typeof name === "string" ? name : name.source.replace(/^\^/, "");
  const [, menuButton] = MENUS.find(([names]) => names.test(text)) ?? [];
  if ((await page.locator(".picked-name").count()) > 0 && (await locator.count()) === 0) {
    if (FOOT.test(text)) await press(page.locator(".picked-name"));
    else if ((await page.locator(".selection").getByRole(role, { name, exact: true, includeHidden: true }).count()) > 0) {
      await press(moreActionsButton(page));
      return locator;
    }
  }
  if (menuButton && (await locator.count()) === 0) {
    // The menu may be open with one of its forms.
    if ((await menuButton(page).getAttribute("aria-expanded")) === "true") await press(menuButton(page));
    await press(menuButton(page));
    await locator.waitFor();
  }
  return locator;
}

/** Presses the button with this name, wherever it is. */
export async function use(page, name, press = click) {
  await press(await control(page, name, { press }));
}

/** Opens the panel's tab "Story", "Checks" or "Inspect". */
export async function openTab(page, name, press = click) {
  if ((await statusChip(page).getAttribute("aria-expanded")) !== "true") await press(statusChip(page));
  const tab = page.getByRole("tab", { name });
  if ((await tab.getAttribute("aria-selected")) !== "true") await press(tab);
}

/** The button of a lens in the Inspect tab. */
export const lensButton = (page, title) => page.getByRole("group", { name: "Lenses" }).getByRole("button", { name: title, exact: true });

/** Opens a lens of the Inspect tab. */
export async function openLens(page, title, press = click) {
  await openTab(page, "Inspect", press);
  if ((await lensButton(page, title).getAttribute("aria-pressed")) !== "true") await press(lensButton(page, title));
}

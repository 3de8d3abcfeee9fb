// The Embed dialog: its subjects, its fields and its Copy buttons. embed-hosts.spec.mjs builds its snippets into real sites.
import { use } from "./controls.mjs";
import { button, call, inside, labOf, readDialog, ready, tourText } from "./embed-helpers.mjs";
import { expect, expectAccessible, open } from "./fixtures.mjs";
import { test } from "./hosts.mjs";
import { MARKER, SCENARIO, SCRIPT_RUN, SYSTEM, SYSTEM_PART, SYSTEM_RUN, decoded, expectForReaders, linkTo } from "./marked-sources.mjs";

test("what the Embed dialog gives for a lab, a run and a tour works when pasted, also without script", async ({ page, host, context, browser }) => {
  test.slow();
  const app = await context.newPage();
  await open(app, "?lab=raft-election&seed=7&set.nodes=3&t=1s");
  const snippet = async (fields) => (await readDialog(app, fields)).snippet;
  const fresh = await snippet();
  const state_hash = await app.evaluate(() => (netsplit.apply({ do: "crash", node: "n1" }), netsplit.getState().state_hash));
  const run = await snippet();
  const plain = await snippet({ Load: "As a plain iframe, no script" });
  const title = 'A "quoted" <title>';
  await app.evaluate((text) => netsplit.loadTour(text), tourText(title));
  const tour = await snippet();
  await app.close();

  await host.open(plain + run + tour + fresh, null);
  await expect(button(page.frameLocator("main > iframe"), /^n1, .*crashed/)).toBeVisible();
  expect((await call(labOf(page, 0), "getState")).state_hash).toBe(state_hash);
  expect((await call(labOf(page, 1), "getTour")).title).toBe(title);
  await expect(labOf(page, 1).locator("iframe")).toHaveAttribute("title", title);
  expect(await call(labOf(page, 2), "getState")).toMatchObject({ seed: 7, set: { nodes: 3 } });

  host.put("still.html", fresh);
  const still = await browser.newPage({ javaScriptEnabled: false });
  await still.goto(`${host.url}still.html`);
  await expect(still.getByRole("img", { name: "Raft: leader election" })).toHaveJSProperty("naturalWidth", 960);
  await still.close();
});

test("a built-in tour is named, and an edited copy of it is inlined", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off");
  await expect(page.locator(".tour")).toBeVisible();
  expect((await readDialog(page)).snippet).toContain('tour="cut-the-leader-off"');
  expect((await readDialog(page, { Load: "As a plain iframe, no script" })).snippet).toMatch(/tour=cut-the-leader-off[^#]*$/);
  await page.evaluate(() => netsplit.loadTour(netsplit.getTour().text.replace('title = "', 'title = "Edited: ')));
  expect((await readDialog(page)).snippet).toContain('tour="#tour1.');
});

test("setup and snippet are copied apart, and follow the address that is entered", async ({ page, context }) => {
  await context.grantPermissions(["clipboard-read", "clipboard-write"]);
  await open(page, "?lab=raft-election&paused=1");
  const copied = {};
  const shown = await readDialog(page, { "Your site": "VitePress" }, async (dialog) => {
    const address = dialog.getByLabel("netsplit is hosted at");
    await expect(dialog).toContainText("works only on your computer");
    for (const wrong of ["", "netsplit", "https://", "/netsplit/?lab=paxos"]) {
      await address.fill(wrong);
      await expect(dialog).toContainText("Enter where netsplit is hosted");
      await expect(dialog.locator("textarea:visible")).toHaveCount(0);
    }
    await address.fill("/labs");
    await expect(dialog).toContainText("serve a copy of netsplit at /labs/");
    await address.fill(" https://example.org/labs ");
    await expect(dialog).toContainText("Nothing to install or host");
    await expectAccessible(page, "dialog.snippet");
    for (const [index, name] of ["setup", "snippet"].entries()) {
      await button(dialog, `Copy ${name}`).press("Enter");
      await expect(dialog.getByRole("status").nth(index)).toHaveText("Copied.");
      copied[name] = await page.evaluate(() => navigator.clipboard.readText());
    }
  });
  expect(copied).toEqual(shown);
  expect(shown.setup).toContain('"https://example.org/labs/embed.js"');
  expect(shown.snippet).toContain('app-url="https://example.org/labs/"');
});

/** The text and the fields of each dialog that shares the open run, by the dialog's name. */
async function readSharingDialogs(page) {
  const shown = {};
  async function read(name) {
    const dialog = page.getByRole("dialog", { name, exact: true });
    await expect(dialog.locator("input, textarea").first()).toBeVisible();
    const values = await dialog.locator("input, textarea").evaluateAll((fields) => fields.map(({ value }) => value));
    shown[name] = { text: await dialog.innerText(), fields: values.join("\n") };
    await page.keyboard.press("Escape");
    await expect(dialog).toBeHidden();
  }

  await use(page, "Share");
  await read("Share");
  await page.evaluate(() => window.netsplitAddon("report"));
  await read("Report a mistake");
  await page.evaluate(() => window.netsplitAddon("snippet"));
  await page.getByRole("combobox", { name: "Show" }).selectOption({ label: "This run at this moment" });
  await read("Embed in your page");
  await use(page, "Present");
  await expect(page.getByRole("navigation", { name: "Presenter" })).toBeVisible();
  await page.keyboard.press("a");
  await read("Try this run yourself");
  return Object.entries(shown);
}

test("no dialog shares the comments of a system or of the earlier one, and a reload keeps them", async ({ page }) => {
  await open(page, `?paused=1${linkTo(SYSTEM_RUN)}`);
  const edited = `${SYSTEM}replicas = 2\n`;
  await page.evaluate(([system, earlier]) => (netsplit.setSystem(system), netsplit.compareSystem(earlier), netsplit.pause()), [edited, SYSTEM]);
  await page.reload();
  await expect.poll(() => page.evaluate(async () => (await netsplit.ready).run().system)).toBe(edited);

  for (const [name, { text, fields }] of await readSharingDialogs(page)) {
    expect(fields, name).toContain(".before.");
    expectForReaders(fields, SYSTEM_PART, name);
    expect(text, name).not.toContain("whole script");
  }
});

test("the report of a run that is too large for a link has no comments either", async ({ page }) => {
  await open(page, "?lab=own-system&paused=1");
  const commands = Array.from({ length: 6000 }, (_, index) => ({ at_us: 1e9 + index, do: "crash", node: "n1" }));
  await page.evaluate((run) => netsplit.load(run), { ...SYSTEM_RUN, commands });
  await expect(page.evaluate(() => netsplit.shareUrl())).rejects.toThrow("too large for a link");
  await page.evaluate(() => window.netsplitAddon("report"));
  expectForReaders(await page.getByRole("textbox", { name: "Report", exact: true }).inputValue(), SYSTEM_PART, "the report");
});

test("each dialog shares a script whole, and says so", async ({ page }) => {
  await open(page, `?paused=1${linkTo(SCRIPT_RUN)}`);
  await expect.poll(() => page.evaluate(() => netsplit.run().script)).toBe(SCRIPT_RUN.script);
  for (const [name, { text, fields }] of await readSharingDialogs(page)) {
    expect(decoded(fields), name).toContain(MARKER);
    expect(text, name).toContain("The link includes your whole script, with its comments.");
  }
});

test("a figure's link to the lab has no comments", async ({ page, host }) => {
  await host.open(`<netsplit-lab scenario="${SCENARIO}" guide="false" step="1"></netsplit-lab>`);
  await ready(labOf(page));
  const link = inside(labOf(page)).getByRole("link", { name: "Open in the lab" });
  await link.focus();
  expectForReaders(await link.getAttribute("href"), "raft:", "the link");
});

// Make your own: from a lab to a scenario that is ready to share.
import { use } from "./controls.mjs";
import { button } from "./embed-helpers.mjs";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";

const editor = (page) => page.getByRole("textbox", { name: "Scenario" });
const shownText = (page) => page.evaluate(() => netsplit.getTour()?.text ?? "");
const expectShown = (page, part) => expect.poll(() => shownText(page)).toContain(part);
const clipboard = (page) => page.evaluate(() => navigator.clipboard.readText());

test.use({ permissions: ["clipboard-read", "clipboard-write"] });
test.beforeEach(({ page }) => page.emulateMedia({ reducedMotion: "reduce" }));

for (const viewport of [{ width: 1366, height: 650 }, { width: 390, height: 664 }]) {
  test(`typing, the form and the picture write one story: ${viewport.width} px`, async ({ page }) => {
    await page.setViewportSize(viewport);
    await open(page, "?lab=raft-election");
    await use(page, "Make your own");
    await expectShown(page, "elect Tokyo");
    await button(page, /^Play/).click({ trial: true });
    await expectAccessible(page);
    await editor(page).press("ControlOrMeta+End");
    await page.keyboard.type("pause P");
    await page.getByRole("option", { name: "pause Paris" }).click();
    await expectShown(page, "pause Paris");
    await page.locator(".node").first().click();
    await button(page, /^Crash/).click();
    await expectShown(page, "pause Paris\ncrash Oslo\n");

    await button(page, "Set up").click();
    await page.getByLabel("Names").fill("Rome, Paris, Tokyo, Lima");
    await page.keyboard.press("Enter");
    await expect(page.getByLabel("Number of nodes")).toHaveValue("4");
    await page.keyboard.press("Escape");
    await expectShown(page, "crash Rome");

    await button(page, "Copy as Markdown").click();
    await expect.poll(() => clipboard(page)).toBe(`\`\`\`netsplit\n${await shownText(page)}\`\`\`\n`);
    await button(page, /^Link$/).click();
    await expect.poll(() => clipboard(page)).toContain("#tour1.");
    await button(page, "Picture").click();
    await expect(page.getByText("The picture is copied.")).toBeVisible();
    await button(page, "Present").click();
    await expect(editor(page)).toBeHidden();
    await button(page, "Exit").click();
    await button(page, "Close").click();
    await expect(page.getByRole("banner")).toBeVisible();
  });
}

test("a mistake leaves the last good picture, also after a reload, and stays among the drafts", async ({ page }) => {
  await open(page, "?lab=quorum&make=1");
  await expectShown(page, "quorum");
  const good = await shownText(page);
  await editor(page).press("ControlOrMeta+End");
  await page.keyboard.insertText("crash Nobody\nfly");
  await expect(button(page, /^Line \d+: /)).toHaveCount(2);
  await expectShown(page, good);
  await page.reload();
  await page.evaluate(() => netsplit.ready.then(() => {}));
  await expect(button(page, /^Line \d+: /)).toHaveCount(2);
  await expectShown(page, good);
  await button(page, "Examples").click();
  await button(page, /Mermaid/).click();
  await expectShown(page, "sequenceDiagram");
  await button(page, "Examples").click();
  await button(page, /^quorum/).click();
  await expect(editor(page)).toContainText("crash Nobody");
});

test("a warning shows beside the picture of its text, and goes with its cause", async ({ page }) => {
  await open(page, "?lab=chord&make=1");
  await expectShown(page, "chord");
  await editor(page).press("ControlOrMeta+End");
  await page.keyboard.insertText("add Node 99: Too large.");
  await expectShown(page, "add Node 99");
  await expect(button(page, /^Line \d+: .*only a label/)).toBeVisible();

  await editor(page).press("ControlOrMeta+a");
  await page.keyboard.insertText("chord\nadd Node 45: It fits.");
  await expectShown(page, "add Node 45");
  await expect(button(page, /^Line \d+: /)).toHaveCount(0);
});

test("a linked scenario can be edited, and Back returns to it", async ({ page }) => {
  await open(page, "#scenario=raft%0Asay:%20Mine");
  await button(page, "Edit").click();
  await expect(editor(page)).toContainText("say: Mine");
  await page.goBack();
  await expect(editor(page)).toHaveCount(0);
  await expect(page.locator(".tour-words")).toHaveText("Mine");
});

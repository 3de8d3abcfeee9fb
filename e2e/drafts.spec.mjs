// No editor loses a text: drafts through replacing, reverting, Back, reloads, talks and second tabs.
import { use } from "./controls.mjs";
import { EDITORS, EditorTab } from "./editors.mjs";
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";
import { ROUNDS, SEED, generator } from "./random.mjs";

const button = (page, name) => page.getByRole("button", { name, exact: true });
const shownStory = (page) => page.evaluate(() => netsplit.getTour()?.text);

test.use({ permissions: ["clipboard-read", "clipboard-write"], contextOptions: { reducedMotion: "reduce" } });

/** What a user does in a tab. `word` is new each time. All but `type` may leave the text for another. */
const MOVES = {
  type: (tab, word) => tab.append(`\n${tab.editor.comment} ${word}`),
  paste: (tab, word) => tab.paste(tab.editor.text(word)),
  async pasteAndRun(tab, word) {
    await tab.paste(tab.editor.text(word));
    await tab.run();
  },
  async typeOver(tab, word) {
    await tab.field.press("ControlOrMeta+a");
    await tab.page.keyboard.type(word);
  },
  async deleteAll(tab) {
    await tab.field.press("ControlOrMeta+a");
    await tab.page.keyboard.press("Backspace");
  },
  example: (tab) => tab.editor.openExample(tab.page),
  async revert(tab, word) {
    await tab.paste(`${word} is a mistake`);
    await tab.run();
    await tab.editor.revert(tab.page);
  },
  async reload(tab) {
    const before = await tab.text();
    await tab.reload();
    await expect.poll(() => tab.text()).toBe(before);
  },
  async back(tab) {
    const before = await tab.text();
    await open(tab.page, "?page=paths");
    await tab.page.goBack();
    await tab.ready();
    await expect.poll(() => tab.text()).toBe(before);
  },
};

/** Every move once and typing four times, in a random order. */
function shuffledMoves(random) {
  const rest = [...Object.keys(MOVES), "type", "type", "type"];
  return [...rest].map(() => rest.splice(random.between(0, rest.length - 1), 1)[0]);
}

for (const [name, editor] of Object.entries(EDITORS)) {
  for (let seed = SEED; seed < SEED + ROUNDS; seed += 1) {
    test(`every text that was left in the ${name} editor can be opened: seed ${seed}`, async ({ page, context }) => {
      const random = generator(`${name} ${seed}`);
      const first = await new EditorTab(page, editor).open();
      await first.paste(editor.text("mine0"));
      await first.run();
      const second = await new EditorTab(await context.newPage(), editor).open();
      const left = new Set();
      const leave = (text) => /mine\d/.test(text) && left.add(text);

      for (const [index, move] of [...shuffledMoves(random), ...shuffledMoves(random)].entries()) {
        const tab = random.oneIn(3) ? second : first;
        await test.step(`${move} in tab ${tab === first ? 1 : 2}`, async () => {
          await tab.page.bringToFront();
          const before = await tab.text();
          // Typing continues a text, even one that was left earlier.
          if (move === "type") left.delete(before);
          else leave(before);
          if (move === "revert") leave(`mine${index + 1} is a mistake`);
          await MOVES[move](tab, `mine${index + 1}`);
          await settled(tab.page);
        });
      }
      for (const tab of [first, second]) {
        leave(await tab.text());
        await tab.page.goto("about:blank");
      }

      const texts = await (await new EditorTab(await context.newPage(), editor).open()).openAllDrafts();
      expect(left.size).toBeGreaterThan(5);
      expect(texts).toEqual(expect.arrayContaining([...left]));
      expect(texts.filter((text) => !/mine\d/.test(text)), "untouched examples").toEqual([]);
      expect(new Set(texts).size, "copies").toBe(texts.length);
    });
  }

  test(`the ${name} editor reopens the latest draft, lists drafts first and by title, and deletes one`, async ({ page, context }) => {
    const earlier = await new EditorTab(await context.newPage(), editor).open();
    for (const title of ["Older", "Newer"]) {
      await earlier.paste(editor.text(title));
      await earlier.run();
    }
    await earlier.page.close();

    const tab = await new EditorTab(page, editor).open();
    await expect.poll(() => tab.text()).toBe(editor.text("Newer"));
    if (editor.menu) await expect(editor.menu(page).locator("option:not([value=''])").first()).toHaveText(/^Newer /);
    const rows = await tab.showDrafts();
    await expect(rows).toHaveText([/^Newer /, /^Older /]);
    await expect(page.getByRole("dialog").getByRole("button").nth(1)).toHaveText(/^Newer /);
    await expectAccessible(page);

    page.once("dialog", (question) => question.accept());
    await button(page, "Delete Older").click();
    await tab.reload();
    await expect(await tab.showDrafts()).toHaveText([/^Newer /]);
  });

  test(`the ${name} editor says when storage is full, and saves once a draft is deleted`, async ({ page }) => {
    const tab = await new EditorTab(page, editor).open();
    await tab.paste(`${editor.text("Large")}${`${editor.comment} filler\n`.repeat(300)}`);
    await tab.run();
    await page.evaluate(() => {
      for (let size = 1 << 22; size > 8; size >>= 1) {
        try {
          localStorage.setItem(`filler ${size}`, "x".repeat(size));
        } catch {
          // A smaller one may fit.
        }
      }
    });
    await tab.paste(editor.text("Small"));
    await tab.run();
    const warning = page.getByRole("alert").filter({ hasText: "storage is full" });
    await expect(warning).toBeVisible();

    page.once("dialog", (question) => question.accept());
    await expect(await tab.showDrafts()).toHaveText([/^Small /, /^Large /]);
    await button(page, "Delete Large").click();
    await page.keyboard.press("Escape");
    await expect(warning).toHaveCount(0);
    expect(await page.evaluate(() => JSON.stringify(localStorage).includes("Small"))).toBe(true);
  });
}

test("Revert keeps the working script and the edit, whether that was typed or pasted", async ({ page }) => {
  const tab = await new EditorTab(page, EDITORS.script).open();
  const good = EDITORS.script.text("Good");
  await tab.paste(good);
  await tab.run();
  for (const spoil of [() => tab.append("typo"), () => tab.paste("oops")]) {
    await spoil();
    await button(page, "Revert").click();
    expect(await tab.text()).toBe(good);
  }
  await EDITORS.script.openExample(page);
  await expect(tab.field).toContainText("the smallest node");
  expect((await tab.openAllDrafts()).sort()).toEqual([good, `${good}typo`, "oops"]);
});

test("undoing a pasted system leaves both systems among the drafts", async ({ page }) => {
  const tab = await new EditorTab(page, EDITORS.system).open();
  const texts = ["One", "Two"].map(EDITORS.system.text);
  for (const text of texts) {
    await tab.paste(text);
    await tab.run();
  }
  await button(page, "Undo the edit").click();
  await expect.poll(() => tab.text()).toBe(texts[0]);
  expect((await tab.openAllDrafts()).sort()).toEqual(texts);
});

test.describe("Make your own", () => {
  const STORY = "quorum: Berlin, Seoul, Lima\ntitle My story\nwrite x=1\n";

  async function writeStory(page) {
    const tab = new EditorTab(page, EDITORS.scenario);
    await open(page, "?lab=raft-election");
    await use(page, "Make your own");
    await tab.ready();
    await tab.paste(STORY);
    await expect.poll(() => shownStory(page)).toBe(STORY);
    return tab;
  }

  test("reopens the story after Back, after Close and from the home page", async ({ page }) => {
    const tab = await writeStory(page);
    for (const leave of [() => page.goBack(), () => button(page, "Close").click()]) {
      await leave();
      await expect(tab.field).toHaveCount(0);
      await settled(page);
      await use(page, "Make your own");
      await expect.poll(() => tab.text()).toBe(STORY);
      await expect.poll(() => shownStory(page)).toBe(STORY);
    }
    await open(page, "");
    await page.getByRole("link", { name: /^Tell your own story/ }).click();
    await expect.poll(() => tab.text()).toBe(STORY);
  });

  test("prefers a link's story, another lab's starter and a changed set-up to the latest draft", async ({ page }) => {
    const tab = await writeStory(page);
    await open(page, "?lab=quorum&make=1#scenario=quorum%0Asay:%20Theirs");
    await expect(tab.field).toContainText("say: Theirs");
    await open(page, "?lab=chord&make=1");
    await expect(tab.field).toContainText("chord");
    await open(page, "?lab=quorum&set.w=1&make=1");
    await expect(tab.field).toContainText("set w");
  });

  test("the form and a move on the picture edit the draft, and start no other", async ({ page }) => {
    const tab = await writeStory(page);
    await button(page, "Set up").click();
    await page.getByLabel("Names").fill("Rome, Seoul, Lima");
    await page.keyboard.press("Enter");
    await expect.poll(() => shownStory(page)).toContain("Rome");
    await page.keyboard.press("Escape");
    await page.evaluate(() => netsplit.apply({ do: "crash", node: "n2" }));
    await expect.poll(() => shownStory(page)).toContain("crash Seoul");
    await expect(await tab.showDrafts()).toHaveText([/^My story /]);
  });

  test("shows, shares, presents and keeps the author's story after a talk file", async ({ page }) => {
    const tab = await writeStory(page);
    const talk = "format = 1\ntitle = \"Theirs\"\n[[part]]\ntour = '''\nraft: Oslo, Paris, Tokyo\nelect Oslo\ncrash Oslo\n'''\n";
    await button(page, "Present").click();
    await page.locator(".talk-bar input").setInputFiles({ name: "talk.toml", mimeType: "text/plain", buffer: Buffer.from(talk) });
    await expect.poll(() => shownStory(page)).toContain("Oslo");
    await page.keyboard.press("PageDown");
    await page.keyboard.press("Escape");
    await expect.poll(() => shownStory(page)).toBe(STORY);

    await button(page, "Copy as Markdown").click();
    await expect.poll(() => page.evaluate(() => navigator.clipboard.readText())).toContain(STORY);
    await button(page, "Present").click();
    await expect(page.locator(".talk-bar")).toBeAttached();
    await page.keyboard.press("PageDown");
    await settled(page);
    expect(await shownStory(page)).toBe(STORY);
    await tab.reload();
    expect(await tab.text()).toBe(STORY);
  });
});

for (const [name, editor] of Object.entries(EDITORS)) {
  test(`the ${name} editor says that drafts may be erased once the browser has refused to keep them`, async ({ page }) => {
    await page.addInitScript(() => (navigator.storage.persist = async () => false));
    const tab = await new EditorTab(page, editor).open();
    const note = page.getByText("This browser may erase drafts.");
    await expect(note).toHaveCount(0);
    await tab.paste(editor.text("mine"));
    await expect(note).toBeVisible();
  });
}

// Tours as readers take them: to the end by mouse, by keyboard alone and by touch; questions, goals and endings; letting go
// and returning; from addresses, good and bad.
import { readFileSync } from "node:fs";
import { deflateRawSync } from "node:zlib";
import { control, use } from "./controls.mjs";
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";
import { filesOf, systems } from "./systems.mjs";

const state = (page) => page.evaluate(() => window.netsplit.getState());
const card = (page) => page.getByRole("region", { name: "Tour" });
const ending = (page) => page.getByRole("region", { name: "What next" });
const button = (page, name) => card(page).getByRole("button", { name, exact: true });
const tours = systems.flatMap((system) => filesOf(system, "tours", ".toml"));
const idOf = ({ pathname }) => /\/\d+-([^/]+)\.toml$/.exec(pathname)[1];
const source = (id) => readFileSync(tours.find((file) => idOf(file) === id), "utf8");
const fragment = (text) => `#tour1.${deflateRawSync(text).toString("base64url")}`;

/** How many steps a tour has. */
const stepsOf = (id) => source(id).split("[[step]]").length - 1;

/** What a tour uses of all that tours can: its keys but for a lab's settings, and the commands that it offers. */
const uses = (id) => {
  const text = source(id).replace(/^\[set\]\n(?!\[)(.+\n)*/m, "");
  return new Set([...text.matchAll(/^([\w-]+) *=|\bdo *= *"([\w-]+)"/gm)].map(([, key, command]) => key ?? command));
};

/** `NETSPLIT_TOURS=one,other` takes these to their ends, in all ways. */
const wanted = process.env.NETSPLIT_TOURS?.split(",");

/** Tours that together use all that tours can. That each tour on the shelf comes true is tested without a page, and that each
 * leaves the cluster free with the page's layout. */
const TOURS = wanted ?? (() => {
  const ids = tours.map(idOf).filter((id) => !id.endsWith("-explained"));
  const missing = new Set(ids.flatMap((id) => [...uses(id)]));
  const chosen = [];
  while (missing.size > 0) {
    const gain = (id) => [...uses(id)].filter((part) => missing.has(part)).length;
    const best = ids.reduce((best, id) => (gain(id) > gain(best) ? id : best));
    chosen.push(best);
    for (const part of uses(best)) missing.delete(part);
  }
  return chosen;
})();

/** The way to a tour: its lab and that lab's neighbour in the list, how many tours the lab has, and which of them it is. */
const wayTo = (page, id) =>
  page.evaluate((wanted) => {
    const labs = window.netsplit.labs();
    const place = labs.findIndex((lab) => lab.tours.some((tour) => tour.id === wanted));
    const { id: lab, tours } = labs[place];
    const [neighbour, key] = place > 0 ? [labs[place - 1].id, "ArrowDown"] : [labs[1].id, "ArrowUp"];
    return { lab, neighbour, key, count: tours.length, which: tours.findIndex((tour) => tour.id === wanted) };
  }, id);

/** Every step's picture is the same for everybody, so a test may watch it faster than a reader, and each time faster than before. */
const hurry = (page) =>
  page.evaluate(() => window.netsplit.setSpeed(Math.min(8, Math.max(0.3, window.netsplit.getState().speed * 2))));

/** The step says that one may go on. */
const ready = (page) => expect(card(page).locator("#tour-next")).toHaveClass(/primary/);

/** Answers the step's question, does what it asks for, and waits until that has come true; `press` presses a button of the card,
 * and `say` gives the first answer. */
async function through(page, press, say = press) {
  const open = card(page).locator(".answers button[aria-disabled=false]");
  if (await open.count()) {
    expect((await state(page)).playing, "nothing happens before somebody has answered").toBe(false);
    await hurry(page);
    await say(open.first());
    await expect(card(page).locator(".answers button").first()).toHaveAttribute("aria-pressed", "true");
  }
  await hurry(page);
  const asked = card(page).locator(".tour-offer");
  if (await asked.count()) {
    await press(asked);
    await hurry(page);
  }
  await ready(page);
  expect((await state(page)).playing).toBe(false);
}

const violated = ({ verdicts }) => verdicts.filter(({ status }) => status === "violated").map(({ property }) => property);

// A tour is played to its end, and a part of it again.
test.describe.configure({ timeout: 180_000 });

for (const id of TOURS) {
  const count = stepsOf(id);

  test(`${id} to its end by mouse`, async ({ page }) => {
    await open(page, `?tour=${id}`);
    const digests = [];
    for (let step = 1; step <= count; step += 1) {
      await expect(card(page)).toContainText(`Step ${step} of ${count}`);
      await through(page, (asked) => asked.click());
      digests.push((await state(page)).state_hash);
      if (step < count) await button(page, "Next").click();
    }
    // Back to the middle and on again: the same moments.
    await button(page, "Back").click();
    await button(page, "Back").click();
    await expect(card(page)).toContainText(`Step ${count - 2} of ${count}`);
    for (let step = count - 2; step <= count; step += 1) {
      await through(page, (asked) => asked.click());
      expect((await state(page)).state_hash, `step ${step}`).toBe(digests[step - 1]);
      await button(page, step < count ? "Next" : "Finish").click();
    }
    await expect(card(page)).toHaveCount(0);
    await expect(ending(page).getByRole("heading")).toHaveText(/^You saw .+\.$/);
    await expect(page.getByRole("alert")).toHaveCount(0);
  });

  test(`${id} to its end by keyboard alone`, async ({ page }) => {
    await open(page);
    const way = await wayTo(page, id);
    await open(page, `?lab=${way.neighbour}`);
    const lab = page.getByRole("combobox", { name: "Lab" });
    await expect(lab).toHaveValue(way.neighbour);
    await lab.focus();
    await page.keyboard.press(way.key);
    await expect(lab).toHaveValue(way.lab);
    const offer = page.locator("header").getByRole("button", { name: "Tour", exact: true });
    for (let presses = 0; presses < 20 && !(await offer.evaluate((element) => element === document.activeElement)); presses += 1) {
      await page.keyboard.press("Tab");
    }
    await page.keyboard.press("Enter");
    // A lab with one tour only starts it at once.
    if (way.count > 1) {
      const list = page.getByRole("dialog", { name: "Tours of this lab" });
      await expect(list).toBeVisible();
      await page.keyboard.press("Tab");
      for (let place = 0; place < way.which; place += 1) await page.keyboard.press("Tab");
      await page.keyboard.press("Enter");
      await expect(list).toHaveCount(0);
    }
    for (let step = 1; step <= count; step += 1) {
      await expect(card(page)).toContainText(`Step ${step} of ${count}`);
      const press = async (asked) => {
        await settled(page);
        await asked.focus();
        await page.keyboard.press("Enter");
        // The button is gone or says something else; focus is where one goes on.
        await expect(card(page).locator("#tour-next")).toBeFocused();
      };
      await through(page, press, () => page.keyboard.press("1"));
      await page.keyboard.press(step % 2 === 0 ? "n" : "PageDown");
    }
    await expect(card(page)).toHaveCount(0);
    await expect(ending(page).getByRole("button", { name: "Play with this run" })).toBeFocused();
    await page.keyboard.press("Enter");
    await expect(ending(page)).toHaveCount(0);
    await expect(offer).toBeFocused();
  });
}

for (const id of wanted ?? ["cut-the-leader-off"]) {
  test(`${id} to its end by touch`, async ({ browser, baseURL }) => {
    const context = await browser.newContext({ baseURL, viewport: { width: 390, height: 844 }, isMobile: true, hasTouch: true });
    const page = await context.newPage();
    await open(page, `?tour=${id}`);
    const count = stepsOf(id);
    for (let step = 1; step <= count; step += 1) {
      await expect(card(page)).toContainText(`Step ${step} of ${count}`);
      await through(page, (asked) => asked.tap());
      await settled(page);
      // The card covers no node, and every target has the size of a thumb.
      const { y } = await card(page).boundingBox();
      for (const node of await page.locator(".layers .node").all()) {
        const box = await node.boundingBox();
        expect(box.y + box.height, `step ${step}`).toBeLessThanOrEqual(y + 1);
      }
      await expect(card(page).locator("#tour-next")).toBeInViewport({ ratio: 1 });
      for (const target of await card(page).getByRole("button").all()) {
        const box = await target.boundingBox();
        expect(Math.min(box.width, box.height)).toBeGreaterThanOrEqual(44);
      }
      if (step === 4) await expectAccessible(page);
      await card(page).locator("#tour-next").tap();
    }
    await expect(card(page)).toHaveCount(0);
    await context.close();
  });
}

test("a tour asks before it tells: what was predicted stands beside what happened", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off");
  const answers = card(page).getByRole("group");
  const answer = (name) => answers.getByRole("button", { name });
  await expect(answers).toHaveAccessibleName("Who will ask for votes first?");
  await hurry(page);
  await answer("n1").click();
  await ready(page);
  await expect(card(page)).toContainText("Not “n1”. It was n3: its timer was the shortest.");
  await expect(answer("n3")).toHaveClass("so");
  await expect(answer("n1")).toHaveAttribute("aria-pressed", "true");
  await expectAccessible(page);
  // What is known is not asked any more.
  await answer("n4").click({ force: true });
  await expect(answer("n4")).toHaveAttribute("aria-pressed", "false");
  for (let step = 1; step < 4; step += 1) await button(page, "Next").click();
  await expect(button(page, "Cut n3 off")).toHaveCount(0);
  await answer("it stays leader").click();
  await expect(button(page, "Cut n3 off")).toBeFocused();
  await button(page, "Cut n3 off").click();
  await hurry(page);
  await ready(page);
  await expect(card(page)).toContainText("You were right. It stays leader");
  // Who does something else is told what came of that.
  await button(page, "Next").click();
  await button(page, "Back").click();
  await answer("it steps down").click();
  await page.getByRole("button", { name: /^n3, leader/ }).dblclick();
  await page.evaluate(() => window.netsplit.seek(window.netsplit.getState().time_us + 400_000));
  await expect(card(page)).toContainText("Not “it steps down”. This time something else happened.");
});

test("a tour's goal is reached in one's own way, and the page ticks it", async ({ page }) => {
  await open(page, "?tour=what-a-ring-cannot-do");
  await button(page, "Next").click();
  const goal = card(page).getByRole("list", { name: "Goals" }).getByRole("listitem");
  await expect(goal).toHaveText("To reach: No server owns more than 25%");
  await page.getByRole("slider", { name: /Virtual nodes per weight/ }).fill("2");
  const later = () => page.evaluate(() => window.netsplit.seek(window.netsplit.getState().time_us + 200_000));
  await later();
  await expect(goal).toHaveText(/^To reach/);
  await page.evaluate(() => window.netsplit.apply({ do: "request", node: "a1", op: { "virtual-nodes": 40 } }));
  await later();
  await expect(goal).toHaveText(/^Reached/);
  await ready(page);
});

test("a tour ends with what there was to see, the next one, and its run", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off");
  for (let step = 1; step < 8; step += 1) await button(page, "Next").click();
  const end = await state(page);
  await button(page, "Finish").click();
  await expect(ending(page).getByRole("heading")).toHaveText("You saw two leaders at once, and why that does no harm.");
  await expectAccessible(page);
  await ending(page).getByRole("button", { name: "Next: Votes and crashes in Raft" }).click();
  await expect(card(page).getByRole("heading", { name: "Votes and crashes in Raft" })).toBeVisible();
  await page.goto("about:blank");
  await open(page, "?tour=cut-the-leader-off");
  for (let step = 1; step < 8; step += 1) await button(page, "Next").click();
  await button(page, "Finish").click();
  await ending(page).getByRole("button", { name: "Play with this run" }).click();
  await expect(ending(page)).toHaveCount(0);
  const now = await state(page);
  expect(now.playing).toBe(true);
  expect(now.time_us).toBeGreaterThanOrEqual(end.time_us);
  expect((await page.evaluate(() => window.netsplit.run().commands)).length).toBeGreaterThan(0);
});

test("a tour from a lab's menu borrows the address, and a linked tour keeps its step", async ({ page }) => {
  await open(page, "?lab=raft-election&name.n3=Oslo");
  await page.locator("header").getByRole("button", { name: "Tour", exact: true }).click();
  await page.getByRole("dialog", { name: "Tours of this lab" }).getByRole("button", { name: "Cut the leader off" }).click();
  await button(page, "Next").click();
  await expect(page).toHaveURL(/\?tour=cut-the-leader-off&name.n3=Oslo&step=2$/);
  await button(page, "Leave the tour").click();
  await expect(page).toHaveURL(/\?lab=raft-election&name.n3=Oslo$/);

  await open(page, fragment(source("cut-the-leader-off")));
  await button(page, "Next").click();
  await page.getByRole("combobox", { name: "Lab" }).selectOption("raft-log");
  await expect(card(page)).toHaveCount(0);
  await page.goBack();
  await expect(card(page)).toContainText("Step 2 of 8");
  await page.evaluate(() => window.netsplit.loadTour("cut-the-leader-off", 4));
  expect(page.url()).not.toContain("step=");
});

test("what a tour says is what is there", async ({ page }) => {
  await open(page, "?tour=two-leaders-one-term");
  for (const wanted of [[], [], [], ["election-safety"], ["election-safety", "state-machine-safety"], []]) {
    await through(page, (asked) => asked.click());
    expect(violated(await state(page))).toEqual(expect.arrayContaining(wanted));
    if (wanted.length === 0) expect(violated(await state(page))).toEqual([]);
    await button(page, "Next").click();
  }
  expect(await state(page)).toMatchObject({ variant: "correct" });
});

test("a reader does it by hand, lets go, and returns", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off");
  for (let step = 1; step < 4; step += 1) await button(page, "Next").click();
  await expect(card(page)).toContainText("Step 4 of 8");
  const home = await state(page);
  expect(home.playing).toBe(false);
  for (const other of ["n1–n3", "n2–n3", "n3–n4", "n3–n5"]) await page.getByRole("switch", { name: `Link ${other}` }).click();
  await expect(button(page, "Watch")).toBeVisible();
  await hurry(page);
  await button(page, "Watch").click();
  await ready(page);
  // What was done by hand is replaced: everybody sees the same from here on.
  await button(page, "Next").click();
  await expect(card(page)).toContainText("Step 5 of 8");
  const fifth = await page.evaluate(() => {
    window.netsplit.pause();
    window.netsplit.seek(434_994);
    return window.netsplit.getState();
  });
  expect(fifth.nodes.filter((node) => node.role === "leader").map((node) => node.id)).toEqual(["n3", "n4"]);
  await button(page, "Back").click();
  expect((await state(page)).state_hash).toBe(home.state_hash);
  await button(page, "Back").click();

  await page.getByRole("button", { name: /^n1, follower/ }).dblclick();
  await expect(card(page)).toContainText("You have left the tour.");
  await page.getByRole("button", { name: "Undo" }).click();
  await expect(card(page)).not.toContainText("You have left the tour.");
  await page.getByRole("slider", { name: "Time", exact: true }).fill("20000");
  await expect(card(page)).toContainText("You have left the tour.");
  await button(page, "Return to the tour").click();
  await expect(card(page)).not.toContainText("You have left the tour.");
  await page.getByRole("combobox", { name: "Variant" }).selectOption({ label: "Bug: wins by waiting" });
  await expect(card(page)).toContainText("You have left the tour.");
  await button(page, "Return to the tour").click();
  expect(await state(page)).toMatchObject({ variant: "correct" });
  await expect(card(page)).toContainText("Step 3 of 8");
});

test("a step whose bound has passed starts again", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off");
  for (let step = 1; step < 4; step += 1) await button(page, "Next").click();
  const home = await state(page);
  for (const node of ["n1", "n2", "n3"]) await page.getByRole("button", { name: new RegExp(`^${node}, `) }).dblclick();
  await page.evaluate(() => window.netsplit.seek(2_000_000));
  await expect(card(page)).toContainText("That did not happen in time.");
  await button(page, "Restart this step").click();
  expect(await state(page)).toMatchObject({ state_hash: home.state_hash, playing: false });
});

test("keys go to whatever uses them first", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off");
  await button(page, "Next").click();
  await page.evaluate(() => window.netsplit.pause());
  const before = (await state(page)).time_us;
  await page.getByRole("slider", { name: "Time", exact: true }).focus();
  await page.keyboard.press("PageUp");
  expect((await state(page)).time_us).toBeGreaterThan(before);
  await expect(card(page)).toContainText("Step 2 of 8");
  await (await control(page, "Speed", { role: "slider" })).focus();
  await page.keyboard.press("n");
  await expect(card(page)).toContainText("Step 2 of 8");
  await use(page, "Share");
  await page.getByRole("textbox", { name: "Link to this run" }).focus();
  await page.keyboard.press("Escape");
  await expect(card(page)).toBeVisible();
  await button(page, "Next").focus();
  await page.keyboard.press("p");
  await expect(card(page)).toContainText("Step 1 of 8");
  await page.keyboard.press("PageUp");
  await expect(card(page)).toContainText("Step 1 of 8");
  await page.keyboard.press("Escape");
  await expect(card(page)).toHaveCount(0);
  await page.keyboard.press("n");
  await expect(card(page)).toHaveCount(0);
});

test("a tour is fine for everybody, in both themes", async ({ page }) => {
  await open(page, "?tour=committed-and-gone&theme=light");
  await expect(card(page)).toHaveAttribute("aria-label", "Tour");
  await expectAccessible(page);
  await through(page, (asked) => asked.click());
  await use(page, "Dark theme");
  await expectAccessible(page);
  await button(page, "Leave the tour").click();
  await page.getByRole("combobox", { name: "Lab" }).selectOption("raft-election");
  await settled(page);
  await page.locator("header").getByRole("button", { name: "Tour", exact: true }).click();
  // The whole page, but for the tabs: the open menu covers part of one, which counts as too small.
  await expectAccessible(page, { exclude: [[".tabs"]] });
});

test("a step that names no lens closes the panel on the lab's own, whichever step came before", async ({ page }) => {
  const steps = ['words = "One."', 'words = "Two."\nlens = ["wire"]', 'words = "Three."'].map((step) => `[[step]]\n${step}\n`);
  await open(page, fragment(`format = 3\nid = "lenses"\ntitle = "Lenses"\nsummary = "Lenses."\nlab = "raft-election"\n${steps.join("")}`));
  const selected = page.getByRole("tab", { selected: true });
  await expect(page.locator("html")).not.toHaveAttribute("data-panel");
  await button(page, "Next").click();
  await expect(page.locator(".lens-wire:not(.unseen *)")).toBeInViewport();
  await button(page, "Next").click();
  await expect(page.locator("html")).not.toHaveAttribute("data-panel");
  await page.locator("#status").click();
  await expect(selected).toContainText("Checks");
});

test("a figure's step does not end on a callout about an earlier moment", async ({ page }) => {
  await open(page, "?tour=own-node&step=2&embed=1&guide=0&paused=1");
  await use(page, "Play");
  await page.waitForFunction(() => window.netsplit.getTour().standing === "reached");
  await expect(page.locator(".caption h1")).toContainText(/^The nodes have\s*converged/);
});

test("the header does not name the bug until the question is answered", async ({ page }) => {
  await open(page, "?tour=own-node");
  const variant = page.getByRole("combobox", { name: "Variant" }).locator("option:checked");
  await expect(variant).toHaveText("Bug: broadcast template");
  await page.evaluate(() => window.netsplit.goToStep(2));
  await expect(variant).toHaveText("Bug: shown after you answer");
  await button(page, "No").click();
  await expect(variant).toHaveText("Bug: broadcast template");
});

test("with reduced motion a step plays only when one asks for it", async ({ page }) => {
  await page.emulateMedia({ reducedMotion: "reduce" });
  await open(page, "?tour=cut-the-leader-off");
  await button(page, "Next").click();
  expect((await state(page)).playing).toBe(false);
  await hurry(page);
  await button(page, "Watch").click();
  await ready(page);
});

test("a tour comes in a link, and from a file below the page", async ({ page }) => {
  const text = source("cut-the-leader-off").replace('title = "Cut the leader off"', 'title = "My own"');
  await open(page, fragment(text));
  await expect(card(page).getByRole("heading", { name: "My own" })).toBeVisible();
  expect((await state(page)).playing).toBe(false);
  await page.route("**/lessons/mine.toml", (route) => route.fulfill({ body: text, contentType: "application/toml" }));
  await page.goto("about:blank");
  await open(page, "?tour=lessons/mine.toml");
  await expect(card(page).getByRole("heading", { name: "My own" })).toBeVisible();
  // Another one behind the # of the same page.
  await page.evaluate((next) => { location.hash = next; }, fragment(text.replace("My own", "Another")));
  await expect(card(page).getByRole("heading", { name: "Another" })).toBeVisible();
});

test("what is wrong with a tour is said by line, step and field", async ({ page, complaints }) => {
  complaints.allow(/Failed to load resource/);
  const text = source("cut-the-leader-off");
  const alert = page.getByRole("alert");
  const cases = [
    [fragment(text.replace('candidate", node = "n3"', 'candidate", node = "n9"')), /tour: line \d+, step 1: predict\.answers\[1\]\.when\.node: unknown node "n9"/],
    [fragment(text.replace("[[step]]", "[[step]]\ncolour = 1")), /tour: line \d+, step 1: colour: unknown field/],
    [fragment("<img src=x onerror=alert(1)>"), /tour: line 1: there is no lab "<img src=x/],
    [fragment("title = <img src=x onerror=alert(1)>"), /tour: line 1: is not TOML/],
    ["#tour1.broken!", /tour: is damaged/],
    ["#tour7.abc", /tour: expected the prefix "tour1\.", found "tour7"/],
    [fragment("#".repeat(300_000)), /tour: is too large: it inflates to more than 256 KiB/],
    ["?tour=nope", /tour: unknown tour "nope"; expected one of cut-the-leader-off/],
    ["?tour=gone.toml", /tour: gone\.toml cannot be fetched: the server says 404 for http.*\/gone\.toml/],
    ["?tour=https://example.org/a.toml", /must be a path on this site/],
    ["?tour=//example.org/a.toml", /must be a path on this site/],
  ];
  for (const [address, wanted] of cases) {
    await page.goto("about:blank");
    await open(page, address);
    await expect(alert, address).toContainText(wanted);
    await expect(card(page)).toHaveCount(0);
    expect((await state(page)).lab).toBe("raft-election");
  }
  // What else is wrong with the address is said together with a tour that is fine.
  await page.goto("about:blank");
  await open(page, "?tour=cut-the-leader-off&theme=blue");
  await expect(alert).toContainText("theme: expected light, dark or auto");
  await expect(card(page)).toBeVisible();
});

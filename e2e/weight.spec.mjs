// What a screen asks for until it can be played with: how many requests, and how many bytes after brotli.
import { use } from "./controls.mjs";
import { expect, open, settled, test } from "./fixtures.mjs";
import { PER_LAB, selectedLabs } from "./selection.mjs";
import { builtFile, builtFiles, HAS_FINAL_SIZES, weight } from "./sizes.mjs";

/** Alarms for accidents such as a lab linked into the player, in bytes after brotli. Raise one if honest work crosses it. */
const LIMITS = { home: 1_275_000, lab: 1_475_000, labWithEditor: 2_250_000, fence: 2_000_000 };
const WITH_EDITOR = ["own-node", "own-system"];
/** The labs closest to their limits. They are measured whichever labs are selected, because shared code pushes them over first. */
const HEAVIEST = ["vector-clocks", ...WITH_EDITOR];

function limitOf(screen) {
  if (screen.startsWith("home")) return LIMITS.home;
  return WITH_EDITOR.includes(screen) ? LIMITS.labWithEditor : LIMITS.lab;
}

const stemOf = (file) => file.replace(/-[0-9a-f]{16}\.wasm$/, "");

/** Opens a screen as on a first visit. Returns the files that it asks for. */
async function visit(page, query, works, isWithheld = () => false) {
  const [asked, withheld] = [new Set(), []];
  await page.route("**/*", (route) => {
    const file = new URL(route.request().url()).pathname.slice(1) || "index.html";
    if (isWithheld(file)) return withheld.push(route);
    // The browser asks for the icon when it likes.
    if (!file.startsWith("icon-")) asked.add(file);
    return route.continue();
  });
  await page.goto(`./${query}`);
  await works(withheld);
  await settled(page, withheld.length);
  await page.evaluate(() => localStorage.clear());
  const files = [...asked];
  await page.goto("about:blank");
  await page.unrouteAll({ behavior: "ignoreErrors" });
  expect(builtFiles()).toEqual(expect.arrayContaining(files));
  return files;
}

async function plays(page) {
  await expect(page.getByRole("button", { name: "Pause", exact: true }).first()).toBeVisible();
  const time = page.locator("output.time").first();
  await expect(time).not.toHaveText(await time.textContent());
}

function expectWithinBudget(screen, files) {
  expect.soft(files.map(stemOf), screen).not.toContain("scenarios");
  expectAtMost(limitOf(screen), screen, files);
}

function expectAtMost(limit, screen, files) {
  if (!HAS_FINAL_SIZES) return;
  const bytes = files.reduce((sum, file) => sum + weight(file), 0);
  console.log(`${screen}: ${Math.round(bytes / 1000)} KB in ${files.length} requests`);
  expect.soft(bytes, `${screen}: ${files.map(stemOf).join(" ")}`).toBeLessThanOrEqual(limit);
}

test("the first screen of the home page keeps to its budget", async ({ page }) => {
  test.slow();
  const hero = ["consensus", "raft", "raft-election"].map((chunk) => builtFile(chunk, "wasm"));
  const searches = async (withheld) => {
    // The first query fetches the search of the manual, which the first screen must work without.
    await page.route(/\/manual-\w+\.(js|css)$/, () => {});
    await page.getByRole("searchbox", { name: "Search labs" }).fill("xyzzy");
    await expect(page.getByText(/^No lab matches/)).toBeVisible();
    await expect.poll(() => withheld.length).toBe(hero.length);
  };
  expectWithinBudget("home, without its hero", await visit(page, "", searches, (file) => hero.includes(file)));
  expectWithinBudget("home", await visit(page, "", () => plays(page)));
});

for (const id of new Set([...HEAVIEST, ...selectedLabs.map(({ id }) => id)])) {
  test(`the first screen of ${id} keeps to its budget`, HEAVIEST.includes(id) ? {} : PER_LAB, async ({ page }) => {
    test.slow();
    expectWithinBudget(id, await visit(page, `?lab=${id}`, () => plays(page)));
  });
}

test("the compiler loads only with a scenario, and a scenario does without the workbench", async ({ page }) => {
  const chunksOf = async (query, works) => (await visit(page, query, works)).map(stemOf);
  const ready = () => page.evaluate(() => netsplit.ready.then(() => {}));

  const withTools = await chunksOf("?lab=raft-election&paused=1", async () => {
    await ready();
    await use(page, "Share");
    await expect(page.getByLabel("Open a saved run")).toBeAttached();
    await page.evaluate(() => netsplit.export({}));
  });
  expect(withTools).toEqual(expect.arrayContaining(["workbench", "tools"]));
  expect(withTools).not.toContain("scenarios");

  const withScenario = await chunksOf("#scenario=raft%0Asay:%20Mine", () => expect(page.locator(".tour-words")).toHaveText("Mine"));
  expect(withScenario).toContain("scenarios");
  expect(withScenario).not.toContain("workbench");
});

test("a fence fetches only what it plays", async ({ page, context }) => {
  test.slow();
  const chunksOf = async (story) => {
    // The context also sees the requests of the worker that draws the figure.
    const asked = new Set();
    const note = (request) => asked.add(new URL(request.url()).pathname.slice(1) || "index.html");
    context.on("request", note);
    await page.route("**/post.html", (route) =>
      route.fulfill({ contentType: "text/html", body: `<script src="fence.js" defer></script><pre><code class="language-netsplit">${story}</code></pre>` }));
    await page.goto("post.html");
    await page.getByRole("button", { name: "Try it yourself" }).click();
    await expect(page.getByRole("button", { name: "Back to the story" })).toBeVisible();
    context.off("request", note);

    const files = [...asked].filter((file) => file !== "post.html" && !file.includes("icon"));
    return { chunks: files.map(stemOf), files };
  };

  const raft = await chunksOf("raft: A, B, C\nelect A\ncrash A");
  expect(raft.chunks).toEqual(expect.arrayContaining(["still", "scenarios"]));
  expect(raft.chunks.filter((chunk) => ["tools", "workbench", "diagram"].includes(chunk))).toEqual([]);
  expectAtMost(LIMITS.fence, "a Raft fence, drawn and live", raft.files);

  expect((await chunksOf("clocks: P1, P2\nP1 -> P2: m1")).chunks).toContain("diagram");
});

for (const { id } of selectedLabs.filter(({ id }) => id !== "raft-election")) {
  test(`switching to ${id} takes four requests at most, and more only for an editor`, PER_LAB, async ({ page }) => {
    await open(page, "?lab=raft-election&paused=1");
    const asked = [];
    const note = (request) => !request.url().includes("/icon-") && asked.push(request.url());
    page.on("request", note);
    await page.getByRole("combobox", { name: "Lab" }).selectOption(id);
    await expect.poll(() => page.evaluate(() => window.netsplit.getState().lab)).toBe(id);
    await settled(page);
    page.off("request", note);
    const forEditor = WITH_EDITOR.includes(id) ? asked.filter((url) => /\/(sandbox|script|system|diagram|shared|workbench|tools)-/.test(url)).length : 0;
    expect.soft(asked.length - forEditor, `${id}: ${asked.join(" ")}`).toBeLessThanOrEqual(4);
    expect(asked.length, id).toBeGreaterThanOrEqual(1);
  });
}

// Scenarios that make the page write to the browser's storage, each with a way to observe what it reads back.
import { openTab, statusChip, use } from "../controls.mjs";
import { expect, open, settled } from "../fixtures.mjs";
import { replaceTourText, tourFieldText } from "../tour-editor.mjs";
import { systemText } from "./calls.mjs";
import { exportProgress } from "./files.mjs";

const LAB = "?lab=raft-election&paused=1";
const tourText = (title) => `format = 2\nid = "draft"\ntitle = "${title}"\nsummary = "Über ✓"\nlab = "raft-election"\n\n[[step]]\nwords = "First."\n`;
const TALK = `format = 1\ntitle = "A talk"\n[[part]]\nlab = "paxos"\n[[part]]\ntour = '''\n${tourText("Second part")}[[step]]\nwords = "Second."\n'''\n`;

const button = (page, name) => page.getByRole("button", { name });
const scriptField = (page) => page.getByRole("textbox", { name: /^Script/ });
const systemField = (page) => page.getByRole("textbox", { name: /^System/ });
const scenarioField = (page) => page.getByRole("textbox", { name: "Scenario" });
// Up to 0.6.0, it is called Examples.
const scenarioOpener = (page) => button(page, /^(Open|Examples)$/);
const systemMenu = (page) => page.getByRole("combobox", { name: "New, open, save" });
const soundSwitch = (page) => page.getByRole("switch", { name: /^Sound/ });
const stored = (page, key) => page.evaluate((key) => localStorage.getItem(key), key);

/** The text of each line of an editor, without the outcome and the messages that are drawn in it. */
function textsWithoutNotes(lines) {
  return lines.map((line) => {
    const copy = line.cloneNode(true);
    copy.querySelector(".cm-notes")?.remove();
    return copy.textContent;
  });
}

/** Opens a page as a visitor does. Asking for `netsplit.ready` would end a first visit. */
async function visit(page, address) {
  await page.goto(`./${address}`);
  await expect(page.locator(".node").first()).toBeVisible({ timeout: 60_000 });
  await settled(page);
}

const firstVisitStage = (page) => page.locator("html").getAttribute("data-first-visit");

/** Runs in the page. */
function describeWork() {
  const { lab, variant, seed, set, time_us, branch, branches } = window.netsplit.getState();
  return { lab, variant, seed, set, time_us, branch, branches, commands: window.netsplit.run().commands };
}

const TOUR_DRAFTS = {
  async write(page) {
    await open(page, `${LAB}&edit=1`);
    await replaceTourText(page, tourText("Older draft"));
    await button(page, "Open…").click();
    await button(page, "New tour of this run").click();
    await replaceTourText(page, tourText("Newer draft"));
  },
  async read(page, address) {
    await open(page, address);
    await expect.poll(() => tourFieldText(page)).not.toBe("");
    const current = await tourFieldText(page);
    await button(page, "Open…").click();
    await button(page, /^Older draft/).click();
    await expect.poll(() => tourFieldText(page)).not.toBe(current);
    return { current, other: await tourFieldText(page) };
  },
};

/** `write` uses the page. `read` starts with only that storage, and returns what the page has made of it. */
const FIRST_SCENARIOS = {
  "a first visit that has seen the signs": {
    async write(page) {
      await visit(page, "?lab=raft-election");
      await expect.poll(() => stored(page, "netsplit-visited")).toBe("signs");
    },
    async read(page) {
      await visit(page, "?lab=raft-election");
      return { firstVisit: await firstVisitStage(page), visited: await stored(page, "netsplit-visited") };
    },
  },

  "a returning visitor's labs, challenges and sound": {
    async write(page) {
      await open(page, "?lab=paxos&paused=1");
      await open(page, `${LAB}&t=500ms&lens=checks`);
      await page.evaluate(() => {
        for (const node of ["n1", "n2", "n4", "n5"]) window.netsplit.apply({ do: "request", node, op: "time-out" });
        window.netsplit.seek(1_000_000);
      });
      await expect(page.locator(".challenges .met")).toHaveCount(1);
      await use(page, "Dark theme");
      await use(page, "Help");
      await soundSwitch(page).check();
    },
    async read(page) {
      await visit(page, "");
      const firstVisit = await firstVisitStage(page);
      const opened = page.getByRole("link").filter({ hasText: "opened before" });
      await expect(opened.first()).toBeAttached();
      const labs = await opened.evaluateAll((links) => links.map((link) => new URL(link.href).searchParams.get("lab")).sort());
      await open(page, `${LAB}&lens=checks`);
      await use(page, "Help");
      return { firstVisit, labs, challengesMet: await page.locator(".challenges .met").count(), sound: await soundSwitch(page).isChecked() };
    },
  },

  "a tab's run, its branches and the run before it": {
    async write(page) {
      await open(page, `${LAB}&seed=7&set.nodes=3&t=400ms`);
      await page.evaluate(() => window.netsplit.apply({ do: "pause", node: "n2" }));
      await page.getByRole("combobox", { name: "Variant" }).selectOption("forgets-vote");
      await page.evaluate(() => {
        const { netsplit } = window;
        netsplit.seek(1_000_000);
        netsplit.apply({ do: "crash", node: "n1" });
        netsplit.seek(600_000);
        netsplit.apply({ do: "partition", groups: [["n1"], ["n2", "n3"]] });
        netsplit.seek(900_000);
      });
      await settled(page);
      await page.reload();
      await expect(button(page, /^Back to the run before/)).toBeVisible({ timeout: 60_000 });
    },
    async read(page, address) {
      await open(page, address);
      await page.reload();
      await page.evaluate(() => window.netsplit.ready.then(() => undefined));
      await expect(button(page, /^Back to the run before/)).toBeVisible();
      const shown = await page.evaluate(describeWork);
      await page.evaluate(() => window.netsplit.setBranch("a"));
      const otherBranch = await page.evaluate(describeWork);
      await button(page, /^Back to the run before/).click();
      return { shown, otherBranch, before: await page.evaluate(describeWork) };
    },
  },

  // Up to 0.3.0, each draft has a key of its own.
  "drafts of tours": TOUR_DRAFTS,
  "drafts of tours under one key": TOUR_DRAFTS,

  "drafts of scenarios": {
    async write(page) {
      await open(page, "?lab=quorum&make=1");
      await expect(scenarioField(page)).toContainText("quorum");
      await scenarioField(page).press("ControlOrMeta+a");
      await page.keyboard.insertText("quorum: A, B, C\nsay: Über ✓\ncrash Nobody");
      await expect.poll(() => stored(page, "netsplit.scenario-drafts")).toContain("crash Nobody");
    },
    async read(page, address) {
      const lines = () => scenarioField(page).locator(".cm-line").evaluateAll(textsWithoutNotes);
      await open(page, address);
      await expect(scenarioField(page)).toContainText("crash Nobody");
      const current = await lines();
      await scenarioOpener(page).click();
      await button(page, /Mermaid/).click();
      await expect(scenarioField(page)).toContainText("sequenceDiagram");
      await scenarioOpener(page).click();
      await button(page, /^quorum/).click();
      await expect(scenarioField(page)).toContainText("crash Nobody");
      return { current, listed: await lines() };
    },
  },

  "an open panel": {
    async write(page) {
      await open(page, LAB);
      await openTab(page, "Checks");
    },
    async read(page) {
      await open(page, "?lab=paxos&paused=1");
      return { expanded: await statusChip(page).getAttribute("aria-expanded") };
    },
  },

  "drafts of scripts": {
    async write(page) {
      for (const [workload, title] of [["unique-ids", "Older draft"], ["echo", "Newer draft"]]) {
        await open(page, `?lab=own-node&paused=1&set.workload=${workload}`);
        await scriptField(page).press("ControlOrMeta+a");
        await page.keyboard.insertText(`// ${title}: Über ✓`);
        await expect.poll(() => stored(page, "netsplit-script-drafts")).toContain(title);
      }
    },
    async read(page, address) {
      await open(page, address);
      const menu = page.getByRole("combobox", { name: "Open or save a script" });
      const drafts = {};
      for (const title of ["Older draft", "Newer draft"]) {
        await menu.focus();
        await menu.selectOption({ label: await menu.getByRole("option", { name: title }).textContent() });
        await expect.poll(() => page.evaluate(() => window.netsplit.run().script)).toContain(title);
        const { script, set } = await page.evaluate(() => window.netsplit.run());
        drafts[title] = { script, workload: set.workload };
      }
      return drafts;
    },
  },

  "a draft of a tour with a system": {
    async write(page) {
      await open(page, "?lab=own-system&paused=1&edit=1");
      const head = `format = 5\nid = "draft"\ntitle = "Draft"\nsummary = "Über ✓"\nlab = "own-system"\n`;
      await replaceTourText(page, `${head}system = """\n${systemText("In a tour")}"""\n[[step]]\nwords = "First."\n`);
    },
    async read(page, address) {
      await open(page, address);
      await expect.poll(() => page.evaluate(() => window.netsplit.getTour()?.id)).toBe("draft");
      return { text: await tourFieldText(page), system: await page.evaluate(() => window.netsplit.run().system) };
    },
  },

  "drafts of systems": {
    async write(page) {
      for (const text of [systemText("Valid draft"), `${systemText("Broken draft")}wrong = 1\n`]) {
        await page.goto("about:blank");
        await open(page, "?lab=own-system&paused=1");
        await openTab(page, "Edit");
        await systemMenu(page).selectOption({ label: "Edit as text" });
        await systemField(page).press("ControlOrMeta+a");
        await page.keyboard.insertText(text);
        await page.keyboard.press("ControlOrMeta+Enter");
        await expect.poll(() => stored(page, "netsplit-system-drafts")).toContain(JSON.stringify(text));
      }
    },
    async read(page, address) {
      await open(page, address);
      await openTab(page, "Edit");
      await expect(systemField(page)).toContainText("Broken draft");
      const broken = await systemField(page).locator(".cm-line").allTextContents();
      await button(page, "Undo the edit").click();
      if (await button(page, "As forms").isVisible()) await button(page, "As forms").click();
      await systemMenu(page).selectOption({ label: await page.getByRole("option", { name: /^Valid draft/ }).textContent() });
      await expect.poll(() => page.evaluate(() => window.netsplit.run().system)).toContain("Valid draft");
      return { broken, valid: await page.evaluate(() => window.netsplit.run().system) };
    },
  },

  "a solved challenge and a finished tour": {
    async write(page) {
      await open(page, "?challenge=work-queue/lose-a-job");
      await page.evaluate(() => {
        for (const node of ["c1", "c3"]) window.netsplit.apply({ do: "crash", node });
        window.netsplit.play();
      });
      await expect.poll(() => stored(page, "netsplit.challenges")).toBeTruthy();
      await open(page, "?tour=three-of-five");
      await page.evaluate(() => window.netsplit.goToStep(window.netsplit.getTour().steps.length - 1));
      await button(page, "Finish").click();
    },
    read: (page) => exportProgress(page),
  },

  "the place in a talk": {
    async write(page) {
      await page.route("**/talk.toml", (route) => route.fulfill({ body: TALK }));
      await open(page, "?present=1&paused=1&talk=talk.toml");
      await expect.poll(() => page.evaluate(() => history.state?.talk?.part)).toBe(0);
      await page.keyboard.press("o");
      await button(page, /^2\.2/).click();
      await expect.poll(() => page.evaluate(() => history.state.talk)).toMatchObject({ part: 1, step: 1 });
    },
    async read(page) {
      // Without `talk` in the address, the text can only come from the history entry.
      await open(page, "?present=1&paused=1");
      await expect.poll(() => page.evaluate(() => window.netsplit.getTour()?.index)).toBeGreaterThan(0);
      return page.evaluate(() => ({ title: window.netsplit.getTour().title, index: window.netsplit.getTour().index }));
    },
  },
};

/** Stands for the page's own address, which has another port in each test run. */
const BASE = "{base}";

/** Everything that the page has stored, and its address. */
export async function dumpStorage(page, baseURL) {
  const storage = await page.evaluate(() => ({
    address: location.search,
    localStorage: { ...localStorage },
    sessionStorage: { ...sessionStorage },
    historyState: history.state,
  }));
  return JSON.parse(JSON.stringify(storage).replaceAll(baseURL, BASE));
}

/** Puts a dump in place before each load of the page. */
export const restoreStorage = (page, dump, baseURL) =>
  page.addInitScript((dump) => {
    if (location.protocol === "about:") return;
    for (const area of ["localStorage", "sessionStorage"]) {
      window[area].clear();
      for (const [key, value] of Object.entries(dump[area])) window[area].setItem(key, value);
    }
    history.replaceState(dump.historyState, "");
  }, JSON.parse(JSON.stringify(dump).replaceAll(BASE, baseURL)));

/** A tab saves its run when the page is left, and reads it back only after a reload. The draft of a system depends on that run. */
const SYSTEM_DRAFTS_AFTER_RELOAD = {
  async write(page) {
    await FIRST_SCENARIOS["drafts of systems"].write(page);
    await page.reload();
  },
  async read(page, address) {
    await open(page, address);
    await page.reload();
    await openTab(page, "Edit");
    await expect(systemField(page)).toContainText("Broken draft");
    return { broken: await systemField(page).locator(".cm-line").allTextContents(), valid: await page.evaluate(() => window.netsplit.run().system) };
  },
};

// 0.7.0 stores these in another form.
const CHANGED = ["a tab's run, its branches and the run before it", "drafts of tours", "drafts of scenarios", "drafts of scripts"];

export const SCENARIOS = {
  ...FIRST_SCENARIOS,
  ...Object.fromEntries(CHANGED.map((name) => [`${name}, in 0.7.0`, FIRST_SCENARIOS[name]])),
  "drafts of systems, in 0.7.0": SYSTEM_DRAFTS_AFTER_RELOAD,
};

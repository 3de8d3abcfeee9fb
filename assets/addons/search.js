// Find a bug: a worker runs a guided search against a variant; a violation is shrunk, and opens as a run.
import { dialog, make } from "./kit/dom.js";
import { startJob } from "./kit/worker.js";
import { seeds } from "./search/seeds.js";

const figure = (number) => Math.round(number).toLocaleString("en");
const counted = (number, what) => `${figure(number)} ${what}${number === 1 ? "" : "s"}`;
const listed = (settings) => settings.map((pair) => pair.join("=")).join(", ");

/** The user's own settings behind the hit that was opened last. What a search changed must not restrict the next one. */
let opened = null;

/** The seed to go on with, by what was searched, so that the next search finds another run. */
const nextSeeds = new Map();

/** Starts a search, and returns what ends it. */
const search = (page, run, first, hear) => startJob(page, "search-worker.js", seeds, [run, first], hear);

export async function start(page) {
  const netsplit = await window.netsplit.ready;
  await document.querySelector("netsplit-script")?.runEdits?.();
  const { lab, variant, set: current, script } = netsplit.run();
  const own = opened?.key === JSON.stringify([lab, current]) ? opened.set : current;
  // Recordings and tours often turn the workload off, and a search without one finds nothing.
  const set = document.documentElement.hasAttribute("data-preset-settings") && script === undefined ? {} : own;
  const { variants } = netsplit.labs().find(({ id }) => id === lab);
  const chosen = make("select", { onchange: begin }, ...variants.map(({ id, title }) => make("option", { value: id, selected: id === variant }, title)));
  const figures = ["Runs", "Runs per second", "Steps", "Faults and requests"].map((name) => [make("dt", {}, name), make("dd")]);
  const status = make("p", { role: "status" });
  const actions = make("div", { class: "actions" });
  let stop = () => {};

  const offer = (...offers) => {
    const hadFocus = actions.contains(document.activeElement);
    actions.replaceChildren(...offers.map(([label, onclick, look]) => make("button", { onclick, class: look }, label)));
    if (hadFocus) actions.firstChild.focus();
  };
  const end = (words, ...offers) => {
    stop();
    status.replaceChildren(...words);
    offer(...offers);
  };
  const fail = (problem) => end([`The search failed: ${problem}.`], ["Try again", begin]);
  const show = async ({ run }) => {
    try {
      netsplit.endTour();
      await netsplit.load(run);
      opened = { key: JSON.stringify([lab, netsplit.run().set]), set };
      await netsplit.explain();
      sheet.close();
    } catch (error) {
      fail(error.message);
    }
  };

  function begin() {
    stop();
    const run = { lab, variant: chosen.value, set, script };
    const [key, began] = [JSON.stringify(run), performance.now()];
    const first = nextSeeds.get(key) ?? 0;
    for (const [, value] of figures) value.textContent = "0";
    status.textContent =
      script !== undefined
        ? "Searching your script… The search goes on until it finds a violation or you stop it."
        : variants[chosen.selectedIndex].kind === "bug"
        ? "Searching… Most bugs take a few seconds. The rarest can take a minute or more."
        : "Searching… This variant has no known bug. Pick a faulty one to see a search succeed.";
    if (Object.keys(set).length) status.append(make("small", {}, `It keeps this run’s settings: ${listed(Object.entries(set))}.`));
    let best = null;
    offer(["Stop", () => (best ? report(best) : end(["Stopped."], ["Keep searching", begin]))]);
    stop = search(page, run, first, ({ problem, runs, steps, commands, hits, found, done }) => {
      if (problem) return fail(problem);
      best = found;
      // A hit counts once it can be shown.
      if (!hits || found) nextSeeds.set(key, first + runs);
      [runs, (runs * 1000) / Math.max(1, performance.now() - began), steps, commands].forEach((value, at) => (figures[at][1].textContent = figure(value)));
      if (done) return report(found);
      const words = found ? `Found a violation with ${counted(found.run.commands.length, "command")}. Looking for a smaller one…` : "Found a violation. Shrinking it…";
      if (hits && status.textContent !== words) status.textContent = words;
    });
  }

  function report(found) {
    const needed = found.run.commands.length;
    const size = needed < found.shrunk_from ? `Shrunk from ${counted(found.shrunk_from, "command")} to ${needed}.` : `It takes ${counted(needed, "command")}.`;
    const changed = Object.entries(found.run.set).filter(([key]) => !(key in set));
    const settings = changed.length ? ` Settings changed: ${listed(changed)}.` : "";
    const details = `${needed ? size : "It needs no fault at all."}${settings} The run opens paused just before the violation.`;
    const words = [make("b", {}, `${found.name} violated: `), `${found.reason}. `, make("small", {}, details)];
    end(words, ["Open this run", () => show(found), "primary"], ["Find another", begin]);
  }

  const sheet = dialog(
    "Find a bug",
    make("p", {}, "The search injects random faults and builds on the runs that reach something new. A run that fails a check is cut down to what it needs."),
    script === undefined && make("label", { class: "entry" }, make("span", {}, "Variant"), chosen),
    make("dl", {}, ...figures.map((pair) => make("div", {}, ...pair))),
    status,
    actions,
  );
  sheet.classList.add("find-a-bug");
  sheet.addEventListener("close", () => stop());
  begin();
  actions.firstChild.focus();
}

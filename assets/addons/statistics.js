// Statistics over seeds: a worker replays the open run under many seeds, and one of its metrics is charted as the results come in.
import { dialog, make } from "./kit/dom.js";
import { setAddress, showExperiment } from "./statistics/experiment.js";
import { ask } from "./statistics/measure.js";
import { describe, number } from "./statistics/metric.js";
import { results } from "./statistics/results.js";

const FIGURES = Object.entries({ min: "Min", p5: "p5", p50: "Median", mean: "Mean", p95: "p95", max: "Max" });
const SEEDS = [100, 1000, 10_000];
const SECONDS = [1, 2, 5, 10, 30, 60, 300];

/** The fields of a run that do not affect a sweep. */
const IGNORED_FIELDS = ["format", "engine", "revision", "seed", "names", "layout"];

/** How the command line is told the open run. */
function runArguments(netsplit, { lab, variant, set, commands, ...rest }) {
  if (commands.length === 0 && Object.keys(rest).every((field) => IGNORED_FIELDS.includes(field))) return [lab, `--variant ${variant}`, ...Object.entries(set).map(([key, value]) => `--set ${key}=${value}`)].join(" ");
  try {
    return new URL(netsplit.shareUrl()).hash.slice(1);
  } catch {
    // The run is too long for a link, and has to be saved as a file.
    return "RUN.json";
  }
}

function showStatistics(page, glue, netsplit, experiments) {
  const { end: _, ...run } = netsplit.run();
  const { metrics } = netsplit.labs().find(({ id }) => id === run.lab);
  const source = runArguments(netsplit, run);
  const select = (values, chosen, name) => make("select", { onchange: begin }, ...values.map((value) => make("option", { value, selected: value === chosen }, name(value))));
  const field = (name, control) => make("label", { class: "entry" }, make("span", {}, name), control);
  // A time says more about seeds than a count does, and the run should outlast its last command.
  const metric = select(metrics, metrics.find((id) => /-[mu]s$/.test(id)), (id) => describe(id).title);
  const enough = Math.max(10, Math.ceil((run.commands.at(-1)?.at_us ?? 0) / 1e6) + 2);
  const seconds = select([...new Set([...SECONDS, enough])].sort((a, b) => a - b), enough, (value) => `${value} s`);
  const seeds = select(SEEDS, 1000, number);
  const values = FIGURES.map(() => make("dd"));
  const command = make("code");

  const openSeed = ({ target }) => {
    netsplit.endTour();
    netsplit.load({ ...run, seed: Number(target.value) }).then(
      () => sheet.close(),
      (error) => live.fail(error.message),
    );
  };
  const extremes = Object.entries({ min: "lowest", max: "highest" }).map(([key, word]) => [key, make("button", { onclick: openSeed }, `Open the ${word} run`)]);
  const live = results(page, glue, 1, (_, [found], [tally]) => {
    FIGURES.forEach(([key], at) => (values[at].textContent = found.n ? describe(metric.value).format(found[key], 1) : "–"));
    for (const [key, button] of extremes) Object.assign(button, { disabled: !found.n, value: tally.seeds.get(found[key]) ?? "" });
  });

  function begin() {
    command.textContent = `netsplit sweep ${source} --metric ${metric.value} --seeds 0..${seeds.value} --for ${seconds.value}s`;
    live.start({ run, metric: metric.value, for: `${seconds.value}s`, plots: [{ curves: [{ label: "", seeds: Number(seeds.value) }] }] });
  }

  const offer = ([id, experiment]) => {
    const onclick = () => {
      sheet.close();
      showExperiment(page, glue, id, experiment);
    };
    return make("button", { class: "primary", onclick }, experiment.title);
  };
  const faults = run.commands.length ? "Your commands apply at the same times to the same nodes, whatever their roles are then." : "There are no faults unless you add some first.";
  const sheet = dialog(
    "Statistics over seeds",
    make("p", {}, `This run, replayed once for each seed. ${faults}`),
    make("div", { class: "wrapping" }, field("Metric", metric), field("Read after", seconds), field("Seeds", seeds)),
    live.bar,
    make("dl", {}, ...FIGURES.map(([, name], at) => make("div", {}, make("dt", {}, name), values[at]))),
    ...live.frames,
    make("div", { class: "wrapping" }, ...extremes.map(([, button]) => button), ...[...experiments].map(offer)),
    make("p", { class: "terminal" }, "The same in a terminal: ", command),
  );
  sheet.classList.add("statistics");
  sheet.addEventListener("close", live.dispose);
  begin();
  metric.focus();
}

export async function start(page) {
  const id = new URLSearchParams(location.search).get("experiment");
  const [netsplit, glue] = await Promise.all([window.netsplit.ready, import(page.code.js)]);
  const { lab } = netsplit.run();
  const experiments = new Map((await ask(glue, lab, { do: "list" })).map(([id, text]) => [id, JSON.parse(text)]));
  // The button may have been pressed again while the code was loading.
  if (document.querySelector("dialog.statistics[open]")) return;
  if (!id) return showStatistics(page, glue, netsplit, experiments);
  if (experiments.has(id)) return showExperiment(page, glue, id, experiments.get(id));
  setAddress({ experiment: null });
  throw new Error(`${lab} has no experiment "${id.slice(0, 40)}"; it has ${[...experiments.keys()].join(", ") || "none"}`);
}

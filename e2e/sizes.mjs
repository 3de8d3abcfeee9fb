// What the published page weighs, after brotli, against the committed figures in `budgets.json`: `cargo xtask build` runs
// it after each build, and fails when something has grown by more than a twentieth. `UPDATE_EXPECT=1` commits the figures
// as they are now; the aims and the limits stay, and are somebody's decision.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { brotliCompressSync } from "node:zlib";

const dist = (name) => new URL(`../dist/${name}`, import.meta.url);
const BUDGETS = new URL("budgets.json", import.meta.url);
const GROWTH_MAX = 1.05;
/** A file of a few hundred bytes changes by more than that with the addresses in it. */
const FILE_NOISE_BYTES = 32;

/** What no commit may exceed, in bytes. A screen that shows one of the `stages` may weigh that much more. */
export const LIMITS = { screen: 555_000, home: 340_000, lab: 100_000, scriptLab: 150_000, stages: { board: 40_000, ring: 100_000, "space-time": 100_000 } };
/** The first screens that miss `LIMITS.screen`, each with the size that it must not exceed. */
export const OVER_LIMIT = {
  cap: 564_000,
  chain: 564_000,
  "consistency-models": 570_000,
  crdt: 564_000,
  home: 560_000,
  mvcc: 558_000,
  // It has the interpreter, and builds on the chunks that other labs fetch later.
  "own-node": 1_400_000,
  "primary-log-replication": 577_000,
  "pub-sub": 558_000,
  quorum: 590_000,
  "single-leader": 576_000,
  "three-phase-commit": 563_000,
  "two-phase-commit": 559_000,
  "vector-clocks": 580_000,
};

/** The files of the newest build, and those whose names never change. */
export function builtFiles() {
  const [, newest] = existsSync(dist("builds.txt")) ? readFileSync(dist("builds.txt"), "utf8").split("\nbuild\n") : [];
  if (!newest) throw new Error("dist/ is no published build: `cargo xtask build` makes one");
  return ["index.html", "boot.js", ...newest.split("\n").filter(Boolean)];
}

/** The file of the newest build that is called so before its hash. */
export const builtFile = (stem, ending) =>
  builtFiles().find((file) => new RegExp(`^${stem}-[0-9a-f]{16}\\.${ending}$`).test(file));

/** Files of which there are many that look alike: the largest of them counts. */
const KINDS = {
  "largest picture": (file) => /-(opening|card)-(light|dark)-[0-9a-f]{16}\.svg$/.test(file),
  "largest source": (file) => /^source-.*\.json$/.test(file),
  "largest tour": (file) => /^tour-.*\.toml$/.test(file),
};

/** Compressing the page takes 20 s, so sizes are cached by content, for `weight.spec.mjs` and for the next build. */
const SIZES = new URL(`../node_modules/.cache/brotli-${process.versions.brotli}/`, import.meta.url);

export function weight(file) {
  const content = readFileSync(dist(file));
  const cached = new URL(createHash("sha256").update(content).digest("hex"), SIZES);
  const known = existsSync(cached) && Number(readFileSync(cached, "utf8"));
  if (known) return known;
  const size = brotliCompressSync(content).length;
  mkdirSync(SIZES, { recursive: true });
  writeFileSync(cached, String(size));
  return size;
}

/** Compares figures with the committed ones of the same group; returns what is wrong. */
export function held(group, figures) {
  const budgets = JSON.parse(readFileSync(BUDGETS, "utf8"));
  const known = budgets[group] ?? {};
  if (process.env.UPDATE_EXPECT === "1") {
    const rows = Object.entries(figures).map(([name, now]) => [name, { now, aim: known[name]?.aim ?? now }]);
    rows.sort(([one], [other]) => (one < other ? -1 : 1));
    budgets[group] = Object.fromEntries(rows);
    writeFileSync(BUDGETS, `${JSON.stringify(budgets, null, 2)}\n`);
    return [];
  }
  const wrong = Object.entries(figures).flatMap(([name, now]) => {
    if (!known[name]) return [`${group}: ${name} is new, and budgets.json has no figure for it`];
    const most = Math.max(Math.floor(known[name].now * GROWTH_MAX), group === "files" ? known[name].now + FILE_NOISE_BYTES : 0);
    return now > most ? [`${group}: ${name} is ${now} now, and ${known[name].now} was committed: ${most} is the most`] : [];
  });
  const gone = Object.keys(known).filter((name) => !(name in figures));
  return [...wrong, ...gone.map((name) => `${group}: budgets.json has ${name}, which the page has not`)];
}

/** What each lab weighs: its chunk, and those it builds on up to its family's. */
async function labWeights() {
  const { CHUNKS, LABS } = await import(dist(builtFile("chunks", "js")));
  const own = (chunk) => (["engine", "kit", "ring", "stills"].includes(chunk) ? 0 : weight(CHUNKS[chunk][0].slice(2)) + own(CHUNKS[chunk][2]));
  return Object.entries(LABS).map(([lab, chunk]) => [lab, own(chunk)]);
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const bare = (file) => file.replace(/-[0-9a-f]{16}/, "");
  const figures = {};
  for (const file of builtFiles()) {
    const name = Object.keys(KINDS).find((kind) => KINDS[kind](file)) ?? bare(file);
    figures[name] = Math.max(figures[name] ?? 0, weight(file));
  }
  const { files: known = {} } = JSON.parse(readFileSync(BUDGETS, "utf8"));
  const row = (name, ...cells) => console.log(name.padEnd(24) + cells.map((cell) => String(cell ?? "").padStart(10)).join(""));
  row("brotli, bytes", "now", "committed", "aim");
  for (const [name, now] of Object.entries(figures)) row(name, now, known[name]?.now, known[name]?.aim);
  row("together", Object.values(figures).reduce((sum, now) => sum + now, 0));
  const kept = readdirSync(dist("")).length;
  console.log(`${kept} files lie in dist/, those of earlier builds among them`);
  const weights = (await labWeights()).sort(([, a], [, b]) => a - b);
  const [[scriptLab], labs] = [true, false].map((wanted) => weights.filter(([lab]) => (lab === "own-node") === wanted));
  const limited = [
    ["own-node, with its checkers,", scriptLab[1], LIMITS.scriptLab],
    [`the largest lab, ${labs.at(-1)[0]},`, labs.at(-1)[1], LIMITS.lab],
    ...Object.entries(LIMITS.stages).map(([stage, limit]) => [`the stage ${stage}`, figures[`${stage}.wasm`], limit]),
  ];
  const wrong = held("files", figures);
  for (const [name, now, limit] of limited) {
    const line = `${name} is ${now}, and the limit ${limit}`;
    if (now <= limit) console.log(line);
    else wrong.push(line);
  }
  for (const line of wrong) console.error(`budget: ${line}`);
  process.exitCode = wrong.length > 0 ? 1 : 0;
}

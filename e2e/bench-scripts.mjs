// The part `scripts` of `cargo xtask bench`: the speed, the search, the limits and the memory of the lab own-node.
// It takes the path of the command line, whose runs are the baseline. Times are wall time.
import { execFileSync } from "node:child_process";
import { use } from "./controls.mjs";
import { launch, open, url } from "./browser.mjs";
import { memoryBytes, trackMemories } from "./wasm-memory.mjs";

const LAB = "own-node";
const browser = await launch();
const row = (...cells) => console.log(["row", ...cells].join("\t"));

async function openLab(query = "") {
  const page = await browser.newPage({ baseURL: url, serviceWorkers: "block", viewport: { width: 1280, height: 800 } });
  await trackMemories(page);
  await open(page, `?lab=${LAB}&paused=1${query}`);
  await page.locator(".cm-content").waitFor();
  return page;
}

async function speed(workload) {
  const name = `60 s of the starter script for ${workload}`;
  const began = performance.now();
  const native = JSON.parse(execFileSync(process.argv[2], ["run", LAB, "--set", `workload=${workload}`, "--for", "60s", "--json"], { encoding: "utf8" }));
  row(name, "native", Math.round((native.steps * 1000) / (performance.now() - began)), "steps/s", "");
  const page = await openLab();
  const { ms, digest } = await page.evaluate(async (run) => {
    await netsplit.load(run);
    const began = performance.now();
    netsplit.seek(60e6);
    return { ms: performance.now() - began, digest: netsplit.getState().digest };
  }, { lab: LAB, set: { workload } });
  if (digest !== native.digest) throw new Error(`${name}: the page's digest is ${digest}, the native one ${native.digest}`);
  row(name, "wasm", Math.round((native.steps * 1000) / ms), "steps/s", "native");
  await page.close();
}

async function search(variant) {
  const page = await openLab(`&variant=${variant}`);
  await use(page, "Find a bug");
  const began = performance.now();
  await page.getByRole("button", { name: "Open this run" }).waitFor({ timeout: 120_000 });
  row(variant, "found and shrunk", Math.round(performance.now() - began), "ms", "");
  await page.close();
}

async function runaway(name, source, nodes) {
  const page = await openLab();
  const ms = await page.evaluate(async (run) => {
    const began = performance.now();
    await netsplit.load(run);
    netsplit.play();
    while (!netsplit.getState().verdicts.some(({ status }) => status === "violated")) await new Promise(requestAnimationFrame);
    return performance.now() - began;
  }, { lab: LAB, set: { workload: "echo", nodes }, script: `node.on("echo", ({ echo }) => ({ echo }));\n${source}` });
  row(`${name}, ${nodes} nodes`, "stopped after", Math.round(ms), "ms", "");
  await page.close();
}

/** The sum of all wasm memories, which never shrink: the page's own, and one for each instance of the interpreter. */
async function memory(workload) {
  const page = await openLab();
  await page.evaluate((run) => netsplit.load(run), { lab: LAB, set: { workload, nodes: 25 } });
  for (let minute = 1; minute <= 10; minute += 1) await page.evaluate((us) => void netsplit.seek(us), minute * 60e6);
  const violated = await page.evaluate(() => netsplit.getState().verdicts.find(({ status }) => status === "violated"));
  if (violated) throw new Error(`${workload}: ${violated.reason}`);
  await page.evaluate(() => void netsplit.seek(333e6));
  const bytes = await memoryBytes(page);
  row(`10 min of ${workload}, 25 nodes`, "wasm memories", bytes / 1e6, "MB", "");
  await page.close();
}

const FLOOD = 'node.on("x", () => node.ids.forEach((id) => node.send(id, { type: "x" }))); node.send("n1", { type: "x" });';

try {
  console.log(`note\tChromium ${browser.version()}`);
  for (const workload of ["broadcast", "register", "lin-kv"]) await speed(workload);
  for (const template of ["broadcast", "counter", "register", "raft"]) await search(`${template}-template`);
  for (const nodes of [3, 25]) {
    await runaway("an endless loop", "for (;;);", nodes);
    await runaway("a memory bomb", "const all = []; for (;;) all.push(new Uint8Array(1e5));", nodes);
    await runaway("a message flood", FLOOD, nodes);
  }
  await memory("broadcast");
} finally {
  await browser.close();
}

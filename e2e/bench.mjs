// The page's rows of `cargo xtask bench`: repeats in Chromium what crates/cli/benches/labs did natively.
// Times are the main thread's CPU time, from a trace.
import { readFileSync } from "node:fs";
import { launch, open, url } from "./browser.mjs";
import { memoryBytes, trackMemories } from "./wasm-memory.mjs";

const [part, inputs] = process.argv.slice(2);
const browser = await launch();
const page = await browser.newPage({ baseURL: url, serviceWorkers: "block", viewport: { width: 1440, height: 900 } });

const row = (name, subject, value, unit, baseline = "") => console.log(["row", name, subject, value, unit, baseline].join("\t"));
const load = (run) => page.evaluate((run) => window.netsplit.load(run).then(() => window.netsplit.pause()), run);
const seek = (us) => page.evaluate((us) => void window.netsplit.seek(us), us);

/** Seeks to each time, in a fresh `run` if one is given. Returns what each call took and the redraw after it, in ms. */
async function timeSeeks(targets, run) {
  await browser.startTracing(page, { categories: ["devtools.timeline"] });
  for (const us of targets) {
    if (run) await load(run);
    await page.evaluate(async (us) => {
      console.timeStamp("bench");
      window.netsplit.seek(us);
      console.timeStamp("bench");
      await new Promise((drawn) => requestAnimationFrame(() => setTimeout(drawn)));
      console.timeStamp("bench");
    }, us);
  }
  const { traceEvents } = JSON.parse(await browser.stopTracing());
  const stamps = traceEvents.filter(({ args }) => args?.data?.message === "bench").map(({ tts }) => tts / 1_000);
  if (stamps.length !== 3 * targets.length || stamps.some(Number.isNaN)) throw new Error("the trace lacks CPU times");
  stamps.sort((a, b) => a - b);
  return targets.map((_, n) => ({ call: stamps[3 * n + 1] - stamps[3 * n], redraw: stamps[3 * n + 2] - stamps[3 * n + 1] }));
}

const parts = {
  async wasm({ name, run, end_us, rounds, digest }) {
    const times = await timeSeeks(Array(rounds).fill(end_us), run);
    const found = await page.evaluate(() => window.netsplit.getState().digest);
    if (found !== digest) throw new Error(`${name}: the page's digest is ${found}, the native one ${digest}`);
    row(name, "wasm", Math.min(...times.map(({ call }) => call)), "ms", "native");
  },

  async scrub({ name, run, end_us, targets_us }) {
    await load(run);
    await seek(end_us);
    const times = await timeSeeks([...targets_us, ...targets_us, ...targets_us]);
    const best = (key, target) => Math.min(...times.filter((_, n) => n % targets_us.length === target).map((time) => time[key]));
    const worst = (key) => Math.max(...targets_us.map((_, target) => best(key, target)));
    row(name, "wasm scrub", worst("call"), "ms", "native scrub");
    row(name, "redraw after a scrub", worst("redraw"), "ms");
  },

  async memory({ name, run, minutes }) {
    await load(run);
    for (const minute of minutes) {
      await seek(minute * 60e6);
      row(name, `wasm, ${minute} min`, (await memoryBytes(page)) / 1e6, "MB", "wasm, 60 min");
    }
  },
};

try {
  console.log(`note\tChromium ${browser.version()}`);
  if (part === "memory") await trackMemories(page);
  await open(page, "?lab=raft-log&paused=1");
  for (const input of JSON.parse(readFileSync(inputs, "utf8"))) await parts[part](input);
} finally {
  await browser.close();
}

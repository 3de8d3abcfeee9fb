// The processor time of checking and drawing a story in both programs, beside D2. Nothing here passes or fails.
// With NETSPLIT_URL, it also measures the wait in the editor of that page.
// It reads the time of its children from /proc, so it needs Linux. D2 is a folder in which `npm install @terrastruct/d2` has run.
//
//   NETSPLIT_CLI=target/release/netsplit node e2e/drawing-costs.mjs [D2]
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { launch, open, url } from "./browser.mjs";

const ROUNDS = 3;
const FENCES = 100;
const TICKS_PER_S = 100;
const RUST = [resolve(process.env.NETSPLIT_CLI ?? "target/release/netsplit")];
const NPM = [process.execPath, resolve("packages/netsplit/cli.mjs")];
const folder = mkdtempSync(join(tmpdir(), "drawing-costs-"));

/** @type {(servers: string, outages: number, extra?: string) => string} */
const story = (servers, outages, extra = "") =>
  `raft: ${servers}\n${extra}${"isolate leader\nwait for new leader\nheal\n".repeat(outages)}`;

const STORIES = {
  "3 servers, 3 steps": story("A, B, C", 1),
  "with two notes": story("A, B, C", 1, 'note on A "first"\nnote on B "second"\n'),
  "as a sequence diagram": story("A, B, C", 1, "show sequence\n"),
  "5 servers, 30 steps": story("A, B, C, D, E", 10),
};

const D2_SCRIPT = `import { D2 } from "@terrastruct/d2";
const d2 = new D2();
const arrows = ["A -> B: heartbeat", "A -> C: heartbeat", "B -> C: vote?", "C -> B: yes", "B -> A: term 2", "A -> B: ack"];
const { diagram, renderOptions } = await d2.compile(["shape: sequence_diagram", ...arrows, ...arrows].join("\\n"));
await d2.render(diagram, renderOptions);
await d2.worker.terminate();`;

function childSeconds() {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ")[1].split(" ");
  return (Number(fields[13]) + Number(fields[14])) / TICKS_PER_S;
}

/** The least time of several runs, in seconds. @type {(command: string[], options?: { cwd?: string, rounds?: number }) => string} */
function seconds([program, ...args], { cwd = folder, rounds = ROUNDS } = {}) {
  const times = Array.from({ length: rounds }, () => {
    const before = childSeconds();
    execFileSync(program, args, { cwd, stdio: ["ignore", "ignore", "inherit"] });
    return childSeconds() - before;
  });
  return Math.min(...times).toFixed(2);
}

/** @type {Record<string, Record<string, string>>} */
const table = {};
for (const [name, text] of Object.entries(STORIES)) {
  writeFileSync(join(folder, "story.netsplit"), text);
  const render = (/** @type {string} */ file) => ["render", "story.netsplit", "--force", "-o", file];
  const jobs = { check: ["check", "story.netsplit"], still: render("still.svg"), animation: render("story.netsplit.svg") };
  table[name] = { GIF: seconds([...RUST, ...render("story.gif")], { rounds: 1 }) };
  for (const [job, args] of Object.entries(jobs)) table[name][job] = `${seconds([...RUST, ...args])} / ${seconds([...NPM, ...args])}`;
}
console.log("Seconds, in Rust / npm");
console.table(table);

/**
 * The wait for each result in a freshly opened editor, in seconds.
 * @param {import("@playwright/test").Page} page
 * @param {string} text
 */
async function editorWaits(page, text) {
  /** @type {(action: () => Promise<unknown>) => Promise<string>} */
  const timed = async (action) => {
    const began = performance.now();
    await action();
    return ((performance.now() - began) / 1_000).toFixed(2);
  };
  /** @type {(name: string) => Promise<void>} */
  const press = (name) => page.getByRole("button", { name, exact: true }).click();
  /** @type {(name: string) => Promise<unknown>} */
  const save = (name) => Promise.all([page.waitForEvent("download", { timeout: 0 }), press(name)]);

  await open(page, "?lab=raft-election&make=1");
  await page.waitForFunction("netsplit.getTour()");
  await page.getByRole("textbox", { name: "Scenario" }).press("ControlOrMeta+a");
  return {
    check: await timed(async () => {
      await page.keyboard.insertText(text);
      await page.waitForFunction(`netsplit.getTour()?.text === ${JSON.stringify(text)}`);
    }),
    animation: await timed(() => press("Animated SVG").then(() => save("Save"))),
    PNG: await timed(() => save("Save PNG")),
    GIF: await timed(() => save("Save GIF")),
  };
}

if (url) {
  const browser = await launch();
  /** @type {Record<string, Record<string, string>>} */
  const waits = {};
  for (const [name, text] of Object.entries(STORIES)) {
    const page = await browser.newPage({ baseURL: url, reducedMotion: "reduce" });
    waits[name] = await editorWaits(page, text);
    await page.close();
  }
  await browser.close();
  console.log("Seconds in the editor");
  console.table(waits);
}

mkdirSync(join(folder, "docs"));
const fences = Array.from({ length: FENCES }, (_, seed) => `\`\`\`netsplit\n${story("A, B, C", 1, `seed ${seed + 1}\n`)}\`\`\`\n`);
writeFileSync(join(folder, "docs/post.md"), fences.join("\n"));
const into = () => seconds([...NPM, "render", "docs", "--into", "figures"], { rounds: 1 });
console.log(`render --into, ${FENCES} fences: ${into()} s, and then ${into()} s`);

if (process.argv[2]) {
  console.log(`D2, a sequence diagram of 12 arrows: ${seconds([process.execPath, "-e", D2_SCRIPT], { cwd: process.argv[2] })} s`);
}
rmSync(folder, { recursive: true });

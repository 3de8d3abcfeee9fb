// The cost of free play in the core labs, or those of NETSPLIT_LAB: frames while a node is dragged and while a twin runs, and
// memory over 500 moves. Nothing here passes or fails.
import { launch, open, url } from "./browser.mjs";

const LABS = ["raft-election", "raft-log", "paxos", "pbft", "classic-election", "quorum", "cap", "two-phase-commit", "load-balancing"];
const DRAG_MS = 1_500;
const TWIN_MS = 1_000;
const MOVES = 500;

/** @typedef {import("@playwright/test").Page} Page */

/**
 * Runs in the page, and returns the frames a second over a time.
 * @param {number} lengthMs
 */
async function frameRate(lengthMs) {
  let count = 0;
  for (const began = performance.now(); performance.now() - began < lengthMs; count += 1) await new Promise(requestAnimationFrame);
  return Math.round((1_000 * count) / lengthMs);
}

/**
 * Moves the first server in a circle, and returns the frames a second.
 * @param {Page} page
 */
async function drag(page) {
  const box = await page.getByRole("button", { name: /^n1,/ }).boundingBox();
  if (!box) throw new Error("n1 is not on the stage");
  const x = box.x + box.width / 2;
  const y = box.y + box.height / 2;
  await page.mouse.move(x, y);
  await page.mouse.down();

  const rate = page.evaluate(frameRate, DRAG_MS);
  const began = Date.now();
  for (let angle = 0; Date.now() - began < DRAG_MS; angle += 0.1) await page.mouse.move(x + 60 * Math.cos(angle), y + 60 * Math.sin(angle));
  await page.mouse.up();
  return rate;
}

/**
 * Runs in the page. Cuts and heals a link, and lets each move's twin start.
 * @param {number} count
 */
async function makeMoves(count) {
  for (let move = 0; move < count; move += 1) {
    window.netsplit.apply({ do: move % 2 === 0 ? "cut" : "heal", from: "n1", to: "n2" });
    for (let frame = 0; frame < 3; frame += 1) await new Promise(requestAnimationFrame);
  }
}

/**
 * Returns the size of the wasm memory, in MB.
 * @param {Page} page
 */
async function memoryMb(page) {
  await page.waitForTimeout(1_100);
  return /all ([\d.]+) MB/.exec((await page.getByRole("status", { name: "Engine" }).textContent()) ?? "")?.[1];
}

const browser = await launch();
const page = await browser.newPage({ baseURL: url, serviceWorkers: "block", viewport: { width: 1280, height: 800 } });
console.log("| Lab | Playing | Dragging | Twin |\n| --- | ---: | ---: | ---: |");
for (const lab of process.env.NETSPLIT_LAB?.split(",") ?? LABS) {
  await open(page, `?lab=${lab}`);
  await page.waitForTimeout(2_000);
  const playing = await page.evaluate(frameRate, TWIN_MS);
  const dragging = await drag(page);
  await page.waitForTimeout(TWIN_MS);
  await page.evaluate(() => window.netsplit.apply({ do: "crash", node: "n2" }));
  console.log(`| ${lab} | ${playing} | ${dragging} | ${await page.evaluate(frameRate, TWIN_MS)} |`);
}

await open(page, "?lab=raft-election&debug=1");
const sizes = [await memoryMb(page)];
for (let round = 0; round < 2; round += 1) {
  await page.evaluate(makeMoves, MOVES / 2);
  sizes.push(await memoryMb(page));
}
console.log(`wasm memory after 0, ${MOVES / 2} and ${MOVES} moves: ${sizes.join(", ")} MB`);
await browser.close();

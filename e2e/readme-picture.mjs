// Records docs/partition.gif from the page at NETSPLIT_URL. The page's clock is simulated, so a slow machine drops no frames.
import { readFileSync, writeFileSync } from "node:fs";
import { Resvg, initWasm } from "@resvg/resvg-wasm";
import gifenc from "gifenc";
import { launch, open, url } from "./browser.mjs";

const [WIDTH, HEIGHT] = [960, 600];
const FRAME_MS = 80;
const WAIT_FRAMES_MAX = 300;
/** The GIF disposal method that leaves a frame in place below the next. */
const KEEP_FRAME = 1;

await initWasm(readFileSync(new URL(import.meta.resolve("@resvg/resvg-wasm/index_bg.wasm"))));
const browser = await launch();
const page = await browser.newPage({ baseURL: url, viewport: { width: WIDTH, height: HEIGHT }, serviceWorkers: "block" });
const encoder = gifenc.GIFEncoder();
let previous = new Uint32Array();

/** @param {Buffer} png */
function decode(png) {
  const size = `width="${WIDTH}" height="${HEIGHT}"`;
  const svg = new Resvg(`<svg xmlns="http://www.w3.org/2000/svg" ${size}><image ${size} href="data:image/png;base64,${png.toString("base64")}"/></svg>`, { imageRendering: 1 });
  const image = svg.render();
  const pixels = new Uint32Array(image.pixels.buffer);
  image.free();
  svg.free();
  return pixels;
}

/** Advances the page by one frame, and shows that for `delay` ms. Unchanged pixels are transparent, which keeps the file small. */
async function recordFrame(delay = FRAME_MS) {
  await page.clock.fastForward(FRAME_MS);
  const pixels = decode(await page.screenshot());
  const bytes = new Uint8Array(pixels.buffer);
  const palette = gifenc.quantize(bytes, 63);
  const indices = gifenc.applyPalette(bytes, palette);
  const transparentIndex = palette.push([0, 0, 0]) - 1;
  for (let at = 0; at < previous.length; at += 1) if (pixels[at] === previous[at]) indices[at] = transparentIndex;
  encoder.writeFrame(indices, WIDTH, HEIGHT, { palette, delay, transparent: true, transparentIndex, dispose: KEEP_FRAME });
  previous = pixels;
}

/** @param {number} duration_ms */
async function recordFor(duration_ms) {
  for (let time_ms = 0; time_ms < duration_ms; time_ms += FRAME_MS) await recordFrame();
}

/** @param {number} count */
async function recordUntilLeaders(count) {
  for (let frame = 0; frame < WAIT_FRAMES_MAX; frame += 1) {
    if ((await page.evaluate(() => window.netsplit.getState().nodes.filter(({ role }) => role === "leader").length)) === count) return;
    await recordFrame();
  }
  throw new Error(`the number of leaders never became ${count}`);
}

await page.clock.install();
await open(page, "?lab=raft-election");
await page.locator(".stage .layers").waitFor();
await page.evaluate(() => window.netsplit.pause());
await page.clock.pauseAt(Date.now() + 60_000);
// From this moment, the cut leads to an election without a split vote.
await page.evaluate(() => {
  window.netsplit.seek(300_000);
  window.netsplit.play();
});
await page.clock.runFor(500);
await recordFor(1500);

// The stroke passes to the left of the leader, Tokyo, and of Lima.
await page.mouse.move(660, 145);
await page.mouse.down();
for (let step = 1; step <= 12; step += 1) {
  await page.mouse.move(660 - 13 * step, 145 + 28 * step);
  await recordFrame();
}
await page.mouse.up();
await recordUntilLeaders(2);
await recordFor(5500);

await page.getByRole("button", { name: "Heal" }).first().click();
await recordUntilLeaders(1);
await recordFor(2500);

// The new leader, Rome, is dragged away from the others.
const leader = await page.getByRole("button", { name: /^(Rome|n5),/ }).boundingBox();
if (!leader) throw new Error("Rome is not on the stage");
const [x, y] = [leader.x + leader.width / 2, leader.y + leader.height / 2];
await page.mouse.move(x, y);
await page.mouse.down();
for (let step = 1; step <= 12; step += 1) {
  await page.mouse.move(x + ((70 - x) * step) / 12, y + ((190 - y) * step) / 12);
  await recordFrame();
}
await recordFor(600);
await page.mouse.up();
await page.mouse.move(WIDTH / 2, HEIGHT - 90);
await recordFor(4000);
await recordFrame(2000);

await browser.close();
encoder.finish();
writeFileSync(new URL("../docs/partition.gif", import.meta.url), encoder.bytes());

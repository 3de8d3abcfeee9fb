// What a post with ten figures costs: its first motion on a slow line, its wasm, its memory, and its frames while it scrolls.
// It serves dist/ itself, and reads memory from /proc, so it needs Linux. Nothing here passes or fails.
//
//   NETSPLIT_CLI=target/debug/netsplit node e2e/figure-costs.mjs [PICTURE.netsplit.svg ...]
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { extname } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { brotliCompressSync, constants } from "node:zlib";
import { chromium } from "@playwright/test";
import { pictureName } from "../packages/embed/fence/picture-name.js";
import { launchOptions } from "./browser.mjs";
import { animate, fence, metadataOf } from "./player-helpers.mjs";

const FIGURES = 10;
const ROUNDS = 3;
const LATENCY_MS = 150;
const BYTES_PER_MS = 1.6e6 / 8 / 1000;
const PACKET_BYTES = 2800;
const SCROLL_PX_PER_S = 900;
const TYPES = { ".html": "text/html; charset=utf-8", ".js": "text/javascript", ".svg": "image/svg+xml", ".wasm": "application/wasm" };
const STORY = `raft: Oslo, Paris, Tokyo, Lima, Cairo
seed SEED
elect Tokyo: Tokyo leads.
isolate Tokyo: Its region goes dark.
wait for new leader: The other four move on.
heal: Tokyo steps down.`;

const given = process.argv.slice(2).map((file) => readFileSync(file, "utf8"));
const pictures = given.length > 0 ? given : Array.from({ length: FIGURES }, (_, seed) => animate(STORY.replace("SEED", seed + 1)));
const sources = pictures.map((svg) => metadataOf(svg).source);

function post(figures) {
  const head = '<meta name="viewport" content="width=device-width"><style>body { max-width: 680px; margin: auto; font: 18px/1.5 serif }</style>';
  const script = '<script src="/netsplit/fence.js" data-figures="/figures/" defer></script>';
  return `<!doctype html><title>Post</title>${head}${script}${figures.map((figure) => `<p>${"Some words. ".repeat(20)}</p>${figure}`).join("")}`;
}

const files = new Map([
  ["/empty.html", post(sources.map(() => '<div class="box" style="height: 520px; border: 1px solid"></div>'))],
  ["/images.html", post(sources.map((source) => `<p><img src="/figures/${pictureName(source)}" alt=""></p>`))],
  ["/fences.html", post(sources.map(fence))],
  ...sources.map((source, index) => [`/figures/${pictureName(source)}`, pictures[index]]),
]);

const compressed = new Map();
function bodyOf(path) {
  if (!compressed.has(path)) {
    const bytes = files.get(path) ?? readFileSync(new URL(path.replace("/netsplit/", "../dist/"), import.meta.url));
    compressed.set(path, brotliCompressSync(bytes, { params: { [constants.BROTLI_PARAM_QUALITY]: 6 } }));
  }
  return compressed.get(path);
}

/** When the line, which all responses share, has sent what it was given. */
let lineFreeAt = 0;
async function sendSlowly(response, body) {
  for (let at = 0; at < body.length; at += PACKET_BYTES) {
    const packet = body.subarray(at, at + PACKET_BYTES);
    lineFreeAt = Math.max(lineFreeAt, performance.now()) + packet.length / BYTES_PER_MS;
    await delay(lineFreeAt - performance.now());
    response.write(packet);
  }
  response.end();
}

let wasmRequests = 0;
const server = createServer(async (request, response) => {
  const path = new URL(request.url, origin).pathname;
  if (!files.has(path) && !path.startsWith("/netsplit/")) return response.writeHead(404).end();
  if (path.endsWith(".wasm")) wasmRequests += 1;
  await delay(LATENCY_MS);
  response.writeHead(200, { "Content-Type": TYPES[extname(path)], "Content-Encoding": "br", "Cache-Control": "max-age=600" });
  await sendSlowly(response, bodyOf(path));
});
await once(server.listen(0, "127.0.0.1"), "listening");
const origin = `http://127.0.0.1:${server.address().port}`;
for (const path of [...files.keys(), "/netsplit/fence.js"]) bodyOf(path);

/** In the page: notes the first frames in which the first figure is an image that has loaded, and a player that moves. */
function watchFirstFigure() {
  const look = () => {
    const player = document.querySelector("netsplit-lab")?.shadowRoot?.querySelector(".player")?.shadowRoot;
    if (document.querySelector("img")?.naturalWidth > 0) window.imageAt ??= performance.now();
    if (player?.querySelector(".motion")?.getCurrentTime() > 0.002) window.playerAt = performance.now();
    else requestAnimationFrame(look);
  };
  look();
}

/** In the page: scrolls to the end, and returns the frames per second. */
async function scrollThrough(speed) {
  const distance = document.documentElement.scrollHeight - innerHeight;
  const start = await new Promise(requestAnimationFrame);
  let frames = 0;
  let seconds = 0;
  while (seconds * speed < distance) {
    scrollTo(0, seconds * speed);
    seconds = ((await new Promise(requestAnimationFrame)) - start) / 1000;
    frames += 1;
  }
  return frames / seconds;
}

/** The proportional set size of the browser's renderers, in MB. It leaves out their code, whose share depends on other browsers. */
async function rendererMemory(browser) {
  const { processInfo } = await (await browser.newBrowserCDPSession()).send("SystemInfo.getProcessInfo");
  const sizes = processInfo.filter(({ type }) => type === "renderer").map(({ id }) => readFileSync(`/proc/${id}/smaps_rollup`, "utf8").match(/^Pss_Dirty: +(\d+)/m)[1]);
  return sizes.reduce((sum, kilobytes) => sum + kilobytes / 1000, 0);
}

async function visit(name) {
  const browser = await chromium.launch(launchOptions);
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  const hasFigures = name !== "empty";
  if (hasFigures) await page.addInitScript(watchFirstFigure);
  await page.goto(`${origin}/${name}.html`);
  await page.locator("svg.still, .box").nth(pictures.length - 1).waitFor({ state: "attached" });

  const { imageAt, playerAt } = await page.evaluate(() => ({ imageAt: window.imageAt, playerAt: window.playerAt }));
  const fps = await page.evaluate(scrollThrough, SCROLL_PX_PER_S);
  const scrolled = await rendererMemory(browser);
  await (await page.context().newCDPSession(page)).send("HeapProfiler.collectGarbage");
  await delay(1000);
  const collected = await rendererMemory(browser);
  await browser.close();
  return { imageAt, playerAt, scrolled, collected, fps };
}

async function medians(name) {
  const visits = [];
  while (visits.length < ROUNDS) visits.push(await visit(name));
  const median = (key) => visits.map((result) => result[key]).sort((a, b) => a - b)[ROUNDS >> 1];
  return Object.fromEntries(Object.keys(visits[0]).map((key) => [key, median(key)]));
}

const empty = await medians("empty");
const table = {};
for (const name of ["images", "fences"]) {
  wasmRequests = 0;
  const { imageAt, playerAt, scrolled, collected, fps } = await medians(name);
  table[`${pictures.length} ${name}`] = {
    "image moves, ms": imageAt && Math.round(imageAt),
    "player moves, ms": Math.round(playerAt),
    "wasm requests": wasmRequests,
    "added MB": Math.round(scrolled - empty.scrolled),
    "after collecting garbage": Math.round(collected - empty.collected),
    "frames/s": Math.round(fps),
    "frames/s without figures": Math.round(empty.fps),
  };
}
console.table(table);
server.close();

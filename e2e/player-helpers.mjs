// Helpers of the player's specs: pictures from the command line, and reading a player without making it live.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pictureName } from "../packages/embed/fence/picture-name.js";
import { expect } from "./fixtures.mjs";

export const CAPTIONS = ["Oslo leads.", "Oslo is <b>down</b> & out.", "Another server takes over, and the cluster goes on as if nothing had happened to it."];
export const STORY = `raft: Oslo, Paris, Tokyo\nelect Oslo: ${CAPTIONS[0]}\ncrash Oslo: ${CAPTIONS[1]}\nwait for new leader: ${CAPTIONS[2]}\n`;
/** The worker's wasm is slow to start in a draft. */
export const DRAWING = { timeout: 90_000 };

const drawn = new Map();

/** The animated SVG of a scenario. */
export function animate(text = STORY, ...options) {
  const key = JSON.stringify([text, options]);
  if (drawn.has(key)) return drawn.get(key);

  const folder = mkdtempSync(join(tmpdir(), "netsplit-"));
  const [source, picture] = ["story.netsplit", "story.netsplit.svg"].map((name) => join(folder, name));
  writeFileSync(source, text);
  execFileSync(process.env.NETSPLIT_CLI, ["render", source, "--animate", "-o", picture, ...options], { stdio: "pipe" });
  drawn.set(key, readFileSync(picture, "utf8"));
  rmSync(folder, { recursive: true });
  return drawn.get(key);
}

const METADATA = /(?<=<netsplit [^>]*>)[^<]*/;
const escapeXml = (text) => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

export const metadataOf = (svg) => JSON.parse(svg.match(METADATA)[0].replaceAll("&lt;", "<").replaceAll("&gt;", ">").replaceAll("&amp;", "&"));
export const withMetadata = (svg, fields) => svg.replace(METADATA, () => escapeXml(JSON.stringify({ ...metadataOf(svg), ...fields })));

export const fence = (text) => `<pre><code class="language-netsplit">${escapeXml(text)}</code></pre>`;
export const image = (attributes = "") => `<p><img src="story.netsplit.svg" alt="An outage" ${attributes}></p>`;

/** Opens a page whose fences were drawn ahead. `pictures` has the text and the SVG of each. */
export function openDrawnAhead(host, baseURL, content, pictures) {
  for (const [text, svg] of pictures) host.put(`figures/${pictureName(text)}`, svg);
  return host.open(`<script src="${baseURL}fence.js" data-figures="/figures" defer></script>${content}`, null);
}

export const captionOf = (lab) => lab.locator(".captions .current");
export const control = (lab, name) => lab.getByRole("button", { name, exact: true });
/** The viewing time of the picture on screen, in ms. */
export const timeOf = (lab) => lab.locator("svg.motion").evaluate((svg) => Math.round(svg.getCurrentTime() * 1000) - 1);

export async function expectMoving(lab) {
  const before = await timeOf(lab);
  await expect.poll(() => timeOf(lab)).not.toBe(before);
}

/** Expects a player to have stopped at the end of a step, counted from 0. */
export async function expectAtEndOf(lab, index, svg = animate()) {
  await expect.poll(() => timeOf(lab)).toBe(metadataOf(svg).steps[index].end_ms);
  await expect(control(lab, "Play")).toBeVisible();
}

/** The addresses of the wasm files that are requested from now on. */
export function watchWasm(context) {
  const requested = [];
  context.on("request", (request) => request.url().endsWith(".wasm") && requested.push(request.url()));
  return requested;
}

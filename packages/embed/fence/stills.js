// Gives each fence without a player two still pictures as the reader comes near: its result for print, which cannot wait for a download, and its opening,
// which shows until the figure is live. One hidden frame draws them all, and is then removed.
import { holdExport } from "../deck/export.js";
import { figureOf } from "./figure.js";
import { whenNear } from "./near.js";
import { locateAll } from "./parse.js";

/** @typedef {import("../index.js").Lab} Lab */
/** @typedef {import("../still/draw.js").Figure} Figure */
/** @typedef {import("../still/frame.js").Tree} Tree */
/** @typedef {{ css: string, tree: Tree }} Picture */
/** @typedef {{ lab: Lab, figure: Figure, holder: HTMLElement, opening: boolean, onEnd?: (problem?: string) => void }} Job */

/** How long a figure that is loading may have the network and the processor to itself. */
const HEAD_START_MS = 2000;
const TIMEOUT_MS = 60_000;
const NO_ANSWER = "the app did not answer";

/** @type {WeakMap<Lab, Figure | undefined>} */
const prepared = new WeakMap();
/** @type {Job[]} */
const queue = [];
let isDrawing = false;

/** @type {(ms: number) => Promise<undefined>} */
const delay = (ms) => new Promise((done) => setTimeout(done, ms));

/** @type {(tree: Tree) => Element | string} */
function toNode(tree) {
  if (typeof tree === "string") return tree;
  const element = document.createElementNS("http://www.w3.org/2000/svg", tree.tag);
  for (const [name, value] of tree.attributes) element.setAttribute(name, value);
  element.append(...tree.children.map(toNode));
  return element;
}

/** @type {(job: Job, picture: Picture) => void} */
function show({ lab, holder, opening }, { css, tree }) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(`${css} svg { display: block; direction: ltr; width: 100%; ${opening ? "height: 100%" : "height: var(--picture-height, auto); max-height: var(--picture-height, 90vh)"} }`);
  const root = holder.attachShadow({ mode: "open" });
  root.adoptedStyleSheets = [sheet];
  root.append(toNode(tree));
  holder.replaceChildren();
  if (!opening && holder.isConnected) lab.toggleAttribute("data-printed", true);
}

/** @param {string} home */
export function openFrame(home) {
  const { port1, port2 } = new MessageChannel();
  const frame = Object.assign(document.createElement("iframe"), { src: `${home}stills.html` });
  frame.addEventListener("load", () => frame.contentWindow?.postMessage(null, new URL(home).origin, [port2]), { once: true });
  // The site's styles and scripts for iframes must not find it.
  const wrapper = Object.assign(document.createElement("span"), { hidden: true });
  wrapper.attachShadow({ mode: "closed" }).append(frame);
  document.documentElement.append(wrapper);
  return { port: port1, wrapper, frame };
}

/**
 * Returns the reason if the figure cannot be drawn.
 * @type {(port: MessagePort, job: Job) => Promise<string | undefined>}
 */
async function draw(port, job) {
  const { lab, figure, holder, opening } = job;
  if (!holder.isConnected || (opening && (lab.status === "ready" || lab.clientWidth === 0))) return undefined;
  // Paper is white, but a printed slide keeps its colors.
  const theme = (opening || lab.hasAttribute("data-slide")) && lab.shadowRoot?.querySelector("div.dark") ? "dark" : "light";
  port.postMessage({ figure, options: { theme, opening, size: opening ? [lab.clientWidth, lab.clientHeight] : undefined }, wantsReason: true });
  /** @type {Picture | { problem: string } | null | undefined} */
  const answer = await Promise.race([new Promise((done) => (port.onmessage = ({ data }) => done(data))), delay(TIMEOUT_MS)]);
  if (answer === undefined) {
    // After a timeout, a late answer would be taken for that of the next job.
    for (const dropped of queue.splice(0)) dropped.onEnd?.(NO_ANSWER);
  }
  if (!answer || "problem" in answer) return answer?.problem ?? NO_ANSWER;
  holder.classList.add(`in-${theme}`);
  show(job, answer);
  return undefined;
}

/**
 * Reading `ready` would count as a script's use. An element from another version of the npm package has nothing else.
 * @param {Lab} lab
 */
const whenLive = (lab) => lab.internals?.ready() ?? lab.ready;

/** @param {string} home */
async function drawQueue(home) {
  isDrawing = true;
  const inView = queue.filter(({ lab }) => !lab.hasAttribute("data-picture") && lab.getBoundingClientRect().top < innerHeight);
  await Promise.race([Promise.allSettled(inView.map(({ lab }) => whenLive(lab))), delay(HEAD_START_MS)]);
  const { port, wrapper } = openFrame(home);
  for (let job = queue.shift(); job; job = queue.shift()) {
    const problem = await draw(port, job);
    job.onEnd?.(problem);
  }
  wrapper.remove();
  isDrawing = false;
}

/**
 * The reason why no worker can be started for this lab, if there is one.
 * @type {(lab: Lab, home: string) => string | undefined}
 */
export function obstacle(lab, home) {
  if (home.startsWith("file:")) return "it needs a web server";
  // A page from disk has no origin either, but the frames in it do.
  const isSandboxed = window.origin === "null" && !["file:", "data:"].includes(location.protocol);
  return isSandboxed || lab.hasAttribute("sandbox") ? "it is in a sandbox" : undefined;
}

/**
 * An export has no live figure to report a problem, so the reason takes the picture's place.
 * @type {(job: Job, home: string) => void}
 */
function prepareSlide(job, home) {
  const { lab, holder } = job;
  const problem = obstacle(lab, home);
  /** @param {string} [problem] */
  const finish = (problem) => {
    holder.classList.add("finished");
    if (!problem) return;
    const located = locateAll(lab.getAttribute("figure") ?? "", problem).map(({ line, message }) => `line ${line}: ${message}`);
    holder.textContent = `This netsplit figure has no picture: ${located.join("\n") || problem}`;
  };
  if (problem) finish(problem);
  else holdExport(lab, new Promise((onEnd) => queue.push({ ...job, onEnd })).then(finish), home);
}

/** @type {(lab: Lab, figure: Figure, home: string) => void} */
function prepare(lab, figure, home) {
  const opening = Object.assign(document.createElement("span"), { className: "opening", ariaHidden: "true" });
  // Until there is a picture, the figure prints as words, or as it is once it is live.
  const printed = Object.assign(document.createElement("span"), { className: "printed", textContent: figure.caption ?? lab.getAttribute("figure") });
  lab.shadowRoot?.append(opening, printed);
  whenLive(lab).then(() => printed.isConnected && lab.toggleAttribute("data-printed", printed.shadowRoot !== null), () => {});
  // A deck loads each figure ahead of its slide, so it needs no opening.
  if (lab.hasAttribute("data-slide")) return prepareSlide({ lab, figure, holder: printed, opening: false }, home);
  if (lab.getAttribute("loading") === "click" || obstacle(lab, home)) return;
  whenNear(lab).then(() => {
    if (!printed.isConnected) return;
    queue.push({ lab, figure, holder: opening, opening: true }, { lab, figure, holder: printed, opening: false });
    // The other figures that have just come near join the queue first.
    queueMicrotask(() => isDrawing || drawQueue(home));
  });
}

/** @param {string} home */
export function updateStills(home) {
  for (const lab of document.querySelectorAll("netsplit-lab")) {
    // The author may have supplied a picture, as the poster or behind an inert figure.
    const figure = lab.matches("[data-still], [inert], [data-player]") ? undefined : figureOf(lab);
    if (prepared.get(lab) === figure) continue;
    prepared.set(lab, figure);
    for (const holder of lab.shadowRoot?.querySelectorAll(".opening, .printed") ?? []) holder.remove();
    lab.toggleAttribute("data-printed", figure !== undefined);
    if (figure) prepare(lab, figure, home);
  }
  if (queue.length > 0 && !isDrawing) drawQueue(home);
}

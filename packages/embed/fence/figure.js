// What fence.js adds to <netsplit-lab>: the attribute `figure`, errors with their line, and the poster slot.
import { FenceError, locateAll, parseFence } from "./parse.js";
import { FIGURE_STYLE } from "./style.js";

/** @typedef {import("../index.js").Lab} Lab */
/** @typedef {{ text: string | null, figure?: ReturnType<typeof parseFence>, report: HTMLElement }} Entry */

/** How many lines an error shows before and after its own. */
const CONTEXT_LINES = 4;
const INLINED = "fence.js was copied into this page, and cannot find the app; load it by its address, with <script src>";
const sheet = new CSSStyleSheet();
sheet.replaceSync(FIGURE_STYLE);
/** @type {WeakMap<Lab, Entry>} */
const entries = new WeakMap();

/** @type {(tag: string, properties: object) => HTMLElement} */
const make = (tag, properties) => Object.assign(document.createElement(tag), properties);

/** @type {(lab: Lab, entry: Entry, errors: FenceError[]) => void} */
function showErrors(lab, { text, report }, errors) {
  const listing = make("pre", {});
  for (const [index, source] of (text ?? "").trimEnd().split(/\r*\n|\r/).entries()) {
    if (errors.every(({ line }) => Math.abs(index + 1 - line) > CONTEXT_LINES)) continue;
    listing.append(make(errors.some(({ line }) => line === index + 1) ? "mark" : "span", { textContent: `${String(index + 1).padStart(2)}  ${source}` }));
  }
  const messages = errors.map(({ line, message }) => `line ${line}: ${message}`);
  report.replaceChildren(make("p", { role: "alert", textContent: `netsplit figure, ${messages.join("\n")}` }), listing);
  lab.toggleAttribute("data-invalid", true);
}

/**
 * Shows the errors in a message from the app at their lines. Returns false if it names no line of this figure.
 * @type {(lab: Lab, message: string) => boolean}
 */
export function reportErrors(lab, message) {
  const entry = entries.get(lab);
  const errors = entry?.figure && entry.text ? locateAll(entry.text, message) : [];
  if (!entry || errors.length === 0) return false;
  showErrors(lab, entry, errors);
  // A deck's export waits for this class.
  entry.report.classList.add("finished");
  return true;
}

/** @param {Lab} lab */
function extend(lab) {
  /** @type {Entry} */
  const entry = { text: null, report: make("section", {}) };
  entries.set(lab, entry);
  lab.shadowRoot?.adoptedStyleSheets.push(sheet);
  lab.shadowRoot?.append(make("slot", { name: "poster" }), entry.report);
  lab.on("error", ({ message }) => lab.status === "failed" && reportErrors(lab, message));
  return entry;
}

/** @type {(lab: Lab, entry: Entry, text: string) => void} */
function configure(lab, entry, text) {
  const previous = entry.figure?.attributes ?? (entry.text === null ? {} : { loading: "" });
  for (const name of Object.keys(previous)) lab.removeAttribute(name);
  Object.assign(entry, { text, figure: undefined });
  lab.removeAttribute("data-invalid");
  try {
    entry.figure = parseFence(text);
  } catch (error) {
    // Otherwise the default lab would load behind the message.
    lab.setAttribute("loading", "click");
    return showErrors(lab, entry, [error instanceof FenceError ? error : new FenceError(String(error), 1)]);
  }
  const { id, height, caption, attributes } = entry.figure;
  if (id) lab.id ||= id;
  if (height) lab.style.height = `${height}px`;
  if (caption && !lab.hasAttribute("label")) attributes.label = caption;
  for (const [name, value] of Object.entries(attributes)) lab.setAttribute(name, value);
}

/** @type {(lab: Lab, home: string | undefined) => void} */
export function updateFigure(lab, home) {
  const entry = entries.get(lab) ?? extend(lab);
  const text = lab.getAttribute("figure");
  lab.toggleAttribute("data-still", lab.querySelector('[slot="poster"]') !== null);
  if (text === null || text === entry.text) return;
  if (!home && !lab.hasAttribute("app-url")) {
    entry.text = text;
    entry.report.replaceChildren(make("p", { role: "alert", textContent: `netsplit figure: ${INLINED}` }));
    lab.toggleAttribute("data-invalid", true);
    return;
  }
  // The npm package may have defined the element, and it does not know where the app is.
  if (home && !lab.hasAttribute("app-url")) lab.setAttribute("app-url", home);
  configure(lab, entry, text);
  const name = lab.getAttribute("lab");
  if (!name || !home || lab.hasChildNodes() || location.protocol !== "file:") return;
  // The fallback for a page that is opened from disk, where the app cannot run.
  const picture = make("img", { loading: "lazy", alt: name, src: `${home}posters/${encodeURIComponent(name)}-light.svg` });
  lab.append(picture);
}

/**
 * A figure's fence, if it has a valid one.
 * @param {Lab} lab
 */
export const figureOf = (lab) => entries.get(lab)?.figure;

/**
 * The names of a figure's own actions, if it has a valid fence.
 * @param {Lab} lab
 */
export function actionsOf(lab) {
  const figure = figureOf(lab);
  return figure && Object.keys(figure.actions);
}

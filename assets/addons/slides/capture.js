// Plays each step of a talk to its end, and turns it into a slide.
import { color, still } from "../kit/frames.js";
import { showPart } from "../present/part.js";
import { microseconds } from "../present/talk.js";
import { paragraph, rebase, stepLink, stepParagraphs } from "./content.js";
import { openCopy, shownDiagram } from "./frame.js";
import { PANE_WIDTH, contain, layOut } from "./layout.js";
import { cssFont } from "./text.js";

/** @import { View } from "./frame.js" */
/** @import { Content } from "./layout.js" */
/** @import { Box, Measure, Paragraph, Part, Picture, Slide, Talk } from "./types.js" */

/** Points for each pixel of the stage. Its smallest text, 12 px, is then 22 px on a 1080p projector. */
const STAGE_SCALE = 0.92;
/** In pixels. A lower stage rearranges its nodes, which is harder to follow than smaller text. */
const STAGE_HEIGHT_MIN = 450;
const PIXELS_PER_POINT = 2.5;
const STAGE_VIEWS = ["stage", "network", "space-time", "sequence"];

const context = /** @type {CanvasRenderingContext2D} */ (document.createElement("canvas").getContext("2d"));
context.fontKerning = "none";

/** @type {Measure} Measures at a large size, where hinting does not change the widths. */
function measure({ text, style }, size) {
  context.font = cssFont(style, 1000);
  return (context.measureText(text).width * size) / 1000;
}

/** @param {string} svg */
function sizeOf(svg) {
  const [width, height] = ["width", "height"].map((side) => Number(new RegExp(` ${side}="([\\d.]+)"`).exec(svg)?.[1]));
  return { width, height };
}

/** @type {(svg: string, room: Box) => Picture} */
function picture(svg, room) {
  const size = sizeOf(svg);
  const box = contain(size, room);
  const about = svg.match(/<(title|desc)\b.*?<\/\1>/gs)?.slice(0, 2).join(". ");
  const description = new DOMParser().parseFromString(`<p>${about}</p>`, "text/xml").documentElement.textContent;
  return { ...box, description, png: still(svg, [], (PIXELS_PER_POINT * box.width) / size.width).toDataURL() };
}

/**
 * A picture that needs more room than it is given grows downward, and then shrinks to fit the slide. A larger layout of the slide's
 * own shape may shrink less.
 * @param {Box} room
 * @param {number} scale The preferred points for each unit of the picture.
 * @param {(size: { width: number, height: number }) => Promise<string>} drawAt
 */
async function largestFit(room, scale, drawAt) {
  let best = { svg: "", scale: 0 };
  for (let tried = scale; tried > best.scale && tried > scale / 2; tried *= 0.85) {
    const svg = await drawAt({ width: Math.round(room.width / tried), height: Math.round(room.height / tried) });
    const { width, height } = sizeOf(svg);
    const shown = Math.min(room.width / width, room.height / height);
    if (shown > best.scale) best = { svg, scale: shown };
  }
  return best.svg;
}

/**
 * Draws the copy's current moment.
 * @param {View} view
 * @param {Content} content
 * @param {string[]} lenses The names in the step, some of which may be panes.
 */
async function draw(view, content, lenses) {
  const api = view.netsplit;
  const drawable = api.exportable().map(({ id }) => id);
  const paneIds = [...new Set(lenses)].filter((id) => drawable.includes(id) && !STAGE_VIEWS.includes(id));
  const panes = await Promise.all(paneIds.map((lens) => api.export({ lens, width: PANE_WIDTH })));
  const layout = layOut(content, panes.map(sizeOf), measure);
  const scale = Math.min(STAGE_SCALE, layout.stage.height / STAGE_HEIGHT_MIN);
  // The lab's own view is listed as "stage" only.
  const stage = await largestFit(layout.stage, scale, (size) => (drawable.includes("space-time") ? api.export(size) : shownDiagram(view, size)));
  const [ground, ink, mute, accent, fault] = ["ground", "ink", "mute", "accent", "fault"].map((name) => color(stage, name));
  return {
    texts: layout.texts,
    pictures: [picture(stage, layout.stage), ...panes.map((svg, index) => picture(svg, layout.panes[index]))],
    colors: { ground, ink, mute, accent, fault },
  };
}

/**
 * Plays a step of the open tour. At each moment that gets a slide, it yields the words and the lenses that the step names.
 * That is the step's end, and before it an explainer's question, which the outcome would give away.
 * @param {typeof netsplit} api
 * @param {number} index
 * @returns {Generator<{ words: Paragraph[], lenses: string[] }>}
 */
function* playStep(api, index) {
  api.goToStep(index);
  const { standing, steps, explainer } = api.getTour();
  const step = steps[index];
  // An explainer's words already announce its gesture.
  const words = stepParagraphs(explainer ? { ...step, action: step.gesture ? null : step.action, reveal: null } : step);
  // Free play may begin with an empty picture, so its slide keeps the previous one.
  if (explainer && index > 0 && index === steps.length - 1 && !step.action && step.start_us === step.end_us) {
    const [{ lenses }] = Array.from(playStep(api, index - 1));
    yield { words, lenses };
    return;
  }
  if (explainer && step.question) yield { words, lenses: [] };
  if (["asking", "inviting"].includes(standing)) api.nextStep();
  // An explainer's action can lead to the next step, which has its own slide.
  if (api.getTour().index !== index) api.goToStep(index);
  api.seek(step.end_us);
  if (explainer) {
    yield { words: step.question ? [paragraph(step.reveal)] : words, lenses: [] };
    return;
  }
  const { lenses } = step;
  const { safety, service } = api.getState().summary;
  for (const check of [(lenses.includes("checks") || safety?.severity === "violated") && safety, service?.severity === "violated" && service]) {
    if (check) words.push(paragraph(check.text, check.severity === "violated" ? "fault" : "mute"));
  }
  yield { words, lenses };
}

/**
 * Goes to the still of a part that is a lab or a link. Without words of its own, it gets the latest turning point.
 * @param {typeof netsplit} api
 * @param {Part} part
 * @param {string} run The run's lab, variant and seed, in words.
 */
async function describeRun(api, part, run) {
  if (part.still) api.seek(microseconds(part.still));
  if (part.words) return { words: part.words.trim().split(/\n\s*\n/).map((text) => paragraph(text)), lenses: [] };
  const caption = await api.export({ format: "caption" });
  return { words: [...(caption ? [paragraph(`Earlier: ${caption}`)] : []), paragraph(run, "mute")], lenses: [] };
}

/**
 * The `name.ID` parameters of the reader's address that apply to a run.
 * @param {typeof netsplit} api
 */
function namesInAddress(api) {
  const keys = Object.keys(api.run().names ?? {}).map((id) => `name.${id}`);
  return [...new URLSearchParams(location.search)].filter(([key]) => keys.includes(key));
}

/**
 * @param {Talk} talk
 * @param {{ theme: string, base: string, hasNotes: boolean, signal: AbortSignal, onProgress: (done: number, count: number) => void, onScript: () => void }} options
 *   `base` is the address that links lead to. The caller aborts `signal` to cancel, and when it is done. `onScript` is called
 *   for a part whose link includes a script.
 * @returns {AsyncGenerator<Slide>}
 */
export async function* captureSlides(talk, { theme, base, hasNotes, signal, onProgress, onScript }) {
  const view = await openCopy([["lab", netsplit.getState().lab], ["theme", theme], ...namesInAddress(netsplit)], signal);
  const api = view.netsplit;
  await document.fonts.ready;
  // Lets the page paint, and hear a click on Cancel.
  const yieldToPage = () => new Promise((done) => setTimeout(done)).then(() => signal.throwIfAborted());

  let count = 0;
  for (const part of talk.parts) {
    count += (await showPart(api, part, 0, view.netsplitFigure)).steps.length;
    await yieldToPage();
  }
  let done = 0;
  for (const [partIndex, part] of talk.parts.entries()) {
    const { title, steps } = await showPart(api, part, 0, view.netsplitFigure);
    if (api.run().script) onScript();
    for (const [index, step] of steps.entries()) {
      signal.throwIfAborted();
      onProgress(done++, count);
      await yieldToPage();
      const place = [talk.parts.length > 1 && `Part ${partIndex + 1}`, part.tour && `Step ${index + 1} of ${steps.length}`].filter(Boolean).join(" · ");
      try {
        for (const { words, lenses } of part.tour ? playStep(api, index) : [await describeRun(api, part, step.words)]) {
          yield {
            ...(await draw(view, { title: part.title ?? title, words, place, isExplainer: Boolean(part.tour) && api.getTour().explainer }, lenses)),
            notes: hasNotes ? [index === 0 && part.notes?.trim(), step.notes?.trim()].filter(Boolean).join("\n\n") : "",
            url: part.tour ? stepLink(api, base, namesInAddress(api)) : rebase(api.shareUrl(), base),
          };
        }
      } catch (cause) {
        throw new Error(`step ${done}: ${/** @type {Error} */ (cause).message}`, { cause });
      }
    }
  }
}

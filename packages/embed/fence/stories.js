// Decides which figures get a player and where their pictures come from, and keeps a `Story` for each.
import { findSlide } from "../deck/adapters.js";
import { downloadAnimation } from "../player/download.js";
import { drawAnimation } from "./drawing.js";
import { figureOf } from "./figure.js";
import { isPictureAddress, replacedBy } from "./images.js";
import { pictureName } from "./picture-name.js";
import { obstacle } from "./stills.js";
import { Story } from "./story.js";
import { downloads } from "./turns.js";

/** @typedef {import("../index.js").Lab} Lab */
/** @typedef {import("../still/draw.js").Figure} Figure */
/** @typedef {import("./story.js").Sources} Sources */

/** The width for which the worker lays out a slide's picture. A post's is narrow enough for a phone. */
const SLIDE_WIDTH_PX = 720;

/** @type {WeakMap<Lab, Figure | undefined>} */
const decided = new WeakMap();
/** @type {Map<Lab, Story>} */
const stories = new Map();
/** The address at which a relative `data-figures` was written. A site may since have navigated without loading a page. */
const firstAddress = document.baseURI;

/** @param {Lab} lab */
export const storyOf = (lab) => stories.get(lab);

/**
 * Whether an animation has everything that a fence asks for. It needs an end, and has no guide, lenses or timeline.
 * @param {Figure} figure
 */
function canBeAnimated({ scenario, until_us, loop, query, attributes }) {
  if (scenario) return true;
  const hasEnd = until_us !== undefined || loop !== undefined || query.step !== undefined;
  return hasEnd && attributes.guide !== "true" && !query.lens && !attributes.controls;
}

/**
 * Where a figure's picture is, if it was drawn ahead.
 * @type {(text: string, fallback: HTMLImageElement | undefined) => string | undefined}
 */
function pictureAddress(text, fallback) {
  if (fallback) return fallback.src;
  const folder = document.querySelector("script[data-figures]")?.getAttribute("data-figures");
  if (folder === undefined || folder === null) return undefined;
  const base = folder.replace(/(?<=[^/])$/, "/");
  return URL.canParse(base, firstAddress) ? new URL(base + pictureName(text), firstAddress).href : undefined;
}

/**
 * Resolves with nothing if there is no usable picture. The figure then does without, so only its author is told.
 * @type {(lab: Lab, text: string, address: string) => Promise<import("../player/animation.js").Animation | undefined>}
 */
async function fetchDrawn(lab, text, address) {
  try {
    const animation = await downloads.take(lab, () => downloadAnimation(address));
    const { source, picture_name = pictureName(source) } = animation.metadata;
    if (picture_name !== pictureName(text)) throw new Error("it shows another fence");
    return animation;
  } catch (error) {
    const reason = /** @type {Error} */ (error).message;
    console.warn(`netsplit: cannot use ${address}: ${reason}. The figure loads the simulator; "npx netsplit render --into" draws its picture.`);
    return undefined;
  }
}

/** @type {(lab: Lab, figure: Figure, home: string) => Sources} */
function sourcesOf(lab, figure, home) {
  const image = replacedBy(lab);
  if (image) return { image };
  if (lab.matches("[data-still], [inert]") || !canBeAnimated(figure)) return {};

  const text = lab.getAttribute("figure") ?? "";
  const fallback = [...lab.querySelectorAll("img")].find((image) => isPictureAddress(image.src));
  const address = pictureAddress(text, fallback);
  const canDraw = figure.scenario && lab.hasAttribute("data-fence") && !obstacle(lab, home);
  const options = { animation: { source: text, width: findSlide(lab) && SLIDE_WIDTH_PX } };
  return {
    fallback,
    address,
    fetch: address && !address.startsWith("file:") ? () => fetchDrawn(lab, text, address) : undefined,
    draw: canDraw ? (signal, onProgress) => drawAnimation(lab, { figure, options }, { home, signal, onProgress }) : undefined,
    // From disk, a script can show a file but not read it.
    unreadable: address?.startsWith("file:") && home.startsWith("file:") ? address : undefined,
  };
}

/**
 * @param {string} home
 * @param {() => void} onRelease Called when a figure turns out to need the live iframe.
 */
export function updateStories(home, onRelease) {
  for (const [lab, story] of stories) {
    if (lab.isConnected && decided.get(lab) === figureOf(lab)) continue;
    story.dispose();
    stories.delete(lab);
    decided.delete(lab);
  }

  for (const lab of document.querySelectorAll("netsplit-lab")) {
    const figure = figureOf(lab);
    if (decided.get(lab) === figure) continue;
    decided.set(lab, figure);
    // Another version of the npm package may have defined the element. Its figures are live, without a player.
    if (!figure || !lab.internals) continue;

    const sources = sourcesOf(lab, figure, home);
    if (!sources.image && !sources.fetch && !sources.draw && !sources.unreadable) continue;
    const release = () => {
      stories.get(lab)?.dispose();
      stories.delete(lab);
      onRelease();
    };
    stories.set(lab, new Story(lab, figure, sources, { home, release }));
  }
}

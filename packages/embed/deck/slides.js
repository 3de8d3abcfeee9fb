// Finds the labs that are on slides, sizes their figures, and keeps a `Show` for each deck.
import { figureOf } from "../fence/figure.js";
import { loadingImages } from "../fence/images.js";
import { findSlide } from "./adapters.js";
import { fitFigures } from "./fit.js";
import { Show } from "./show.js";

/** @typedef {import("../index.js").Lab} Lab */

/** After these, the rest of a slide may have another height. The last two are reveal.js's. */
const LAYOUT_EVENTS = ["load", "resize", "ready", "pdf-ready"];

/** @type {Map<Element, Show>} */
const shows = new Map();
/** @type {WeakMap<Lab, string | null>} The text of each figure when it was placed on its slide. */
const placed = new WeakMap();
/** @type {MutationObserver | undefined} */
let observer;

const allLabs = () => [...document.querySelectorAll("netsplit-lab")];
/** @type {(root: ParentNode) => HTMLElement[]} Those that replace the images of a deck from disk. */
const plainImagesIn = (root) => [.../** @type {NodeListOf<HTMLElement>} */ (root.querySelectorAll(".netsplit-plain"))];

/** @param {Element} element */
function fitSlideOf(element) {
  const { adapter, slide } = findSlide(element) ?? {};
  if (!adapter || !slide) return;
  /** @type {Map<HTMLElement, number | undefined>} */
  const figures = new Map([...slide.querySelectorAll("netsplit-lab")].filter(figureOf).map((lab) => [lab, figureOf(lab)?.height]));
  for (const image of plainImagesIn(slide)) figures.set(image, undefined);
  if (figures.size > 0) fitFigures(slide, figures, adapter.heightOf);
}

function fitAll() {
  for (const figure of [...allLabs(), ...plainImagesIn(document)]) fitSlideOf(figure);
}

/**
 * Returns false if the lab is on no slide.
 * @param {Lab} lab
 */
function place(lab) {
  const { adapter, slide } = findSlide(lab) ?? {};
  if (!adapter || !slide) return false;
  const text = lab.getAttribute("figure");
  if (text === null || placed.get(lab) === text) return true;

  placed.set(lab, text);
  lab.toggleAttribute("data-slide", true);
  if (adapter.isStatic(slide)) {
    lab.toggleAttribute("data-picture", true);
    lab.setAttribute("loading", "click");
  } else if (slide.closest(adapter.deck)) {
    // Large type, and a scenario that stops after each line.
    lab.toggleAttribute("present", true);
  }
  fitSlideOf(lab);
  return true;
}

function updateShows() {
  /** @type {Map<Element, import("./adapters.js").Adapter>} */
  const decks = new Map();
  for (const figure of [...allLabs(), ...loadingImages()]) {
    const { adapter, slide } = findSlide(figure) ?? {};
    const deck = adapter && slide && !adapter.isStatic(slide) && slide.closest(adapter.deck);
    if (deck && !deck.hasAttribute("data-netsplit-plugin")) decks.set(deck, adapter);
  }

  for (const [deck, show] of shows) {
    if (decks.has(deck)) continue;
    show.stop();
    shows.delete(deck);
  }
  for (const [deck, adapter] of decks) {
    const show = shows.get(deck) ?? new Show(adapter, deck);
    shows.set(deck, show);
    show.update();
  }
}

/** Decks change slides by classes and styles, which are too busy to observe on other pages. */
function observeDecks() {
  observer = new MutationObserver(updateShows);
  observer.observe(document, { subtree: true, attributeFilter: ["class", "style", "data-bespoke-marp-fragment", "data-netsplit-plugin"] });

  // The `load` of an image does not reach the window.
  for (const type of LAYOUT_EVENTS) (type === "resize" ? window : document).addEventListener(type, fitAll, true);
  document.fonts.addEventListener("loadingdone", fitAll);
}

export function updateSlides() {
  const plainImages = plainImagesIn(document).filter(findSlide);
  for (const image of plainImages) {
    if (!image.style.height) fitSlideOf(image);
  }
  const hasSlides = allLabs().filter(place).length > 0 || plainImages.length > 0 || loadingImages().some(findSlide);
  if (hasSlides && !observer) observeDecks();
  if (observer) updateShows();
}

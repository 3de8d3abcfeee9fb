// Delays a figure's downloads until the reader comes near it.
import { findSlide } from "../deck/adapters.js";

/** The distance from the window, or from a box that scrolls, at which a figure begins to load. */
const MARGIN = "200%";

/** @type {WeakMap<Element, PromiseWithResolvers<void>>} */
const waiting = new WeakMap();
const options = { rootMargin: MARGIN, scrollMargin: MARGIN };
const observer = new IntersectionObserver((entries) => {
  for (const { target, isIntersecting } of entries) if (isIntersecting) loadNow(target);
}, options);

/**
 * Resolves once a figure may download what it needs. A deck loads ahead, because a speaker cannot wait for a slide.
 * @param {Element} lab
 */
export async function whenNear(lab) {
  if (findSlide(lab) || lab.getAttribute("loading") === "eager") return;
  if (!waiting.has(lab)) waiting.set(lab, Promise.withResolvers());
  observer.observe(lab);
  await waiting.get(lab)?.promise;
}

/**
 * Ends a figure's wait, wherever it is.
 * @param {Element} lab
 */
export function loadNow(lab) {
  observer.unobserve(lab);
  waiting.get(lab)?.resolve();
  waiting.delete(lab);
}

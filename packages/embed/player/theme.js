// Finds out whether the page around a figure is light or dark, and its background color.
import { make } from "./dom.js";

/** Text that is lighter than this, in Oklab, means a dark page. <netsplit-lab> has the same rule. */
const LIGHT_TEXT = 0.62;

/** An element that inherits the page's text color. Its transition reports every change, however the page switches themes. */
export class ThemeProbe {
  element = make("i", { className: "probe" });

  /** @param {() => void} onChange */
  constructor(onChange) {
    this.element.ontransitionend = onChange;
  }

  get theme() {
    const lightness = getComputedStyle(this.element).color.match(/^oklab\(([^ ]+)/)?.[1];
    return Number(lightness) > LIGHT_TEXT ? "dark" : "light";
  }
}

/**
 * The nearest opaque background color behind an element.
 * @param {Element} element
 */
export function backgroundOf(element) {
  for (let behind = /** @type {Element | null} */ (element); behind; behind = behind.parentElement) {
    const color = getComputedStyle(behind).backgroundColor;
    if (color && !/^rgba|\//.test(color)) return color;
  }
  return "Canvas";
}

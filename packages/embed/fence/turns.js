// Runs the jobs of figures a few at a time, the figure nearest to the reader first.
import { findSlide } from "../deck/adapters.js";

/** @typedef {{ element: Element, start: () => void }} Waiting */

/**
 * How far an element is from the window, in pixels. Figures on hidden slides come last, in the order of the document.
 * @param {Element} element
 */
function distanceOf(element) {
  const place = findSlide(element);
  if (place) return element.closest(place.adapter.current) ? 0 : Number.MAX_SAFE_INTEGER;
  const { top, bottom } = element.getBoundingClientRect();
  return Math.max(0, top - innerHeight, -bottom);
}

export class Turns {
  /** @type {Waiting[]} */
  #waiting = [];
  #running = 0;
  #runningMax;

  /** @param {number} runningMax */
  constructor(runningMax) {
    this.#runningMax = runningMax;
  }

  get isIdle() {
    return this.#running === 0 && this.#waiting.length === 0;
  }

  /**
   * @template T
   * @param {Element} element
   * @param {() => Promise<T>} job
   */
  async take(element, job) {
    await new Promise((start) => {
      this.#waiting.push({ element, start: () => start(undefined) });
      // The page's other figures are about to ask too.
      queueMicrotask(() => this.#startNext());
    });
    try {
      return await job();
    } finally {
      this.#running -= 1;
      this.#startNext();
    }
  }

  #startNext() {
    if (this.#running >= this.#runningMax || this.#waiting.length === 0) return;
    const distances = this.#waiting.map(({ element }) => distanceOf(element));
    const [next] = this.#waiting.splice(distances.indexOf(Math.min(...distances)), 1);
    this.#running += 1;
    next.start();
  }
}

/** On a slow line, ten pictures at once would delay the first. */
export const downloads = new Turns(2);

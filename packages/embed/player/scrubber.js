// The progress line of a player, with a mark at the end of each step. A pointer moves it freely, and keys move it by steps.
import { make } from "./dom.js";
import { captionAt, endOfStep, stepAt } from "./timeline.js";

/** @typedef {import("./metadata.js").Metadata} Metadata */

/** More marks than this would run together. */
const MARKS_MAX = 40;
/** A press this close to a mark means the mark. */
const SNAP_PX = 6;
/** How far apart the keyboard's stops are in an animation of one step. */
const STOP_PITCH_MS = 1000;

/**
 * The times at which the keyboard stops.
 * @param {Metadata} metadata
 */
function stopsOf(metadata) {
  const ends = metadata.steps.map((_, index) => endOfStep(metadata, index));
  if (ends.length > 1) return ends;
  return [...Array.from({ length: Math.ceil(ends[0] / STOP_PITCH_MS) }, (_, index) => index * STOP_PITCH_MS), ...ends];
}

export class Scrubber {
  element = make("div", { className: "scrubber", role: "slider", tabIndex: 0, ariaLabel: "Story", ariaValueMin: "1" });
  #track = make("div", { className: "track" });
  #played = make("div", { className: "played" });
  #metadata;
  #stops;
  #onSeek;
  #time_ms = 0;

  /**
   * @param {Metadata} metadata
   * @param {(time_ms: number) => void} onSeek
   */
  constructor(metadata, onSeek) {
    this.#metadata = metadata;
    this.#stops = stopsOf(metadata);
    this.#onSeek = onSeek;

    this.#track.append(this.#played);
    for (const time_ms of this.#marks) {
      const mark = make("div", { className: "mark" });
      mark.style.left = `${100 * this.#shareOf(time_ms)}%`;
      this.#track.append(mark);
    }

    const { element } = this;
    element.append(this.#track);
    element.ariaValueMax = String(this.#stops.length);
    element.onkeydown = this.#onKey;
    element.onpointerdown = (event) => {
      if (event.button !== 0) return;
      element.setPointerCapture(event.pointerId);
      // A finger may be about to scroll the page.
      if (event.pointerType !== "touch") this.#seekToPointer(event);
    };
    element.onpointermove = element.onpointerup = (event) => element.hasPointerCapture(event.pointerId) && this.#seekToPointer(event);
  }

  /** @param {number} time_ms */
  show(time_ms) {
    this.#time_ms = time_ms;
    this.#played.style.scale = `${this.#shareOf(time_ms)} 1`;

    const { steps, captions } = this.#metadata;
    const index = steps.length > 1 ? stepAt(this.#metadata, time_ms) : this.#stops.findLastIndex((stop) => stop <= time_ms);
    if (this.element.ariaValueNow === String(index + 1)) return;
    const place = `${steps.length > 1 ? "Step" : "Moment"} ${index + 1} of ${this.#stops.length}`;
    const { text, detail, alert } = captions[captionAt(this.#metadata, this.#stops[index])] ?? {};
    this.element.ariaValueNow = String(index + 1);
    this.element.ariaValueText = [place, text, alert || detail].filter(Boolean).join(". ");
  }

  get #marks() {
    const count = this.#metadata.steps.length;
    return count > 1 && count <= MARKS_MAX ? this.#stops : [];
  }

  /** The line ends with the last step. The rest after it only delays the repetition. */
  get #length_ms() {
    return Math.max(1, this.#stops[this.#stops.length - 1]);
  }

  /** @param {number} time_ms */
  #shareOf(time_ms) {
    return Math.min(1, time_ms / this.#length_ms);
  }

  /** @param {PointerEvent} event */
  #seekToPointer({ clientX }) {
    const { left, width } = this.#track.getBoundingClientRect();
    const mark = this.#marks.find((time_ms) => Math.abs(left + width * this.#shareOf(time_ms) - clientX) <= SNAP_PX);
    this.#onSeek(mark ?? Math.max(0, Math.min(1, (clientX - left) / width)) * this.#length_ms);
  }

  /** @param {KeyboardEvent} event */
  #onKey = (event) => {
    const stops = this.#stops;
    const next = stops.find((stop) => stop > this.#time_ms) ?? this.#length_ms;
    const previous = stops[Number(this.element.ariaValueNow) - 2] ?? 0;
    const target = { ArrowRight: next, ArrowUp: next, ArrowLeft: previous, ArrowDown: previous, Home: 0, End: this.#length_ms }[event.key];
    if (target === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    // Some sites turn their pages with the arrow keys.
    event.stopPropagation();
    this.#onSeek(target);
  };
}

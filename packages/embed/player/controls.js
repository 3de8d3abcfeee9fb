// The row below a picture: play or pause, the scrubber, and the way to the live run and back.
import { make } from "./dom.js";
import { Scrubber } from "./scrubber.js";

/** @typedef {"story" | "opening" | "live"} Mode */

/** @type {Record<Mode, string>} */
const MODE_LABELS = { story: "Try it yourself", opening: "Loading…", live: "Back to the story" };

export class Controls {
  element = make("div", { className: "controls" });
  scrubber;
  #play;
  #mode;
  #modeLabel = make("span");

  /**
   * @param {import("./metadata.js").Metadata} metadata
   * @param {{ onToggle: () => void, onSeek: (time_ms: number) => void, onSwitch: () => void }} handlers
   */
  constructor(metadata, { onToggle, onSeek, onSwitch }) {
    this.scrubber = new Scrubber(metadata, onSeek);
    this.#play = make("button", { type: "button", className: "play", onclick: onToggle });
    this.#mode = make("button", { type: "button", className: "text-button mode", onclick: onSwitch }, this.#modeLabel);
    this.element.append(this.#play, this.scrubber.element, this.#mode);
    this.showMode("story");
  }

  focus() {
    this.#mode.focus({ preventScroll: true });
  }

  /** @param {boolean} isPlaying */
  showPlaying(isPlaying) {
    const label = isPlaying ? "Pause" : "Play";
    if (this.#play.ariaLabel === label) return;
    this.#play.ariaLabel = label;
    this.#play.classList.toggle("playing", isPlaying);
  }

  /** @param {Mode} mode */
  showMode(mode) {
    this.#modeLabel.textContent = MODE_LABELS[mode];
  }
}

// The clock of a player: where it is in the animation, and where it stops. It asks for frames only while it plays in view.
import { endOfStep, stepAt } from "./timeline.js";

/** After a longer gap between frames, as in a hidden tab, the story goes on where it was. */
const FRAME_MAX_MS = 250;

/**
 * What happens without the reader: `loop` repeats the story, `once` stops at its end, and `steps` stops after each step.
 * @typedef {"loop" | "once" | "steps"} Pace
 */

export class Playback {
  time_ms = 0;
  isPlaying = false;
  #metadata;
  #pace;
  #onChange;
  #stop_ms = Infinity;
  #isSuspended = true;
  #frame = 0;
  /** @type {number | undefined} */
  #lastFrameAt;

  /**
   * @param {import("./metadata.js").Metadata} metadata
   * @param {Pace} pace
   * @param {() => void} onChange
   */
  constructor(metadata, pace, onChange) {
    this.#metadata = metadata;
    this.#pace = pace;
    this.#onChange = onChange;
  }

  /** Plays on from where it is, or from the start if the story is over. */
  play() {
    const metadata = this.#metadata;
    const ends = metadata.steps.map((_, index) => endOfStep(metadata, index));
    const last_ms = ends[ends.length - 1];
    if (this.time_ms >= last_ms) this.time_ms = 0;

    const next_ms = ends.find((end_ms) => end_ms > this.time_ms) ?? last_ms;
    this.#playUntil({ loop: Infinity, once: last_ms, steps: next_ms }[this.#pace]);
  }

  /** @param {number} index */
  playStep(index) {
    this.time_ms = this.#metadata.steps[index].start_ms;
    this.#playUntil(endOfStep(this.#metadata, index));
  }

  pause(time_ms = this.time_ms) {
    this.time_ms = time_ms;
    this.isPlaying = false;
    this.#update();
  }

  get step() {
    return stepAt(this.#metadata, this.time_ms);
  }

  /**
   * While it is suspended, time stands still even if it plays.
   * @param {boolean} isSuspended
   */
  suspend(isSuspended) {
    this.#isSuspended = isSuspended;
    this.#update();
  }

  /** @param {number} stop_ms */
  #playUntil(stop_ms) {
    this.#stop_ms = stop_ms;
    this.isPlaying = true;
    this.#update();
  }

  #update() {
    cancelAnimationFrame(this.#frame);
    if (this.isPlaying && !this.#isSuspended) this.#frame = requestAnimationFrame(this.#advance);
    else this.#lastFrameAt = undefined;
    this.#onChange();
  }

  /** @param {number} now */
  #advance = (now) => {
    const time_ms = this.time_ms + Math.min(now - (this.#lastFrameAt ?? now), FRAME_MAX_MS);
    this.#lastFrameAt = now;
    if (time_ms >= this.#stop_ms) return this.pause(this.#stop_ms);
    this.time_ms = time_ms % this.#metadata.duration_ms;
    this.#update();
  };
}

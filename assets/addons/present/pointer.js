// The laser dot and the spotlight. They follow the mouse, or Shift and the arrows, and let every click through.
import { make } from "../kit/dom.js";

const NUDGES = { ArrowLeft: [-32, 0], ArrowRight: [32, 0], ArrowUp: [0, -32], ArrowDown: [0, 32] };
const clamp = (value, max) => Math.min(Math.max(value, 0), max);

export class Pointer {
  /** "laser", "spotlight", or undefined. */
  kind;
  #element = make("div", { "aria-hidden": "true" });
  #x;
  #y;

  follow(signal) {
    this.#move(innerWidth / 2, innerHeight / 2);
    for (const type of ["pointermove", "pointerdown"]) {
      addEventListener(type, (event) => this.#move(event.clientX, event.clientY), { signal, capture: true });
    }
  }

  toggle(kind) {
    if (this.kind === kind) return this.off();
    this.kind = kind;
    this.#element.className = `talk-${kind}`;
    document.body.append(this.#element);
  }

  off() {
    this.kind = undefined;
    this.#element.remove();
  }

  /** Whether the key moved it. */
  nudge({ key, shiftKey }) {
    const by = this.kind && shiftKey && NUDGES[key];
    if (by) this.#move(this.#x + by[0], this.#y + by[1]);
    return Boolean(by);
  }

  #move(x, y) {
    this.#x = clamp(x, innerWidth);
    this.#y = clamp(y, innerHeight);
    this.#element.style.translate = `${this.#x}px ${this.#y}px`;
  }
}

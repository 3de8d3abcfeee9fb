// A deck's next and previous keys step through the stories on the current slide, and change slides at either end of them.
// The reveal.js plugin and fence.js both use it.

/** @typedef {import("../index.js").Lab} Lab */
/** @typedef {1 | -1} Direction */
/**
 * @typedef {object} Deck
 * @property {() => Lab[]} shownLabs The labs that the audience sees, in the order of the document.
 * @property {() => boolean} isBusy Whether the keys mean something else for now, as in an overview.
 * @property {(direction: Direction) => void} turn Goes to the next or previous slide or fragment.
 * @property {boolean} [hasLetterKeys] Whether N and P mean next and previous.
 * @property {(lab: Lab, direction: Direction) => void} [onStep]
 * @property {() => boolean} [isLoading] Whether an image on the slide is about to become a story.
 */
/**
 * What steps a story in place of its lab, without the simulator.
 * @typedef {object} Stepper
 * @property {number} index
 * @property {(direction: Direction) => boolean} step Returns false at that end of the story.
 * @property {(index: number, direction: Direction) => void} goTo
 */

/** @type {Record<string, Direction | undefined>} */
const KEYS = { PageDown: 1, ArrowRight: 1, PageUp: -1, ArrowLeft: -1 };
/** @type {Record<string, Direction | undefined>} */
const LETTER_KEYS = { n: 1, p: -1 };
/** How long a lab that is still loading may hold up the talk. */
const LOADING_WAIT_MS = 3000;
/** The lab's method that gives its stepper. The plugin is a script of its own, so it cannot import that from fence.js. */
export const STEPPER = Symbol.for("netsplit.stepper");

/** @type {(lab: Lab) => Stepper | undefined} */
export const stepperOf = (lab) => /** @type {any} */ (lab)[STEPPER]?.();

/**
 * Whether a lab shows a tour or a scenario, and is live or about to be.
 * @param {Lab} lab
 */
export function hasStory(lab) {
  if (stepperOf(lab)) return true;
  const waitsForClick = lab.status === "poster" && lab.getAttribute("loading") === "click";
  return lab.matches("[tour], [scenario]") && lab.status !== "failed" && !waitsForClick;
}

/**
 * Returns false at that end of the story, or if the lab has none.
 * @type {(lab: Lab, direction: Direction) => Promise<boolean>}
 */
export async function stepStory(lab, direction) {
  const stepper = stepperOf(lab);
  if (stepper) return stepper.step(direction);
  if (direction < 0) return lab.previousStep();
  const [tour, { playing, time_us }] = await Promise.all([lab.getTour(), lab.getState()]);
  // A tour opens paused, and so does a scenario with reduced motion. Its first step must not be skipped.
  const waitsToPlay = tour?.standing === "waiting" && !playing && time_us === tour.steps[tour.index].start_us;
  if (!waitsToPlay) return lab.nextStep();
  await lab.play();
  return true;
}

/** @type {(event: KeyboardEvent, hasLetterKeys?: boolean) => Direction | undefined} */
function directionOf({ key, target, shiftKey, ctrlKey, metaKey, altKey }, hasLetterKeys) {
  const isWithin = (/** @type {string} */ selector) => target instanceof Element && target.closest(selector);
  if (ctrlKey || metaKey || altKey || isWithin("input, textarea, select, [contenteditable]")) return undefined;
  if (key === " " && !isWithin("button, [role=button]")) return shiftKey ? -1 : 1;
  // With Shift, a deck's keys skip its fragments, and so they skip a story.
  if (key in KEYS) return shiftKey ? undefined : KEYS[key];
  return hasLetterKeys ? LETTER_KEYS[key.toLowerCase()] : undefined;
}

export class Clicker {
  #deck;
  #stopped = new AbortController();
  /** One move at a time: a quick second press waits for the first. */
  #queue = Promise.resolve();
  /** @type {WeakSet<Lab>} Those that have held up the talk once. */
  #slowLabs = new WeakSet();
  #isTurning = false;

  /** @param {Deck} deck */
  constructor(deck) {
    this.#deck = deck;
    addEventListener("keydown", this.#onKey, { capture: true, signal: this.#stopped.signal });
  }

  /**
   * Takes the keys that are pressed while this lab has the focus.
   * @param {Lab} lab
   */
  watch(lab) {
    const stopListening = lab.on("navigate", ({ direction }) => this.#enqueue(direction, lab));
    this.#stopped.signal.addEventListener("abort", stopListening);
  }

  /**
   * Returns false, and does nothing, if the press is for the deck alone.
   * @param {Direction} direction
   */
  press(direction) {
    if (this.#deck.isBusy()) return false;
    if (direction > 0 && this.#deck.isLoading?.()) return true;
    if (!this.#deck.shownLabs().some(hasStory)) return false;
    this.#enqueue(direction);
    return true;
  }

  stop() {
    this.#stopped.abort();
  }

  /** @param {KeyboardEvent} event */
  #onKey = (event) => {
    // A deck may be turned with a key event of our own.
    const direction = !this.#isTurning && directionOf(event, this.#deck.hasLetterKeys);
    if (!direction || !this.press(direction)) return;
    event.preventDefault();
    event.stopPropagation();
  };

  /** @type {(direction: Direction, focused?: Lab) => void} */
  #enqueue = (direction, focused) => {
    this.#queue = this.#queue.then(() => this.#move(direction, focused)).catch(reportError);
  };

  /**
   * @param {Direction} direction
   * @param {Lab} [focused] A script may have loaded a tour into it.
   */
  async #move(direction, focused) {
    const labs = this.#deck.shownLabs().filter((lab) => hasStory(lab) || lab === focused);
    for (const lab of direction > 0 ? labs : labs.reverse()) {
      const stepped = (stepperOf(lab) || (await this.#isLive(lab))) && (await stepStory(lab, direction).catch(() => false));
      if (stepped) return this.#deck.onStep?.(lab, direction);
    }

    // A lab on a slide that is gone must not keep the keyboard.
    focused?.shadowRoot?.querySelector("iframe")?.blur();
    this.#isTurning = true;
    try {
      this.#deck.turn(direction);
    } finally {
      this.#isTurning = false;
    }
  }

  /** @param {Lab} lab */
  async #isLive(lab) {
    if (lab.status !== "ready" && !this.#slowLabs.has(lab)) {
      this.#slowLabs.add(lab);
      await Promise.race([lab.ready.catch(() => {}), new Promise((done) => setTimeout(done, LOADING_WAIT_MS))]);
    }
    return lab.status === "ready";
  }
}

// A figure's run: opens it, replays it, loops it, and applies its named actions.
import { withIds } from "../../../packages/embed/fence/names.js";
import { performTry } from "./step.js";

/** The API has no event for the time that passes between steps. */
const POLL_MS = 50;
const IN_VIEW = 0.4;

const prefersStill = () => matchMedia("(prefers-reduced-motion: reduce)").matches;
/** @returns {{ at_us: number }[]} */
const currentCommands = () => netsplit.run().commands ?? [];
/** @type {(commands: { at_us: number }[]) => number} */
const lastTime = (commands) => commands.at(-1)?.at_us ?? 0;

/** @param {import("./options.js").Command} command */
function resolveNames(command) {
  const { lab, nodes } = netsplit.getState();
  return withIds(command, nodes, netsplit.labs().find(({ id }) => id === lab).ops);
}

/**
 * Loads a run with more commands, and pauses at `time_us` if that is given. An error names the place where the author wrote the command.
 * @param {Record<string, any>} run
 * @param {import("./options.js").Options["commands"]} added Those without a time apply at `time_us`.
 * @param {number} [time_us]
 */
async function load(run, added, time_us) {
  const timed = added.map(({ command, at_us = time_us ?? 0 }) => ({ ...resolveNames(command), at_us }));
  const commands = [...(run.commands ?? []), ...timed].sort((a, b) => a.at_us - b.at_us);
  /** @type {Record<string, unknown>} */
  const extended = { ...run, commands };
  delete extended.end;
  try {
    await netsplit.load(extended);
    if (time_us !== undefined) netsplit.seek(time_us);
  } catch (error) {
    const { message } = /** @type {Error} */ (error);
    throw new Error(message.replace(/^commands\[(\d+)\]/, (place, index) => added[timed.indexOf(commands[index])]?.place ?? place));
  }
}

export class Playback {
  #options;
  /** @type {Record<string, any>} The run to replay, unless the figure shows a tour. */
  #run = {};
  /** @type {string | undefined} The tour's text. */
  #tour;
  #start_us;
  /** @type {number | undefined} Where playback will next pause or loop. */
  #end_us;
  /** @type {{ at_us: number }[]} The commands before the reader has done anything. */
  #commands = [];
  /** Waits until the figure is well in view. A short step would be over while the reader is still at the text above it. */
  #autoplay = new IntersectionObserver((entries) => entries.some((entry) => entry.intersectionRatio >= IN_VIEW) && this.#startPlaying(), { threshold: IN_VIEW });

  /** @param {import("./options.js").Options} options */
  constructor(options) {
    this.#options = options;
    this.#start_us = options.start_us;
  }

  /** Checks the options against the open lab or tour, and goes to the figure's beginning. */
  async open() {
    const { step, commands, paused, guide, loop, embedded, start_us, until_us } = this.#options;
    const tour = netsplit.getTour();
    if (step && !tour) throw new Error("step: needs a tour");
    if (step && step > tour.steps.length) throw new Error(`step: this tour has ${tour.steps.length} steps`);
    if (tour && commands.length > 0) throw new Error("do: cannot be combined with a tour");
    const linked = location.hash.startsWith("#v1.");
    netsplit.pause();
    this.#tour = tour?.text;
    if (tour) await this.#rewind();
    else await this.#openRun(linked);
    await this.#checkActions();

    // As everywhere, a link or a tour opens paused, unless the figure asks for more.
    const plays = (await this.#rewind()) && (!(tour || linked) || !guide || start_us !== undefined || (embedded && step) || (tour?.scenario && !step));
    if (plays && !paused && !prefersStill()) this.#autoplay.observe(document.documentElement);
    // Without motion, only the outcome says anything.
    else if (until_us && !paused) this.#stopAt(until_us);
    else if (tour && !guide && !paused && start_us === undefined) netsplit.seek(tour.steps[(step ?? 1) - 1].end_us);
    this.#watchEnd();
    if (tour && (loop || until_us)) this.#playPastStep();
  }

  /** @param {number} time_us */
  #stopAt(time_us) {
    this.#end_us = undefined;
    netsplit.seek(time_us);
  }

  #startPlaying() {
    this.cancelAutoplay();
    netsplit.play();
  }

  /** Leaves playback to the host or the reader. */
  cancelAutoplay = () => this.#autoplay.disconnect();

  /** @param {boolean} linked */
  async #openRun(linked) {
    const { commands, compared, system } = this.#options;
    if (system) await load({ ...netsplit.run(), format: 4, variant: "correct", system }, []);
    if (linked || compared) this.#start_us ??= netsplit.run().end.time_us;
    // The page has been playing unseen. Loading goes back to the lab's own opening moment.
    if (!compared) await load(netsplit.run(), commands, this.#start_us);
    this.#run = netsplit.run();
    this.#commands = currentCommands();
    this.#start_us ??= Math.min(this.#run.end.time_us, ...commands.map(({ at_us = 0 }) => at_us));
  }

  /** Has the app read each action now, so that the author sees a mistake without pressing every button. */
  async #checkActions() {
    const { actions } = this.#options;
    const run = netsplit.run();
    const last_us = lastTime(currentCommands());
    // Actions without times follow one another, so one may refer to a node that another adds.
    const untimed = actions.filter(({ at_us }) => at_us === undefined).flatMap(({ commands }) => commands);
    if (untimed.length > 0) await load(run, untimed.map((command) => ({ ...command, at_us: last_us + 1 })));
    for (const { commands, at_us } of actions) {
      if (at_us !== undefined) await load(run, commands.map((command) => ({ ...command, at_us: command.at_us ?? at_us })));
    }
  }

  /** Discards what the reader did, and pauses at a time. Returns whether there is anything to play. */
  async #rewind(time_us = this.#start_us) {
    const { step = 1, guide, loop, speed, compared, until_us } = this.#options;
    if (this.#tour) {
      if (netsplit.getTour()?.text === this.#tour) netsplit.goToStep(step - 1);
      else await netsplit.loadTour(this.#tour, step - 1);
      if (!guide || loop) performTry();
      if (speed) netsplit.setSpeed(speed);
    } else if (compared) {
      // Loading a run would close the second one.
      netsplit.setBranch("a");
      netsplit.seek(lastTime(currentCommands()));
      while (currentCommands().length > this.#commands.length && netsplit.undo());
    } else {
      await load(this.#run, [], time_us);
    }
    if (time_us === undefined) netsplit.pause();
    else netsplit.seek(time_us);
    this.#commands = currentCommands();
    this.#end_us = until_us ?? loop?.to_us;
    return !this.#tour || Boolean(this.#end_us) || netsplit.getTour().standing === "waiting";
  }

  /** A tour pauses at the end of its step, which may be before that of the figure. */
  #playPastStep() {
    netsplit.on("tour", (/** @type {{ standing: string } | null} */ tour) => {
      const { index, steps } = netsplit.getTour() ?? {};
      if (this.#end_us && tour?.standing === "reached" && netsplit.getState().time_us === steps[index].end_us) netsplit.play();
    });
  }

  /** Pauses at `until`, or starts the loop over. Once the reader has acted, the run plays on, so that they see the consequences. */
  #watchEnd() {
    const { loop } = this.#options;
    const ownLab = netsplit.run().lab;
    const poll = () => {
      const end_us = this.#end_us;
      if (end_us === undefined) return;
      const { lab, end, commands = [] } = netsplit.run();
      const untouched = lab === ownLab && JSON.stringify(commands) === JSON.stringify(this.#commands);
      if (end.time_us < end_us || !untouched || !netsplit.getState().playing) return;
      if (end_us !== loop?.to_us) return this.#stopAt(end_us);
      netsplit.seek(loop.from_us);
      netsplit.play();
    };
    let timer = 0;
    new IntersectionObserver((entries) => {
      clearInterval(timer);
      if (entries.at(-1)?.isIntersecting) timer = window.setInterval(poll, POLL_MS);
    }).observe(document.documentElement);
  }

  /** @param {string} name `replay`, or one of the figure's own actions. */
  act = async (name) => {
    this.cancelAutoplay();
    if (name === "replay") {
      if (await this.#rewind()) netsplit.play();
      return;
    }
    const { actions } = this.#options;
    const action = actions.find((action) => action.name === name);
    if (!action) throw new Error(`action: expected one of ${["replay", ...actions.map(({ name }) => name)].join(", ")}, found "${name}"`);
    if (action.at_us === undefined) {
      // Otherwise "restart" could come before the crash that it answers.
      const last_us = lastTime(currentCommands());
      if (netsplit.getState().time_us < last_us) netsplit.seek(last_us);
      for (const { command } of action.commands) netsplit.apply(resolveNames(command));
      this.#end_us = undefined;
    } else {
      await this.#rewind(action.at_us);
      await load(netsplit.run(), action.commands, action.at_us);
    }
    this.#commands = currentCommands();
    const end_us = action.until_us ?? this.#end_us;
    this.#end_us = end_us && end_us > netsplit.getState().time_us ? end_us : undefined;
    netsplit.play();
  };
}

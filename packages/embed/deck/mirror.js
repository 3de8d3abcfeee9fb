// Keeps a story on the same step in all windows of a deck, such as a presenter view and the audience's screen.
// The tools themselves only share which slide is shown.
import { hasStory, stepStory, stepperOf } from "./clicker.js";

/** @typedef {import("../index.js").Lab} Lab */
/** @typedef {import("./clicker.js").Direction} Direction */
/** @typedef {{ story: string | null, direction: Direction, index: number }} Step */

/** @param {Lab} lab */
const storyOf = (lab) => lab.getAttribute("scenario") ?? lab.getAttribute("tour");

/** @type {(lab: Lab, step: Step) => Promise<void>} */
async function follow(lab, { direction, index }) {
  const stepper = stepperOf(lab);
  if (stepper) return stepper.goTo(index, direction);
  // The same press also reveals an answer or performs an action, which the index alone does not tell.
  await stepStory(lab, direction);
  if ((await lab.getTour())?.index !== index) await lab.goToStep(index);
}

/**
 * Follows the steps of other windows, and returns the function that announces one of this window.
 * @param {() => Lab[]} shownLabs
 * @param {AbortSignal} signal
 * @returns {(lab: Lab, direction: Direction) => void}
 */
export function mirrorSteps(shownLabs, signal) {
  const channel = new BroadcastChannel("netsplit-deck");
  signal.addEventListener("abort", () => channel.close());
  // A lab that fails says so itself.
  const ignore = () => {};

  let queue = Promise.resolve();
  channel.onmessage = (/** @type {MessageEvent<Step>} */ { data: step }) => {
    const lab = shownLabs().find((lab) => hasStory(lab) && storyOf(lab) === step.story);
    if (lab) queue = queue.then(() => follow(lab, step)).catch(ignore);
  };
  return (lab, direction) => void Promise.resolve(stepperOf(lab) ?? lab.getTour()).then((tour) => tour && channel.postMessage({ story: storyOf(lab), direction, index: tour.index })).catch(ignore);
}

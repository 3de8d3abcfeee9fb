// Tests an edited script against the faults that broke the previous one.

/** A changed script may fail later than the previous one did. This covers a round of requests and its final reads. */
const MARGIN_US = 4_000_000;
/** The simulated time between two chances for the page to respond. */
const SLICE_US = 250_000;
/** After a pass, the run is shown this long after the old violation, when the other final reads are over too. */
const SHOWN_AFTER_US = 100_000;

/**
 * A violation that an edit should fix.
 * @typedef {object} Failure
 * @property {string} property
 * @property {number} timeUs
 */

/**
 * @typedef {object} RetestResult
 * @property {boolean} hasPassed
 * @property {string} heading
 * @property {string} text
 */

/** @param {{ status: string }} verdict */
export const isViolated = (verdict) => verdict.status === "violated";

/** Names a run's faults. @param {{ do: string }[]} commands */
function faultsOf(commands) {
  const faults = commands.filter((command) => !["restart", "resume", "heal", "heal-all", "release", "request", "set"].includes(command.do));
  if (faults.length === 0) return { subject: "The same run", breaks: "breaks" };
  if (faults.length > 1) return { subject: "The same faults", breaks: "break" };
  return { subject: `The same ${["crash", "partition", "cut", "pause"].includes(faults[0].do) ? faults[0].do : "fault"}`, breaks: "breaks" };
}

/**
 * Plays the open run past the old violation, and pauses at the new one or where the old one was.
 * Returns nothing if the user has moved the run meanwhile.
 * @param {any} netsplit
 * @param {Failure} failure
 * @returns {Promise<RetestResult | undefined>}
 */
export async function retest(netsplit, failure) {
  const { commands, script } = netsplit.run();
  const { subject, breaks } = faultsOf(commands);
  const untilUs = Math.max(failure.timeUs, commands.at(-1)?.at_us ?? 0) + MARGIN_US;
  let state = netsplit.getState();
  while (state.time_us < untilUs && !state.verdicts.some(isViolated)) {
    const timeUs = Math.min(untilUs, state.time_us + SLICE_US);
    netsplit.seek(timeUs);
    await new Promise((resolve) => setTimeout(resolve));
    state = netsplit.getState();
    if (state.playing || state.time_us !== timeUs || netsplit.run().script !== script) return undefined;
  }
  const [violation] = state.verdicts.filter(isViolated).sort((/** @type {any} */ a, /** @type {any} */ b) => a.time_us - b.time_us);
  if (violation) {
    netsplit.seek(violation.time_us);
    const heading = violation.property === failure.property ? "Still broken." : "Broken in another way.";
    return { hasPassed: false, heading, text: `${subject} ${breaks} your script. ${violation.name}: ${violation.reason}.` };
  }
  const suspended = state.verdicts.find((/** @type {any} */ verdict) => verdict.property === failure.property)?.suspended;
  netsplit.seek(failure.timeUs + SHOWN_AFTER_US);
  if (suspended) return { hasPassed: false, heading: "No verdict.", text: `The check that failed is now suspended: ${suspended}.` };
  return { hasPassed: true, heading: `${subject} no longer ${breaks} your script.`, text: "Other faults still might." };
}

// Finds a scenario's captions without the compiler, for the time in which that is still loading. It only has to be nearly right.

/** A line's statement and its caption, which follows the first colon and space outside quotes. */
const CAPTIONED = /^((?:[^":]|"[^"]*"|:(?!\s))*):\s+(\S.*)$/;
/** Set-up lines that have a colon of their own. */
const SET_UP = /^(site|title)\s/i;
/** The steps of one word. Any other word before a colon is a role, as in `registry: Eureka`. */
const BARE_STEP = /^(say|wait|heal|automatic|clear|settings)$/i;

/** @param {string} scenario */
export function captionsOf(scenario) {
  const statements = scenario.split(/[\r\n]+/).map((line) => line.trim()).filter((line) => line && !line.startsWith("#"));
  const captions = [];
  // The first line names the lab.
  for (const line of statements.slice(1)) {
    const [, statement, caption] = CAPTIONED.exec(line) ?? [];
    if (!caption || SET_UP.test(statement)) continue;
    if (/\s/.test(statement) || BARE_STEP.test(statement) || /[.!?。]$/.test(caption)) captions.push(caption);
  }
  return captions;
}

// Forwards `check` and `list` to the code that the Rust program runs too (crates/figures/src/author/), and prints its answer.
import { loadJobs } from "./engine.mjs";

/** @import { Result } from "./figures.mjs" */
/** @typedef {{ scenario: string, line: number, isFence: boolean }} Scenario */
/** @typedef {Omit<Result, "drawn"> & { details?: object }} Checked A figure that is no scenario. `details` has further fields for its JSON. */
/** @typedef {{ name: string, figures: (Scenario | Checked)[] }} File */
/** @typedef {{ command: "check", files: File[], strict: unknown, allowSkipped: unknown, json: unknown }} CheckRequest */
/** @typedef {{ command: "list", lab?: string, json: unknown }} ListRequest */

/**
 * Returns the exit code.
 * @param {CheckRequest | ListRequest} request
 */
export async function forward(request) {
  const run = await loadJobs();
  const colors = process.stdout.isTTY === true && !process.env.NO_COLOR;
  /** @type {{ texts: { stream: "stdout" | "stderr", text: string }[], code: number }} */
  const { texts, code } = await run("author", { ...request, colors });
  for (const { stream, text } of texts) process[stream].write(text);
  return code;
}

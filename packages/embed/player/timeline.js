// Finds the step, the caption and the simulated time that belong to a viewing time.

/** @typedef {import("./metadata.js").Metadata} Metadata */

/** @type {(metadata: Metadata, time_ms: number) => number} */
export const stepAt = ({ steps }, time_ms) => Math.max(0, steps.findLastIndex(({ start_ms }) => start_ms <= time_ms));

/**
 * The index of a caption, or -1 before the first.
 * @type {(metadata: Metadata, time_ms: number) => number}
 */
export const captionAt = ({ captions }, time_ms) => captions.findLastIndex(({ start_ms }) => start_ms <= time_ms);

/**
 * Where a step stops. That is before the next one starts, even if the step has no rest.
 * @type {(metadata: Metadata, index: number) => number}
 */
export function endOfStep({ steps, duration_ms }, index) {
  const { start_ms, end_ms } = steps[index];
  const next_ms = steps[index + 1]?.start_ms ?? duration_ms;
  return Math.max(start_ms, Math.min(end_ms, next_ms - 1));
}

/**
 * The simulated time in µs.
 * @type {(metadata: Metadata, time_ms: number) => number}
 */
export function simulatedTime(metadata, time_ms) {
  const { moments } = metadata.steps[stepAt(metadata, time_ms)];
  const next = moments.findIndex(([moment_ms]) => moment_ms > time_ms);
  if (next === 0) return moments[0][1];
  if (next < 0) return moments[moments.length - 1][1];

  const [from_ms, from_us] = moments[next - 1];
  const [to_ms, to_us] = moments[next];
  return Math.round(from_us + ((to_us - from_us) * (time_ms - from_ms)) / (to_ms - from_ms));
}

// Turns a TOML fence into a part of a talk, so that a post's figure can be pasted into one.
import { FenceError, locate, parseFence } from "../../../packages/embed/fence/parse.js";
import { formatTime } from "../../../packages/embed/fence/time.js";

/** The fields that would change what the audience sees, and that a talk cannot follow. */
const UNSUPPORTED = ["step", "stage", "lens"];
/** A talk plays a tour as it is. */
const UNSUPPORTED_WITH_TOUR = ["names", "at", "loop", "until", "still", "caption", "speed"];

/**
 * The fields of the part. Errors start with their line in the fence.
 * @param {string} text
 */
export function partOfFence(text) {
  try {
    const { query, attributes, caption, still_us, until_us, loop } = parseFence(text);
    for (const field of query.tour ? [...UNSUPPORTED, ...UNSUPPORTED_WITH_TOUR] : UNSUPPORTED) {
      const error = locate(text, `${field}: is not available ${UNSUPPORTED.includes(field) ? "in a talk" : "for a tour in a talk"}; remove this line`);
      if (error) throw error;
    }
    if (query.tour) return { tour: query.tour };

    const end_us = still_us ?? until_us ?? loop?.to_us;
    return {
      fence: text,
      lab: query.lab,
      variant: query.variant,
      seed: query.seed === undefined ? undefined : Number(query.seed),
      set: withPrefix(query, "set."),
      names: withPrefix(query, "name."),
      link: attributes.run?.includes("#v1.") ? attributes.run : undefined,
      speed: query.speed === undefined ? undefined : Number(query.speed),
      words: caption,
      still: end_us === undefined ? undefined : formatTime(end_us),
    };
  } catch (error) {
    throw error instanceof FenceError ? new Error(`line ${error.line}: ${error.message}`, { cause: error }) : error;
  }
}

/** @type {(query: Record<string, string>, prefix: string) => Record<string, string>} */
function withPrefix(query, prefix) {
  const entries = Object.entries(query).filter(([key]) => key.startsWith(prefix));
  return Object.fromEntries(entries.map(([key, value]) => [key.slice(prefix.length), value]));
}

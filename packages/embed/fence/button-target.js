// The one rule for the figure and the action that a button names. The page and `npx netsplit check` both apply it.
import { BUILT_IN_ACTIONS } from "./parse.js";

/**
 * @typedef {object} Candidate
 * @property {string} id
 * @property {string[]} [actions] The names of its own actions, if they are known.
 */

/** @type {(first: string, second: string) => boolean} */
export const isSameName = (first, second) => first.normalize() === second.normalize();

/**
 * The `FIGURE:ACTION` of a link. In slides, Pandoc and Quarto rewrite `#netsplit:` to `#/netsplit:`.
 * @param {string} address
 */
export function targetIn(address) {
  const encoded = address.split(/#\/?netsplit:/)[1] ?? "";
  try {
    return decodeURIComponent(encoded);
  } catch {
    // No name has a percent sign, so the text is reported as unknown.
    return encoded;
  }
}

/**
 * Returns the figure, and the action as that figure spells it. Throws an error that lists the names that exist.
 * @template {Candidate} T
 * @param {string} target `FIGURE:ACTION`.
 * @param {T[]} figures
 */
export function resolveTarget(target, figures) {
  const [id, name] = target.split(":");
  if (!id || !name) throw new Error("name a figure and an action, as in #netsplit:split:heal");

  const [figure, another] = figures.filter((candidate) => isSameName(candidate.id, id));
  if (another) throw new Error(`more than one figure has the id "${id}"`);
  if (!figure) {
    const ids = [...new Set(figures.map((candidate) => candidate.id))].filter(Boolean);
    throw new Error(`no figure has the id "${id}"${ids.length > 0 ? `; expected one of ${ids.join(", ")}` : `; add id = "${id}" to a TOML fence`}`);
  }

  const known = figure.actions?.concat(BUILT_IN_ACTIONS);
  const action = !known || known.includes(name) ? name : known.find((candidate) => isSameName(candidate, name));
  if (!action) throw new Error(`unknown action "${name}"; expected one of ${known?.join(", ")}`);
  return { figure, action };
}

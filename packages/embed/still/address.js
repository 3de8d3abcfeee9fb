// The address at which the app opens a TOML fence as a page of its own.
import { fragmentOf } from "./draw.js";

/**
 * @param {URL} app
 * @param {import("./draw.js").Figure} figure
 * @param {string} labId The lab that the figure plays in, which it may name by an alias.
 */
export function figureAddress(app, figure, labId) {
  const url = new URL(app);
  const { query, lab, tour, step, caption, loop, run } = figure.attributes;
  url.search = query;
  url.hash = fragmentOf(figure);
  // Without a seed and a variant, a lab would have its own opening. Only a figure, which `guide` asks for, reads a system from the address.
  const opening = tour || run ? {} : { seed: figure.query.seed ?? "1", variant: figure.query.variant ?? (labId === "own-node" ? "correct" : "") };
  for (const [name, value] of Object.entries({ lab, tour: url.hash ? "" : tour, step, caption, loop, ...opening, guide: figure.system && "1" })) {
    if (value) url.searchParams.set(name, value);
  }
  return url.href;
}

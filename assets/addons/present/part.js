// Opens one part of a talk, for the presenter and for the slide export.
import { parseFence } from "../../../packages/embed/fence/parse.js";
import { parseCommands } from "../../../packages/embed/fence/timing.js";
import { RUN_FORMAT } from "../kit/run-format.js";
import { microseconds } from "./talk.js";

/**
 * Adds a fence's system, names, commands and timing to the open run, and pauses at the figure's beginning.
 * @param {typeof netsplit} api
 * @param {typeof netsplitFigure} figureApi
 * @param {{ fence: string, names: Record<string, string>, link?: string }} part
 */
async function openFence(api, figureApi, { fence, names, link }) {
  const { system, at_us, until_us, loop, attributes } = parseFence(fence);
  if (system) api.setSystem(system);
  const run = api.run();
  if (Object.keys(names).length > 0) await api.load({ ...run, names: { ...run.names, ...names } });

  const commands = parseCommands(new URLSearchParams(attributes.query).get("do"));
  await figureApi.open({ commands, start_us: at_us, until_us, loop, linked: Boolean(link), paused: true });
}

/**
 * Puts a part on the stage, paused, and returns its title and steps.
 * @param {typeof netsplit} api
 * @param {Record<string, any>} part
 * @param {number} step
 * @param {typeof netsplitFigure} [figureApi] That of the same page as `api`.
 * @returns {Promise<{ title: string, text?: string, steps: { words: string, notes?: string }[] }>}
 */
export async function showPart(api, { tour, text, link, lab, variant, seed = 1, set, at, speed, words, fence, names }, step, figureApi = netsplitFigure) {
  if (tour) {
    await api.loadTour(text ?? tour, step);
    const open = api.getTour();
    return { title: open.title, text: open.text, steps: open.steps };
  }
  const run = { format: RUN_FORMAT, lab, variant: variant ?? "correct", seed, set: { ...set } };
  await api.load(link ?? run);
  const state = api.getState();
  const info = api.labs().find(({ id }) => id === state.lab);
  // As in an address, a lab without a variant has its opening settings. They are only known once its code has loaded.
  if (!link && !variant) await api.load({ ...run, set: { ...info.opens_with, ...set } });
  api.endTour();
  if (fence) await openFence(api, figureApi, { fence, names, link });
  api.setSpeed(speed ?? "auto");
  if (at) api.seek(microseconds(at));
  return { title: info.title, steps: [{ words: words ?? `${info.title} (${state.variant}, seed ${state.seed})` }] };
}

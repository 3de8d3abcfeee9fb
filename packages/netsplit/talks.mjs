// Checks the tours and talks that go into a bundle, by playing them as the page will.
import { readTalk } from "../../assets/addons/present/talk.js";
import { parseFence } from "../embed/fence/parse.js";
import { drawStill } from "../embed/still/draw.js";
import { loadEngine } from "./engine.mjs";
import { readText } from "./text.mjs";

/** @typedef {{ fence?: string, tour?: string, link?: string, lab?: string, variant?: string, seed?: number, set?: Record<string, unknown> }} Part */

/**
 * The request for a picture of a part's first moment. A tour is planned to its end for that.
 * @param {Part} part
 */
function requestFor({ tour, link, lab, variant, seed, set = {} }) {
  if (tour?.includes("\n")) return { text: tour };
  if (tour && !tour.includes("#")) return { query: { tour } };
  if (tour ?? link) return { fragment: (tour ?? link)?.match(/#.*/)?.[0] };

  const settings = Object.entries(set).map(([key, value]) => [`set.${key}`, value]);
  const pairs = [...Object.entries({ lab, variant, seed }), ...settings].filter(([, value]) => value !== undefined);
  return { query: Object.fromEntries(pairs.map(([key, value]) => [key, String(value)])) };
}

/** @type {(part: Part, labs: string[]) => Promise<void>} */
async function checkPart(part, labs) {
  const engine = await loadEngine();
  const { lab, scenario } = await (part.fence ? drawStill(engine, parseFence(part.fence), { opening: true }) : engine({ ...requestFor(part), opening: true }));
  const [failure] = scenario?.failures ?? [];
  if (failure) throw new Error(`line ${failure.line}: ${failure.message}`);
  if (labs.length > 0 && !labs.includes(lab)) throw new Error(`needs the lab ${lab}; add it to the list of labs`);
}

/**
 * Throws an error that names the file, the place and the cause, unless the file will play.
 * @param {string} path
 * @param {string[]} labs The ids of the labs in the bundle. None means all.
 */
export async function checkTalk(path, labs) {
  let place = path;
  try {
    const { text } = await readText(path);
    if (!text.trim()) throw new Error("is empty");

    const talk = readTalk(text);
    for (const [index, part] of talk.parts.entries()) {
      if ("format" in talk) place = `${path}: part ${index + 1}`;
      await checkPart(part, labs);
    }
  } catch (cause) {
    throw new Error(`${place}: ${/** @type {Error} */ (cause).message.replace(/^tour: /gm, "")}`, { cause });
  }
}

// Draws and reads animated SVGs with the page's own wasm.
import { isScenario, parseFence } from "../../../packages/embed/fence/parse.js";
import { drawStill, readSource } from "../../../packages/embed/still/draw.js";

/** @typedef {{ js: string }} Code The address of the wasm's JavaScript bindings. */

export const PICTURE_BYTES_MAX = 4 << 20;

/** @type {(code: Code) => import("../../../packages/embed/still/engine.js").Engine} */
const engineOf = (code) => async (request) => JSON.parse(await (await import(code.js)).ask("still", JSON.stringify(request)));

/** @type {(code: Code, source: string, options: { theme?: string, width?: number }) => ReturnType<typeof drawStill>} */
export const drawAnimation = (code, source, { theme, width }) => drawStill(engineOf(code), parseFence(source), { theme, animation: { source, isOwnSource: true, width } });

/**
 * The scenario that an animated SVG carries. An error's message follows the file's name.
 * @type {(code: Code, svg: string) => Promise<string>}
 */
export async function scenarioIn(code, svg) {
  const source = await readSource(engineOf(code), svg);
  if (!isScenario(source)) throw new Error("was drawn from TOML, and only a scenario opens here");
  return source;
}

// Lists the labs' folders, `crates/families/FAMILY/src/LAB/`.
import { existsSync, readdirSync } from "node:fs";

/** @typedef {{ id: string, folder: URL }} Lab */

const FAMILIES = new URL("../../crates/families/", import.meta.url);

/** @type {Lab[]} All labs, sorted by family and name. */
export const labs = readdirSync(FAMILIES)
  .sort()
  .flatMap((family) => {
    const source = new URL(`${family}/src/`, FAMILIES);
    const names = readdirSync(source).filter((name) => existsSync(new URL(`${name}/expect.json`, source)));
    return names.sort().map((name) => ({ id: name.replaceAll("_", "-"), folder: new URL(`${name}/`, source) }));
  });

/** @type {Lab[]} The labs that have a Code lens. The others show the script or the system that they run. */
export const indexed = labs.filter(({ id }) => id !== "own-node" && id !== "own-system");

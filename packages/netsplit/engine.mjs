// Runs the packaged page's wasm in this process.
import { readFile } from "node:fs/promises";
import { pathToFileURL } from "node:url";
import { startEngine } from "../embed/still/engine.js";
import { DIST } from "./contents.mjs";

/** @type {ReturnType<typeof startEngine> | undefined} */
let started;

/**
 * Makes `fetch` read a built page's files, and returns its address. The page fetches its chunks and tours, and Node's own `fetch` reads no files.
 * @param {string} folder
 */
export function fetchFrom(folder) {
  const home = pathToFileURL(`${folder}/`);
  globalThis.fetch = async (address) => {
    const url = new URL(String(address), home);
    return new Response(await readFile(url), { headers: { "content-type": url.pathname.endsWith(".wasm") ? "application/wasm" : "text/plain" } });
  };
  return home;
}

export function loadEngine() {
  return (started ??= startEngine(fetchFrom(DIST)));
}

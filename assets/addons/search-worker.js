// The worker of Find a bug. It runs the page's own main file and chunks; see `src/platform/worker.rs`.
import { seeds } from "./search/seeds.js";

onmessage = async ({ data: { code, run, first } }) => {
  try {
    const [glue, loader] = await Promise.all([import(code.js), code.chunks && import(code.chunks)]);
    const exports = await glue.default({ module_or_path: code.wasm });
    loader?.attach(exports);
    for await (const progress of seeds(glue, run, first)) postMessage(progress);
  } catch (error) {
    postMessage({ problem: error.message });
  }
};

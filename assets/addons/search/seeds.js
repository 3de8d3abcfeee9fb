// Drives the guided search of the crate `search` until it has a shrunk violation.

/** How long it works before it reports progress. */
const SLICE_MS = 50;

/** Yields `{runs, steps, commands, hits, found, done}` as it goes; see `src/jobs/seeds.rs`. */
export async function* seeds(glue, run, first) {
  for (let request = { run, seed: first }, due = 0, hits = 0; ; request = {}) {
    const progress = JSON.parse(await glue.ask("seeds", JSON.stringify(request), run.lab));
    if (progress.done || progress.hits > hits || performance.now() >= due) {
      yield progress;
      due = performance.now() + SLICE_MS;
    }
    if (progress.done) return;
    hits = progress.hits;
  }
}

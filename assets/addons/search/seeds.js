// Drives the guided search of the crate `search` until it has a shrunk violation, or has used up its steps.

/** How long it works before it reports progress. */
const SLICE_MS = 50;

/** Yields `{runs, steps, commands, hits, found, done}` as it goes, and stops after `stepsMax` without a hit; see `src/jobs/seeds.rs`. */
export async function* seeds(glue, run, first, stepsMax) {
  for (let request = { run, seed: first }, due = 0, hits = 0; ; request = {}) {
    const progress = JSON.parse(await glue.ask("seeds", JSON.stringify(request), run.lab));
    progress.done ||= !progress.hits && progress.steps >= stepsMax;
    if (progress.done || progress.hits > hits || performance.now() >= due) {
      yield progress;
      due = performance.now() + SLICE_MS;
    }
    if (progress.done) return;
    hits = progress.hits;
  }
}

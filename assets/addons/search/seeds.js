// Tries one seed after the other until one breaks a check, and shrinks that one.

/** How long it works before it says how far it is. */
const SLICE_MS = 50;

/** Yields `{seeds, steps, commands}` as it goes; then the same with `hit`; and last with `shrunk` as well. */
export async function* seeds(glue, run, first) {
  const attempt = async (seed, shrink) => JSON.parse(await glue.search(run.lab, JSON.stringify(run), seed, shrink));
  const total = { seeds: 0, steps: 0, commands: 0 };
  for (let seed = first, due = 0; ; seed += 1) {
    const { steps, commands, hit } = await attempt(seed, false);
    total.seeds += 1;
    total.steps += steps;
    total.commands += commands;
    if (hit) {
      yield { ...total, hit };
      yield { ...total, hit, shrunk: (await attempt(seed, true)).hit };
      return;
    }
    if (performance.now() >= due) {
      yield total;
      due = performance.now() + SLICE_MS;
    }
  }
}

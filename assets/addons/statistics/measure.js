// Measures the seeds of an experiment, all curves side by side. The wasm's half is `src/jobs/statistics.rs`.

/** About how long a batch of seeds should take. */
const SLICE_MS = 50;

/** Sends the wasm a request about a lab. */
export const ask = async (glue, lab, request) => JSON.parse(await glue.ask("statistics", JSON.stringify({ ...request, lab }), lab));

/** Yields `{from, samples}`: for each curve, `[value, violated]` for the seeds from `from` on. */
export async function* measure(glue, experiment) {
  const seeds = Math.max(...experiment.plots.flatMap(({ curves }) => curves.map(({ seeds }) => seeds)));
  for (let from = 0, batch = 1; from < seeds; ) {
    const began = performance.now();
    const samples = await ask(glue, experiment.run.lab, { do: "measure", experiment, from, to: from + batch });
    const fast = performance.now() - began < SLICE_MS;
    yield { from, samples };
    from += batch;
    batch = Math.ceil(fast ? batch * 1.5 : batch / 2);
  }
}

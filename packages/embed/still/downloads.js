// Follows the worker's downloads. The wasm's glue and the chunk loader call `fetch` themselves, so it is replaced.

/** About how many bytes of wasm a scenario needs. `xtask/src/embed.mjs` fills it in, because a compressed response does not tell. */
const EXPECTED_BYTES = Number(/** @type {any} */ (globalThis).SCENARIO_WASM_BYTES);
/** Short of the end, since the story is yet to be drawn. */
const SHARE_MAX = 0.97;

const realFetch = globalThis.fetch;
let received = 0;

/** @param {number} bytes */
const percentOf = (bytes) => Math.floor((100 * bytes) / EXPECTED_BYTES);

/**
 * Reports the share that has arrived, until the next call.
 * @param {(share: number) => void} onProgress
 * @returns {{ failure: () => string | undefined }} Gives the reason if a download has failed since.
 */
export function watchDownloads(onProgress) {
  /** @type {string | undefined} */
  let failure;

  /** @param {ReadableStream<Uint8Array>} body */
  async function count(body) {
    const reader = body.getReader();
    for (let part = await reader.read(); !part.done; part = await reader.read()) {
      const before = percentOf(received);
      received += part.value.length;
      if (percentOf(received) > before) onProgress(Math.min(SHARE_MAX, received / EXPECTED_BYTES));
    }
  }

  globalThis.fetch = async (input, options) => {
    const response = await realFetch(input, options).catch((error) => {
      failure = "the server cannot be reached";
      throw error;
    });
    if (!response.ok) failure = `the server answers ${response.status}`;
    const { body } = response.clone();
    if (body) count(body).catch(() => (failure = "the connection broke off"));
    return response;
  };
  return { failure: () => failure };
}

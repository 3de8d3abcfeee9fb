// Fetches the page's chunks, code that is a file of its own and comes when it is first needed, and the texts of tours.
// `cargo xtask build` fills in which there are. Unsplit pages do without.
//
// A chunk fits only the main file that it was made with: with another one it would write over its memory. So what
// arrives has to be, to the last byte, what its name says. The page says what went wrong, and offers to try again.

/** The files of chunks by name, each with its length in bytes, and the chunk that it builds on if it builds on one. */
const CHUNKS = {};
/** The tours on the shelf: the file of each with its length in bytes, and the lab that it is about. */
const TOURS = {};
/** The chunk with the code of each lab. Every lab has a tour, so the first screen needs no second list of labs. */
const LABS = Object.fromEntries(Object.values(TOURS).map(([, , lab]) => [lab, lab.replaceAll("-", "_")]));
// The build writes only the hash of each file.
for (const [name, entry] of Object.entries(CHUNKS)) entry[0] = `./${name.replaceAll("_", "-")}-${entry[0]}.wasm`;
for (const [name, entry] of Object.entries(TOURS)) entry[0] = `./tour-${name}-${entry[0]}.toml`;
/** The lab that opens when the address names none; `crates/catalog/src/address.rs` decides. */
const LAB_DEFAULT = "raft-election";

/** How long a chunk may take. */
const PATIENCE_MS = 60_000;

/** What the main file exports, once it runs. */
let attach;
const attached = new Promise((done) => (attach = done));
const loads = new Map();
const problems = new Map();
/** Files that have not come as they should, or not yet. */
const failed = new Set();

/** The hash in the names of files: FNV-1a over 64 bits, of the length and the content. */
const hashOf = (bytes) => {
  // This runs on every byte of every chunk. Signed 32-bit locals stay in registers; a closure or a larger number would allocate.
  let high = 0xcbf29ce4 | 0;
  let low = 0x84222325 | 0;
  // The length comes first, as eight bytes.
  for (let at = -8; at < bytes.length; at += 1) {
    low ^= at < 0 ? (bytes.length / 256 ** (at + 8)) & 255 : bytes[at];
    const carry = ((low >>> 16) * 0x1b3 + (((low & 0xffff) * 0x1b3) >>> 16)) >>> 16;
    high = (Math.imul(high, 0x1b3) + carry + (low << 8)) | 0;
    low = Math.imul(low, 0x1b3);
  }
  return [high, low].map((half) => (half >>> 0).toString(16).padStart(8, "0")).join("");
};

/** The bytes of a file; what begins otherwise than it should is something else. */
const fetched = async ([file, length], beginsRight) => {
  // A single file or a copy of chosen labs throws for a lab that was left out; see `single.js` and `subset.js`.
  const address = globalThis.netsplitFile?.(file) ?? new URL(file, import.meta.url);
  // What has failed once is not taken from the browser's cache again.
  const options = { signal: AbortSignal.timeout(PATIENCE_MS), cache: failed.has(file) ? "reload" : "default" };
  failed.add(file);
  let answer, bytes;
  try {
    answer = await fetch(address, options);
    bytes = answer.ok && new Uint8Array(await answer.arrayBuffer());
  } catch (error) {
    if (error?.name === "TimeoutError") throw new Error(`it did not arrive within ${PATIENCE_MS / 1000} seconds`);
    if (!answer && globalThis.origin !== "null" && navigator.serviceWorker?.controller) throw new Error("the server cannot be reached, and it is not saved for offline use");
    throw new Error(answer ? "the connection broke off" : "the server cannot be reached");
  }
  if (!answer.ok) throw new Error(`the server answers ${answer.status}; this page may be out of date`);
  if (!beginsRight(bytes)) throw new Error("the server sends something else in its place");
  if (bytes.length < length) throw new Error(`only ${bytes.length} of ${length} bytes arrived`);
  if (!file.includes(hashOf(bytes))) throw new Error("the server sends that of another version of this page");
  failed.delete(file);
  return bytes;
};

const isWasm = (bytes) => [0x00, 0x61, 0x73, 0x6d].every((byte, at) => bytes[at] === byte);
const isNoPage = (bytes) => bytes[0] !== "<".charCodeAt(0);

const take = async (name) => {
  try {
    const ground = CHUNKS[name][2];
    const [bytes] = await Promise.all([fetched(CHUNKS[name], isWasm), ground && load(ground)]);
    const code = await WebAssembly.compile(bytes);
    await WebAssembly.instantiate(code, { __wasm_split: await attached });
    problems.delete(name);
  } catch (error) {
    problems.set(name, error?.message ?? String(error));
    throw error;
  }
};

const load = (name) => {
  if (!loads.has(name)) {
    const loading = take(name);
    loads.set(name, loading);
    // What has come stays; what has failed can be tried again.
    loading.catch(() => loads.delete(name));
  }
  return loads.get(name);
};

/** A function by which the main file asks for a chunk: it calls back, by the table that all share, whether it is there. */
const loader = (name) => async (callback, data) => {
  const there = await load(name).then(
    () => true,
    () => false,
  );
  const { __indirect_function_table: table } = await attached;
  table.get(callback)(data, there);
};

/** The main file's imports, named `__wasm_split_load_CHUNK_on_BASE`. Listing them would add 1.3 KB to every first screen. */
const imports = new Proxy({}, { get: (_, name) => loader(name.replace(/^__wasm_split_load_|_on_.*/g, "")) });

/** Why a chunk is not there, in words. */
const problem = (name) => problems.get(name) ?? "";

/** The text of a tour on the shelf. */
const tour = async (id) => new TextDecoder().decode(await fetched(TOURS[id], isNoPage));

// The lab that the address names opens as soon as the main file runs, so its chunk comes beside. The main file has to find out the
// lab of a link, of somebody's own tour, or of an alias.
const query = new URLSearchParams(globalThis.location?.search ?? "");
const [wanted, known] = [query.get("tour"), TOURS[query.get("tour")]];
// A worker shows nothing.
if (globalThis.document && !location.hash && (known || wanted === null)) {
  const chunk = LABS[query.get("challenge")?.split("/")[0] ?? query.get("lab") ?? known?.[2] ?? LAB_DEFAULT];
  if (chunk) load(chunk).catch(() => {});
}

// The two tables are for `xtask/src/site/inventory.mjs`.
export { CHUNKS, LABS, attach, imports, problem, tour };

// Decodes users' files by the rules of `crates/lab/src/input/text.rs`.

const NOT_TEXT = "is not text in UTF-8 or UTF-16; unpack it, or save it as UTF-8";

/**
 * @param {string} encoding
 * @param {Uint8Array} bytes
 * @returns {string | undefined} Nothing if the bytes are not valid in this encoding.
 */
function strictly(encoding, bytes) {
  try {
    return new TextDecoder(encoding, { fatal: true }).decode(bytes);
  } catch {
    return undefined;
  }
}

/**
 * Turns every line end into a line feed, and drops byte order marks at the start of lines.
 * @param {string} text
 */
const normalize = (text) => text.replace(/\r+\n?/g, (end) => (end.endsWith("\n") ? "\n" : "\n".repeat(end.length))).replace(/^\ufeff+/gm, "");

/**
 * The byte order of UTF-16, by its mark or by the zeros in its first characters.
 * @param {Uint8Array} bytes
 */
function utf16Of([a = 0, b = 0, c, d]) {
  if ((a === 0xff && b === 0xfe) || (a > 0 && a < 0x80 && b === 0 && d === 0)) return "utf-16le";
  if ((a === 0xfe && b === 0xff) || (a === 0 && b > 0 && b < 0x80 && c === 0)) return "utf-16be";
  return undefined;
}

/**
 * Reads UTF-8 or UTF-16. Bytes that are not UTF-8 are read as Windows-1252, with a warning. An error's message follows the
 * file's name.
 * @param {Blob} blob
 * @returns {Promise<{ text: string, warnings: string[] }>}
 */
export async function decodeBlob(blob) {
  const buffer = await blob.arrayBuffer().catch(() => Promise.reject(new Error("cannot be read")));
  const bytes = new Uint8Array(buffer);
  const utf16 = utf16Of(bytes);
  const valid = strictly(utf16 ?? "utf-8", bytes);
  if (valid !== undefined && !(utf16 && valid.includes("\0"))) return { text: normalize(valid), warnings: [] };
  if (utf16 || bytes.includes(0)) throw new Error(NOT_TEXT);

  // Windows-1252 has one character for each byte, so positions carry over.
  const legacy = new TextDecoder("windows-1252").decode(bytes);
  let first = legacy.length;
  const mixed = legacy.replace(/\P{ASCII}+/gu, (run, /** @type {number} */ at) => {
    const utf8 = strictly("utf-8", bytes.subarray(at, at + run.length));
    if (utf8 === undefined) first = Math.min(first, at);
    return utf8 ?? run;
  });
  const line = normalize(legacy.slice(0, first)).split("\n").length;
  return { text: normalize(mixed), warnings: [`line ${line}: is not UTF-8; such bytes are read as Windows-1252`] };
}

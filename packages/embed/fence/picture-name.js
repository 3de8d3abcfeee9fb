// Names the picture of a fence by a hash of its text. `npx netsplit render --into` writes that file, and fence.js asks for it.
// Published sites depend on these names, so they never change. The hash is FNV-1a, because pages on plain HTTP have no `crypto.subtle`.

export const PICTURE_ENDING = ".netsplit.svg";
const FNV_OFFSET = 0xcbf29ce484222325n;
const FNV_PRIME = 0x100000001b3n;

/**
 * Removes what editors and site generators change on the way from Markdown to HTML: line ends, indentation, outer blank lines,
 * and the kind and number of spaces, since some generators expand tabs or write non-breaking spaces.
 * @param {string} text
 */
function canonicalText(text) {
  const lines = text.split(/\r*\n|\r/).map((line) => line.replace(/\s+/g, " ").trim());
  return lines.join("\n").trim();
}

/**
 * The file name of a fence's picture: 16 hexadecimal digits and `.netsplit.svg`.
 * @param {string} text The lines between the fence's markers.
 */
export function pictureName(text) {
  let hash = FNV_OFFSET;
  for (const byte of new TextEncoder().encode(canonicalText(text))) {
    hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * FNV_PRIME);
  }
  return hash.toString(16).padStart(16, "0") + PICTURE_ENDING;
}

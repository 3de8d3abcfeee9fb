// Encodes canvases as a looping GIF.

/** @typedef {{ canvas: HTMLCanvasElement, delay_ms: number }} Frame A GIF counts its delays in hundredths of a second. */

const COLORS_MAX = 127;
/** The GIF disposal method that leaves a frame in place below the next. */
const KEEP_FRAME = 1;

/**
 * The positions of the pixels that differ from the previous frame. The first always counts, because a palette needs a color.
 * @param {Uint32Array} pixels
 * @param {Uint32Array | undefined} previous
 */
function changedPositions(pixels, previous) {
  const positions = new Uint32Array(pixels.length);
  let count = 1;
  for (let at = 1; at < pixels.length; at += 1) {
    if (!previous || pixels[at] !== previous[at]) positions[count++] = at;
  }
  return positions.subarray(0, count);
}

/**
 * Lets the page run between frames.
 * @param {Iterable<Frame>} frames All of one size. A generator can paint each when it is needed, and throw to give up.
 */
export async function encodeGif(frames) {
  const { GIFEncoder, quantize, applyPalette } = await import("gifenc/dist/gifenc.esm.js");
  const encoder = GIFEncoder();
  /** @type {Uint32Array | undefined} */
  let previous;
  for (const { canvas, delay_ms } of frames) {
    const context = /** @type {CanvasRenderingContext2D} */ (canvas.getContext("2d"));
    const { data, width, height } = context.getImageData(0, 0, canvas.width, canvas.height);
    const pixels = new Uint32Array(data.buffer);

    // Unchanged pixels are transparent and show the frame below, so they need no color and compress to almost nothing.
    const changed = changedPositions(pixels, previous);
    const colors = new Uint8Array(changed.map((at) => pixels[at]).buffer);
    const palette = quantize(colors, COLORS_MAX);
    const changedIndices = applyPalette(colors, palette);
    const transparentIndex = palette.push([0, 0, 0]) - 1;
    const indices = new Uint8Array(pixels.length).fill(transparentIndex);
    changed.forEach((at, index) => (indices[at] = changedIndices[index]));
    encoder.writeFrame(indices, width, height, { palette, delay: delay_ms, transparent: true, transparentIndex, dispose: KEEP_FRAME });
    previous = pixels;
    await new Promise((done) => setTimeout(done));
  }
  encoder.finish();
  return new Blob([encoder.bytes()], { type: "image/gif" });
}

// Makes clips of pictures: GIF frame by frame, video by recording a canvas in real time.
import { frames } from "../kit/frames.js";

/** Frames a second. A GIF counts in hundredths of a second, so this divides 100. */
export const RATE = 25;

/** The video formats that this browser can record. H.264 comes first, because slide programs do not play other MP4 files. */
export const VIDEO_FORMATS = [
  { label: "MP4", ending: "mp4", types: ["video/mp4;codecs=avc1", "video/mp4"] },
  { label: "WebM", ending: "webm", types: ["video/webm"] },
]
  .map(({ types, ...format }) => ({ ...format, mimeType: types.find((type) => globalThis.MediaRecorder?.isTypeSupported(type)) }))
  .filter(({ mimeType }) => mimeType);

/** The GIF disposal method that leaves a frame in place below the next. */
const KEEP_FRAME = 1;

const after = (ms) => new Promise((done) => setTimeout(done, ms));

/** `progress` hears how many frames are done, and throws to give up. */
export async function gif(pictures, captions, progress) {
  const { GIFEncoder, quantize, applyPalette } = await import("gifenc/dist/gifenc.esm.js");
  const { canvas, context, paint } = frames(pictures, captions, 1);
  const encoder = GIFEncoder();
  let previous;
  for (const done of pictures.keys()) {
    progress(done);
    paint(done);
    const { data, width, height } = context.getImageData(0, 0, canvas.width, canvas.height);
    const palette = quantize(data, 127);
    const [indices, pixels] = [applyPalette(data, palette), new Uint32Array(data.buffer)];
    // Unchanged pixels are transparent and show the frame below, so they compress to almost nothing.
    const transparentIndex = palette.push([0, 0, 0]) - 1;
    for (let at = 0; previous && at < pixels.length; at += 1) if (pixels[at] === previous[at]) indices[at] = transparentIndex;
    encoder.writeFrame(indices, width, height, { palette, delay: 1000 / RATE, transparent: true, transparentIndex, dispose: KEEP_FRAME });
    previous = pixels;
    await after(0);
  }
  encoder.finish();
  return new Blob([encoder.bytes()], { type: "image/gif" });
}

/** As `gif`. It takes as long as the clip does; a machine that cannot keep up makes a slower clip. */
export async function video(mimeType, pictures, captions, progress) {
  const { canvas, paint } = frames(pictures, captions, 2);
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType, videoBitsPerSecond: 4_000_000 });
  const parts = [];
  recorder.ondataavailable = ({ data }) => parts.push(data);
  const stopped = new Promise((done) => (recorder.onstop = done));
  let started = false;
  recorder.onstart = () => (started = true);
  let failure;
  recorder.onerror = ({ error }) => (failure = error ?? new Error("the browser could not record this video"));
  recorder.start();
  const hold = (done) => {
    if (failure) throw failure;
    const due = after(1000 / RATE);
    progress(done);
    paint(done);
    return due;
  };
  try {
    // The encoder loses what comes before it is ready.
    while (!started) await hold(0);
    for (const done of pictures.keys()) await hold(done);
  } finally {
    recorder.stop();
    recorder.stream.getTracks().forEach((track) => track.stop());
  }
  await stopped;
  return new Blob(parts, { type: mimeType });
}

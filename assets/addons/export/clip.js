// Makes clips of pictures: GIF frame by frame, WebM by recording a canvas in real time.
import { rasterize } from "../kit/image.js";

/** Frames a second. A GIF counts in hundredths of a second, so this divides 100. */
export const RATE = 25;

const after = (ms) => new Promise((done) => setTimeout(done, ms));

/** A canvas with room for the largest frame, since panes grow, and what shows a frame on it. */
function screen(frames, scale) {
  const most = (side) => Math.max(...frames.map((frame) => new RegExp(` ${side}="([\\d.]+)"`).exec(frame)[1]));
  const canvas = Object.assign(document.createElement("canvas"), { width: most("width") * scale, height: most("height") * scale });
  const context = canvas.getContext("2d", { willReadFrequently: true });
  context.imageSmoothingEnabled = false;
  const show = (frame) => {
    const picture = rasterize(frame, scale);
    // Its corner has the colour of its ground.
    context.drawImage(picture, 0, 0, 1, 1, 0, 0, canvas.width, canvas.height);
    context.drawImage(picture, 0, 0);
  };
  return { canvas, context, show };
}

/** `progress` hears how many frames are done, and throws to give up. */
export async function gif(frames, progress) {
  const { GIFEncoder, quantize, applyPalette } = await import("gifenc/dist/gifenc.esm.js");
  const { canvas, context, show } = screen(frames, 1);
  const encoder = GIFEncoder();
  for (const [done, frame] of frames.entries()) {
    progress(done);
    show(frame);
    const { data, width, height } = context.getImageData(0, 0, canvas.width, canvas.height);
    const palette = quantize(data, 128);
    encoder.writeFrame(applyPalette(data, palette), width, height, { palette, delay: 1000 / RATE });
    await after(0);
  }
  encoder.finish();
  return new Blob([encoder.bytes()], { type: "image/gif" });
}

/** As `gif`. It takes as long as the clip does; a machine that cannot keep up makes a slower clip. */
export async function webm(frames, progress) {
  const mimeType = "video/webm";
  if (!globalThis.MediaRecorder?.isTypeSupported(mimeType)) throw new Error("this browser cannot record WebM; try GIF");
  const { canvas, show } = screen(frames, 2);
  const recorder = new MediaRecorder(canvas.captureStream(), { mimeType, videoBitsPerSecond: 4_000_000 });
  const parts = [];
  recorder.ondataavailable = ({ data }) => parts.push(data);
  const stopped = new Promise((done) => (recorder.onstop = done));
  let started = false;
  recorder.onstart = () => (started = true);
  recorder.start();
  const hold = (done) => {
    const due = after(1000 / RATE);
    progress(done);
    show(frames[done]);
    return due;
  };
  try {
    // The encoder loses what comes before it is ready.
    while (!started) await hold(0);
    for (const done of frames.keys()) await hold(done);
  } finally {
    recorder.stop();
    recorder.stream.getTracks().forEach((track) => track.stop());
  }
  await stopped;
  return new Blob(parts, { type: mimeType });
}

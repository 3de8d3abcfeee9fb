// Pictures, clips and traces: the page makes the same files as the command line, and its pixels are those of its SVG.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";

const cli = (...args) => execFileSync(process.env.NETSPLIT_CLI, args, { encoding: "utf8", maxBuffer: 64 << 20 });
const exported = (page, options) => page.evaluate((options) => netsplit.export(options), options);

/** Opens a lab with a crashed node, and says its link. */
async function broken(page, lab) {
  await open(page, `?lab=${lab}&t=600ms`);
  return page.evaluate(() => {
    netsplit.apply({ do: "crash", node: "n2" });
    netsplit.seek(900_000);
    return netsplit.shareUrl();
  });
}

async function openDialog(page) {
  await page.getByRole("button", { name: "Share", exact: true }).press("Enter");
  await page.getByRole("button", { name: "Export…" }).press("Enter");
  const dialog = page.getByRole("dialog", { name: "Export" });
  await expect(dialog.locator("canvas")).toBeVisible();
  return dialog;
}

async function saved(dialog, name) {
  const [download] = await Promise.all([dialog.page().waitForEvent("download"), dialog.getByRole("button", { name, exact: true }).press("Enter")]);
  return readFileSync(await download.path());
}

for (const lab of ["raft-log", "hash-ring", "two-phase-commit"]) {
  test(`${lab}: page and command line export the same bytes, and the run stays where it is`, async ({ page }) => {
    const link = await broken(page, lab);
    for (const { id } of await page.evaluate(() => netsplit.exportable())) {
      const [first, , again] = await exported(page, { lens: id, theme: "dark", at_us: [1_200_000, 300_000, 1_200_000] });
      expect(first, id).toBe(cli("render", link, "--at", "1.2s", "--lens", id, "--theme", "dark"));
      expect(again, id).toBe(first);
    }
    for (const format of ["jsonl", "shiviz", "mermaid"]) {
      expect(await exported(page, { format }), format).toBe(cli("trace", link, "--for", "900ms", "--format", format));
    }
    expect(await page.evaluate(() => netsplit.shareUrl())).toBe(link);
  });
}

test("tracing: the dialog saves the OTLP file that the command line writes", async ({ page }) => {
  await open(page, "?lab=tracing&paused=1&t=5s&set.sample-percent=100");
  const link = await page.evaluate(() => netsplit.shareUrl());
  const file = `${await saved(await openDialog(page), "Traces (OTLP JSON)")}`;
  expect(JSON.parse(file).resourceSpans.length).toBeGreaterThan(0);
  expect(file).toBe(cli("trace", link, "--for", "5s", "--format", "otlp"));
});

test("wrong options are refused by name", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  for (const [options, problem] of [
    [{ lens: "ring" }, 'lens: "ring" cannot be drawn here'],
    [{ format: "pdf" }, "format: expected svg"],
    [{ format: "otlp" }, "format: raft-election has no data to write as otlp"],
    [{ theme: "blue" }, "theme: expected light"],
    [{ at_us: -1 }, "at_us: "],
    [{ format: "jsonl", at_us: [] }, "at_us: "],
    [{ colour: 1 }, "colour"],
    [7, "options: "],
  ]) {
    await expect(exported(page, options)).rejects.toThrow(problem);
  }
});

test("a PNG is twice the size, and looks as the browser draws the SVG", async ({ page, context }) => {
  await broken(page, "raft-log");
  const dialog = await openDialog(page);
  await expectAccessible(page);
  await dialog.getByLabel("Time and caption").uncheck();
  const files = [];
  for (const lens of ["stage", "space-time", "log"]) {
    await dialog.getByRole("combobox", { name: "Show" }).selectOption(lens);
    files.push([lens, await saved(dialog, "SVG"), await saved(dialog, "PNG")]);
  }
  // A page without a policy.
  const free = await context.newPage();
  for (const [lens, svg, png] of files) {
    const { scale, wrong } = await free.evaluate(
      async (sources) => {
        const images = sources.map((src) => Object.assign(new Image(), { src }));
        await Promise.all(images.map((image) => image.decode()));
        const { width, height } = images[1];
        const [wanted, got] = images.map((image) => {
          const context = new OffscreenCanvas(width, height).getContext("2d");
          context.drawImage(image, 0, 0, width, height);
          return context.getImageData(0, 0, width, height).data;
        });
        const inked = wanted.filter((value, at) => Math.abs(value - wanted[at % 4]) > 64 && Math.abs(value - got[at]) <= 64).length;
        const all = wanted.filter((value, at) => Math.abs(value - wanted[at % 4]) > 64).length;
        return { scale: width / images[0].width, wrong: 1 - inked / all };
      },
      // Without texts: an image cannot use the page's font.
      [`data:image/svg+xml,${encodeURIComponent(`${svg}`.replace(/<text[^]*?<\/text>/g, ""))}`, `data:image/png;base64,${png.toString("base64")}`],
    );
    expect(scale, lens).toBeCloseTo(2, 1);
    expect(wrong, `${lens}: the share of ink that is missing`).toBeLessThan(0.15);
  }
});

test("an exported caption is a sentence of the story at that time", async ({ page }) => {
  await broken(page, "raft-election");
  const at_us = [200_000, 240_000, 600_000, 900_000, 60_000_000, 300_000];
  const captions = await exported(page, { format: "caption", at_us });
  expect(new Set(captions).size).toBeGreaterThan(1);
  for (const [index, time] of at_us.entries()) {
    await page.evaluate((time) => netsplit.seek(time), time);
    await expect(page.getByRole("log", { name: "What happened" }), `at ${time} µs`).toContainText(captions[index]);
    expect(await exported(page, { format: "caption" })).toBe(captions[index]);
  }
});

test("a PNG and each frame of a GIF have their time and caption below the picture", async ({ page }) => {
  await open(page, "?lab=raft-election&t=180ms&speed=0.05");
  const dialog = await openDialog(page);
  await dialog.getByRole("spinbutton", { name: "Clip length" }).fill("0.2");
  await page.evaluate(() => {
    const { fillText } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.fillText = function (text, x, y, ...rest) {
      const place = this.getTransform().transformPoint({ x, y });
      // The picture of a scene is 960 by 600.
      if (place.y > (600 / 960) * this.canvas.width && place.y < this.canvas.height && this.canvas.width >= 960) window.written.push(text);
      return fillText.call(this, text, x, y, ...rest);
    };
  });
  const band = async (format) => {
    await page.evaluate(() => (window.written = []));
    await saved(dialog, format);
    return page.evaluate(() => window.written.join(" "));
  };
  const at_us = [180_000, 182_000, 184_000, 186_000, 188_000];
  const captions = await exported(page, { format: "caption", at_us });
  expect(captions[2]).not.toBe(captions[0]);
  const bands = at_us.map((time, index) => `${(time / 1e6).toFixed(3)} s Raft: leader election, seed 1 ${captions[index]}`);
  expect(await band("PNG")).toBe(bands[0]);
  expect(await band("GIF")).toBe(bands.join(" "));
});

test("only the video formats that the browser can record are offered", async ({ page }) => {
  await page.addInitScript(() => (MediaRecorder.isTypeSupported = (type) => type === "video/mp4"));
  await open(page, "?lab=raft-election&paused=1");
  await expect((await openDialog(page)).getByRole("group", { name: "Clip from here" }).getByRole("button")).toHaveText(["GIF", "MP4"]);
});

test("clips are files that a browser plays", async ({ page, context }) => {
  await broken(page, "raft-election");
  const dialog = await openDialog(page);
  await dialog.getByRole("spinbutton", { name: "Clip length" }).fill("0.8");
  const [gif, webm, mp4] = [await saved(dialog, "GIF"), await saved(dialog, "WebM"), await saved(dialog, "MP4")];
  expect(mp4.toString("latin1", 4, 8)).toBe("ftyp");
  const frames = await page.evaluate(async (text) => {
    const decoder = new ImageDecoder({ type: "image/gif", data: Uint8Array.from(atob(text), (letter) => letter.charCodeAt(0)) });
    await Promise.all([decoder.tracks.ready, decoder.completed]);
    return decoder.tracks.selectedTrack.frameCount;
  }, gif.toString("base64"));
  expect(frames).toBe(20);
  expect(gif.length, "later frames hold only what changed").toBeLessThan(200_000);
  await page.keyboard.press("Escape");
  await expect(page.getByRole("button", { name: "Share", exact: true })).toBeFocused();
  const free = await context.newPage();
  for (const [type, file] of Object.entries({ webm, mp4 })) {
    await free.setContent(`<video muted autoplay src="data:video/${type};base64,${file.toString("base64")}"></video>`);
    await expect(free.locator("video"), type).toHaveJSProperty("videoWidth", 1920);
  }
});

// The frame rate in the first second of each step of the explainers, which has the press, the fade and the glide. Nothing here
// passes or fails.
import { launch, open, url } from "./browser.mjs";

/** Runs in the page, and returns the frames a second after each press. */
async function pressThrough() {
  const rates = [];
  for (let began = performance.now(); window.netsplit.nextStep(); began = performance.now()) {
    let frames = 0;
    for (; performance.now() - began < 1_000; frames += 1) await new Promise(requestAnimationFrame);
    rates.push(Math.round((1_000 * frames) / (performance.now() - began)));
  }
  return rates.sort((a, b) => a - b);
}

const browser = await launch();
const page = await browser.newPage({ baseURL: url, serviceWorkers: "block", viewport: { width: 1366, height: 650 } });
console.log("| Explainer | Median | Slowest step |\n| --- | ---: | ---: |");
for (const subject of ["elections", "partitions", "hashing", "clocks", "bully", "byzantine", "chord", "snapshots", "true-time", "broadcast"]) {
  await open(page, `?tour=${subject}-explained`);
  await page.locator(".explainer").waitFor();
  await page.waitForTimeout(1_000);
  const rates = await page.evaluate(pressThrough);
  console.log(`| ${subject} | ${rates[rates.length >> 1]} | ${rates[0]} |`);
}
await browser.close();

// Opens files that a user of a release has kept: a talk, a progress file, and a recording of `netsplit test`.
import { readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, open } from "../fixtures.mjs";
import { withServer } from "./server.mjs";

const inRepository = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const OPEN_RECORDING = ["open", inRepository("fixtures/released/recordings/echo-1"), "--page", inRepository("dist"), "--port", "0", "--no-browser"];

/** Runs in the page. */
function describePart() {
  const { lab, variant, seed, set, time_us, speed } = window.netsplit.getState();
  const tour = window.netsplit.getTour();
  if (tour?.scenario) return { lab, lines: tour.scenario.lines };
  return tour ? { lab, tour: tour.id } : { lab, variant, seed, set, time_us, speed };
}

/** Steps through a talk, and returns the run or tour of each part. */
export async function observeTalk(page, file, partCount) {
  await page.route("**/talk.toml", (route) => route.fulfill({ path: inRepository(`fixtures/released/${file}`) }));
  await open(page, "?present=1&paused=1&talk=talk.toml");
  const parts = [];
  for (let part = 0; part < partCount; part++) {
    if (part > 0) {
      await page.keyboard.press("o");
      await page.getByRole("button", { name: new RegExp(`^${part + 1}`) }).first().click();
    }
    await expect.poll(() => page.evaluate(() => history.state?.talk?.part)).toBe(part);
    parts.push(await page.evaluate(describePart));
  }
  return parts;
}

/** Returns the progress that the page of challenges exports, after it has imported `file` if there is one. */
export async function exportProgress(page, file) {
  await open(page, "?paused=1");
  await page.getByRole("link", { name: "Challenges", exact: true }).click();
  if (file) {
    await page.getByLabel("Import progress").setInputFiles(inRepository(file));
    await expect(page.getByRole("link", { name: /solved$/ }).first()).toBeAttached();
  }
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Export progress" }).click()]);
  return JSON.parse(readFileSync(await download.path(), "utf8"));
}

/** Opens the address that `netsplit open` prints, which has the parameter `recording`, and returns the replay's nodes and violations. */
export function observeReplay(page, complaints) {
  return withServer(process.env.NETSPLIT_CLI, OPEN_RECORDING, async (address) => {
    complaints.allow(new RegExp(`another origin: ${address.origin}/`));
    await page.goto(address.href);
    const state = () => page.evaluate(async () => (await window.netsplit.ready).getState());
    const violated = async () => (await state()).verdicts.filter(({ status }) => status === "violated").map(({ property }) => property);
    await expect.poll(violated).not.toEqual([]);
    const observed = { recording: address.searchParams.has("recording"), nodes: (await state()).nodes.map(({ id }) => id), violated: await violated() };
    await page.close();
    return observed;
  });
}

/** Returns the vector clocks of the log that `netsplit open` makes of the recording, and how often it quotes the recorded data. */
export function observeRecording(request) {
  return withServer(process.env.NETSPLIT_CLI, OPEN_RECORDING, async (address) => {
    const response = await request.get(new URL(address.searchParams.get("log"), address).href);
    const log = await response.text();
    const quotes = ["started", "Please echo", "Never echo", "wrong-echo"].map((text) => [text, log.split(text).length - 1]);
    return { clocks: log.match(/^[cn]\d+ \{.*\}$/gm), quotes: Object.fromEntries(quotes) };
  });
}

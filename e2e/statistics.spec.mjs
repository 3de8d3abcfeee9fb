// Statistics over seeds, and experiments: the page shows the figures that the command it displays prints.
import { spawnSync } from "node:child_process";
import { describe } from "../assets/addons/statistics/metric.js";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";
import { letThrough } from "./routes.mjs";

const MEASURED = { timeout: 150_000 };
test.describe.configure({ timeout: 240_000 });

const button = (within, name) => within.getByRole("button", { name, exact: true });
const choose = (dialog, name, value) => dialog.getByRole("combobox", { name }).selectOption(value);
const written = (value, maximumFractionDigits) => value.toLocaleString("en", { maximumFractionDigits });

function cli(...args) {
  const { stdout, stderr } = spawnSync(process.env.NETSPLIT_CLI, [...args, "--json"], { encoding: "utf8" });
  expect(stderr).toBe("");
  return stdout.trim().split("\n").map((line) => JSON.parse(line));
}
const inTerminal = async (dialog) => cli(...(await dialog.locator("code").textContent()).split(" ").slice(1));

async function statistics(page) {
  await button(page, "Statistics over seeds…").press("Enter");
  return page.getByRole("dialog", { name: "Statistics over seeds" });
}

async function expectFiguresOfCli(dialog, metric) {
  await choose(dialog, "Seeds", "100");
  await choose(dialog, "Read after", "1");
  await choose(dialog, "Metric", metric);
  await expect(dialog.getByRole("status")).toContainText("Measured 100 runs.", MEASURED);
  const [wanted] = await inTerminal(dialog);
  expect(wanted).toMatchObject({ metric, n: 100, time_us: 1_000_000 });
  await expect(dialog.locator("dd")).toHaveText(["min", "p5", "p50", "mean", "p95", "max"].map((key) => written(wanted[key], 1)));
  return wanted;
}

test("a run with settings and commands has the command line's figures, and its highest seed opens", async ({ page }) => {
  await open(page, "?lab=raft-election&set.nodes=3&lens=metrics&paused=1&t=400ms");
  await page.evaluate(() => netsplit.apply({ do: "crash", node: "n1" }));
  const dialog = await statistics(page);
  const wanted = await expectFiguresOfCli(dialog, "downtime-ms");
  expect(wanted.run).toMatchObject({ set: { nodes: 3 }, commands: [{ do: "crash" }] });
  await expect(dialog.getByRole("img")).toHaveCount(2);
  await expectAccessible(page, "dialog.statistics");
  await button(dialog, "Open the highest run").press("Enter");
  await expect(dialog).toHaveCount(0);
  expect(cli("run", await page.evaluate(() => netsplit.shareUrl()), "--for", "1s")[0].metrics["downtime-ms"]).toBe(wanted.max);
});

test("the command keeps the sites of a run without commands", async ({ page }) => {
  await open(page, "?lab=raft-election&lens=metrics&paused=1");
  const sites = [{ name: "Frankfurt", servers: ["n1", "n2", "n3"] }, { name: "Dublin", servers: ["n4", "n5"], latency_us: { Frankfurt: 12000 } }];
  await page.evaluate((sites) => netsplit.load({ lab: "raft-election", seed: 1, sites }), sites);
  const wanted = await expectFiguresOfCli(await statistics(page), "first-leader-ms");
  expect(wanted.run.sites).toHaveLength(2);
});

test("another lab: results come in live, Stop and Escape end the worker, and a missing worker is reported", async ({ page, context, complaints }) => {
  complaints.allow(/Failed to load/);
  await context.route(/statistics-worker/, (route) => route.fulfill({ status: 404, body: "gone" }));
  await open(page, "?lab=raft-log&variant=correct&lens=metrics&paused=1");
  const dialog = await statistics(page);
  await expect(dialog.getByRole("status")).toContainText("The measurement failed");
  await expect(dialog.getByRole("button", { name: /Figure/ })).toHaveCount(0);
  await letThrough(context, /statistics-worker/);
  await expectFiguresOfCli(dialog, "entries-committed");
  await choose(dialog, "Seeds", "10000");
  await choose(dialog, "Read after", "60");
  await expect(dialog.locator("dd").first()).toHaveText(/\d\d/, MEASURED);
  await button(dialog, "Stop").click();
  await expect(dialog.getByRole("status")).toContainText("Stopped after");
  await expect.poll(() => page.workers().length).toBe(0);
  await button(dialog, "Measure again").click();
  await expect.poll(() => page.workers().length).toBe(1);
  await page.keyboard.press("Escape");
  await expect.poll(() => page.workers().length).toBe(0);
});

test("Figure 16 opens from its address, with the command line's figures beside the paper's", async ({ page }) => {
  await open(page, "?lab=raft-election&experiment=figure-16&paused=1");
  const dialog = page.getByRole("dialog", { name: "Figure 16 of the Raft paper" });
  const curves = await inTerminal(dialog);
  await expect(dialog.getByRole("status")).toHaveText("Measured 10,100 runs.", MEASURED);
  const ours = (value, key) => (value !== null ? written(value, 0) : key === "mean" ? "–" : "> 10 s");
  await expect(dialog.locator("td")).toHaveText(curves.flatMap((curve) => ["p50", "mean", "max"].flatMap((key) => [ours(curve[key], key), written(curve.paper[key], 0)])));

  // In the linear plot the diamonds give the scale, and on that scale each line crosses 50 % at its median.
  const { diamonds, lines } = await dialog.evaluate((dialog) => {
    const read = (selector, name) => [...dialog.querySelectorAll("svg")[1].querySelectorAll(selector)].map((shape) => shape.getAttribute(name).match(/[\d.]+/g).map(Number));
    return { diamonds: read("path[class*=fill-hue]", "d"), lines: read("path[class*=stroke-hue]", "d") };
  });
  const linear = curves.slice(-5);
  const msPerPixel = (linear[4].paper.p50 - linear[0].paper.p50) / (diamonds[4][0] - diamonds[0][0]);
  linear.forEach(({ p50, paper }, index) => {
    const [x, , , halfway] = diamonds[index];
    const crossing = lines[index].find((_, at, path) => at % 2 === 0 && path[at + 1] <= halfway);
    expect(paper.p50 + (crossing - x) * msPerPixel).toBeCloseTo(p50, 0);
  });

  await expectAccessible(page, "dialog.statistics");
  await page.setViewportSize({ width: 390, height: 844 });
  await expect.poll(() => dialog.evaluate((dialog) => Math.max(dialog.scrollWidth, dialog.querySelector("svg").viewBox.baseVal.width))).toBeLessThanOrEqual(390);
});

test("an unknown experiment is reported, and the address follows the one that is open", async ({ page }) => {
  await open(page, "?lab=raft-election&experiment=<b>17&lens=metrics&paused=1");
  await expect(page.locator(".problem")).toContainText('raft-election has no experiment "<b>17"; it has figure-16');
  await button(await statistics(page), "Figure 16 of the Raft paper").press("Enter");
  await expect(page).toHaveURL(/experiment=figure-16/);
  await page.keyboard.press("Escape");
  await expect(page).not.toHaveURL(/experiment/);
  await expect(button(page, "Statistics over seeds…")).toBeFocused();
});

test("metrics are written in the units of the metrics lens", () => {
  const shown = (id) => `${describe(id).title}: ${describe(id).format(12_345)}`;
  expect(["p99-us", "hit-ppm", "entries-committed"].map(shown)).toEqual(["p99 (ms): 12.345", "Hit (%): 1.2345", "Entries committed: 12,345"]);
});

// What is made anew for each place of the page is released again: two hundred of them, labs and home in turn, leave memory flat.
import { expect, open, settled, test } from "./fixtures.mjs";

const ROUNDS = 100;

test("two hundred mounts and unmounts leave memory flat", async ({ page }) => {
  test.setTimeout(240_000);
  await open(page, "?debug=1");
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable");
  const measure = async () => {
    await page.waitForTimeout(1_100);
    // Before the heap is read: the first locator brings Playwright's own script into the page, 0.8 MB and 13 listeners.
    const said = await page.getByRole("status", { name: "Engine" }).textContent();
    // Last, and with the run standing at the same moment: garbage is no leak.
    await page.evaluate(() => window.netsplit.seek(1_000_000));
    await settled(page);
    await session.send("HeapProfiler.collectGarbage");
    await session.send("HeapProfiler.collectGarbage");
    const { metrics } = await session.send("Performance.getMetrics");
    const value = (name) => metrics.find((metric) => metric.name === name).value;
    return { wasm: Number(/all ([\d.]+) MB/.exec(said)[1]), heap: value("JSHeapUsedSize") / 1e6, nodes: value("Nodes"), listeners: value("JSEventListeners") };
  };
  const rounds = (count) =>
    page.evaluate(async (count) => {
      const frame = () => new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
      for (let round = 0; round < count; round += 1) {
        document.querySelectorAll("a.card")[round % 2].click();
        await frame();
        document.querySelector("a.logo").click();
        await frame();
      }
    }, count);
  // Caches and arenas fill up first.
  await rounds(60);
  const before = await measure();
  await rounds(ROUNDS);
  const after = await measure();
  console.log(JSON.stringify({ before, after }));
  // Wasm memory takes one last step of 0.5 MB at a moment that depends on timing. If that fell in these rounds, it must be the only one.
  const grown = after.wasm - before.wasm;
  expect(grown, "MB of wasm memory").toBeLessThan(0.55);
  if (grown > 0.45) {
    await rounds(ROUNDS);
    expect((await measure()).wasm, "MB of wasm memory after as many rounds again").toBe(after.wasm);
  }
  expect(after.heap - before.heap, "MB of JavaScript's heap").toBeLessThan(0.5);
  expect(after.nodes - before.nodes, "nodes of the document").toBeLessThan(100);
  expect(after.listeners - before.listeners, "listeners").toBeLessThan(25);
});

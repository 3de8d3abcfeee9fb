// Two runs side by side: `compare=` puts a second one beside the first, on one clock, with the same commands.
import { statusChip, use } from "./controls.mjs";
import { expect, expectAccessible, open, openWithClock, test } from "./fixtures.mjs";

const state = (page) => page.evaluate(() => window.netsplit.getState());
const seek = (page, time_us) => page.evaluate((time_us) => window.netsplit.seek(time_us), time_us);
const stages = (page) => [page.getByRole("region", { name: "Stage", exact: true }), page.getByRole("region", { name: "Second stage" })];
/** What the nodes of a stage say of themselves. */
const nodes = (stage) => stage.getByRole("group", { name: "Nodes" }).getByRole("button").evaluateAll((all) => all.map((node) => node.getAttribute("aria-label")));

/** The page by itself, at the same moment under the other variant: what the second stage has to show. */
const alone = async (page, query, run, time_us) => {
  const other = await page.context().newPage();
  await open(other, query);
  if (run) {
    const [seed, commands] = [run.seed, run.commands];
    await other.evaluate(
      ([seed, commands]) => {
        const { end, ...given } = window.netsplit.run();
        return window.netsplit.load({ ...given, seed, commands });
      },
      [seed, commands],
    );
  }
  await seek(other, time_us);
  const said = await nodes(other.getByRole("region", { name: "Stage", exact: true }));
  await other.close();
  return said;
};

test("two stages stand side by side, and one time bar drives both", async ({ page }) => {
  await open(page, "?lab=raft-election&seed=7&variant=correct&compare=fixed-timeout&paused=1");
  const [first, second] = stages(page);
  await expect(first.getByRole("heading", { level: 1 })).toHaveText("Correct");
  await expect(second.getByRole("heading", { level: 1 })).not.toHaveText("Correct");
  const boxes = [await first.boundingBox(), await second.boundingBox()];
  expect(boxes[0].y).toBe(boxes[1].y);
  expect(Math.abs(boxes[0].width - boxes[1].width)).toBeLessThanOrEqual(1);
  for (const time_us of [2_000_000, 300_000, 5_000_000]) {
    await page.getByRole("slider", { name: "Time", exact: true }).fill(String(time_us));
    expect((await state(page)).time_us).toBe(time_us);
    expect(await nodes(first)).toEqual(await alone(page, "?lab=raft-election&seed=7&variant=correct&paused=1", null, time_us));
    expect(await nodes(second)).toEqual(await alone(page, "?lab=raft-election&seed=7&variant=fixed-timeout&paused=1", null, time_us));
  }
  // The two are not the same run.
  expect(await nodes(first)).not.toEqual(await nodes(second));
  await expectAccessible(page);
});

test("both play, and what is done on either stage is done to both", async ({ page }) => {
  await openWithClock(page, "?lab=raft-election&compare=set.latency-ms:40..60&paused=1&t=800ms");
  const [first, second] = stages(page);
  await page.evaluate(() => {
    window.netsplit.setSpeed(0.5);
    window.netsplit.play();
  });
  await page.clock.runFor(720);
  expect((await state(page)).time_us).toBeGreaterThan(1_100_000);
  await page.evaluate(() => window.netsplit.pause());
  await page.clock.resume();
  const played = (await state(page)).time_us;
  expect(await nodes(second)).toEqual(await alone(page, "?lab=raft-election&set.latency-ms=40..60&paused=1", null, played));
  // By hand on the second stage.
  await second.getByRole("button", { name: /^n2, / }).dblclick();
  for (const stage of [first, second]) await expect(stage.getByRole("button", { name: /^n2, .*crashed/ })).toBeVisible();
  await second.getByRole("switch", { name: "Link n3–n4" }).press("Enter");
  for (const stage of [first, second]) await expect(stage.getByRole("switch", { name: "Link n3–n4" })).not.toBeChecked();
  const run = await page.evaluate(() => window.netsplit.run());
  expect(run.commands.map((command) => command.do)).toEqual(["crash", "cut"]);
  await seek(page, played + 900_000);
  const later = (await state(page)).time_us;
  expect(await nodes(second)).toEqual(await alone(page, "?lab=raft-election&set.latency-ms=40..60&paused=1", run, later));
  // Taken back in one, it is taken back in both.
  await use(page, "Undo");
  for (const stage of [first, second]) await expect(stage.getByRole("switch", { name: "Link n3–n4" })).toBeChecked();
  // The link has the comparison in it.
  const url = await page.evaluate(() => window.netsplit.shareUrl());
  expect(url).toContain("?compare=set.latency-ms:40..60#v1.");
  await open(page, url.slice(url.indexOf("?")));
  for (const stage of stages(page)) await expect(stage.getByRole("button", { name: /^n2, .*crashed/ })).toBeVisible();
});

test("each has its own verdicts", async ({ page }) => {
  await open(page, "?lab=raft-election&compare=forgets-vote&paused=1");
  const run = await page.evaluate(() => fetch("bugs/raft-election/forgets-vote.json").then((response) => response.json()));
  const { seed, commands, set } = run;
  const [first, second] = stages(page);
  const link = await page.evaluate(
    async ([seed, commands, set]) => {
      await window.netsplit.load({ lab: "raft-election", seed, set, commands });
      return window.netsplit.shareUrl();
    },
    [seed, commands, set ?? {}],
  );
  // A run that is opened from elsewhere stands alone; an address may put another one beside it.
  await expect(second).toHaveCount(0);
  await open(page, `?compare=forgets-vote&paused=1${link.slice(link.indexOf("#"))}`);
  await seek(page, run.end.time_us);
  await expect(second.getByRole("button", { name: "Causes" })).toBeVisible();
  await expect(first.getByRole("button", { name: "Causes" })).toHaveCount(0);
  await expect(second.locator(".side")).toContainText("is violated");
  await expect(first.locator(".side")).not.toContainText(/violated/i);
  expect((await state(page)).verdicts.filter(({ status }) => status === "violated")).toEqual([]);
  // It leads both to the step that shows it.
  await seek(page, 0);
  await seek(page, run.end.time_us + 200_000);
  await second.getByRole("button", { name: "Causes" }).click();
  await second.getByRole("button", { name: /^Result/ }).click();
  expect((await state(page)).time_us).toBe(run.end.time_us);
});

test("on a phone they stand below each other", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, "?lab=raft-election&compare=fixed-timeout&paused=1&t=2s");
  const [first, second] = stages(page);
  const boxes = [await first.boundingBox(), await second.boundingBox()];
  expect(boxes[1].y).toBeGreaterThanOrEqual(boxes[0].y + boxes[0].height - 1);
  expect(boxes[1].width).toBe(boxes[0].width);
  await second.scrollIntoViewIfNeeded();
  await expect(second.getByRole("button", { name: /^n5, / })).toBeVisible();
  await expectAccessible(page);
});

test("a bad comparison in the address is reported", async ({ page }) => {
  await open(page, "?lab=raft-election&compare=nothing&paused=1");
  await expect(page.getByRole("alert")).toContainText(/^compare\.variant: unknown variant "nothing"/);
  await expect(page.getByRole("region", { name: "Second stage" })).toHaveCount(0);
});

test("a second run is chosen by hand, and the numbers of both stand beside each other", async ({ page }) => {
  await open(page, "?lab=circuit-breaker&paused=1&set.call-every-ms=100&set.latency-ms=95..105&set.timeout-ms=500&set.open-ms=1500");
  await page.evaluate(() => {
    window.netsplit.seek(400_000);
    window.netsplit.apply({ do: "request", node: "n2", op: "fails" });
    window.netsplit.seek(5_000_000);
  });
  await use(page, "Compare");
  await page.getByRole("combobox", { name: "The same run, but for" }).selectOption("set.breaker");
  await expect(page.getByRole("combobox", { name: "Value" })).toHaveValue("off");
  await page.getByRole("button", { name: "Show side by side" }).click();
  await statusChip(page).click();
  const metrics = page.getByRole("region", { name: "Metrics" });
  await expect(metrics.getByRole("columnheader")).toHaveText(["Whole run", "Circuit breaker: on", "Circuit breaker: off", "Ratio"]);
  const row = (name) => metrics.getByRole("row", { name }).getByRole("cell").allTextContents();
  const [total, unanswered, succeeded, rejected] = await Promise.all(["Total", "Unanswered", "Succeeded", "Rejected"].map(row));
  expect(Number(total[0])).toBeGreaterThan(10);
  // Both runs get the same requests. Total counts the answered ones, and the breaker answers sooner.
  const requests = (run) => Number(total[run]) + Number(unanswered[run]);
  expect(requests(1)).toBe(requests(0));
  expect(succeeded).toEqual([succeeded[0], succeeded[0], "equal"]);
  expect(Number(rejected[0])).toBeGreaterThan(0);
  expect(rejected[1]).toBe("0");
  await expectAccessible(page);
  await use(page, "Compare");
  await page.getByRole("button", { name: "Back to one run" }).click();
  await expect(page.getByRole("region", { name: "Second stage" })).toHaveCount(0);
  await expect(metrics.getByRole("columnheader")).toHaveCount(0);
});

test("a comparison keeps the guide, states the difference, and can be closed", async ({ page }) => {
  await open(page, "?lab=hash-ring&compare=modulo-called-consistent&paused=1");
  const bar = page.getByRole("region", { name: "Comparison" });
  await bar.getByRole("button", { name: "Add a server" }).click();
  await page.evaluate(() => window.netsplit.seek(window.netsplit.getState().time_us + 500_000));
  await expect(bar).toContainText(/Only “.+” violates Minimal Movement\./i);
  await page.getByRole("button", { name: "Close the comparison" }).click();
  await expect(page.getByRole("region", { name: "Second stage" })).toHaveCount(0);
  await expect(bar).toHaveCount(0);
});

test("opening a comparison leaves nothing of the single stage behind", async ({ page }) => {
  await open(page, "?lab=raft-election&t=1s");
  await use(page, /^Cut off n/);
  await use(page, "Compare");
  await page.getByRole("button", { name: "Show side by side" }).click();
  await expect(stages(page)[1].locator(".sides")).toContainText("Minority");
  await page.getByRole("button", { name: "Heal all" }).click();
  await expect(page.locator(".sides > *")).toHaveCount(0);
});

test("headings and metrics follow a change of the compared setting, and a reload keeps them", async ({ page }) => {
  await open(page, "?lab=load-balancing&paused=1&t=5s&lens=metrics");
  await use(page, "Compare");
  await page.getByRole("combobox", { name: "The same run, but for" }).selectOption("set.policy");
  await page.getByRole("button", { name: "Show side by side" }).click();
  const headings = page.locator(".side h1");
  for (const label of ["Least connections", "Two choices"]) {
    await page.getByRole("combobox", { name: "Policy" }).selectOption({ label });
    await expect(headings).toHaveText([`Policy: ${label}`, "Policy: Round robin"]);
  }
  await seek(page, 8_000_000);
  const period = page.getByRole("region", { name: "Metrics" }).getByRole("columnheader").first();
  await expect(period).toHaveText("Since 5.000 s");

  await page.reload();
  await expect(headings).toHaveText(["Policy: Two choices", "Policy: Round robin"]);
  await expect(period).toHaveText("Since 5.000 s");
  await page.getByRole("button", { name: "Compare from the start" }).click();
  await expect(period).toHaveText("Whole run");
});

test("no switch stands beside a bug that ignores it", async ({ page }) => {
  const fencing = page.getByRole("switch", { name: "Fencing" });
  await open(page, "?lab=distributed-lock&paused=1");
  await expect(fencing).toBeChecked();
  for (const query of ["variant=no-fencing", "variant=no-fencing&compare=correct", "compare=no-fencing"]) {
    await open(page, `?lab=distributed-lock&paused=1&${query}`);
    await expect(fencing, query).toHaveCount(0);
  }
});

test("beside the panel, the marks of differing cards stay apart and the difference is whole", async ({ page }) => {
  await open(page, "?lab=load-balancing&compare=set.policy:least-connections&t=20s&lens=metrics");
  const marks = page.locator(".glow.differs");
  await expect.poll(() => marks.count()).toBeGreaterThan(10);
  const boxes = await marks.evaluateAll((all) => all.map((mark) => mark.getBoundingClientRect().toJSON()));
  const overlaps = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
  expect(boxes.filter((a) => boxes.some((b) => a !== b && overlaps(a, b)))).toEqual([]);
  const difference = page.locator(".difference");
  await expect(difference).toContainText("Least connections”.");
  expect(await difference.evaluate((line) => line.scrollHeight - line.clientHeight)).toBe(0);
});

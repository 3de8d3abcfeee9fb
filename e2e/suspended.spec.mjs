// A check whose premise does not hold is shown as suspended, with the reason: in the Checks lens, on its tab, and in summaries.
import { expect, expectAccessible, open, test } from "./fixtures.mjs";

const verdicts = (page) => page.evaluate(() => window.netsplit.getState().verdicts);
const row = (page, { claim }) => page.getByRole("region", { name: "Checks" }).getByRole("listitem").filter({ hasText: claim });

/** Gives a command to three of the five nodes, and lets `us` pass. */
const toMajority = (page, command, us) =>
  page.evaluate(([command, us]) => {
    for (const node of ["n1", "n2", "n3"]) window.netsplit.apply({ do: command, node });
    window.netsplit.seek(window.netsplit.getState().time_us + us);
  }, [command, us]);

/** The shape of a check's mark, without its colors. */
const markOf = (row) =>
  row.locator(".mark").evaluate((mark) => {
    const { borderRadius, borderStyle } = getComputedStyle(mark);
    return `${borderRadius} ${borderStyle} ${mark.querySelector("path")?.getAttribute("d")}`;
  });

test("a suspended check says why, and looks neither waiting nor met", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1&t=1s&lens=checks");
  const lens = page.getByRole("tab", { name: "Checks", exact: true });
  await toMajority(page, "crash", 100_000);
  const suspended = (await verdicts(page)).filter((verdict) => verdict.suspended);
  expect(suspended.length).toBeGreaterThan(0);
  for (const verdict of suspended) await expect(row(page, verdict).getByText(`Suspended: ${verdict.suspended}`)).toBeInViewport({ ratio: 1 });
  await expect(lens).toHaveAccessibleDescription(`${suspended.length} suspended`);
  await expectAccessible(page);

  const check = row(page, suspended[0]);
  const marks = [await markOf(check)];
  await toMajority(page, "restart", 1_000);
  await expect(check).toHaveClass(/\bpending\b/);
  await expect(check).not.toContainText(/suspended/i);
  marks.push(await markOf(check));
  await page.evaluate(() => window.netsplit.seek(3_000_000));
  await expect(check).toHaveClass(/\bmet\b/);
  await expect(lens).toHaveAccessibleDescription("");
  marks.push(await markOf(check));
  expect(new Set(marks).size).toBe(3);
});

test("each of two runs side by side shows the most severe line of its summary", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1&t=1s&compare=forgets-vote");
  await toMajority(page, "crash", 3_000_000);
  const { safety, service } = await page.evaluate(() => window.netsplit.getState().summary);
  expect([safety.severity, service.severity]).toEqual(["ok", "warning"]);
  await expect(page.locator(".side p").first()).toHaveText(service.text);
});

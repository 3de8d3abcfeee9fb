// Back, Forward and a reload return to the reader's run or challenge attempt, at its moment.
import { use } from "./controls.mjs";
import { expect, open, settled, test } from "./fixtures.mjs";

const CHALLENGE = "?challenge=work-queue/lose-a-job";

const button = (page, name) => page.getByRole("button", { name, exact: true });
const card = (page) => page.getByRole("region", { name: "Challenge" });
const expectLab = (page, lab) => expect.poll(() => page.evaluate(() => netsplit.getState().lab)).toBe(lab);

const moment = (page) =>
  page.evaluate(async () => {
    const { lab, time_us, state_hash } = (await netsplit.ready).getState();
    return { lab, time_us, state_hash, commands: netsplit.run().commands };
  });

/** Crashes a node, pauses a little later, and returns that moment. */
async function crash(page, node) {
  await page.evaluate((node) => {
    netsplit.apply({ do: "crash", node });
    netsplit.seek(netsplit.getState().time_us + 100_000);
  }, node);
  return moment(page);
}

const expectMoment = (page, expected) => expect.poll(() => moment(page)).toEqual(expected);

async function chooseLab(page, lab) {
  await page.getByRole("combobox", { name: "Lab" }).selectOption(lab);
  await expectLab(page, lab);
}

test("each history entry keeps its own run, even two of the same lab, and even after a reload", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const moments = [await crash(page, "n1")];
  for (const [lab, node] of [["paxos", "n2"], ["raft-election", "n3"]]) {
    await chooseLab(page, lab);
    expect((await moment(page)).commands).toEqual([]);
    moments.push(await crash(page, node));
  }

  for (const [go, index] of [["goBack", 1], ["reload", 1], ["goBack", 0], ["goForward", 1], ["goForward", 2]]) {
    await page[go]();
    await expectMoment(page, moments[index]);
  }
});

test("Back returns to the run from the home page, from the editor and from another document", async ({ page }) => {
  await open(page, "?lab=raft-election");
  const mine = await crash(page, "n1");
  const ways = [
    [() => page.locator("header .logo").click(), ".introduction"],
    [() => use(page, "Make your own"), ".make .cm-notes"],
    [() => open(page, "?page=paths"), ".paths"],
  ];
  for (const [leave, sign] of ways) {
    await leave();
    await expect(page.locator(sign).first()).toBeVisible();
    await page.goBack();
    await expectMoment(page, mine);
  }
});

test("Back returns to the moves that were made on top of a link", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  await crash(page, "n1");
  const { hash } = new URL(await page.evaluate(() => netsplit.shareUrl()));
  await open(page, hash);
  const mine = await crash(page, "n2");
  await chooseLab(page, "paxos");
  await page.goBack();
  await settled(page);
  await expectMoment(page, mine);
});

test("a reload returns to the run of a reader who has left a tour", async ({ page }) => {
  await open(page, "?tour=cut-the-leader-off");
  await button(page, "Leave the tour").click();
  const mine = await crash(page, "n2");
  await page.reload();
  await expectMoment(page, mine);
  await expect(page).toHaveURL(/\?lab=raft-election$/);
});

test("a challenge attempt survives a reload and Back, and can still be undone", async ({ page }) => {
  await open(page, CHALLENGE);
  const mine = await crash(page, "n1");
  const comeBacks = [
    () => page.reload(),
    () => page.locator("header .logo").click().then(() => page.goBack()),
    () => button(page, "Leave the challenge").click().then(() => page.goBack()),
  ];
  for (const comeBack of comeBacks) {
    await comeBack();
    await expect(card(page)).toContainText("1 of 2 faults used");
    await expectMoment(page, mine);
  }
  await page.evaluate(() => netsplit.undo());
  await expect(card(page)).toContainText("0 of 2 faults used");
});

test("a reload keeps one's own attempt after a friend's link, and a watched solution still does not count", async ({ page }) => {
  await open(page, CHALLENGE);
  await button(page, "Show solution").click();
  await expect(card(page)).toContainText("This solution takes 1 fault.");
  const link = await card(page).getByRole("link").getAttribute("href");
  await page.reload();
  await expect(card(page)).toContainText("This solution takes 1 fault.");
  expect(await page.evaluate(() => localStorage.getItem("netsplit.challenges"))).toBeNull();

  await page.goto("about:blank");
  await open(page, link.slice(link.indexOf("?")));
  await button(page, "Try it yourself").click();
  const mine = await crash(page, "n1");
  await page.reload();
  await expectMoment(page, mine);
  await expect(card(page)).not.toContainText("This solution");
});

test("when the tab's storage is full, the oldest run makes room, and Back says so", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  for (const node of ["n1", "n2", "n3", "n4"]) await crash(page, node);
  await chooseLab(page, "paxos");
  await page.evaluate(() => {
    for (let size = 1 << 22; size > 8; size >>= 1) {
      try {
        sessionStorage.setItem(`filler ${size}`, "x".repeat(size));
      } catch {
        // A smaller one may fit.
      }
    }
  });
  const mine = await crash(page, "n1");
  await page.reload();
  await expectMoment(page, mine);
  await page.goBack();
  await expect(page.getByRole("alert")).toContainText("storage had no room");
  await page.goForward();
  await expectMoment(page, mine);
});

test("a tour that takes the stage keeps the reader's run", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const mine = await crash(page, "n1");
  await page.locator("header").getByRole("button", { name: "Tour", exact: true }).click();
  await button(page, "Cut the leader off").click();
  await button(page, "Next").click();
  await button(page, "Leave the tour").click();
  await use(page, /^Back to the run before/);
  await expectMoment(page, mine);
});

test("a run whose branches are too large to keep returns with its current branch, and says so", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  // Each branch is saved with all the commands before it.
  const commands = Array.from({ length: 4000 }, (_, at_us) => ({ at_us, do: "heal-all" }));
  await page.evaluate((commands) => netsplit.load({ format: 9, lab: "raft-election", commands }), commands);
  for (let branch = 0; branch < 10; branch += 1) {
    await page.evaluate(() => (netsplit.setBranch("a"), netsplit.seek(50_000), netsplit.seek(10_000)));
    await crash(page, "n1");
  }
  const mine = await moment(page);
  await page.reload();
  await expectMoment(page, mine);
  await expect(page.getByRole("alert")).toContainText("Only the current branch is back");
});

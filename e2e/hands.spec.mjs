// What hands do on the stage: by mouse, by touch, and the same by keyboard. Every gesture ends in ordinary commands.
import { openLens, openTab, statusChip, use } from "./controls.mjs";
import { expect, expectAccessible, open, openWithClock, settled, test } from "./fixtures.mjs";
import { besideLink, dragFinger, dragMouse, onLink, progress, runToWindow } from "./stage.mjs";

const state = (page) => page.evaluate(() => window.netsplit.getState());
const seek = (page, us) => page.evaluate((us) => window.netsplit.seek(us), us);
const commands = (page) => page.evaluate(() => window.netsplit.run().commands);

const LAB = "?lab=raft-election&paused=1";

/** Draws with the mouse through run positions. */
const draw = async (page, points, release) => dragMouse(page, points.map(await runToWindow(page)), release);

/** Draws with one finger through run positions. */
const drawByTouch = async (page, points) => dragFinger(page, points.map(await runToWindow(page)));

/** A loop around a point of the stage. */
const loopAround = ([x, y], r) =>
  Array.from({ length: 13 }, (_, step) => [x + r * Math.cos((step * Math.PI) / 6), y + r * Math.sin((step * Math.PI) / 6)]);

const place = async (page, id) => {
  const node = (await state(page)).nodes.find((node) => node.id === id);
  return [node.x, node.y];
};

/** Pointers, stage points and run positions are each rounded, which adds up to three pixels. */
async function expectNear(page, id, [x, y]) {
  const [isX, isY] = await place(page, id);
  const map = await runToWindow(page);
  const scale = map([1, 0])[0] - map([0, 0])[0];
  expect(Math.hypot(isX - x, isY - y), `${id} is at ${isX}, ${isY}`).toBeLessThan(3 / scale);
}

async function expectSplitOff(page, id) {
  const { links } = await state(page);
  for (const link of links) {
    expect(link.up, `${link.from} to ${link.to}`).toBe(!(link.from === id || link.to === id));
  }
  const [command, ...more] = await commands(page);
  expect(more).toEqual([]);
  expect(command).toMatchObject({ do: "partition" });
  expect(command.groups[0]).toEqual([id]);
}

test("a stroke across links cuts them", async ({ page }) => {
  await open(page, LAB);
  await seek(page, 1_000_000);
  const [x, y] = await place(page, "n1");
  await draw(page, [[x - 60, y + 90], [x, y + 100], [x + 60, y + 90]], false);
  await expect(page.getByText("cut 2 links")).toBeVisible();
  expect(await commands(page), "nothing happens before the hand lets go").toEqual([]);
  await page.mouse.up();
  const { links } = await state(page);
  const between = (from, to) => links.find((link) => link.from === from && link.to === to).up;
  for (const other of ["n3", "n4"]) expect(between("n1", other), other).toBe(false);
  expect(links.filter((link) => !link.up), "hidden links stay").toHaveLength(4);
  await page.getByRole("button", { name: "Undo" }).click();
  expect(await commands(page)).toEqual([]);
});

test("a loop around a node splits it off, by mouse", async ({ page }) => {
  await open(page, LAB);
  await seek(page, 1_000_000);
  await draw(page, loopAround(await place(page, "n2"), 75), false);
  await expect(page.getByText("split off n2")).toBeVisible();
  await page.mouse.up();
  await expectSplitOff(page, "n2");
  await page.getByRole("button", { name: "Heal all" }).click();
  expect((await state(page)).links.every((link) => link.up)).toBe(true);
});

test("a mesh of peers is cut and rearranged in the same way", async ({ page }) => {
  await open(page, "?lab=gossip&variant=correct&paused=1");
  await dragMouse(page, [await besideLink(page, "n1", "n2", 0.5, -15), await besideLink(page, "n1", "n2", 0.5, 15)]);
  expect(await commands(page)).toMatchObject([{ do: "cut", from: "n1", to: "n2" }]);
  const [x, y] = await place(page, "n1");
  await draw(page, [[x, y], [x + 20, y + 90]]);
  await expectNear(page, "n1", [x + 20, y + 90]);
});

test("a network is split by keyboard", async ({ page }) => {
  await open(page, LAB);
  await seek(page, 1_000_000);
  await use(page, "Split", (button) => button.press("Enter"));
  const box = page.getByRole("dialog", { name: "Split" }).getByRole("checkbox", { name: "n2" });
  await expect(page.getByRole("checkbox", { name: "n1" })).toBeFocused();
  await page.keyboard.press("Tab");
  await expect(box).toBeFocused();
  await page.keyboard.press("Space");
  await page.getByRole("button", { name: "Split the network" }).press("Enter");
  await expectSplitOff(page, "n2");
  await expect(page.getByRole("dialog")).toHaveCount(0);
});

test("a message is caught and dropped by mouse", async ({ page }) => {
  await open(page, LAB);
  await seek(page, 1_000_000);
  const { in_flight: flights, time_us: now } = await state(page);
  const flight = flights[0];
  await settled(page);
  await page.mouse.click(...(await onLink(page, flight.from, flight.to, progress(flight, now))));
  await expect(page.getByRole("button", { name: `Deselect ${flight.from} → ${flight.to}: ${flight.kind}` })).toBeVisible();
  expect(await commands(page), "to catch is not to cut").toEqual([]);
  await page.getByRole("button", { name: "Hold", exact: true }).click();
  expect((await state(page)).in_flight.find((now) => now.id === flight.id).held).toBe(true);
  await page.getByRole("button", { name: "Release", exact: true }).click();
  await page.getByRole("button", { name: "Duplicate" }).click();
  expect((await state(page)).in_flight.filter((now) => now.id.startsWith(`${flight.id}.`))).toHaveLength(1);
  await page.getByRole("button", { name: "Drop", exact: true }).click();
  expect((await state(page)).in_flight.map((now) => now.id)).not.toContain(flight.id);
  // What has gone is deselected.
  await expect(page.getByRole("button", { name: "Drop", exact: true })).toHaveCount(0);
  expect((await commands(page)).map((command) => command.act)).toEqual(["hold", "release", "duplicate", "drop"]);
});

test("a node is moved by mouse and by keyboard, and the link carries it", async ({ page }) => {
  await open(page, LAB);
  const [x, y] = await place(page, "n1");
  await draw(page, [[x, y], [x + 60, y + 20], [x + 120, y + 40]]);
  await expectNear(page, "n1", [x + 120, y + 40]);
  const [right] = await place(page, "n1");
  expect(await commands(page)).toEqual([]);
  await page.getByRole("button", { name: /^n1,/ }).focus();
  await page.keyboard.press("ArrowDown");
  const [, below] = await place(page, "n1");
  expect(below).toBeGreaterThan(y + 40);
  const run = await page.evaluate(() => window.netsplit.run());
  expect(run.layout).toEqual({ n1: [right, below] });
  await page.getByRole("button", { name: /^n1,/ }).press("Enter");
  await use(page, "Move or remove");
  await page.getByRole("button", { name: "Left", exact: true }).click();
  expect((await place(page, "n1"))[0]).toBeLessThan(right);
});

test("a clock, a disk and a link are set with values", async ({ page }) => {
  await open(page, LAB);
  await seek(page, 1_000_000);
  await page.getByRole("button", { name: /^n1,/ }).click();
  await use(page, "Clock");
  await page.getByRole("spinbutton", { name: "Offset, ms" }).fill("-12.5");
  await page.getByRole("spinbutton", { name: "Drift, ppm" }).fill("300");
  await page.getByRole("button", { name: "Set the clock" }).click();
  await use(page, "Disk");
  await page.getByRole("combobox", { name: "Disk" }).selectOption("torn");
  await page.getByRole("button", { name: "Set the disk" }).click();
  await page.keyboard.press("Escape");
  const link = page.getByRole("switch", { name: "Link n1–n2" });
  await link.click();
  await expect(link).toHaveAttribute("aria-checked", "false");
  await use(page, "Heal n2 → n1");
  await page.getByRole("button", { name: "Link conditions" }).click();
  await page.getByRole("spinbutton", { name: "Loss, %" }).fill("2.5");
  await page.getByRole("button", { name: "Set the link" }).click();
  const given = (await commands(page)).map(({ at_us, after, ...command }) => command);
  expect(given).toMatchObject([
    { do: "clock", node: "n1", offset_us: -12_500, drift_ppm: 300 },
    { do: "disk", node: "n1", mode: "torn" },
    { do: "cut", from: "n1", to: "n2" },
    { do: "heal", from: "n2", to: "n1", both: false },
    { do: "link", from: "n1", to: "n2", latency_us: "100000..200000", loss_ppm: 25_000 },
  ]);
  await expectAccessible(page);
});

const letGo = (page) => page.getByRole("button", { name: /^Deselect .+ → / });

test("a pointer over a message slows nothing, and a long press picks the message without cutting its link", async ({ page }) => {
  await openWithClock(page, "?lab=raft-election&t=165ms&paused=1&speed=0.02");
  const { in_flight: [flight], time_us: now } = await state(page);
  await page.mouse.move(...(await onLink(page, flight.from, flight.to, progress(flight, now))));
  await expect(page.locator(".hover-words")).toHaveText(/^n\d → n\d · [a-z ]+ · lands in [\d.]+ ms$/);
  await page.evaluate(() => window.netsplit.play());
  await page.clock.runFor(48);
  await expect(page.locator(".hover-words")).toHaveCount(0);
  await expect(page.getByRole("button", { name: "Speed: 1/200×" })).toHaveCount(0);

  await page.mouse.down();
  await page.clock.runFor(560);
  await page.mouse.up();
  await expect(letGo(page)).toBeVisible();
  await expect(page.getByRole("button", { name: "Play", exact: true })).toBeVisible();
  expect(await commands(page)).toEqual([]);
});

test("what a leader sends into a cut link bursts at the cut", async ({ page }) => {
  await open(page, LAB);
  await seek(page, 1_000_000);
  const { nodes } = await state(page);
  const leader = nodes.find((node) => node.role === "leader");
  const other = nodes.find((node) => node.id === "n1");
  await page.evaluate(([from, to]) => window.netsplit.apply({ do: "cut", from, to }), [leader.id, other.id]);
  /** How much is drawn on the canvas around the middle of the link; the mark of the cut is in another layer. */
  const middle = await onLink(page, leader.id, other.id, 0.5);
  const ink = () =>
    page.evaluate(([x, y]) => {
      const canvas = document.querySelector("canvas.layer");
      const { left, top } = canvas.getBoundingClientRect();
      const { data } = canvas.getContext("2d").getImageData(x - left - 12, y - top - 12, 24, 24);
      return data.filter((value, index) => index % 4 === 3 && value > 0).length;
    }, middle);
  await seek(page, 1_040_000);
  const seen = [];
  for (let us = 1_040_000; us < 1_240_000; us += 4_000) {
    await seek(page, us);
    seen.push(await ink());
  }
  expect(Math.min(...seen), "between two heartbeats nothing").toBe(0);
  expect(Math.max(...seen), "a burst").toBeGreaterThan(60);
  // It belongs to the moment, however one gets there.
  const [most, us] = seen.map((ink, index) => [ink, 1_040_000 + index * 4_000]).sort(([a], [b]) => b - a)[0];
  await seek(page, 0);
  await seek(page, us);
  expect(await ink()).toBe(most);
});

test("a client is asked with values of one's own, and what cannot be done is not offered", async ({ page }) => {
  await open(page, "?lab=raft-log&paused=1&set.write-every-ms=0");
  await seek(page, 1_000_000);
  await expect(page.getByRole("button", { name: "Heal all" })).toHaveCount(0);
  await expect(page.getByRole("button", { name: "Undo" })).toHaveCount(0);
  await use(page, "Request");
  await page.getByRole("textbox", { name: "Key" }).fill("colour");
  await page.getByRole("spinbutton", { name: "Value" }).fill("7");
  await page.getByRole("button", { name: "Write", exact: true }).click();
  await seek(page, 1_400_000);
  const { nodes } = await state(page);
  expect(nodes.find((node) => node.id === "c1").detail.answer).toBe("colour=7 → done");
  await expect(page.getByRole("button", { name: "Undo" })).toBeEnabled();
});

test("a request goes to a running node by default, and the form says why a crashed one takes none", async ({ page }) => {
  await open(page, "?lab=three-phase-commit&paused=1");
  await page.evaluate(() => window.netsplit.apply({ do: "crash", node: "n1" }));
  await use(page, "Request");
  const form = page.getByRole("dialog", { name: "Request" });
  await expect(form.getByRole("button", { name: "Transfer" })).toBeEnabled();
  await form.getByRole("combobox", { name: "Send to" }).selectOption({ label: "Coordinator" });
  await expect(form.getByRole("button", { name: "Transfer" })).toBeDisabled();
  await expect(form).toContainText("This node is down.");
});

test("a double click whose first click was elsewhere crashes nothing", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const node = page.getByRole("button", { name: /^n2, / });
  await node.hover();
  await page.mouse.down({ clickCount: 2 });
  await page.mouse.up({ clickCount: 2 });
  await expect(node).toHaveAttribute("aria-pressed", "true");
  expect((await state(page)).nodes.every(({ up }) => up)).toBe(true);
  await node.dblclick();
  await expect(node).toHaveAccessibleName(/crashed/);
});

test.describe("by touch", () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });

  test("forms stand above the bar at the bottom, where a finger reaches them", async ({ page }) => {
    await open(page, "?lab=raft-election&seed=7&paused=1&t=1s");
    await use(page, "Split", (button) => button.tap());
    await page.getByRole("checkbox", { name: "n1" }).tap();
    await page.getByRole("button", { name: "Split the network" }).tap();
    expect(await commands(page)).toMatchObject([{ do: "partition", groups: [["n1"], {}] }]);
  });

  test("a finger splits, cuts, drags and catches", async ({ page }) => {
    await page.emulateMedia({ reducedMotion: "reduce" });
    // However slowly a stroke begins, it is no long press.
    await openWithClock(page, LAB);
    await seek(page, 1_000_000);
    await drawByTouch(page, loopAround(await place(page, "n2"), 75));
    await expectSplitOff(page, "n2");
    await page.getByRole("button", { name: "Heal all" }).tap();
    const [x, y] = await place(page, "n1");
    await drawByTouch(page, [[x - 140, y + 75], [x, y + 90], [x + 140, y + 75]]);
    expect((await state(page)).links.filter((link) => !link.up && link.from === "n1")).not.toEqual([]);
    await page.getByRole("button", { name: "Heal all" }).tap();
    await drawByTouch(page, [[x, y], [x + 20, y], [x + 40, y + 10]]);
    await expectNear(page, "n1", [x + 40, y + 10]);
    await page.getByRole("button", { name: /^n1,/ }).tap();
    await page.getByRole("button", { name: "Crash", exact: true }).tap();
    expect((await state(page)).nodes[0].up).toBe(false);
    // What people press is large enough for a finger.
    await settled(page);
    const small = await page.evaluate(() =>
      [...document.querySelectorAll("button:not(:disabled)")]
        .filter((button) => button.checkVisibility() && button.getClientRects().length > 0)
        .map((button) => ({ name: button.getAttribute("aria-label") ?? button.textContent, height: button.getBoundingClientRect().height }))
        .filter(({ height }) => height > 1 && height < 44),
    );
    expect(small).toEqual([]);
  });

  test("a finger that stays near a message stops the run and picks it", async ({ page }) => {
    await openWithClock(page, "?lab=raft-election&t=1s&paused=1");
    const [{ from, to }] = (await state(page)).in_flight;
    // Beside its way, further than a touch would reach.
    const [x, y] = await besideLink(page, from, to, 0.65, 22);
    await page.evaluate(() => window.netsplit.play());
    const session = await page.context().newCDPSession(page);
    await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [{ x, y }] });
    await page.clock.runFor(560);
    await expect(letGo(page)).toBeVisible();
    await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [] });
    await expect(letGo(page), "it stays when the finger goes").toBeVisible();
    await expect(page.getByRole("button", { name: "Play", exact: true })).toBeVisible();
    expect(await commands(page)).toEqual([]);
  });
});

test("a wrong variant says what is wrong with it, and is watched as it breaks", async ({ page }) => {
  await open(page, LAB);
  await page.getByRole("combobox", { name: "Variant" }).selectOption({ label: "Bug: forgets its vote" });
  await expect(page.getByRole("heading", { name: "forgets its vote" })).toBeVisible();
  await expect(page.locator(".caption").getByText("The vote is kept in memory only")).toBeVisible();
  await page.getByRole("button", { name: "Watch it break" }).click();
  await expect(page.getByRole("heading", { name: /^One Vote per Term is violated/ })).toBeVisible();
  await openTab(page, "Checks");
  // The list has what it promises, and calls it the same.
  const checks = page.getByRole("region", { name: "Checks" }).getByRole("listitem");
  await expect(checks.filter({ hasText: "At most one vote per server and term" })).toContainText("One Vote per Term · ");
  await expect(page.getByRole("button", { name: "Play", exact: true })).toBeVisible();
  const { verdicts, variant } = await state(page);
  expect(variant).toBe("forgets-vote");
  expect(verdicts.filter((verdict) => verdict.status === "violated").map((verdict) => verdict.property)).toContain("one-vote-per-term");
});

/** Everything a visitor is promised, in one sitting; `hand` presses a button, `stroke` splits n2 off. */
async function wholeJourney({ page, browser, baseURL, press, split, catchMessage, scrub }) {
  await seek(page, 1_000_000);
  const leader = (await state(page)).nodes.find((node) => node.role === "leader").id;
  await use(page, `Cut off ${leader}`, press);
  expect((await state(page)).links.filter((link) => link.from === leader).every((link) => !link.up)).toBe(true);
  await press(page.getByRole("button", { name: "Heal all" }));
  await split();
  expect((await state(page)).links.some((link) => !link.up)).toBe(true);
  await press(page.getByRole("button", { name: "Heal all" }));
  // A message is caught and dropped.
  await page.evaluate(() => {
    while (window.netsplit.getState().in_flight.length === 0) window.netsplit.step(1);
  });
  const before = await commands(page);
  await catchMessage();
  await press(page.getByRole("button", { name: "Drop", exact: true }));
  expect((await commands(page)).slice(before.length)).toMatchObject([{ do: "message", act: "drop" }]);
  // Back in time, something else is done, and both futures are there.
  await seek(page, 2_000_000);
  const future = (await state(page)).state_hash;
  await scrub(1_500_000);
  await use(page, (await state(page)).links.every((link) => link.up) ? /^Cut off n\d/ : "Heal all", press);
  expect((await state(page)).branches).toHaveLength(2);
  await seek(page, 2_000_000);
  expect((await state(page)).state_hash).not.toBe(future);
  // Somebody else sees the same.
  const here = await state(page);
  await use(page, "Share", press);
  const link = await page.getByRole("textbox", { name: "Link to this run" }).inputValue();
  const context = await browser.newContext({ baseURL });
  const other = await context.newPage();
  await other.goto(link);
  await other.evaluate(() => window.netsplit.ready.then(() => undefined));
  expect(await state(other)).toMatchObject({ state_hash: here.state_hash, step: here.step, time_us: here.time_us });
  await context.close();
}

test("the whole journey by keyboard alone", async ({ page, browser, baseURL }) => {
  // Hundreds of presses, each of which the browser answers.
  test.setTimeout(180_000);
  await open(page, LAB);
  const tabTo = async (target) => {
    for (let presses = 0; presses < 120; presses += 1) {
      if (await target.evaluate((element) => element === document.activeElement)) return;
      await page.keyboard.press("Tab");
    }
    throw new Error(`the keyboard does not reach ${target}`);
  };
  const press = async (target) => {
    await tabTo(target);
    await page.keyboard.press("Enter");
    await settled(page);
  };
  await wholeJourney({
    page,
    browser,
    baseURL,
    press,
    split: async () => {
      await use(page, "Split", press);
      await page.keyboard.press("Space");
      await press(page.getByRole("button", { name: "Split the network" }));
    },
    catchMessage: async () => {
      await press(statusChip(page));
      await tabTo(page.getByRole("tab", { selected: true }));
      await page.keyboard.press("End");
      await openLens(page, "Wire", press);
      await press(page.getByRole("list", { name: "Messages in flight" }).getByRole("button").first());
    },
    scrub: async (us) => {
      await tabTo(page.getByRole("slider", { name: "Time" }));
      while ((await state(page)).time_us > us) await page.keyboard.press("PageDown");
    },
  });
});

test.describe("by touch", () => {
  test.use({ viewport: { width: 390, height: 844 }, hasTouch: true, isMobile: true });

  test("the whole journey by touch", async ({ page, browser, baseURL }) => {
    await openWithClock(page, LAB);
    await wholeJourney({
      page,
      browser,
      baseURL,
      press: (target) => target.tap(),
      split: async () => drawByTouch(page, loopAround(await place(page, "n2"), 75)),
      catchMessage: async () => {
        // One that is on its way by now, and not at the middle of its link, which belongs to the link.
        const caught = ({ in_flight: flights, time_us: now }) =>
          flights.find((flight) => Math.abs(Math.abs(progress(flight, now) - 0.5) - 0.25) < 0.12);
        while (!caught(await state(page))) await seek(page, (await state(page)).time_us + 1_000);
        const moment = await state(page);
        const flight = caught(moment);
        await page.touchscreen.tap(...(await onLink(page, flight.from, flight.to, progress(flight, moment.time_us))));
      },
      scrub: async (us) => page.getByRole("slider", { name: "Time" }).fill(String(us)),
    });
  });
});

test("one press pauses a client for 12 s: the timeline shows it, and undo takes both ends back", async ({ page }) => {
  await open(page, "?lab=distributed-lock&set.fencing=off&t=1s");
  const commands = () => page.evaluate(() => netsplit.run().commands.map((command) => `${command.do} ${command.node} ${command.at_us}`));
  await page.getByRole("button", { name: /^c1,/ }).click();
  await page.getByRole("button", { name: "Pause 12 s", exact: true }).click();
  await page.locator(".axis").hover();
  await expect(page.locator(".plot .pauses")).toBeVisible();
  await page.evaluate(() => netsplit.undo());
  expect(await commands()).toEqual([]);
  await expect(page.locator(".plot .pauses")).toHaveAttribute("d", "");
  await page.getByRole("button", { name: "Pause 12 s", exact: true }).click();
  expect(await commands()).toEqual(["pause c1 1000000", "resume c1 13000000"]);
  const at = (us) =>
    page.evaluate((us) => {
      netsplit.seek(us);
      const { nodes, verdicts, branches } = netsplit.getState();
      return [nodes.find(({ id }) => id === "c1").paused, verdicts.find(({ property }) => property === "fenced-writes").status, branches.length];
    }, us);
  expect(await at(12_999_000)).toEqual([true, "holds", 1]);
  expect(await at(15_000_000)).toEqual([false, "violated", 1]);
});

// Sound: off until somebody switches it on, quiet before anybody has done something, and never a rattle.
import { use } from "./controls.mjs";
import { expect, expectAccessible, settled, test } from "./fixtures.mjs";

const heard = (page) => page.evaluate(() => window.heard);

/** The page, with an audio device that only writes down when each tone begins, and how high it is. */
async function visit(page, query = "?lab=raft-election&variant=forgets-vote&paused=1") {
  await page.goto(`./${query}`);
  await expect(page.getByRole("button", { name: /^n3, / })).toBeVisible({ timeout: 20_000 });
  await settled(page);
}

test.beforeEach(({ page }) =>
  page.addInitScript(() => {
    window.heard = [];
    const param = () => ({ setValueAtTime(value) { this.value = value; }, linearRampToValueAtTime() {} });
    window.AudioContext = class {
      get currentTime() { return performance.now() / 1000; }
      createGain() { return { gain: param(), connect() {} }; }
      createOscillator() {
        const frequency = param();
        return { frequency, connect() {}, start: (at) => window.heard.push({ at, pitch: frequency.value }), stop() {} };
      }
      resume() {}
      close() {}
    };
  }),
);

test("a run can be heard by who wants to: turning points, and a broken promise lower", async ({ page }) => {
  await visit(page);
  const sound = page.getByRole("switch", { name: /^Sound/ });
  await page.keyboard.press("?");
  await expect(sound).not.toBeChecked();
  expect(await heard(page)).toEqual([]);
  await expectAccessible(page, ".sheet");
  // The keyboard goes from the one control to the other.
  await page.keyboard.press("Tab");
  await expect(sound).toBeFocused();
  await page.keyboard.press("Space");
  await expect(sound).toBeChecked();
  await expect.poll(() => heard(page)).toHaveLength(1);
  await page.keyboard.press("Escape");
  const [{ pitch }] = await heard(page);
  await page.getByRole("button", { name: "Watch it break" }).click();
  await expect.poll(async () => (await heard(page)).some((tone) => tone.pitch < pitch / 1.5), { timeout: 20_000 }).toBe(true);
  const times = (await heard(page)).map(({ at }) => at);
  for (const [place, at] of times.slice(1).entries()) expect(at - times[place]).toBeGreaterThan(0.12);
});

test("it stays on, and silent until somebody does something", async ({ page }) => {
  await page.addInitScript(() => localStorage.setItem("netsplit-sound", "on"));
  await visit(page, "?lab=raft-election");
  await page.waitForTimeout(1_500);
  expect(await heard(page)).toEqual([]);
  await use(page, /^Cut off Tokyo/);
  await expect.poll(async () => (await heard(page)).length, { timeout: 20_000 }).toBeGreaterThan(0);
});

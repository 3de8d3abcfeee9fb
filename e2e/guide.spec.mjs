// The guide has one place and a fixed height in each mode. It never covers or moves the scene, and its text and buttons can be seen.
import { expect, expectAccessible, open, settled, test } from "./fixtures.mjs";
import { PER_LAB, selectedLabs } from "./selection.mjs";

const WINDOWS = { desk: { width: 1280, height: 800 }, phone: { width: 390, height: 844 }, low: { width: 844, height: 390 } };

const wait = (page, us) => page.evaluate((us) => window.netsplit.seek(window.netsplit.getState().time_us + us), us);

/** The scene's box, after checking that the guide is clear of it. */
async function sceneBox(page) {
  await settled(page);
  const [card, scene] = [await page.locator(".guide").boundingBox(), await page.locator(".viewport").boundingBox()];
  expect(card.y + card.height <= scene.y + 1 || card.y >= scene.y + scene.height - 1 || card.x + card.width <= scene.x + 1, "the guide is above, below or beside the scene").toBe(true);
  return scene;
}

for (const [name, viewport] of Object.entries(WINDOWS)) {
  test.describe(name, () => {
    test.use({ viewport });

    test("the scene stays in place from hint to hint, and the last hint offers the tour", async ({ page }) => {
      await open(page, "?lab=gossip&paused=1");
      const before = await sceneBox(page);
      for (let hints = 0; hints < 3; hints += 1) {
        await expect(page.locator(".caption p")).toBeInViewport({ ratio: 1 });
        await page.locator(".caption .acts button").first().click();
        // The next hint waits until the rumor has settled.
        await wait(page, 10_000_000);
        expect(await sceneBox(page)).toEqual(before);
      }
      await page.locator(".caption").getByRole("button", { name: "Take the tour" }).click();
      await expect(page.locator(".guide").getByRole("region", { name: "Tour" })).toContainText("Step 1 of");
    });

    test("a violation takes the hint's place", async ({ page }) => {
      await open(page, "?lab=paxos&variant=ignores-accepted-value&paused=1");
      const before = await sceneBox(page);
      await page.getByRole("button", { name: "Watch it break" }).click();
      await expect(page.getByRole("heading", { name: "Agreement is violated" })).toBeInViewport({ ratio: 1 });
      for (const name of ["Causes", "Same run, correct variant"]) {
        await expect(page.locator(".guide").getByRole("button", { name })).toBeInViewport({ ratio: 1 });
      }
      expect(await sceneBox(page)).toEqual(before);
      await expectAccessible(page, ".guide");
    });

    test("the scene and Next stay in place through a tour with a question and a violation", async ({ page }) => {
      await open(page, "?tour=dueling-proposers");
      const next = page.locator("#tour-next");
      const before = await sceneBox(page);
      const { y } = await next.boundingBox();
      const { steps } = await page.evaluate(() => window.netsplit.getTour());
      let violations = 0;
      for (const [index, { end_us }] of steps.entries()) {
        await page.evaluate(([index, end_us]) => {
          window.netsplit.goToStep(index);
          if (["asking", "inviting"].includes(window.netsplit.getTour().standing)) window.netsplit.nextStep();
          window.netsplit.seek(end_us);
        }, [index, end_us]);
        expect(await sceneBox(page), `step ${index + 1}`).toEqual(before);
        await expect(next).toBeInViewport({ ratio: 1 });
        expect((await next.boundingBox()).y).toBe(y);
        violations += await page.locator(".violation-line").count();
      }
      expect(violations).toBeGreaterThan(0);
    });
  });
}

test("every lab's opening hint fits its card", PER_LAB, async ({ page }) => {
  test.slow();
  await open(page, "?lab=paxos&paused=1");
  const clipped = [];
  for (const { id } of selectedLabs) {
    await page.evaluate((lab) => window.netsplit.load({ format: 9, lab }).then(() => window.netsplit.pause()), id);
    for (const [name, viewport] of Object.entries(WINDOWS)) {
      await page.setViewportSize(viewport);
      await settled(page);
      if (await page.locator(".caption-words").evaluate((text) => text.scrollHeight > text.clientHeight + 1)) clipped.push(`${id}, ${name}`);
    }
  }
  expect(clipped).toEqual([]);
});

test("a lab's own workload does not complete a step for the user", async ({ page }) => {
  await open(page, "?lab=mvcc&paused=1&set.begin-every-ms=300");
  await wait(page, 5_000_000);
  const title = page.locator(".caption h1");
  await expect(title).toHaveText("Two doctors want to leave.");
  await page.getByRole("button", { name: "Let both leave" }).first().click();
  await wait(page, 5_000_000);
  await expect(title).toHaveText("With both commits, nobody is left on call.");
});

test("a step that replaces the run says so", async ({ page }) => {
  await open(page, "?tour=the-newest-value-dies-out");
  const place = page.locator(".tour-place");
  await expect(place).toHaveText("Step 1 of 6");
  await page.locator("#tour-next").click();
  await expect(place).toContainText("New run");
});

test("a short recording plays slowly enough to be watched", async ({ page }) => {
  await open(page, "?lab=state-machine&variant=own-order&paused=1");
  await page.getByRole("button", { name: "Watch it break" }).click();
  await expect(page.locator("[data-source|=violation]")).toBeVisible();
  const { time_us, speed } = await page.evaluate(() => window.netsplit.getState());
  expect(time_us / 1e6 / speed, "seconds of playback").toBeGreaterThanOrEqual(1.9);
});

// The page at every size that somebody has, measured in real boxes: nothing runs over, nothing lies on anything else, the stage
// can be seen and read, and nothing moves by itself. Each lab is opened once and resized.
import { readFileSync } from "node:fs";
import { control, openTab, statusChip, use } from "./controls.mjs";
import { expect, open, settled, test } from "./fixtures.mjs";
import { overlaps, overlapsInTour, stageTextFaults } from "./overlaps.mjs";
import { PER_LAB, STAGE_EXAMPLES, selectedLabs } from "./selection.mjs";
import { dragMouse } from "./stage.mjs";
import { filesOf } from "./systems.mjs";

/** Phones upright and held sideways, a laptop at 200 %, tablets, desks, a hall. */
const WINDOWS = ["320x480", "390x844", "640x400", "844x390", "820x1180", "1024x768", "1280x800", "1920x1080", "2560x1440"];
const EMBEDS = ["640x420", "800x500"];

/** The smallest height of the stage, in pixels. */
const STAGE_HEIGHT_MIN = 240;
const TOUR_STAGE_HEIGHT_MIN = 200;

const CONTROLS_MAX = 16;
/** An editor opens with the panel, which adds its tabs, its close button and Find a bug. */
const EDITOR_CONTROLS_MAX = CONTROLS_MAX + 3;

/** What is wrong with the page as it stands. */
function faults(stageMin) {
  const wrong = [];
  const round = (box) => [box.left, box.top, box.right, box.bottom].map(Math.round).join(" ");
  const seen = (element) => element.checkVisibility({ visibilityProperty: true }) && element.getClientRects().length > 0;
  const name = (element) => element.getAttribute("aria-label") || element.textContent.trim().slice(0, 30) || element.className;
  const root = document.scrollingElement;
  if (root.scrollWidth > innerWidth) wrong.push(`the page is ${root.scrollWidth} wide`);

  // The cluster, or the diagram in its place.
  const { height } = [...document.querySelectorAll(".layers, .stage > .st")].find(seen).getBoundingClientRect();
  if (height < stageMin) wrong.push(`the stage is ${Math.round(height)} high`);

  // Controls lie on nothing, and within what holds them, unless that scrolls.
  const controls = [...document.querySelectorAll("header > *, .tools button, .stage-bar button, .transport > *, .axis, .status, .playback > .anchor, .tabs button, .caption button, .tour-way button, .live-controls label, .headlines svg")];
  const boxes = controls.filter((element) => seen(element) && !element.classList.contains("space"));
  const apart = boxes.map((element) => [element, element.getBoundingClientRect()]).filter(([, box]) => box.width > 1 && box.height > 1);
  apart.forEach(([one, a], place) => {
    const scrolls = one.closest(".tool-row")?.scrollWidth > one.closest(".tool-row")?.clientWidth;
    if (!scrolls && (a.left < -0.5 || a.right > innerWidth + 0.5)) wrong.push(`${name(one)} runs over: ${round(a)}`);
    for (const [other, b] of apart.slice(place + 1)) {
      if (one.contains(other) || other.contains(one)) continue;
      const [wide, high] = [Math.min(a.right, b.right) - Math.max(a.left, b.left), Math.min(a.bottom, b.bottom) - Math.max(a.top, b.top)];
      if (wide > 1.5 && high > 1.5) wrong.push(`${name(one)} (${round(a)}) lies on ${name(other)} (${round(b)})`);
    }
  });

  // In a hall whatever one presses is larger.
  if (innerWidth >= 1700 && innerHeight >= 860) {
    const small = document.querySelectorAll("header button, .tools button, .stage-bar button, .st-zoom button, footer button");
    for (const one of [...small].filter(seen)) if (one.currentCSSZoom < 1.2) wrong.push(`${name(one)} has not grown`);
  }

  // Words beside the cluster are not on its nodes, and no control is either.
  const nodes = [...document.querySelectorAll(".layers .node .reach")].filter(seen).map((node) => [node, node.getBoundingClientRect()]);
  const beside = [...document.querySelectorAll(".caption h1, .caption p, .caption button, .tools button, .stage-bar button")];
  for (const element of beside.filter((element) => seen(element) && element.offsetWidth > 1)) {
    const range = document.createRange();
    range.selectNodeContents(element);
    const a = (element.matches("button") ? element : range).getBoundingClientRect();
    for (const [node, b] of nodes) {
      // A picture that scrolls is clipped above the controls.
      if (a.top >= node.closest(".viewport.scrolls")?.getBoundingClientRect().bottom) continue;
      const [x, y] = [(b.left + b.right) / 2, (b.top + b.bottom) / 2];
      const [dx, dy] = [Math.max(a.left - x, 0, x - a.right), Math.max(a.top - y, 0, y - a.bottom)];
      const isRound = Math.abs(b.width - b.height) < 0.5;
      if (isRound ? Math.hypot(dx, dy) < b.width / 2 - 2 : dx < b.width / 2 - 2 && dy < b.height / 2 - 2) wrong.push(`${name(element)} (${round(a)}) lies on ${name(node.parentNode)} (${round(b)})`);
    }
  }

  // What heads a column stands above it.
  for (const grid of [...document.querySelectorAll(".pane-grid table")].filter(seen)) {
    const heads = [...grid.querySelectorAll("thead th")];
    [...(grid.querySelector("tbody tr")?.children ?? [])].forEach((cell, place) => {
      const [head, own] = [heads[place], cell].map((element) => element?.getBoundingClientRect());
      if (!head || Math.abs(head.left - own.left) > 1 || head.height === 0) wrong.push(`column ${place} of ${name(grid)} has no heading above it`);
    });
  }
  return wrong;
}

/** Runs in the page. Names the visible controls. The picture and the story's lines are content, and the tabs are one control. */
function visibleControls() {
  const controls = document.querySelectorAll('a[href], button:not([role="tab"]), input, select, textarea, summary, [role="tablist"]');
  const counts = (element) => element.checkVisibility({ visibilityProperty: true }) && !element.closest('.layers, .st-body, .unseen, [role="log"]');
  return [...controls].filter(counts).map((element) => element.ariaLabel ?? element.textContent.trim().slice(-30));
}

async function measure(page, sizes, stageMin = STAGE_HEIGHT_MIN) {
  const wrong = {};
  for (const size of sizes) {
    const [width, height] = size.split("x").map(Number);
    await page.setViewportSize({ width, height });
    await settled(page);
    const found = [...(await page.evaluate(faults, stageMin)), ...(await stageTextFaults(page))];
    if (found.length > 0) wrong[size] = found;
  }
  return wrong;
}

for (const { id } of selectedLabs) {
  test(`${id} opens with few controls, and fits into every window`, PER_LAB, async ({ page }) => {
    await open(page, `?lab=${id}&paused=1`);
    await expect(page.getByRole("button", { name: /^Speed: / })).toBeVisible();
    await expect(statusChip(page)).toBeVisible();
    const names = await page.evaluate(visibleControls);
    expect(names).toEqual(expect.arrayContaining(["Play", "Time", "More", expect.stringContaining("Details")]));
    const hasEditor = await page.locator("#tab-script, #tab-system").isVisible();
    expect(names.includes("Panel")).toBe(hasEditor);
    expect.soft(names.length, names.join(", ")).toBeLessThanOrEqual(hasEditor ? EDITOR_CONTROLS_MAX : CONTROLS_MAX);
    // With the lab's own panes, whose columns are measured too.
    await openTab(page, "Inspect");
    expect(await measure(page, WINDOWS)).toEqual({});
    await open(page, `?lab=${id}&paused=1&embed=1`);
    await expect(page.getByRole("button", { name: /^Speed: / })).toBeVisible();
    expect(await measure(page, EMBEDS)).toEqual({});
  });
}

/** crates/catalog/tests/it/layout.rs audits the scene at every step of every tour. It cannot see panes, the ring or the diagram. */
function showsMoreThanScene(tourFile) {
  const lenses = [...readFileSync(tourFile, "utf8").matchAll(/^lens = (.*)$/gm)].flatMap(([, list]) => JSON.parse(list));
  return lenses.some((lens) => !["stage", "story", "checks"].includes(lens));
}

for (const system of selectedLabs) {
  test(`tours of ${system.id} leave the cluster free, and no text overlaps`, PER_LAB, async ({ page }) => {
    const files = filesOf(system, "tours", ".toml");
    const tours = files.map((file) => file.pathname.match(/\d+-([^/]+)\.toml$/)[1]);
    await open(page, `?tour=${tours[0]}`);
    await expect(page.getByRole("region", { name: "Tour", exact: true })).toBeVisible();
    expect(await measure(page, WINDOWS, TOUR_STAGE_HEIGHT_MIN)).toEqual({});
    await page.setViewportSize({ width: 1280, height: 800 });
    const found = [];
    const walkAll = STAGE_EXAMPLES.includes(system.id) || !(await page.locator(".layers").first().isVisible());
    for (const [index, tour] of tours.entries()) {
      if (walkAll || showsMoreThanScene(files[index])) found.push(...(await overlapsInTour(page, tour)));
    }
    expect(found).toEqual([]);
  });
}

test("a phone has room for a switch, a slider and two buttons, also in the system's font", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 844 });
  await open(page, "?lab=idempotency&paused=1");
  await page.evaluate(() => window.netsplit.apply({ do: "cut", from: "n1", to: "c1" }));
  await expect(page.getByRole("button", { name: "Heal all" })).toBeVisible();
  for (const font of ["Inter", "system-ui"]) {
    const hiddenWidth = await page.locator(".live-controls").evaluate((controls, font) => {
      controls.style.fontFamily = font;
      return controls.scrollWidth - controls.clientWidth;
    }, font);
    expect(hiddenWidth, font).toBe(0);
  }
});

test("an embed on a phone has room for two controls and the link to the page", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await open(page, "?lab=load-balancing&embed=1&paused=1");
  await expect(page.locator(".live-controls label")).toHaveCount(2);
  await expect(page.getByRole("link", { name: "Open in netsplit" })).toBeInViewport();
  expect(await page.locator(".live-controls").evaluate((controls) => controls.scrollWidth - controls.clientWidth)).toBe(0);
});

test("a phone's slider keeps its whole label after a partition and a drag", async ({ page }) => {
  await page.setViewportSize({ width: 390, height: 664 });
  await open(page, "?lab=idempotency&paused=1&t=1s");
  const { x, y } = await page.getByRole("button", { name: /^n1, / }).boundingBox();
  await dragMouse(page, [[4, y - 14], [386, y - 14]]);
  await dragMouse(page, [[x + 60, y + 12], [x + 80, y + 22]]);
  await expect(page.getByRole("button", { name: "Heal all" })).toBeVisible();
  await expect(page.getByRole("button", { name: "Distance is latency" })).toBeVisible();

  const label = page.locator(".live-controls").getByText("Message loss");
  // `scrollWidth` is rounded, and a fraction of a pixel is enough for an ellipsis.
  const hiddenWidth = await label.evaluate((text) => {
    const range = document.createRange();
    range.selectNodeContents(text);
    return range.getBoundingClientRect().width - text.getBoundingClientRect().width;
  });
  expect(hiddenWidth).toBeLessThan(0.02);
});

test("the cells of the Log pane show their whole text", async ({ page }) => {
  await open(page, "?lab=raft-log&variant=correct&paused=1&t=3s&lens=log");
  const cells = page.locator(".pane-grid .cell:not(.empty) .item");
  await expect(cells.filter({ hasText: /\d{3}/ }).first()).toBeVisible();
  const clipped = await cells.evaluateAll((cells) =>
    cells.filter((cell) => cell.scrollWidth > cell.clientWidth || cell.firstElementChild.offsetHeight > cell.clientHeight).map((cell) => cell.textContent),
  );
  expect(clipped).toEqual([]);
});

test("the search for overlaps finds text on a node and on other text", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  expect(await overlaps(page)).toEqual([]);
  const { x, y, height } = await page.getByRole("button", { name: /^n1,/ }).boundingBox();
  await page.evaluate((place) => {
    const stray = Object.assign(document.createElement("span"), { textContent: "stray text on a node" });
    Object.assign(document.body.appendChild(stray).style, { position: "fixed", ...place });
  }, { left: `${x}px`, top: `${y + height / 2 - 16}px` });
  expect(await overlaps(page)).toEqual(expect.arrayContaining(['"n1" overlaps "stray text on a node"', '"stray text on a node" overlaps node n1']));
});

test("the search for overlaps finds text on a card, and text that is small or clipped", async ({ page }) => {
  await open(page, "?lab=two-phase-commit&paused=1");
  expect(await overlaps(page)).toEqual([]);
  await page.evaluate(() => {
    const { e, f } = document.querySelector(".node").transform.baseVal[0].matrix;
    const texts = `<text x="${e}" y="${f}">stray</text><text x="2" y="12" font-size="5">tiny</text><text x="-20" y="40">outside</text>`;
    document.querySelector(".backdrop").insertAdjacentHTML("beforeend", texts);
  });
  const expected = ['"stray" overlaps node n1', expect.stringMatching(/^"tiny" is [\d.]+ px$/), '"outside" is clipped'];
  expect(await stageTextFaults(page)).toEqual(expect.arrayContaining(expected));
});

test("the ring around what is picked stands free of badges", async ({ page }) => {
  // In a scene, all badges are drawn above all rings.
  await open(page, "?lab=raft-election&paused=1&t=0.6s");
  await expect(page.locator(".node ~ .scene-node"), "five servers and two clients").toHaveCount(7);
  await expect(page.locator(".scene-node ~ .node")).toHaveCount(0);
});

test("nothing moves when a leader comes, when words grow, or with the first branches", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const boxes = async () => {
    await settled(page);
    const all = [page.getByRole("button", { name: /^n2,/ }), page.locator(".stage-foot"), page.locator(".transport"), page.locator(".speed-menu")];
    return Promise.all(all.map((one) => one.boundingBox()));
  };
  await expect(page.getByRole("button", { name: /^n\d, leader/ })).toHaveCount(0);
  const before = await boxes();
  await page.evaluate(() => window.netsplit.seek(1_000_000));
  await expect(page.getByRole("button", { name: /^n\d, leader/ })).toBeVisible();
  expect(await boxes()).toEqual(before);
  // To do something else in the past is to branch.
  await page.evaluate(() => {
    const api = window.netsplit;
    api.apply({ do: "crash", node: "n1" });
    for (const time of [800_000, 700_000, 600_000]) {
      api.seek(time);
      api.apply({ do: "crash", node: "n2" });
    }
  });
  await expect((await control(page, "Branches", { role: "group" })).locator(".lane")).toHaveCount(4);
  expect(await boxes()).toEqual(before);
});

test("the list of tours closes with Escape and with a press elsewhere, and stands alone", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const [tours, share] = ["Tour", "Share"].map((name) => page.locator("header").getByRole("button", { name, exact: true }));
  const list = page.getByRole("dialog", { name: "Tours of this lab" });
  await tours.click();
  await expect(list).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(list).toHaveCount(0);
  await expect(tours).toBeFocused();
  await tours.click();
  await page.locator(".layers").click({ position: { x: 5, y: 5 } });
  await expect(list).toHaveCount(0);
  await tours.click();
  await share.click();
  await expect(list).toHaveCount(0);
  await expect(page.getByRole("dialog", { name: "Share" })).toBeVisible();
});

test("keys of the page work wherever the focus is, unless a control uses them", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1");
  const help = page.getByRole("dialog", { name: /help|keys/i });
  await page.getByRole("button", { name: "More" }).focus();
  await page.keyboard.press("?");
  await expect(help).toBeVisible();
  await page.keyboard.press("Escape");
  await expect(help).toHaveCount(0);
  const root = page.locator("html");
  for (const focused of [page.getByRole("button", { name: /^n1,/ }), page.getByRole("switch", { name: "Link n1–n2" })]) {
    await use(page, "Present");
    await expect(root).toHaveAttribute("data-present");
    await focused.focus();
    await page.keyboard.press("Escape");
    await expect(root).not.toHaveAttribute("data-present");
  }
});

test("on paper there are the stage and what is open beside it", async ({ page }) => {
  await open(page, "?lab=raft-election&paused=1&lens=checks");
  await page.emulateMedia({ media: "print" });
  for (const gone of ["footer", ".tools", ".tabs", "header button"]) await expect(page.locator(gone).first()).toBeHidden();
  await expect(page.getByRole("heading", { name: "Checks" })).toBeVisible();
  expect((await page.locator(".layers").boundingBox()).height).toBeGreaterThan(STAGE_HEIGHT_MIN);
});

test("with colours of the system's own, what is empty and open can be told", async ({ page }) => {
  await page.emulateMedia({ forcedColors: "active" });
  await open(page, "?lab=raft-log&variant=correct&paused=1&lens=log");
  const style = (locator, name) => locator.first().evaluate((element, name) => getComputedStyle(element)[name], name);
  const [empty, ground] = [page.locator(".pane .cell.empty .item"), page.locator("body")];
  expect(await style(empty, "borderTopColor")).toBe(await style(ground, "backgroundColor"));
  const lenses = page.getByRole("group", { name: "Lenses" });
  const [open_, closed] = [true, false].map((pressed) => lenses.getByRole("button", { pressed }));
  expect(await style(open_, "backgroundColor")).not.toBe(await style(closed, "backgroundColor"));
});

test("at 200 % the first screen of the home page has the live lab, and a tour's question its answers", async ({ page }) => {
  await page.setViewportSize({ width: 640, height: 400 });
  const within = async (found) => {
    const box = await found.boundingBox();
    return box.y >= 0 && box.y + box.height <= 400;
  };
  await open(page, "?paused=1");
  for (const node of await page.locator(".node").all()) expect(await within(node)).toBe(true);
  expect(await within(page.getByRole("button", { name: "Play", exact: true }))).toBe(true);
  for (const tour of ["cut-the-leader-off", "the-server-that-was-removed"]) {
    await open(page, `?tour=${tour}`);
    const card = await page.locator(".tour").boundingBox();
    const answers = await page.locator(".answers button").all();
    expect(answers.length).toBeGreaterThan(1);
    for (const answer of answers) {
      const box = await answer.boundingBox();
      expect(box.y + box.height).toBeLessThanOrEqual(card.y + card.height);
    }
  }
});

// Fences with a player: those that were drawn ahead, and scenarios that the worker draws.
import { execFileSync } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { pictureName } from "../packages/embed/fence/picture-name.js";
import { ROOT } from "../packages/netsplit/contents.mjs";
import { call, labOf, observed, scrollTo } from "./embed-helpers.mjs";
import { expect, expectAccessible } from "./fixtures.mjs";
import { test } from "./hosts.mjs";
import { CAPTIONS, DRAWING, STORY, animate, captionOf, control, expectAtEndOf, expectMoving, fence, openDrawnAhead, watchWasm, withMetadata } from "./player-helpers.mjs";
import { letThrough } from "./routes.mjs";

const TOML = 'lab = "raft-election"\nid = "split"\nuntil = "1s"\n';
/** The command line draws only scenarios, and a player reads the source alone. */
const pictureFor = (source) => [source, withMetadata(animate(), { source })];

function watchWarnings(page) {
  const warnings = [];
  page.on("console", (message) => message.type() === "warning" && warnings.push(message.text()));
  return warnings;
}

test("ten fences that were drawn ahead play and print without the simulator", async ({ page, context, host, baseURL }) => {
  const wasm = watchWasm(context);
  const pictures = Array.from({ length: 10 }, (_, index) => pictureFor(`${STORY}# ${index}`));
  await openDrawnAhead(host, baseURL, pictures.map(([text]) => fence(text)).join(""), pictures);
  for (const lab of await page.locator("netsplit-lab").all()) {
    await scrollTo(lab);
    await expectMoving(lab);
  }
  expect(await page.locator("svg.motion").count()).toBeLessThanOrEqual(4);
  await page.emulateMedia({ media: "print" });
  await expect(page.locator("svg.still:visible")).toHaveCount(10);
  await expect(page.locator("iframe")).toHaveCount(0);
  expect(wasm).toEqual([]);
});

test("a fence with comments plays its picture, which has none, and goes live", async ({ page, context, host, baseURL }, info) => {
  const text = `# For Acme\n${STORY}`;
  writeFileSync(info.outputPath("post.md"), `\`\`\`netsplit\n${text}\`\`\`\n`);
  execFileSync(process.execPath, [join(ROOT, "packages/netsplit/cli.mjs"), "render", "post.md", "--into", "."], { cwd: info.outputPath() });
  const svg = readFileSync(info.outputPath(pictureName(text)), "utf8");
  expect(svg.includes("Acme")).toBe(false);

  const wasm = watchWasm(context);
  const warnings = watchWarnings(page);
  await openDrawnAhead(host, baseURL, fence(text), [[text, svg]]);
  await expectMoving(labOf(page));
  expect([wasm, warnings]).toEqual([[], []]);
  expect((await call(labOf(page), "getTour")).steps.map(({ words }) => words)).toEqual(CAPTIONS);
});

test("fences far off screen download nothing until the reader comes near, or prints", async ({ page, context, host, baseURL, complaints }) => {
  // The second fence has no picture.
  complaints.allow(/status of 404/);
  const requested = [];
  context.on("request", (request) => requested.push(request.url()));
  const downloads = () => requested.filter((url) => /\.wasm$|stills\.html$|\.netsplit\.svg/.test(url));
  const fences = [STORY, `${STORY}# not drawn`, 'lab = "gateway"\nlens = "checks"'].map(fence);
  await openDrawnAhead(host, baseURL, `${"<br>".repeat(1000)}${fences.join("<br>".repeat(1000))}`, [[STORY, animate()]]);
  await expect(page.locator("netsplit-lab")).toHaveCount(3);
  await observed(page);
  // Nothing signals a download that does not begin. The hidden frame would open within two seconds.
  await page.waitForTimeout(2500);
  expect(downloads()).toEqual([]);

  await page.pdf();
  expect(downloads().join()).toContain(pictureName(STORY));
  await scrollTo(labOf(page));
  await expectMoving(labOf(page));
  expect(downloads().filter((url) => !url.includes(".netsplit.svg"))).toEqual([]);
  await scrollTo(labOf(page, 2));
  await expect(labOf(page, 2)).toHaveJSProperty("status", "ready", DRAWING);
});

test("a TOML fence keeps its height and id, and its built-in buttons need no simulator", async ({ page, context, host, baseURL }) => {
  const wasm = watchWasm(context);
  const pictures = [`${TOML}paused = true`, 'lab = "paxos"\nloop = "1s..2s"\nheight = 300'].map(pictureFor);
  const buttons = ["play", "pause", "replay"].map((action) => `<a href="#netsplit:split:${action}">do ${action}</a>`);
  await openDrawnAhead(host, baseURL, buttons.join(" ") + pictures.map(([text]) => fence(text)).join(""), pictures);
  for (const [index, height] of [500, 300].entries()) {
    const controls = await labOf(page, index).locator(".controls").boundingBox();
    const whole = await labOf(page, index).boundingBox();
    expect([whole.height, controls.y + controls.height - whole.y]).toEqual([height, height]);
  }

  const lab = page.locator("#split");
  await expect(lab.locator("svg:visible")).toHaveClass("still");
  await control(page, "do play").click();
  await expectMoving(lab);
  await control(page, "do pause").click();
  await expect(control(lab, "Play")).toBeVisible();
  await lab.getByRole("slider").press("End");
  await control(page, "do replay").click();
  await expect(captionOf(lab)).toHaveText(CAPTIONS[0]);
  // `until` holds the last frame.
  await expectAtEndOf(lab, 2);
  expect(wasm).toEqual([]);
});

test("an element shows its own image until the player is there", async ({ page, host, baseURL }) => {
  const held = new Promise((done) => page.route("**/*.netsplit.svg", (route) => (route.request().resourceType() === "fetch" ? done(route) : route.continue())));
  const element = `<netsplit-lab figure="${STORY}"><img src="figures/${pictureName(STORY)}" alt="Fallback"></netsplit-lab>`;
  await openDrawnAhead(host, baseURL, element, [[STORY, animate()]]);
  await expect(page.getByAltText("Fallback")).toBeVisible();
  await (await held).continue();
  await expectMoving(labOf(page));
  await expect(page.getByAltText("Fallback")).toBeHidden();
  await expect(page.locator("netsplit-lab")).toHaveCount(1);
});

test("a missing or wrong picture is logged with its name, and the figure loads the simulator", async ({ page, host, baseURL, complaints }) => {
  complaints.allow(/status of 404/);
  const warnings = watchWarnings(page);
  await openDrawnAhead(host, baseURL, fence(TOML) + fence(STORY), [[TOML, animate()]]);
  await expect(labOf(page)).toHaveJSProperty("status", "ready", DRAWING);
  await expect(labOf(page).locator("iframe")).toBeVisible();
  await expect(captionOf(labOf(page, 1))).toBeVisible(DRAWING);
  expect(warnings.join()).toContain(`figures/${pictureName(TOML)}: it shows another fence`);
  expect(warnings.join()).toContain(`figures/${pictureName(STORY)}: the server answers 404`);
});

test("under a policy without connect-src, an image keeps playing and a fence loads the simulator", async ({ page, host, baseURL, complaints }) => {
  complaints.allow(/connect-src|Content Security Policy/);
  host.put(`figures/${pictureName(STORY)}`, animate());
  const content = `<script src="${baseURL}fence.js" data-figures="figures/" defer></script>${fence(STORY)}<img src="figures/${pictureName(STORY)}" alt="Plain">`;
  host.put("index.html", `<!doctype html>${content}`, { "content-security-policy": `default-src 'self' ${baseURL}; connect-src 'none'` });
  await page.goto(host.url);
  await expect(page.getByRole("status")).toContainText("policy forbids it");
  await expect(page.getByAltText("Plain")).toBeVisible();
  await expect(captionOf(labOf(page))).toBeVisible(DRAWING);
});

test("a scenario that was not drawn ahead shows its captions and progress, survives a failed download, and then plays", async ({ page, context, host, baseURL, complaints }) => {
  complaints.allow(/Failed to load resource/);
  const held = new Promise((done) => context.route("**/*.wasm", done));
  await host.open(fence(STORY), `${baseURL}fence.js`);
  const lab = labOf(page);
  await expect(lab.getByRole("listitem")).toHaveText(CAPTIONS);
  await expect(lab.getByRole("progressbar", { name: "Loading the figure" })).toBeVisible();
  await expectAccessible(page);
  await (await held).abort();
  await expect(lab.getByRole("alert")).toHaveText("This figure could not be loaded: the server cannot be reached.");

  await letThrough(context, "**/*.wasm");
  const progress = await lab.locator(".placeholder").evaluateHandle((placeholder) => {
    const values = [];
    new MutationObserver(([{ target }]) => values.push(target.value)).observe(placeholder, { subtree: true, attributeFilter: ["value"] });
    return values;
  });
  await control(lab, "Try again").click();
  await expect(captionOf(lab)).toHaveText(CAPTIONS[0], DRAWING);
  await expectMoving(lab);
  const values = await progress.jsonValue();
  expect([Math.min(...values) < 0.5, Math.max(...values) > 0.8]).toEqual([true, true]);
  await expect.poll(() => page.frames().length).toBe(1);

  // A script makes it live.
  await lab.getByRole("slider").press("End");
  expect(await call(lab, "getTour")).toMatchObject({ index: 2 });
  await expect(control(lab, "Back to the story")).toBeVisible();
});

test("a false claim gets its notice, an error its line, and a story past the limits the live iframe", async ({ page, host, baseURL }) => {
  const long = `raft\n${`say: ${"word ".repeat(40)}\n`.repeat(60)}`;
  await host.open([long, "raft: A, B, C\ncrash Z", "raft: A, B, C\ncrash A\nexpect A is leader"].map(fence).join(""), `${baseURL}fence.js`);
  await expect(labOf(page, 0)).toHaveJSProperty("status", "ready", DRAWING);
  await expect(labOf(page, 0).locator("iframe")).toBeVisible();
  await expect(labOf(page, 1).getByRole("alert")).toContainText('line 2: there is no node "Z"', DRAWING);
  await expect(labOf(page, 1).getByRole("progressbar")).toHaveCount(0);
  await labOf(page, 2).getByText("Line 3 of this story is false in this run.").click(DRAWING);
  await expect(labOf(page, 2).getByText(/^Line 3: /)).toBeVisible();
});

test("where no worker can run, a scenario gets the live iframe", async ({ page, context, host, baseURL, complaints }) => {
  complaints.allow(/Failed to load resource/);
  await context.route("**/stills-worker.js", (route) => route.abort());
  await host.open(fence(STORY), `${baseURL}fence.js`);
  await expect(labOf(page)).toHaveJSProperty("status", "ready", DRAWING);
  await expect(labOf(page).locator("iframe")).toBeVisible();
});

test("an edited fence gets the picture of its new text", async ({ page, host, baseURL }) => {
  const edited = `${STORY}# edited`;
  const picture = withMetadata(animate(), { source: edited, captions: [{ start_ms: 0, text: "Edited" }] });
  await openDrawnAhead(host, baseURL, fence(STORY), [[STORY, animate()], [edited, picture]]);
  await expectMoving(labOf(page));
  await page.locator("code").evaluate((code, text) => (code.textContent = text), edited);
  await expect(captionOf(page)).toHaveText("Edited");
});

test("from disk, a fence that was drawn ahead plays as an image", async ({ page, request, complaints }, info) => {
  complaints.allow(/^request to another origin: file:/);
  mkdirSync(info.outputPath("figures"), { recursive: true });
  writeFileSync(info.outputPath("fence.js"), await (await request.get("fence.js")).body());
  writeFileSync(info.outputPath("figures", pictureName(STORY)), animate());
  writeFileSync(info.outputPath("post.html"), `<!doctype html><script src="fence.js" data-figures="figures/" defer></script>${fence(STORY)}`);
  await page.goto(pathToFileURL(info.outputPath("post.html")).href);
  await expect(page.getByText("Opened from disk")).toBeVisible();
  await expect.poll(() => page.getByRole("img", { name: CAPTIONS[0] }).evaluate((picture) => picture.naturalWidth)).toBeGreaterThan(0);
  await expect(page.getByRole("alert")).toHaveCount(0);
});

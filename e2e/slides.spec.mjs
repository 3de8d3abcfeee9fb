// Tours and talks as PDF and PowerPoint.
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { posix } from "node:path";
import { PDFDocument, PDFName, decodePDFRawStream } from "@cantoo/pdf-lib";
import { test as nodeTest } from "@playwright/test";
import JSZip from "jszip";
import { fileName, paragraph, stepLink } from "../assets/addons/slides/content.js";
import { HEIGHT, WIDTH, layOut } from "../assets/addons/slides/layout.js";
import { fitText, textOf, wrap } from "../assets/addons/slides/text.js";
import { expect, expectAccessible, open, test } from "./fixtures.mjs";
import { MARKER, SCENARIO, SCRIPT_RUN, SYSTEM_PART, SYSTEM_RUN, TOUR, decoded, expectForReaders, linkTo } from "./marked-sources.mjs";
import { TALK, expectPlace, openTalk, toolbar } from "./talk.mjs";

const measure = ({ text }, size) => (text.length * size) / 2;
const dialogOf = (page) => page.getByRole("dialog", { name: "Export slides" });
const matches = (text, pattern) => [...text.matchAll(pattern)].map(([, match]) => match);

async function saved(button) {
  const [download] = await Promise.all([button.page().waitForEvent("download"), button.click()]);
  return readFileSync(await download.path());
}

/** Checks the content types and relationships, and the rules of ECMA-376 that PptxGenJS breaks. */
async function expectValidPackage(zip) {
  const read = (path) => zip.file(path).async("string");
  const parts = Object.keys(zip.files).filter((name) => name !== "[Content_Types].xml");
  const types = await read("[Content_Types].xml");
  expect(matches(types, /PartName="\/(.*?)"/g).sort()).toEqual(parts.filter((name) => name.endsWith(".xml")).sort());
  expect(matches(types, /Extension="(.*?)"/g)).toEqual(expect.arrayContaining(parts.map((name) => name.split(".").at(-1))));
  const themes = [];
  for (const name of parts.filter((name) => name.endsWith(".rels"))) {
    const targets = matches(await read(name), /Target="([^":]*)"/g).map((target) => posix.join(name, "../..", target));
    expect(parts, name).toEqual(expect.arrayContaining(targets));
    if (name.includes("Masters/")) themes.push(...targets.filter((target) => target.includes("/theme/")));
  }
  expect(new Set(themes).size, "each master has its own theme").toBe(2);
  expect(matches(await read("ppt/presentation.xml"), /<p:(\w+)IdLst>/g)).toEqual(["sldMaster", "notesMaster", "sld"]);
  for (const { name } of zip.file(/slides\/slide\d+\.xml$/)) {
    expect(await read(name), `${name} is well-formed, with paragraph properties only at a paragraph's start`).not.toMatch(/<parsererror|(?<!<a:p>)<a:pPr/);
  }
}

/** Each slide's paragraphs, picture descriptions, notes and link, still escaped for XML. */
async function readDeck(bytes) {
  const zip = await JSZip.loadAsync(bytes);
  await expectValidPackage(zip);
  const read = (path) => zip.file(`ppt/${path}`).async("string");
  const paragraphs = (xml) => matches(xml, /<a:p>(.*?)<\/a:p>/gs).map((runs) => matches(runs, /<a:t>(.*?)<\/a:t>/gs).join(""));
  expect(await read("presentation.xml")).toContain('<p:sldSz cx="12192000" cy="6858000"');
  const slides = zip.file(/slides\/slide\d+\.xml$/).map(async (_, index) => {
    const xml = await read(`slides/slide${index + 1}.xml`);
    return {
      texts: paragraphs(xml),
      alignments: matches(xml, /<a:pPr[^>]* algn="(\w+)"/g),
      bold: matches(xml, / b="1".*?<a:t>(.*?)</gs),
      pictures: matches(xml, /descr="([^"]*)"/g),
      pictureWidth: /<p:pic>.*?<a:ext cx="(\d+)"/s.exec(xml)[1] / 12_700,
      notes: paragraphs(await read(`notesSlides/notesSlide${index + 1}.xml`))[0],
      url: /Target="(http[^"]*)"/.exec(await read(`slides/_rels/slide${index + 1}.xml.rels`))[1].replaceAll("&amp;", "&"),
    };
  });
  return Promise.all(slides);
}

function readPdfPage(page) {
  const all = (array) => array.asArray().map((ref) => page.doc.context.lookup(ref));
  const field = (dictionary, name) => dictionary?.lookup(PDFName.of(name));
  const content = all(page.node.Contents()).map((stream) => Buffer.from(decodePDFRawStream(stream).decode())).join("");
  const [link, note] = all(page.node.Annots());
  return {
    size: page.getSize(),
    text: matches(content, /<(\w+)> Tj/g).map((hex) => Buffer.from(hex, "hex").toString("latin1")).join(""),
    painted: matches(content, /ActualText <FEFF(\w+)>/g).map((hex) => Buffer.from(hex, "hex").swap16().toString("utf16le")),
    url: field(field(link, "A"), "URI").decodeText(),
    notes: field(note, "Contents")?.decodeText(),
  };
}

nodeTest("lines break between words, and never within a character", () => {
  const lines = (text, length) => wrap(paragraph(text).spans, (line) => textOf(line).length <= length).map(textOf);
  expect(lines("one two, three", 8)).toEqual(["one two,", "three"]);
  expect(lines("abcdefgh ij", 5)).toEqual(["abcde", "fgh", "ij"]);
  expect(lines("東京大阪。京都", 4)).toEqual(["東京", "大阪。", "京都"]);
  expect(lines("👩‍💻👩‍💻", 7)).toEqual(["👩‍💻", "👩‍💻"]);
});

nodeTest("a right-to-left paragraph starts at the right", () => {
  const spans = [{ text: "هذا ", style: "plain" }, { text: "القائد", style: "bold" }];
  const { placed } = fitText([{ spans, ink: "ink" }], { x: 0, y: 0, width: 100, height: 100 }, 10, measure);
  expect(placed.map(({ x }) => x)).toEqual([80, 50]);
});

nodeTest("words and panes of any size stay on the slide, whole and apart", () => {
  for (const count of [1, 80, 300]) {
    for (const heights of [[], [150], [2_000], [200, 300]]) {
      const content = { title: "Title ".repeat(20), words: [paragraph("word ".repeat(count))], place: "Part 40 · Step 40 of 40" };
      const { texts, stage, panes } = layOut(content, heights.map((height) => ({ width: 480, height })), measure);
      expect(textOf(texts.words.placed).match(/word/g)).toHaveLength(count);
      const boxes = [...Object.values(texts), stage, ...panes];
      const before = (a, b) => a.x + a.width <= b.x + 0.01 || a.y + a.height <= b.y + 0.01;
      expect(boxes.filter((a) => boxes.some((b) => a !== b && !before(a, b) && !before(b, a)))).toEqual([]);
      expect(boxes.filter(({ x, y, width, height }) => x + width > WIDTH || y + height > HEIGHT + 0.01)).toEqual([]);
    }
  }
});

nodeTest("an explainer's caption is centered below the picture, in lines of similar length", () => {
  const { texts, stage } = layOut({ title: "Title", words: [paragraph("word ".repeat(16))], place: "", isExplainer: true }, [], measure);
  expect(texts.words.y).toBeGreaterThan(stage.y + stage.height);
  expect(texts.words.placed.map(({ x, width, text }) => [x + width / 2, text.split(" ").length])).toEqual(Array(2).fill([WIDTH / 2, 8]));
});

nodeTest("a tour that is too long for a link gets a link to its run", () => {
  const api = (tour) => ({ getTour: () => ({ index: 2 }), tourUrl: () => `file:///a.html#tour1.${tour}`, shareUrl: () => "file:///a.html#v1.run" });
  expect(stepLink(api("x"), "https://example.org/", [])).toBe("https://example.org/?step=3#tour1.x");
  expect(stepLink(api("x".repeat(2_000)), "https://example.org/", [])).toBe("https://example.org/#v1.run");
});

nodeTest("a file is named after its title", () => {
  expect(["Who is in charge?", "../合意", "🎉"].map((title) => fileName(title, "pdf"))).toEqual(["who-is-in-charge.pdf", "合意.pdf", "slides.pdf"]);
});

test("a tour becomes one slide per step, and the reader keeps their run", async ({ page }) => {
  test.slow();
  await open(page, "?tour=cut-the-leader-off&name.n3=Oslo");
  await expect(page.locator(".tour")).toBeVisible();
  await page.evaluate(() => netsplit.apply({ do: "crash", node: "n2" }));
  const place = () => page.evaluate(() => [netsplit.getTour(), netsplit.getState(), location.href, history.length]);
  const before = await place();
  const fetched = [];
  page.on("request", (request) => fetched.push(...matches(request.url(), /slides-(pdf|pptx)/g)));
  await page.evaluate(() => window.netsplitAddon("export"));
  const slides = await readDeck(await saved(page.getByRole("button", { name: "PowerPoint" })));
  expect(await place()).toEqual(before);
  expect(fetched).toEqual(["pptx"]);
  await expect(page.locator("iframe")).toHaveCount(0);

  const [{ steps }] = before;
  expect(slides.map(({ pictures }) => pictures.length)).toEqual([1, 1, 1, 1, 1, 2, 2, 1]);
  for (const [index, { pictures, url }] of slides.entries()) {
    expect(pictures[0]).toContain(`at ${steps[index].end_us / 1e6} s`);
    expect(new URL(url).search).toBe(`?tour=cut-the-leader-off&step=${index + 1}&name.n3=Oslo`);
  }
  expect(slides[3].texts).toEqual(["Cut the leader off", steps[3].words, "Action: Cut Oslo off", "And Oslo?", steps[3].answers.join(" · "), steps[3].reveal, "Open live", "Step 4 of 8"]);
  expect(slides[3].bold).toContain("network partition");
  await page.goto(slides[3].url);
  await expect(page.locator(".tour")).toContainText("Cut Oslo off", { ignoreCase: true });
});

test("an explainer's slides reveal one thing at a time, and ask before they answer", async ({ page }) => {
  test.slow();
  await open(page, "?tour=elections-explained");
  await expect(page.locator(".explainer")).toBeVisible();
  const { steps } = await page.evaluate(() => netsplit.getTour());
  await page.evaluate(() => window.netsplitAddon("slides"));
  const slides = await readDeck(await saved(dialogOf(page).getByRole("button", { name: "PowerPoint" })));
  const plain = (slide) => slide.flat().map(({ text }) => text).join("");
  expect(slides.map(({ texts }) => texts[1])).toEqual(steps.flatMap(({ slide, question, reveal }) => (question ? [plain(slide), reveal] : [plain(slide)])));
  expect(slides.flatMap(({ texts }) => texts).join()).not.toMatch(/\b(tap|draw)\b/i);
  expect(new Set(slides.map(({ alignments }) => alignments[1]))).toEqual(new Set(["ctr"]));
  expect(new Set(slides.map(({ pictureWidth }) => pictureWidth)).size).toBe(1);

  const pictures = slides.map(({ pictures }) => pictures.join());
  expect(pictures[0]).not.toMatch(/Oslo|crashed/i);
  expect(pictures[1]).toMatch(/crashed/i);
  expect(pictures[2]).toContain("Oslo");
  const asking = steps.findIndex(({ question }) => question);
  expect(slides[asking].texts.slice(2, -2)).toEqual([steps[asking].question, steps[asking].answers.join(" · ")]);
  const ending = `at ${steps[asking].end_us / 1e6} s`;
  expect(pictures[asking]).not.toContain(ending);
  expect(pictures[asking + 1]).toContain(ending);
});

test("a scenario gets a slide for each line, and a lab its own words and still", async ({ page }) => {
  test.slow();
  await open(page, "?present=1&paused=1");
  await openTalk(page, 'format = 1\ntitle = "T"\npart = [{ scenario = "raft\\ncrash leader: One\\nwait: Two" }, { lab = "quorum", words = "Three", at = "1s", still = "2s" }]');
  await expect(toolbar(page)).toContainText("Part 1 of 2");
  await page.evaluate(() => window.netsplitAddon("slides"));
  const slides = await readDeck(await saved(dialogOf(page).getByRole("button", { name: "PowerPoint" })));
  expect(slides.map(({ texts }) => texts[1])).toEqual(["One", "Two", "Three"]);
  expect(slides[2].pictures[0]).toMatch(/at 2(\.0+)? s/);
});

test("a talk keeps its words, notes and links in both formats, in any script", async ({ page }) => {
  test.slow();
  await open(page, "?present=1&paused=1");
  await expect(toolbar(page)).toBeVisible();
  await openTalk(page, `\uFEFF${TALK.replace("Now it crashes.", "東京 <&> 🎉\\n\\nسقط القائد").replaceAll("\n", "\r\n")}`);
  await expectPlace(page, /^Part 1 of/);
  await toolbar(page).getByRole("button", { name: "Slides…" }).click();
  await dialogOf(page).getByLabel("Include the speaker’s notes").check();
  const slides = await readDeck(await saved(dialogOf(page).getByRole("button", { name: "PowerPoint" })));
  await expectAccessible(page, "dialog");
  expect(slides[0].notes).toBe("Welcome &lt;b&gt;everybody&lt;/b&gt;.");
  expect(slides[1].texts).toEqual(["A crash", "東京 &lt;&amp;&gt; 🎉", "سقط القائد", "Action: Crash n3", "Open live", "Part 1 · Step 2 of 2"]);
  expect(slides[1].pictures[0]).toMatch(/crashed/i);
  expect(slides[2].pictures[0]).toContain("seed 7, at 0.5 s");

  const pdf = await PDFDocument.load(await saved(dialogOf(page).getByRole("button", { name: "PDF" })));
  const pages = pdf.getPages().map(readPdfPage);
  expect(pages.map(({ url }) => url)).toEqual(slides.map(({ url }) => url));
  expect(pages[0].text).toContain("Here n3 leads.");
  expect(pages[1]).toMatchObject({ size: { width: 960, height: 540 }, painted: ["東京 <&> 🎉", "سقط القائد"], notes: "Take guesses." });

  const follow = ({ url }) => open(page, url.split("https://example.org/netsplit/")[1]);
  await follow(slides[1]);
  await expect(page.locator(".tour")).toContainText("سقط القائد");
  expect(await page.evaluate(() => netsplit.getTour().text), "a link never has the notes").not.toContain("Take guesses.");
  await follow(slides[2]);
  expect(await page.evaluate(() => netsplit.getState())).toMatchObject({ seed: 7, time_us: 500_000 });
});

test("slides have no notes unless the speaker asks for them", async ({ page }) => {
  test.slow();
  await open(page, "?present=1&paused=1");
  await openTalk(page, TALK.slice(0, TALK.indexOf("[[part]]", TALK.indexOf("Take guesses."))));
  await expect(toolbar(page)).toContainText("Step 1 of 2");
  await toolbar(page).getByRole("button", { name: "Slides…" }).click();
  const slides = await readDeck(await saved(dialogOf(page).getByRole("button", { name: "PowerPoint" })));
  expect(slides.map(({ notes }) => notes)).toEqual(["", ""]);
  const pdf = await PDFDocument.load(await saved(dialogOf(page).getByRole("button", { name: "PDF" })));
  expect(pdf.getPages().map((page) => readPdfPage(page).notes)).toEqual([undefined, undefined]);
});

test("the slides of a talk have no comments or notes, apart from those of a script, which the dialog mentions", async ({ page }) => {
  test.slow();
  // Random words do not compress, so this tour is too long for a link.
  const steps = Array.from({ length: 12 }, () => `[[step]]\nwords = "${randomBytes(140).toString("base64url").replace(/[-_]/g, " ")}."\n`);
  const parts = [{ scenario: SCENARIO }, { tour: TOUR }, { link: linkTo(SYSTEM_RUN) }, { link: linkTo(SCRIPT_RUN) }, { tour: TOUR + steps.join("") }];
  const tables = parts.flatMap(Object.entries).map(([key, value]) => `[[part]] # Acme\nnotes = "Ask Acme."\n${key} = ${JSON.stringify(value)}\n`);
  await open(page, "?present=1&paused=1");
  await openTalk(page, `format = 1\ntitle = "T"\n${tables.join("")}`);
  await expect(toolbar(page)).toContainText("Part 1 of 5");
  await toolbar(page).getByRole("button", { name: "Slides…" }).click();
  const [ofScenario, ofTour, ofSystem, ofScript, ofLongTour] = await readDeck(await saved(dialogOf(page).getByRole("button", { name: "PowerPoint" })));

  expectForReaders(JSON.stringify(ofScenario), "raft:", "the scenario");
  expect(ofLongTour.url).toContain("#v1.");
  for (const [name, slide] of Object.entries({ ofTour, ofSystem, ofLongTour })) expectForReaders(JSON.stringify(slide), SYSTEM_PART, name);
  expect(decoded(ofScript.url)).toContain(MARKER);
  await expect(dialogOf(page).getByText("includes your whole script")).toBeVisible();
});

test("an export survives a failed download, a cancel, and a host that refuses frames", async ({ page, complaints }) => {
  test.slow();
  complaints.allow(/Failed to load resource|X-Frame-Options/);
  const downloads = [];
  page.on("download", (download) => downloads.push(download.suggestedFilename()));
  await open(page, "?lab=clocks&paused=1");
  await page.evaluate(() => window.netsplitAddon("slides"));
  const [button, status] = [dialogOf(page).getByRole("button", { name: "PowerPoint" }), dialogOf(page).getByRole("status")];
  await page.route("**/slides-pptx*", (route) => route.abort(), { times: 1 });
  await button.click();
  await expect(status).toContainText("Export failed: the PowerPoint library could not be loaded");

  await page.route(/embed=1/, () => {});
  await button.click();
  await page.locator("iframe").waitFor({ state: "attached" });
  await dialogOf(page).getByRole("button", { name: "Cancel" }).click();
  await expect(status).toHaveText("Canceled.");
  await expect(page.locator("iframe")).toHaveCount(0);

  await page.route(/embed=1/, (route) => route.fulfill({ contentType: "text/html", headers: { "X-Frame-Options": "DENY" }, body: "<p>" }));
  const widths = (await readDeck(await saved(button))).map(({ pictureWidth }) => pictureWidth);
  expect(widths, "the diagram fills its room, in points").toEqual(Array(6).fill(expect.closeTo(670, -1)));
  expect(downloads).toEqual(["clock-skew-and-the-order-of-events.pptx"]);
});

// Builds the decks and the post with the real tools, each by its section of the manual, in built/.
import { exec } from "node:child_process";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { POST, slides } from "./content.mjs";
import { FIRST_FENCE, readSetup } from "./manual.mjs";

const HERE = fileURLToPath(new URL(".", import.meta.url));
const NETSPLIT = `"${process.execPath}" "${join(HERE, "../../packages/netsplit/cli.mjs")}"`;
const { NETSPLIT_CHROMIUM, PATH } = process.env;

/**
 * A new folder with these files, and a function that runs a command there.
 * @param {string} name
 * @param {Record<string, string>} files
 */
function project(name, files) {
  const folder = join(HERE, "built", name);
  rmSync(folder, { recursive: true, force: true });
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }

  /** @param {string} command */
  async function run(command) {
    const env = { ...process.env, PATH: join(HERE, "node_modules/.bin") + delimiter + PATH };
    const running = promisify(exec)(command.trim().replace("npx netsplit", NETSPLIT), { cwd: folder, env });
    // Marp would wait for a deck on stdin.
    running.child.stdin?.end();
    await running;
  }
  return { folder, run };
}

/** @type {(flag: string) => string} */
const browserOption = (flag) => (NETSPLIT_CHROMIUM ? ` ${flag} "${NETSPLIT_CHROMIUM}"` : "");

/**
 * @typedef {object} Built
 * @property {string} root The folder to serve.
 * @property {string} page The path of the deck or the post in it.
 * @property {() => Promise<string>} [exportPdf] Runs the tool's own export, and returns the file's path.
 */

/** @returns {Promise<Built>} */
export async function buildSlidev() {
  const { blocks, span } = readSetup("Slidev");
  const body = slides({
    fragment: (markdown) => `<v-click>\n\n${markdown}\n</v-click>\n`,
    columns: (left, right) => `<div class="grid grid-cols-[1fr_3fr]"><div>\n\n${left}\n</div><div>\n\n${right}\n</div></div>\n`,
  });
  // By default, Slidev's fonts and icon come from the internet.
  const matter = '---\nfonts: { provider: none }\nfavicon: "data:,"\nrouterMode: hash\ntransition: slide-left\n---\n';
  const { folder, run } = project("slidev", {
    "package.json": "{}",
    // The centered layout is only as wide as its content.
    "slides.md": `${matter}\n# Title\n\n---\nlayout: center\n---\n\n${body.join("\n---\n\n")}`,
    [span(/\.html$/)]: blocks[0],
    [span(/\.ts$/)]: blocks[1],
  });
  await run(span(/^npx netsplit copy/));
  await run("slidev build");
  const exportPdf = () => run(span(/^slidev export/) + browserOption("--executable-path")).then(() => join(folder, "slides-export.pdf"));
  return { root: join(folder, "dist"), page: "", exportPdf };
}

/**
 * @param {string} app The address of the running `npx netsplit`.
 * @returns {Promise<Built>}
 */
export async function buildMarp(app) {
  const { blocks: [tag, command], span } = readSetup("Marp");
  const body = slides({ fragment: (markdown) => `* ${markdown.replace(/\n(?=.)/g, "\n  ")}`, columns: (left, right) => `${left}\n${right}` });
  const first = `---\nmarp: true\n---\n\n${tag.replace("http://127.0.0.1:8080/", app)}\n# Title\n`;
  const { folder, run } = project("marp", { "slides.md": [first, ...body].join("\n---\n\n") });
  await run(command);
  const exportPdf = () => run(`${command.trim()} ${span(/^--pdf --/)}${browserOption("--browser-path")}`).then(() => join(folder, "slides.pdf"));
  return { root: folder, page: "slides.html", exportPdf };
}

/**
 * A deck with an animated SVG, and a copy of the app beside it.
 * @returns {Promise<Built>}
 */
export async function buildMarpWithImage() {
  const deck = '---\nmarp: true\n---\n\n<script src="netsplit/fence.js" defer></script>\n\n## Story\n\n![An outage](outage.netsplit.svg)\n';
  const { folder, run } = project("marp-image", { "slides.md": deck, "outage.netsplit": FIRST_FENCE.replace(/^```.*\n/gm, "") });
  await run("npx netsplit copy netsplit");
  await run("npx netsplit render outage.netsplit --animate --width 900 -o outage.netsplit.svg");
  await run(readSetup("Marp").blocks[1]);
  return { root: folder, page: "slides.html" };
}

/** @returns {Promise<Built>} */
export async function buildQuarto() {
  const { blocks: [matter], span } = readSetup("Quarto");
  const body = slides({
    fragment: (markdown) => `::: fragment\n${markdown}:::\n`,
    columns: (left, right) => `::::: columns\n:::: {.column width=25%}\n${left}::::\n:::: {.column width=75%}\n${right}::::\n:::::\n`,
  });
  const { folder, run } = project("quarto", {
    "slides.qmd": [`---\ntitle: Title\nformat: revealjs\n${matter}---\n`, ...body].join("\n"),
    "post.qmd": `---\ntitle: Post\nformat: html\nembed-resources: true\n${matter}---\n\n${POST}`,
    "inlined.qmd": `---\ntitle: Post\nformat: html\nembed-resources: true\n${matter.replace(' data-external="1"', "")}---\n\n${POST}`,
  });
  await run(span(/^npx netsplit copy/));
  for (const name of ["slides", "post", "inlined"]) await run(`quarto render ${name}.qmd`);
  return { root: folder, page: "slides.html" };
}

/** @returns {Promise<Built>} */
export async function buildHugo() {
  const { blocks: [hook], span } = readSetup("Hugo");
  const { folder, run } = project("hugo", {
    // With `guessSyntax`, Hugo drops the name of a language that it does not know.
    "hugo.toml": 'baseURL = "/blog/"\npublishDir = "public/blog"\n[markup.highlight]\nguessSyntax = true\n',
    "layouts/page.html": '<!doctype html><meta charset="utf-8"><meta name="viewport" content="width=device-width"><title>{{ .Title }}</title>{{ .Content }}',
    "content/outage.md": `---\ntitle: Post\n---\n\n${POST}`,
    [span(/render-codeblock/)]: hook,
  });
  await run(`npx netsplit copy ${span(/^static\//)}`);
  await run("hugo");
  return { root: join(folder, "public"), page: "blog/outage/" };
}

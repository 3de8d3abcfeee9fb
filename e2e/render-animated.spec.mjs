// `npx netsplit render --animate` and `--into`, on the page in dist/.
import { execFileSync, spawnSync } from "node:child_process";
import { appendFileSync, cpSync, existsSync, mkdirSync, readFileSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "@playwright/test";
import { pictureName } from "../packages/embed/fence/picture-name.js";
import { DIST, ROOT } from "../packages/netsplit/contents.mjs";
import { sha256 } from "../packages/netsplit/rewrite.mjs";
import { withoutStamp } from "../packages/netsplit/stamp.mjs";
import * as marked from "./marked-sources.mjs";

const STORY = "raft: Oslo, Paris, Tokyo\nelect Tokyo: Zoë’s <b> leads.\n";
const OTHER = "clocks: A, B\nA -> B: hello\n";
const TIMED = 'lab = "raft-election"\nat = "100ms"\nuntil = "300ms"\n';
const ENDLESS = 'lab = "raft-election"\n';
const MANIFEST = "netsplit-figures.json";

const fence = (text) => `\`\`\`netsplit\n${text}\`\`\`\n`;
const path = (name) => test.info().outputPath(name);
const read = (name) => readFileSync(path(name), "utf8");
const cli = (args, input) => spawnSync(process.execPath, [join(ROOT, "packages/netsplit/cli.mjs"), ...args.split(" ")], { cwd: path(""), input, encoding: "utf8" });
const pictures = () => readdirSync(path("out")).filter((name) => name !== MANIFEST).sort();
const namesOf = (...texts) => texts.map(pictureName).sort();

function write(name, content) {
  mkdirSync(dirname(path(name)), { recursive: true });
  writeFileSync(path(name), content);
}

test("a picture's name is the FNV-1a hash of its text, whatever a generator does to the white space", () => {
  expect(pictureName("foobar")).toBe("85944171f73967e8.netsplit.svg");
  const forms = [STORY.trimEnd(), `\n \n${STORY}\n`, STORY.replaceAll("\n", "\r\n"), STORY.replaceAll("\n", "\r"), STORY.replaceAll(" ", "\u00a0"), STORY.replace(/^/gm, "    "), STORY.replace(" ", "\t")];
  for (const form of forms) expect(pictureName(form), JSON.stringify(form)).toBe(pictureName(STORY));
  for (const edited of [STORY.replace("Oslo", "oslo"), STORY.replace("\n", " "), STORY.replace("Oslo", "Os lo")]) expect(pictureName(edited)).not.toBe(pictureName(STORY));
});

test("an animation has the same bytes as the Rust program's, also from a Windows file", () => {
  write("a.netsplit", STORY);
  write("windows.netsplit", `\ufeff${STORY.replaceAll("\n", "\r\n")}`);
  const drawn = ["a.netsplit", "windows.netsplit", "a.netsplit --theme dark", "a.netsplit --theme light --width 900"].map((args) => {
    const { stdout, stderr } = cli(`render ${args} --animate`);
    expect(stderr).toBe("");
    expect(stdout).toContain('class="netsplit-animation"');
    expect(stdout === execFileSync(process.env.NETSPLIT_CLI, `render ${args} --animate`.split(" "), { cwd: path(""), encoding: "utf8" }), args).toBe(true);
    return stdout;
  });
  expect(new Set(drawn).size).toBe(3);
});

test("check and render open an animation as its source", () => {
  for (const source of [STORY, TIMED]) {
    write("a.netsplit", source);
    expect(cli("render a.netsplit --animate -o a.netsplit.svg").status).toBe(0);
    const digest = (file) => JSON.parse(cli(`check ${file} --json`).stdout).digest;
    expect(digest("a.netsplit.svg")).toBe(digest("a.netsplit"));
    expect(cli("render - --animate", read("a.netsplit.svg")).stdout).toBe(withoutStamp(read("a.netsplit.svg")));
  }
});

test("the pictures and links of a post have no comments or notes, and a figure that is its own source keeps them", () => {
  test.slow();
  const { MARKER, SYSTEM, SYSTEM_PART, decoded, expectForReaders, packed } = marked;
  const fences = [
    [marked.SCENARIO, "raft:"],
    [marked.MERMAID, "participant A"],
    [`# Acme\nuntil = “200ms” # Acme\nsystem = '''\n${SYSTEM}'''\n`, SYSTEM_PART],
    [`run = "${marked.linkTo(marked.SYSTEM_RUN)}.before.${packed(SYSTEM)}"\nuntil = "200ms"\n`, SYSTEM_PART],
    [`tour = "#tour1.${packed(marked.TOUR)}"\nstep = 1\n`, SYSTEM_PART],
  ];
  write("post.md", fences.map(([text]) => fence(text)).join("\n"));
  for (const options of ["--into out", "--animate --base https://example.org/ -o animated.md", "--base https://example.org/ -o still.md"]) {
    expect(cli(`render post.md ${options}`).status, options).toBe(0);
  }

  for (const [index, [text, part]] of fences.entries()) {
    for (const file of [`out/${pictureName(text)}`, `animated-${index + 1}.netsplit.svg`]) expectForReaders(read(file), part, file);
    for (const file of ["animated.md", "still.md"]) expectForReaders(read(file).match(/^\[!.*/gm)[index], part, `link ${index + 1} of ${file}`);
    expect(decoded(read(`still-${index + 1}.svg`))).not.toContain(MARKER);

    const own = cli("render - --animate", text).stdout;
    expect(decoded(own).includes(MARKER), text).toBe(true);
    const digestOf = (svg) => JSON.parse(cli("check - --json", svg).stdout).digest;
    expect(digestOf(read(`out/${pictureName(text)}`)), text).toBe(digestOf(own));
  }
});

test("a drawing that contains a figure is not replaced", () => {
  write("a.netsplit", STORY);
  const poster = `<svg xmlns="http://www.w3.org/2000/svg">${cli("render a.netsplit --animate").stdout}</svg>`;
  write("poster.svg", poster);
  expect(cli("render a.netsplit --animate -o poster.svg")).toMatchObject({ status: 1, stderr: expect.stringContaining("is not an earlier output") });
  expect(read("poster.svg") === poster).toBe(true);
});

test("a damaged, a foreign and a newer SVG each get their own message", () => {
  const svg = cli("render - --animate", STORY).stdout;
  const files = [
    [svg.slice(0, svg.indexOf("</netsplit>") - 20), /damaged/],
    ['<svg xmlns="http://www.w3.org/2000/svg"/>', /--animate/],
    [svg.replace(/"format": ?\d+/, '"format":99'), /newer/],
  ];
  for (const [text, message] of files) {
    write("a.netsplit.svg", text);
    expect(cli("check a.netsplit.svg")).toMatchObject({ status: 1, stderr: expect.stringMatching(message) });
  }
});

test("a figure without an end is a still in Markdown, and an error on its own", () => {
  write("a.md", [STORY, ENDLESS].map(fence).join("\n"));
  expect(cli("render a.md --animate -o b.md")).toMatchObject({ status: 0, stderr: expect.stringContaining("a.md:6: warning: this figure is a still: it has no end") });
  expect(read("b.md").match(/b-\d[\w.]+/g)).toEqual(["b-1.netsplit.svg", "b-2.svg"]);
  expect(read("b-1.netsplit.svg")).toContain("<animate");
  expect(cli("render - --animate", ENDLESS)).toMatchObject({ status: 1, stdout: "", stderr: expect.stringContaining("cannot be animated: it has no end") });
});

test("a story past the limit is an error on its own, and skipped by --into", () => {
  const long = 'lab = "raft-election"\nuntil = "10s"\nspeed = 0.001\n';
  expect(cli("render - --animate", long)).toMatchObject({ status: 1, stdout: "", stderr: expect.stringContaining("more than 4 minutes") });
  write("a.md", [long, OTHER].map(fence).join("\n"));
  expect(cli("render a.md --into out")).toMatchObject({ status: 0, stderr: expect.stringMatching(/a\.md:1: skipped: .*more than 4 minutes/) });
  expect(pictures()).toEqual(namesOf(OTHER));
});

test("an animation's name implies --animate", () => {
  expect(cli("render - -o a.netsplit.svg", OTHER)).toMatchObject({ status: 0, stderr: "" });
  expect(read("a.netsplit.svg")).toBe(cli("render - --animate", OTHER).stdout);
});

test("--into draws each fence of a folder once, and says which it skipped", () => {
  write("docs/a.md", [STORY, ENDLESS, `${TIMED}guide = true\n`].map(fence).join("\n"));
  write("docs/deep/b.mdx", [TIMED, STORY].map(fence).join("\n"));
  write("docs/note.md", `!!! note\n\n${fence(OTHER).replace(/^(?=.)/gm, "    ")}`);
  for (const file of ["docs/node_modules/c.md", "docs/.cache/c.md", "docs/c.txt"]) write(file, fence("broken\n"));
  const { status, stdout, stderr } = cli("render docs --into out");
  expect([status, stdout]).toEqual([0, "out: 3 pictures from 3 files: 3 written, 0 unchanged, 0 removed; 2 fences skipped\n"]);
  expect(stderr).toMatch(/^docs.a.md:6: skipped: it has no end.*\ndocs.a.md:10: skipped: it has a guide.*\n$/);
  expect(pictures()).toEqual(namesOf(STORY, TIMED, OTHER));
  expect(read(`out/${pictureName(STORY)}`).replace(`,"picture_name":"${pictureName(STORY)}"`, "")).toBe(cli("render - --animate", STORY).stdout);
  expect(cli("render docs --into out").stdout).toContain("0 written, 3 unchanged");
});

test("--into removes the picture of an edited or deleted fence, but not those of other inputs", () => {
  write("docs/a.md", fence(STORY));
  write("docs/b.md", fence(OTHER));
  write("docs-old/c.md", fence(OTHER));
  write("out/logo.svg", "mine");
  cli("render docs-old --into out");
  cli("render docs --into out");
  write("docs/a.md", fence(TIMED));
  rmSync(path("docs/b.md"));
  expect(cli("render docs --into out").stdout).toContain("1 written, 0 unchanged, 1 removed");
  expect(pictures()).toEqual([...namesOf(TIMED, OTHER), "logo.svg"]);
});

test("--into never overwrites or removes a file that it did not write, or that was edited", () => {
  const picture = `out/${pictureName(OTHER)}`;
  write("a.md", [STORY, OTHER].map(fence).join("\n"));
  write("mine", "mine");
  mkdirSync(path("out"));
  for (const occupy of [() => write(picture, "mine"), () => symlinkSync(path("mine"), path(picture))]) {
    occupy();
    expect(cli("render a.md --into out")).toMatchObject({ status: 1, stderr: expect.stringContaining(pictureName(OTHER)) });
    expect([readdirSync(path("out")), read(picture)]).toEqual([[pictureName(OTHER)], "mine"]);
    rmSync(path(picture));
  }

  cli("render a.md --into out");
  write(picture, "edited");
  expect(cli("render a.md --into out --theme dark").status).toBe(1);
  write("a.md", "No figures.\n");
  expect(cli("render a.md --into out").status).toBe(0);
  expect([pictures(), read(picture)]).toEqual([[pictureName(OTHER)], "edited"]);

  write(`out/${MANIFEST}`, JSON.stringify({ pictures: { "../mine": { sha256: "", sources: ["../a.md"] } } }));
  expect(cli("render a.md --into out")).toMatchObject({ status: 1, stderr: expect.stringContaining("cannot be used") });
});

test("--into leaves out unpublished posts, and removes the picture of one that becomes a draft", () => {
  const secret = fence("raft: Acme, B, C\ncrash Acme\n");
  const posts = {
    "yaml.md": "---\n# A comment\ntitle: Outage\ndraft: true\n---\n",
    "toml.md": "+++\nDraft = true\n+++\n",
    "json.md": '{\n  "draft": true\n}\n',
    "jekyll.md": "---\r\npublished: false\r\n---\r\n",
    "future.mdx": "---\ndate: 2999-01-01\n---\n",
    "2999-01-01-future.md": "",
    "_drafts/plain.md": "",
    "damaged.md": "---\ntitle: a: [b\ndraft: true\n---\n",
  };
  for (const [name, start] of Object.entries(posts)) write(`docs/${name}`, `${start}\n${secret}`);
  write("docs/public.md", `---\ndraft: false\ndate: 2001-01-01\nparams:\n  draft: true\n---\n${fence(OTHER)}`);

  const { status, stdout } = cli("render docs docs/yaml.md --into out");
  expect([status, stdout]).toEqual([0, "out: 1 picture from 9 files: 1 written, 0 unchanged, 0 removed; 8 fences skipped\n"]);
  expect(pictures()).toEqual(namesOf(OTHER));

  write("docs/public.md", `---\ndraft: true\n---\n${fence(OTHER)}`);
  expect(cli("render docs --into out").stdout).toContain("1 removed");
});

test("--into leaves out the posts that their fields, their folders or their names hide", () => {
  const secret = fence("raft: Acme, B, C\ncrash Acme\n");
  const matter = (fields) => `---\n${fields}\n---\n`;
  const hidden = {
    "expired.md": matter("expiryDate: 2001-01-01"),
    "never.md": matter("build:\n  render: never"),
    "old-never.md": "+++\n[_build]\nrender = false\n+++\n",
    "headless/index.md": matter("headless: true"),
    "headless/part.md": "",
    "zola.md": "+++\nrender = false\n+++\n",
    "created.md": matter("date:\n  created: 2999-01-01"),
    "unlisted.md": matter("unlisted: true"),
    "eleventy.md": matter("permalink: false"),
    "pelican.md": "Title: A: B\nStatus: draft\n",
    "2999-01-01-post/index.md": "",
    "_partial.md": "",
    "cascade/deep/post.md": "",
    "targeted/post.md": "",
    "section/post.md": matter("draft: false"),
    "quarto/post.qmd": "",
    "material/post.md": "",
  };
  for (const [name, start] of Object.entries(hidden)) write(`docs/${name}`, `${start}\n${secret}`);
  write("docs/_index.md", matter("cascade:\n  - build: { render: never }\n    target: { path: /targeted/** }"));
  write("docs/cascade/_index.md", matter("cascade:\n  draft: true"));
  write("docs/section/_index.md", "+++\ndraft = true\n+++\n");
  write("docs/quarto/_metadata.yml", "draft: true\n");
  write("docs/material/.meta.yml", "draft: true\n");
  write("docs/cascade/public.md", `${matter("draft: false\nexpiryDate: 2999-01-01\ndate:\n  created: 2001-01-01")}${fence(OTHER)}`);

  const { status, stderr } = cli("render docs docs/cascade/deep/post.md --into out");
  expect(stderr.match(/(?<=^docs.)[^:]+(?=:\d+: skipped)/gm).map((name) => name.replaceAll("\\", "/")).sort()).toEqual(Object.keys(hidden).sort());
  expect([status, pictures()]).toEqual([0, namesOf(OTHER)]);

  write("docs/_partial.md", fence(STORY));
  expect(cli("render docs docs/_partial.md --into out").status).toBe(0);
  expect(pictures()).toEqual(namesOf(OTHER, STORY));
});

test("--into draws no fence in a part of a post that readers may not see", () => {
  const secret = fence("raft: Acme, B, C\ncrash Acme\n");
  const parts = [
    ["md", "{% comment %}", "{% endcomment %}"],
    ["md", "{%- comment -%}\n{% comment %}a{% endcomment %}", "{%- endcomment -%}"],
    ["md", "{% if false %}\n{% if a %}b{% endif %}", "{% endif %}"],
    ["md", "{#", "#}"],
    ["md", "{{< comment >}}", "{{< /comment >}}"],
    ["md", "<div>\n<!--", "-->\n</div>"],
    ["md", "Text <!--", "-->"],
    ["md", "%%", "%%"],
    ["md", "````{comment}", "````"],
    ["md", "{{ a | b: c }}\n\n{/*", "*/}"],
    ["md", "Slide\n\n---\nhide: true\n---", "\n---"],
    ["mdx", "<!--", "-->"],
    ["mdx", "<Box>{/*", "*/}</Box>"],
    ["qmd", "::: {.content-hidden}\n::: {.note}\n:::", ":::"],
  ];
  for (const [index, [ending, start, end]] of parts.entries()) {
    write(`docs/${index}.${ending}`, `# Title {#id}\n\nWrite \`<!--\` for a comment.\n\n${start}\n${secret}${end}\n\n${fence(OTHER)}`);
  }

  const { status, stdout } = cli("render docs --into out --json");
  const drawn = stdout.trim().split("\n").flatMap((line) => JSON.parse(line).picture ?? []);
  expect([status, drawn]).toEqual([0, parts.map(() => pictureName(OTHER))]);
  expect(pictures()).toEqual(namesOf(OTHER));
});

test("the published list names no file and no picture, also after it was written in format 1", () => {
  write("site/acme-outage/post.md", fence(STORY));
  write("site/gone.md", fence(OTHER));
  expect(cli("render . --into site/out").status).toBe(0);
  const entry = (text, source) => [pictureName(text), { sha256: sha256(read(`site/out/${pictureName(text)}`), "hex"), sources: [source] }];
  const current = read(`site/out/${MANIFEST}`);
  expect(current).not.toMatch(new RegExp(`acme|post|gone|\\.md|${pictureName(STORY).slice(0, 16)}`));

  write(`site/out/${MANIFEST}`, JSON.stringify({ pictures: Object.fromEntries([entry(STORY, "../acme-outage/post.md"), entry(OTHER, "../gone.md")]) }));
  expect(cli("render site/gone.md --into site/out").status).toBe(0);
  const withoutFingerprints = (text) => text.replace(/^ *"fingerprint".*\n/gm, "");
  expect(withoutFingerprints(read(`site/out/${MANIFEST}`))).toBe(withoutFingerprints(current));
  rmSync(path("site/gone.md"));
  expect(cli("render . --into site/out").stdout).toContain("0 written, 1 unchanged, 1 removed");
});

/**
 * Runs `render` from a copy of the package, and says whether it started the simulator. A test may edit the copy's scripts, and
 * the index.html of its page.
 */
function render(args) {
  if (!existsSync(path("package"))) {
    for (const name of ["package.json", "packages/netsplit", "packages/embed"]) cpSync(join(ROOT, name), path(`package/${name}`), { recursive: true });
    symlinkSync(join(ROOT, "node_modules"), path("package/node_modules"));
    write("package/dist/index.html", readFileSync(join(DIST, "index.html")));
    for (const name of readdirSync(DIST).filter((name) => /\.(js|wasm|toml)$/.test(name))) symlinkSync(join(DIST, name), path(`package/dist/${name}`));
    // The simulator replaces `fetch` when it starts.
    write("spy.cjs", 'process.on("exit", () => fetch === nodeFetch || require("node:fs").writeFileSync("simulated", "")); const nodeFetch = fetch;');
  }
  rmSync(path("simulated"), { force: true });
  const command = ["--require", "./spy.cjs", "package/packages/netsplit/cli.mjs", "render", ...args.split(" ")];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd: path(""), encoding: "utf8" });
  return { status, stdout, stderr, simulated: existsSync(path("simulated")) };
}

test("--into reuses intact pictures without the simulator, wherever their fences move", () => {
  write("docs/a.md", fence(OTHER));
  write("docs/b.md", `<div>\n${fence(TIMED)}</div>\n`);
  expect(render("docs --into out")).toMatchObject({ status: 0, simulated: true });
  const manifest = read(`out/${MANIFEST}`);
  const reused = { status: 0, stdout: expect.stringContaining("0 written, 2 unchanged, 0 removed"), stderr: "", simulated: false };
  expect(render("docs --into out")).toEqual(reused);
  expect(read(`out/${MANIFEST}`)).toBe(manifest);

  // A run keeps the fingerprints of the files that it does not read.
  expect(render("docs/a.md --into out").simulated).toBe(false);
  write("docs/a.md", "No figures.\n");
  write("docs/c.md", `# Moved\n\n${fence(OTHER)}`.replaceAll("\n", "\r\n"));
  write(`out/${pictureName(OTHER)}`, read(`out/${pictureName(OTHER)}`).replaceAll("\n", "\r\n"));
  expect(render("docs --into out")).toEqual(reused);

  write("docs/c.md", `\`\`\`netsplit\n${OTHER}`);
  expect(render("docs --into out")).toMatchObject({ status: 1, stderr: expect.stringContaining("never closed") });
});

test("--into redraws a picture after a change to anything that decides its bytes", () => {
  const picture = `out/${pictureName(OTHER)}`;
  write("a.md", fence(OTHER));
  render("a.md --into out");
  const changes = {
    "white space, which keeps the picture's name": () => write("a.md", fence(OTHER.replace(": hello", ":  hello"))),
    "another build of the page": () => appendFileSync(path("package/dist/index.html"), "\n"),
    "another parser": () => appendFileSync(path("package/packages/embed/fence/parse.js"), "\n"),
    "a missing picture": () => rmSync(path(picture)),
    "a manifest without fingerprints": () => write(`out/${MANIFEST}`, read(`out/${MANIFEST}`).replace(/"fingerprint".*/, "")),
  };
  for (const [name, change] of Object.entries(changes)) {
    change();
    expect(render("a.md --into out"), name).toMatchObject({ status: 0, simulated: true });
    expect(render("a.md --into out").simulated, name).toBe(false);
  }
  for (const options of ["--theme dark", "--theme dark --width 500"]) expect(render(`a.md --into out ${options}`).stdout).toContain("1 written");

  const intact = read(picture);
  write(picture, intact.slice(0, -10));
  expect(render("a.md --into out --theme dark --width 500").status).toBe(1);
  expect(render("a.md --into out --theme dark --width 500 --force").stdout).toContain("1 written");
  expect(read(picture)).toBe(intact);
});

test("a second run of --into has the same warnings and the same JSON as the first", () => {
  write("a.md", [OTHER, "raft: A, B, C\ncrash A\ncrash A\n", ENDLESS].map(fence).join("\n"));
  const first = render("a.md --into out --json");
  expect(first.stderr).toMatch(/warning: [^]*skipped: /);
  expect(render("a.md --into out")).toMatchObject({ status: first.status, stderr: first.stderr });
  expect(render("a.md --into out --json")).toEqual(first);
});

test("--into writes nothing after an error in any file", () => {
  write("docs/a.md", fence(STORY));
  write("docs/b.md", fence(`${STORY}crash Madrid\n`));
  expect(cli("render docs --into out")).toMatchObject({ status: 1, stderr: expect.stringMatching(/b\.md:4: .*Madrid[^]*nothing was written/) });
  expect(cli("render docs/a.md missing --into out")).toMatchObject({ status: 1, stderr: expect.stringContaining("missing:1: there is no such file") });
  expect(existsSync(path("out"))).toBe(false);
});

test("options that do not fit together are refused", () => {
  write("a.netsplit", STORY);
  const mistakes = [
    ["a.netsplit --width 80", "--width needs a number of pixels"],
    ["a.netsplit --animate --step 1", "--step is for a still"],
    ["a.netsplit --step 1 -o a.netsplit.svg", "--step draws a still"],
    ["a.netsplit -o a.svg --force=no", "--force takes no value"],
    ["a.netsplit --theme auto", "--theme auto needs --animate"],
    ["a.netsplit --animate --width 80", "--width needs a number of pixels"],
    ["a.netsplit --into out -o b.svg", "--into cannot be combined with --output"],
    ["a.netsplit --into a.netsplit", "is not a folder"],
    ["a.netsplit --into", "--into needs a folder"],
    ["--into out", "--into needs files or folders"],
  ];
  for (const [args, message] of mistakes) expect(cli(`render ${args}`), args).toMatchObject({ status: 2, stderr: expect.stringContaining(message) });
});

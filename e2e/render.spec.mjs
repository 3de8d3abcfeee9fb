// `npx netsplit render` and `check`, on the page in dist/.
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, linkSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { decodeLog, decodeText } from "../packages/embed/still/decode.js";
import { ROOT } from "../packages/netsplit/contents.mjs";
import { findFences, replaceFences } from "../packages/netsplit/markdown.mjs";
import { expect, open, test } from "./fixtures.mjs";
import { native } from "./native.mjs";

const STORY = "raft: Oslo, Paris, Tokyo\nelect Tokyo: Tokyo leads.\nisolate Tokyo\nwait for new leader: Zoë’s [x] <b> & more.\n";
const TOML = 'lab = "raft-election"\nnames = { n3 = "Rome" }\ndo = [{ at = "600ms", do = "crash", node = "Rome" }]\nuntil = "1s"\n';
const fence = (text) => `\`\`\`netsplit\n${text}\`\`\`\n`;
const path = (name) => test.info().outputPath(name);
const write = (name, content) => writeFileSync(path(name), content);
const cli = (args, input) => spawnSync(process.execPath, [join(ROOT, "packages/netsplit/cli.mjs"), ...args.split(" ")], { cwd: path(""), input, encoding: "utf8" });
const records = ({ stdout }) => stdout.trim().split("\n").map((line) => JSON.parse(line));

test("a scenario has one digest in the page, in Node and natively, and one picture", async ({ page }) => {
  write("a.netsplit", STORY);
  const [{ digest, time_us }] = records(cli("check a.netsplit --json"));
  expect(digest).toMatch(/^[0-9a-f]{16}$/);
  expect(native("run", path("a.netsplit"))).toMatchObject({ digest, state: { time_us } });
  await open(page, "?lab=raft-election&paused=1");
  const inPage = await page.evaluate(async (text) => {
    await netsplit.loadTour(text, 2);
    netsplit.seek(netsplit.getTour().steps[2].end_us);
    return netsplit.getState().digest;
  }, STORY);
  expect(inPage).toBe(digest);
  for (const [args, caption] of [["render -", "Zoë’s [x] &lt;b&gt; &amp; more."], ["render - --step 1 --theme dark", "Tokyo leads."]]) {
    const { stdout } = cli(args, STORY);
    expect(stdout).toContain(`>${caption}</text>`);
    expect(stdout).toBe(execFileSync(process.env.NETSPLIT_CLI, args.split(" "), { input: STORY, encoding: "utf8" }));
  }
});

test("each picture of a Markdown copy links to its run", async ({ page, baseURL }) => {
  const system = `system = '''\n${readFileSync(join(ROOT, "docs/examples/shop.toml"), "utf8")}'''\n`;
  write("a.md", ["raft: A, B, C\ncrash B: A [b].\n", TOML, 'tour = "cut-the-leader-off"\nstep = 1\n', system, 'lab = "own-node"\n'].map(fence).join("\n"));
  const figures = records(cli(`render a.md --base ${baseURL} --json`));
  const links = [...readFileSync(path("a.rendered.md"), "utf8").matchAll(/^\[!\[(.+)\]\((\S+)\)\]\((\S+)\)$/gm)];
  expect(links).toHaveLength(5);
  expect(links[0][1]).toContain("A \\[b\\].");
  for (const [index, [, , picture, address]] of links.entries()) {
    expect(existsSync(path(picture))).toBe(true);
    await page.goto(address);
    await page.evaluate(() => netsplit.ready.then(() => {}));
    const { time_us, digest } = figures[index];
    await expect.poll(() => page.evaluate((time_us) => (netsplit.seek(time_us), netsplit.getState().digest), time_us), address).toBe(digest);
  }
});

test("the links of a Markdown copy have no comments and no speaker notes", () => {
  const tour = 'format = 7\nid = "a"\ntitle = "A"\nsummary = "A."\nlab = "raft-election"\n[[step]]\nwords = "One."\n';
  const linked = `tour = "#tour1.${deflateRawSync(`${tour}notes = "Ask Acme."\n`).toString("base64url")}"\nstep = 1\n`;
  write("a.md", ["raft: A, B, C\n# For Acme\ncrash B # Acme\n", linked].map(fence).join("\n"));
  cli("render a.md --base https://example.org/");
  const links = [...readFileSync(path("a.rendered.md"), "utf8").matchAll(/#tour1\.([\w-]+)/g)];
  expect(links.map(([, packed]) => String(inflateRawSync(Buffer.from(packed, "base64url"))).trim())).toEqual(["raft: A, B, C\n\ncrash B", tour.trim()]);
});

test("only real fences are replaced, within their containers", () => {
  const quoted = `\`\`\`\`md\n${fence("a\n")}\`\`\`\`\n<!--\n${fence("a\n")}-->\n`;
  for (const [text, expected] of [
    [quoted, quoted],
    ["Before\r\n~~~ netsplit title\r\na\r\n~~~\r\n---", "Before\r\n\r\n[a]\r\n\r\n---"],
    ["> 1. ```netsplit\n>    a\n>    ```\n>    After\n", "> 1. [a]\n>\n>    After\n"],
    ["```netsplit\ra\r```", "[a]"],
  ]) {
    const { fences, ignored } = findFences(text);
    expect(ignored).toEqual([]);
    expect(replaceFences(text, fences.map((fence) => ({ fence, paragraph: `[${fence.text.trim()}]` })))).toBe(expected);
  }
  expect(findFences(`<details>\n${fence("a\n")}</details>`).ignored).toEqual([1]);
});

test("check runs the fences in MyST's directives, and names each block that it skips", () => {
  const broken = "raft: Oslo, Paris, Tokyo\ncrash Madrid\n";
  const blocks = [
    `\`\`\`\`{note}\n${fence(broken)}\`\`\`\`\n`,
    `\`\`\`{code-block} netsplit\n:caption: Outage\n${broken}\`\`\`\n`,
    `\`\`\`\`{code-block} markdown\n${fence(broken)}\`\`\`\`\n`,
    `\`\`\`\`{my-box}\n${fence(broken)}\`\`\`\`\n`,
    `<pre><code class="language-netsplit">${broken}</code></pre>\n`,
    "```{eval-rst}\n.. code-block:: netsplit\n```\n",
    `{{< highlight netsplit >}}\n${broken}{{< /highlight >}}\n`,
  ];
  write("a.md", blocks.join("\n"));
  const { status, stderr, stdout } = cli("check a.md");
  const reported = [...stderr.matchAll(/^a\.md:(\d+): .*?(Madrid|skipped)/gm)].map(([, line, word]) => `${line} ${word}`);
  expect(reported).toEqual(["4 Madrid", "11 Madrid", "22 skipped", "28 skipped", "33 skipped", "36 skipped"]);
  expect([status, stdout]).toEqual([1, "1 file: 0 valid figures, 2 errors, 4 skipped\n"]);
});

test("a block that cannot be checked fails the check, unless the author accepts it", () => {
  write("a.md", `${fence(STORY)}\n<details>\n${fence(STORY)}</details>\n`);
  expect(cli("check a.md")).toMatchObject({ status: 1, stderr: expect.stringMatching(/a\.md:9: skipped[^]*--allow-skipped/) });
  expect(cli("check a.md --allow-skipped")).toMatchObject({ status: 0, stdout: "1 file: 1 valid figure, 0 errors, 1 skipped\n" });
});

test("check runs the fences in MkDocs's tabs and admonitions, and render replaces them in place", () => {
  const indent = (text) => text.replace(/^(?=.)/gm, "    ");
  const page = (story) =>
    [
      `=== "Three servers"\n\n${indent(fence(story))}`,
      `!!! note "Right below"\n${indent(fence(story))}`,
      `Text\n???+ tip\n\n${indent(`===! "Nested"\n\n${indent(fence(story))}`)}`,
      `- Item\n\n${indent(`!!! warning\n\n${indent(fence(story))}`)}`,
      `!!! note\n\n${indent(`\`\`\`\`md\n${fence(story)}\`\`\`\`\n`)}`,
    ].join("\n");
  write("wrong.md", page("raft: A, B, C\ncrash Z\n"));
  const { status, stderr, stdout } = cli("check wrong.md");
  expect([status, stdout, stderr.match(/^\S+/gm)]).toEqual([1, "1 file: 0 valid figures, 4 errors\n", ["wrong.md:5:", "wrong.md:11:", "wrong.md:21:", "wrong.md:30:"]]);

  write("a.md", page("raft: A, B, C\n"));
  expect(cli("render a.md -o b.md").status).toBe(0);
  expect(readFileSync(path("b.md"), "utf8").match(/^ *(?=!\[)/gm).map(({ length }) => length)).toEqual([4, 4, 8, 8]);
});

test("in MDX, an indented fence is checked, and one in a comment is not", () => {
  const broken = fence("raft: A, B, C\ncrash Z\n");
  const tabs = `<Tabs>\n  <TabItem label="Crash">\n\n${broken.replace(/^(?=.)/gm, "    ")}\n  </TabItem>\n</Tabs>\n`;
  const text = `---\ntitle: "{"\n---\nimport Tabs from "@theme/Tabs";\n\n## Title {#id}\n\n${tabs}\n{/*\n${broken}\n*/}\n\nIf a <3 {b\n\n${fence(STORY)}`;
  for (const lineEnd of ["\n", "\r\n"]) {
    write("a.mdx", text.replaceAll("\n", lineEnd));
    const { status, stderr, stdout } = cli("check a.mdx");
    expect([status, stdout, stderr.match(/^\S+/gm)]).toEqual([1, "1 file: 1 valid figure, 1 error\n", ["a.mdx:13:"]]);
  }

  write("open.mdx", `Text\n\n{/*\n${broken}`);
  expect(cli("check open.mdx")).toMatchObject({ status: 1, stderr: expect.stringMatching(/^open\.mdx:8: .*closing brace/) });
});

const BROKEN = fence("raft: A, B, C\ncrash Z\n");
/** The lines that `check` reports for a file. */
const reportedLines = (name, text) => {
  write(name, text);
  return [...cli(`check ${name}`).stderr.matchAll(/^\S+?:(\d+): (skipped)?/gm)].map(([, line, skipped]) => (skipped ? `${line} skipped` : Number(line)));
};

test("an MDX expression ends where its JavaScript does", () => {
  for (const [text, lines] of [
    [`{/* fix { here */}\n\n${BROKEN}\n{/* and } here */}\n`, [5]],
    [`{/* fix { here */}\n\n${BROKEN}`, [5]],
    [`{"{" && <b>x</b>}\n\n${BROKEN}`, [5]],
    [`{/* }\n${BROKEN}*/}\n`, []],
    [`<Box>{/*\n${BROKEN}*/}</Box>\n`, []],
    [`export const tabs = [\n  { a: 1, b: 2 },\n];\n\n<Tabs values={[\n  { a: 1, b: 2 },\n]}>\n${BROKEN}</Tabs>\n`, [10]],
    [`$$\n{x \\over y}\n$$\n\n${BROKEN}`, [7]],
    [`<!--\n{ not JavaScript\n\n${BROKEN}-->\n${BROKEN}`, [11]],
  ]) {
    expect.soft(reportedLines("a.mdx", text), text).toEqual(lines);
  }
});

test("the fences in Docusaurus's mdx-code-block are checked", () => {
  for (const marker of ["````", "```"]) {
    const text = `${marker}mdx-code-block\n<Tabs>\n${BROKEN}</Tabs>\n${marker}\n\n${BROKEN}`;
    for (const name of ["a.md", "a.mdx"]) expect.soft(reportedLines(name, text), text).toEqual([5, 12]);
  }
});

test("a .md file is read as MDX only if it has MDX's syntax", () => {
  const indented = BROKEN.replace(/^(?=.)/gm, "    ");
  for (const [text, lines] of [
    [`<Tabs>\n  <TabItem>\n\n${indented}\n  </TabItem>\n</Tabs>\n`, [6]],
    [`import A from "./a";\n\n${indented}`, [5]],
    [`{/*\n${BROKEN}*/}\n`, []],
    [`\`\`\`jsx\n<Tabs>\n\`\`\`\n\n${indented}`, ["5 skipped"]],
    [`<Badge />\n\n{% raw %}\n\n${BROKEN}`, [7]],
  ]) {
    expect.soft(reportedLines("a.md", text), text).toEqual(lines);
  }
});

test("a block that may be a figure is never passed over in silence", () => {
  for (const [name, text, lines] of [
    ["a.md", `<div>\n- ${BROKEN}</div>\n`, ["2 skipped"]],
    ["a.md", `---\nNote: a rule, and no front matter\n\n${BROKEN}\n---\n`, ["4 skipped"]],
    ["a.md", `{ not JavaScript }\n\n\`\`\`\`mdx-code-block\n${BROKEN}\`\`\`\`\n`, ["4 skipped"]],
    ["a.mdx", '<CodeBlock language="netsplit">raft</CodeBlock>\n', ["1 skipped"]],
    ["a.mdx", '{true &&\n<pre><code className="language-netsplit">raft</code></pre>}\n', ["2 skipped"]],
  ]) {
    expect.soft(reportedLines(name, text), text).toEqual(lines);
  }
});

const WITH_BUTTONS = fence(`${TOML}id = "cut"\n[try."Z\u00fcrich"]\ndo = [{ do = "heal-all" }]\n`);

test("a button that leads nowhere is an error, with the names that exist", () => {
  const prose = [
    "[a](#netsplit:cut:replay) [b](#netsplit:cut:Zu\u0308rich) [c](#netsplit:cut:Z%C3%BCrich)",
    "[d](#netsplit:cut:Tokyo)",
    '<button data-netsplit="cat:play">e</button>',
    '<a href="#netsplit:cut">f</a>',
    "`[g](#netsplit:code:play)` <!-- [h](#netsplit:comment:play) -->",
    "",
    "[i]: #netsplit:cut:100%",
    "",
    "```md\n[j](#netsplit:code:play)\n```",
  ];
  write("a.md", `${prose.join("\r\n")}\n${WITH_BUTTONS}`);
  const { status, stdout, stderr } = cli("check a.md");
  expect(stderr.trim().split("\n")).toEqual([
    'a.md:2: button cut:Tokyo: unknown action "Tokyo"; expected one of Z\u00fcrich, play, pause, replay',
    'a.md:3: button cat:play: no figure has the id "cat"; expected one of cut',
    "a.md:4: button cut: name a figure and an action, as in #netsplit:split:heal",
    'a.md:7: button cut:100%: unknown action "100%"; expected one of Z\u00fcrich, play, pause, replay',
  ]);
  expect([status, stdout]).toEqual([1, "1 file: 1 valid figure, 4 errors\n"]);
  expect(reportedLines("b.md", `[a](#netsplit:cut:play)\n${WITH_BUTTONS}${WITH_BUTTONS}`)).toEqual([1]);
});

test("a button may name an element or an image, and is skipped if its figure may be in another file", () => {
  write("a.netsplit", WITH_BUTTONS.replace(/^```.*\n/gm, ""));
  expect(cli("render a.netsplit -o a.netsplit.svg").status).toBe(0);
  for (const [figure, lines] of [
    ['<netsplit-lab id="cut" lab="paxos"></netsplit-lab>', []],
    ["![A cut](a.netsplit.svg)", [2]],
    ['<img id="other" src="a.netsplit.svg">', [1, 2]],
    ['<img id="cut" src="/site/a.netsplit.svg">', []],
    ["![A cut](/site/a.netsplit.svg)", ["1 skipped", "2 skipped"]],
    ["{% include figure.md %}", ["1 skipped", "2 skipped"]],
  ]) {
    expect.soft(reportedLines("a.md", `[a](#netsplit:cut:play)\n[b](#netsplit:cut:Tokyo)\n\n${figure}\n`), figure).toEqual(lines);
  }
});

test("a copy keeps the encoding, the byte order mark and the line ends", () => {
  const text = `\ufeffZoë  \n\n${fence(STORY)}\n\tend`.replaceAll("\n", "\r\n");
  for (const encoding of ["utf8", "utf16le"]) {
    write("a.md", Buffer.from(text, encoding));
    expect(cli("render a.md -o b.md").status).toBe(0);
    expect(readFileSync(path("b.md"), encoding)).toMatch(/^\ufeffZoë {2}\r\n\r\n!\[Zoë’s .*\]\(\.\/b-1\.svg\)\r\n\r\n\tend\r\n\r\n\[\/\/\]: # \(netsplit render \w{8}\)\r\n$/);
  }
});

test("a file is decoded or refused at its line, as in the Rust program", () => {
  for (const { name, hex, text, line, log = text } of JSON.parse(readFileSync(join(ROOT, "fixtures/inputs/encodings.json"), "utf8"))) {
    for (const [decode, expected] of [[decodeText, text], [decodeLog, log]]) {
      const read = () => decode(Buffer.from(hex, "hex")).replace(/\r\n?/g, "\n");
      if (expected === undefined) expect(read, name).toThrow(`is not valid text at line ${line}; save it as UTF-8`);
      else expect(read(), name).toBe(expected);
    }
  }
});

test("check reports every error with its file and line", () => {
  write("a.md", `# Title\n${fence("raft: Oslo, Paris, Tokyo\ncrash Tokio\nisolat Oslo\n")}${fence(TOML.replace('node = "Rome"', 'node = "Roma"'))}`);
  write("b.md", `${fence(`${TOML}[try.x]\ndo = [{ do = "crash", node = "n99" }]\n`)}${fence(STORY)}~~~netsplit\nraft\n`);
  write("c.md", Buffer.from("\nZoë", "latin1"));
  const { status, stderr, stdout } = cli("check a.md missing.md b.md c.md");
  expect(stderr.match(/^\S+/gm)).toEqual(["a.md:4:", "a.md:5:", "a.md:10:", "missing.md:1:", "b.md:7:", "b.md:15:", "c.md:2:"]);
  expect([status, stdout]).toEqual([1, "4 files: 1 valid figure, 7 errors\n"]);
  expect(cli("render b.md").status).toBe(1);
  expect(existsSync(path("b.rendered.md"))).toBe(false);
});

test("check and list print the same as the Rust program, and exit with the same code", () => {
  write("good.netsplit", STORY);
  write("false.netsplit", "raft: A, B, C\nelect A\ncrash A\nexpect new leader\n");
  write("typo.netsplit", "hash-ring: A, B\ncrahs A\n");
  write("empty.netsplit", "");
  write("latin.netsplit", Buffer.from("raft\nsay: Zoë", "latin1"));
  const files = "good.netsplit false.netsplit typo.netsplit empty.netsplit latin.netsplit missing.netsplit .";
  for (const args of ["check good.netsplit", `check ${files}`, `check ${files} --json --strict`, "list", "list --json", "list raft", "list clocks", "list hash-ring", "list paxso"]) {
    const { status, stdout, stderr } = spawnSync(resolve(process.env.NETSPLIT_CLI), args.split(" "), { cwd: path(""), encoding: "utf8" });
    expect.soft(cli(args), args).toMatchObject({ status, stdout, stderr });
  }
});

test("a false claim fails check and render, and a warning fails only with --strict", () => {
  write("false.md", `# Title\n${fence("raft: Oslo, Paris, Tokyo\nelect Tokyo\nexpect Oslo is leader\n")}`);
  write("repeats.netsplit", "raft: A, B, C\nelect A\ncrash A\ncrash A\nsay: Done\n");
  write("good.netsplit", STORY);
  for (const [args, status, stderr, stdout] of [
    ["check false.md", 1, /^false\.md:5: (?!warning)/, "0 valid figures, 1 error\n"],
    ["check false.md --strict", 2, /^false\.md:5: /, "1 error\n"],
    ["render false.md", 1, /^false\.md:5: (?!warning)/, ""],
    ["render false.md --animate", 1, /^false\.md:5: (?!warning)/, ""],
    ["render false.md --into out", 1, /^false\.md:5: (?!warning)/, ""],
    ["check repeats.netsplit", 0, /^repeats\.netsplit:4: warning: /, "1 valid figure, 0 errors, 1 warning\n"],
    ["check repeats.netsplit --strict", 2, /^repeats\.netsplit:4: warning: /, "1 warning\n"],
    ["check good.netsplit --strict", 0, /^$/, "0 errors\n"],
  ]) {
    expect.soft(cli(args), args).toMatchObject({ status, stderr: expect.stringMatching(stderr), stdout: expect.stringContaining(stdout) });
  }
  expect(records(cli("check false.md --json"))).toMatchObject([{ errors: [{ line: 5 }], failures: [{ line: 5 }], warnings: [] }]);
  expect(cli("render -", "raft: A, B, C\nelect A\ncrash A\ncrash B\nwait for new leader: All is well.\n")).toMatchObject({ status: 1, stdout: "" });
  expect(readdirSync(path("")).sort()).toEqual(["false.md", "good.netsplit", "repeats.netsplit"]);
});

test("render spares the input and foreign pictures, and refuses what is past a limit", () => {
  write("a.md", fence(STORY));
  linkSync(path("a.md"), path("same.md"));
  write("mine-1.svg", "<svg/>");
  write("large.md", "a".repeat(5_000_000));
  for (const [args, message, input] of [
    ["render a.md -o same.md", "is the input"],
    ["render a.md -o mine.md", "mine-1.svg is not an earlier output"],
    ["render large.md", "larger than 4 MiB"],
    ["render - --step 9", "from 1 to 3", STORY],
    ["check -", "the limit is 200", fence(STORY).repeat(201)],
  ]) {
    const { status, stderr } = cli(args, input);
    expect(stderr).toContain(message);
    expect(status).not.toBe(0);
  }
  expect(readFileSync(path("a.md"), "utf8")).toBe(fence(STORY));
});

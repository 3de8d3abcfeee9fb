// The Embed dialog's Markdown output: a `netsplit` fence, and the setup for each site generator.
import { formatTime } from "../../../packages/embed/fence/time.js";
import { inline, pairs } from "../kit/toml.js";

/** @typedef {import("./hosts.js").Block} Block */
/** @typedef {{ name: string, rest?: boolean, setup: (script: string) => Block }} FenceHost `setup` gets the script's URL in quotes. */

/** A run with more commands is written as a link. */
const COMMANDS_MAX = 12;

/** @type {FenceHost["setup"]} */
const sphinxSetup = (script) => ({
  place: "Once: add to conf.py",
  text: [
    "def setup(app):",
    "    from pygments.lexers import TextLexer",
    '    app.add_lexer("netsplit", TextLexer)',
    `    app.add_js_file(None, src=${script}, defer="defer")`,
  ].join("\n"),
});

/** @type {Record<string, FenceHost>} */
export const FENCE_HOSTS = {
  markdown: { name: "Markdown fence", setup: (script) => ({ place: "Once: add to your page template", text: `<script src=${script} defer></script>` }) },
  mkdocs: {
    name: "MkDocs fence",
    setup: (script) => ({
      place: "Once: add to mkdocs.yml",
      text: [
        `extra_javascript: [${script}]`,
        "markdown_extensions:",
        "  - pymdownx.superfences:",
        "      custom_fences:",
        "        - { name: netsplit, class: netsplit }",
      ].join("\n"),
    }),
  },
  docusaurus: {
    name: "Docusaurus fence",
    setup: (script) => ({ place: "Once: add to docusaurus.config.js", text: `scripts: [{ src: ${script}, defer: true }],` }),
  },
  mdbookFence: { name: "mdBook fence", setup: (script) => ({ place: "Once: add to theme/head.hbs", text: `<script src=${script} defer></script>` }) },
  myst: { name: "Sphinx fence", setup: sphinxSetup },
  rest: { name: "Sphinx reST", rest: true, setup: sphinxSetup },
};

/** @type {(table?: object) => object | undefined} */
const unlessEmpty = (table) => (table && Object.keys(table).length > 0 ? table : undefined);

/** @type {(subject: import("./hosts.js").Subject, loops: boolean) => Record<string, any>} */
function subjectFields({ lab, query, set, attribute, hash, run }, loops) {
  if (run && !run.script && !run.system && !unlessEmpty(run.layout) && (run.commands ?? []).length <= COMMANDS_MAX) {
    // Without a variant, a lab opens with settings of its own.
    const { variant, seed, commands, end } = run;
    return { lab, variant, seed, set: unlessEmpty(run.set), commands, at: !loops && formatTime(end.time_us) };
  }
  return { lab, ...query, set: unlessEmpty(set), ...(attribute && { [attribute]: hash }) };
}

/** @type {(subject: import("./hosts.js").Subject, choices: import("./hosts.js").Choices) => string} */
export function fenceText(subject, { format, controls, theme, figure: { names, caption, loop, guide, paused, button } }) {
  const { commands = [], ...own } = subjectFields(subject, Boolean(loop));
  const fields = { ...own, id: button?.id, names: unlessEmpty(names), loop, paused, guide, caption, controls, theme, loading: format === "click" && format };
  const lines = pairs(Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== false && value !== "")));
  if (commands.length > 0) lines.push("do = [", ...commands.map(({ at_us, ...command }) => `  ${inline({ at: formatTime(at_us), ...command })},`), "]");
  if (button?.command) lines.push(`[try.${button.action}]`, `do = ${inline([button.command])}`);
  return lines.join("\n");
}

/** @type {(host: FenceHost, text: string, choices: import("./hosts.js").Choices) => { setup: Block, paste: Block }} */
export function fenceSnippet({ rest, setup }, text, { app, figure: { button } }) {
  const parts = [rest ? `.. code-block:: netsplit\n\n${text.replace(/^/gm, "   ")}` : `\`\`\`netsplit\n${text}\n\`\`\``];
  if (button) {
    const label = button.label.replace(/[\\`*_[\]<>{}&]/g, (sign) => (!rest && "<&".includes(sign) ? `&#${sign.charCodeAt(0)};` : `\\${sign}`));
    const target = `#netsplit:${button.id}:${button.action}`;
    parts.push(rest ? `\`${label} <${target}>\`__` : `[${label}](${target})`);
  }
  return { setup: setup(JSON.stringify(`${app}fence.js`)), paste: { place: "Paste into a page", text: parts.join("\n\n") } };
}

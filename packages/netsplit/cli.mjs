#!/usr/bin/env node
// The `npx netsplit` command: serves the built page, or copies it into a site.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { DIST, VERSION } from "./contents.mjs";
import { copyPage } from "./copy.mjs";
import { DEFAULT_PORT, servePage } from "./serve.mjs";

const HELP = `Distributed algorithms on a deterministic simulator, in your browser.

Usage:
  npx netsplit [serve] [--port N]  Serve the page on this machine only (127.0.0.1)
  npx netsplit copy DIR            Copy the page into a folder of your site, or update it there

Options:
  -p, --port N   Default: ${DEFAULT_PORT}, or the next free port. 0 picks any free port
  -h, --help     Print this help
  -V, --version  Print the version

Examples:
  npx netsplit --port 3000
  npx netsplit copy public/netsplit

\`copy\` never overwrites or removes a file that you added or edited.
Commands such as \`run\`, \`explore\` and \`open\` belong to the Rust program of the same name (crate netsplit-cli).`;

const OPTIONS = /** @type {const} */ ({
  port: { type: "string", short: "p" },
  help: { type: "boolean", short: "h" },
  version: { type: "boolean", short: "V" },
});

/** A mistake in the arguments, for which the exit code is 2. */
class UsageError extends Error {}

/** @param {unknown} value */
function parsePort(value) {
  if (value === undefined) return undefined;
  if (typeof value !== "string") throw new UsageError("--port needs a number");
  if (!/^\d+$/.test(value) || Number(value) > 65535) throw new UsageError(`--port: \`${value}\` is not a port (0 to 65535)`);
  return Number(value);
}

function requirePage() {
  if (existsSync(join(DIST, "index.html"))) return;
  throw new Error(
    `the page is missing from ${DIST}\n` +
      "An install from git builds it in the `prepare` script: allow that script, and install again without --ignore-scripts.\n" +
      "In a checkout, run `cargo xtask build`.",
  );
}

/**
 * @param {string[]} operands
 * @param {number | undefined} port
 */
async function serve(operands, port) {
  if (operands.length > 0) throw new UsageError(`\`serve\` takes no argument, and got \`${operands[0]}\``);
  requirePage();
  console.log(`netsplit is at ${await servePage(port)}  (Ctrl-C ends)`);
}

/**
 * @param {string[]} operands
 * @param {number | undefined} port
 */
function copy(operands, port) {
  const [folder] = operands;
  if (!folder || operands.length > 1) throw new UsageError("`copy` needs one folder, as in `npx netsplit copy public/netsplit`");
  if (port !== undefined) throw new UsageError("`copy` has no option --port");
  requirePage();
  const { written, unchanged, removed } = copyPage(folder);
  console.log(`netsplit ${VERSION} is in ${folder}: ${written} files written, ${unchanged} unchanged, ${removed} removed`);
}

/** @param {string[]} args */
async function main(args) {
  // Not strict, so that a command of the Rust program is reported before its flags are.
  const { values, positionals, tokens } = parseArgs({ args, options: OPTIONS, strict: false, tokens: true });
  const [command = "serve", ...operands] = positionals;
  const unknown = tokens.filter((token) => token.kind === "option").find((token) => !Object.hasOwn(OPTIONS, token.name));
  // The value of an unknown option is not a command.
  if (!["serve", "copy", "help"].includes(command) && unknown?.index !== 0) {
    throw new UsageError(
      `there is no command \`${command}\`: the npm package has \`serve\` and \`copy\`\n` +
        "Commands such as `run`, `explore` and `open` belong to the Rust program of the same name.\n" +
        "Install it from a checkout with `cargo install --locked --path crates/cli`, and run it without `npx`.",
    );
  }
  if (unknown) throw new UsageError(`there is no option \`${unknown.rawName}\``);
  if (values.help || command === "help") console.log(HELP);
  else if (values.version) console.log(`netsplit ${VERSION}`);
  else if (command === "copy") copy(operands, parsePort(values.port));
  else await serve(operands, parsePort(values.port));
}

main(process.argv.slice(2)).catch((error) => {
  console.error(`netsplit: ${error.message}`);
  if (error instanceof UsageError) console.error("See `npx netsplit --help`.");
  process.exitCode = error instanceof UsageError ? 2 : 1;
});

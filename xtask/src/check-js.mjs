// Runs ESLint on JavaScript, and `tsc --checkJs` on JavaScript other than tests. Both leave out xtask/unchecked-js.txt.
import { spawnSync } from "node:child_process";
import { UNCHECKED, checkedFiles } from "./js-files.mjs";

const TSC_OPTIONS = [
  ...["--allowJs", "--checkJs", "--noEmit", "--skipLibCheck", "--pretty", "false"],
  // Types are inferred. JSDoc annotations are checked where they exist, and not required.
  ...["--strict", "--noImplicitAny", "false"],
  ...["--target", "es2023", "--module", "preserve"],
];
const BROWSER = ["--lib", "es2023,es2024.promise,dom", "xtask/page-globals.d.ts"];
const SANDBOX = ["--lib", "es2023", "--moduleDetection", "force", "packages/netsplit/node.d.ts"];
const NODE = ["--lib", "esnext", "--types", "node"];

/** @param {string[]} files */
function lint(files) {
  const args = ["node_modules/eslint/bin/eslint.js", "--max-warnings", "0", ...files];
  return spawnSync(process.execPath, args, { stdio: "inherit" }).status === 0;
}

/**
 * tsc also checks every file that these import, so its errors in unchecked files are dropped.
 * @param {string[]} files
 * @param {string[]} environment
 */
function checkTypes(files, environment) {
  if (files.length === 0) return true;
  const args = ["node_modules/typescript/bin/tsc", ...TSC_OPTIONS, ...environment, ...files];
  const { status, stdout } = spawnSync(process.execPath, args, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"] });
  // An error starts with `path(line,column)`, and goes on in indented lines.
  const errors = stdout.split(/^(?=\S)/m).filter(Boolean);
  const relevant = errors.filter((error) => !UNCHECKED.some((file) => error.startsWith(`${file}(`)));
  process.stdout.write(relevant.join(""));
  // A failure without any error is a crash.
  return relevant.length === 0 && (status === 0 || errors.length > 0);
}

const files = checkedFiles();
const sources = files.filter((file) => !file.startsWith("e2e/") && !file.endsWith(".spec.mjs"));
const forNode = sources.filter((file) => /\.[cm]js$/.test(file));
const forSandbox = sources.filter((file) => file.startsWith("crates/") || file.startsWith("fixtures/released/inputs/"));
const forBrowser = sources.filter((file) => !forNode.includes(file) && !forSandbox.includes(file));
const passed = [lint(files), checkTypes(forBrowser, BROWSER), checkTypes(forNode, NODE), checkTypes(forSandbox, SANDBOX)];
console.log(`linted ${files.length} files, type-checked ${sources.length}`);
process.exitCode = passed.includes(false) ? 1 : 0;

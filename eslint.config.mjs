// ESLint's recommended rules, for all JavaScript that xtask/unchecked-js.txt does not list.
import js from "@eslint/js";
import globals from "globals";
import { UNCHECKED } from "./xtask/src/js-files.mjs";

const browser = { ...globals.browser, netsplit: "readonly", netsplitFigure: "readonly" };
/** The globals of `packages/netsplit/node.d.ts`. */
const SCRIPT_GLOBALS = "node disk assert sleep console RpcError setTimeout setInterval clearTimeout clearInterval".split(" ");

export default [
  { ignores: [...UNCHECKED, "dist/", "target/", "test-results/", "playwright-report/"] },
  js.configs.recommended,
  { files: ["**/*.jsx"], languageOptions: { parserOptions: { ecmaFeatures: { jsx: true } } } },
  { files: ["assets/**", "packages/**", "docs/**"], languageOptions: { globals: browser } },
  { files: ["assets/browser-check.js"], languageOptions: { ecmaVersion: 5, sourceType: "script" } },
  { files: ["**/*.mjs"], languageOptions: { globals: globals.nodeBuiltin } },
  { files: ["crates/families/**"], languageOptions: { globals: Object.fromEntries(SCRIPT_GLOBALS.map((name) => [name, "readonly"])) } },
  // Tests run in Node, and send functions to the page.
  { files: ["e2e/**", "**/*.spec.mjs"], languageOptions: { globals: browser } },
];

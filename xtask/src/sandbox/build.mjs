// Turns QuickJS into the module that runs scripts, and writes it to the file that it is told.
//
// The result has no imports, so a script can reach nothing. It counts its own fuel, call depth and memory, so every engine stops
// it at the same instruction. A unit of fuel is one turn of a loop, or 16 bytes copied or filled.
import { readFileSync, writeFileSync } from "node:fs";
import binaryen from "binaryen";

const { BulkMemory, BulkMemoryOpt, MutableGlobals, NontrappingFPToInt, SignExt } = binaryen.Features;
const FEATURES = BulkMemory | BulkMemoryOpt | MutableGlobals | NontrappingFPToInt | SignExt;

/** The top of the C stack, below which `glue.wat` keeps its state. */
const STACK_TOP = 1048576;

const FUNCTION = /^( \(func .*\n)((?: {2}\(local .*\n)*)([^]*?)^ \)$/gm;

/**
 * Returns code that takes one from a global, and stops with a reason once that is negative.
 * @param {string} global
 * @param {number} reason
 */
const charge = (global, reason) =>
  `(global.set $${global} (i32.sub (global.get $${global}) (i32.const 1)))` +
  `(if (i32.lt_s (global.get $${global}) (i32.const 0)) (then (call $stop (i32.const ${reason})) (unreachable)))`;

/**
 * Makes a function count its depth, unless it calls no other.
 * @param {string} whole
 * @param {string} head
 * @param {string} locals
 * @param {string} body
 */
function limitDepth(whole, head, locals, body) {
  if (!body.includes("(call")) return whole;
  const result = head.match(/\(result \w+\)/) ?? "";
  const block = `(block $exit ${result}\n${body.replace(/\(return\b/g, () => "(br $exit")})`;
  return `${head}${locals} ${charge("depth", 3)} ${block} (global.set $depth (i32.add (global.get $depth) (i32.const 1))))`;
}

/** @param {string} text */
const meter = (text) =>
  text
    .replace(FUNCTION, limitDepth)
    .replace(/^ *\(loop\b.*$/gm, (head) => `${head} ${charge("fuel", 1)}`)
    .replace(/\(memory\.(copy|fill)\b/g, (_, name) => `(call $metered_${name}`)
    .replace(/\(memory\.(size|grow)\b/g, (_, name) => `(call $heap_${name}`);

/**
 * Replaces the module's imports and exports with those of the glue.
 * @param {string} text
 * @param {string} glue
 */
function link(text, glue) {
  /** The module's own name for each import and export. */
  const ids = new Map();
  const withoutExports = text.replace(/^ \(export "(\w+)" \((\w+) (\S+)\)\)\n/gm, (line, name, kind, id) => {
    ids.set(name, id);
    return kind === "memory" ? line : "";
  });
  const withoutImports = withoutExports.replace(/^ \(import "\w+" "(\w+)" \(func (\S+) (.*)\)\)$/gm, (_, name, id, type) => {
    if (!glue.includes(`(func $${name} `)) return `(func ${id} ${type} ${type.includes("(result") ? "(i32.const 0)" : ""})`;
    ids.set(name, id);
    return "";
  });
  if (!text.includes(`(global ${ids.get("__stack_pointer")} (mut i32) (i32.const ${STACK_TOP}))`)) {
    throw new Error(`QuickJS's stack no longer ends at ${STACK_TOP}; update glue.wat and the crate sandbox`);
  }
  const linked = glue.replace(/\$(\w+)/g, (whole, name) => ids.get(name) ?? whole);
  return withoutImports.replace(/\)\s*$/, () => `${linked})`);
}

const quickjs = binaryen.readBinary(readFileSync(new URL(import.meta.resolve("quickjs-wasi/quickjs.wasm"))));
const glue = readFileSync(new URL("glue.wat", import.meta.url), "utf8");
const module = binaryen.parseText(link(meter(quickjs.emitText()), glue));
module.setFeatures(FEATURES);
if (!module.validate()) throw new Error("the sandbox module is not valid");
module.runPasses(["remove-unused-module-elements", "simplify-globals"]);
writeFileSync(process.argv[2], module.emitBinary());

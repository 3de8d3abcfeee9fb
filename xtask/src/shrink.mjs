// Shrinks wasm with binaryen: takes pairs of files, one to read and one to write. One process for many files, because loading
// and warming up takes longer than most of them. With --strip-only as the first argument, it only removes the names.
import { readFileSync, renameSync, writeFileSync } from "node:fs";
import binaryen from "binaryen";
import { namedInOrder, stripped } from "./order.mjs";

// What rustc's output uses: with more, the result does not load in every browser.
const { BulkMemory, BulkMemoryOpt, ExtendedConst, Multivalue, MutableGlobals, NontrappingFPToInt, ReferenceTypes, SignExt, SIMD128 } = binaryen.Features;
const FEATURES = BulkMemory | BulkMemoryOpt | ExtendedConst | Multivalue | MutableGlobals | NontrappingFPToInt | ReferenceTypes | SignExt | SIMD128;

// As -O3, because the simulator's speed counts, and a smaller result is no smaller once it is compressed.
binaryen.setOptimizeLevel(3);
binaryen.setShrinkLevel(0);
// LLVM has already inlined what is hot. More of it makes functions less alike, which costs half a percent after compression.
binaryen.setFlexibleInlineMaxSize(0);
binaryen.setOneCallerInlineMaxSize(300);
// Low memory is the end of the stack, where nothing ever is: so offsets can be a part of what loads and stores.
binaryen.setLowMemoryUnused(true);
binaryen.setDebugInfo(false);
// These passes take two fifths of the time, and make the compressed page no smaller.
const SKIPPED = ["dae-optimizing", "simplify-globals-optimizing", "merge-locals", "local-cse", "ssa-nomerge", "code-pushing", "precompute-propagate"];
for (const pass of SKIPPED) binaryen.addPassToSkip(pass);

const read = (wasm) => {
  const module = binaryen.readBinary(wasm);
  module.setFeatures(FEATURES);
  return module;
};

const isStripOnly = process.argv[2] === "--strip-only";
const files = process.argv.slice(isStripOnly ? 3 : 2);
for (let place = 0; place < files.length; place += 2) {
  const [from, to] = files.slice(place, place + 2);
  if (isStripOnly) {
    writeFileSync(`${to}.part`, stripped(readFileSync(from)));
    renameSync(`${to}.part`, to);
    continue;
  }
  const module = read(stripped(readFileSync(from)));
  module.optimize();
  const ordered = read(namedInOrder(module.emitBinary(), module.getNumFunctions()));
  ordered.runPasses(["reorder-functions-by-name"]);
  writeFileSync(`${to}.part`, ordered.emitBinary());
  renameSync(`${to}.part`, to);
  module.dispose();
  ordered.dispose();
}

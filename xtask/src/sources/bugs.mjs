// Finds a lab's bug flags and the `bug!` branches that test them.
import { below, child, kebab } from "./files.mjs";
import { bugCalls, changedLines, extentOf, flagOf, fold } from "./fold.mjs";

/**
 * @typedef {import("./files.mjs").SyntaxNode} SyntaxNode
 * @typedef {import("./files.mjs").SourceFile} SourceFile
 * @typedef {{ variant: string, title: string, summary: string }} Flag
 */

/** The key of the fold that keeps no bug. */
const CORRECT = "correct";

/**
 * The fields of the first `struct Bugs`, as `derive(Flags)` reads them. A lab's own files come before those it imports.
 * @param {SourceFile[]} files
 * @returns {Map<string, Flag>}
 */
function flagsOf(files) {
  const struct = files.flatMap(({ tree }) => below(tree, "StructItem")).find((node) => child(node, "TypeIdentifier")?.text === "Bugs");
  const fields = struct?.text.matchAll(/((?:^ *(?:\/\/|#\[).*\n)*) *(?:pub\S* )?(\w+): bool,/gm) ?? [];
  return new Map(
    [...fields].map(([, preamble, field]) => {
      const attribute = (/** @type {string} */ name) => preamble.match(`#\\[${name}\\("(.*)"\\)`)?.[1];
      const summary = [...preamble.matchAll(/\/\/\/ (.*)/g)].map(([, line]) => line).join(" ");
      return [field, { variant: attribute("named") ?? kebab(field), title: attribute("title") ?? field, summary }];
    }),
  );
}

/** The bug branches in a lab's files, and what each variant leaves of those files. */
export class BugBranches {
  #flags;
  /** @type {Map<SourceFile, Map<string, import("./fold.mjs").Cut[]>>} */
  #cuts = new Map();

  /** @param {SourceFile[]} files */
  constructor(files) {
    this.#flags = flagsOf(files);
    for (const file of files) {
      const variants = new Set([CORRECT, ...bugCalls(file.tree).flatMap((call) => this.#variantOf(call) ?? [])]);
      this.#cuts.set(file, new Map([...variants].map((variant) => [variant, fold(file, (call) => this.#variantOf(call) === variant).cuts])));
    }
  }

  /** @param {SyntaxNode} call */
  #variantOf(call) {
    return this.#flags.get(flagOf(call) ?? "")?.variant;
  }

  /**
   * A file's changed lines under `correct`, and under each variant that has a branch in it.
   * @param {SourceFile} file
   */
  foldsOf(file) {
    return Object.fromEntries([...(this.#cuts.get(file) ?? [])].map(([variant, cuts]) => [variant, changedLines(file.text, cuts)]));
  }

  /**
   * The variants under which a node can run; undefined if it is part of the correct algorithm.
   * @param {SourceFile} file
   * @param {SyntaxNode} node
   */
  variantsOf(file, node) {
    const live = [...(this.#cuts.get(file) ?? [])].filter(([, cuts]) => !cuts.some(({ start, end }) => start <= node.start && node.end <= end));
    const variants = live.map(([variant]) => variant);
    return variants.includes(CORRECT) ? undefined : variants;
  }

  /**
   * Each variant that has a branch in one of these functions, with its title, its summary and the branches' lines.
   * @param {{ node: SyntaxNode }[]} functions
   */
  describe(functions) {
    const all = functions.flatMap(({ node }, fn) => bugCalls(node).map((call) => ({ variant: this.#variantOf(call), span: { fn, ...extentOf(call) } })));
    const described = [...this.#flags.values()].flatMap(({ variant, title, summary }) => {
      const branches = all.filter((branch) => branch.variant === variant).map(({ span }) => span);
      return branches.length > 0 ? [[variant, { title, summary, branches }]] : [];
    });
    return Object.fromEntries(described);
  }
}

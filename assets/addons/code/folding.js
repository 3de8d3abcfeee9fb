// Applies the folds of a lab's index, which `xtask/src/sources/fold.mjs` computes, to the text of a file.

/** @typedef {{ variant: string, unfolded: boolean }} BugView The run's variant, and whether other variants' bugs are shown too. */

/**
 * A file's lines as they read under a variant. Folded lines are missing, and the others keep their numbers.
 * @param {{ text: string, folds: Record<string, Record<number, string | null>> }} file
 * @param {BugView} view
 * @returns {{ line: number, text: string }[]}
 */
export function visibleLines(file, { variant, unfolded }) {
  const changes = unfolded ? {} : (file.folds[variant] ?? file.folds.correct);
  return file.text.split("\n").flatMap((original, at) => {
    const text = changes[at + 1];
    return text === null ? [] : { line: at + 1, text: text ?? original };
  });
}

/**
 * The bug branches that are visible in a file. That of the run's own variant is `active`.
 * @param {{ bugs: Record<string, any>, functions: { file: number }[] }} index
 * @param {number} file
 * @param {BugView} view
 * @returns {{ from: number, to: number, title: string, active: boolean }[]}
 */
export function visibleBranches(index, file, { variant, unfolded }) {
  return Object.entries(index.bugs).flatMap(([id, { title, branches }]) => {
    if (id !== variant && !unfolded) return [];
    return branches.filter(({ fn }) => index.functions[fn].file === file).map(({ from, to }) => ({ from, to, title, active: id === variant }));
  });
}

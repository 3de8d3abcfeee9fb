// Finds a step in a lab's index, which `xtask/src/sources/index.mjs` makes and describes.

/** The lines that handled a step, where its notes may have been made, and how many match arms fit it; nothing if it is not indexed. */
export function locate(index, { actor, handler, event, notes, variant }) {
  const canRun = ({ variants }) => !variants || variants.includes(variant);
  const all = index.handlers[actor]?.[handler]?.[event]?.filter(canRun);
  if (!all?.length) return undefined;
  const sitesOf = (branch, note) => branch.reaches.filter(({ site, via }) => [index.sites[site], ...via].every(canRun) && index.sites[site].notes.includes(note));
  // Guards are not recorded, but an arm that cannot lead to the step's notes did not run.
  const fitting = all.filter((branch) => notes.every((note) => sitesOf(branch, note).length > 0));
  const branches = fitting.length > 0 ? fitting : all;
  const rules = [...new Set(notes)].flatMap((note) => {
    const sites = new Map(branches.flatMap((branch) => sitesOf(branch, note)).map(({ site, via }) => [site, via]));
    return [...sites].map(([site, via]) => ({ ...index.sites[site], via, note, certain: sites.size === 1 }));
  });
  const lit = branches.flatMap((branch) => branch.lit).filter(canRun);
  const library = branches.flatMap((branch) => branch.library).filter(({ via }) => via.every(canRun));
  return { lit, rules, library, arms: branches.length, workload: branches.every(({ workload }) => workload) };
}

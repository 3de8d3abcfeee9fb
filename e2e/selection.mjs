// The labs that per-lab tests cover in this run. docs/TESTING.md describes the selection.
import { systems } from "./systems.mjs";

const wanted = process.env.NETSPLIT_LAB ? process.env.NETSPLIT_LAB.split(",") : systems.map(({ id }) => id);

/** The labs in the comma-separated list `NETSPLIT_LAB`, or all labs. */
export const selectedLabs = wanted.map((name) => {
  const lab = systems.find(({ id }) => id === name);
  if (!lab) throw new Error(`NETSPLIT_LAB: there is no lab "${name}"`);
  return lab;
});

/** Marks a test that runs with the selected labs, not with the feature of its file. */
export const PER_LAB = { tag: "@lab" };

/** One lab for each kind of stage: round nodes, cards, a board, the ring, the space-time diagram, and a script. */
export const STAGE_EXAMPLES = ["raft-log", "two-phase-commit", "work-queue", "hash-ring", "vector-clocks", "own-node"];

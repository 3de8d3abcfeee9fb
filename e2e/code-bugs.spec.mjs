// Every lab's bugs have the form that the Code lens can fold and highlight. It needs no browser.
import { execFileSync } from "node:child_process";
import { expect, test } from "@playwright/test";
import { visibleLines } from "../assets/addons/code/folding.js";
import { familyProblems } from "../xtask/src/sources/bug-form.mjs";
import { below, parse } from "../xtask/src/sources/files.mjs";
import { indexOf } from "../xtask/src/sources/index.mjs";
import { indexed } from "./systems.mjs";

/** Bug variants that run the correct code, with other settings or under faults that it does not tolerate. */
const WITHOUT_BRANCH = [
  "quorum no-write-back",
  "raft-log lease-reads-with-drift",
  "raft-log no-vote-guard",
  "retry-backoff unprotected",
  "three-phase-commit partition",
  "timeouts-and-fallbacks retry-storm",
  "vector-clocks prunes-silent",
];

test("protocols read bug flags only through bug!", () => {
  expect(familyProblems()).toEqual([]);
});

test("every bug variant has a branch in its lab's indexed source", () => {
  /** @type {{ id: string, variants: { id: string, kind: string }[] }[]} */
  const labs = JSON.parse(execFileSync(process.env.NETSPLIT_CLI, ["list", "--json"], { encoding: "utf8", maxBuffer: 64 << 20 }));
  const missing = labs.flatMap((lab) => {
    const system = indexed.find(({ id }) => id === lab.id);
    // The bugs of scripts are in the scripts.
    if (!system) return [];
    const { bugs } = indexOf(system);
    return lab.variants.filter(({ id, kind }) => kind === "bug" && !bugs[id]).map(({ id }) => `${lab.id} ${id}`);
  });
  expect(missing.sort()).toEqual(WITHOUT_BRANCH);
});

test("each fold of each file still parses, and that of the correct variant has no bug! left", () => {
  const syntaxErrors = (/** @type {string} */ text) => below(parse(text), "⚠").length;
  for (const file of indexed.flatMap((system) => indexOf(system).files).filter(({ text }) => text.includes("bug!("))) {
    for (const variant of Object.keys(file.folds)) {
      const text = visibleLines(file, { variant, unfolded: false }).map((line) => line.text).join("\n");
      expect.soft(syntaxErrors(text), `${file.path}, ${variant}`).toBeLessThanOrEqual(syntaxErrors(file.text));
      expect.soft(text.includes("bug!("), `${file.path}, ${variant}`).toBe(variant !== "correct");
    }
  }
});

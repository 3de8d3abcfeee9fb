// The sections that have left their page of the manual. The site leads from each old address to the new one.

/**
 * By a page's id and the old anchor: the new place, as a link from that page.
 * @type {Record<string, Record<string, string>>}
 */
export const MOVED_SECTIONS = {
  benchmarks: { "builds-and-tests": "TESTING.md#times", searches: "TESTING.md#fuzzing" },
  embedding: { "the-channel": "../packages/embed/CHANNEL.md" },
  page: {
    "the-hash-ring": "labs/hash-ring.md#in-the-page",
    "the-clock-labs": "labs/clocks.md#in-the-page",
    "work-offline": "HOSTING.md#offline-use",
  },
  "page-api": { export: "#methods", "in-place-of-a-picture": "../packages/embed/CHANNEL.md#in-place-of-a-picture" },
  runs: { identifiers: "labs/chord.md#identifiers", positions: "labs/hash-ring.md#in-a-run" },
  scenarios: {
    "numbers-in-names": "labs/chord.md#in-a-scenario",
    mermaid: "labs/clocks.md#mermaid",
    rings: "labs/hash-ring.md#in-a-scenario",
    animations: "FIGURES.md",
    clocks: "labs/clocks.md#exercises",
    versions: "labs/clocks.md#version-vectors",
    positions: "labs/hash-ring.md#in-a-scenario",
  },
  scripts: { "a-first-script": "guides/test-your-code.md#write-a-node-in-the-page" },
  talks: { "giving-a-talk": "guides/give-a-talk.md" },
  tours: { assertions: "#fields" },
};

// The published page's files, and their sizes after brotli.
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { brotliCompressSync } from "node:zlib";

const dist = (name) => new URL(`../dist/${name}`, import.meta.url);

/** Whether the size limits apply. They do not in `.ci/run`, which builds the page without link-time optimization. */
export const HAS_FINAL_SIZES = process.env.CARGO_PROFILE_PAGE_LTO === undefined;

/** The files of the newest build, and those whose names never change. */
export function builtFiles() {
  const [, newest] = existsSync(dist("builds.txt")) ? readFileSync(dist("builds.txt"), "utf8").split("\nbuild\n") : [];
  if (!newest) throw new Error("dist/ is no published build: `cargo xtask build` makes one");
  return ["index.html", "boot.js", ...newest.split("\n").filter(Boolean)];
}

/** The file of the newest build that is called so before its hash. */
export const builtFile = (stem, ending) =>
  builtFiles().find((file) => new RegExp(`^${stem}-[0-9a-f]{16}\\.${ending}$`).test(file));

/** Compressing the page takes 20 s, so sizes are cached by content. */
const SIZES = new URL(`../node_modules/.cache/brotli-${process.versions.brotli}/`, import.meta.url);

export function weight(file) {
  const content = readFileSync(dist(file));
  const cached = new URL(createHash("sha256").update(content).digest("hex"), SIZES);
  const known = existsSync(cached) && Number(readFileSync(cached, "utf8"));
  if (known) return known;
  const size = brotliCompressSync(content).length;
  mkdirSync(SIZES, { recursive: true });
  writeFileSync(cached, String(size));
  return size;
}

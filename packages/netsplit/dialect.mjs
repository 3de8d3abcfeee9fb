// Chooses between CommonMark and MDX. Docusaurus reads `.md` files as MDX too, so for them the content decides.
import { findFences } from "./markdown.mjs";

/** A line that only MDX has: an import or an export, a component's tag, or a comment. */
const MDX_LINE = /^(?:import\s.*["'];?[ \t]*$|import\s*\{|export\s+(?:const|default|function)\s|[ \t]*<[A-Z][a-z][\w.]*(?:[\s/>]|$)|[ \t]*\{\s*\/\*)/m;
const MDX_CODE_BLOCK = /^ *`{3,4} *mdx-code-block\s*$/m;
/** VitePress and Slidev have imports and components too, but are CommonMark. */
const VUE_SCRIPT = /^<script\s[^>]*\bsetup\b/m;

/** @param {string} text */
async function findInMdx(text) {
  const { mdxBlocks } = await import("./mdx.mjs");
  return findFences(text, mdxBlocks);
}

/**
 * Finds the fences of a file in its dialect.
 * @param {string} path
 * @param {string} text
 */
export async function findInDialect(path, text) {
  if (/\.mdx$/i.test(path)) return findInMdx(text);

  const found = findFences(text);
  const looksLikeMdx = MDX_CODE_BLOCK.test(text) || (MDX_LINE.test(found.prose) && !VUE_SCRIPT.test(found.prose));
  if (!looksLikeMdx || /\.[qr]md$/i.test(path)) return found;

  // A text that MDX refuses is for another generator.
  return findInMdx(text).catch((error) => ("ruleId" in error ? found : Promise.reject(error)));
}

// Links that are meant for other people.

/** What a dialog says when it shares a script. `src/components/share.rs` has the same sentence. */
export const SCRIPT_NOTE = "The link includes your whole script, with its comments.";

/** Whether an address works only on this computer. @param {string} url */
export const isLocal = (url) => /^(file:|https?:\/\/(([\w.-]+\.)?localhost|127\.[\d.]+|0\.0\.0\.0|\[::1\])([:/]|$))/i.test(url);

/**
 * The link to the open tour or scenario. Where this copy has a page for each lab, it leads through that, so that a preview shows the lab.
 * `src/components/share.rs` does the same for a run.
 * @param {{ notes?: boolean }} [options] As for `netsplit.tourUrl`.
 */
export function sharedTourUrl(options) {
  const url = new URL(netsplit.tourUrl(options));
  if ("netsplitArticles" in window && window.netsplitArticles && url.pathname.endsWith("/")) url.pathname += `labs/${netsplit.run().lab}/`;
  return url.href;
}

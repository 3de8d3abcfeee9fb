// Part of the starter page only, which `cargo xtask run` serves while most labs compile. It waits for the page with all labs.
// A visitor who asked for a missing lab then gets it at once; anyone else is not interrupted.

const POLL_MS = 2000;
const FILE = import.meta.url.slice(import.meta.url.lastIndexOf("/"));

/** @returns {Promise<boolean>} Whether the server has a page without this script. */
async function isReplaced() {
  try {
    const response = await fetch("./");
    return response.ok && !(await response.text()).includes(FILE);
  } catch {
    // The server has stopped, and may be started again.
    return false;
  }
}

/** @returns {void} */
function reloadIfWaiting() {
  // The message comes from crates/catalog/src/placeholder.rs.
  if (document.querySelector(".notices")?.textContent.includes("still building")) location.reload();
}

/** @returns {void} */
function offerReload() {
  const notice = Object.assign(document.createElement("p"), { className: "loading", role: "status" });
  const button = Object.assign(document.createElement("button"), { className: "quiet", textContent: "Reload" });
  button.addEventListener("click", () => location.reload());
  notice.append("All labs are ready. ", button);
  document.querySelector(".notices")?.append(notice);
}

do {
  await new Promise((resolve) => setTimeout(resolve, POLL_MS));
} while (!(await isReplaced()));
reloadIfWaiting();
offerReload();
new MutationObserver(reloadIfWaiting).observe(document.querySelector(".notices") ?? document.body, { childList: true, subtree: true });

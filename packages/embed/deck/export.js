// Makes a slide tool's export wait until the figures have their pictures.

/** Marp prints once the page has made no request for 500 ms. */
const HEARTBEAT_MS = 150;

/**
 * @param {Element} lab
 * @param {Promise<void>} drawn Resolves when the lab has its picture, or the reason why it has none.
 * @param {string} home
 */
export function holdExport(lab, drawn, home) {
  // Slidev waits for an element that matches this selector to be visible.
  if (lab.hasAttribute("data-picture")) lab.setAttribute("data-waitfor", ".finished");

  // Marp has no such hook. It drives a browser that has the deck as a data: address, or as a temporary file.
  if (!navigator.webdriver || !["data:", "file:"].includes(location.protocol)) return;
  const request = () => fetch(`${home}stills.html`, { method: "HEAD", mode: "no-cors" }).catch(() => {});
  const timer = setInterval(request, HEARTBEAT_MS);
  request();
  drawn.then(() => clearInterval(timer));
}

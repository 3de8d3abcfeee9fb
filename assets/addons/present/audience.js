// The link to the run on the stage, as a QR code large enough for a room.
import { encode } from "uqr";
import { SCRIPT_NOTE } from "../kit/address.js";
import { dialog, make } from "../kit/dom.js";

/** What the largest QR code holds, and the length from which a code is hard to scan from a seat. */
const BYTES_MAX = 2953;
const BYTES_DENSE = 850;
const LOCAL = /^(file:|https?:\/\/(localhost|127\.[\d.]+|\[::1\])[:/])/;

/** One pixel per module, black on white in either theme. */
function qrCode(text) {
  const { size, data } = encode(text, { ecc: "L", boostEcc: true, border: 4 });
  const canvas = make("canvas", { width: size, height: size, role: "img", "aria-label": "QR code of the link" });
  const context = canvas.getContext("2d");
  context.fillStyle = "#fff";
  context.fillRect(0, 0, size, size);
  context.fillStyle = "#000";
  data.forEach((row, y) => row.forEach((dark, x) => dark && context.fillRect(x, y, 1, 1)));
  return canvas;
}

/** `base` is the address of a copy of the page that the audience can reach. */
export function showAudienceLink(url, base = location.href.split(/[?#]/)[0]) {
  const link = base + url.slice(url.search(/[?#]/));
  const bytes = new TextEncoder().encode(link).length;
  const fits = bytes <= BYTES_MAX;
  const field = make("input", { readonly: true, value: link, "aria-label": "Link", onfocus: () => field.select() });
  const status = make("p", { role: "status" });
  const copy = async () => {
    try {
      await navigator.clipboard.writeText(link);
      status.textContent = "Copied.";
    } catch {
      field.focus();
      status.textContent = "Press Ctrl+C or ⌘C to copy.";
    }
  };
  return dialog(
    "Try this run yourself",
    make(
      "div",
      { class: "talk-audience" },
      fits ? qrCode(link) : make("p", {}, `This link is too long for a QR code (${bytes} characters; ${BYTES_MAX} fit). Copy it instead.`),
      make("div", {}, field, make("button", { onclick: copy }, "Copy link")),
      fits && bytes > BYTES_DENSE && make("p", {}, "This is a long link, so the code may not scan from far away."),
      netsplit.run().script && make("p", {}, SCRIPT_NOTE),
      LOCAL.test(link) && make("p", {}, "This link only works on this computer. Set “audience” in the talk file to a public copy of netsplit."),
      status,
    ),
  );
}

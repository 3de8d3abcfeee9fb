// The reveal.js plugin as a module, with the element that it drives.
import "./index.js";
import "./embed-reveal.js";

export default globalThis.RevealNetsplit;

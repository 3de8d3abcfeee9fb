// What a figure tells the reader besides its captions: a problem, and a story's false claims.
import { make } from "./dom.js";

/** @type {(label: string, onclick: () => void) => HTMLButtonElement} */
export const textButton = (label, onclick) => make("button", { type: "button", className: "text-button", onclick }, label);

/**
 * @param {string} message
 * @param {HTMLElement[]} buttons
 */
export const problemNotice = (message, ...buttons) => make("div", { className: "problem" }, make("span", { role: "alert" }, message.slice(0, 500)), ...buttons);

/**
 * The same words as in the app.
 * @param {import("./metadata.js").FalseClaim[]} claims
 */
export function falseClaimsNotice(claims) {
  const summary = claims.length === 1 ? `Line ${claims[0].line} of this story is false in this run.` : `${claims.length} lines of this story are false in this run.`;
  const reasons = claims.map(({ line, message }) => `Line ${line}: ${message}`);
  return make("details", { className: "false-claims" }, make("summary", {}, summary), make("p", { tabIndex: 0 }, reasons.join("\n")));
}

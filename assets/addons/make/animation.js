// The dialog that saves the scenario as an animated SVG, and gives the line of Markdown that shows it.
import { PICTURE_ENDING } from "../../../packages/embed/fence/picture-name.js";
import { drawAnimation } from "../kit/animation.js";
import { dialog, make, save } from "../kit/dom.js";
import { copyField } from "./copy-field.js";

const NAME_LENGTH_MAX = 40;

/** A file name that needs no escaping in Markdown. @param {string} title */
function fileName(title) {
  const words = title.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? ["story"];
  return [...words.join("-")].slice(0, NAME_LENGTH_MAX).join("").replace(/-$/, "") + PICTURE_ENDING;
}

/** @type {(alt: string, file: string) => string} */
const imageMarkdown = (alt, file) => `![${alt.replace(/\s+/g, " ").replace(/[\\`*_[\]<>&{}|~$]/g, "\\$&")}](${file})`;

/** @type {(code: import("../kit/animation.js").Code, source: string) => Promise<void>} */
export async function showAnimation(code, source) {
  const { svg, warnings } = await drawAnimation(code, source, {});
  const { title, steps } = netsplit.getTour();
  const name = fileName(title);
  const file = new Blob([svg], { type: "image/svg+xml" });
  const story = steps.map((/** @type {{ words: string }} */ { words }) => words).join(" ").trim();

  const saveButton = make("button", { class: "primary", onclick: () => save(name, file) }, `Save ${name}`);
  const element = dialog(
    "Publish an animated SVG",
    make("p", {}, `One file of ${Math.ceil(file.size / 1000)} KB that plays wherever a picture shows, also on GitHub. It needs no script and no host.`),
    ...(warnings ?? []).map(({ line, message }) => make("p", { role: "alert" }, line ? `Line ${line}: ${message}.` : `Warning: ${message}.`)),
    make("div", { class: "make-save" }, make("b", {}, "1. Save it beside your Markdown file"), saveButton),
    copyField("2. Paste this line into your text", imageMarkdown(story || title, name), "Copy the line"),
    make("p", {}, "The file carries your text. To change the story later, drop the file on this editor."),
  );
  element.classList.add("addon-form");
  saveButton.focus();
}

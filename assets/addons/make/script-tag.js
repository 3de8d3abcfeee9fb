// The dialog with the script tag that makes a copied fence play.
import { isLocal } from "../kit/address.js";
import { dialog, make } from "../kit/dom.js";
import { newestRelease, ownAddress } from "../kit/release.js";
import { copyField } from "./copy-field.js";

/** @type {(title: string, address: string, button: string) => HTMLElement} */
function tagBlock(title, address, button) {
  const tag = `<script src="${address.replace(/index\.html$/, "")}fence.js" defer></script>`;
  return copyField(title, tag, button);
}

export function showScriptTag() {
  const release = newestRelease();
  const blocks = release
    ? [tagBlock(`Release ${release.version}, which never changes`, release.address, "Copy the release's tag"), tagBlock("The latest version, which may have newer features", ownAddress(), "Copy the latest tag")]
    : [tagBlock("Script tag", ownAddress(), "Copy the tag")];
  const warning = isLocal(location.href) && make("p", {}, "Your readers cannot load this netsplit. Use the address of a published one, or put a copy on your site with “npx netsplit copy”.");
  dialog("Make the Markdown play", make("p", {}, `Add ${release ? "one of these" : "this"} to your page's template, once.`), ...blocks, warning).classList.add("addon-form");
}

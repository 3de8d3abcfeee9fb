// Makes the player's elements.

/**
 * @template {keyof HTMLElementTagNameMap} Tag
 * @param {Tag} tag
 * @param {object} properties
 * @param {(Node | string)[]} children
 * @returns {HTMLElementTagNameMap[Tag]}
 */
export function make(tag, properties = {}, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/** @param {string} css */
export function makeSheet(css) {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync(css);
  return sheet;
}

/**
 * An element whose content neither the host page's styles nor those of <netsplit-lab> reach.
 * @param {string} className
 * @param {CSSStyleSheet[]} sheets
 * @param {Node[]} children
 */
export function makeIsolated(className, sheets, ...children) {
  const element = make("span", { className });
  const root = element.attachShadow({ mode: "open" });
  root.adoptedStyleSheets = sheets;
  root.append(...children);
  return element;
}

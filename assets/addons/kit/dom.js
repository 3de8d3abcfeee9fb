// What add-ons make their elements with. Texts become text nodes, never markup.

/** An element. Attributes that begin with `on` are listeners; those that are false or undefined are left out, as such children are. */
export function make(tag, attributes = {}, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (name.startsWith("on")) element.addEventListener(name.slice(2), value);
    else if (value !== false && value !== undefined) element.setAttribute(name, value === true ? "" : value);
  }
  element.append(...children.filter((child) => child !== false && child !== undefined && child !== null));
  return element;
}

/** Opens a modal dialog, which keeps its keys to itself and is removed once it is closed. */
export function dialog(title, ...children) {
  // A popover closes when the focus leaves it, so the way back is to the button that opened that.
  const opener = document.activeElement?.closest(".anchor")?.querySelector("button");
  const onclose = () => {
    element.remove();
    opener?.focus();
  };
  const close = make("button", { class: "quiet", onclick: () => element.close() }, "Close");
  const element = make(
    "dialog",
    { class: "addon", "aria-label": title, onclose, onkeydown: (event) => event.stopPropagation() },
    make("div", { class: "addon-head" }, make("h2", {}, title), close),
    ...children,
  );
  document.body.append(element);
  element.showModal();
  return element;
}

/** Hands the reader a file. */
export function save(name, blob) {
  const href = URL.createObjectURL(blob);
  make("a", { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

// A reveal.js plugin: the deck's keys step through the tour on the current slide, and change slides at either end of it.
// The app serves this file as it is, so it has to work as a classic script: like reveal.js's own plugins, it defines a global.

globalThis.RevealNetsplit = () => {
  const DIRECTIONS = { ArrowRight: 1, PageDown: 1, " ": 1, n: 1, N: 1, ArrowLeft: -1, PageUp: -1, p: -1, P: -1 };
  /** @type {(() => void)[]} */
  const cleanups = [];
  return {
    id: "netsplit",

    /** @param {any} deck The reveal.js instance. */
    init(deck) {
      /** @type {(lab: import("./index.js").Lab, direction: number) => Promise<void>} */
      const move = async (lab, direction) => {
        const stepped = await (direction > 0 ? lab.nextStep() : lab.previousStep()).catch(() => false);
        if (stepped) return;
        // A lab on a slide that is gone must not keep the keyboard.
        lab.shadowRoot?.querySelector("iframe")?.blur();
        if (direction > 0) deck.next();
        else deck.prev();
      };

      // Keys pressed while a lab has the focus.
      for (const lab of deck.getSlidesElement().querySelectorAll("netsplit-lab")) {
        cleanups.push(lab.on("navigate", ({ direction }) => move(lab, direction)));
      }

      // Keys pressed while the deck has it. A lab that has not loaded never holds up the talk.
      const onKey = (event) => {
        const direction = event.key === " " && event.shiftKey ? -1 : DIRECTIONS[event.key];
        const lab = deck.getCurrentSlide()?.querySelector("netsplit-lab[tour]");
        if (!direction || lab?.status !== "ready" || event.ctrlKey || event.metaKey || event.altKey) return;
        if (deck.isOverview() || deck.isPaused() || (deck.getConfig().embedded && !deck.isFocused())) return;
        if (event.target.closest?.(`input, textarea, select, [contenteditable]${event.key === " " ? ", button" : ""}`)) return;
        event.preventDefault();
        event.stopPropagation();
        move(lab, direction);
      };
      addEventListener("keydown", onKey, true);
      cleanups.push(() => removeEventListener("keydown", onKey, true));
    },

    destroy: () => cleanups.forEach((cleanup) => cleanup()),
  };
};

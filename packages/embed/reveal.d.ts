// Types of the reveal.js plugin.

/** For the deck's `plugins`: its keys step through the tour on the current slide, and change slides at either end of it. */
export default function Netsplit(): { id: string; init(deck: unknown): void; destroy(): void };

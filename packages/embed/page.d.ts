// Types of `window.netsplit`, for scripts that run in the app's own page. Add them with `import "@netsplit/embed/page"`.
import type { Command, Explanation, Exportable, LabEvents, Run, Settings, State, TextFormat, Theme, Tour, View } from "./index.js";

/** A lab in the catalog. The optional fields are there once the lab's code has loaded. */
export interface LabInfo {
  id: string;
  title: string;
  aliases: string[];
  family: string;
  summary: string;
  tours: { id: string; title: string }[];
  revision?: number;
  speed?: number;
  /** The settings that the lab opens with when no variant is given. */
  opens_with?: Settings;
  variants?: { id: string; title: string; kind: "correct" | "bug" | "cost" | "example"; summary: string }[];
  params?: { key: string; title: string; kind: string; default: string | number | boolean; min: number; max: number; unit: string; live: boolean; choices: string[] }[];
  ops?: { id: string; title: string; summary: string; form: string }[];
  lenses?: string[];
  metrics?: string[];
  /** The file that the lab itself writes: pass its `format` to `export`. */
  export?: { format: string; title: string; file_name: string } | null;
}

export type PageEvents = Omit<LabEvents, "navigate" | "caption">;

/** Wait for `ready` before calling anything but `load`. Bad input throws, or rejects with, an error that names the field. */
export interface Netsplit {
  /** netsplit's version, as a string. */
  readonly version: string;
  /**
   * A promise that resolves once a run is open. If a download fails, the page offers *Try again*. The promise keeps waiting for a lab's code, and rejects
   * if the page's own code is missing.
   */
  readonly ready: Promise<Netsplit>;
  /** Every lab's `id`, `title`, `aliases`, `family`, `summary` and `tours`; once its code has loaded, all fields of `netsplit list --json`. */
  labs(): LabInfo[];
  /**
   * Opens a run or link. Until it resolves, calls see the previous run. A script's long run may reach its end later. It rejects if a download fails or a
   * newer `load` supersedes it.
   */
  load(run: Run | string): Promise<void>;
  /** The current branch in the run format, with `end` at the current moment. `{ comments: false }` leaves out the comments of its system. */
  run(options?: { comments?: boolean }): Run;
  /** The state at the current moment. */
  getState(): State;
  /** Starts playback. */
  play(): void;
  /** Stops playback. */
  pause(): void;
  /** Pauses and executes `count` steps: 1 by default, at most 1,000,000. */
  step(count?: number): void;
  /** Pauses and goes to a time, forward or back. */
  seek(time_us: number): void;
  /** Sets simulated seconds per real second, 0.001 to 1000. `"auto"` restores the lab's own speed and pacing. */
  setSpeed(speed: number | "auto"): void;
  /** Applies a command without a time at the current moment. In the past it starts a new branch and keeps the old one. */
  apply(command: Command): void;
  /** Takes back the latest command, or all commands of the latest gesture on the page; returns whether there was one. */
  undo(): boolean;
  /** In the lab `own-system`: replaces the system, as an edit does. Commands follow their machines by name. */
  setSystem(text: string): void;
  /** In the lab `own-system`: plays the run from a second before its first fault or event, beside the same run under this earlier system. */
  compareSystem(beforeText: string): void;
  /** Shows another branch. */
  setBranch(id: string): void;
  /** `light`, `dark` or `auto`. */
  setTheme(theme: Theme): void;
  /** A link to the current branch, for readers. A system has no comments there, and a script is whole. */
  shareUrl(): string;
  /** The stage at the current moment, as SVG text. */
  exportSvg(): string;
  export(options: Omit<View, "at_us"> & { format?: "svg" | "caption"; at_us: number[] }): Promise<string[]>;
  /**
   * A picture, caption or trace as text, up to 64 MiB. `format` is `svg` (the default), `caption` (the sentence below the timeline), or one of the traces
   * `jsonl`, `shiviz`, `mermaid` and, in the lab `tracing`, `otlp`. Pictures and traces are those of `netsplit render` and `netsplit trace`.
   */
  export(options?: View & { format?: TextFormat }): Promise<string>;
  /** The lab's stage views, its sequence diagram and its panes, as `[{ id, title }]`. */
  exportable(): Exportable[];
  /**
   * Pauses one step before the first violation and highlights its causal past. Resolves with `{ name, reason, step, time_us, story }`, where `story` is a
   * list of `{ step, time_us, text }`. Rejects if nothing has been violated yet.
   */
  explain(): Promise<Explanation>;
  /**
   * Opens a tour, given as an id, TOML text or a link. It opens paused at `step` (from 0, clamped) and does not take the focus. An error names the line
   * and field. A scenario's rejection has a line for each error.
   */
  loadTour(textOrId: string, step?: number): Promise<void>;
  /** The open tour and its current step. */
  getTour(): Tour | null;
  /** A link for readers, which contains the tour without its speaker notes and comments. `{ notes: true }` keeps them. */
  tourUrl(options?: { notes?: boolean }): string;
  /** The text of the tour or scenario in a link, even if it has errors. */
  tourText(link: string): string;
  /** Jumps to a step, counted from 0. */
  goToStep(index: number): void;
  /** Works like a clicker: it first reveals an open prediction or performs the step's `try`. False at the end, or without a tour. */
  nextStep(): boolean;
  /** Goes back one step. False at the start, or without a tour. */
  previousStep(): boolean;
  /** Ends the tour. `null` if none was open. */
  endTour(): true | null;
  /** Listens to an event, and returns a function that stops listening. Listeners may call the API. */
  on<Name extends keyof PageEvents>(event: Name, listener: (value: PageEvents[Name]) => void): () => void;
}

declare global {
  var netsplit: Netsplit;
}

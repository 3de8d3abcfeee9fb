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
  readonly version: string;
  readonly ready: Promise<Netsplit>;
  labs(): LabInfo[];
  /** Opens a run, given as data or as a link. */
  load(run: Run | string): Promise<void>;
  run(): Run;
  getState(): State;
  play(): void;
  pause(): void;
  step(count?: number): void;
  seek(time_us: number): void;
  setSpeed(speed: number | "auto"): void;
  apply(command: Command): void;
  /** False if there was nothing to undo. */
  undo(): boolean;
  /** In the lab `own-system`: replaces the system with this TOML text, and replays to the present moment. */
  setSystem(text: string): void;
  /** In the lab `own-system`: replays the open run beside the same run of an earlier text. */
  compareSystem(beforeText: string): void;
  setBranch(id: string): void;
  setTheme(theme: Theme): void;
  shareUrl(): string;
  /** The stage at this moment. */
  exportSvg(): string;
  export(options: Omit<View, "at_us"> & { format?: "svg" | "caption"; at_us: number[] }): Promise<string[]>;
  export(options?: View & { format?: TextFormat }): Promise<string>;
  /** The values that `lens` can have in an export of this lab. */
  exportable(): Exportable[];
  /** Pauses just before the first violation and highlights its causes. Rejects if the run has had none so far. */
  explain(): Promise<Explanation>;
  loadTour(textOrId: string, step?: number): Promise<void>;
  getTour(): Tour | null;
  tourUrl(): string;
  goToStep(index: number): void;
  /** False at the end of the tour, or without one. */
  nextStep(): boolean;
  previousStep(): boolean;
  /** `null` if no tour was open. */
  endTour(): true | null;
  /** Returns a function that stops listening. */
  on<Name extends keyof PageEvents>(event: Name, listener: (value: PageEvents[Name]) => void): () => void;
}

declare global {
  var netsplit: Netsplit;
}

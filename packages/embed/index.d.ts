// Types of <netsplit-lab> and createLab. Times that end in `_us` are simulated microseconds.

export type Theme = "light" | "dark" | "auto";
export type Settings = Record<string, string | number | boolean>;

/** The element's attributes, in camel case. */
export interface LabOptions {
  /** Where the netsplit app is hosted. Required unless the script is that app's own `embed.js`. */
  appUrl?: string;
  lab?: string;
  variant?: string;
  seed?: number;
  /** Parameters of the lab. */
  set?: Settings;
  /** A shared link or its `#v1.…` fragment. Overrides `lab`, `variant`, `seed` and `set`. */
  run?: string;
  /** The id of a built-in tour, a `.toml` or `.netsplit` path next to the app, or a `#tour1.…` link. */
  tour?: string;
  /** The text of a scenario. */
  scenario?: string;
  /** The id of a challenge, such as `race/end-at-two`. It selects its lab. */
  challenge?: string;
  /** Shows only this step of the tour, counted from 1. */
  step?: number;
  /** Display names by node id, such as `{ n1: "Frankfurt" }`. */
  names?: Record<string, string>;
  /** Plain text below the picture, up to 300 characters. */
  caption?: string;
  /** A time range to play over and over, such as `"1s..5s"`. */
  loop?: string;
  /** `false` gives the guide's room to the picture. */
  guide?: boolean;
  /** More address parameters, such as `"at=1s"`. */
  query?: string;
  /** The text of a `netsplit` fence. Needs the app's `fence.js`. */
  figure?: string;
  /** Opens paused at this time, such as `"3.2s"`. */
  t?: string;
  paused?: boolean;
  /** Large type, for slides. */
  present?: boolean;
  /** Simulated seconds per real second. */
  speed?: number;
  /** `auto`, the default, matches the surrounding site. */
  theme?: Theme;
  /** Open lenses, separated by commas. They are visible with `controls: "full"`. */
  lens?: string;
  stage?: "network" | "ring" | "space-time";
  /** A second run beside the first: a variant, or `set.KEY:VALUE`. */
  compare?: string;
  controls?: "full" | "minimal" | "none";
  /** When the app is fetched: on scrolling into view (the default), on a click, or at once. */
  loading?: "lazy" | "click" | "eager";
  /** The name that screen readers announce. */
  label?: string;
  /** The URL of an image to show instead of the lab's own poster. */
  poster?: string;
  /** Grows when the content does not fit. */
  autoHeight?: boolean;
  /** The iframe's `sandbox` attribute; needs at least `allow-scripts`. */
  sandbox?: string;
}

/** The attributes as they are written in markup, for declaring the element to a JSX library. */
export interface LabAttributes extends Omit<LabOptions, "appUrl" | "autoHeight" | "set" | "seed" | "speed" | "step" | "names" | "guide"> {
  "app-url"?: string;
  "auto-height"?: boolean;
  /** Such as `"nodes=3 latency-ms=5..15"`. */
  set?: string;
  /** Such as `"n1=Frankfurt n2=São Paulo"`. */
  names?: string;
  step?: number | string;
  /** Text, because React drops an attribute that is `false`. */
  guide?: "true" | "false";
  seed?: number | string;
  speed?: number | string;
}

/** Such as `{ do: "crash", node: "n1" }`. */
export interface Command {
  do: string;
  [field: string]: unknown;
}

export interface Run {
  lab: string;
  variant?: string;
  seed?: number;
  set?: Settings;
  names?: Record<string, string>;
  /** The lab `own-system` runs this TOML text in place of its example. */
  system?: string;
  commands?: (Command & { at_us: number })[];
  [field: string]: unknown;
}

export interface Verdict {
  /** The property's display name; `property` is its id. */
  name: string;
  property: string;
  kind: string;
  status: string;
  claim: string;
  basis: string;
  step: number | null;
  time_us: number | null;
  reason: string | null;
  /** Why the check does not apply at the moment. */
  suspended: string | null;
  [field: string]: unknown;
}

/** A line of the summary of the checks. */
export interface SummaryLine {
  severity: "ok" | "warning" | "violated";
  text: string;
}

/** The first violation of a run, and the events that led to it. */
export interface Explanation {
  name: string;
  reason: string;
  step: number;
  time_us: number;
  story: { step: number; time_us: number; text: string }[];
}

/** A stage or pane that can be exported as a picture. */
export interface Exportable {
  id: string;
  title: string;
}

/** The queues and workers of a node that has any. */
export interface Work {
  pools: { name: string; waiting: number; room: number | null; running: number; workers: number | null }[];
  busy_ppm: number | null;
}

export type NodeKind = "client" | "service" | "gateway" | "database" | "queue" | "coordinator" | "worker";

/** The data on the stage of a lab that has a scene. Nodes are indices into `State.nodes`. */
export interface Scene {
  cards: {
    node: number;
    rows: { label: string; value: string; hue: number | null; mark: string }[];
    status: { kind: string; text: string } | null;
    token: { kind: unknown; label: string; hue: number | null; valid: boolean } | null;
    outcomes: string[] | null;
    role?: string;
    tally?: { text: string; count: number; needed: number; of: number };
  }[];
  wires: { from: number; to: number; hue: number | null; busy: boolean; gate: Record<string, unknown> | null }[];
  groups: { label: string; members: number[]; hue: number | null }[];
  shelves: Record<string, unknown>[];
  board: Record<string, unknown>[];
  callout: { title: string; text: string; target: Record<string, number | number[]> } | null;
  headlines: { label: string; value: string; history: number[]; warning: boolean }[];
  controls: { key: string; label: string; min: number; max: number; step: number }[];
  key_moment: boolean;
  conversation?: { skews_ms: number[] };
}

export interface State {
  lab: string;
  variant: string;
  seed: number;
  set: Settings;
  time_us: number;
  step: number;
  digest: string;
  playing: boolean;
  speed: number;
  nodes: { id: string; name: string; kind: NodeKind; role: string; up: boolean; paused: boolean; x: number; y: number; label: string; detail: Record<string, unknown> | null; work?: Work }[];
  links: { from: string; to: string; up: boolean; held: boolean }[];
  /** The node ids on each side of a partition. Empty if there is none. */
  sides: string[][];
  in_flight: { id: string; from: string; to: string; kind: string; sent_us: number; due_us: number; held: boolean }[];
  verdicts: Verdict[];
  summary: { safety: SummaryLine | null; service: SummaryLine | null };
  panes: Record<string, unknown>;
  scene?: Scene;
  branch: string;
  branches: { id: string; parent: string | null; at_us: number }[];
}

export type Standing = "asking" | "reading" | "inviting" | "waiting" | "reached" | "missed" | "away";

export interface Tour {
  id: string;
  title: string;
  text: string;
  /** Whether this is one of the app's own tours, unchanged, so that `id` is enough to open it. */
  built_in: boolean;
  /** Whether it reveals its picture step by step. */
  explainer?: boolean;
  /** If it is a scenario: the line of each step, counted from 1, the warnings about its text, and its false claims. */
  scenario?: { lines: number[]; warnings?: { line: number; message: string }[]; failures?: { line: number; message: string }[] } | null;
  index: number;
  standing: Standing;
  steps: {
    words: string;
    /** The words with their styles. */
    paragraphs: { text: string; style: "plain" | "emphasis" | "code" }[][];
    /** The words for a slide, without requests to act. */
    slide?: { text: string; style: "plain" | "emphasis" | "code" }[][];
    /** The choices of the question. */
    answers?: string[];
    notes: string;
    /** Whether the action can be done with a gesture that the picture shows. */
    gesture?: boolean;
    question: string | null;
    reveal: string | null;
    /** The label of the step's `try`. */
    action: string | null;
    goals: string[];
    /** The lenses that the step opens or highlights. */
    lenses: string[];
    start_us: number;
    end_us: number;
  }[];
}

export interface Caption {
  /** The story's line, or the answer to the reader's move. */
  text: string;
  /** A smaller line from the lab. */
  detail: string;
  /** A violation. */
  alert: string;
  playing: boolean;
}

export interface LabEvents {
  /** The run moved. At most ten a second. */
  step: { step: number; time_us: number };
  /** A node reported something, such as `became-leader`, while the run was playing or being stepped. */
  note: { node: string; note: string; [field: string]: unknown };
  verdict: Verdict[];
  branch: { branch: string };
  /** `null` when the tour ends. */
  tour: { index: number; count: number; standing: Standing } | null;
  error: { message: string };
  /** A next or previous key was pressed inside the lab. While you listen, the lab leaves these keys to you. A slider keeps only the arrows. */
  navigate: { direction: 1 | -1 };
  /** The words below a figure that has gone live from its picture, and whether it plays. Other labs show their own words. */
  caption: Caption;
}

/** `caption` is the sentence below the timeline. */
export type TextFormat = "svg" | "caption" | "jsonl" | "shiviz" | "mermaid" | "otlp";

export interface View {
  /** `stage`, `network`, `ring`, `space-time`, or the id of a pane. */
  lens?: string;
  theme?: "light" | "dark";
  at_us?: number;
  /** The size in px to lay the stage out for. The picture may come out taller. */
  width?: number;
  height?: number;
}

/** Methods that return a promise load the lab if necessary, run in order, and reject with an error that names the bad field. */
export interface Lab extends HTMLElement {
  /** Resolves once the lab is live. Waiting for it does not load the lab. */
  readonly ready: Promise<void>;
  readonly status: "detached" | "poster" | "loading" | "ready" | "failed" | "removed";
  /** Opens a run, given as data or as a link. */
  load(run: Run | string): Promise<void>;
  play(): Promise<void>;
  pause(): Promise<void>;
  step(count?: number): Promise<void>;
  seek(time_us: number): Promise<void>;
  setSpeed(speed: number | "auto"): Promise<void>;
  apply(command: Command): Promise<void>;
  /** Runs `replay`, or one of the actions in a figure's `try`. */
  act(name: string): Promise<void>;
  /** @internal Takes a lab with the attribute `picture` to its picture's moment, or back to a saved run. */
  resume(moment: object): Promise<{ matches: boolean; version: string; caption: Caption }>;
  /** @internal The run of a lab with the attribute `picture`, for `resume`. */
  save(): Promise<unknown>;
  undo(): Promise<boolean>;
  setBranch(id: string): Promise<void>;
  getState(): Promise<State>;
  getRun(): Promise<Run>;
  shareUrl(): Promise<string>;
  export(options?: View & { format?: TextFormat }): Promise<string>;
  /** SVG by default; a PNG has twice the resolution, and with `caption` the time and the caption below the picture. */
  exportImage(options?: View & { format?: "svg" | "png"; caption?: boolean }): Promise<Blob>;
  /** The values that `lens` can have in an export of this lab. */
  exportable(): Promise<Exportable[]>;
  /** Pauses just before the first violation and highlights its causes. Rejects if the run has had none so far. */
  explain(): Promise<Explanation>;
  loadTour(textOrId: string, step?: number): Promise<void>;
  getTour(): Promise<Tour | null>;
  tourUrl(): Promise<string>;
  goToStep(index: number): Promise<void>;
  /** False at the end of the tour, or without one. */
  nextStep(): Promise<boolean>;
  previousStep(): Promise<boolean>;
  endTour(): Promise<void>;
  setTheme(theme: Theme): void;
  /** Returns a function that stops listening. */
  on<Name extends keyof LabEvents>(event: Name, listener: (value: LabEvents[Name]) => void): () => void;
  /** Removes the element, its iframe and its listeners. */
  destroy(): void;
}

/** Appends a lab to an element, given as such or by a selector. */
export function createLab(target: Element | string, options?: LabOptions): Lab;

declare global {
  interface HTMLElementTagNameMap {
    "netsplit-lab": Lab;
  }
}

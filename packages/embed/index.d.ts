// Types of <netsplit-lab> and createLab. Times that end in `_us` are simulated microseconds.

export type Theme = "light" | "dark" | "auto";
export type Settings = Record<string, string | number | boolean>;

/** The element's attributes, in camel case. */
export interface LabOptions {
  /** Where the netsplit app is hosted. With the app's own `embed.js` or `fence.js`, it defaults to where that script came from. */
  appUrl?: string;
  /** A lab's id or alias. */
  lab?: string;
  /** One of the lab's variants. */
  variant?: string;
  /** The run's seed. */
  seed?: number;
  /** Parameters of the lab. */
  set?: Settings;
  /** A shared link or its `#v1.…` fragment. It cannot be combined with `variant`, `seed` or `set`. */
  run?: string;
  /** The id of a built-in tour, a `#tour1.…` link, or a `.toml` or `.netsplit` path on the app's origin, relative to the app and not your page. */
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
  /**
   * A time range to play over and over, such as `"1s..5s"`. A loop stays within one run, and each action of a scenario starts another. To loop a part of a
   * scenario, also set `step`. Without it, a `loop` or an `until` that ends after the first step gets a warning, and the scenario plays on.
   */
  loop?: string;
  /** `false` hides the guide. Unless you also set `controls`, a row with Play, Replay and the caption replaces the timeline. */
  guide?: boolean;
  /** More address parameters, such as `"at=1s"`. */
  query?: string;
  /**
   * The text of a `netsplit` fence. Needs the app's `fence.js`. A child `<img>` that is the figure's animated SVG shows until its player is there.
   * Such an element is as tall as its content.
   */
  figure?: string;
  /** Opens paused at this time, such as `"3.2s"`. */
  t?: string;
  /** Opens paused. */
  paused?: boolean;
  /** Large type for slides, from 760 px wide. */
  present?: boolean;
  /** Simulated seconds per real second. */
  speed?: number;
  /** `auto`, the default, is dark whenever the surrounding text is light. */
  theme?: Theme;
  /** Open lenses, separated by commas. They need `controls: "full"`, or `guide: false` without `controls`. */
  lens?: string;
  /** The stage's view. */
  stage?: "network" | "ring" | "space-time" | "sequence";
  /** A second run beside the first: a variant, or `set.KEY:VALUE`. Not with `tour`, `scenario` or `challenge`. */
  compare?: string;
  /** `minimal`, the default, has the guide, the stage and the timeline. `full` adds the header and the panel. */
  controls?: "full" | "minimal" | "none";
  /** When the app is fetched: on scrolling into view (the default), on a click, or at once. */
  loading?: "lazy" | "click" | "eager";
  /** The name that screen readers announce. Default: the lab's id. */
  label?: string;
  /** The URL of an image to show instead of the lab's own poster. A `run` or a `tour` has a poster only if you also give `lab`. */
  poster?: string;
  /** Grows to fit, up to 2000 px. Otherwise your CSS height applies, or 500 px (640 on phones). */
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
  /** The property's name in the literature. */
  name: string;
  /** A stable id, such as `election-safety`. */
  property: string;
  /**
   * `always` checks that something holds at every step (safety). `eventually` checks that something happens before a deadline (liveness).
   * `sometimes` checks that the run has reached an interesting situation.
   */
  kind: string;
  /**
   * For `always`, it is `holds` or `violated`, or `pending` while suspended. For `eventually`, it is `met`, `pending` while waiting or suspended, or
   * `violated` after the deadline. For `sometimes`, it is `unseen` or `met`.
   */
  status: string;
  /** The property in one sentence. */
  claim: string;
  /** What has been checked so far, such as `1 term checked`. */
  basis: string;
  /** The step with the evidence for the status, such as the first violation. */
  step: number | null;
  /** The time of that step. */
  time_us: number | null;
  /** The evidence in words. */
  reason: string | null;
  /** Why the check is suspended, or `null`. */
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
  /** Its pools of workers. `workers` and `room` (the queue's capacity) are `null` if unlimited. */
  pools: { name: string; waiting: number; room: number | null; running: number; workers: number | null }[];
  /** The utilization over the last two seconds, in parts per million. */
  busy_ppm: number | null;
}

export type NodeKind = "client" | "service" | "gateway" | "database" | "queue" | "coordinator" | "worker";

/** The data on the stage of a lab that has a scene. Nodes are indices into `State.nodes`. */
export interface Scene {
  /** One for each node. A row is `{ label, value, hue, mark }`. */
  cards: {
    node: number;
    rows: { label: string; value: string; hue: number | null; mark: string }[];
    status: { kind: string; text: string } | null;
    token: { kind: unknown; label: string; hue: number | null; valid: boolean } | null;
    outcomes: string[] | null;
    role?: string;
    tally?: { text: string; count: number; needed: number; of: number };
  }[];
  /** The links in use. */
  wires: { from: number; to: number; hue: number | null; busy: boolean; gate: Record<string, unknown> | null }[];
  /** Quorums, transactions and other sets of nodes. */
  groups: { label: string; members: number[]; hue: number | null }[];
  /** `{ owner, kind, label, first, cells, more, cursors, gap }` for each log or queue. */
  shelves: Record<string, unknown>[];
  /** `{ title, owner, buttons, content }` for each picture of the data and work inside a machine. `content` has one key, the picture's kind. */
  board: Record<string, unknown>[];
  /** The finding that the scene displays. */
  callout: { title: string; text: string; target: Record<string, number | number[]> } | null;
  /** The numbers above the scene. */
  headlines: { label: string; value: string; history: number[]; warning: boolean }[];
  /** The settings below the scene. */
  controls: { key: string; label: string; min: number; max: number; step: number }[];
  /** Whether the lab's key event is happening or about to. */
  key_moment: boolean;
  /**
   * Only in labs that open with the space-time diagram: the lead of each node's wall clock over true time, or empty if no clocks are shown. `snapshot`
   * adds the run's `cut`.
   */
  conversation?: { skews_ms: number[] };
}

/** A machine at one moment. */
export interface NodeState {
  /** The name that commands use, such as `n1` or `c1`. */
  id: string;
  /** Its display name, or else its id. */
  name: string;
  /** `client`, `service`, `gateway`, `database`, `queue`, `coordinator` or `worker`. */
  kind: NodeKind;
  /** The lab's name for its role, such as `leader`; `crashed` while it is down. */
  role: string;
  /** Whether the machine is running. */
  up: boolean;
  /** Whether its process is paused. */
  paused: boolean;
  /** Its horizontal position in the run, within 640. A scene places cards itself until they are moved. */
  x: number;
  /** Its vertical position, within 600. */
  y: number;
  /** The line below its name. */
  label: string;
  /** The algorithm's state, with fields that depend on the lab; `null` while the node is down. */
  detail: Record<string, unknown> | null;
  /** Only on nodes that show workers or a queue. */
  work?: Work;
}

export interface State {
  /** The lab's id. */
  lab: string;
  /** The variant's id. */
  variant: string;
  /** The run's seed. */
  seed: number;
  /** The parameters that were given at the start, without later `set` commands. */
  set: Settings;
  /** The current time. */
  time_us: number;
  /** The number of steps so far. */
  step: number;
  /** The digest of the run so far. */
  digest: string;
  /** A hash of the digest and all state. Compare it only within one version, and do not store it. */
  state_hash: string;
  /** Whether the run is playing. */
  playing: boolean;
  /** Simulated seconds per real second. At Auto speed, it is the lab's base speed. */
  speed: number;
  /** One node per machine, including clients. */
  nodes: NodeState[];
  /** One for each direction between every two nodes. */
  links: { from: string; to: string; up: boolean; held: boolean }[];
  /** The node ids on each side of a partition, such as `[["n1", "n2"], ["n3", "n4", "n5"]]`, or `[]`. A client that reaches several sides is on none. */
  sides: string[][];
  /** The messages in flight. */
  in_flight: { id: string; from: string; to: string; kind: string; sent_us: number; due_us: number; held: boolean }[];
  /** One verdict per property. */
  verdicts: Verdict[];
  /** The checks in two sentences. Each is `null` or `{ severity, text }`, with the severity `ok`, `warning` or `violated`. */
  summary: { safety: SummaryLine | null; service: SummaryLine | null };
  /** The open panes as data, by id. */
  panes: Record<string, unknown>;
  /** The data on the stage. */
  scene?: Scene;
  /** The id of the current branch: `a`, `b` and so on. */
  branch: string;
  /** All branches. `parent` is `null` for the first. */
  branches: { id: string; parent: string | null; at_us: number }[];
}

export type Standing = "asking" | "reading" | "inviting" | "waiting" | "reached" | "missed" | "away";

export interface Tour {
  /** The tour's id. */
  id: string;
  /** Its title. */
  title: string;
  /** Its source text. */
  text: string;
  /** Whether this is one of the app's own tours, unchanged, so that `id` is enough to open it. */
  built_in: boolean;
  /** Whether it reveals its picture step by step. */
  explainer?: boolean;
  /** If it is a scenario: the line of each step, counted from 1, the warnings about its text, and its false claims. Each warning and failure has a `line` and a `message`. */
  scenario?: { lines: number[]; warnings?: { line: number; message: string }[]; failures?: { line: number; message: string }[] } | null;
  /** The current step, counted from 0. */
  index: number;
  /**
   * The state of that step: `asking` (a prediction is open), `reading` (nothing to wait for), `inviting` (the reader is asked to act), `waiting`,
   * `reached`, `missed` (the wait timed out) or `away` (the reader has left the tour's run).
   */
  standing: Standing;
  /**
   * Its steps. A paragraph is a list of `{ text, style }`, with the style `plain`, `emphasis` or `code`. `action` is the label of `try`, and `gesture`
   * says whether it has one.
   */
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
  /** A node reported something, such as `became-leader`, while the run was playing or being stepped. Of a burst, the latest 1,000 are delivered. */
  note: { step: number; time_us: number; node: string; note: string; [field: string]: unknown };
  /** A verdict has changed. The payload has all of them. */
  verdict: Verdict[];
  /** Another branch is shown. */
  branch: { branch: string };
  /** The tour's step or its state has changed. `null` when the tour ends. */
  tour: { index: number; count: number; standing: Standing } | null;
  /** The page shows an error. */
  error: { message: string };
  /** A next or previous key was pressed inside the lab. While you listen, the lab leaves these keys to you. A slider keeps only the arrows. */
  navigate: { direction: 1 | -1 };
  /** The words below a figure that has gone live from its picture: `{ text, detail, alert, playing }`. Other labs show their own words. */
  caption: Caption;
}

/** `caption` is the sentence below the timeline. */
export type TextFormat = "svg" | "caption" | "jsonl" | "shiviz" | "mermaid" | "otlp";

export interface View {
  /** An id from `exportable()`, such as `stage` (the default), `network`, `ring`, `space-time` or a pane. */
  lens?: string;
  /** Default: the page's. */
  theme?: "light" | "dark";
  /** A time. Default: the current moment. In the page, `svg` and `caption` also take a list of up to 10,000 times, which gives a list of results. */
  at_us?: number;
  /**
   * The width in px to lay the stage or a pane out for, 300 to 4,000. Default: 960. Without a size, a single picture of a scenario or an explainer is
   * cropped to its content.
   */
  width?: number;
  /** The same for the height of the stage. Default: 600. The picture may come out taller. */
  height?: number;
}

/**
 * @internal The element's interface for the player of `fence.js`, whose use of a lab does not count as a script's.
 * It dispatches `status` after the element's status has changed, and `use` just before a script of the host uses the lab.
 */
export interface LabInternals extends EventTarget {
  /** The parent of the iframe, which the player slots into the picture's place. */
  readonly box: HTMLElement;
  /** Whether a script has used the lab in a way that needs it to stay loaded. */
  readonly isScripted: boolean;
  ready(): Promise<void>;
  /** Makes any call of CHANNEL.md, also `resume` and `save`. */
  call(method: string, ...args: unknown[]): Promise<any>;
  on: Lab["on"];
  /** Unloads the lab. It then loads only for a call, with this value as the `picture` of its address. */
  hold(picture: string): void;
  /** Lets the lab load by itself again. */
  release(): void;
}

/** Methods that return a promise load the lab if necessary, run in order, and reject with an error that names the bad field. */
export interface Lab extends HTMLElement {
  /** Resolves once the lab is live, and rejects if it cannot start. Reading it does not load the lab, unless that has a player. */
  readonly ready: Promise<void>;
  /** The state of the element. */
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
  /** @internal For the player of `fence.js`. */
  readonly internals: LabInternals;
  undo(): Promise<boolean>;
  setBranch(id: string): Promise<void>;
  getState(): Promise<State>;
  /** The current branch in the run format, like the page's `run()`. */
  getRun(): Promise<Run>;
  shareUrl(): Promise<string>;
  export(options?: View & { format?: TextFormat }): Promise<string>;
  /**
   * A picture: `svg` by default, or `png` at double resolution. The other options are `lens`, `theme`, `at_us` and `caption`, which adds the time and the
   * caption below a PNG.
   */
  exportImage(options?: View & { format?: "svg" | "png"; caption?: boolean }): Promise<Blob>;
  /** The values that `lens` can have in an export of this lab. */
  exportable(): Promise<Exportable[]>;
  /** Pauses just before the first violation and highlights its causes. Rejects if the run has had none so far. */
  explain(): Promise<Explanation>;
  loadTour(textOrId: string, step?: number): Promise<void>;
  getTour(): Promise<Tour | null>;
  tourUrl(options?: { notes?: boolean }): Promise<string>;
  goToStep(index: number): Promise<void>;
  /** False at the end of the tour, or without one. */
  nextStep(): Promise<boolean>;
  previousStep(): Promise<boolean>;
  endTour(): Promise<void>;
  /** Returns at once. Like `ready`, it does not load the lab. */
  setTheme(theme: Theme): void;
  /** Returns a function that stops listening. Like `ready`, it does not load the lab. */
  on<Name extends keyof LabEvents>(event: Name, listener: (value: LabEvents[Name]) => void): () => void;
  /** Removes the element, its iframe and its listeners. Pending calls reject. */
  destroy(): void;
}

/** Appends a lab to an element, given as such or by a selector. */
export function createLab(target: Element | string, options?: LabOptions): Lab;

declare global {
  interface HTMLElementTagNameMap {
    "netsplit-lab": Lab;
  }
}

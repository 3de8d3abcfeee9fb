// The operations of one key, as lanes and as a table. Only a window of them is in the document, however long the history is.
import { make } from "../kit/dom.js";

/** The width of a bar that fits its label, in pixels. */
const BAR = 130;
/** The most operations shown at once, besides the marked ones. */
const ROWS_MAX = 200;
const NOTES = { ordered: "numbered in order", unexplained: "unexplained", conflict: "conflicts with it", unknown: "outcome unknown", failed: "failed" };

export const counted = (number, what) => `${number.toLocaleString("en")} ${what}${number === 1 ? "" : "s"}`;
const clamp = (value, low, high) => Math.max(low, Math.min(value, high));
const linesOf = ({ lines }) => lines.join("–");
const byName = new Intl.Collator("en", { numeric: true }).compare;

/** How many events wide a typical label may be: in its bar, or in part of the gap behind it. */
function labelRoom(rows) {
  const next = new Map();
  const rooms = Uint32Array.from(rows.toReversed(), ({ process, from, until }) => {
    const gap = (next.get(process) ?? Infinity) - until;
    next.set(process, from);
    return Math.max(until - from, Math.min(gap, 3));
  });
  return rooms.sort()[Math.floor(rooms.length / 3)];
}

function tableRow(row) {
  const note = [{ unexplained: "unexplained", conflict: "conflicts" }[row.role], NOTES[row.outcome]].filter(Boolean).join(", ");
  const cells = [[row.rank ?? "–"], [row.process], [row.label, note && make("small", {}, ` ${note}`)], [linesOf(row)], [row.state]];
  return make("tr", { class: row.role }, ...cells.map((cell) => make("td", {}, ...cell)));
}

/** Returns the viewer's element. `draw` promises the SVG of a window, or nothing if that fails. */
export function viewer({ rows, lines }, draw) {
  const marked = ["unexplained", "conflict"].flatMap((role) => rows.find((row) => row.role === role) ?? []);
  const pixelsPerEvent = Math.max(6, BAR / labelRoom(rows));
  /** The row that stays in view when the width changes. */
  let anchor = marked[0];
  let [from, size, width, drawings] = [0, 0, 0, 0];

  const lanes = make("div", { class: "pane-drawing", tabindex: 0, role: "img", "aria-label": "Operations by process; the table below lists them" });
  const [caption, body] = [make("caption"), make("tbody")];
  const slider = make("input", { type: "range", "aria-label": "Position in the history", oninput: () => show(slider.valueAsNumber) });
  const pager = (label, sign) => make("button", { onclick: () => show(from + sign * Math.ceil(size / 2)) }, label);
  const jumps = marked.map((row) => make("button", { class: row.role, onclick: () => reveal(row) }, `Go to line ${row.lines[1]}`));
  const controls = make("div", { class: "history-pager" }, make("div", {}, pager("Earlier", -1), slider, pager("Later", 1)), ...jumps);
  const reveal = (row) => show(row.until + 1 - Math.round(size * 0.88), row);

  async function show(start, target) {
    anchor = target;
    from = clamp(start, 0, lines.length - size);
    const within = rows.filter((row) => row.from < from + size && row.until > from);
    const shown = within.filter((row, index) => row.role || index >= within.length - ROWS_MAX);
    const range = `Lines ${lines[from]}–${lines[from + size - 1]}`;
    Object.assign(slider, { max: lines.length - size, value: from, ariaValueText: range });
    controls.hidden = size === lines.length;
    caption.textContent = `${range}: ${shown.length < within.length ? `the last ${shown.length} of ` : ""}${counted(within.length, "operation")}`;
    const place = (row) => row.rank ?? rows.length + (row.role ? 1 : 2);
    body.replaceChildren(...shown.toSorted((a, b) => place(a) - place(b)).map(tableRow));

    const processes = [...new Set(shown.map((row) => row.process))].sort(byName);
    // A bar without an end points onward.
    const bars = shown.map((row) => (row.until > from + size && row.outcome !== "unknown" ? { ...row, until: null } : row));
    const turn = ++drawings;
    const svg = await draw({ from, width, lines: lines.slice(from, from + size), lanes: processes.map((name) => bars.filter((row) => row.process === name)) });
    if (!svg || turn !== drawings) return;
    // `render::diagrams::pane` has escaped every text.
    lanes.replaceChildren(new DOMParser().parseFromString(svg, "image/svg+xml").documentElement);
    for (const row of shown) {
      const bar = lanes.querySelector(`[data-from="${row.from}"]`);
      bar.appendChild(document.createElementNS(bar.namespaceURI, "title")).textContent = `${row.label}, lines ${linesOf(row)}`;
      if (row === target) lanes.scrollTop = bar.getBBox().y - lanes.clientHeight / 2;
    }
  }

  function fit() {
    if (!lanes.clientWidth || lanes.clientWidth === width) return;
    width = lanes.clientWidth;
    size = Math.min(lines.length, Math.max(7, Math.round(width / pixelsPerEvent)));
    if (anchor) reveal(anchor);
    else show(from);
  }
  new ResizeObserver(() => requestAnimationFrame(fit)).observe(lanes);

  const used = Object.keys(NOTES).filter((kind) => rows.some((row) => [row.rank && "ordered", row.role, row.outcome].includes(kind)));
  const heads = ["Order", "Process", "Operation", "Lines", "State after"].map((name) => make("th", { scope: "col" }, name));
  return make(
    "div",
    {},
    controls,
    lanes,
    make("ul", { class: "history-legend" }, make("li", {}, "Lanes are processes; the axis shows lines."), ...used.map((kind) => make("li", { class: kind }, NOTES[kind]))),
    make("table", {}, caption, make("thead", {}, make("tr", {}, ...heads)), body),
  );
}

// Chooses the functions that the lens lists, and the lines of each.

/**
 * @typedef {{ from: number, to: number }} Lines
 * @typedef {{ fn: number, spans: Lines[], caller?: number }} Section A function, by its position in the index.
 */

/** How many lines are shown before a call or a note that lies outside the lit lines. */
const CONTEXT_LINES = 5;
/** A longer function is cut down to its signature and the surroundings of a bug. */
const WHOLE_FUNCTION_LINES = 30;

export const covers = (/** @type {Lines[]} */ spans, /** @type {number} */ line) => spans.some(({ from, to }) => from <= line && line <= to);

/** `Breaker::admit` */
export const qualifiedName = ({ owner, name }) => (owner ? `${owner}::${name}` : name);

/**
 * The functions that a step involves: the handler, the algorithms that it calls in `crates/algorithms`, the protocol's own
 * functions, and last the library's helpers. Each has its signature and lit lines, or all its lines if it has no lit ones.
 * @returns {Section[]}
 */
export function stepSections(index, found) {
  const roleOf = (id) => index.files[index.functions[id].file].role;
  const entries = found.library.filter(({ fn, via }) => roleOf(fn) === "library" && roleOf(via.at(-1).fn) !== "library");
  const helpers = found.library.filter(({ fn, via }) => roleOf(fn) === "library" || roleOf(via.at(-1).fn) === "protocol");
  const ways = [...found.rules.flatMap((rule) => [...rule.via, rule]), ...entries.flatMap(({ via }) => via)];
  const ids = new Set([found.lit[0], ...entries, ...found.lit, ...ways, ...helpers].map(({ fn }) => fn));
  const isShown = (id) => id === found.lit[0].fn || roleOf(id) !== "workload";
  const hasRule = (id) => found.rules.some(({ fn }) => fn === id);
  return [...ids].filter((id) => isShown(id) || hasRule(id) || found.workload).map((id) => {
    const fn = index.functions[id];
    const [lit, rules] = [found.lit, ways].map((spans) => spans.filter((span) => span.fn === id));
    const withContext = ({ from, to }) => ({ from: Math.max(fn.from, from - CONTEXT_LINES), to });
    const spans = lit.length > 0 ? [{ from: fn.from, to: fn.body }, ...lit, ...rules.filter(({ from }) => !covers(lit, from)).map(withContext)] : [fn];
    return { fn: id, spans, caller: found.library.find((call) => call.fn === id)?.via.at(-1).fn };
  });
}

/**
 * The functions in which a variant has its bug branches.
 * @returns {Section[]}
 */
export function bugSections(index, { branches }) {
  return [...new Set(branches.map(({ fn }) => fn))].map((id) => {
    const fn = index.functions[id];
    if (fn.to - fn.from < WHOLE_FUNCTION_LINES) return { fn: id, spans: [fn] };
    const withContext = ({ from, to }) => ({ from: Math.max(fn.from, from - CONTEXT_LINES), to: Math.min(fn.to, to + CONTEXT_LINES) });
    return { fn: id, spans: [{ from: fn.from, to: fn.body }, ...branches.filter((branch) => branch.fn === id).map(withContext)] };
  });
}

/**
 * What to read while there is no step to show: the message handlers of the algorithm, after what they use of `algorithms`.
 * @returns {Section[]}
 */
export function overviewSections(index) {
  const events = Object.values(index.handlers).flatMap((handlers) => Object.values(handlers.on_message ?? {}));
  const branches = events.flat().filter(({ workload, variants }) => !workload && !variants);
  const library = branches.flatMap((branch) => branch.library).filter(({ via }) => via.every(({ variants }) => !variants));
  const algorithms = library.filter(({ fn }) => index.files[index.functions[fn].file].role === "library");
  const ids = new Set([...algorithms, ...branches.map(({ lit }) => lit[0])].map(({ fn }) => fn));
  return [...ids].map((id) => ({ fn: id, spans: [index.functions[id]] }));
}

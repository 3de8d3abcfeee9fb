// Reduces values to their shapes, and finds what a later shape has lost or changed.

const typeOf = (value) => (value === null ? "null" : Array.isArray(value) ? "array" : (value?.$type ?? typeof value));

/** Objects whose keys belong to a lab, and are pinned with it. The shape of a scene is pinned once, over all labs. */
const LAB_OWNED = /\.(detail|set|opens_with|layout|scene|board\[\]\.content)$/;

/**
 * The types found at each path of some samples, such as `{ "state.nodes[].id": "string" }`. `samples` maps a name to a list of
 * values. `{ $type: "Blob" }` stands for a value that cannot leave the page.
 */
export function shapeOf(samples) {
  const types = new Map();
  const visit = (path, value) => {
    const type = typeOf(value);
    types.set(path, (types.get(path) ?? new Set()).add(type));
    if (type === "array") for (const item of value) visit(`${path}[]`, item);
    if (type !== "object" || LAB_OWNED.test(path)) return;
    for (const [key, item] of Object.entries(value)) visit(`${path}.${path.endsWith(".panes") ? "*" : key}`, item);
  };
  for (const [name, values] of Object.entries(samples)) for (const value of values) visit(name, value);
  return Object.fromEntries([...types.keys()].sort().map((path) => [path, [...types.get(path)].sort().join(" | ")]));
}

/** The paths of `released` that are gone or have another type. A path that was only ever null may take any type. */
export function breaks(released, current) {
  return Object.entries(released).flatMap(([path, was]) => {
    const now = current[path];
    if (now === undefined) return [`${path} is gone`];
    const isKept = now === was || was === "null" || now === was.split(" | ").filter((type) => type !== "null").join(" | ");
    return isKept ? [] : [`${path} was ${was}, and is ${now}`];
  });
}

/** Adds the fields that only `current` has to `released`, at any depth. Released values stay. */
export function merge(released, current) {
  if (released === undefined) return current;
  if (typeOf(released) !== "object" || typeOf(current) !== "object") return released;
  return Object.fromEntries(Object.keys({ ...released, ...current }).map((key) => [key, merge(released[key], current[key])]));
}

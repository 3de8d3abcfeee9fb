// Writes TOML keys and values.

/** A key, in quotes if it needs them. @param {string} key */
export const keyText = (key) => (/^[\w-]+$/.test(key) ? key : JSON.stringify(key));

/** `key = value` for each field that has a value. @param {object} table @returns {string[]} */
export const pairs = (table) =>
  Object.entries(table)
    .filter(([, value]) => value !== undefined && value !== null)
    .map(([key, value]) => `${keyText(key)} = ${inline(value)}`);

/** A value on one line. @param {unknown} value @returns {string} */
export function inline(value) {
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  return value && typeof value === "object" ? `{ ${pairs(value).join(", ")} }` : JSON.stringify(value);
}

/** A text of several lines, as it is if TOML allows that. @param {string} text */
export function multiline(text) {
  const isLiteral = !text.includes("'''") && !/[^\P{Cc}\n\t]/u.test(text);
  return isLiteral ? `'''\n${text}'''` : JSON.stringify(text);
}

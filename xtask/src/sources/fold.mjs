// Folds `bug!` branches out of a Rust file: each `bug!` is taken as false, and the code that this makes dead is cut.
import { below, child } from "./files.mjs";

/**
 * @typedef {import("./files.mjs").SyntaxNode} SyntaxNode
 * @typedef {import("./files.mjs").SourceFile} SourceFile
 * @typedef {{ start: number, end: number, text?: string }} Cut A range of characters, and what replaces it.
 * @typedef {(call: SyntaxNode) => boolean} Keep Whether a `bug!` stays in the text.
 */

/** Parents under which an expression needs neither braces nor parentheses. */
const DELIMITS = /^(LetDeclaration|AssignmentExpression|ArgList|MatchArm|FieldInitializer|ReturnExpression|TupleExpression)$/;

/**
 * The flag that a `bug!` tests; undefined for any other node.
 * @param {SyntaxNode} node
 */
export const flagOf = (node) => (node.type === "MacroInvocation" ? node.text.match(/^(?:sim::)?bug!\(.*,\s*(\w+)\s*\)$/s)?.[1] : undefined);

/** @param {SyntaxNode} tree */
export const bugCalls = (tree) => below(tree, "MacroInvocation").filter(flagOf);

/**
 * The boolean operator at a node: `&&`, `||`, `!`, or `()` for parentheses.
 * @param {SyntaxNode} node
 */
function operatorOf(node) {
  if (node.type === "LetChain") return "&&";
  if (node.type === "ParenthesizedExpression") return "()";
  return /^(Binary|Unary)Expression$/.test(node.type) ? child(node, "LogicOp")?.text : undefined;
}

/**
 * The operands of an operator, with a chain such as `a && b && c` flattened.
 * @param {SyntaxNode} node
 * @returns {SyntaxNode[]}
 */
function operandsOf(node) {
  const operator = operatorOf(node);
  const operands = node.children.filter(({ type }) => !["LogicOp", "(", ")"].includes(type));
  return operator === "&&" || operator === "||" ? operands.flatMap((operand) => (operatorOf(operand) === operator ? operandsOf(operand) : operand)) : operands;
}

/**
 * The whole boolean expression that a `bug!` is part of.
 * @param {SyntaxNode} call
 */
function conditionOf(call) {
  let node = call;
  while (operatorOf(node.parent)) node = node.parent;
  return node;
}

/**
 * Simplifies a boolean expression. Either it is the constant `value`, or `cuts` remove its neutral operands and `top` is
 * the outermost node that is left.
 * @param {SyntaxNode} node
 * @param {Keep} keep
 * @returns {{ value?: boolean, cuts: Cut[], top: SyntaxNode }}
 */
function simplify(node, keep) {
  const constant = (/** @type {boolean} */ value) => ({ value, cuts: [], top: node });
  if (flagOf(node) && !keep(node)) return constant(false);
  const operator = operatorOf(node);
  if (!operator) return { cuts: [], top: node };
  const operands = operandsOf(node).map((operand) => ({ operand, ...simplify(operand, keep) }));

  if (operator === "!" || operator === "()") {
    const [{ operand, value, cuts, top }] = operands;
    if (value !== undefined) return constant(operator === "!" ? !value : value);
    const stillNeeded = operatorOf(top) === "||" || (top.type === "BinaryExpression" && operatorOf(node.parent) === "!");
    if (operator === "!" || cuts.length === 0 || stillNeeded) return { cuts, top: node };
    return { cuts: [...cuts, { start: node.start, end: operand.start }, { start: operand.end, end: node.end }], top };
  }

  const decisive = operator === "||";
  if (operands.some(({ value }) => value === decisive)) return constant(decisive);
  const left = operands.filter(({ value }) => value === undefined);
  if (left.length === 0) return constant(!decisive);
  const cuts = operands.flatMap(({ operand, value, cuts: inner }, at) => {
    if (value === undefined) return inner;
    const isLeading = operand.start < left[0].operand.start;
    return isLeading ? { start: operand.start, end: operands[at + 1].operand.start } : { start: operands[at - 1].operand.end, end: operand.end };
  });
  return { cuts, top: left.length === 1 ? left[0].top : node };
}

/**
 * Replaces an `if` by the contents of one of its blocks.
 * @param {string} text
 * @param {SyntaxNode} branch
 * @param {SyntaxNode} block
 * @returns {Cut[]}
 */
function unwrap(text, branch, block) {
  const inside = block.text.slice(1, -1);
  const isOneExpression = block.children.length === 3 && block.children[1].text === inside.trim() && !inside.trim().endsWith(";");
  const canDropBraces = branch.parent.type === "ExpressionStatement" || (isOneExpression && DELIMITS.test(branch.parent.type));
  if (!canDropBraces) return [{ start: branch.start, end: block.start }, { start: block.end, end: branch.end }];
  const start = block.end - 1 - inside.trimStart().length;
  const end = block.start + 1 + inside.trimEnd().length;
  const indents = [...text.slice(start, end).matchAll(/\n {4}/g)].map(({ index }) => ({ start: start + index + 1, end: start + index + 5 }));
  return [{ start: branch.start, end: start }, ...indents, { start: end, end: branch.end }];
}

/**
 * @param {string} text
 * @param {SyntaxNode} branch An `if` whose condition is constant.
 * @param {boolean} value
 * @param {Keep} keep
 * @returns {Cut[]}
 */
function foldIf(text, branch, value, keep) {
  const [, , then, , otherwise] = branch.children;
  const isElseIf = branch.parent.type === "IfExpression";
  const taken = value ? then : otherwise;
  if (!taken) return [{ start: isElseIf ? branch.parent.children[2].end : branch.start, end: branch.end }];
  // An `else if` takes the place of the chain's head if all branches before it are folded.
  let head = branch;
  while (head.parent.type === "IfExpression" && simplify(head.parent.children[1], keep).value === false) head = head.parent;
  if (head.parent.type !== "IfExpression" && taken.type === "Block") return unwrap(text, head, taken);
  return [{ start: branch.start, end: taken.start }, { start: taken.end, end: branch.end }];
}

/**
 * @param {string} text
 * @param {SyntaxNode} guard A match guard whose condition is constant.
 * @param {boolean} value
 * @returns {Cut[]}
 */
function foldGuard(text, guard, value) {
  const arm = guard.parent;
  if (value) return [{ start: arm.children[arm.children.indexOf(guard) - 1].end, end: guard.end }];
  const comments = text.slice(0, arm.start).match(/(?<=\n)( *\/\/.*\n)* *$/)?.[0] ?? "";
  return [{ start: arm.start - comments.length, end: arm.end }];
}

/**
 * The cuts that fold a file. `unfoldable` has the conditions that become a bare `true` or `false`.
 * @param {SourceFile} file
 * @param {Keep} keep
 */
export function fold({ text, tree }, keep) {
  /** @type {Cut[]} */
  const cuts = [];
  /** @type {SyntaxNode[]} */
  const unfoldable = [];
  for (const condition of new Set(bugCalls(tree).map(conditionOf))) {
    const { parent, start, end } = condition;
    const { value, cuts: operands } = simplify(condition, keep);
    if (value === undefined) cuts.push(...operands);
    else if (parent.type === "IfExpression") cuts.push(...foldIf(text, parent, value, keep));
    else if (parent.type === "Guard") cuts.push(...foldGuard(text, parent, value));
    else if (parent.type === "WhileExpression" && value) cuts.push({ start: parent.start, end, text: "loop" });
    else {
      cuts.push({ start, end, text: String(value) });
      unfoldable.push(condition);
    }
  }
  return { cuts, unfoldable };
}

/**
 * The lines that cuts change, by line number: the new text, or null for a line that is gone. Where lines are joined, the
 * result has the number of the line that its first word comes from.
 * @param {string} text
 * @param {Cut[]} cuts
 */
export function changedLines(text, cuts) {
  const characters = text.split("");
  for (const { start, end } of cuts) characters.fill("", start, end);
  for (const cut of cuts) {
    const isInsideAnother = cuts.some((other) => other !== cut && other.start <= cut.start && cut.end <= other.end);
    if (cut.text && !isInsideAnother) characters[cut.start] = cut.text;
  }

  /** @type {Map<number, string>} */
  const kept = new Map();
  let [line, row, rowLine] = [1, "", 0];
  for (let at = 0; at <= text.length; at += 1) {
    const character = characters[at] ?? "\n";
    if (character === "\n") {
      if (rowLine > 0) kept.set(rowLine, row);
      else if (at === 0 || characters[at - 1] === "\n") kept.set(line, "");
      [row, rowLine] = ["", 0];
    } else {
      row += character;
      if (rowLine === 0 && character.trim()) rowLine = line;
    }
    if (text[at] === "\n") line += 1;
  }
  const changed = text.split("\n").flatMap((original, at) => (kept.get(at + 1) === original ? [] : [[at + 1, kept.get(at + 1) ?? null]]));
  return /** @type {Record<number, string | null>} */ (Object.fromEntries(changed));
}

/**
 * The lines to highlight for a `bug!`: the branch or match arm that it switches, or else its own line.
 * @param {SyntaxNode} call
 */
export function extentOf(call) {
  const condition = conditionOf(call);
  const { parent } = condition;
  const { value } = simplify(condition, () => false);
  if (value !== undefined && parent.type === "IfExpression") return { from: parent.from, to: value ? parent.to : parent.children[2].to };
  const { from, to } = value === false && parent.type === "Guard" ? parent.parent : call;
  return { from, to };
}

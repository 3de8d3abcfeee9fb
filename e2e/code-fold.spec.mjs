// How the Code lens folds each form of `bug!`, and which forms it refuses. It needs no browser.
import { expect, test } from "@playwright/test";
import { visibleLines } from "../assets/addons/code/folding.js";
import { bugFormProblems } from "../xtask/src/sources/bug-form.mjs";
import { parse } from "../xtask/src/sources/files.mjs";
import { changedLines, flagOf, fold } from "../xtask/src/sources/fold.mjs";

/** @param {string} body */
const inFunction = (body) => `fn f() {\n${body}\n}`;

/**
 * A function's body as the lens shows it.
 * @param {string} body
 * @param {string} [flag] The bug that is active.
 */
function folded(body, flag) {
  const text = inFunction(body);
  const { cuts } = fold({ path: "", text, tree: parse(text) }, (call) => flagOf(call) === flag);
  const lines = visibleLines({ text, folds: { correct: changedLines(text, cuts) } }, { variant: "correct", unfolded: false });
  return lines.slice(1, -1).map((line) => line.text).join("\n");
}

test("folding leaves the correct algorithm", () => {
  for (const [source, correct] of [
    ["a();\n\nif bug!(fx, x) {\n    // Why.\n    return;\n}\nb();", "a();\n\nb();"],
    ["if late && bug!(fx.config(), x) {\n    a();\n}\nb();", "b();"],
    ["if let Some(n) = m\n    && bug!(fx, x)\n{\n    a(n);\n}\nb();", "b();"],
    ["if bug!(fx, x) {\n    a();\n} else {\n    // Why.\n    if c {\n        b();\n    }\n}", "// Why.\nif c {\n    b();\n}"],
    ["if !bug!(fx, x) {\n    a();\n\n    b();\n}", "a();\n\nb();"],
    ["if bug!(fx, x) {\n    a();\n} else if c {\n    b();\n}", "if c {\n    b();\n}"],
    ["if c {\n    a();\n} else if bug!(fx, x) {\n    b();\n}", "if c {\n    a();\n}"],
    ["if c {\n    a();\n} else if bug!(fx, x) {\n    b();\n} else {\n    d();\n}", "if c {\n    a();\n} else {\n    d();\n}"],
    ["if bug!(fx, x) {\n    a();\n} else if bug!(fx, y) {\n    b();\n} else {\n    d();\n}", "d();"],
    ["if bug!(fx, x) {\n    a();\n} else if bug!(fx, y) {\n    b();\n}\nd();", "d();"],
    ["let n = if bug!(fx, x) { 0 } else { own(fx) };", "let n = own(fx);"],
    ["let n = if bug!(fx, x) {\n    0\n} else {\n    own(fx)\n};", "let n = own(fx);"],
    ["let n = if bug!(fx, x) {\n    0\n} else if bug!(fx, y) {\n    1\n} else {\n    2\n};", "let n = 2;"],
    ["let n = if bug!(fx, x) {\n    0\n} else {\n    a();\n    1\n};", "let n = {\n    a();\n    1\n};"],
    ["let n = 2 * if bug!(fx, x) { 0 } else { a + b };", "let n = 2 * { a + b };"],
    ["match m {\n    // Why.\n    A if bug!(fx, x) => {\n        a();\n    }\n    B if !bug!(fx, y) => b(),\n    _ => {}\n}", "match m {\n    B => b(),\n    _ => {}\n}"],
    ["let ok = bug!(fx, x) || covered;", "let ok = covered;"],
    ["let ok = a && !bug!(fx, x) && b && !bug!(fx, y);", "let ok = a && b;"],
    ["let ok = a && (b || bug!(fx, x));", "let ok = a && b;"],
    ["let ok = a && (b || c || bug!(fx, x));", "let ok = a && (b || c);"],
    ["let ok = !(a == b && !bug!(fx, x));", "let ok = !(a == b);"],
    ["let ok = a || b && bug!(fx, x);", "let ok = a;"],
    ["while !bug!(fx, x) || idle {\n    a();\n}", "loop {\n    a();\n}"],
  ]) {
    expect.soft(folded(source), source).toBe(correct);
    expect.soft(bugFormProblems(inFunction(source)), source).toEqual([]);
  }
});

test("a variant keeps its own branch and no other", () => {
  const chain = "if bug!(fx, x) {\n    a();\n} else if bug!(fx, y) {\n    b();\n} else {\n    c();\n}";
  expect(folded(chain, "x")).toBe("if bug!(fx, x) {\n    a();\n} else {\n    c();\n}");
  expect(folded(chain, "y")).toBe("if bug!(fx, y) {\n    b();\n} else {\n    c();\n}");
  expect(folded("if !bug!(fx, x) && !bug!(fx, y) {\n    a();\n}", "y")).toBe("if !bug!(fx, y) {\n    a();\n}");
});

test("a form that cannot be folded is reported", () => {
  for (const [source, reason] of [
    ["if fx.config().bugs.x {}", "a flag is read without bug!"],
    ["let Bugs { x, .. } = flags;", "a flag is read without bug!"],
    ["fn update(bugs: Bugs) {", "a flag is read without bug!"],
    ["let lax = bug!(fx, x);", "bug! is used as a value, not as a condition"],
    ["let lax = late && bug!(fx, x);", "bug! is used as a value, not as a condition"],
    ["due.filter(|_| !bug!(fx, x));", "bug! is used as a value, not as a condition"],
    ["assert!(bug!(fx, x));", "bug! is inside another macro"],
  ]) {
    expect.soft(bugFormProblems(inFunction(source)), source).toEqual([`2: ${reason}`]);
  }
});

import { expect, test } from "vitest";
import { fieldUsesOf } from "./field-uses.ts";
import { changesShared } from "./outer-variables.ts";
import { isPure } from "./pure-function.ts";
import { returnedBy } from "./returned-values.ts";

const plain = (use: unknown): unknown =>
  use instanceof Map ? Object.fromEntries([...use].map(([name, it]) => [name, plain(it)])) : use;
const functionOf = (code: string) => new Function(`return ${code}`)();
const usesOf = (code: string) => plain(fieldUsesOf(functionOf(code)));

test.each([
  ["() => 1", {}],
  ["(r) => r.a < r['b c'] - 1", { a: "number", "b c": "number" }],
  ["(r) => r?.a.getUTCDay() && !r.b && r.c !== undefined", { a: "asked", b: {}, c: {} }],
  ["(r) => r.a < 1 && r.a.setTime(0)", { a: "kept" }],
  ["(r) => r.a === r.b || g(r.c) || r.d + 1", { a: "kept", b: "kept", c: "kept", d: "kept" }],
  ["({ a, b: x, c: { d } }) => (a > 1 ? x : d)", { a: "number", b: "kept", c: { d: "kept" } }],
  [
    "([l, r], unused) => (r ? l.a * r.b.c : 0)",
    { "[]": {}, 0: { a: "number" }, 1: { b: { c: "number" } } },
  ],
  ["(r) => { const { a, b } = r; return (a ?? 0) * 2; }", { a: "looked at" }],
  ["(r) => r.a.b < r.a", { a: "kept" }],
  ["({ a }) => ({ a })", { a: "kept" }],
  ["function (r) { return other.r + { r: r.a }.r; }", { a: "kept" }],
  ["({ f(r) { return r.a; } }).f", { a: "kept" }],
  ["(r, more = r.a) => more", { a: "kept" }],
])("%s uses %o", (code, uses) => {
  expect(usesOf(code)).toEqual(uses);
});

test.each([
  ...["(r) => r", "(r) => ({ r })", "(r) => ({ ...r })", "(r) => r[name]", "(r) => 'a' in r"],
  ...["(r) => r.hasOwnProperty('a')", "(r) => r.a`x`", "(r) => r.a++", "(r) => (r.a ??= 1)"],
  ...["(r) => delete r.a", "(r) => delete r?.a", "(r) => ([r.a] = x)", "(r) => ({ x: r.a } = y)"],
  ...["(r) => ([r.a = 1] = x)", "(r) => ([...r.a] = x)", "(r) => { for (r.a of x); }"],
  ...["(r) => eval('r')", "function () { return arguments[0]; }", "(...all) => all"],
  ...["({ a, ...rest }) => rest", "({ [name]: a }) => a", "(r = {}) => r", "([...a]) => a"],
  ...["(r) => \\u0072", "Boolean", "((r) => r.a).bind()"],
])("%s may use or change the whole record", (code) => {
  expect(usesOf(code)).toBeUndefined();
});

test.each([
  ["(r) => names.has(r.a.toLowerCase()) && Math.abs(r.b) < new Date(0)", true] as const,
  ...[
    "(r) => (m = r.a)",
    "(r) => n++",
    "(r) => seen.add(r.a)",
    "(r) => f(r.a)",
    "(r) => x[has]()",
  ].map((code) => [code, false] as const),
])("%s is pure: %s", (code, expected) => {
  expect(isPure(functionOf(code))).toBe(expected);
});

test.each([
  ["([l, { b }]) => ({ ...l, b, c: l.a * 2 })", "object", ["0", "1.b", undefined]],
  ["(r) => [r.a.b, r?.c]", "list", ["a.b", undefined]],
  ["({ a }) => { a = 1; return { a }; }", "object", [undefined]],
  ["({ a }) => { var a = 1; return { a }; }", "object", [undefined]],
  ["({ a = 1 }) => ({ a })", "object", [undefined]],
  ["(r) => ({ a: r.a, ...other })", "value", [undefined]],
  ["(r) => ({ __proto__: r.a })", "value", [undefined]],
  ["async (r) => r.a", "value", [undefined]],
])("%s copies only these values", (code, kind, paths) => {
  const returned = returnedBy(functionOf(code));
  expect([returned?.kind, returned?.parts.map(({ path }) => path?.join("."))]).toEqual([
    kind,
    paths,
  ]);
});

test.each([
  ["const f = (k) => seen.add(k);", "f(r.a)", true],
  ["function f(k) { if (k) f(k - 1); else g(); } const g = () => { seen = 1; };", "f(r.a)", true],
  ["const f = (k) => seen.add(k);", "r.all.forEach(f)", true],
  ["const f = (set, k) => g(set, k), g = (to, k) => to.add(k);", "f(seen, r.a)", true],
  ["class Seen { #all; note(k) { this.#all.add(k); } }", "seen.note(r.a)", true],
  ["const o = { f: (k) => { seen[k] = 1; } };", "o.f(r.a)", true],
  ["const f = (k) => seen.has(k); list.forEach((k) => seen.add(k));", "f(r.a)", false],
  ["const f = (set, k) => { const all = [...set]; all.push(k++); };", "f(seen, r.a)", false],
  ["// node_modules/a/a.js\nclass A { has() { this.n++; } }\n// job.js", "f(seen)", false],
  ["const f = (k) => other.add(k);", "f(r.a)", false],
])("with %s, %s changes what a filter reads: %s", (module, call, expected) => {
  const functions = ["(r) => seen.has(r.a)", `(r) => ${call}`].map(functionOf);
  expect(changesShared(functions, module)).toEqual([false, expected]);
});

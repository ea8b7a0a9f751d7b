import { expect, test } from "vitest";
import { lifted } from "../../../../test/support/lifted.ts";
import { INPUT } from "./expression.ts";
import { fieldUsesOf, returnedBy } from "./field-uses.ts";
import { liftAlone } from "./lift-alone.ts";

const plain = (use: unknown): unknown =>
  use instanceof Map ? Object.fromEntries([...use].map(([name, it]) => [name, plain(it)])) : use;
const expressionOf = (code: string) => liftAlone(new Function(`return ${code}`)(), [INPUT]);
const usesOf = (code: string) => plain(fieldUsesOf(expressionOf(code)));

test.each([
  ["() => 1", {}],
  ["(r) => r.a < r['b c'] - 1", { a: "number", "b c": "number" }],
  ["(r) => r?.a.getUTCDay() && !r.b && r.c !== undefined", { a: "asked", b: {}, c: {} }],
  ["(r) => r.a < 1 && r.a.setTime(0)", { a: "kept" }],
  ["(r) => r.a === r.b || g(r.c) || r.d + 1", { a: "kept", b: "kept", c: "kept", d: "kept" }],
  ["({ a, b: x, c: { d } }) => (a > 1 ? x : d)", { a: "number", b: "kept", c: { d: "kept" } }],
  [
    "([l, r], unused) => (r ? l.a * r.b.c : 0)",
    { "\0[]": {}, 0: { a: "number" }, 1: { b: { c: "number" } } },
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
  ...["(r) => \\u0072", "String", "((r) => r.a).bind()"],
])("%s may use or change the whole record", (code) => {
  expect(usesOf(code)).toBeUndefined();
});

test.each([
  ["([l, { b }]) => ({ ...l, b, c: l.a * 2 })", "object", ["0", "1.b", undefined]],
  ["(r) => [r.a.b, r?.c]", "list", ["a.b", "c"]],
  ["({ a }) => { a = 1; return { a }; }", "object", [undefined]],
  ["({ a }) => { var a = 1; return { a }; }", "object", [undefined]],
  ["({ a = 1 }) => ({ a })", "object", [undefined]],
  ["(r) => ({ a: r.a, ...other })", "value", [undefined]],
  ["(r) => ({ __proto__: r.a })", "value", [undefined]],
  ["async (r) => r.a", "value", [undefined]],
])("%s copies only these values", (code, kind, paths) => {
  const returned = returnedBy(expressionOf(code));
  expect([returned?.kind, returned?.parts.map(({ path }) => path?.join("."))]).toEqual([
    kind,
    paths,
  ]);
});

test.each([
  ["NAMES.reduce((sum, name) => sum + (r[name] ?? 0), 0)", 70],
  ["{ let n = r.id; for (const { name } of RULES) n += r[name]; return n; }", 71],
  ["NAMES.some((name) => r[name + r.id])", undefined],
  ["MIXED.some((name) => r[name])", undefined],
])("with long lists of names, %s uses %s fields", async (body, count) => {
  const names = JSON.stringify(Array.from({ length: 70 }, (_, at) => `n${at}`));
  const module = `var NAMES = ${names}, RULES = ${names}.map((name) => ({ name })), MIXED = [...${names}, "toString"];`;
  expect(fieldUsesOf((await lifted(module, `(r) => ${body}`)).e)?.size).toBe(count);
});

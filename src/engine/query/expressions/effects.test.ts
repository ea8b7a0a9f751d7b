import { expect, test } from "vitest";
import { lifted } from "../../../../test/support/lifted.ts";
import { effectsOf } from "./effects.ts";
import { interfere } from "./uses.ts";

/** Whether the functions of `(r) => ...` with these bodies must take turns. */
async function takeTurns(module: string, ...bodies: string[]): Promise<boolean> {
  const { expressions } = await lifted(PRELUDE + module, ...bodies.map((body) => `(r) => ${body}`));
  return interfere(expressions.map((e) => effectsOf(e)));
}

const PRELUDE = "var load = () => new Map();\n";
const SEEN = "const seen = new Set();";
const PACKAGE = "// node_modules/a/a.js\nvar n = 0, bump = () => n++, peek = () => n;\n// own.js\n";

test.each([
  ["(r) => names.has(r.a.toLowerCase()) && Math.abs(r.b) < new Date(0)", true] as const,
  ["(r, { count }) => count('a')", true] as const,
  ["(r) => r.price.times(3).round(2)", true] as const,
  ["(r) => lodash.times(r.n, f)", false] as const,
  ["(r) => { const all = []; for (let i = 0; i < r.n; i++) all.push(i); }", true] as const,
  ...[
    ...["(r) => (m = r.a)", "(r) => n++", "(r) => seen.add(r.a)", "(r) => f(r.a)"],
    ...[
      "(r) => x[has]()",
      "(r) => r.all.map(f)",
      "(r) => r.a.replace('a', f)",
      "(r) => r.a.sort()",
    ],
    ...["(r) => { const s = r.a; s.x = 1; }", "(r) => { const all = [r]; all[0].x = 1; }"],
    ...["(r) => { let all = []; all = r.a; all.pop(); }", "(r) => { { let n; } n = 1; }"],
    ...["(r) => console.log(r)", "({ count }) => count()", "function f() { f = 1; }"],
  ].map((code) => [code, false] as const),
])("%s is pure: %s", async (code, expected) => {
  expect(effectsOf((await lifted("", code)).e).isPure).toBe(expected);
});

test.each(
  [
    [
      `${SEEN} function f(k) { if (k) f(k - 1); else g(); } const g = () => seen.clear();`,
      "f(r.a)",
    ],
    [`${SEEN} const f = (k) => seen.add(k);`, "r.all.forEach(f)"],
    [`${SEEN} const f = (set, k) => set.add(k);`, "f(seen, r.a)"],
    [`${SEEN} const o = { f: (k) => seen.add(k) };`, "o.f(r.a)"],
    [`${SEEN} const alias = seen;`, "alias.add(r.a)"],
    [`${SEEN} const helper = (k) => seen.add(k), f = helper;`, "f(r.a)"],
    [SEEN, "{ const s = seen; s.add(r.a); }"],
    [`${SEEN} function f() { arguments[0].add(1); }`, "f(seen)"],
    [`${SEEN} const f = () => eval("seen.add(1)");`, "f()"],
    [`${SEEN} const f = () => seen.add(1), text = "${"x".repeat(200_000)}";`, "f()"],
    ["let seen = new Set(); const f = () => { seen = new Set([1]); };", "f()"],
    ["const all = new Set(), seen = all;", "all.add(r.a)"],
    ["const seen = { has: () => n }; let n = 0;", "n++"],
    ["const seen = new (class { has() { return this.n++; } })();", "seen.has(r.b)"],
  ].map(([module, body]) => [body!, module!]),
)("%s may change what seen.has() reads (%#)", async (body, module) => {
  expect(await takeTurns(module, "seen.has(r.a)", body)).toBe(true);
});

test.each([
  ["const s = { n: 0 };", "s.n", "Object.assign(s, r)"],
  ["const list = [1, 2];", "list[0]", "list.copyWithin(0, 1)"],
  ["const list = [1];", "list.length", "list.forEach((a, b, all) => all.pop())"],
  ["const list = [{ n: 0 }];", "list[0].n", "list.forEach((it) => it.n++)"],
  ["const list = [{ n: 0 }], first = list.find((it) => it.n < 1);", "list[0].n", "first.n++"],
  ["const list = [{ n: 0 }], [first] = [...list];", "list[0].n", "first.n++"],
  ["const s = { n: 0 }, all = new Map([[1, s]]);", "all.get(1).n", "s.n++"],
  ["const make = (n) => [() => n, () => n++], [a, b] = make(0);", "a()", "b()"],

  ["const word = /a/g;", "word.test(r.a)", "word.exec(r.b)"],
  ["const word = /a/y;", "r.a.match(word)", "r.b.match(word)"],
  ["const word = new RegExp('a', 'G'.toLowerCase());", "word.test(r.a)", "word.test(r.b)"],
  ["let n = 0; const ids = { get next() { return n++; } };", "n", "ids.next"],
  ["const ids = [1, 2].values();", "[...ids]", "[...ids]"],
  ["function f() {} const g = f;", "f.n", "g.n++"],
  [PACKAGE, "peek()", "bump()"],
  ["const cache = new (class extends Map {})();", "cache.has(r.a)", "cache.get(r.a)"],
  ["", "globalThis.n", "(global.n = r.a)"],
  ["const { env } = process;", "process.env.N", "(env.N = r.a)"],
])("with %s, %s must take turns with %s", async (module, ...bodies) => {
  expect(await takeTurns(module, ...bodies)).toBe(true);
});

test.each([
  ["", "r.a.toLocaleString() + Math.max(r.b, Number.EPSILON)"],
  ["var LIMIT = 30 * 60, N = Number(process.env.N);", "r.a < LIMIT + N"],
  ["var [FIRST, LAST] = [new Date(0), new Date(1)];", "FIRST < r.a && r.a < LAST"],
  ["var STOP = new Set(load()); ", "STOP.has(r.a) || STOP.size"],
  ["var NAMES = new Map([[1, 'a']]), BY = { a: 1 };", "NAMES.get(r.a) ?? BY[r.b]"],
  ["var A = /a/, ALL = /a/g;", "A.test(r.a) && r.a.split(A) && r.a.replace(ALL, '')"],
  ["var KINDS = [{ all: ['a'], n: 1 }];", "KINDS.some(({ all, n }) => all.includes(r.a) && n > 0)"],
  ["var W = [1]; function f(a) { let n = 0; for (const w of W) n += w * a; return n; }", "f(r.a)"],
  ["const f = (n) => (n ? f(n - 1) : 0);", "r.all.map(f)"],
])("with %s, %s reads nothing that a package or a memo can change", async (module, body) => {
  expect(await takeTurns(PACKAGE + module, body, "bump()")).toBe(false);
  expect(await takeTurns(`const memo = new Map(); ${module}`, body, "memo.set(r.a, 1)")).toBe(
    false,
  );
});

test("functions that change nothing may read anything", async () => {
  const module = "let limit; limit = 3; const names = load(), f = (k) => names.get(k);";
  expect(await takeTurns(module, "r.a < limit", "f(r.a)", "process.env.N")).toBe(false);
});

test.each([
  ["{ n, day }", "r.a < day ? n : 0", false],
  ["params", "r.a < params.day ? params.n : 0", false],
  ["{ day }", "day.setTime(0)", true],
  ["{ deep }", "deep.a.b", false],
  ["params", "f(params)", true],
])("with the params %s, %s reads what can change: %s", async (pattern, body, expected) => {
  const params = "{ n: 1, day: new Date(0), deep: { a: { b: 1 } } }";
  const { e } = await lifted("", `withParams(${params}, (${pattern}) => (r) => ${body})`);
  expect(effectsOf(e).reads).toBe(expected);
});

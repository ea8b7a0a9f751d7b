import { expect, test } from "vitest";
import { effectsOf } from "./effects.ts";
import { interfere } from "./uses.ts";

const functionOf = (code: string) => new Function(`return ${code}`)();

/** Whether the functions of `(r) => ...` with these bodies must take turns. */
function takeTurns(module: string, ...bodies: string[]): boolean {
  const texts = bodies.map((body) => `(r) => ${body}`);
  return interfere(effectsOf(texts.map(functionOf), `${module}\n// job.js\nrun(${texts});`));
}

const SEEN = "const seen = new Set();";
const PACKAGE = "// node_modules/a/a.js\nvar n = 0, bump = () => n++, peek = () => n;\n// own.js\n";

test.each([
  ["(r) => names.has(r.a.toLowerCase()) && Math.abs(r.b) < new Date(0)", true] as const,
  ["(r, { count }) => count('a')", true] as const,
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
])("%s is pure: %s", (code, expected) => {
  expect(effectsOf([functionOf(code)], "")[0]!.isPure).toBe(expected);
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
)("%s may change what seen.has() reads (%#)", (body, module) => {
  expect(takeTurns(module, "seen.has(r.a)", body)).toBe(true);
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
  ["const n = 1; function make() { let n = 0; return [(r) => n, () => n++]; }", "n", "bump()"],
  ["const word = /a/g;", "word.test(r.a)", "word.exec(r.b)"],
  ["const word = /a/y;", "r.a.match(word)", "r.b.match(word)"],
  ["const word = new RegExp(text, flags);", "word.test(r.a)", "word.test(r.b)"],
  ["let n = 0; const ids = { get next() { return n++; } };", "n", "ids.next"],
  ["const ids = [1, 2].values();", "[...ids]", "[...ids]"],
  ["function f() {} const g = f;", "f.n", "g.n++"],
  [PACKAGE, "peek()", "bump()"],
  ['import { cache } from "installed";', "cache.has(r.a)", "cache.get(r.a)"],
  ["", "globalThis.n", "(global.n = r.a)"],
  ["const { env } = process;", "process.env.N", "(env.N = r.a)"],
])("with %s, %s must take turns with %s", (module, ...bodies) => {
  expect(takeTurns(module, ...bodies)).toBe(true);
});

test.each([
  ["", "r.a.toLocaleString() + Math.max(r.b, Number.EPSILON)"],
  ["var LIMIT = 30 * 60, N = Number(process.env.N);", "r.a < LIMIT + N"],
  ["var [FIRST, LAST] = [new Date(0), new Date(1)];", "__sheafLess(FIRST, r.a) && r.a < LAST"],
  ["var STOP = new Set(load()); export { STOP };", "STOP.has(r.a) || STOP.size"],
  ["var NAMES = new Map([[1, 'a']]), BY = { a: 1 };", "NAMES.get(r.a) ?? BY[r.b]"],
  ["var A = /a/, ALL = /a/g;", "A.test(r.a) && r.a.split(A) && r.a.replace(ALL, '')"],
  ["var KINDS = [{ all: ['a'], n: 1 }];", "KINDS.some(({ all, n }) => all.includes(r.a) && n > 0)"],
  ["var W = [1]; function f(a) { let n = 0; for (const w of W) n += w * a; return n; }", "f(r.a)"],
  ["const f = (n) => (n ? f(n - 1) : 0);", "r.all.map(f)"],
])("with %s, %s reads nothing that a package or a memo can change", (module, body) => {
  expect(takeTurns(PACKAGE + module, body, "bump()")).toBe(false);
  expect(takeTurns(`const memo = new Map(); ${module}`, body, "memo.set(r.a, 1)")).toBe(false);
});

test("functions that change nothing may read anything", () => {
  const module = "let limit; limit = 3; const names = load(), f = (k) => names.get(k);";
  expect(takeTurns(module, "r.a < limit", "f(r.a)", "process.env.N")).toBe(false);
});

test.each([
  ["{ n, day }", "r.a < day ? n : 0", false],
  ["params", "r.a < params.day ? params.n : 0", false],
  ["{ day }", "day.setTime(0)", true],
  ["{ deep }", "deep.a.b", true],
  ["params", "f(params)", true],
])("with the params %s, %s reads what can change: %s", (pattern, body, expected) => {
  const [text, objectParams] = [`(r) => ${body}`, Object.entries({ day: true, deep: false })];
  const module = `withParams(schema, (${pattern}) => rows.map(${text}));`;
  const functions = [text, "(r) => bump()"].map(functionOf);
  expect(effectsOf(functions, module, { haveResource: [], objectParams })[0]!.reads).toBe(expected);
});

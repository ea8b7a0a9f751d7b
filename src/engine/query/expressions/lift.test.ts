import { expect, test } from "vitest";
import { lifted } from "../../../../test/support/lifted.ts";
import { functionOf } from "./compile.ts";
import { constant, operator } from "./expression.ts";
import { foldVarying } from "./fold-varying.ts";
import { interpret } from "./interpret.ts";
import { opaqueReasons, print } from "./print.ts";
import { decodeExpression, encodeExpression } from "./serialize.ts";
import { isMovable, simplify, substitute } from "./tree.ts";
import { mayFail } from "./typing.ts";
import { ANY, NUMBER, nullable, STRING, type ValueType } from "./value-type.ts";

const objectOf = (fields: Record<string, ValueType>): ValueType => ({
  kind: "object",
  fields: new Map(Object.entries(fields)),
});
const ROW = objectOf({ n: NUMBER, s: STRING, o: nullable(STRING), d: { kind: "date" } });
const LARGE = `// node_modules/a/a.js\nvar a = "${"x".repeat(2e6)}";\n// b.js\nvar b = "${"y ".repeat(2e5)}";\n// c.js\n`;

test.each(
  [
    [
      "var since = (from) => (r) => r.d >= new Date(from);",
      "since('2024-01-01')",
      "d >= 2024-01-01",
    ],
    [
      "var among = (key, all) => (r) => all.includes(r[key]);",
      "among('s', ['a'])",
      '["a"].includes(s)',
    ],
    ["var among = (...all) => (r) => all.includes(r.n);", "among(1, 2)", "[1, 2].includes(n)"],
    [
      "var all = (...fs) => (r) => fs.every((f) => f(r));",
      "all((r) => r.n > 1, (r) => r.n < 5)",
      "n > 1 && n < 5",
    ],
    [
      "",
      "({ n, s }) => { if (s !== 'a') return false; const m = n * 2; return m > 1; }",
      's === "a" && n * 2 > 1',
    ],
    ["", "(r) => { let k = 'a'; if (r.n > 1) k = 'b'; return k; }", 'n > 1 ? "b" : "a"'],
    [
      "",
      "(r) => { switch (r.n) { case 1: return 'a'; default: return r.s; } }",
      'n === 1 ? "a" : s',
    ],
    ["", "(r) => r.o !== void 0 && r.o.length > 3", "o !== undefined && o.length > 3"],
    [
      "",
      "(r) => { const all = new Set([1]), it = { ...r }; it.k = all.has(it.n); return it; }",
      "{ ...record, k: Set(1).has(n) }",
    ],
    ["", "(r) => r.s.split(',').some((w) => w === 'a')", 's.split(",").some(it => it === "a")'],
    ["", "(r) => [r.s, r.o].filter(Boolean).length", "[s, o].filter(it => Boolean(it)).length"],
    [
      "var MASKS = [[/a/g, 'b'], ['c', 'd']];",
      "(r) => MASKS.reduce((s, [from, to]) => s.replace(from, to), r.s)",
      's.replace(/a/g, "b").replace("c", "d")',
    ],
    ["var over = (path, key) => (r) => key(r) > 1;", "over(process.env.N, (r) => r.n)", "n > 1"],
    ["", "(r) => /a/gi.test(r.s)", "/a/i.test(s)"],
    ["", "(r) => Math.max(0, ...[r.n, 1])", "Math.max(0, Math.max(n, 1))"],
    ["var URL = 'a';", "(r) => r.s === URL", 's === "a"'],
    ["", "(r) => r.s.split('/').pop()", 's.split("/").at(-1)'],
    [
      "var WORDS = new Set(['a', 'b']);",
      "(r) => [...WORDS].some((word) => r.s.includes(word))",
      's.includes("a") || s.includes("b")',
    ],
    [
      "var WEIGHTS = { n: 2 };",
      "(r) => { let sum = 1; for (const key in WEIGHTS) sum += WEIGHTS[key] * r[key]; return sum; }",
      "1 + 2 * n",
    ],
    ["", "(r) => ['o', 's'].filter((key) => !r[key]).length", "(!o ? 1 : 0) + (!s ? 1 : 0)"],
    ["", "(r) => [1, 5].findLast((it) => it < r.n)", "5 < n ? 5 : 1 < n ? 1 : undefined"],
    ["", "(r) => r.d instanceof Date", "isDate(d)"],
    ["", "(r) => Object.values({ b: r.n, 1: 2 }).reduce((sum, it) => sum - it, 0)", "-2 - n"],
    [
      "var pick = (r, keys) => Object.fromEntries(keys.map((key) => [key, r[key]]));",
      "(r) => pick(r, ['s', 'n'])",
      "{ s, n }",
    ],
    [
      "",
      "(r) => { const all = []; if (r.n > 1) all.push('a', r.s); all.push(1); return all.length; }",
      "(n > 1 ? 2 : 0) + 1",
    ],
    ["", "(r) => JSON.stringify([r.n, r.o])", "JSON.stringify([n, o])"],
    [
      "var TIERS = [{ to: 5, name: 'a' }];",
      "(r) => TIERS.find((it) => r.n < it.to)?.name",
      '(n < 5 ? {...} : undefined) == null ? undefined : n < 5 ? "a" : undefined',
    ],
    ["", "(r) => r.o?.trim()", "o == null ? undefined : o.trim()"],
    ["", "(r) => r.d.toISOString().slice(0, 7)", "d.toISOString().slice(0, 7)"],
    [
      "var { round } = Math, RATES = { a: 1 };",
      "(r) => round(r.n * (RATES[r.s] ?? 1))",
      "Math.round(n * ({...}[s] ?? 1))",
    ],
    [
      "var config = { path: 'a', day: new Date(0) }; [].push(config.path);",
      "(r) => r.d > config.day",
      "d > 1970-01-01",
    ],
    [
      "function load() { const all = new Set(); all.add(1); return all; } var IDS = load();",
      "(r) => IDS.has(r.n)",
      "Set(1).has(n)",
    ],
    [
      "var day = new Date(0); day.setUTCDate(2); let n = 1; n++;",
      "(r) => r.d < day || r.n < n",
      "d < 1970-01-02 || n < 2",
    ],
    [
      "",
      "withParams({ all: ['a'] }, (p) => (r) => (!p.n || r.n > p.n) && p.all.includes(r.s))",
      '["a"].includes(s)',
    ],
    [
      "var TIERS = [[5, 'a']];",
      "(r) => { for (const [n, s] of TIERS) if (r.n > n) return s; }",
      'n > 5 ? "a" : undefined',
    ],
    ["var RULES = [{ is: (r) => r.n > 1 }];", "(r) => RULES.some((it) => it.is(r))", "n > 1"],
    [
      "var byLength = (a, b) => a.length - b.length, ALL = ['a'].sort(byLength);",
      "(r) => ALL.includes(r.s)",
      '["a"].includes(s)',
    ],
    [`${LARGE}var twice = (r) => r.n * 2;`, "(r) => twice(r)", "n * 2"],
  ].map(([module, source, text]) => [source!, text!, module!]),
)("%s is %s, which may move and cannot fail", async (source, text, module) => {
  const e = simplify((await lifted(module, source)).e, ROW);
  expect([print(e), opaqueReasons(e), isMovable(e, ROW), mayFail(e, ROW)]).toEqual([
    text,
    [],
    true,
    false,
  ]);
});

test.each(
  [
    "let x = [1]; var f = () => { x = []; };",
    "var x = [1], y = { x }, f = () => y.x.pop();",
    "var y = { x: [1] }, { x } = y, f = (key) => y[key].pop();",
    "var x = [1], get = () => x, f = () => get().pop();",
    "var y = [1], same = (it) => it, x = same(y), f = () => y.pop();",
    "var x = [1], y = new Map([[1, x]]), f = () => { for (const [, it] of y) it.pop(); };",
    "var x = [1], y = { x, has() { this.x.pop(); } }, f = () => y.has();",
    "var x = [1], y = { x, has: pop }, f = () => y.has(); function pop() { this.x.pop(); }",
    "var y = { x: [1], has: pop }, { x } = y, f = () => y.has(); function pop() { this.x.pop(); }",
    "var x = [1], y = { x }, f = () => y.has(); y.has = function () { this.x.pop(); };",
    "var y = [1], x = new (class { filter() { return y; } })().filter(), f = () => y.pop();",
    "var y = [[1]], z = [...y], x = z[0], f = () => y[0].pop();",
    "var x = [1], f = () => Array.prototype.pop.call(x);",
    "var x = [1], f = () => x.valueOf().pop();",
    "var x = [1]; class A { n = x.pop(); }",
    "var x = [1], f = async () => x; f().then(() => {});",
    "var x = new Proxy([1], {});",
    "var x = new Uint8Array(1);",
    "var y = [1], x = ((it) => it)(y), f = () => y.pop();",
    `var x = [1];\n// b.js\nvar f = () => x.pop("${"y ".repeat(2e5)}");`,
  ].map((it) => [it.slice(0, 90), it]),
)("x is no constant after %s", async (_, module) => {
  expect(isMovable((await lifted(module, "(r) => x.includes(r.n)")).e)).toBe(false);
});

test("a method of an unknown value proves nothing", async () => {
  expect(isMovable((await lifted("", "(r) => r.s.trim()")).e, objectOf({ s: ANY }))).toBe(false);
});

test("a field is found through spreads, by the types", async () => {
  const { e, expressions } = await lifted(
    "",
    "({ n, k }) => n > k",
    "([a, b]) => ({ ...a, ...b })",
  );
  const pair: ValueType = { kind: "tuple", items: [ROW, nullable(objectOf({ k: NUMBER }))] };
  expect(print(substitute(e, expressions[1]!, pair))).toBe("[0].n > [1]?.k");
});

test("a constant does not travel: each thread takes its own", async () => {
  const load = (key: string) => lifted(`var KEY = "${key}";`, "(r) => KEY && r.s === KEY");
  const [planner, slot, odd] = [await load("secret"), await load("other"), await load("")];
  const json = JSON.stringify(
    encodeExpression(operator("&&", planner.e, constant(-0)), planner.functions),
  );
  const decode = ({ functions, context }: typeof slot) =>
    decodeExpression(JSON.parse(json), functions, context);
  expect(json).not.toContain("secret");
  expect(functionOf(await decode(slot))({ s: "other" })).toBe(-0);
  await expect(decode(odd)).rejects.toThrow("in every thread");
});

const MONEY = `var M = class _M { static RATE = 2; static net(r) { return r.n * _M.RATE; }
  static gross(r) { return this.net(r) + this.RATE; } `;
const RANGE = "var R = class { constructor(hi) { this.hi = hi; } has(n) { return n < this.hi; } ";
const WIDER = `${RANGE} }, W = class extends R { has(n) { return super.has(n - 1); } `;
const ENUM = `var E = ((E2) => { E2[E2["A"] = 0] = "A"; return E2; })(E || {});`;
const SPACE = `var S; ((S2) => { S2.MIN = 3; function big(r) { return r.n > S2.MIN; } S2.big = big; })(S || (S = {}));`;

test.each([
  [`${MONEY} };`, "M.gross(r)", "n * 2 + 2"],
  [`${RANGE} }, low = new R(5);`, "low.has(r.n)", "n < 5"],
  [`${RANGE} };`, "new R(r.n).has(1)", "1 < n"],
  [
    "var L = class { by = 2; constructor(r) { this.r = r; } get n() { return this.r.n * this.by; } };",
    "new L(r).n",
    "n * 2",
  ],
  [`${WIDER} }, wide = new W(5);`, "wide.has(r.n)", "n - 1 < 5"],
  [`${WIDER} }, V = class extends W {}, wide = new V(5);`, "wide.has(r.n)", "n - 1 < 5"],
  [`${WIDER} }, low = new R(5);`, "low.has(r.n)", "n < 5"],
  [`${MONEY} static ZERO = new _M(); static ALL = [new _M()]; };`, "M.gross(r)", "n * 2 + 2"],
  [ENUM, "E[r.n] + E.A", "{...}[n] + 0"],
  [SPACE, "S.big(r)", "n > 3"],
])("with %s, %s is inlined", async (module, body, expected) => {
  expect(print(simplify((await lifted(module, `(r) => ${body}`)).e, ROW))).toBe(expected);
});

test.each([
  [`${MONEY} static bump() { this.RATE++; } };`, "M.gross(r)"],
  [`${MONEY} n = 1; static ONE = new _M(); }, f = () => M.ONE.n++;`, "M.ONE.n + r.n"],
  [`${MONEY} static bump = () => _M.RATE++; };`, "M.gross(r)"],
  [`${MONEY} bump() { this.constructor.RATE++; } };`, "M.gross(r)"],
  [`${MONEY} static bump = bump; }; function bump() { this.RATE++; }`, "M.gross(r)"],
  [`${MONEY} }; var N = class extends M { static f() { M.RATE = 1; } };`, "M.gross(r)"],
  [`${MONEY} static get x() { return 1; } };`, "M.x"],
  [`${RANGE} grow() { this.hi++; } }, low = new R(5);`, "low.has(r.n)"],
  [`${RANGE} leak(all) { all.push(this); } }, low = new R(5);`, "low.has(r.n)"],
  [`${RANGE} }, low = new R(5), f = () => { low.hi = 1; };`, "low.has(r.n)"],
  [`${RANGE} }, low = new R(5), f = () => { R.prototype.has = f; };`, "low.has(r.n)"],
  [`${RANGE} }, f = () => { R.prototype.has = f; };`, "new R(r.n).has(1)"],
  [`${RANGE} grow() { return this.hi++; } };`, "new R(r.n).grow()"],
  [`${RANGE} set hi(n) {} };`, "new R(r.n).has(1)"],
  ...[
    `${WIDER} grow() { this.hi++; } }`,
    `${WIDER} grow() { super.hi = 9; } }`,
    `${WIDER} grow() { super.valueOf().hi++; } }`,
    `${WIDER} }, f = () => { R.prototype.has = f; }`,
    `${WIDER} }, f = () => { W.prototype.has = f; }`,
    `${WIDER} }, f = (g) => g(R)`,
    `${RANGE} grow() { this.hi++; } }, W = class extends R {}`,
    `${RANGE} static patch(f) { this.prototype.has = f; } }, W = class extends R {}`,
    `${RANGE} }, mix = (B) => class extends B {}, W = class extends mix(R) {}`,
    "var W = class extends Set { constructor(n) { super([n]); } }",
  ].map((module) => [`${module}, wide = new W(5);`, "wide.has(r.n)"]),
  [`${MONEY} }; var N = class extends M { static f() { this.RATE++; } };`, "N.gross(r)"],
  [`${ENUM} var f = () => { E.A = 1; };`, "E[r.n]"],
  [`${SPACE} var f = () => { S.MIN++; };`, "S.big(r)"],
  [SPACE.replace("S2.big =", "S2.f = () => S2.MIN++; S2.big ="), "S.big(r)"],
  ["var z = { n: 0 }, S = structuredClone({ a: z, b: z }); var f = () => S.a.n++;", "S.b.n"],
  ['var T = { "@": [] }; var f = () => T["@"].push(1);', "T[r.s].length"],
  ["var z = { n: 0 }, T = [1].map(() => z); var f = () => z.n++;", "T[r.n].n"],
  ["var z = { n: 0 }, T = [1].map(() => ({ z })); var f = () => z.n++;", "T[r.n].z.n"],
  ["var A = [{ n: 0 }], T = Array.from(A, (it) => it); var f = () => A[0].n++;", "T[r.n].n"],
  ["var T = [1].map(() => ({ n: 0 })); var f = () => T[0].n++;", "T[r.n].n"],
  ["var z = { n: 0 }, T = []; T.push(z); var f = () => z.n++;", "T[r.n].n"],
  ["var A = [{ n: 0 }], T = []; T.push(...A); var f = () => A[0].n++;", "T[r.n].n"],
  ["var z = { n: 0 }, T = new Map(); T.set(1, { z }); var f = () => z.n++;", "T.get(r.n).z.n"],
  [
    "var z, L = { map: (g) => [(z = g())] }, T = L.map(() => ({ n: 0 })); var f = () => z.n++;",
    "T[r.n].n",
  ],
  ["var G = /x/; G.n = 0; var f = () => ++G.n;", "G.n"],
  ["var S = { n: 0, add() { super.n = 1; } }; var f = () => S.add();", "S.n"],
  [
    "var box = { n: 0 }; function* each() { this.box.n++; } var T = { box, [Symbol.iterator]: each }; var f = () => { for (const _ of T); };",
    "box.n",
  ],
])("with %s, %s may change", async (module, body) => {
  expect(opaqueReasons((await lifted(module, `(r) => ${body}`)).e)).not.toEqual([]);
});

test("a table is a constant even if its keys are the names of methods", async () => {
  const module = "var T = { flat: { day: 1 }, search: 60 * 1000, map: -1 };";
  expect(opaqueReasons((await lifted(module, "(r) => T[r.s] + 1")).e)).toEqual([]);
});

test("Object.assign runs as written, since a field named __proto__ sets the prototype", async () => {
  const { e } = await lifted("", "(r) => Object.assign({}, r).n > 1");
  expect(opaqueReasons(e)).toEqual(["calls Object.assign()"]);
});

test("a function that loops may be applied to its own result", async () => {
  const source = "(r) => ({ all: r.all, n: r.all.reduce((sum, _, at) => sum + at + r.n, 0) })";
  const { functions, expressions } = await lifted("", source);
  const [f, e] = [functions[0]!, expressions[0]!];
  const record = { all: [7, 8, 9], n: 1 };
  const twice = substitute(e, e, ANY);
  expect(opaqueReasons(twice)).toEqual([]);
  expect(functionOf(twice)(record)).toEqual(f(f(record)));
  expect(interpret(twice, record)).toEqual(f(f(record)));
});

test.each([
  ["(r) => r.all.some((it) => it > r.n)", "all.some(it => it > n)"],
  [
    "(r) => { let n = 0; for (const _ of r.all) n++; return n; }",
    "all.for((state, it) => [state + 1], 0)[0]",
  ],
  [
    "(r) => { const o = []; for (const it of r.all) if (it) o.push(it); return o; }",
    "all.collect(it => it ? [it] : [])",
  ],
  ["(r) => r.all.map((it, _, all) => all[it])", "all.map(it => all[it])"],
  ["(r) => r.all.slice(1).map((it, _, all) => all[it])", "opaque(all)"],
  ["(r) => [r.n, ...r.all]", "[n].concat([...all])"],
  ["(r) => { let { n } = r; while (n > r.m) n /= 2; return n; }", "loop(n, m)[0]"],
  ["(r) => { const o = {}; return r.all.map(() => o); }", "all.map(it => {  })"],
  [
    "(r) => { let n; for (const it of r.all) { n = it; break; } return n; }",
    "all.for((state, it) => [it, 1], undefined, 0)[0]",
  ],
  [
    "(r) => { let n = 0; for (let i = 1; i < r.all.length; i++) n += r.all[i]; return n; }",
    'range(1, all.length, "<", 1).for((state, it) => [state + all[it]], 0)[0]',
  ],
  [
    "(r) => { const o = []; r.all.forEach((it, i) => o.push(i)); return o; }",
    "all.collect(it => [index])",
  ],
])("%s is %s", async (source, text) => {
  expect(print((await lifted("", source)).e)).toBe(text);
});

// The optimizer would evaluate it for a record whose `n` is huge, and that the function never gets.
test.each([
  "(r) => { let n = 0; for (let i = 0; i < r.n; i++) n++; return n; }",
  "(r) => { let { n } = r; while (n > 1) n /= 2; return n; }",
  "(r) => Array.from({ length: r.n }, (_, i) => i).includes(3)",
  "(r) => r.n > 1 && Array.from({ length: 4e9 }, () => r.n)",
  "(r) => { const d = new Date(r.d); do d.setDate(d.getDate() + 1); while (d < r.n); return d; }",
])("%s is exact, but stays in its place", async (source) => {
  const { e } = await lifted("", source);
  expect([opaqueReasons(e), isMovable(e, ROW)]).toEqual([[], false]);
});

test.each([
  "for (const d = new Date(0); d < r.d; d.setDate(d.getDate() + 1)) all.push(d);",
  "for (let d = new Date(0), n = 0; n < 2; n++, d.setUTCDate(9)) all.push(d);",
  "for (const d = new Date(0); d < r.d; d.setDate(d.getDate() + 1)) all.push(wrap(d));",
])("a date that is kept and then set is the same object in %s", async (loop) => {
  const source = `(r) => { const all = []; ${loop} return all; }`;
  const { e } = await lifted("var wrap = (d) => ({ d });", source);
  expect(opaqueReasons(e)).not.toEqual([]);
});

test("a loop that disposes of its items is opaque", async () => {
  const { e } = await lifted("", "(r) => { for (using it of [r.o]); return 1; }");
  expect(opaqueReasons(e)).toEqual(["has a using declaration"]);
});

test.each(["r.o ?? [TAG]", "r.n ? new Date(TAG) : r.d"])(
  "each record gets its own %s, although it follows from a varying constant",
  async (value) => {
    const { e } = await lifted("var TAG = process.env.NO_SUCH ?? '2024';", `(r) => ${value}`);
    const f = functionOf(foldVarying(e));
    expect(f({ n: 1 }, {})).toEqual(f({ n: 1 }, {}));
    expect(f({ n: 1 }, {})).not.toBe(f({ n: 1 }, {}));
  },
);

test("toSorted leaves bytes as they are", async () => {
  const { e } = await lifted("", "(r) => r.bytes.toSorted()");
  const bytes = Buffer.of(2, 1);
  expect([...(functionOf(e)({ bytes }, {}) as Buffer), ...bytes]).toEqual([1, 2, 2, 1]);
});

test("the callback of a replace in a constant is folded", async () => {
  const { e } = await lifted(
    "",
    '(r) => r["unit_price".replace(/_(.)/g, (_, c) => c.toUpperCase())]',
  );
  expect(print(e)).toContain("unitPrice");
  expect(opaqueReasons(e)).toEqual([]);
});

test.each([
  "var T = Array.from({ length: 3 }, (_, id) => ({ id }));",
  'var T = "1,2".split(",").map((it) => { const id = Number(it); return { id, text: it.trim() }; });',
  "var T = []; for (let id = 0; id < 3; id++) T.push({ id, tags: [id] });",
])("with %s, the records of a table are constants", async (module) => {
  const { e } = await lifted(module, "(r) => T.find((it) => it.id === r.n)?.id");
  expect(opaqueReasons(e)).toEqual([]);
});

import { runInThisContext } from "node:vm";
import * as fc from "fast-check";
import * as sheaf from "sheaf";
import { expect, test } from "vitest";
import { exportNames, recipes } from "../../api/recipes.ts";
import type { Guarantee } from "./copy-context.ts";
import { moduleOf } from "./copy-job.ts";
import { liveJob } from "./live-job.ts";

const sourceOf = (value: object, guarantee: Guarantee = "equal") =>
  moduleOf({ ...liveJob(sheaf.from([]), "/"), value }, guarantee);
/** The test runner would rewrite functions in this file. */
const made = (body: string) => runInThisContext(`(() => { "use strict"; ${body} })()`, "/a.js");

async function copyOf<T extends object>(value: T): Promise<T> {
  const source = await sourceOf(value);
  if (typeof source !== "string") throw new Error(source.reason);
  return made(source.replace(/export default (.*)\n.*\n$/, "return $1"));
}

test("a copy has equal values, as data and beside functions", async () => {
  const values = await fc.sample(
    fc.anything({
      withBigInt: true,
      withDate: true,
      withMap: true,
      withSet: true,
      withNullPrototype: true,
      withSparseArray: true,
      withTypedArray: true,
      stringUnit: "binary",
    }),
    { seed: 1, numRuns: 400 },
  );
  const original = values.map((value, index) => (index % 2 ? { value } : { value, f: Math.abs }));
  expect(await copyOf(original)).toStrictEqual(original);
});

test.each([
  [
    "a variable that two functions share",
    "let n = 5; const up = () => ++n, get = () => n; return () => [up(), get()];",
  ],
  [
    "two counters",
    "const make = (n) => () => ++n, a = make(1), b = make(7); return () => [a(), a(), b()];",
  ],
  ["a cycle", "const a = { list: [] }; a.list.push(a); return () => a.list[0] === a;"],
  ["a weak map", "const key = {}, weak = new WeakMap([[key, 3]]); return () => weak.get(key);"],
  [
    "a static private field",
    "class A { static #n = 1n; static up() { return ++this.#n; } } A.up(); return () => A.up();",
  ],
  [
    "an instance with a replaced method",
    "class A { n = 2; f() { return 1; } } A.prototype.f = function () { return this.n; }; const a = new A(); return () => [a.f(), a instanceof A];",
  ],
  [
    "symbols and accessors",
    "const s = Symbol('s'), o = { [s]: 1, get twice() { return 2 * this[s]++; } }; return () => o.twice;",
  ],
  [
    "a pattern in the middle of a text",
    "const re = /./g; re.test('abc'); return () => re.exec('abc')[0];",
  ],
  [
    "a field named __proto__",
    "const o = JSON.parse('{\"__proto__\": 1}'); o.f = isNaN; return () => Object.keys(o);",
  ],
  [
    "a property of a bound function",
    "const f = Object.assign(isNaN.bind(null), { unit: 'm' }); return () => f.unit;",
  ],
  [
    "values of Temporal",
    `const zoned = Temporal.ZonedDateTime.from("2024-10-27T02:30:00.000000001+01:00[Europe/Berlin]");
    const all = [zoned, zoned.toInstant(), zoned.toPlainDate().withCalendar("hebrew")];
    const span = Temporal.Duration.from({ days: -1, milliseconds: -1500 });
    return () => [all.map(String), span.days, span.milliseconds];`,
  ],
  ["strings that look like code", "const s = '`\\0${\\u2028\\\\\"'; return () => s;"],
])("a copy with %s behaves as the original", async (_what, body) => {
  const original = made(body);
  const copy = await copyOf(original);
  expect([copy(), copy()]).toEqual([original(), original()]);
});

test.each([
  ["const p = Promise.resolve(); return () => p;", '"p" (Promise)'],
  ["const a = new (class A { #n; })(); return () => a;", '"a" (A)'],
  ["const a = new (class A { #f() {} })(); return () => a;", '"a" (A)'],
  ["const it = [1].values(); return () => it;", "cannot read"],
  ["const it = (function* () {})(); return () => it;", "cannot read"],
  ["const { compare } = new Intl.Collator(); return () => compare;", '"compare"'],
  ["const make = (n) => () => ++n; return [make(1), make(1)];", 'assigns to "n"'],
  ["return function () { return () => this.n; }.call({});", '"this"'],
  ["const m = Object.assign(new Int8Array(6), { width: 3 }); return () => m;", '"m" (Int8Array)'],
  ["return () => eval('1');", "eval"],
])("%s is refused", async (body, reason) => {
  await expect(copyOf(made(body))).rejects.toThrow(reason);
});

test.each([
  "class A { static n = 0; id = ++this.constructor.n; } return () => new A();",
  "class A { static n = 0; constructor() { new.target.n++; } } return () => new A();",
  "class A { f() { this.constructor.all.add(1); } } class B extends A { static all = new Set(); } return () => new B().f();",
  "class A { f() { this.all.add(1); } } A.prototype.all = new Set(); return () => new A().f();",
  "class A { static n = 0; } const next = (it) => ++it.n; return () => next(A);",
  "class A { static n = 0; static f() { this.n++; } } class B extends A {} return () => B.f();",
  "const Error = { captureStackTrace: (_, it) => it.n++ }; class A { static n = 0; constructor() { Error.captureStackTrace(this, this.constructor); } } return () => new A();",
  "class A {} A.I = class { static n = 0; }; A.self = A; return () => Object.assign(A.I, { n: 1 });",
  "const list = { add: [].push }; return () => list.add(1);",
  "const ids = new Map(); return (id) => ids.getOrInsert(id, 1);",
  "const ids = new Map(); return (id) => ids.getOrInsertComputed(id, () => 1);",
  "class R { n = 0; [Symbol.dispose]() { this.n++; } } const r = new R(); return () => { using it = r; };",
  "class R { n = 0; [Symbol.dispose]() { this.n++; } } const all = [new R()]; return () => { for (using it of all); };",
])("%s may change something", async (body) => {
  expect(await sourceOf(made(body), "stateless")).toMatchObject({
    reason: expect.stringMatching(/may change/),
  });
});

test.each([
  "return function (a) { a = 2; return arguments[0]; };",
  "return (a) => { if (a) { function g() {} } return typeof g; };",
])("%s may give something else in a thread", async (body) => {
  expect(await sourceOf(made(body), "equivalent")).toMatchObject({
    reason: expect.stringMatching(/it uses the/),
  });
});

test.each([
  "class A { static MAX = 3; f() { return A.MAX; } } return () => [new A().f(), A.MAX];",
  "class A { name = this.constructor.name; f() { return new this.constructor(); } } return () => new A();",
  "class E extends Error { constructor() { super(); Object.setPrototypeOf(this, new.target.prototype); Error.captureStackTrace(this, this.constructor); } } return () => new E();",
  "class A { static K = 2; f(n) { return n * this.constructor.K; } } return () => new A().f(1);",
  "class A { static K = 2; static f(n) { return n * A.K; } } class B extends A {} return () => [B.f(1), [1].map(A.f)];",
  "const f = Object.assign((n) => n, { version: 1 }); return () => f.call(null, 1);",
  "const all = { max: Math.max, f: (a) => a }; return () => all.max(all.f(1));",
  "return () => [process.argv[2], process.argv.slice(2), process.argv.includes('-v')];",
])("%s gives the same in a thread", async (body) => {
  expect(await sourceOf(made(body), "equivalent")).toBeTypeOf("string");
});

test("every exported function is recorded, or does not build a part of a job", () => {
  const plain = Object.entries(sheaf).filter(
    ([, f]) => typeof f === "function" && !String(f).startsWith("function wrapper("),
  );
  expect(
    plain
      .map(([name]) => name)
      .filter((name) => /^[a-z]/.test(name))
      .sort(),
  ).toEqual(
    "compareUtf8 dayIn dependsOn distinctWords hashOf max min monthIn run sum weekIn wordBytes words".split(
      " ",
    ),
  );
  expect(recipes.get(sheaf.text())?.name).toBe(exportNames.get(sheaf.text));
});

/**
 * Ordinary scripts that pass a dataset as a value print what the same code prints on arrays. Each
 * also says where its queries must run, so that neither way can stand in for the other.
 */

import { execFile } from "node:child_process";
import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { RunFolder } from "./support/run-folder.ts";

const ON_ARRAYS = `const lazy = (get) => ({ get, ...Object.fromEntries(["map", "filter", "flatMap"].map(
  (name) => [name, (f) => lazy(() => get()[name]((record) => f(record)))])) });
exports.from = ([...records]) => lazy(() => records);
exports.all = async (query) => query.get();`;
const ON_SHEAF = `exports.from = require("sheaf").from;
exports.all = (query) => query.toArray({ slots: 2, onEvent({ type, slots }) {
  if (type === "job-started") console.error(slots === 2 ? "threads" : "caller");
} });`;
const FILES = {
  "shop.mjs": `console.log("shop loads");
export const settings = { least: 0 };
export let rate = 1;
export const setRate = (value) => { rate = value; };
export const priced = (n) => n * rate;
let ids = 0;
export const nextId = () => ++ids;`,
  "node_modules/money/index.js": `var mode = "round";
function Money(n) { this.n = n; }
Money.prototype.whole = function () { return Math[mode](this.n); };
Money.set = function (name) { mode = name; };
module.exports = Money;`,
};

/** `N` is a dataset of 1 to 4, and `show` prints a dataset. */
const IN_THREADS = {
  "an assignment after the run": "let k = 2; await show(N.filter((n) => n > k)); k = 4;",
  "an assignment between two runs":
    "let k = 1; const q = N.map((n) => n * k); await show(q); k = -0; await show(q);",
  "a loop": "for (const k of [1n, 2n]) await show(N.map((n) => BigInt(n) ** k));",
  "a function, twice at once":
    "const above = (k) => all(N.filter((n) => n > k)); console.log(await Promise.all([above(1), above(3)]));",
  "a setting of another module":
    'import { settings } from "./shop.mjs"; settings.least = 3; await show(N.filter((n) => n >= settings.least));',
  "a setter of another module":
    'import * as shop from "./shop.mjs"; shop.setRate(7); await show(N.map((n) => shop.priced(n) + shop.rate));',
  "a shuffled array":
    "const ids = [...Array(500).keys()].sort(() => Math.random() - 0.5); console.log(String(await all(from(ids).map((n) => n))) === String(ids));",
  "the time at the start":
    "const at = new Date(), r = Math.random(); console.log((await all(N.map(() => [at.getTime(), r]))).every(([t, x]) => t === +at && x === r));",
  "an array that grows after from()":
    "const a = [1]; const q = from(a); a.push(2); await show(q.map((n) => n + a.length));",
  "a table of objects":
    "const t = new Map([[1, { tags: ['a'] }]]); await show(N.map((n) => { const row = t.get(n); return row?.tags.join() ?? '-'; }));",
  "rows known by their identity":
    "const rows = [{ a: 1 }, { a: 1 }], bad = new Set([rows[1]]); await show(from(rows).map((row) => bad.has(row)));",
  "two closures of one factory":
    "const times = (k) => (n) => n * k; const [a, b] = [times(2), times(3)]; await show(N.map((n) => ({ x: a(n), y: b(n), name: times.name })));",
  "mutual recursion":
    "function even(n) { return n === 0 || odd(n - 1); } function odd(n) { return n > 0 && even(n - 1); } await show(N.filter(even));",
  "shadowed names and shorthands":
    "const k = [5], j = k, Math = { abs: () => 9 }, z = 1; await show(N.map((n) => n + k[0]).map((k) => ({ k, z, j: j[0], m: Math.abs(k) })));",
  "a global and the environment":
    "globalThis.factor = 3; process.env.UNIT = 'kg'; await show(N.map((n) => n * factor + globalThis.factor + process.env.UNIT));",
  "modules of Node, patterns and Intl":
    'import { createHash } from "node:crypto"; import path from "node:path"; const re = /\\d/g, de = new Intl.NumberFormat("de"); await show(N.map((n) => path.posix.join(createHash("md5").update(String(n)).digest("hex").replace(re, ""), de.format(n / 8))));',
  "classes with a static initializer":
    "let made = 0; class A { static id = ++made; #n; constructor(n) { this.#n = n; } get n() { return this.#n; } } class B extends A { twice() { return 2 * super.n; } } await show(N.map((n) => [new B(n).twice(), A.id, B.name]));",
  "a generator and a method":
    "const o = { *upTo(n) { while (n > 2) yield n--; } }; await show(N.flatMap((n) => [...o.upTo(n)]));",
  "a request at the top level, and a handler": `import { createServer } from "node:http";
const server = createServer(async ({ url }, response) => { console.log(url); response.end(String(await all(N.map((n) => url + n)))); });
await new Promise((done) => server.listen(0, "127.0.0.1", done));
const answer = await (await fetch("http://127.0.0.1:" + server.address().port + "/a")).text();
await show(N.map((n) => answer.slice(n))); server.close();`,
};
const IN_CALLER = {
  "a counter": "let i = 0; await show(N.map((n) => n * ++i)); console.log(i);",
  "a counter in another module":
    'import { nextId } from "./shop.mjs"; await show(N.map(nextId)); console.log(nextId());',
  "a set of seen values":
    "const seen = new Set(); await show(N.filter((n) => !seen.has(n % 2) && !!seen.add(n % 2))); console.log(seen);",
  "a change through an alias":
    "const t = new Map([[0, { n: 0 }]]); await show(N.map((n) => { const { 0: row } = [t.get(0)]; return (row.n += n); })); console.log(t);",
  "a change in a helper":
    "const log = [], note = (to, n) => to.push(n); await show(N.map((n) => note(log, n))); console.log(log);",
  "a change in a callback":
    "const rules = [{ hits: 0 }]; await show(N.filter(() => rules.some((rule) => rule.hits++ > 1))); console.log(rules);",
  "a field of a function":
    "function next() { return ++next.last; } next.last = 0; await show(N.map(next)); console.log(next.last);",
  "a static private table":
    "class R { static #t = new Map(); static set(k, v) { this.#t.set(k, v); } static of(k) { return this.#t.get(k) ?? 1; } } R.set(2, 9); await show(N.map((n) => R.of(n)));",
  "a configured package":
    'import Money from "money"; Money.set("floor"); await show(N.map((n) => new Money(n + 0.9).whole()));',
  "this in a method":
    "class R { #k = 3; go() { return show(N.map((n) => n * this.#k)); } } await new R().go();",
  "a bound method":
    "const out = []; await show(N.map((n) => n).filter(((push) => (n) => push(n) > 1)(out.push.bind(out)))); console.log(out);",
  "a getter and a proxy":
    "let i = 0; const o = { get next() { return i++; } }, p = new Proxy({}, { get: (_, key) => key }); await show(N.map((n) => o.next + p[n]));",
  "an iterator":
    "const it = ['a', 'b', 'c', 'd'].values(); await show(N.map(() => it.next().value));",
  "a pattern with a position": "const re = /a/g; await show(N.map(() => re.test('a')));",
  "a method added to numbers":
    "Number.prototype.twice = function () { return 2 * this; }; await show(N.map((n) => n.twice()));",
  "a mocked clock": "Date.now = () => 5; await show(N.map((n) => n + Date.now()));",
  "a mocked function of Node":
    'import os from "node:os"; os.arch = () => "z80"; await show(N.map(() => os.arch()));',
  "a context of a request":
    'import { AsyncLocalStorage } from "node:async_hooks"; const s = new AsyncLocalStorage(); console.log(await Promise.all(["a", "b"].map((id) => s.run(id, () => all(N.map((n) => s.getStore() + n))))));',
};

async function printed(script: string, engine: string) {
  const program = `import { all, from } from "./engine.cjs";
const N = from([1, 2, 3, 4]), show = async (query) => console.log(await all(query));\n${script}`;
  using folder = new RunFolder({ ...FILES, "engine.cjs": engine, "program.mjs": program });
  mkdirSync(folder.at("node_modules"), { recursive: true });
  symlinkSync(join(import.meta.dirname, "../.."), folder.at("node_modules/sheaf"));
  return await promisify(execFile)(process.execPath, ["program.mjs"], { cwd: folder.path });
}

test.each([
  ...Object.entries(IN_THREADS).map((shape) => [...shape, "threads"] as const),
  ...Object.entries(IN_CALLER).map((shape) => [...shape, "caller"] as const),
])("a script with %s prints what it prints on arrays", async (_what, script, place) => {
  const [expected, actual] = await Promise.all([
    printed(script, ON_ARRAYS),
    printed(script, ON_SHEAF),
  ]);
  expect(actual.stdout).toBe(expected.stdout);
  expect([...new Set(actual.stderr.trim().split("\n"))]).toEqual([place]);
});

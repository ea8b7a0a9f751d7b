import { expect, test } from "vitest";
import { lifted } from "../../../../../test/support/lifted.ts";
import { print } from "../print.ts";
import { moduleTree } from "./function-code.ts";
import { Variables } from "./variables.ts";
import { mayVary } from "./varying.ts";

test.each([
  ["var { random } = Math, ON = random() >= 0;", "(r) => (ON ? r.n : r.s)"],
  ["var ON = process.pid > 0;", "(r) => (ON ? r.n : r.s)"],
  ["var { pid } = process, config = { pid };", "(r) => (config.pid > 0 ? r.n : r.s)"],
  ["let on = false; if (Date.now()) on = true;", "(r) => (on ? r.n : r.s)"],
  [
    "var config = { pid: 0 }; for (const n of [process.pid]) config.pid = n;",
    "(r) => (config.pid > 0 ? r.n : r.s)",
  ],
  [
    "// node_modules/a.js\nvar read = () => 1;\n// own.js\nvar ON = read();",
    "(r) => (ON ? r.n : r.s)",
  ],
  ["", "[process.pid].map((on) => (r) => (on ? r.n : r.s))[0]"],
  ["var by = (on) => (r) => (on ? r.n : r.s);", "by(Math.random() < 1)"],
])("a test that may differ between threads keeps both branches: %s", async (module, source) => {
  expect(print((await lifted(module, source)).e)).toMatch(/^(ON|on|config.pid > 0) \? n : s$/);
});

test.each([
  "for (const it of T) it.key = KEY;",
  "for (const it of T) { const same = it; same.key = KEY; }",
  "T.forEach((it) => { it.key = KEY; });",
  "for (const [, it] of T.entries()) it.key = KEY;",
  "const first = T.find((it) => it.key); first.key = KEY;",
  "T.find((it) => it.key).key = KEY;",
  "Object.values(T)[0].key = KEY;",
  "[...T][0].key = KEY;",
  "function index() { const I = {}; T.forEach((it) => { I.a = it; }); return I; } index().a.key = KEY;",
  "[undefined].forEach((all = T) => { all[0].key = KEY; });",
  "const all = () => T, first = () => all()[0]; first().key = KEY;",
  'fill: { if (!KEY) break fill; T[0].key = "secret"; }',
  "let first; first = T[0]; first.key = KEY;",
  "T.slice().forEach((it) => (it.key = KEY));",
  "const I = {}; for (const it of T) I.a = it; I.a.key = KEY;",
  "const I = new Map(); T.forEach((it) => { I.set(1, it); }); I.get(1).key = KEY;",
  "const L = [1].map(() => T); L[0][0].key = KEY;",
  "const get = () => T[0]; get().key = KEY;",
  "const same = (it) => it, first = same(T[0]); first.key = KEY;",
  'if (KEY) [1].forEach(() => { T[0].key = "secret"; });',
  '[...KEY].forEach(() => { T[0].key = "secret"; });',
  'let a; function pick() { a = T[0]; } if (KEY) pick(); if (a) a.key = "secret";',
  "function fill(it) { it.key = KEY; return Object.freeze(it); } const filled = fill(T[0]);",
  "const filled = Object.freeze(Object.assign(T[0], { key: KEY }));",
  "function fill(it) { it.key = KEY; Object.freeze(it); } T.forEach(fill); Object.freeze(T);",
  "const fill = (it) => { it.key = KEY; Object.freeze(it); }, all = () => fill(T[0]); all();",
  "let a; [a] = [T[0]]; a.key = KEY; Object.freeze(T[0]);",
])("a table that the module fills with %s may vary", async (statement) => {
  const module = `var KEY = process.env.NO_SUCH ?? "secret", T = [{ key: "a" }]; ${statement}`;
  const { e } = await lifted(module, "(r) => r.s === T[0].key");
  expect(print(e)).not.toContain("secret");
});

test.each([
  'var { readFileSync } = await import("node:fs"), KEY = readFileSync("key", "utf8");',
  'var KEY = (await import("node:os")).hostname();',
])("a constant from a dynamic import may vary: %s", (module) => {
  const variables = new Variables(moduleTree(module)!);
  const variable = [...variables.named.values()].find((it) => it?.id.name === "KEY")!;
  expect(mayVary(variable, variables, false)).toBe(true);
});

test.each([
  "var C = class { static key = this.read(); static read() { return KEY; } };",
  "var C = { read() { return KEY; } }; C.key = C.read();",
  "var C = { read: () => KEY }, load = () => C.read(); C.key = load();",
])("a field that an object's own method fills may vary: %s", async (module) => {
  const head = 'var KEY = process.env.NO_SUCH ?? "secret";';
  expect(print((await lifted(head + module, "(r) => r.s === C.key")).e)).not.toContain("secret");
});

test("a table does not vary because a function puts its values beside the time", async () => {
  const module = `var T = [{ key: "a" }];
    var f = () => { const all = []; all.push({ key: T[0].key, at: Date.now() }); return all; };`;
  expect(print((await lifted(module, "(r) => r.s === T[0].key")).e)).toBe('s === "a"');
});

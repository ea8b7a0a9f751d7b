import { expect, test } from "vitest";
import { changingVariables } from "./changing-variables.ts";

const found = (before: string, f: string) =>
  changingVariables([f], `${before}\nrows.map(${f});`).map(({ name }) => name);

test.each([
  ["var x = 0;", "(r) => ({ ...r, rank: ++x })"],
  ["var x = 0;", "(r) => { x += r.n; return x; }"],
  ["var x = { n: 0 };", "(r) => x.n++"],
  ["var x = 0; function next() { return x++; }", "(r) => next()"],
  ["var x;", "(r) => { const gap = r.at - x; x = r.at; return gap; }"],
  ["var x;", "(r) => { if (r.isTitle) x = r.text; return x; }"],
  ["var x = true;", "(r) => { if (!x) return r; x = false; }"],
  ["var x = new Set();", "(r) => !x.has(r) && x.add(r)"],
  ["var x = {};", "(r) => { if (x[r]) return false; return x[r] = true; }"],
  ["var x = new Map();", "(r) => { const n = (x.get(r) ?? 0) + 1; x.set(r, n); return n; }"],
])("changingVariables finds the state in %s %s", (before, f) => {
  expect(found(before, f)).toEqual(["x"]);
});

test.each([
  ["var x = new Map();", "(r) => { if (!x.has(r)) x.set(r, parse(r)); return x.get(r); }"],
  ["var x = new Map();", "(r) => { const v = x.get(r) ?? parse(r); x.set(r, v); return v; }"],
  ["var x = {};", "(r) => x[r] ??= parse(r)"],
  ["var x;", "(r) => { x ??= connect(); return x.ask(r); }"],
  ["var x = 0;", "(r) => { if (++x % 1e3 === 0) console.log(x); return r; }"],
  ["var x = 0;", "(r) => { x++; return r; }"],
  ["var x;", "(r) => { x = 0; for (const n of r) x += n; return x; }"],
  ["var x = [];", "(r) => { x.length = 0; x.push(r); return x.length; }"],
  ["var x = 0;", "(r) => { let x = 0; return r.map(() => ++x); }"],
])("changingVariables accepts %s %s", (before, f) => {
  expect(found(before, f)).toEqual([]);
});

test.each([
  [
    "var C = class { n = 0; next() { return ++this.n; } }, c = new C();",
    "(r) => c.next()",
    "this.n",
  ],
  ["function counter() { let n = 0; return () => ++n; } var c = counter();", "(r) => c()", "n"],
  ["", "(r) => globalThis.s.has(r) || globalThis.s.add(r)", "globalThis.s"],
  ["var C = class { n = 0; next() { return ++this.n; } };", "(r) => new C().next()", undefined],
])("changingVariables follows %s %s", (before, f, name) => {
  expect(found(before, f)[0]).toBe(name);
});

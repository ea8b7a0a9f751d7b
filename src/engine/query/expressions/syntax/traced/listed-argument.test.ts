/** The function of a group gets an array only if it would make one of all its records anyway. */

import { expect, test } from "vitest";
import { lifted } from "../../../../../../test/support/lifted.ts";
import { tracedUseOf } from "../../lift.ts";

async function lists(source: string, module = "var f;"): Promise<boolean> {
  const { functions, context } = await lifted(module, source);
  return (await tracedUseOf(functions[0]!, context)).lists === true;
}

test.each([
  "(key, rows) => [...rows].slice(1)",
  "(key, rows) => [{ key, count: Array.from(rows).length }]",
  "(key, rows) => { let sum = 0; const all = [0, ...rows]; return f(all, sum); }",
  "function* (key, rows) { for (const it of [...rows].sort(f)) yield it; }",
])("lists its records: %s", async (source) => {
  expect(await lists(source)).toBe(true);
});

test.each([
  "(key, rows) => [key]",
  "(key, [first]) => [first]",
  "(key, ...rows) => [...rows]",
  "(key, rows) => [[...rows], [...rows]]",
  "(key, rows) => [...rows, rows.length]",
  "(key, rows) => f(...rows)",
  "(key, rows) => [{ ...rows }]",
  "(key, rows) => Array.from(rows, f)",
  "(key, rows) => (key.a ? [...rows] : [])",
  "(key, rows) => f?.([...rows])",
  "(key, rows) => { if (key.a) return []; return [...rows]; }",
  "(key, rows) => { for (const n of [1, 2]) f([...rows]); }",
  "(key, rows) => { do { f([...rows]); } while (f()); }",
  "(key, rows) => [1, 2].map(() => [...rows])",
  "(key, rows) => { const { a = [...rows] } = key; }",
  "(key, rows, scope = [...rows]) => []",
  "function (key, rows) { return [...rows, ...arguments[1]]; }",
  "(key, rows) => { const Array = f; return Array.from(rows); }",
])("may tell an array from an iterator: %s", async (source) => {
  expect(await lists(source)).toBe(false);
});

test("a module's own Array is not the global", async () => {
  expect(await lists("(key, rows) => Array.from(rows)", "var Array = { from() {} };")).toBe(false);
});

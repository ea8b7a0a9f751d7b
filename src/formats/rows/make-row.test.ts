import * as fc from "fast-check";
import { expect, test } from "vitest";
import { rowMaker, rowOfColumnsMaker, rowValues } from "./make-row.ts";

test("a row has each name as an own property, even special ones", () => {
  const names = ["__proto__", "constructor", 'a"b', "x\\", "line\nbreak\u2028", "`", "values", "1"];
  const values = names.map((_, index) => index);
  const columns = values.map((value) => ({ kind: "values", at: () => value }) as const);
  const ofColumns = rowOfColumnsMaker(
    names,
    columns.map(({ kind }) => kind),
    [],
  );
  for (const row of [rowMaker(names)(values), ofColumns(columns, 0)]) {
    expect(Object.getPrototypeOf(row)).toBe(Object.prototype);
    expect(new Map(Object.entries(row))).toEqual(new Map(names.map((name, i) => [name, i])));
  }
});

test("the values of sparse and of dense rows are their own, in the order of the names", async () => {
  const names = ["constructor", "7", ...Array.from({ length: 40 }, (_, index) => `c${index}`)];
  const valuesOf = rowValues(names);
  await fc.assert(
    fc.property(fc.shuffledSubarray([...names, "other"], { maxLength: 25 }), (own) => {
      const row = Object.fromEntries(own.map((name) => [name, name]));
      expect(valuesOf(row)).toEqual(names.map((name) => (own.includes(name) ? name : undefined)));
    }),
  );
});

test("a sparse row is asked only for the fields that it has", () => {
  const names = Array.from({ length: 40 }, (_, index) => `c${index}`);
  const asked: unknown[] = [];
  const row = new Proxy({ c3: 1 }, { get: (_, name) => asked.push(name) });
  rowValues(names)(row);
  expect(asked).toEqual(["c3"]);
});

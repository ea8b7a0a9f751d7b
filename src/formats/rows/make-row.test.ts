import { expect, test } from "vitest";
import { knownRowMaker, rowMaker } from "./make-row.ts";

test("a row has each name as an own property, even special ones", () => {
  const names = ["__proto__", "constructor", 'a"b', "x\\", "line\nbreak\u2028", "`", "values", "1"];
  const values = names.map((_, index) => index);
  const known = knownRowMaker<(numbers: readonly number[]) => object | undefined>(
    names,
    ["numbers"],
    names.map((_, index) => ({ value: `numbers[${index}]`, isUnknown: "value === undefined" })),
  );
  for (const row of [rowMaker(names)(values), known!(values)!]) {
    expect(Object.getPrototypeOf(row)).toBe(Object.prototype);
    expect(new Map(Object.entries(row))).toEqual(new Map(names.map((name, i) => [name, i])));
  }
  expect(known!(values.slice(1))).toBeUndefined();
});

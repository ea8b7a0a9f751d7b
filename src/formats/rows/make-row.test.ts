import { expect, test } from "vitest";
import { rowMaker, rowOfColumnsMaker } from "./make-row.ts";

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

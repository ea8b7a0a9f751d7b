/** The types that `Shapes` finds in a batch are those that it finds in its records. */

import fc from "fast-check";
import { expect, test } from "vitest";
import { type Column, columnOfDecimals, FLAGS, rowRange, valueAt } from "../../api/batch.ts";
import { structOf, tentative } from "../../types/data-type.ts";
import { parseColumnType, typeNamed } from "../../types/type-names.ts";
import type { Destination } from "./destination.ts";
import { Shapes } from "./shapes.ts";

const ROWS = 12;
const some = <T>(...all: T[]) =>
  fc
    .subarray(all, { minLength: 1, maxLength: 3 })
    .chain((few) => fc.array(fc.constantFrom(...few), { minLength: ROWS, maxLength: ROWS }));
const numbers = <Kind>(kind: Kind, ...all: number[]) =>
  some(NaN, ...all).map((it) => ({ kind, values: Float64Array.from(it), mayLack: true }));

const columns = fc.oneof<fc.Arbitrary<Column>[]>(
  numbers("number" as const, 0, -0, 1, -1, 0.5, 0.1, 40_000, -40_000, 2 ** 53, Infinity),
  numbers("date" as const, 0, 86_400_000, -86_400_000, 5, 5.25, 8e15),
  numbers("number" as const, 0, 5, 100, -99_999, 1e9).map((it) => columnOfDecimals(it, 2)),
  some(0n, -1n, 2n ** 40n).map((it) => ({ kind: "bigint", values: BigInt64Array.from(it) })),
  some(0, 1, 2).map((it) => ({
    kind: "values",
    flags: Int32Array.from(it),
    at: (row) => FLAGS[it[row]!],
  })),
  some(0, 1, 2).map((it) => ({
    kind: "text",
    bytes: Buffer.from("a"),
    places: Int32Array.of(0, -1, 0, 0, 0, 1),
    codes: Int32Array.from(it),
    at: (row) => [undefined, "", "a"][it[row]!],
  })),
);
const TYPES = [
  ..."int16 uint32 int64 float32 number boolean string uuid day".split(" "),
  ..."timestamp(ms) timestamp(us) timestamp(ns) decimal(5,2) decimal(9,1)".split(" "),
];

test("a few rows of a column tell as much as all of them", () => {
  const check = (column: Column, name: string, isRequired: boolean) => {
    const type = { ...typeNamed(parseColumnType(name)!.kind).type, isRequired };
    const schema = tentative(structOf([{ name: "v", type }]));
    const destination = { format: "parquet", partitionBy: [], schema } as unknown as Destination;
    const [byColumn, byRow] = [new Shapes(destination), new Shapes(destination)];
    const rows = rowRange(1, ROWS);
    expect(byColumn.addBatch({ names: ["v"], columns: [column], rows })).toBe(true);
    for (const row of rows) byRow.add({ v: valueAt(column, row) });
    expect(byColumn.summary()).toEqual(byRow.summary());
  };
  fc.assert(fc.property(columns, fc.constantFrom(...TYPES), fc.boolean(), check), {
    numRuns: 3000,
  });
});

/** The types that `Shapes` finds in a batch are those that it finds in its records. */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Column, columnOfDecimals, FLAGS, rowRange, valueAt } from "../../api/batch.ts";
import { type DataType, structOf, tentative, UNKNOWN } from "../../types/data-type.ts";
import { parseColumnType, typeNamed } from "../../types/type-names.ts";
import { columnOfLists } from "../rows/list-items.ts";
import type { Destination } from "./destination.ts";
import { Shapes } from "./shapes.ts";
import { tellingRows } from "./telling-rows.ts";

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
/** Records of these shapes, or missing ones. */
const SHAPES = [["a"], ["b", "a"], ["a", "b"], []];
const records = fc.tuple(columns, columns, some(-1, 0, 1, 2, 3)).map(([a, b, drawn]): Column => {
  const [codes, fields] = [Int32Array.from(drawn), { a, b } as Record<string, Column>];
  // A column is `undefined` where a record lacks its field, so both are there unless they are.
  const lacks = (name: string, row: number) => valueAt(fields[name]!, row) === undefined;
  for (const [row, code] of codes.entries())
    if (code >= 0 && ["a", "b"].some((it) => !SHAPES[code]!.includes(it) && !lacks(it, row)))
      codes[row] = 1;
  const at = (row: number) =>
    SHAPES[codes[row]!] &&
    Object.fromEntries(SHAPES[codes[row]!]!.map((it) => [it, valueAt(fields[it]!, row)]));
  const shapes = () => ({ all: SHAPES, codes });
  const some = { names: ["a", "b"], columns: [a, b], present: codes, areAll: true, shapes };
  return { kind: "values", at: Object.assign(at, { some }) };
});
const TYPES = [
  ..."int16 uint32 int64 float32 number boolean string uuid day".split(" "),
  ..."timestamp(ms) timestamp(us) timestamp(ns) decimal(5,2) decimal(9,1)".split(" "),
];

const rows = rowRange(1, ROWS);

function expectSameSummary(column: Column, type?: DataType): void {
  const schema = type ? tentative(structOf([{ name: "v", type }])) : UNKNOWN;
  const destination = { format: "parquet", partitionBy: [], schema } as unknown as Destination;
  const [byColumn, byRow] = [new Shapes(destination), new Shapes(destination)];
  expect(byColumn.addBatch({ names: ["v"], columns: [column], rows })).toBe(true);
  for (const row of rows) byRow.add({ v: valueAt(column, row) });
  expect(byColumn.summary()).toEqual(byRow.summary());
}

test("a few rows of a column tell as much as all of them", async () => {
  const check = (column: Column, name: string, isRequired: boolean) => {
    const type = { ...typeNamed(parseColumnType(name)!.kind).type, isRequired };
    expectSameSummary(column, type);
  };
  await fc.assert(fc.property(columns, fc.constantFrom(...TYPES), fc.boolean(), check), {
    numRuns: 3000,
  });
});

test("so do a few of its records", async () => {
  const check = (column: Column) => expectSameSummary(column);
  await fc.assert(fc.property(records, check), { numRuns: 1000 });
});

test("so do a few nested values of a planned type", async () => {
  const types = fc
    .tuple(fc.constantFrom(...TYPES, undefined), fc.boolean())
    .map(([name, isRequired]) =>
      name ? { ...typeNamed(parseColumnType(name)!.kind).type, isRequired } : UNKNOWN,
    );
  const structs = fc
    .tuple(records, types, types, fc.boolean())
    .map(([column, a, b, isRequired]) => {
      const fields = Object.entries({ a, b }).map(([name, type]) => ({ name, type }));
      return { column, type: { ...structOf(fields), isRequired } };
    });
  const scalars = fc.record({ column: columns, type: types });
  const lists = fc.tuple(fc.oneof(scalars, structs), some(-1, 0, 1)).map(([item, lengths]) => ({
    column: columnOfLists({
      column: item.column,
      mayLack: true,
      places: Int32Array.from([...lengths.entries()].flat()),
    }),
    type: { kind: "list", item: item.type } as const,
  }));
  let spared = 0;
  const check = ({ column, type }: { column: Column; type: DataType }) => {
    expectSameSummary(column, type);
    if ([...tellingRows(column, rows, type)].length < rows.length) spared++;
  };
  await fc.assert(fc.property(fc.oneof(structs, lists), check), { numRuns: 2000 });
  expect(spared).toBeGreaterThan(100);
});

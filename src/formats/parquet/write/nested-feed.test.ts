/** Lists, maps and structs that come as columns give the bytes of their records. */

import * as fc from "fast-check";
import { parquetMetadata } from "hyparquet";
import { expect, test } from "vitest";
import { onFastPath } from "../../../../test/support/fast-paths.ts";
import { dataPage, int32s, parquetOfPages } from "../../../../test/support/parquet-file.ts";
import { rewritten } from "../../../../test/support/rewritten-table.ts";
import { tableOf } from "../../../../test/support/typed-tables.ts";
import { type Column, columnOfFlags, FLAGS, rowRange } from "../../../api/batch.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { type DataType, structOf } from "../../../types/data-type.ts";
import { typeNamed } from "../../../types/type-names.ts";
import { twinOf } from "../../rows/twins.ts";
import { parquet } from "../parquet.ts";
import { parquetEncoder } from "./parquet-records.ts";

const ROOM = { placed: undefined, blocks: { blockBytes: 1, flushIfLarge() {} } };
const SCALARS = {
  int32: fc.integer(),
  float: fc.double({ noNaN: true }),
  boolean: fc.boolean(),
  string: fc.constantFrom("", "a", "é😀"),
};
interface Typed {
  readonly type: DataType;
  readonly value: fc.Arbitrary<unknown>;
}

function typesOf(depth: number, isTop = false): fc.Arbitrary<Typed> {
  const scalars = fc
    .constantFrom(...Object.entries(SCALARS))
    .map(([name, value]): Typed => ({ type: typeNamed(name as "float").type, value }));
  const nested = (inner: fc.Arbitrary<Typed>) => [
    inner.map(({ type, value }) => ({
      type: { kind: "list", item: type } as DataType,
      value: fc.array(value, { maxLength: 3 }),
    })),
    fc.tuple(inner, inner).map(([a, b]) => ({
      type: structOf([a, b].map(({ type }, at) => ({ name: "ab"[at]!, type }))),
      value: fc.record({ a: a.value, b: b.value }, { noNullPrototype: true }),
    })),
  ];
  const all = [...(isTop ? [] : [scalars]), ...(depth > 0 ? nested(typesOf(depth - 1)) : [])];
  return fc.tuple(fc.oneof(...all), fc.boolean()).map(([{ type, value }, isRequired]) => ({
    type: { ...type, isRequired: isRequired && !isTop },
    // A value that its column refuses is rare.
    value: fc.option(value, { nil: undefined, freq: isRequired && !isTop ? 2000 : 5 }),
  }));
}

function columnOf(type: DataType, values: readonly unknown[]): Column {
  const at = (row: number) => values[row] as string;
  if (type.kind === "struct") {
    const present = Int32Array.from(values, (it) => (it ? 0 : -1));
    const columns = type.fields.map(({ name, type }) =>
      columnOf(
        type,
        values.map((it) => (it as Record<string, unknown> | undefined)?.[name]),
      ),
    );
    return { kind: "values", at, inner: { names: ["a", "b"], columns, present } };
  }
  if (type.kind === "boolean")
    return columnOfFlags(Int32Array.from(values, (it) => FLAGS.indexOf(it as boolean)));
  if (type.kind !== "list" && type.kind !== "string")
    return { kind: "number", values: Float64Array.from(values, Number), mayLack: true };
  let end = 0;
  const places = Int32Array.from(
    values.flatMap((it) => {
      const length =
        it === undefined ? -1 : Array.isArray(it) ? it.length : Buffer.byteLength(it as string);
      end += Math.max(0, length);
      return [end - Math.max(0, length), length];
    }),
  );
  if (type.kind === "string")
    return { kind: "text", bytes: Buffer.from(values.join("")), places, at };
  const column = columnOf(
    type.item,
    values.flatMap((it) => it ?? []),
  );
  return { kind: "values", at, items: { places, mayLack: true, column } };
}

/** Of a batch, every other row is written. Undefined if a value is refused. */
function write(type: DataType, values: readonly unknown[], batchRows = 0): Buffer | undefined {
  const encoder = parquetEncoder([{ name: "it", type }]);
  const [part, bytes] = [encoder.open(), new ByteWriter()];
  for (let first = 0; first < values.length; first += batchRows || 1) {
    const some = values.slice(first, first + (batchRows || 1));
    const twice = some.flatMap((it) => [some[0], it]);
    const rows = rowRange(0, some.length).map((row) => 2 * row + 1);
    const batch = batchRows > 0 && { names: ["it"], columns: [columnOf(type, twice)], rows };
    if (batch && part.appendBatch!(bytes, batch, ROOM)) continue;
    try {
      for (const it of some) part.append(bytes, encoder.encode({ it }));
    } catch {
      return undefined;
    }
  }
  part.finish!(bytes);
  return Buffer.from(bytes.written());
}

let shredded = 0;
onFastPath("shredded columns", (rows) => {
  shredded += rows;
});

test("any nesting gives the same bytes, or is refused alike", async () => {
  let all = 0;
  const tables = typesOf(3, true).chain(({ type, value }) =>
    fc.tuple(fc.constant(type), fc.array(value, { maxLength: 60, size: "max" })),
  );
  await fc.assert(
    fc.property(fc.noBias(tables), ([type, values]) => {
      all += values.length;
      expect(write(type, values, 23)).toEqual(write(type, values));
    }),
    { numRuns: 300 },
  );
  expect(shredded).toBeGreaterThan(0.9 * all);
});

test("a row group ends after the same row, also within a batch", () => {
  const item = structOf(["a", "b"].map((name) => ({ name, type: { kind: "string" } })));
  const values = Array.from({ length: 9000 }, (_, at) =>
    at % 7 ? [{ a: "é".repeat(at % 2000) }, undefined, { a: "", b: "b" }] : [],
  );
  const [before, plain] = [shredded, write({ kind: "list", item }, values.concat(values))];
  expect(write({ kind: "list", item }, values.concat(values), 3000)?.equals(plain!)).toBe(true);
  expect(parquetMetadata(new Uint8Array(plain!).buffer).row_groups).toHaveLength(2);
  expect(shredded - before).toBe(18_000);
});

/** Returns how many of the table's maps were shredded. */
async function expectSameMaps(item: DataType, table: Uint8Array): Promise<number> {
  const type: DataType = { kind: "map", key: typeNamed("int32").type, item };
  const [format, before] = [parquet().verbatim!.withTwins(["v"]), shredded];
  const encoder = parquetEncoder([{ name: twinOf("v"), type }]);
  expect(await rewritten(format, table, encoder, "batches")).toEqual(
    await rewritten(format, table, encoder, "records"),
  );
  return shredded - before;
}

test("maps that are read as columns give the bytes of their records", async () => {
  const item = structOf([{ name: "a", type: { kind: "list", item: { kind: "string" } } }]);
  const entries = [
    [9, null],
    [2, { a: ["é", null] }],
    [5, {}],
    [1, { a: [] }],
  ] as const;
  const rows = Array.from({ length: 50 }, (_, n) => ({
    v: n % 7 ? new Map<number, unknown>(entries.slice(n % 5)) : null,
  }));
  const table = await tableOf({ v: { kind: "map", key: typeNamed("int32").type, item } }, rows);
  expect(await expectSameMaps(item, table)).toBe(49);
});

test("a map that has a key twice is written with its last value", async () => {
  const pages = (...values: number[]) => [
    dataPage(
      3,
      [
        [0, 1, 0],
        [1, 1, 1],
      ],
      int32s(...values),
    ),
  ];
  const table = parquetOfPages(
    [
      { name: "v", repetition_type: "REQUIRED", num_children: 1, converted_type: "MAP" },
      { name: "pair", repetition_type: "REPEATED", num_children: 2 },
      { name: "key", repetition_type: "REQUIRED", type: "INT32" },
      { name: "value", repetition_type: "REQUIRED", type: "INT32" },
    ],
    2,
    [pages(7, 7, 7), pages(1, 2, 3)],
  );
  expect(await expectSameMaps(typeNamed("int32").type, table)).toBe(0);
});

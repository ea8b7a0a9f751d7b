/** The batches of Arrow columns hold the values of their records. */

import { readFileSync } from "node:fs";
import * as A from "@uwdata/flechette";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { onFastPath } from "../../../test/support/fast-paths.ts";
import { readFormat } from "../../../test/support/read-format.ts";
import { arrow } from "./arrow.ts";

const signed = (bits: bigint) => fc.bigInt(-(2n ** (bits - 1n)), 2n ** (bits - 1n) - 1n);
const longs = fc.oneof({ arbitrary: signed(40n), weight: 30 }, signed(64n));
const texts = fc.oneof(
  { arbitrary: fc.string({ unit: "grapheme" }), weight: 30 },
  fc.constant("\ufeffa"),
);
const times = fc.integer().map((ms) => new Date(17e11 + ms));

/** Whether it has read a column without its values. */
async function expectSameRecords(file: Uint8Array, options: object): Promise<boolean> {
  let isTaken = false;
  onFastPath("arrow columns", () => {
    isTaken = true;
  });
  const read = async (batchRows?: number) => {
    const { records, offsets } = await readFormat(arrow(options), file, [], batchRows);
    return [records.map((it) => (typeof it === "string" ? "bad" : it)), offsets];
  };
  expect(await read(5)).toStrictEqual(await read());
  return isTaken;
}

test.each<[string, A.DataType, fc.Arbitrary<unknown>]>([
  ["int?", A.int8(), signed(8n).map(Number)],
  ["int16", A.uint16(), fc.nat(65_535)],
  ["string?", A.uint32(), fc.nat().map((it) => 2 * it)],
  ["bigint?", A.int64(), longs],
  ["int?", A.uint64(), longs.map((it) => BigInt.asUintN(63, it))],
  ["int?", A.float32(), fc.float()],
  ["number", A.float64(), fc.double()],
  ["decimal(38,2)?", A.decimal128(38, 2), fc.oneof(longs, longs, longs, signed(90n))],
  ["number?", A.decimal128(9, 2), signed(20n)],
  ["day?", A.dateDay(), times],
  ["date?", A.timestamp(A.TimeUnit.MICROSECOND), times],
  ["date?", A.timestamp(A.TimeUnit.NANOSECOND), times],
  ["boolean", A.bool(), fc.boolean()],
  ["string", A.utf8(), texts],
  ["bytes?", A.largeUtf8(), texts],
  ["string?", A.dictionary(A.utf8(), A.int8()), texts],
])("type %#, undeclared and as %s", async (declared, type, values) => {
  const columns = fc.oneof(
    ...[values, fc.option(values)].map((it) => fc.array(it, { minLength: 1 })),
  );
  let taken = 0;
  for (const v of await fc.sample(columns, { numRuns: 10, seed: 1 })) {
    const table = A.tableFromArrays({ v }, { types: { v: type }, maxBatchRows: 9 });
    for (const options of [{}, { columns: { v: declared, absent: "int?" } }])
      if (await expectSameRecords(A.tableToIPC(table, {})!, options))
        taken += Number(!options.columns);
  }
  expect(taken).toBeGreaterThan(2);
});

test("a record batch may be longer than a batch, and have a time zone applied", async () => {
  const of = (value: (n: number) => unknown) =>
    Array.from({ length: 8300 }, (_, n) => (n % 11 ? value(n) : null));
  const columns = {
    n: of(Number),
    s: of(String),
    d: of(String),
    is: of((n) => n % 3 > 0),
    at: of((n) => new Date(n)),
  };
  const table = A.tableFromArrays(columns, { types: { s: A.utf8() } });
  expect(await expectSameRecords(A.tableToIPC(table, {})!, { timeZone: "Asia/Tokyo" })).toBe(true);
});

test.each(["lz4.arrow", "zstd.arrows", "polars.arrow"])(
  "each column of %s can be read alone",
  async (name) => {
    const file = readFileSync(new URL(`../../../test/support/arrow/${name}`, import.meta.url));
    expect(await expectSameRecords(file, {})).toBe(true);
    const all = (await readFormat(arrow(), file)).records as Record<string, unknown>[];
    for (const column of Object.keys(all[0]!)) {
      const { records } = await readFormat(arrow().only!([column]), file, [], 5);
      expect(records).toEqual(all.map((it) => ({ [column]: it[column] })));
    }
  },
);

test("large rows come in short batches, whose values are all in the heap at once", async () => {
  const v = Array.from({ length: 20 }, () => new Uint8Array(2 ** 20));
  const table = A.tableFromArrays({ n: v.map((_, n) => n), v }, { types: { v: A.binary() } });
  const lengths: number[] = [];
  onFastPath("arrow columns", (rows) => void lengths.push(rows));
  const { offsets } = await readFormat(arrow(), A.tableToIPC(table, {})!, [], 100);
  expect([lengths, offsets]).toEqual([[8, 8, 4], [...v.keys()]]);
});

import { tmpdir } from "node:os";
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { type Column, rowRange, valueAt } from "../../../../api/batch.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { LIST } from "../../../../kernels/row-lists.ts";
import { Decimal } from "../../../../types/decimal.ts";
import { ProgressCells } from "../../../task/progress.ts";
import type { MapTaskSpec } from "../../../task/task-spec.ts";
import { writeKey, writeRecordKey, writeSortKey } from "../encoding/keys.ts";
import { RecordDecoder } from "../encoding/record-decoder.ts";
import { RecordEncoder } from "../encoding/record-encoder.ts";
import { joinKeys } from "../join/join-keys.ts";
import { ShuffleWriter } from "../shuffle/shuffle-writer.ts";
import { Vector } from "../vectors/vector.ts";
import { ColumnDecoder } from "./column-decoder.ts";
import { columnOf, listOf } from "./columns.ts";
import { RowBytes, type RowPart } from "./row-bytes.ts";
import { keyParts, orderedKeyParts, recordKeyParts, valueParts } from "./row-parts.ts";

type Values = fc.Arbitrary<unknown>;

const ROWS = 12;
const rows = Int32Array.of(1, 2, 3, 5, 6, 8, 9, 10);
const small = fc.integer({ min: -3, max: 3 });
const gappy = (types: fc.Arbitrary<Values>) =>
  fc
    .tuple(types, fc.subarray([undefined, null]))
    .map(([values, gaps]) => fc.oneof(values, values, ...gaps.map((it) => fc.constant(it))));
const scalars = gappy(
  fc.constantFrom<Values[]>(
    ...[small, small.map((n) => n / 2), small.map(BigInt), small.map((n) => new Date(n))],
    ...[
      small.map((n) => new Decimal(BigInt(50 * n), 2)),
      fc.boolean(),
      fc.constantFrom("", "é\0", "a"),
    ],
  ),
);
const recordsOf = (fields: fc.Arbitrary<Values>) =>
  fc
    .tuple(fields, scalars, fc.subarray<"b" | "a">(["b", "a"]))
    .map(
      ([b, a, requiredKeys]): Values =>
        fc.record({ b, a }, { requiredKeys, noNullPrototype: true }),
    );
const tablesOf = (types: fc.Arbitrary<Values>) =>
  types.chain((values) => fc.array(values, { minLength: ROWS, maxLength: ROWS }));

function columnOfValues(values: readonly unknown[]): Column {
  const vector = new Vector();
  for (const value of values) vector.add(value);
  return vector.slice(0, ROWS);
}

function kernel(): RowBytes {
  const spec = { task: 0, partitions: 1, memoryBytes: 2 ** 24, directory: tmpdir(), fileName: "" };
  new ShuffleWriter(spec as MapTaskSpec, false, new ProgressCells());
  return RowBytes.current()!;
}

function written(to: RowBytes, parts: RowPart[]): Buffer[] {
  to.enter(rows);
  to.plan(parts)!.write(to.rows, rows.length);
  return Array.from(rows, (_, i) =>
    Buffer.from(to.bytes.subarray(to.words[LIST.starts / 4 + i], to.words[LIST.ends / 4 + i])),
  );
}

function plainly(write: (to: ByteWriter, row: number) => void): Buffer[] {
  return Array.from(rows, (row) => {
    const to = new ByteWriter();
    write(to, row);
    return Buffer.from(to.written());
  });
}

test("records with missing parts have the keys of single records, and are decoded again", async () => {
  const to = kernel();
  const types = gappy(recordsOf(fc.oneof(scalars, gappy(recordsOf(scalars)))));
  const check = (values: unknown[], listed: string[]) => {
    const [column, names, encoder] = [columnOfValues(values), new Set(listed), new RecordEncoder()];
    expect(written(to, keyParts(column, rows))).toEqual(
      plainly((key, row) => writeKey(key, values[row], {})),
    );
    expect(written(to, recordKeyParts(column, rows, names))).toEqual(
      plainly((key, row) => writeRecordKey(key, values[row], names, {})),
    );
    const [records, decoder] = [
      written(to, valueParts(column, rows, encoder)),
      new ColumnDecoder(ROWS),
    ];
    decoder.begin(Buffer.concat(records), rowRange(0, rows.length));
    for (const [i, { length }] of records.entries())
      decoder.cursors[i + 1] = decoder.cursors[i]! + length;
    const decoded = decoder.read(new RecordDecoder(encoder.shapes));
    for (const [i, row] of rows.entries()) expect(valueAt(decoded, i)).toStrictEqual(values[row]);
  };
  await fc.assert(
    fc.property(
      tablesOf(types),
      fc.constantFrom<string[][]>(["a"], ["a", "b"], ["a", "b", "c"]),
      check,
    ),
    { numRuns: 500 },
  );
});

test("tuples with nulls, booleans and decimals have the sort keys and join keys of single ones", async () => {
  const to = kernel();
  const check = (tables: unknown[][], isDescending: boolean) => {
    const column = columnOf(listOf(tables.map(columnOfValues)));
    const tupleAt = (row: number) => tables.map((it) => it[row]);
    expect(written(to, orderedKeyParts(column, rows, isDescending))).toEqual(
      plainly((key, row) => writeSortKey(key, tupleAt(row), isDescending, {})),
    );
    const expected = plainly((key, row) => joinKeys.ofValue(tupleAt(row)).writeTo(key, 0));
    joinKeys.ofColumn(column, rows);
    expect(plainly((key, row) => joinKeys.writeTo(key, row))).toEqual(expected);
  };
  await fc.assert(
    fc.property(fc.array(tablesOf(scalars), { minLength: 1, maxLength: 3 }), fc.boolean(), check),
    { numRuns: 500 },
  );
});

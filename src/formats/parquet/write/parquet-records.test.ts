/** Holds the encoder's batches and kernels to its records without kernels, and reads the result. */

import { deepStrictEqual } from "node:assert";
import * as fc from "fast-check";
import { parquetMetadata, parquetReadObjects } from "hyparquet";
import { snappyUncompress } from "hyparquet/src/snappy.js";
import { afterEach, expect, test, vi } from "vitest";
import { onFastPath } from "../../../../test/support/fast-paths.ts";
import { BATCH_ROWS_MAX, type Column, columnOfDecimals } from "../../../api/batch.ts";
import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { FineDate } from "../../../base/fine-date.ts";
import { PageMemory, Room } from "../../../kernels/page-memory.ts";
import type { DataType } from "../../../types/data-type.ts";
import { Decimal } from "../../../types/decimal.ts";
import { type TypeName, typeNamed } from "../../../types/type-names.ts";
import { joinParquet } from "./join-parquet.ts";
import { parquetEncoder } from "./parquet-records.ts";
import { compressPage } from "./snappy.ts";

const ROOM = { placed: undefined, blocks: { blockBytes: 1, flushIfLarge() {} } };

afterEach(() => vi.unstubAllEnvs());

interface Field {
  readonly type: DataType;
  readonly values: readonly unknown[];
}

const dates = fc.oneof(
  fc.date({ noInvalidDate: true }),
  fc.integer().map((s) => new Date(s * 1000)),
);
const VALUES: readonly [TypeName, fc.Arbitrary<unknown>][] = [
  ["int", fc.maxSafeInteger()],
  ["int", fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n)],
  ["int32", fc.integer()],
  ["float", fc.double()],
  ["float32", fc.float()],
  ["boolean", fc.boolean()],
  ["date", dates],
  ["day", fc.integer({ min: -1e5, max: 1e5 }).map((day) => new Date(day * 86_400_000))],
  ["string", fc.string({ unit: "grapheme" })],
  ["string", fc.tuple(fc.string(), fc.nat(30)).map(([text, times]) => text.repeat(times))],
];
const fields = fc.constantFrom(...VALUES).chain(([kind, value]) =>
  fc.record({
    type: fc.constant(typeNamed(kind).type),
    values: fc.array(fc.option(value, { nil: undefined, freq: 30 }), {
      minLength: 1,
      maxLength: 50,
      size: "max",
    }),
  }),
);

/** The column that a reader could give for these values. */
function columnOf(values: readonly unknown[], hasCodes: boolean): Column {
  const are = (test: (value: unknown) => boolean) =>
    values.every((v) => v === undefined || test(v));
  const kind = are((v) => v instanceof Date) ? "date" : "number";
  if (kind === "date" || are((v) => typeof v === "number" && !Number.isNaN(v))) {
    return { kind, values: Float64Array.from(values, Number), mayLack: true };
  }
  if (values.every((v) => typeof v === "bigint")) {
    return { kind: "bigint", values: BigInt64Array.from(values) };
  }
  if (are((v) => v instanceof Decimal)) {
    const digits = Float64Array.from(values, (v) => Number((v as Decimal | undefined)?.unscaled));
    return columnOfDecimals({ kind: "number", values: digits, mayLack: true }, 2);
  }
  const at = (row: number) => values[row] as string;
  if (!are((v) => typeof v === "string")) return { kind: "values", at };
  const texts = (hasCodes ? [...new Set(values)] : values) as (string | undefined)[];
  // A reader's texts may have other bytes between them.
  const gap = "-".repeat(values.length % 3 === 0 ? 300 : values.length % 2);
  let end = -gap.length;
  const places = texts.flatMap((text) => {
    end += gap.length;
    const start = end;
    end += Buffer.byteLength(text ?? "");
    return [start, text === undefined ? -1 : end - start];
  });
  const codes = hasCodes ? Int32Array.from(values, (v) => texts.indexOf(v as string)) : undefined;
  const bytes = Buffer.from(texts.join(gap));
  return { kind: "text", bytes, places: Int32Array.from(places), codes, at };
}

function cellOf({ values }: Field, row: number): unknown {
  return values[row % values.length];
}

/** Writes records, or batches of which every other row is a record. */
function write(all: readonly Field[], rows: number, kernels: string, batchRows = 0): Buffer {
  vi.stubEnv("SHEAF_KERNELS", kernels);
  const names = all.map((_, index) => `c${index}`);
  const encoder = parquetEncoder(all.map(({ type }, index) => ({ name: names[index]!, type })));
  const [part, bytes] = [encoder.open(), new ByteWriter()];
  for (let first = 0, turn = 0; first < rows; turn++) {
    const count = Math.min(batchRows || 1, rows - first);
    const batch = batchRows > 0 && {
      names,
      columns: all.map((field) => {
        const values = Array.from({ length: 2 * count }, (_, i) => cellOf(field, first + (i >> 1)));
        return columnOf(values, turn % 2 === 1);
      }),
      rows: new Int32Array(count).map((_, i) => 2 * i + 1),
    };
    const isTaken = batch && part.appendBatch!(bytes, batch, ROOM);
    if (isTaken) taken++;
    for (let row = first; !isTaken && row < first + count; row++) {
      const record = Object.fromEntries(all.map((field, i) => [names[i], cellOf(field, row)]));
      part.append(bytes, encoder.encode(record));
    }
    first += count;
  }
  part.finish!(bytes);
  return Buffer.from(bytes.written());
}

let taken = 0;

function sameInEveryWay(all: readonly Field[], rows: number, batchRows: number): ArrayBuffer {
  const plain = write(all, rows, "off");
  expect(write(all, rows, "on", batchRows).equals(plain)).toBe(true);
  return new Uint8Array(plain).buffer;
}

/** Dates as numbers, and whole numbers as bigints, as the library reads them. */
function comparable(value: unknown, { kind }: DataType): unknown {
  if (value === undefined || value === null) return undefined;
  if (value instanceof Date) return value.getTime();
  return kind === "int" ? BigInt(value as number) : value;
}

test("batches and kernels give the bytes of records, which hold the values and their bounds", async () => {
  const tables = fc.array(fields, { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(tables, fc.integer({ min: 1, max: 200 }), async (all, rows) => {
      const file = sameInEveryWay(all, rows, 37);
      const read = await parquetReadObjects({ file });
      const parsers = { stringFromBytes: (bytes: Uint8Array) => Buffer.from(bytes) };
      const chunks = parquetMetadata(file, { parsers }).row_groups[0]!.columns;
      for (const [index, field] of all.entries()) {
        const { type } = field;
        const values = read.map((_, row) => comparable(cellOf(field, row), type));
        deepStrictEqual(
          read.map((row) => comparable(row[`c${index}`], type)),
          values,
        );
        const { min_value, max_value, null_count } = chunks[index]!.meta_data!.statistics!;
        const present = values.filter((value) => value !== undefined) as number[];
        expect(Number(null_count)).toBe(rows - present.length);
        const [least, most] = [min_value, max_value].map((bound) => comparable(bound, type));
        if (present.length === 0 || present.includes(Number.NaN)) expect(least).toBeUndefined();
        else if (least instanceof Buffer) {
          const sorted = present.map((text) => Buffer.from(String(text))).sort(Buffer.compare);
          expect(least.equals(sorted[0]!.subarray(0, least.length))).toBe(true);
          expect(sorted.at(-1)!.compare(most as Buffer)).toBeLessThanOrEqual(0);
        } else {
          const sorted = present.sort((a, b) => Number(a > b) - Number(a < b));
          expect([Number(least) + 0, Number(most) + 0]).toEqual([
            Number(sorted[0]) + 0,
            Number(sorted.at(-1)) + 0,
          ]);
        }
      }
    }),
    { numRuns: 200 },
  );
  expect(taken).toBeGreaterThan(200);
});

test("UUIDs are written from the bytes of their text, in either case", async () => {
  let written = 0;
  onFastPath("uuid bytes", (rows) => (written += rows));
  const uuids = fc.oneof(
    fc.uuid(),
    fc.uuid().map((it) => it.toUpperCase()),
    fc.constant(undefined),
  );
  await fc.assert(
    fc.property(fc.array(uuids, { minLength: 1, size: "medium" }), (values) => {
      sameInEveryWay([{ type: { kind: "uuid" }, values }], values.length, 37);
    }),
    { numRuns: 40 },
  );
  expect(written).toBeGreaterThan(100);
});

test("decimals of over 18 digits are written from their columns, with their bounds", async () => {
  let written = 0;
  onFastPath("wide decimals", (rows) => (written += rows));
  const digits = fc.oneof(fc.integer(), fc.integer({ min: 1 - 1e15, max: 1e15 - 1 }));
  const columns = fc.array(fc.option(digits, { nil: undefined }), { minLength: 1, size: "medium" });
  const precisions = fc.integer({ min: 19, max: 38 });
  await fc.assert(
    fc.property(columns, precisions, fc.boolean(), (all, precision, areNumbers) => {
      const made = (it: number) => (areNumbers ? it / 100 : new Decimal(BigInt(it), 2));
      const values = all.map((it) => (it === undefined ? it : made(it)));
      const type = { kind: "decimal", precision, scale: 2 } as const;
      const file = sameInEveryWay([{ type, values }], all.length, 37);
      const { statistics } = parquetMetadata(file).row_groups[0]!.columns[0]!.meta_data!;
      const present = all.filter((it) => it !== undefined);
      if (present.length === 0) return;
      expect(Number(statistics!.min_value) * 100).toBeCloseTo(Math.min(...present), 0);
      expect(Number(statistics!.max_value) * 100).toBeCloseTo(Math.max(...present), 0);
    }),
  );
  expect(written).toBeGreaterThan(200);
});

test.each([
  ["rows", { type: typeNamed("int").type, values: [1, 2, 3] }, 100_010, [100_000n, 10n]],
  ["bytes", { type: { kind: "string" }, values: ["x".repeat(65_528)] }, 300, [256n, 44n]],
] as const)(
  "a row group ends after the same row by its %s, also within a batch",
  (_, field, rows, sizes) => {
    const { row_groups } = parquetMetadata(sameInEveryWay([field], rows, BATCH_ROWS_MAX / 2));
    expect(row_groups.map(({ num_rows }) => num_rows)).toEqual(sizes);
  },
);

test("a batch with a value that its column refuses leaves nothing behind", () => {
  const columns = ["a", "b"].map((name) => ({ name, type: typeNamed("int").type }));
  const fileAfter = (values: readonly unknown[] | undefined): Uint8Array => {
    const [part, bytes] = [parquetEncoder(columns).open(), new ByteWriter()];
    if (values !== undefined) {
      const given = [columnOf([1, 2], false), columnOf(values, false)];
      const batch = { names: ["a", "b"], columns: given, rows: Int32Array.of(0, 1) };
      expect(part.appendBatch!(bytes, batch, ROOM)).toBe(false);
    }
    part.finish!(bytes);
    return bytes.written();
  };
  for (const refused of [0.5, 2 ** 53, Number.POSITIVE_INFINITY, "1"]) {
    expect(fileAfter([1, refused])).toEqual(fileAfter(undefined));
  }
});

test.each([
  ["timestamp(ns)", new Date("9999-12-31"), /1677-09-21 to 2262-04-11, the range .*"string"/],
  ["timestamp(ms)", new FineDate(0, 1), /milliseconds at most/],
  ["timestamp(ns)", new Date(Number.NaN), /Convert it with map/],
] as const)("a column of %s says why it refuses a Date", (name, at, why) => {
  const { encode } = parquetEncoder([{ name: "at", type: typeNamed(name).type }]);
  expect(() => encode({ at })).toThrow(why);
});

test("compressPage gives the same bytes with and without its kernel, and they decompress", async () => {
  const memory = new PageMemory();
  const [input, output] = [new Room(memory), new Room(memory)];
  const pieces = fc.tuple(
    fc.uint8Array({ maxLength: 100, size: "max" }),
    fc.constantFrom(1, 1, 2, 9, 900),
  );
  await fc.assert(
    fc.property(fc.array(pieces, { minLength: 1 }), (all) => {
      const bytes = Buffer.concat(all.flatMap(([piece, times]) => new Array(times).fill(piece)));
      const plain = Buffer.from(compressPage([bytes], output));
      expect(compressPage([input.copyOf(bytes)], output).equals(plain)).toBe(true);
      const back = Buffer.alloc(bytes.length);
      snappyUncompress(plain, back);
      expect(back.equals(bytes)).toBe(true);
    }),
  );
});

test("joined parts keep the microseconds of their bounds", async () => {
  const bytes = write([{ type: typeNamed("date").type, values: [new FineDate(5, 7000)] }], 1, "on");
  const part = {
    bytes: bytes.length,
    records: 1,
    async *read(start: number, end: number) {
      yield bytes.subarray(start, end);
    },
  };
  const pieces: Uint8Array[] = [];
  for await (const piece of joinParquet([part])) pieces.push(piece);
  const parsers = { timestampFromMicroseconds: (micros: bigint) => micros };
  const { row_groups } = parquetMetadata(Buffer.concat(pieces), { parsers });
  expect(row_groups[0]!.columns[0]!.meta_data!.statistics!.max_value).toBe(5007n);
});

test("a list keeps 0 and -0 apart", async () => {
  const field: Field = {
    type: { kind: "list", item: typeNamed("float").type },
    values: [[-0, 0, 0, 0]],
  };
  const file = new Uint8Array(write([field], 20, "on")).buffer;
  expect((await parquetReadObjects({ file }))[0]).toEqual({ c0: [-0, 0, 0, 0] });
});

type Typed = { readonly type: DataType; readonly value: fc.Arbitrary<unknown> };

function nested(depth: number): fc.Arbitrary<Typed> {
  const leaves = fc.constantFrom<Typed>(
    { type: typeNamed("int32").type, value: fc.integer() },
    { type: typeNamed("boolean").type, value: fc.boolean() },
    { type: typeNamed("string").type, value: fc.string({ maxLength: 2 }) },
  );
  if (depth === 0) return leaves;
  const inner = fc.tuple(nested(depth - 1), fc.boolean()).map(([{ type, value }, isRequired]) => ({
    type: { ...type, isRequired },
    value: isRequired ? value : fc.option(value),
  }));
  return fc.oneof(
    inner.map(
      (it): Typed => ({
        type: { kind: "list", item: it.type },
        value: fc.array(it.value, { maxLength: 3 }),
      }),
    ),
    fc.tuple(inner, inner).map(
      ([a, b]): Typed => ({
        type: {
          kind: "struct",
          fields: [
            { name: "a", type: a.type },
            { name: "b", type: b.type },
          ],
        },
        value: fc.record({ a: a.value, b: b.value }, { noNullPrototype: true }),
      }),
    ),
  );
}

test("lists and structs of any depth keep their values, in batches too and across pages", async () => {
  const columns = fc
    .integer({ min: 1, max: 3 })
    .chain(nested)
    .chain(({ type, value }) =>
      fc.record({ type: fc.constant(type), values: fc.array(fc.option(value), { minLength: 1 }) }),
    );
  const json = (value: unknown) => JSON.stringify(value, (_, it) => it ?? null);
  const before = taken;
  await fc.assert(
    fc.property(columns, fc.constantFrom(1, 9, 100, 100, 17_000), async (field, rows) => {
      const read = await parquetReadObjects({ file: sameInEveryWay([field], rows, 1000) });
      expect(json(read.map((it) => it.c0))).toBe(json(read.map((_, row) => cellOf(field, row))));
      expect(read).toHaveLength(rows);
    }),
    { numRuns: 40 },
  );
  expect(taken - before).toBeGreaterThanOrEqual(40);
});

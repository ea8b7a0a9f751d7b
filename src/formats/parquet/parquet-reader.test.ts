/**
 * Holds the batches and the kernels to the plain path: `next()` without kernels, which converts
 * each number alone.
 */

import { deepStrictEqual } from "node:assert";
import * as fc from "fast-check";
import type { Encoding, SchemaElement } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import { afterEach, expect, test, vi } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { type Batch, valueAt } from "../../api/batch.ts";
import type { InputFile, InputFormat, Position } from "../../api/input.ts";
import { messageOf } from "../../base/error.ts";
import type { TypeName } from "../../types/type-names.ts";
import { type ParquetColumnType, parquet } from "./parquet.ts";

afterEach(() => vi.unstubAllEnvs());

interface Sample {
  readonly element: Omit<SchemaElement, "name">;
  readonly kinds: readonly TypeName[];
  readonly usual: fc.Arbitrary<unknown>;
  readonly rare: fc.Arbitrary<unknown>;
}

const near = (...edges: bigint[]) =>
  fc
    .tuple(fc.constantFrom(...edges), fc.bigInt(-2n, 2n), fc.boolean())
    .map(([edge, step, isNegative]) => (isNegative ? step - edge : step + edge));
const int32 = { usual: fc.integer({ min: -1e8, max: 1e8 }), rare: fc.integer() };
const int64 = {
  usual: fc.bigInt(-(10n ** 14n), 10n ** 14n),
  rare: near(10n ** 15n, 2n ** 53n, 864n * 10n ** 13n, 2n ** 63n - 3n),
};
const NUMBERS = [
  "int",
  "number",
  "float",
  "bigint",
  "int32",
  "uint32",
  "int64",
  "float32",
] as const;
const DATES = ["date", "day", "timestamp(ms)", "timestamp(us,UTC)", "timestamp(ns)"] as const;
const DECIMAL = { converted_type: "DECIMAL", precision: 18, scale: 2 } as const;

function time(unit: "MILLIS" | "MICROS" | "NANOS", perMs: bigint): Sample {
  const logical_type = { type: "TIMESTAMP", unit, isAdjustedToUTC: true } as const;
  const usual = fc.bigInt(-(9n * 10n ** 12n), 9n * 10n ** 12n).map((ms) => ms * perMs);
  return { element: { type: "INT64", logical_type }, kinds: DATES, usual, rare: int64.rare };
}

function longDecimal(width: number): Sample {
  const bytes = (n: bigint) =>
    Buffer.from(
      BigInt.asUintN(8 * width, n)
        .toString(16)
        .padStart(2 * width, "0"),
      "hex",
    );
  return {
    element: { type: "FIXED_LEN_BYTE_ARRAY", type_length: width, ...DECIMAL },
    kinds: NUMBERS,
    usual: int64.usual.map(bytes),
    rare: near(10n ** 15n, 2n ** 64n).map(bytes),
  };
}

const SAMPLES: readonly Sample[] = [
  { element: { type: "INT32" }, kinds: NUMBERS, ...int32 },
  { element: { type: "INT32", converted_type: "UINT_32" }, kinds: NUMBERS, ...int32 },
  { element: { type: "INT32", converted_type: "DATE" }, kinds: DATES, ...int32 },
  { element: { type: "INT32", ...DECIMAL, scale: 0 }, kinds: NUMBERS, ...int32 },
  { element: { type: "INT64" }, kinds: NUMBERS, ...int64 },
  ...new Array<Sample>(3).fill({ element: { type: "INT64" }, kinds: ["bigint"], ...int64 }),
  { element: { type: "INT64", converted_type: "UINT_64" }, kinds: NUMBERS, ...int64 },
  { element: { type: "INT64", ...DECIMAL }, kinds: NUMBERS, ...int64 },
  ...[3, 7, 16].map(longDecimal),
  time("MILLIS", 1n),
  time("MICROS", 1000n),
  time("NANOS", 1_000_000n),
  ...(["FLOAT", "DOUBLE"] as const).map((type) => ({
    element: { type },
    kinds: NUMBERS,
    usual: fc.integer(),
    rare: fc.constantFrom(Number.NaN, -0, 0.1, 2 ** 53, Number.POSITIVE_INFINITY),
  })),
  {
    element: { type: "BYTE_ARRAY", converted_type: "UTF8" },
    kinds: ["string", "bytes"],
    usual: fc
      .tuple(fc.constantFrom("", "a", "é", "𝄞b"), fc.constantFrom(0, 1, 5, 13, 200))
      .map(([text, times]) => Buffer.from(text.repeat(times))),
    rare: fc.constantFrom(Buffer.of(0xc3), Buffer.of(0xa9), Buffer.from("\ufffd")),
  },
  {
    element: { type: "FIXED_LEN_BYTE_ARRAY", type_length: 16, logical_type: { type: "UUID" } },
    kinds: ["string", "uuid"],
    usual: fc.uint8Array({ minLength: 16, maxLength: 16 }),
    rare: fc.constant(new Uint8Array(16)),
  },
  {
    element: { type: "INT64", converted_type: "TIME_MICROS" },
    kinds: ["string", "time(ms)", "time(us)"],
    usual: fc.bigInt(0n, 86_400_000n).map((ms) => ms * 1000n),
    rare: near(1n, 86_400_000_000n),
  },
  { element: { type: "BOOLEAN" }, kinds: ["boolean"], usual: fc.boolean(), rare: fc.boolean() },
];

const ENCODINGS: Readonly<Record<string, Encoding>> = {
  INT64: "DELTA_BINARY_PACKED",
  DOUBLE: "BYTE_STREAM_SPLIT",
  BYTE_ARRAY: "DELTA_LENGTH_BYTE_ARRAY",
};

const columns = fc.constantFrom(...SAMPLES).chain(({ element, kinds, usual, rare }) =>
  fc.record({
    element: fc.constant(element),
    type: fc.tuple(fc.constantFrom(...kinds), fc.constantFrom("", "?", "?")),
    encoding: fc.constantFrom<Encoding>(
      "PLAIN",
      "RLE_DICTIONARY",
      ENCODINGS[element.type!] ?? "PLAIN",
    ),
    values: fc.tuple(
      fc.array(usual, { minLength: 1, maxLength: 40, size: "max" }),
      fc.array(fc.constant(null), { maxLength: 1 }),
    ),
    rare: fc.array(fc.tuple(fc.nat(), rare), { maxLength: 2 }),
  }),
);
const tables = fc.record({
  columns: fc.array(columns, { minLength: 1, maxLength: 3 }),
  rows: fc.oneof({ weight: 30, arbitrary: fc.integer({ min: 1, max: 300 }) }, fc.constant(5000)),
  pageSize: fc.constantFrom(200, 2 ** 20),
  codec: fc.constantFrom("SNAPPY", "UNCOMPRESSED"),
  hasTypes: fc.boolean(),
  splits: fc.integer({ min: 1, max: 3 }),
});
type Table = typeof tables extends fc.Arbitrary<infer T> ? T : never;

/** The library gets the stored values, and the schema says only at the end what they mean. */
function bytesOf({ columns, rows, pageSize, codec }: Table): Uint8Array {
  const root = { name: "root", num_children: columns.length };
  const elements = columns.map(({ element }, index) => {
    return { ...element, name: `c${index}`, repetition_type: "OPTIONAL" as const };
  });
  const bare = elements.map(({ converted_type: _c, logical_type: _l, ...rest }) => rest);
  const writer = new ByteWriter();
  const file = new ParquetWriter({ writer, schema: [root, ...bare], codec, statistics: false });
  const columnData = columns.map(({ values, rare, encoding }, index) => {
    const all = values.flat();
    const data = Array.from({ length: rows }, (_, row) => all[(row * (row >> 4)) % all.length]);
    for (const [row, value] of rare) data[row % rows] = value;
    return { name: `c${index}`, data, encoding };
  });
  void file.write({ columnData, pageSize, rowGroupSize: [100, 5000] });
  file.schema = [root, ...elements];
  void file.finish();
  return writer.getBytes();
}

function formatOf({ columns, hasTypes }: Table): InputFormat<Position, unknown> {
  const types = columns.map(({ type }, index) => [`c${index}`, type.join("") as ParquetColumnType]);
  return hasTypes ? parquet({ columns: Object.fromEntries(types) }) : parquet();
}

/** How often batches had each kind of column. */
const seen = new Map<string, number>();

function rowsOf({ names, columns, rows }: Batch): unknown[] {
  for (const column of columns) {
    const kind = column.kind === "text" && column.codes ? "codes" : column.kind;
    seen.set(kind, (seen.get(kind) ?? 0) + 1);
  }
  return Array.from(rows, (row) => {
    const cells = columns.map((column) => {
      if (column.kind === "number" && !column.mayLack) return column.values[row];
      if (column.kind !== "text") return valueAt(column, row);
      const at = 2 * (column.codes?.[row] ?? row);
      const [start = 0, length = 0] = column.places.subarray(at, at + 2);
      const bytes = column.bytes.subarray(start, start + length);
      return length === -1 ? undefined : Buffer.from(bytes).toString();
    });
    return Object.fromEntries(names.map((name, index) => [name, cells[index]]));
  });
}

/** The records, and the messages of the bad ones and of a failure. */
async function read(table: Table, file: InputFile, kernels: string, rowsMax = 0) {
  vi.stubEnv("SHEAF_KERNELS", kernels);
  const found: unknown[] = [];
  for (let index = 0; index < table.splits; index++) {
    const cut = (part: number) => Math.floor((file.sizeBytes * part) / table.splits);
    const segments = [{ file, start: cut(index), end: cut(index + 1) }];
    const reader = formatOf(table).open({ index, segments, sizeBytes: 0 });
    const step = (): boolean => {
      const batch = reader.batches!.nextBatch(rowsMax);
      if (batch !== undefined) {
        found.push(...rowsOf(batch));
        reader.batches!.showRow(batch.rows.at(-1)!);
        expect(reader.value).toEqual(found.at(-1));
        return true;
      }
      try {
        return reader.next() && found.push(reader.value) > 0;
      } catch (error) {
        return found.push(messageOf(error)) > 0;
      }
    };
    try {
      while (await reader.fill()) while (step());
    } catch (error) {
      if ((error as Error).name === "AssertionError") throw error;
      found.push(messageOf(error));
    }
    reader.close();
  }
  return found;
}

test("batches have the records of next(), with and without kernels", async () => {
  await fc.assert(
    fc.property(tables, fc.constantFrom(7, 4096), async (table, rowsMax) => {
      using folder = new InputFolder({ "a.parquet": bytesOf(table) });
      const file = folder.file("a.parquet");
      const plain = await read(table, file, "off");
      expect(plain).toHaveLength(table.rows);
      deepStrictEqual(await read(table, file, "on"), plain);
      deepStrictEqual(await read(table, file, "on", rowsMax), plain);
      deepStrictEqual(await read(table, file, "off", rowsMax), plain);
    }),
    { numRuns: 160 },
  );
  for (const kind of ["number", "date", "bigint", "text", "codes", "values"]) {
    expect(seen.get(kind), kind).toBeGreaterThan(0);
  }
});

test("a damaged page gives the same records or the same message, with and without kernels", async () => {
  const damage = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.property(tables, damage, async (whole, changes) => {
      // The library decodes the other encodings.
      const columns = whole.columns.filter(({ encoding }) => !encoding.startsWith("DELTA"));
      fc.pre(columns.length > 0);
      const table = { ...whole, columns, rows: Math.min(whole.rows, 300) };
      const bytes = Buffer.from(bytesOf(table));
      const pagesBytes = bytes.length - 12 - bytes.readUInt32LE(bytes.length - 8);
      for (const [at, byte] of changes) bytes[4 + (at % pagesBytes)] = byte;
      using folder = new InputFolder({ "a.parquet": bytes });
      const file = folder.file("a.parquet");
      deepStrictEqual(await read(table, file, "on", 4096), await read(table, file, "off"));
    }),
    { numRuns: 150 },
  );
});

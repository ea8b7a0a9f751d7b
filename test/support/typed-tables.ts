/** Random column types with values, and Parquet files of them. */

import * as fc from "fast-check";
import { ByteWriter } from "../../src/base/bytes/bytes.ts";
import { FineDate } from "../../src/base/fine-date.ts";
import { footerMetadata, parquetEncoder } from "../../src/formats/parquet/write/parquet-records.ts";
import { type DataType, type Field, required, structOf } from "../../src/types/data-type.ts";
import { Decimal } from "../../src/types/decimal.ts";
import { DAY_MS, TICKS_PER_MS } from "../../src/types/times.ts";
import { type TypeName, typeNamed } from "../../src/types/type-names.ts";

export async function tableOf(
  columns: readonly Field[] | Record<string, TypeName | DataType>,
  rows: readonly object[],
): Promise<Buffer> {
  const fields: readonly Field[] = Array.isArray(columns)
    ? columns
    : Object.entries(columns).map(([name, it]) => ({
        name,
        type: typeof it === "string" ? typeNamed(it)!.type : it,
      }));
  const encoder = parquetEncoder(fields, await footerMetadata(fields));
  const [part, bytes] = [encoder.open(), new ByteWriter()];
  for (const row of rows) part.append(bytes, encoder.encode(row));
  part.finish!(bytes);
  return Buffer.from(bytes.written());
}

export type Typed = readonly [type: DataType, values: fc.Arbitrary<unknown>];

const UNITS = ["ms", "us", "ns"] as const;
const datesOf = (most: number, perMs: number) =>
  fc
    .tuple(fc.integer({ min: -most, max: most }), fc.nat(perMs - 1))
    .map(([ms, ticks]) => new FineDate(ms, ticks * (1e6 / perMs)));

const RECENT = datesOf(2 ** 42, 1000).filter((date) => date.getTime() >= 0);

/** The types that can be the keys of a map. */
const KEYS: readonly Typed[] = [
  [{ kind: "string" }, fc.string({ unit: "grapheme" })],
  [{ kind: "boolean" }, fc.boolean()],
  [{ kind: "uuid" }, fc.uuid()],
  [{ kind: "day" }, fc.integer({ min: -1e6, max: 1e6 }).map((day) => new Date(day * DAY_MS))],
  ...[8, 16, 32, 64].flatMap((bits): Typed[] => [
    [
      { kind: "int", bits, isSigned: true },
      fc.bigInt(-(2n ** BigInt(bits - 1)), 2n ** BigInt(bits - 1) - 1n),
    ],
    [{ kind: "int", bits, isSigned: false }, fc.bigInt(0n, 2n ** BigInt(bits) - 1n)],
  ]),
];

const SCALARS: readonly Typed[] = [
  ...KEYS,
  [{ kind: "float", bits: 64 }, fc.oneof(fc.double(), fc.integer())],
  [{ kind: "float", bits: 32 }, fc.float()],
  [{ kind: "float", bits: 16 }, fc.nat(2000).map((n) => n / 8)],
  [{ kind: "bytes" }, fc.uint8Array()],
  [{ kind: "bytes", length: 3 }, fc.uint8Array({ minLength: 3, maxLength: 3 })],
  [{ kind: "json" }, fc.record({ a: fc.integer() }, { noNullPrototype: true })],
  [{ kind: "interval" }, fc.record({ months: fc.nat(), days: fc.nat(), milliseconds: fc.nat() })],
  [{ kind: "timestamp", unit: "ns", isUtc: false, isInt96: true }, datesOf(2e14, 1e6)],
  ...(
    [
      [4, 2],
      [15, 0],
      [18, 4],
      [38, 18],
      [30, 0],
      [70, 35],
    ] as const
  ).map(([precision, scale]): Typed => {
    const most = 10n ** BigInt(precision) - 1n;
    const digits = fc.oneof(fc.bigInt(-most, most), fc.bigInt(-999n, 999n));
    return [{ kind: "decimal", precision, scale }, digits.map((it) => new Decimal(it, scale))];
  }),
  // Batches hold these as fractions of milliseconds.
  [{ kind: "timestamp", unit: "us", isUtc: true }, RECENT],
  [{ kind: "timestamp", unit: "ns", isUtc: true }, RECENT],
  [{ kind: "timestamp", unit: "ns", isUtc: false, isInt96: true }, RECENT],
  ...UNITS.flatMap((unit) =>
    [true, false].flatMap((isUtc): Typed[] => [
      [{ kind: "timestamp", unit, isUtc }, datesOf(9e12, TICKS_PER_MS[unit])],
      [{ kind: "time", unit, isUtc }, fc.integer({ min: 0, max: DAY_MS * TICKS_PER_MS[unit] })],
    ]),
  ),
];

/** Types that are nested at most this deep, and may be nullable. */
export function typesOf(depth: number): fc.Arbitrary<Typed> {
  const scalars = fc.constantFrom(...SCALARS);
  const all = depth === 0 ? scalars : fc.oneof(scalars, nestedOf(typesOf(depth - 1)));
  return fc
    .tuple(all, fc.boolean())
    .map(([[type, values], isRequired]) =>
      isRequired ? [required(type), values] : [type, fc.option(values)],
    );
}

function nestedOf(inner: fc.Arbitrary<Typed>): fc.Arbitrary<Typed> {
  const few = { maxLength: 3 };
  return fc.oneof(
    inner.map(([item, items]): Typed => [{ kind: "list", item }, fc.array(items, few)]),
    fc.tuple(inner, inner).map(
      ([x, y]): Typed => [
        structOf([
          { name: "x", type: x[0] },
          { name: "1", type: y[0] },
        ]),
        fc.record({ x: x[1], 1: y[1] }),
      ],
    ),
    fc
      .tuple(fc.constantFrom(...KEYS), inner)
      .map(
        ([[key, keys], [item, items]]): Typed => [
          { kind: "map", key, item },
          fc
            .uniqueArray(fc.tuple(keys, items), { ...few, selector: ([it]) => String(it) })
            .map((entries) => new Map(entries)),
        ],
      ),
  );
}

/**
 * What the stored values of a leaf mean, and the kinds in which a job can read them:
 * https://github.com/apache/parquet-format/blob/master/LogicalTypes.md
 *
 * What always holds: `usual` and `nested` take every value, and lose no digit or byte of it.
 */

import type { SchemaElement } from "hyparquet";
import { parseFloat16 } from "hyparquet/src/convert.js";
import { wkbToGeojson } from "hyparquet/src/wkb.js";
import { PARQUET_KINDS, type ParquetKind } from "../parquet-kinds.ts";
import {
  decimalBigint,
  decimalInt,
  decimalNumber,
  decimalText,
  safeNumber,
  usualDecimal,
  wholeFloat,
} from "./numbers.ts";
import { bytesOf, jsonOf, textOf, uuidOf } from "./texts.ts";
import {
  type Clock,
  DATE_DAYS_MAX,
  DAY_MS,
  dateOf,
  int96Ticks,
  TICKS_PER_MS,
  timeOfDayText,
  timeText,
  usualTime,
} from "./times.ts";
import { type Convert, either } from "./unfit-value.ts";

export interface ValueType {
  /** What a column holds, for people: "texts". */
  readonly words: string;
  /** The conversion to each kind that a job may name. The first one suits the values best. */
  readonly kinds: Readonly<Partial<Record<ParquetKind, Convert>>>;
  /** The conversion if the job names no kind. */
  readonly usual: Convert;
  /** The conversion within a list, a map or a structure, if it is another. */
  readonly nested?: Convert;
  /** Set if `number-rules.ts` can convert many values at once. */
  readonly meaning?: Meaning;
}

/** What a stored number stands for. */
type Meaning =
  | { readonly name: "signed" | "unsigned" | "float" | "day" }
  | { readonly name: "decimal"; readonly scale: number }
  | { readonly name: "time"; readonly perMs: number };

const same = (stored: unknown): unknown => stored;
const usualText = either(textOf, bytesOf);
const usualInteger = either(safeNumber, BigInt);

/** Lists, maps and structures, whose values are complete when they are assembled. */
export const nestedType: ValueType = {
  words: "lists or structures",
  kinds: { json: same },
  usual: same,
};

export const textType: ValueType = {
  words: "texts",
  kinds: { string: textOf, bytes: (stored: Buffer) => Buffer.from(stored) },
  usual: usualText,
};

export const bytesType: ValueType = {
  words: "bytes",
  kinds: { bytes: bytesOf, string: textOf },
  usual: bytesOf,
};

/** Impala and old versions of Hive do not mark their texts. */
export const unmarkedType: ValueType = {
  words: "bytes",
  kinds: { string: textOf, bytes: bytesOf },
  usual: usualText,
  nested: bytesOf,
};

const integerType: ValueType = {
  words: "whole numbers",
  kinds: { int: safeNumber, bigint: BigInt, number: safeNumber, float: Number, string: String },
  usual: usualInteger,
  nested: same,
  meaning: { name: "signed" },
};

const floatType: ValueType = {
  words: "numbers",
  kinds: {
    number: same,
    float: same,
    int: wholeFloat,
    bigint(stored: number) {
      const whole = wholeFloat(stored);
      return typeof whole === "number" ? BigInt(whole) : whole;
    },
    string: String,
  },
  usual: same,
  meaning: { name: "float" },
};

const booleanType: ValueType = {
  words: "booleans",
  kinds: { boolean: Boolean, string: (stored: number) => String(stored === 1) },
  usual: Boolean,
};

const jsonType: ValueType = {
  words: "JSON",
  kinds: { json: jsonOf, string: textOf, bytes: bytesOf },
  usual: either(jsonOf, usualText),
};

const uuidType: ValueType = {
  words: "texts",
  kinds: { string: uuidOf, bytes: bytesOf },
  usual: uuidOf,
};

/** A column in which the writer saw only nulls, so that it did not know the type. */
const nullType: ValueType = {
  words: "no values",
  kinds: { string: same, ...Object.fromEntries(PARQUET_KINDS.map((kind) => [kind, same])) },
  usual: same,
};

const intervalType = structureType("intervals", (stored) => ({
  months: stored.readUInt32LE(0),
  days: stored.readUInt32LE(4),
  milliseconds: stored.readUInt32LE(8),
}));

const geometryType = structureType("geometries", ({ buffer, byteOffset, length }) =>
  wkbToGeojson({ view: new DataView(buffer, byteOffset, length), offset: 0 }),
);

const INT32_MAX = 2n ** 31n - 1n;
const INT64_MAX = 2n ** 63n - 1n;

/** `writer` names the program that wrote the file. */
export function valueTypeOf(element: SchemaElement, writer = ""): ValueType {
  const { type, logical_type: logical, converted_type: converted } = element;
  // Old writers give only the converted type.
  const name = logical?.type ?? converted;
  const unit = (logical && "unit" in logical && logical.unit) || unitOf(converted);
  switch (name) {
    case "STRING":
    case "UTF8":
    case "ENUM":
      return textType;
    case "JSON":
      return jsonType;
    case "BSON":
      return bytesType;
    case "UUID":
      return uuidType;
    case "NULL":
      return nullType;
    case "INTERVAL":
      return intervalType;
    case "GEOMETRY":
    case "GEOGRAPHY":
      return geometryType;
    case "FLOAT16":
      return after(parseFloat16, floatType);
    case "DECIMAL":
      return decimalType((logical?.type === "DECIMAL" ? logical.scale : element.scale) ?? 0);
    case "DATE":
      return dayType();
    case "TIMESTAMP":
    case "TIMESTAMP_MILLIS":
    case "TIMESTAMP_MICROS": {
      // In nanoseconds, the greatest value is also a day in 2262: the latest time of pandas.
      const hasInfinity = unit !== "NANOS" || writer.startsWith("DuckDB");
      return timeType({ perMs: TICKS_PER_MS[unit], infinity: hasInfinity ? INT64_MAX : undefined });
    }
    case "TIME":
    case "TIME_MILLIS":
    case "TIME_MICROS": {
      const clock = { perMs: TICKS_PER_MS[unit], infinity: undefined };
      const string = (ticks: number | bigint) => timeOfDayText(BigInt(ticks), clock);
      const words = `times of day in ${unit.toLowerCase().slice(0, -1)}seconds`;
      return { ...integerType, words, kinds: { ...integerType.kinds, string } };
    }
    default: {
      const isSigned = logical?.type === "INTEGER" ? logical.isSigned : !name?.startsWith("UINT");
      if (isSigned) return storedTypeOf(type!);
      const unsigned = (n: number | bigint) =>
        typeof n === "number" ? n >>> 0 : BigInt.asUintN(64, n);
      return { ...after(unsigned, integerType), meaning: { name: "unsigned" } };
    }
  }
}

/** The type of values that have no annotation, or one that is newer than this reader. */
function storedTypeOf(type: NonNullable<SchemaElement["type"]>): ValueType {
  switch (type) {
    case "BOOLEAN":
      return booleanType;
    case "INT32":
    case "INT64":
      return integerType;
    case "INT96": {
      const nanos = timeType({ perMs: TICKS_PER_MS.NANOS, infinity: undefined });
      return { ...nanos, ...after(int96Ticks, nanos) };
    }
    case "FLOAT":
    case "DOUBLE":
      return floatType;
    case "BYTE_ARRAY":
      return unmarkedType;
    case "FIXED_LEN_BYTE_ARRAY":
      return bytesType;
  }
}

function unitOf(converted: string | undefined): keyof typeof TICKS_PER_MS {
  return converted?.endsWith("MICROS") ? "MICROS" : "MILLIS";
}

function decimalType(scale: number): ValueType {
  const fractions = { number: decimalNumber, float: Number, string: same };
  const wholes = { int: decimalInt, bigint: decimalBigint };
  const type = after((stored: Buffer) => decimalText(stored, scale), {
    words: scale === 0 ? "whole numbers" : "numbers",
    kinds: scale === 0 ? { ...wholes, ...fractions } : { ...fractions, ...wholes },
    usual: usualDecimal,
  });
  return { ...type, meaning: { name: "decimal", scale } };
}

/** A day that a Date can be needs no bigint. */
function dayType(): ValueType {
  const type = after(
    (days: number) => BigInt(days) * DAY_MS,
    timeType({ perMs: 1n, infinity: INT32_MAX * DAY_MS }),
  );
  const dayMs = Number(DAY_MS);
  const quick = (convert: Convert) => (days: number) =>
    Math.abs(days) <= DATE_DAYS_MAX ? new Date(days * dayMs) : convert(days as never);
  const kinds = { ...type.kinds, date: quick(type.kinds.date!) };
  return { ...type, kinds, usual: quick(type.usual), meaning: { name: "day" } };
}

function timeType(clock: Clock): ValueType {
  return {
    words: "dates",
    kinds: {
      date: (ticks: bigint) => dateOf(ticks, clock),
      string: (ticks: bigint) => timeText(ticks, clock),
    },
    usual: (ticks: bigint) => usualTime(ticks, clock),
    meaning: { name: "time", perMs: Number(clock.perMs) },
  };
}

function structureType(words: string, json: (stored: Buffer) => unknown): ValueType {
  return { words, kinds: { json, bytes: bytesOf }, usual: json };
}

/** The type whose conversions get what `decode` makes of a stored value. */
function after(decode: Convert, { words, kinds, usual, nested = usual }: ValueType): ValueType {
  const then =
    (convert: Convert): Convert =>
    (stored) =>
      convert(decode(stored) as never);
  const entries = Object.entries(kinds).map(([kind, convert]) => [kind, then(convert)]);
  return { words, kinds: Object.fromEntries(entries), usual: then(usual), nested: then(nested) };
}

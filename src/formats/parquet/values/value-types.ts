/**
 * What the stored values of a leaf mean, and the kinds in which a job can read them:
 * https://github.com/apache/parquet-format/blob/master/LogicalTypes.md
 *
 * What always holds: `usual` and `nested` take every value, and lose no digit or byte of it.
 */

import type { SchemaElement } from "hyparquet";
import { parseFloat16 } from "hyparquet/src/convert.js";
import { wkbToGeojson } from "hyparquet/src/wkb.js";
import { Decimal } from "../../../types/decimal.ts";
import { TICKS_PER_MS, UNIT_NAMES } from "../../../types/times.ts";
import { type TypeName, typeNamed } from "../../../types/type-names.ts";
import { typeOfLeaf } from "../parquet-types.ts";
import {
  decimalBigint,
  decimalInt,
  decimalNumber,
  decimalText,
  safeNumber,
  unscaledOf,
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
  timeOfDayText,
  timeText,
  usualTime,
} from "./times.ts";
import { type Convert, either, UnfitValue } from "./unfit-value.ts";

export interface ValueType {
  /** What a column holds, for people: "texts". */
  readonly words: string;
  /** The conversion to each kind that a job may name. The first one suits the values best. */
  readonly kinds: Readonly<Partial<Record<TypeName, Convert>>>;
  /** The conversion if the job names no kind. */
  readonly usual: Convert;
  /** The conversion within a list, a map or a structure, if it is another. */
  readonly nested?: Convert;
  /** The conversion for a column that only passes through, if `usual` loses its spelling. */
  readonly verbatim?: Convert;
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
  words: "lists or structs",
  kinds: { json: same },
  usual: same,
};

export const textType: ValueType = {
  words: "strings",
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
  words: "integers",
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
  verbatim: bytesOf,
};

const uuidType: ValueType = {
  words: "strings",
  kinds: { string: uuidOf, bytes: bytesOf },
  usual: uuidOf,
};

/** A column in which the writer saw only nulls, so that it did not know the type. */
export const nullType: ValueType = {
  words: "no values",
  kinds: { string: same },
  usual: same,
};

const intervalType = structureType("intervals", (stored) => ({
  months: stored.readUInt32LE(0),
  days: stored.readUInt32LE(4),
  milliseconds: stored.readUInt32LE(8),
}));

export const geometryType: ValueType = {
  ...structureType("geometries", ({ buffer, byteOffset, length }) =>
    wkbToGeojson({ view: new DataView(buffer, byteOffset, length), offset: 0 }),
  ),
  verbatim: bytesOf,
};

const INT32_MAX = 2n ** 31n - 1n;
const INT64_MAX = 2n ** 63n - 1n;

/** `writer` names the program that wrote the file. */
export function valueTypeOf(element: SchemaElement, writer = ""): ValueType {
  const annotation = element.logical_type?.type ?? element.converted_type;
  if (annotation === "GEOMETRY" || annotation === "GEOGRAPHY") return geometryType;
  const type = typeOfLeaf(element);
  switch (type.kind) {
    case "null":
      return nullType;
    case "boolean":
      return booleanType;
    case "int": {
      if (type.isSigned) return integerType;
      const unsigned = (n: number | bigint) =>
        typeof n === "number" ? n >>> 0 : BigInt.asUintN(64, n);
      return { ...after(unsigned, integerType), meaning: { name: "unsigned" } };
    }
    case "float":
      return type.bits === 16 ? after(parseFloat16, floatType) : floatType;
    case "decimal":
      return decimalType(type.scale);
    case "string":
      return textType;
    case "uuid":
      return uuidType;
    case "bytes":
      return type.length === undefined && annotation !== "BSON" ? unmarkedType : bytesType;
    case "day":
      return dayType();
    case "time": {
      const clock = { perMs: BigInt(TICKS_PER_MS[type.unit]), infinity: undefined };
      const string = (ticks: number | bigint) => timeOfDayText(BigInt(ticks), clock);
      const words = `times of day in ${UNIT_NAMES[type.unit]}`;
      return { ...integerType, words, kinds: { ...integerType.kinds, string } };
    }
    case "timestamp": {
      // In nanoseconds, the greatest value is also a day in 2262: the latest time of pandas.
      const hasInfinity = !type.isInt96 && (type.unit !== "ns" || writer.startsWith("DuckDB"));
      const perMs = BigInt(TICKS_PER_MS[type.unit]);
      const ticks = timeType({ perMs, infinity: hasInfinity ? INT64_MAX : undefined });
      return type.isInt96 ? { ...ticks, ...after(int96Ticks, ticks) } : ticks;
    }
    case "interval":
      return intervalType;
    case "json":
      return jsonType;
  }
}

/** The conversion to a type that a job names; undefined if the stored values are of another. */
export function conversionTo(kind: TypeName, stored: ValueType): Convert | undefined {
  const { type, isGeneral, parse, words, family } = typeNamed(kind);
  if (stored === nullType) return same;
  if (isGeneral) return stored.kinds[kind];
  if (kind === "uuid" && stored === uuidType) return uuidOf;
  // A time of day is a count in the file's unit, which its text does not depend on.
  const read = family === "number" || family === "date" ? stored.usual : stored.kinds.string;
  if (read === undefined || stored.kinds.json !== undefined) return undefined;
  const advice = `That type holds ${words}. Give the column another one.`;
  const unfit = new UnfitValue(`does not fit "${kind}"`, advice);
  const { meaning } = stored;
  if (meaning?.name === "decimal" && type.kind === "decimal")
    return (value) => parse(new Decimal(unscaledOf(value), meaning.scale)) ?? unfit;
  const dropsNaN = meaning?.name === "float" && (type.kind === "int" || type.kind === "decimal");
  return (value) => (dropsNaN && Number.isNaN(value) ? undefined : (parse(read(value)) ?? unfit));
}

function decimalType(scale: number): ValueType {
  const fractions = { number: decimalNumber, float: Number, string: same };
  const wholes = { int: decimalInt, bigint: decimalBigint };
  const type = after((stored: Buffer) => decimalText(stored, scale), {
    words: scale === 0 ? "integers" : "numbers",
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
export function after(
  decode: Convert,
  { words, kinds, usual, nested = usual }: ValueType,
): ValueType {
  const then =
    (convert: Convert): Convert =>
    (stored) =>
      convert(decode(stored) as never);
  const entries = Object.entries(kinds).map(([kind, convert]) => [kind, then(convert!)]);
  return { words, kinds: Object.fromEntries(entries), usual: then(usual), nested: then(nested) };
}

/**
 * The names by which programs declare the types of columns, in every format and in `write()`. A
 * name stands for a logical type, and for the JavaScript values that functions get.
 */

import { nearest } from "../base/wording/suggest.ts";
import {
  type DataType,
  FLOAT64,
  INT64,
  type ScalarType,
  STRING,
  type TimeUnit,
} from "./data-type.ts";
import { DECIMAL_DIGITS_MAX, type Decimal, decimalOf, unscaledAt } from "./decimal.ts";
import { type Conversion, type Scalar, scalarOf } from "./scalars.ts";
import { dateOf } from "./times.ts";

/** The JavaScript value for each name without parameters. */
export interface ColumnValues {
  string: string;
  /** An integer, up to 2^53 - 1. */
  int: number;
  number: number;
  float: number;
  bigint: bigint;
  boolean: boolean;
  date: Date;
  bytes: Uint8Array;
  json: unknown;
  day: Date;
  uuid: string;
  int8: number;
  int16: number;
  int32: number;
  int64: bigint;
  uint8: number;
  uint16: number;
  uint32: number;
  uint64: bigint;
  float32: number;
  float64: number;
}

type Clocked<Name extends string> = `${Name}(${TimeUnit}${"" | ",UTC"})`;

/** The name of a column's type, such as `"int"`, `"decimal(18,2)"` or `"timestamp(us,UTC)"`. */
export type TypeName =
  keyof ColumnValues | `decimal(${number},${number})` | Clocked<"time" | "timestamp">;

/** The value of a column that is declared as T. With a question mark, it may be `undefined`. */
export type ColumnValue<T> = T extends { readonly type: infer Inner }
  ? ColumnValue<Inner>
  : T extends `${infer Name}?`
    ? ColumnValue<Name> | undefined
    : T extends keyof ColumnValues
      ? ColumnValues[T]
      : T extends `decimal(${string})`
        ? Decimal
        : T extends Clocked<"time">
          ? string
          : T extends Clocked<"timestamp">
            ? Date
            : never;

export interface NamedType extends Scalar {
  readonly type: ScalarType;
  /** From text or a value to the JavaScript value of the name. */
  readonly parse: Conversion;
  /** The name says only what functions get, so a column of a table keeps its stored type. */
  readonly isGeneral: boolean;
}

const exact = (type: ScalarType): NamedType => ({ ...general(type), isGeneral: false });
const int = (bits: number, isSigned: boolean) => exact({ kind: "int", bits, isSigned });

function general(type: ScalarType, parse = scalarOf(type).parse): NamedType {
  return { ...scalarOf(type), type, parse, isGeneral: true };
}

const NAMED: { readonly [Name in keyof ColumnValues]: NamedType } = {
  string: general(STRING),
  int: general(INT64, safeIntegerOf),
  number: general(FLOAT64, (value) =>
    /^-?\d+(\.0*)?$/.test(String(value)) ? safeIntegerOf(value) : NAMED.float.parse(value),
  ),
  float: general(FLOAT64),
  bigint: general(INT64, bigintOf),
  boolean: general({ kind: "boolean" }),
  date: general({ kind: "timestamp", unit: "us", isUtc: true }, dateOf),
  bytes: general({ kind: "bytes" }),
  json: general({ kind: "json" }),
  day: exact({ kind: "day", isDeclared: true }),
  uuid: exact({ kind: "uuid" }),
  int8: int(8, true),
  int16: int(16, true),
  int32: int(32, true),
  int64: int(64, true),
  uint8: int(8, false),
  uint16: int(16, false),
  uint32: int(32, false),
  uint64: int(64, false),
  float32: exact({ kind: "float", bits: 32 }),
  float64: exact(FLOAT64),
};

const EXAMPLES = [...Object.keys(NAMED), "decimal(18,2)", "time(us)", "timestamp(us,UTC)"];
/** Also has the names with parameters that were used, of which there are some thousand at most. */
const known = new Map<string, NamedType>(Object.entries(NAMED));

export function typeNamed(name: TypeName): NamedType;
export function typeNamed(name: string): NamedType | undefined;
export function typeNamed(name: string): NamedType | undefined {
  const type = known.has(name) ? undefined : withParameters(name);
  if (type !== undefined) known.set(name, exact(type));
  return known.get(name);
}

function withParameters(name: string): ScalarType | undefined {
  const [, kind, unit, zone] = /^(time|timestamp)\(([mun]s)(, ?UTC)?\)$/.exec(name) ?? [];
  if (kind !== undefined) return { kind, unit, isUtc: zone !== undefined } as ScalarType;
  const [, precision = 0, scale = 0] =
    /^decimal\((\d\d?), ?(\d\d?)\)$/.exec(name)?.map(Number) ?? [];
  const isValid = precision > 0 && precision <= DECIMAL_DIGITS_MAX && scale <= precision;
  return isValid ? { kind: "decimal", precision, scale } : undefined;
}

/** Whether values of this name are instants, which a time zone has to place. */
export function isInstant(name: TypeName): boolean {
  const { type } = typeNamed(name);
  return type.kind === "timestamp" && type.isUtc;
}

/** Splits a declaration such as `"int?"`. Undefined if it names no type. */
export function parseColumnType(
  declared: unknown,
): { readonly kind: TypeName; readonly isOptional: boolean } | undefined {
  if (typeof declared !== "string") return undefined;
  const name = declared.replace(/\?$/, "");
  return typeNamed(name) && { kind: name as TypeName, isOptional: name !== declared };
}

/** Lists the types, for the message about an unknown one. The sentence is left open. */
export function typeAdvice(declared: unknown): string {
  const name = String(declared).replace(/\?$/, "");
  const meant = nearest(name, EXAMPLES);
  const hint = name.startsWith("decimal")
    ? `A decimal has a precision from 1 to ${DECIMAL_DIGITS_MAX}, and a scale that is not greater. `
    : meant && `Did you mean "${meant}"? `;
  return `${hint ?? ""}Types are ${EXAMPLES.map((each) => `"${each}"`).join(", ")}`;
}

/** A type for people: `list<decimal(12,2)>`. */
export function typeName(type: DataType): string {
  switch (type.kind) {
    case "unknown":
      return "unknown";
    case "encoded":
      return type.name;
    case "list":
      return `list<${typeName(type.item)}>`;
    case "map":
      return `map<${typeName(type.key)}, ${typeName(type.item)}>`;
    case "tuple":
      return `[${type.items.map(typeName).join(", ")}]`;
    case "struct": {
      const fields = type.fields.map(({ name, type: of }) => `${name}: ${typeName(of)}`);
      return `{ ${[...fields, ...(type.isOpen ? ["..."] : [])].join(", ")} }`;
    }
    default:
      return scalarOf(type).name;
  }
}

/** pandas writes `2024.0` if the column has a gap. */
function bigintOf(value: unknown): bigint | undefined {
  return /^-?\d+(\.0*)?$/.test(String(value))
    ? unscaledAt(decimalOf(String(value))!, 0)
    : undefined;
}

function safeIntegerOf(value: unknown): number | undefined {
  const number = Number(bigintOf(value));
  return Number.isSafeInteger(number) ? number : undefined;
}

/**
 * Makes columns of exact types, such as `"int16"`, `"decimal(18,2)"` or `"day"`, from the numbers,
 * times and texts that a kernel has read.
 *
 * What always holds: a column has the values that `parse` of its type gives (`types/scalars.ts`).
 * If one value does not fit, there is no column, and the reader converts each value.
 */

import { type Column, columnOfDecimals, type NumberColumn } from "../../api/batch.ts";
import { viewOf } from "../../base/bytes/byte-views.ts";
import { restNanos, timeValue } from "../../base/fine-date.ts";
import type { ScalarType } from "../../types/data-type.ts";
import { Decimal, EXACT_DIGITS, EXACT_POWERS } from "../../types/decimal.ts";
import { DAY_MS } from "../../types/times.ts";
import { type TypeName, typeNamed } from "../../types/type-names.ts";

/** 64 bits of nanoseconds reach a little further from 1970. */
const NANOS_RANGE_MS = 9.2e12;
const UUID_BYTES = 36;
const DASH = 0x2d;

/** The kind of column that `exactColumn` needs for a type. Undefined if there is none. */
export function plainKindOf(name: TypeName): "number" | "date" | "text" | undefined {
  const { type, family, isGeneral } = typeNamed(name);
  if (family === "string") return "text";
  if (family !== "number") return family === "date" ? family : undefined;
  const isBigint = isGeneral ? name === "bigint" : type.kind === "int" && type.bits > 32;
  return isBigint || (type.kind === "decimal" && type.scale > EXACT_DIGITS) ? undefined : family;
}

/** The number that stands for a value in a column for `exactColumn`; NaN if none does. */
export function plainValue(value: unknown): number {
  if (value instanceof Date) return restNanos(value) === 0 ? timeValue(value) : Number.NaN;
  if (!(value instanceof Decimal)) return typeof value === "number" ? value : Number.NaN;
  return Math.abs(Number(value.unscaled)) < 10 ** EXACT_DIGITS ? value.toNumber() : Number.NaN;
}

/**
 * It may overwrite the given column. A number that becomes a decimal must have been written with at
 * most `EXACT_DIGITS` digits.
 */
export function exactColumn(plain: Column, name: TypeName): Column | undefined {
  const { type, isGeneral } = typeNamed(name);
  if (plain.kind !== plainKindOf(name)) return undefined;
  if (isGeneral) return plain;
  if (plain.kind === "text") return areUuids(plain.bytes, plain.places) ? plain : undefined;
  return exactNumbers(plain as NumberColumn, type);
}

function exactNumbers(plain: NumberColumn, type: ScalarType): Column | undefined {
  const { values } = plain;
  switch (type.kind) {
    case "int": {
      const least = type.isSigned ? -(2 ** (type.bits - 1)) : 0;
      return areMultiples(values, 1, least, least + 2 ** type.bits) ? plain : undefined;
    }
    case "day":
      return areMultiples(values, DAY_MS, -Infinity, Infinity) ? plain : undefined;
    case "timestamp": {
      const end = type.unit === "ns" ? NANOS_RANGE_MS : Infinity;
      return areMultiples(values, type.unit === "ms" ? 1 : 0, -end, end) ? plain : undefined;
    }
    case "decimal": {
      const end = EXACT_POWERS[Math.min(type.precision, EXACT_DIGITS)]!;
      const fits = unscale(values, EXACT_POWERS[type.scale]!, end);
      return fits ? columnOfDecimals(plain, type.scale) : undefined;
    }
    default:
      if (type.kind === "float" && type.bits === 32) values.set(new Float32Array(values));
      return plain;
  }
}

/** Whether the values lie in [least, end), and are multiples of `step` unless that is 0. */
function areMultiples(values: Float64Array, step: number, least: number, end: number): boolean {
  for (let row = 0; row < values.length; row++) {
    const value = values[row]!;
    // NaN passes each of these tests: a missing value, and the quotient of a step of 0.
    if (value < least || value >= end) return false;
    if (Math.abs(Math.floor(value / step) * step - value) > 0) return false;
  }
  return true;
}

function unscale(values: Float64Array, factor: number, end: number): boolean {
  for (let row = 0; row < values.length; row++) {
    const value = values[row]!;
    const digits = Math.floor(value * factor + 0.5);
    const isExact = digits / factor === value && Math.abs(digits) < end;
    if (!isExact && !Number.isNaN(value)) return false;
    values[row] = digits;
  }
  return true;
}

/** In lower case. */
function areUuids(bytes: Uint8Array, places: Int32Array): boolean {
  const view = viewOf(bytes);
  for (let at = 0; at < places.length; at += 2) {
    if (places[at + 1]! < 0) continue;
    if (places[at + 1] !== UUID_BYTES) return false;
    const start = places[at]!;
    let wrong = notHex(view.getInt32(start)) | notHex(view.getInt32(start + 4));
    for (let dash = start + 8; dash < start + 28; dash += 5)
      wrong |= (view.getInt8(dash) ^ DASH) | notHex(view.getInt32(dash + 1));
    if (wrong | notHex(view.getInt32(start + 28)) | notHex(view.getInt32(start + 32))) return false;
  }
  return true;
}

/** 0 if all four bytes are such digits. Each sum sets the top bit of the bytes from a bound on. */
function notHex(word: number): number {
  const digits = (word + 0x50505050) & ~(word + 0x46464646);
  const letters = (word + 0x1f1f1f1f) & ~(word + 0x19191919);
  return (word | ~(digits | letters)) & 0x80808080;
}

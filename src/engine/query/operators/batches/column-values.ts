/** The values that columns of numbers can hold, so that they give equal values back. */

import type { Decimals, MixedDecimals } from "../../../../api/batch.ts";
import { FineDate, nanosOf, restNanos, timeValue } from "../../../../base/fine-date.ts";
import { clearLong, NO_LONG, setNanos } from "../../../../base/longs.ts";
import { Decimal, EXACT_DIGITS, EXACT_POWERS } from "../../../../types/decimal.ts";
import { isOfDate } from "../frozen-values.ts";

/** From this length on, V8 makes a text a slice, which keeps its whole line in memory. */
export const SLICED_CHARS_MIN = 13;

/** NaN unless the value is a date that one number holds. */
export function timeOf(value: unknown): number {
  if (!(value instanceof Date)) return Number.NaN;
  // After a property was read, V8 knows the prototype without a call.
  const { getTime } = value;
  if (isOfDate(Object.getPrototypeOf(value))) return getTime.call(value);
  return value instanceof FineDate && restNanos(value) === 0 ? timeValue(value) : Number.NaN;
}

/** Stores a date as nanoseconds, or `undefined`. False for any other value. */
export function putNanos(words: Int32Array, row: number, value: unknown): boolean {
  if (value === undefined) clearLong(words, row);
  if (!(value instanceof Date)) return value === undefined;
  const isKnown = value instanceof FineDate || isOfDate(Object.getPrototypeOf(value));
  return isKnown && setNanos(words, row, value.getTime(), nanosOf(value));
}

const SPARE = new Int32Array(2);

export function isNanos(value: unknown): boolean {
  return putNanos(SPARE, 0, value);
}

/** Whether it is a bigint that `Longs` can hold. */
export function isLong(value: unknown): value is bigint {
  return typeof value === "bigint" && BigInt.asIntN(64, value) === value && value !== NO_LONG;
}

const DIGITS_END = 10n ** BigInt(EXACT_DIGITS);

/** That of a decimal which `Decimals` can hold, or else -1. */
export function scaleOf(value: unknown): number {
  if (!(value instanceof Decimal) || value.constructor !== Decimal) return -1;
  const { unscaled, scale } = value;
  return unscaled < DIGITS_END && unscaled > -DIGITS_END && scale < EXACT_POWERS.length
    ? scale
    : -1;
}

/** Undefined unless the values are decimals that one column holds, or are missing. */
export function decimalsAmong(
  at: (row: number) => unknown,
  rows: Int32Array,
  digits: Float64Array,
): Decimals | undefined {
  let scale: number | undefined;
  for (let i = 0; i < rows.length; i++) {
    const value = at(rows[i]!);
    digits[rows[i]!] = Number.NaN;
    if (value === undefined || value === null) continue;
    if (!(value instanceof Decimal) || value.scale !== (scale ?? value.scale)) return undefined;
    digits[rows[i]!] = Number(value.unscaled);
    if (Math.abs(digits[rows[i]!]!) >= 10 ** EXACT_DIGITS) return undefined;
    scale = value.scale;
  }
  if (scale === undefined || scale >= EXACT_POWERS.length) return undefined;
  return { unscaled: { kind: "number", values: digits, mayLack: true }, scale };
}

/** The same for `MixedDecimals`, whose digits have at least the scale `least`. */
export function mixedAmong(
  at: (row: number) => unknown,
  rows: Int32Array,
  least: number,
): MixedDecimals | undefined {
  const length = (rows.at(-1) ?? 0) + 1;
  const [values, scales] = [new Float64Array(length), new Int32Array(length)];
  let scale = least;
  for (let i = 0; i < rows.length; i++) {
    const value = at(rows[i]!);
    const own = scaleOf(value);
    if (own < 0 && value != null && !Object.is(value, 0)) return undefined;
    values[rows[i]!] =
      own >= 0 ? Number((value as Decimal).unscaled) : value === 0 ? 0 : Number.NaN;
    scales[rows[i]!] = own;
    scale = Math.max(scale, own);
  }
  for (let i = 0; i < rows.length; i++) {
    values[rows[i]!]! *= EXACT_POWERS[scale - Math.max(0, scales[rows[i]!]!)]!;
    if (Math.abs(values[rows[i]!]!) >= 10 ** EXACT_DIGITS) return undefined;
  }
  return { unscaled: { kind: "number", values, mayLack: true }, scale, scales };
}

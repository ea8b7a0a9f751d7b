/** Converts Parquet's integers and decimals, and refuses those that JavaScript would round. */

import { EXACT_DIGITS } from "../../../types/decimal.ts";
import { readBigEndian } from "../../../types/wide-decimals.ts";
import { UnfitValue } from "./unfit-value.ts";

const ZERO = 0x30;
const TOO_LONG = "has more digits than a JavaScript number";
const MANY_DIGITS = new UnfitValue(
  TOO_LONG,
  'Read the column as "decimal(p,s)" or "string", or as "float" to round it.',
);
const BIG_INTEGER = new UnfitValue(
  TOO_LONG,
  'Read the column as "bigint" or "string", or as "float" to round it.',
);
const AS_NUMBER = 'Read the column as "number".';
const NOT_WHOLE = new UnfitValue("is not an integer", AS_NUMBER);
const ROUNDED = new UnfitValue("is too large to have been stored with all its digits", AS_NUMBER);

export function safeNumber(stored: number | bigint): number | UnfitValue {
  const number = Number(stored);
  return Number.isSafeInteger(number) ? number : BIG_INTEGER;
}

/** pandas stores whole numbers as floats if one is missing, and may store NaN for that one. */
export function wholeFloat(stored: number): number | UnfitValue | undefined {
  // Adding 0 makes 0 of -0.
  if (Number.isSafeInteger(stored)) return stored + 0;
  if (Number.isNaN(stored)) return undefined;
  return Number.isInteger(stored) ? ROUNDED : NOT_WHOLE;
}

/** The digits of a decimal, without its point. Bytes are big-endian. */
export function unscaledOf(stored: number | bigint | Buffer): bigint {
  return typeof stored === "object" ? readBigEndian(stored, 0, stored.length) : BigInt(stored);
}

/** The digits of a decimal, with `scale` of them after the point. */
export function decimalText(stored: number | bigint | Buffer, scale: number): string {
  const unscaled = typeof stored === "object" ? unscaledOf(stored) : stored;
  const digits = String(unscaled < 0 ? -unscaled : unscaled).padStart(scale + 1, "0");
  const point = digits.length - scale;
  const fraction = scale === 0 ? "" : `.${digits.slice(point)}`;
  return `${unscaled < 0 ? "-" : ""}${digits.slice(0, point)}${fraction}`;
}

export function decimalBigint(text: string): bigint | UnfitValue {
  return isWhole(text) ? BigInt(text.replace(/\..*/, "")) : NOT_WHOLE;
}

export function decimalInt(text: string): number | UnfitValue {
  return isWhole(text) ? safeNumber(Number(text)) : NOT_WHOLE;
}

export function decimalNumber(text: string): number | UnfitValue {
  if (text.length <= EXACT_DIGITS) return Number(text);
  let [first, last] = [0, text.length - 1];
  // The sign and the point come before the zero in ASCII.
  while (text.charCodeAt(first) <= ZERO) first++;
  while (text.charCodeAt(last) <= ZERO) last--;
  const point = text.indexOf(".");
  const digits = last + 1 - first - Number(point > first && point < last);
  const isExact =
    digits <= EXACT_DIGITS || ((last < point || point < 0) && Number.isSafeInteger(Number(text)));
  return isExact ? Number(text) : MANY_DIGITS;
}

/** A number if that is exact; otherwise a bigint, or the text if the type has a fraction. */
export function usualDecimal(text: string): number | bigint | string {
  const hasFraction = text.includes(".");
  const number = hasFraction ? decimalNumber(text) : decimalInt(text);
  // 1e24 prints as its decimal, but as a key it is another integer.
  if (!(number instanceof UnfitValue) && Math.abs(number) <= Number.MAX_SAFE_INTEGER) return number;
  return hasFraction ? text : BigInt(text);
}

function isWhole(text: string): boolean {
  return !/\.\d*[1-9]/.test(text);
}

/** `number.toFixed(digits)` without V8's exact arithmetic, where the rounding is not in doubt. */

import { EXACT_POWERS } from "../../../../types/decimal.ts";

const DIGITS_MAX = 3;
/** Below this, the error of a product is far smaller than the margin around a half. */
const [SCALED_MAX, MARGIN] = [2 ** 30, 1e-6];
/** For each number of digits: the point and the digits of each fraction. */
const fractions: string[][] = [[""]];

/** The rounded digits without the sign; -1 if V8 has to find them. */
export function digitsOf(value: number, digits: number): number {
  if (typeof value !== "number" || typeof digits !== "number" || digits > DIGITS_MAX) return -1;
  const scaled = Math.abs(value) * EXACT_POWERS[digits]!;
  const rounded = Math.floor(scaled + 0.5);
  return scaled < SCALED_MAX && Math.abs(scaled - rounded) < 0.5 - MARGIN ? rounded | 0 : -1;
}

export function fixedString(value: number, ...given: [digits?: number]): string {
  const digits = given[0] ?? 0;
  const rounded = digitsOf(value, digits);
  if (rounded < 0) return value.toFixed(...given);
  const power = EXACT_POWERS[digits]!;
  fractions[digits] ??= Array.from({ length: power }, (_, n) => `.${String(power + n).slice(1)}`);
  return `${value < 0 ? "-" : ""}${(rounded / power) | 0}${fractions[digits][rounded % power]}`;
}

/** The number that such a string stands for. */
export function fixedNumber(value: number, digits = 0): number {
  const rounded = digitsOf(value, digits);
  if (rounded < 0) return Number(value.toFixed(digits));
  return (value < 0 ? -rounded : rounded) / EXACT_POWERS[digits]!;
}

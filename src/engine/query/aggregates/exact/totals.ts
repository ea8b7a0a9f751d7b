/** The result of a sum whose addends are, or stand for, integers and decimals. */

import { ExactSum } from "../../../../api/aggregates/exact-sum.ts";
import { usualDecimal } from "../../../../formats/parquet/values/numbers.ts";
import { Decimal, exactNumber } from "../../../../types/decimal.ts";
import type { SumTyping } from "../aggregate.ts";

export type Exact = bigint | Decimal;

export function isExact(value: unknown): value is Exact {
  return typeof value === "bigint" || value instanceof Decimal;
}

/** In a sum of a decimal column, numbers and bigints are unscaled, and Decimals are not. */
export function plus(a: Exact | undefined, b: Exact, scale = 0): Exact {
  if (a === undefined) return b;
  if (typeof a === "bigint" && typeof b === "bigint") return a + b;
  return scaled(a, scale).plus(scaled(b, scale));
}

function scaled(value: Exact, scale: number): Decimal {
  return typeof value === "bigint" ? new Decimal(value, scale) : value;
}

/** `parts` add up to the addends that are numbers, and `exact` is the sum of the others. */
export function totalOf(
  parts: readonly number[],
  exact: Exact | undefined,
  { scale, mayWiden }: SumTyping,
  onRounded: () => void,
): unknown {
  const hasScale = scale === undefined || (exact instanceof Decimal && exact.scale >= scale);
  if (exact !== undefined && hasScale && parts.every((it) => it === 0)) return exact;
  // The parts depend on the order of the addends, but their sum and its remainder do not.
  const sum = new ExactSum();
  for (const part of parts) sum.add(part);
  const { total: near } = sum;
  let whole = 0n;
  for (let rest = near; rest !== 0; rest = sum.total) {
    if (!Number.isInteger(rest))
      return near / 10 ** (scale ?? 0) + scaled(exact ?? 0n, scale ?? 0).toNumber();
    whole += BigInt(rest);
    sum.add(-rest);
  }
  const total = plus(exact, whole, scale);
  if (total instanceof Decimal || (exact !== undefined && scale === undefined)) return total;
  const decimal = scaled(total, scale ?? 0);
  if (mayWiden) return usualDecimal(decimal.toString());
  // Far beyond 64 bits, the addends are floats that happen to be whole.
  const isCounted = scale !== undefined || Math.abs(near) < 2 ** 70;
  if (isCounted && exactNumber(decimal) === undefined) onRounded();
  return decimal.toNumber();
}

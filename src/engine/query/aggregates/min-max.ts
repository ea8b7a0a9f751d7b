/** `min` and `max`, in the order of `sortBy`. */

import type { AggregateContext, AggregateFunction } from "./aggregate.ts";
import { Chosen, NONE } from "./chosen.ts";

export const min: AggregateFunction = extreme("least");
export const max: AggregateFunction = extreme("most");

function extreme(kernel: "least" | "most"): AggregateFunction {
  const sign = kernel === "least" ? -1 : 1;
  return {
    takes: "keys",
    kernel,
    keepsDecimals: true,
    resultType: (input) => input,
    accumulator: (measure, context) =>
      new Chosen(measure, context, sign, (old, value) => beats(value, old, sign, context)),
  };
}

function beats(value: unknown, old: unknown, sign: number, context: AggregateContext): boolean {
  if (value === undefined || value === null) return false;
  const other = old === NONE ? value : old;
  // Kernels fold numbers apart from other values, so a tie must not depend on the order.
  const order =
    context.compare(value, other) ||
    Number(typeof other === "number") - Number(typeof value === "number");
  return old === NONE || (sign < 0 ? order < 0 : order >= 0);
}

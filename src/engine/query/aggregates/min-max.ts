/** `min` and `max`, in the order of `sortBy`. */

import type { AggregateFunction } from "./aggregate.ts";
import { Chosen, NONE } from "./chosen.ts";
export const min: AggregateFunction = extreme("least");
export const max: AggregateFunction = extreme("most");

function extreme(kernel: "least" | "most"): AggregateFunction {
  return {
    takes: "keys",
    kernel,
    keepsDecimals: true,
    resultType: (input) => input,
    accumulator: (measure, context) =>
      new Chosen(measure, context, (old, value) => {
        if (value === undefined || value === null) return false;
        const other = old === NONE ? value : old;
        // Kernels fold numbers apart from other values, so a tie must not depend on the order.
        const order =
          context.compare(value, other) ||
          Number(typeof other === "number") - Number(typeof value === "number");
        return old === NONE || (kernel === "least" ? order < 0 : order >= 0);
      }),
  };
}

/** `average`: the exact sum, divided by the number of values. */

import { FLOAT64 } from "../../../types/data-type.ts";
import type { AggregateFunction } from "./aggregate.ts";
import { Moments } from "./exact/moments.ts";
export const average: AggregateFunction = {
  takes: "numbers",
  kernel: "sum",
  resultType: () => FLOAT64,
  accumulator: (measure) => new Average(measure),
};

class Average extends Moments {
  finishAll(totals: Float64Array, counts: Float64Array): boolean {
    for (let i = 0; i < totals.length; i++) totals[i]! /= counts[i]!;
    return true;
  }

  finish(): number | undefined {
    return this.counts[0] === 0 ? undefined : this.sums.total / this.counts[0]!;
  }
}

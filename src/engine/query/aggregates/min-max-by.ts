/** `minBy` and `maxBy`: the value of the first row with the least or the greatest key. */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import type { AggregateContext, AggregateFunction } from "./aggregate.ts";
import { Chosen, NONE } from "./chosen.ts";

type Pair = readonly [value: unknown, key: unknown];

export const minBy: AggregateFunction = extremeBy(-1);
export const maxBy: AggregateFunction = extremeBy(1);

function extremeBy(sign: -1 | 1): AggregateFunction {
  return {
    takes: "values",
    isOrderSensitive: true,
    chooses: sign,
    resultType: (input) => input,
    accumulator: (measure, context) => new ExtremeBy(measure, context, sign),
  };
}

class ExtremeBy extends Chosen {
  constructor(measure: MeasureNode, context: AggregateContext, sign: number) {
    const { end } = measure;
    const isDescending = end !== undefined && sign > 0 === (end === "first");
    super(measure, context, sign, (old, pair) => {
      const key = (pair as Pair)[1];
      const other = old === NONE ? key : (old as Pair)[1];
      if (key === undefined || key === null)
        return end === "last" || (end === "first" && old === NONE);
      // A key without a rival is compared with itself, which refuses one that has no order.
      const order =
        sign *
        (isDescending && Array.isArray(key)
          ? -context.compareDescending(key, other ?? key)
          : context.compare(key, other ?? key));
      if (other === undefined || other === null) return end === "first";
      return old === NONE || (order === 0 || key === other ? end === "last" : order > 0);
    });
    if (end !== undefined) noteFastPath("eliminated sorts", 1);
  }

  override finish(): unknown {
    return (super.finish() as Pair | undefined)?.[0];
  }
}

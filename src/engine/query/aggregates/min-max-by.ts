/** `minBy` and `maxBy`: the value of the first row with the least or the greatest key. */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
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
    super(measure, context, sign, (old, pair) => {
      const key = (pair as Pair)[1];
      if (key === undefined || key === null) return false;
      const other = old === NONE ? key : (old as Pair)[1];
      return (sign * context.compare(key, other) > 0 && key !== other) || old === NONE;
    });
  }

  override finish(): unknown {
    return (super.finish() as Pair | undefined)?.[0];
  }
}

/** `minBy` and `maxBy`: the value of the first row with the least or the greatest key. */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import type { AggregateContext, AggregateFunction } from "./aggregate.ts";
import { Chosen, NONE, type Replaces } from "./chosen.ts";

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
    super(measure, context, sign, replacing(measure, context, sign));
    if (measure.end !== undefined) noteFastPath("eliminated sorts", 1);
  }

  override finish(): unknown {
    return (super.finish() as Pair | undefined)?.[0];
  }
}

function replacing({ end }: MeasureNode, context: AggregateContext, sign: number): Replaces {
  const isDescending = end === (sign > 0 ? "first" : "last");
  const compare = (a: unknown, b: unknown): number =>
    isDescending && Array.isArray(a) ? -context.compareDescending(a, b) : context.compare(a, b);
  return (old, pair) => {
    const key = (pair as Pair)[1];
    if (key === undefined || key === null)
      return end === "last" || (end === "first" && old === NONE);
    const other = old === NONE ? undefined : (old as Pair)[1];
    // A key without a rival is compared with itself, which refuses one that has no order.
    const order = sign * compare(key, other ?? key);
    if (other === undefined || other === null) return old === NONE || end === "first";
    return order === 0 || key === other ? end === "last" : order > 0;
  };
}

/** `minBy` and `maxBy`: the value of the first row with the least or the greatest key. */

import { type Column, valueAt } from "../../../api/batch.ts";
import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import { grown } from "../../../base/bytes/key-table.ts";
import type { AggregateContext, AggregateFunction } from "./aggregate.ts";
import { ChosenByKey, NONE } from "./chosen.ts";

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

class ExtremeBy extends ChosenByKey {
  /** By group, within `addColumn`: its best row, plus 1. */
  #best = new Int32Array(16);

  constructor(measure: MeasureNode, context: AggregateContext, sign: number) {
    super(measure, context, sign, (old, pair) => {
      const key = (pair as Pair)[1];
      if (key === undefined || key === null) return false;
      const other = old === NONE ? key : (old as Pair)[1];
      return (sign * context.compare(key, other) > 0 && key !== other) || old === NONE;
    });
  }

  /** Only the value of each group's best row is made. */
  addColumn(groups: Int32Array, column: Column, rows: Int32Array): boolean {
    const keys = column.kind === "values" ? column.inner?.columns[1] : undefined;
    if (keys?.kind !== "number" && keys?.kind !== "date") return false;
    this.#best = grown(this.#best, this.values.length);
    const [best, sign, { values }] = [this.#best, this.sign, keys];
    for (let i = 0; i < rows.length; i++) {
      const key = values[rows[i]!]!;
      const old = best[groups[i]!]! - 1;
      if (old < 0 ? !Number.isNaN(key) : sign * key > sign * values[old]!)
        best[groups[i]!] = rows[i]! + 1;
    }
    for (let i = 0; i < rows.length; i++) {
      if (best[groups[i]!] !== rows[i]! + 1) continue;
      best[groups[i]!] = 0;
      const old = this.values[groups[i]!];
      const key = old === NONE ? undefined : (old as Pair)[1];
      if (
        keys.kind === "number" &&
        typeof key === "number" &&
        sign * key > sign * values[rows[i]!]!
      )
        continue;
      this.add(groups[i]!, valueAt(column, rows[i]!));
    }
    return true;
  }

  override finish(): unknown {
    return (super.finish() as Pair | undefined)?.[0];
  }
}

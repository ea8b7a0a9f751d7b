/** `first` and `last`, in the order of the dataset. */

import { type Column, valueAt } from "../../../api/batch.ts";
import type { AggregateFunction } from "./aggregate.ts";
import { Chosen, NONE } from "./chosen.ts";
export const first: AggregateFunction = {
  takes: "values",
  isOrderSensitive: true,
  chooses: -1,
  resultType: (input) => input,
  accumulator: (measure, context) => new First(measure, context, (old) => old === NONE),
};

export const last: AggregateFunction = {
  ...first,
  chooses: 1,
  accumulator: (measure, context) => new Chosen(measure, context, () => true),
};

class First extends Chosen {
  /** Only the value of a group's first row is made. */
  addColumn(groups: Int32Array, column: Column, rows: Int32Array): boolean {
    for (let i = 0; i < rows.length; i++)
      if (this.values[groups[i]!] === NONE) this.add(groups[i]!, valueAt(column, rows[i]!));
    return true;
  }
}

/** `first` and `last`, in the order of the dataset. */

import type { AggregateFunction } from "./aggregate.ts";
import { Chosen, NONE } from "./chosen.ts";

export const first: AggregateFunction = {
  takes: "values",
  isOrderSensitive: true,
  chooses: -1,
  resultType: (input) => input,
  accumulator: (measure, context) => new Chosen(measure, context, -1, (old) => old === NONE),
};

export const last: AggregateFunction = {
  ...first,
  chooses: 1,
  accumulator: (measure, context) => new Chosen(measure, context, 1, () => true),
};

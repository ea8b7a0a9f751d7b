/** All aggregate functions, by the name of their method in `Measures`. */

import type { MeasureKind } from "../../../api/dataset/nodes.ts";
import type { AggregateFunction } from "./aggregate.ts";
import { average } from "./average.ts";
import { count } from "./count.ts";
import { countDistinct } from "./count-distinct.ts";
import { first, last } from "./first-last.ts";
import { fold } from "./fold.ts";
import { list } from "./list.ts";
import { max, min } from "./min-max.ts";
import { maxBy, minBy } from "./min-max-by.ts";
import { pivot } from "./pivot.ts";
import { quantile } from "./quantile.ts";
import { standardDeviation } from "./standard-deviation.ts";
import { sum } from "./sum.ts";

export const AGGREGATES: Readonly<Record<MeasureKind, AggregateFunction>> = {
  average,
  count,
  countDistinct,
  first,
  last,
  fold,
  list,
  max,
  min,
  maxBy,
  minBy,
  pivot,
  quantile,
  standardDeviation,
  sum,
};

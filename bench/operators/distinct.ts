/** Pairs of integers, each of which occurs about seven times, in no order. */

import { items } from "../tpch/tables.ts";

export default items
  .select("l_partkey", "l_suppkey")
  .distinct()
  .aggregate((of) => ({ pairs: of.count() }));

/** Derived from TPC-H query 4. */

import { items, orders } from "./tables.ts";
import { isLate } from "./terms.ts";

const FIRST = new Date("1993-07-01");
const AFTER = new Date("1993-10-01");

export default orders
  .semiJoin(items.filter(isLate), "o_orderkey", "l_orderkey")
  .filter((order) => order.o_orderdate >= FIRST && order.o_orderdate < AFTER)
  .groupBy("o_orderpriority")
  .count()
  .sortBy("o_orderpriority");

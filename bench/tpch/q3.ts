/** Derived from TPC-H query 3. */

import { customers, items, orders } from "./tables.ts";
import { revenue } from "./terms.ts";

const DAY = new Date("1995-03-15");

export default customers
  .join(orders, "c_custkey", "o_custkey")
  .join(items, ([, order]) => order.o_orderkey, "l_orderkey")
  .filter(
    ([[customer, order], item]) =>
      customer.c_mktsegment === "BUILDING" && order.o_orderdate < DAY && item.l_shipdate > DAY,
  )
  .groupBy(([[, order]]) => ({
    order: order.o_orderkey,
    day: order.o_orderdate,
    priority: order.o_shippriority,
  }))
  .aggregate((of) => ({ revenue: of.sum(([, item]) => revenue(item)) }))
  .sortBy({ descending: "revenue" }, "day")
  .take(10);

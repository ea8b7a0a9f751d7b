/** Derived from TPC-H query 12. */

import { items, orders } from "./tables.ts";
import { isLate } from "./terms.ts";

const isUrgent = (priority: string) => priority === "1-URGENT" || priority === "2-HIGH";

export default orders
  .join(items, "o_orderkey", "l_orderkey")
  .filter(
    ([, item]) =>
      ["MAIL", "SHIP"].includes(item.l_shipmode) &&
      isLate(item) &&
      item.l_shipdate < item.l_commitdate &&
      item.l_receiptdate.getUTCFullYear() === 1994,
  )
  .groupBy(([, item]) => ({ mode: item.l_shipmode }))
  .aggregate((of) => ({
    high: of.count(([order]) => isUrgent(order.o_orderpriority)),
    low: of.count(([order]) => !isUrgent(order.o_orderpriority)),
  }))
  .sortBy("mode");

/** Derived from TPC-H query 10. */

import { customers, items, nations, orders } from "./tables.ts";
import { revenue } from "./terms.ts";

const FIRST = new Date("1993-10-01");
const AFTER = new Date("1994-01-01");

export default customers
  .join(orders, "c_custkey", "o_custkey")
  .join(items, ([, order]) => order.o_orderkey, "l_orderkey")
  .join(nations, ([[customer]]) => customer.c_nationkey, "n_nationkey")
  .map(([[[customer, order], item], nation]) => ({ ...customer, ...order, ...item, ...nation }))
  .filter((row) => row.o_orderdate >= FIRST && row.o_orderdate < AFTER && row.l_returnflag === "R")
  .groupBy("c_custkey", "c_name", "c_acctbal", "c_phone", "n_name", "c_address", "c_comment")
  .aggregate((of) => ({ revenue: of.sum(revenue) }))
  .sortBy({ descending: "revenue" })
  .take(20);

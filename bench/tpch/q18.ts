/** Derived from TPC-H query 18. */

import { customers, items, orders } from "./tables.ts";

const sizes = items.groupBy("l_orderkey").aggregate((of) => ({ quantity: of.sum("l_quantity") }));

export default customers
  .join(orders, "c_custkey", "o_custkey")
  .join(sizes, ([, order]) => order.o_orderkey, "l_orderkey")
  .filter(([, size]) => size.quantity > 300)
  .map(([[customer, order], size]) => ({ ...customer, ...order, ...size }))
  .select("c_name", "c_custkey", "o_orderkey", "o_orderdate", "o_totalprice", "quantity")
  .sortBy({ descending: "o_totalprice" }, "o_orderdate")
  .take(100);

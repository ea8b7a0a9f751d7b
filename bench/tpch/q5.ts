/** Derived from TPC-H query 5. */

import { customers, items, nations, orders, regions, suppliers } from "./tables.ts";
import { revenue } from "./terms.ts";

export default customers
  .join(orders, "c_custkey", "o_custkey")
  .join(items, ([, order]) => order.o_orderkey, "l_orderkey")
  .join(suppliers, ([, item]) => item.l_suppkey, "s_suppkey")
  .join(nations, ([, supplier]) => supplier.s_nationkey, "n_nationkey")
  .join(regions, ([, nation]) => nation.n_regionkey, "r_regionkey")
  .map(([[[[[customer, order], item], supplier], nation], region]) => ({
    customer,
    order,
    item,
    supplier,
    nation,
    region,
  }))
  .filter(
    ({ customer, order, supplier, region }) =>
      customer.c_nationkey === supplier.s_nationkey &&
      region.r_name === "ASIA" &&
      order.o_orderdate.getUTCFullYear() === 1994,
  )
  .groupBy(({ nation }) => ({ nation: nation.n_name }))
  .aggregate((of) => ({ revenue: of.sum(({ item }) => revenue(item)) }))
  .sortBy({ descending: "revenue" });

/** Derived from TPC-H query 7. */

import { customers, items, nations, orders, suppliers } from "./tables.ts";
import { revenue } from "./terms.ts";

export default suppliers
  .join(items, "s_suppkey", "l_suppkey")
  .join(orders, ([, item]) => item.l_orderkey, "o_orderkey")
  .join(customers, ([, order]) => order.o_custkey, "c_custkey")
  .join(nations, ([[[supplier]]]) => supplier.s_nationkey, "n_nationkey")
  .join(nations, ([[, customer]]) => customer.c_nationkey, "n_nationkey")
  .map(([[[[[, item]]], seller], buyer]) => ({
    seller: seller.n_name,
    buyer: buyer.n_name,
    year: item.l_shipdate.getUTCFullYear(),
    volume: revenue(item),
  }))
  .filter(
    ({ seller, buyer, year }) =>
      ((seller === "FRANCE" && buyer === "GERMANY") ||
        (seller === "GERMANY" && buyer === "FRANCE")) &&
      year >= 1995 &&
      year <= 1996,
  )
  .groupBy("seller", "buyer", "year")
  .aggregate((of) => ({ revenue: of.sum("volume") }))
  .sortBy("seller", "buyer", "year");

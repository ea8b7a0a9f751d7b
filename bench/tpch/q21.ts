/** Derived from TPC-H query 21. */

import { items, nations, orders, suppliers } from "./tables.ts";
import { isLate } from "./terms.ts";

const involved = items.groupBy("l_orderkey").aggregate((of) => ({
  all: of.countDistinct("l_suppkey"),
  late: of.countDistinct((item) => (isLate(item) ? item.l_suppkey : undefined)),
}));

export default suppliers
  .join(items, "s_suppkey", "l_suppkey")
  .join(orders, ([, item]) => item.l_orderkey, "o_orderkey")
  .join(involved, ([, order]) => order.o_orderkey, "l_orderkey")
  .join(nations, ([[[supplier]]]) => supplier.s_nationkey, "n_nationkey")
  .filter(
    ([[[[, item], order], { all, late }], nation]) =>
      order.o_orderstatus === "F" &&
      isLate(item) &&
      all > 1 &&
      late === 1 &&
      nation.n_name === "SAUDI ARABIA",
  )
  .groupBy(([[[[supplier]]]]) => ({ name: supplier.s_name }))
  .count()
  .sortBy({ descending: "count" }, "name")
  .take(100);

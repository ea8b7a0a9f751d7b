/** Derived from TPC-H query 9. */

import { items, nations, offers, orders, parts, suppliers } from "./tables.ts";
import { revenue } from "./terms.ts";

export default items
  .join(parts, "l_partkey", "p_partkey")
  .join(
    offers,
    ([item]) => [item.l_partkey, item.l_suppkey],
    (offer) => [offer.ps_partkey, offer.ps_suppkey],
  )
  .join(orders, ([[item]]) => item.l_orderkey, "o_orderkey")
  .join(suppliers, ([[[item]]]) => item.l_suppkey, "s_suppkey")
  .join(nations, ([, supplier]) => supplier.s_nationkey, "n_nationkey")
  .map(([[[[[item, part], offer], order]], nation]) => ({ item, part, offer, order, nation }))
  .filter(({ part }) => part.p_name.includes("green"))
  .groupBy(({ nation, order }) => ({
    nation: nation.n_name,
    year: order.o_orderdate.getUTCFullYear(),
  }))
  .aggregate((of) => ({
    profit: of.sum(({ item, offer }) => revenue(item) - offer.ps_supplycost * item.l_quantity),
  }))
  .sortBy("nation", { descending: "year" });

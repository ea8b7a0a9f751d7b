/** Derived from TPC-H query 8. */

import { customers, items, nations, orders, parts, regions, suppliers } from "./tables.ts";
import { revenue } from "./terms.ts";

const FIRST = new Date("1995-01-01");
const AFTER = new Date("1997-01-01");

export default parts
  .join(items, "p_partkey", "l_partkey")
  .join(orders, ([, item]) => item.l_orderkey, "o_orderkey")
  .join(customers, ([, order]) => order.o_custkey, "c_custkey")
  .join(nations, ([, customer]) => customer.c_nationkey, "n_nationkey")
  .join(regions, ([, nation]) => nation.n_regionkey, "r_regionkey")
  .map(([[[[[part, item], order]]], region]) => ({ part, item, order, region }))
  .join(suppliers, ({ item }) => item.l_suppkey, "s_suppkey")
  .join(nations, ([, supplier]) => supplier.s_nationkey, "n_nationkey")
  .filter(
    ([[{ part, order, region }]]) =>
      region.r_name === "AMERICA" &&
      order.o_orderdate >= FIRST &&
      order.o_orderdate < AFTER &&
      part.p_type === "ECONOMY ANODIZED STEEL",
  )
  .map(([[{ item, order }], nation]) => ({
    year: order.o_orderdate.getUTCFullYear(),
    volume: revenue(item),
    nation: nation.n_name,
  }))
  .groupBy("year")
  .aggregate((of) => ({
    brazil: of.sum((row) => (row.nation === "BRAZIL" ? row.volume : 0)),
    all: of.sum("volume"),
  }))
  .map(({ year, brazil, all }) => ({ year, share: brazil / all }))
  .sortBy("year");

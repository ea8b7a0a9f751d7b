/** Derived from TPC-H query 2. */

import { nations, offers, parts, regions, suppliers } from "./tables.ts";

const european = parts
  .join(offers, "p_partkey", "ps_partkey")
  .join(suppliers, ([, offer]) => offer.ps_suppkey, "s_suppkey")
  .join(nations, ([, supplier]) => supplier.s_nationkey, "n_nationkey")
  .join(regions, ([, nation]) => nation.n_regionkey, "r_regionkey")
  .map(([[[[part, offer], supplier], nation], region]) => ({
    ...part,
    ...offer,
    ...supplier,
    ...nation,
    ...region,
  }))
  .filter((row) => row.p_size === 15 && row.p_type.endsWith("BRASS") && row.r_name === "EUROPE");
const cheapest = european
  .groupBy("p_partkey")
  .aggregate((of) => ({ cost: of.min("ps_supplycost") }));

export default european
  .semiJoin(
    cheapest,
    (row) => [row.p_partkey, row.ps_supplycost],
    (least) => [least.p_partkey, least.cost],
  )
  .select(
    "s_acctbal",
    "s_name",
    "n_name",
    "p_partkey",
    "p_mfgr",
    "s_address",
    "s_phone",
    "s_comment",
  )
  .sortBy({ descending: "s_acctbal" }, "n_name", "s_name", "p_partkey")
  .take(100);

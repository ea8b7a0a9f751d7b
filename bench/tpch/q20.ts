/** Derived from TPC-H query 20. */

import { items, nations, offers, parts, suppliers } from "./tables.ts";

const shipped = items
  .filter((item) => item.l_shipdate.getUTCFullYear() === 1994)
  .groupBy("l_partkey", "l_suppkey")
  .aggregate((of) => ({ quantity: of.sum("l_quantity") }));
const surplus = offers
  .join(parts, "ps_partkey", "p_partkey")
  .join(
    shipped,
    ([offer]) => [offer.ps_partkey, offer.ps_suppkey],
    (sum) => [sum.l_partkey, sum.l_suppkey],
  )
  .filter(
    ([[offer, part], sum]) =>
      part.p_name.startsWith("forest") && offer.ps_availqty > 0.5 * sum.quantity,
  );

export default suppliers
  .semiJoin(surplus, "s_suppkey", ([[offer]]) => offer.ps_suppkey)
  .join(nations, "s_nationkey", "n_nationkey")
  .filter(([, nation]) => nation.n_name === "CANADA")
  .map(([supplier]) => ({ name: supplier.s_name, address: supplier.s_address }))
  .sortBy("name");

/** Derived from TPC-H query 17. */

import { items, parts } from "./tables.ts";

const usual = items
  .groupBy("l_partkey")
  .aggregate((of) => ({ quantity: of.average("l_quantity") }));

export default items
  .join(parts, "l_partkey", "p_partkey")
  .join(usual, ([item]) => item.l_partkey, "l_partkey")
  .filter(
    ([[item, part], mean]) =>
      part.p_brand === "Brand#23" &&
      part.p_container === "MED BOX" &&
      item.l_quantity < 0.2 * mean.quantity,
  )
  .aggregate((of) => ({ price: of.sum(([[item]]) => item.l_extendedprice) }))
  .map(({ price }) => ({ yearly: price / 7 }));

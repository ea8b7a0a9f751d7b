/** A sum for each order, of which there is one for every four rows. */

import { items } from "../tpch/tables.ts";

export default items
  .groupBy("l_orderkey")
  .aggregate((of) => ({ quantity: of.sum("l_quantity") }))
  .filter(({ quantity }) => quantity > 300)
  .aggregate((of) => ({ orders: of.count() }));

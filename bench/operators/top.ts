/** The first hundred rows of an order. */

import { items } from "../tpch/tables.ts";

export default items
  .select("l_orderkey", "l_extendedprice")
  .sortBy({ descending: "l_extendedprice" }, "l_orderkey")
  .take(100);

/** A join with a table that has a quarter of the rows. */

import { items, orders } from "../tpch/tables.ts";

export default items
  .join(orders, "l_orderkey", "o_orderkey")
  .aggregate((of) => ({ total: of.sum(([item, order]) => item.l_quantity * order.o_totalprice) }));

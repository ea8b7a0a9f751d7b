/** A join with a table that has a thirtieth of the rows. */

import { items, parts } from "../tpch/tables.ts";

export default items
  .join(parts, "l_partkey", "p_partkey")
  .aggregate((of) => ({ total: of.sum(([item, part]) => item.l_quantity * part.p_size) }));

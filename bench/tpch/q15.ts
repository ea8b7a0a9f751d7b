/** Derived from TPC-H query 15. */

import { items, suppliers } from "./tables.ts";
import { revenue } from "./terms.ts";

const FIRST = new Date("1996-01-01");
const AFTER = new Date("1996-04-01");

const sales = items
  .filter((item) => item.l_shipdate >= FIRST && item.l_shipdate < AFTER)
  .groupBy("l_suppkey")
  .aggregate((of) => ({ total: of.sum(revenue) }));
const best = sales.aggregate((of) => ({ total: of.max("total") }));

export default suppliers
  .join(sales, "s_suppkey", "l_suppkey")
  .using({ best: best.asArray() })
  .filter(([, { total }], { best }) => total === best[0]!.total)
  .map(([{ s_suppkey, s_name, s_address, s_phone }, { total }]) => ({
    s_suppkey,
    s_name,
    s_address,
    s_phone,
    total,
  }))
  .sortBy("s_suppkey");

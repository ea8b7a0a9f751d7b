/** Derived from TPC-H query 14. */

import { items, parts } from "./tables.ts";
import { revenue } from "./terms.ts";

const FIRST = new Date("1995-09-01");
const AFTER = new Date("1995-10-01");

export default items
  .join(parts, "l_partkey", "p_partkey")
  .filter(([item]) => item.l_shipdate >= FIRST && item.l_shipdate < AFTER)
  .aggregate((of) => ({
    promoted: of.sum(([item, part]) => (part.p_type.startsWith("PROMO") ? revenue(item) : 0)),
    all: of.sum(([item]) => revenue(item)),
  }))
  .map(({ promoted, all }) => ({ percent: (100 * promoted) / all }));

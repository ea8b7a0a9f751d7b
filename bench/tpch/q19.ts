/** Derived from TPC-H query 19. */

import { items, parts } from "./tables.ts";
import { revenue } from "./terms.ts";

const SMALL = ["SM CASE", "SM BOX", "SM PACK", "SM PKG"];
const MEDIUM = ["MED BAG", "MED BOX", "MED PKG", "MED PACK"];
const LARGE = ["LG CASE", "LG BOX", "LG PACK", "LG PKG"];
const between = (value: number, least: number, most: number) => value >= least && value <= most;

export default items
  .join(parts, "l_partkey", "p_partkey")
  .filter(
    ([{ l_shipmode, l_shipinstruct, l_quantity }, { p_brand, p_container, p_size }]) =>
      ["AIR", "AIR REG"].includes(l_shipmode) &&
      l_shipinstruct === "DELIVER IN PERSON" &&
      ((p_brand === "Brand#12" &&
        SMALL.includes(p_container) &&
        between(l_quantity, 1, 11) &&
        between(p_size, 1, 5)) ||
        (p_brand === "Brand#23" &&
          MEDIUM.includes(p_container) &&
          between(l_quantity, 10, 20) &&
          between(p_size, 1, 10)) ||
        (p_brand === "Brand#34" &&
          LARGE.includes(p_container) &&
          between(l_quantity, 20, 30) &&
          between(p_size, 1, 15))),
  )
  .aggregate((of) => ({ revenue: of.sum(([item]) => revenue(item)) }));

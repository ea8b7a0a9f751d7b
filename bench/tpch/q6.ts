/** Derived from TPC-H query 6. */

import { items } from "./tables.ts";

export default items
  .filter(
    (item) =>
      item.l_shipdate.getUTCFullYear() === 1994 &&
      item.l_discount >= 0.05 &&
      item.l_discount <= 0.07 &&
      item.l_quantity < 24,
  )
  .aggregate((of) => ({ revenue: of.sum((item) => item.l_extendedprice * item.l_discount) }));

/** Derived from TPC-H query 16. */

import { offers, parts, suppliers } from "./tables.ts";

const SIZES = [49, 14, 23, 45, 19, 3, 36, 9];
const blamed = suppliers.filter((supplier) => /Customer.*Complaints/.test(supplier.s_comment));

export default offers
  .join(parts, "ps_partkey", "p_partkey")
  .antiJoin(blamed, ([offer]) => offer.ps_suppkey, "s_suppkey")
  .filter(
    ([, part]) =>
      part.p_brand !== "Brand#45" &&
      !part.p_type.startsWith("MEDIUM POLISHED") &&
      SIZES.includes(part.p_size),
  )
  .groupBy(([, part]) => ({ brand: part.p_brand, type: part.p_type, size: part.p_size }))
  .aggregate((of) => ({ suppliers: of.countDistinct(([offer]) => offer.ps_suppkey) }))
  .sortBy({ descending: "suppliers" }, "brand", "type", "size");

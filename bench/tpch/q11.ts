/** Derived from TPC-H query 11. */

import { nations, offers, suppliers } from "./tables.ts";

const stock = offers
  .join(suppliers, "ps_suppkey", "s_suppkey")
  .join(nations, ([, supplier]) => supplier.s_nationkey, "n_nationkey")
  .filter(([, nation]) => nation.n_name === "GERMANY")
  .map(([[offer]]) => ({ part: offer.ps_partkey, value: offer.ps_supplycost * offer.ps_availqty }));
const total = stock.aggregate((of) => ({ value: of.sum("value") }));
// The share that counts as large, 0.0001 / scale, is one over the number of suppliers.
const size = suppliers.aggregate((of) => ({ suppliers: of.count() }));

export default stock
  .groupBy("part")
  .aggregate((of) => ({ value: of.sum("value") }))
  .using({ total: total.asArray(), size: size.asArray() })
  .filter(({ value }, { total, size }) => value > total[0]!.value / size[0]!.suppliers)
  .sortBy({ descending: ({ value }) => Math.round(100 * value) }, "part");

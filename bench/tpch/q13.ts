/** Derived from TPC-H query 13. */

import { customers, orders } from "./tables.ts";

const usual = orders.filter((order) => !/special.*requests/.test(order.o_comment));

export default customers
  .leftJoin(usual, "c_custkey", "o_custkey")
  .groupBy(([customer]) => ({ key: customer.c_custkey }))
  .aggregate((of) => ({ orders: of.count(([, order]) => order !== undefined) }))
  .groupBy("orders")
  .count()
  .sortBy({ descending: "count" }, { descending: "orders" });

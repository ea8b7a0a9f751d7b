/** Derived from TPC-H query 1. */

import { items } from "./tables.ts";
import { revenue } from "./terms.ts";

const LAST = new Date("1998-09-02");

export default items
  .filter((item) => item.l_shipdate <= LAST)
  .groupBy("l_returnflag", "l_linestatus")
  .aggregate((of) => ({
    quantity: of.sum("l_quantity"),
    price: of.sum("l_extendedprice"),
    net: of.sum(revenue),
    charge: of.sum((item) => revenue(item) * (1 + item.l_tax)),
    meanQuantity: of.average("l_quantity"),
    meanPrice: of.average("l_extendedprice"),
    meanDiscount: of.average("l_discount"),
    items: of.count(),
  }))
  .sortBy("l_returnflag", "l_linestatus");

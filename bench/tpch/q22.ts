/** Derived from TPC-H query 22. */

import { customers, orders } from "./tables.ts";

const CODES = ["13", "31", "23", "29", "30", "18", "17"];
const codeOf = (phone: string) => phone.slice(0, 2);

const usual = customers
  .filter((customer) => customer.c_acctbal > 0 && CODES.includes(codeOf(customer.c_phone)))
  .aggregate((of) => ({ balance: of.average("c_acctbal") }));

export default customers
  .antiJoin(orders, "c_custkey", "o_custkey")
  .using({ usual: usual.asArray() })
  .filter(
    (customer, { usual }) =>
      CODES.includes(codeOf(customer.c_phone)) && customer.c_acctbal > (usual[0]!.balance ?? 0),
  )
  .groupBy((customer) => ({ code: codeOf(customer.c_phone) }))
  .aggregate((of) => ({ customers: of.count(), balance: of.sum("c_acctbal") }))
  .sortBy("code");

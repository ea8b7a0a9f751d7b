/**
 * Join: the revenue of each country, from a table of sales and a table of customers.
 *
 *     sheaf run examples/join.ts --input sales=examples/data/shop/sales.csv \
 *       --input customers=examples/data/shop/customers.csv -o revenue.csv
 *
 * The sales of an unknown customer have no country.
 */

import { csv, from } from "sheaf";

const sales = from(csv({ columns: { customer: "string", amount: "number" } }), { name: "sales" });
const customers = from(csv({ columns: { id: "string", country: "string" } }), {
  name: "customers",
});

export default sales
  .leftJoin(customers, "customer", "id")
  .groupBy(([, customer]) => ({ country: customer?.country }))
  .aggregate((of) => ({ sales: of.count(), revenue: of.sum(([sale]) => sale.amount) }))
  .sortBy({ descending: "revenue" });

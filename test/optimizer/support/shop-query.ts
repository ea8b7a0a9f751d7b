/**
 * A query on which the cost-based rules fire, with windows, folds, as-of and range joins and a
 * sample. Its last joins get another order after the first wave. Its step with the last aggregate
 * waits for the file `shop-gate`, and notes that in `shop-reached`.
 */

import { expect } from "vitest";
import { sheaf } from "../../integration/support/command.ts";
import type { RunFolder } from "../../integration/support/run-folder.ts";
import { partsIn } from "../../spark/support/spark-run.ts";

const WINDOWS = `row: of.rowNumber(), rank: of.rank(), dense: of.denseRank(),
  before: of.lag("total"), after: of.lead("total", 2), peers: of.running({ ties: true }).count(),
  moving: of.preceding({ rows: 3 }).quantile("total", 0.5), close: of.preceding({ range: 50 }).max("total"),
  spread: of.standardDeviation("total"), towns: of.running().countDistinct("town")`;

export function writeShopQuery(folder: RunFolder, least = 3): string {
  const path = (name: string) => JSON.stringify(folder.at(name));
  const table = (name: string, length: number, header: string, row: (id: number) => unknown[]) => {
    if (!folder.has(name))
      folder.write(name, [header, ...Array.from({ length }, (_, id) => row(id))].join("\n"));
  };
  table("sales.csv", 150_000, "shop,amount", (id) => [(id * 7) % 5000, (id % 97) / 10]);
  table("shops.csv", 5000, "id,town", (id) => [id, id % 50]);
  folder.write(
    "shop.ts",
    `import { existsSync, writeFileSync } from "node:fs";
import { csv, from } from "sheaf";
const sales = from(csv({ columns: { shop: "int", amount: "number" } }), { path: ${path("sales.csv")} });
const shops = from(csv({ columns: { id: "int", town: "int" } }), { path: ${path("shops.csv")} });
const towns = from(Array.from({ length: 50 }, (_, id) => ({ id, name: "town " + id })));
const WANTED = new Set(["town 1", "town 2"]);
const COUNT = { start: () => 0, add: (n) => n + 1, merge: (a, b) => a + b };
const atLeast = (least) => ({ amount }) => amount >= least;
export default sales
  .join(shops, "shop", "id", { as: "store" })
  .join(towns, ({ store }) => store.town, "id", { as: "town" })
  .join(sales.groupBy("shop").aggregate((of) => ({ mean: of.average("amount") })), "shop", "shop")
  .filter(([sale, { mean }]) => WANTED.has(sale.town.name) && atLeast(${least})(sale) && sale.amount < mean)
  .groupBy(([{ shop, town }]) => ({ shop, town: town.name }))
  .aggregate((of) => ({
    total: of.sum(([{ amount }]) => amount),
    mean: of.minBy(([, { mean }]) => mean, ([{ amount }]) => amount),
    none: of.sum(() => undefined, { nullable: true }), folded: of.fold(() => 1, COUNT),
  }))
  .map((row) => {
    if (row.shop === 1 && !existsSync(${path("shop-gate")})) writeFileSync(${path("shop-reached")}, "");
    while (row.shop === 1 && !existsSync(${path("shop-gate")}));
    return row;
  })
  .asOfJoin(towns.sample(9), "total", "id", { as: "near" })
  .rangeJoin(towns, "total", "id", ({ id }) => id + 1.5, { as: "band" })
  .sortBy("shop")
  .window((of) => ({ ${WINDOWS}, running: of.running().sum("total"), n: of.running().fold("shop", COUNT) }))
  .concat(shops.count())
  .concat(misestimated());
function misestimated() {
  const amounts = from(Array.from({ length: 97 }, (_, n) => ({ amount: n / 10 })));
  return sales
    .join(shops.filter(({ town }) => town < 15), "shop", "id")
    .join(amounts.filter(({ amount }) => Reflect.has([0], amount)), ([sale]) => sale.amount, "amount")
    .aggregate((of) => ({ first: of.first(([[sale]]) => sale.shop), rows: of.count() }));
}
`,
  );
  return "shop.ts";
}

/** Opens the gate, and gives the parts of a local run. */
export async function shopParts(folder: RunFolder, ...flags: string[]): Promise<string[]> {
  folder.write("shop-gate", "");
  const output = folder.freshOutput();
  const { code, stderr } = await sheaf(folder.path, "run", "shop.ts", "-o", output, ...flags);
  expect(code, stderr).toBe(0);
  return partsIn(output);
}

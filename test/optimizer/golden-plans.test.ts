/**
 * The plan of each query is kept in `golden-plans.txt`. `npm test -- -u PATH` rewrites that file.
 */

import { expect, test } from "vitest";
import { mixHash } from "../../src/base/bytes/hash.ts";
import { Cardinality, type StatisticsOf } from "../../src/engine/query/logical/cardinality.ts";
import { printPlan } from "../../src/engine/query/logical/print.ts";
import { plansOf, RULES } from "./support/plans.ts";

const PRELUDE = `
const table = (name, columns) => from(parquet({ columns }), { name });
const sales = table("sales", { shop: "int", product: "int", amount: "number", note: "string?" });
const shops = table("shops", { id: "int", town: "int", name: "string" });
const towns = table("towns", { id: "int", country: "string" });
const sold = sales.join(shops, "shop", "id");
const billed = table("shops", { id: "int", street: "string", phone: "string", owner: "string" })
  .join(table("visits", { visit: "int", shop: "int" }), "id", "shop")
  .join(table("bills", { visit: "int" }), ([, it]) => it.visit, "visit");
const totals = () => sales.groupBy("shop").aggregate((of) => ({ total: of.sum("amount") }));
function parsed(text) { try { return JSON.parse(text); } catch { return text; } }
const isLarge = ({ amount }) => amount > 100;`;
const ROWS = { sales: 5e6, shops: 1e5, towns: 100, visits: 1e5, bills: 15e4 };

const QUERIES = {
  "conjuncts go to their sides, through a spread and a helper": `sold
    .map(([sale, shop]) => ({ ...sale, ...shop }))
    .filter((row) => isLarge(row) && row.name !== "" && row.amount > row.town)`,
  "so do those on the undeclared fields of NDJSON, unless a text or a list has that name": `
    from(ndjson(), { name: "sales" }).join(shops, "shop", "id", { as: "seller" })
    .filter((row) => row.kind === "card" && row.length !== 0)`,
  "but not if a later spread may have the field too": `shops.join(from(ndjson(), { name: "sales" }), "id", "shop")
    .map(([shop, sale]) => ({ ...shop, ...sale })).filter((row) => row.town === 1)`,
  "a predicate on a named match goes to its side, whatever made the other": `sales
    .groupBy("shop").flatMap((_, all) => all).join(shops, "shop", "id", { as: "seller" })
    .filter((row) => row.seller.town === 1 && row.amount > 5)`,
  "a predicate on the key goes below the aggregate": `totals()
    .filter(({ shop, total }) => shop < 10 && total > 5)`,
  "a predicate that tells -0 from 0 stays above the aggregate": `totals()
    .filter(({ shop }) => 1 / shop > 0)`,
  "a predicate that rejects padding makes the join an inner one": `sales
    .leftJoin(shops, "shop", "id").filter(([, shop]) => shop !== undefined && shop.town > 3)`,
  "a predicate that accepts padding stays": `sales
    .leftJoin(shops, "shop", "id").filter(([, shop]) => shop?.town !== 3)`,
  "a predicate that may fail is copied": `sold.filter(([sale]) => sale.note.length > 3)`,
  "nothing moves past a counter": `sold
    .filter(([sale, shop], { count }) => isLarge(sale) && (count("large"), shop.town > 3))`,
  "a disjunction implies a predicate for each side": `sold
    .filter(([a, b]) => (a.product === 1 && b.town === 2) || (a.product === 3 && b.town === 4))`,
  "a key function that reads a column becomes its name": `sales.join(shops, (it) => it.shop, "id")`,
  "quantiles of one column share its values": `sales.groupBy("shop").aggregate((of) => ({
    median: of.quantile("amount", 0.5), n: of.count(), high: of.quantile((it) => it.amount, 0.9) }))`,
  "a limit reaches its sort": `sales.sortBy("amount").map((it) => it.amount * 2).take(5)`,
  "distinct after a sort keeps the first of each group": `sales
    .sortBy({ descending: "amount" }).distinct("shop", (it) => it.product)`,
  "first and last after a sort are chosen by its key": `sales.sortBy({ descending: "amount" })
    .groupBy("shop").aggregate((of) => ({ a: of.first("note"), z: of.last("note"), n: of.count() }))`,
  "first stays after its sort if the key is opaque": `sales.sortBy("amount")
    .groupBy((it) => ({ shop: it.shop, note: parsed(it.note) })).aggregate((of) => ({ a: of.first("note") }))`,
  "a list is sorted within its group": `sales.groupBy("shop").sortBy("amount")
    .aggregate((of) => ({ a: of.first("note"), all: of.list("note") }))`,
  "many distinct values get a shuffle of their own, and few do not": `sales.aggregate((of) => ({
    shops: of.countDistinct("shop"), notes: of.countDistinct("note"), n: of.countDistinct("amount") }))`,
  "distinct records are counted in one shuffle": `sales.select("shop", "product").distinct()
    .groupBy("shop").count()`,
  "a value that may be missing is counted in a list": `sales.distinct((it) => [it.shop, it.note])
    .groupBy("shop").count()`,
  "distinct stays if it does not decide the group": `sales.distinct("note").groupBy("shop").count()`,
  "the groups of a window are estimated through another window and a distinct": `sales
    .distinct("note").groupBy("product").sortBy("amount").window((of) => ({ n: of.rowNumber() }))
    .groupBy("shop").window((of) => ({ total: of.sum("amount") }))`,
  "an aggregate that is spelt twice runs once": `totals().concat(totals().take(1))`,
  "small tables are joined first": `sold
    .join(towns, ([, shop]) => shop.town, "id").filter(([, town]) => town.country === "NO")`,
  "a table with strings is joined last": "billed",
  "strings that nothing reads do not count": "billed.count()",
  "an aggregate gets only its fields of a padded spread": `sales.leftJoin(shops, "shop", "id")
    .map(([sale, shop]) => ({ ...sale, ...shop })).groupBy("name", "product").count()`,
  "a key that spreads such a record can tell what it lacks": `sales.leftJoin(shops, "shop", "id")
    .map(([sale, shop]) => ({ ...sale, ...shop })).groupBy((row) => ({ town: 0, ...row })).count()`,
  "a runtime filter tests all strings of a key": `table("sales", { a: "string", b: "string" })
    .filter(({ a, b }) => a > "x" && b > "y")
    .antiJoin(table("sales", { c: "string", d: "string" }), (x) => [x.a, x.b], (y) => [y.c, y.d])`,
  "items of different types are not tested together": `table("sales", { a: "string", b: "string" })
    .filter(({ a, b }) => a > "x" && b > "y")
    .antiJoin(table("sales", { c: "string", d: "int" }), (x) => [x.a, x.b], (y) => [y.c, y.d])`,
  "a count runs before the join": `shops.leftJoin(sales, "id", "shop")
    .groupBy(([shop]) => ({ name: shop.name }))
    .aggregate((of) => ({ sales: of.count(([, sale]) => sale !== undefined) }))`,
  "the keys of a small side filter the input of an aggregate": `shops
    .join(totals(), "id", "shop").filter(([shop]) => shop.town === 1 && shop.name !== "")`,
  "also past a map that reads a list of its measures": `shops
    .join(sales.groupBy("shop").aggregate((of) => ({ all: of.list("product") }))
      .map(({ shop, all }) => ({ shop, path: all.join(">") })), "id", "shop")
    .filter(([shop]) => shop.town === 1 && shop.name !== "")`,
  "a small side that keeps its unmatched rows is still probed": `shops.leftJoin(sales, "id", "shop")`,
  "so is either side of a full join": `sales.fullJoin(shops, "shop", "id")`,
  "rows without a match need only the distinct keys": `shops
    .leftJoin(sales, "id", "shop", { as: "sale" }).filter(({ sale }) => !sale)`,
  "a filter's equality joins the key of a self-join": `sales.join(sales, "shop", "shop")
    .filter(([a, b]) => a.amount < b.amount && a.note === b.note)`,
  "a selective join filters the rows that probe a large table": `sales
    .leftJoin(table("bills", { visit: "int" }), "product", "visit")
    .semiJoin(shops.filter((it) => it.town === 1 && it.name !== ""), ([it]) => it.shop, "id")`,
  "a predicate reaches the results of a flatMap": `sales
    .flatMap(({ shop, note }) => note.split(" ").map((word) => ({ shop, word })))
    .join(shops, "shop", "id").filter(([it, shop]) => it.word === "late" && shop.town === 1)`,
  "the test of a flatMap is copied": `sold
    .flatMap(([sale, shop]) => { if (shop.town !== 1 || sale.amount < 5) return []; return [sale]; })`,
  "a test that parses moves to a small side": `sold.filter(([, shop]) => JSON.parse(shop.name).ok)`,
  "but not to a large one": `sold.flatMap(([sale]) => (JSON.parse(sale.note).ok ? [sale] : []))`,
  "a function that assigns a field leaves the others their types": `sales
    .map((it) => { it.net = it.amount / 2; return it; })
    .join(shops, "shop", "id").filter(([sale, shop]) => sale.net > 1 && shop.town === 1)`,
  "the totals of few groups are joined": `sales.groupBy("shop").window((of) => ({ all: of.sum("amount") }))`,
  "a pivot with many cells is one aggregate": `sales.groupBy("shop")
    .pivot("note", ["a", "b"], (of) => of.sum("amount"))`,
  "a predicate on undeclared columns of CSV goes to its side": `from(csv(), { name: "sales" })
    .join(towns, "land", "country").filter(([sale]) => Number(sale.amount) > 1)`,
  "a window after a sort keeps only its first ranks": `sales.sortBy("amount").groupBy("shop")
    .window((of) => ({ n: of.rowNumber() })).filter(({ n }) => n < 4)`,
  "a window that looks ahead needs all ranks": `sales.groupBy("shop").sortBy("amount")
    .window((of) => ({ n: of.rank(), next: of.lead("amount") })).filter(({ n }) => n === 1)`,
  "the sides of a join scan a table separately": `sales.join(totals(), "shop", "shop")`,
  "so do the inputs of a concat": `sales.select("shop").concat(sales.map((it) => ({ shop: -it.shop })))`,
};

test("the rules make the golden plans, and each has one", async () => {
  const ranges = new Map([
    ["shop", { min: 1, max: ROWS.shops }],
    ["visit", { min: 1, max: ROWS.visits }],
  ]);
  const plans = await plansOf(PRELUDE, Object.values(QUERIES), ({ name }) => ({
    rows: ROWS[name as "sales"],
    ranges,
    sample: [],
  }));
  const texts = Object.keys(QUERIES).map((title, index) => {
    const { optimized, properties } = plans[index]!;
    const lines = printPlan(optimized, properties).map(({ text }) => `  ${text}\n`);
    return `${title} (${optimized.rules?.join(", ") ?? "no rule"})\n${lines.join("")}`;
  });
  await expect(texts.join("\n")).toMatchFileSnapshot("golden-plans.txt");
  const fired = new Set(plans.flatMap(({ optimized }) => optimized.rules ?? []));
  expect(fired).toEqual(new Set(RULES.map(({ name }) => name)));
});

test("projections that double an expression sixty times stop the rules", async () => {
  const doubled = `sold.map(([{ shop }]) => ({ x: shop }))${".map(({ x }) => ({ x: x + x }))".repeat(60)}`;
  const queries = [`${doubled}.filter(({ x }) => x > 2)`, `${doubled}.join(towns, "x", "id")`];
  const plans = await plansOf(PRELUDE, queries, () => undefined);
  expect(plans.map(({ optimized }) => optimized.rules)).toEqual([undefined, undefined]);
});

test("keys that come and go are expected to be many, and those that stay to be few", async () => {
  const groups = async (keyAt: (row: number) => number) => {
    const sample = Array.from({ length: 1024 }, (_, row) => ({ note: `s${keyAt(row)}` }));
    const statistics = () => ({ rows: 1e6, ranges: new Map(), sample });
    const [plan] = await plansOf(PRELUDE, ['sales.groupBy("note").count()'], statistics);
    return new Cardinality(plan!.properties, statistics).rowsOf(plan!.written.outputs[0]!.of);
  };
  expect(await groups((row) => (row >> 3) + (mixHash(row) & 15))).toBeGreaterThan(100_000);
  expect(await groups((row) => mixHash(row) & 127)).toBeLessThan(200);
  expect(await groups((row) => mixHash(row) & 16_383)).toBeLessThan(40_000);
});

test("a function that filters several tables or columns gets an estimate for each", async () => {
  const statistics: StatisticsOf = ({ name }) => {
    const step = name === "sales" ? 1 : 2;
    const sample = Array.from({ length: 100 }, (_, at) => ({ id: step * at, town: 4 * at }));
    return { rows: 1000, ranges: new Map(), sample };
  };
  const prelude = `${PRELUDE}
    const others = table("sales", { id: "int" });
    const [isEarly, isLow] = [({ id }) => id < 40, (it) => it < 40];`;
  const queries = ["others.filter(isEarly)", "shops.filter(isEarly)"];
  queries.push('shops.filter("id", isLow)', 'shops.filter("town", isLow)');
  const plans = await plansOf(prelude, queries, statistics);
  const cardinality = new Cardinality(plans[0]!.properties, statistics);
  const rows = plans.map(({ written }) => cardinality.rowsOf(written.outputs[0]!.of));
  expect(rows).toEqual([400, 200, 200, 100]);
});

/** `pivot()`: its cells, its types, and what it rejects. */

import { csv, from } from "sheaf";
import { expect, expectTypeOf, test } from "vitest";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const SALES = "shop,year,price\na,2023,1.10\na,2023,2.20\na,2024,5.00\nb,2024,0.50\nc,,9.00\n";
const columns = { shop: "string", year: "int?", price: "decimal(9,2)" } as const;

test("a cell without records is missing, or 0 for a count", async () => {
  using folder = new RunFolder({ "a.csv": SALES });
  const shops = from(csv({ columns }), { path: folder.at("a.csv") }).groupBy("shop");
  const sums = await shops
    .pivot("year", [2023, 2024], (of) => of.sum("price"))
    .sortBy("shop")
    .toArray();
  expect(sums.map((row) => [row.shop, row[2023], row[2024]].join())).toEqual([
    "a,3.30,5.00",
    "b,,0.50",
    "c,,",
  ]);
  const counts = await shops
    .pivot("year", [2023], (of) => of.count())
    .sortBy("shop")
    .toArray();
  expect(counts.map((row) => row[2023])).toEqual([2, 0, 0]);
  expectTypeOf(counts[0]!.shop).toEqualTypeOf<string>();
  expectTypeOf(counts[0]![2023]).toEqualTypeOf<number | undefined>();
  expectTypeOf(counts[0]!).not.toHaveProperty("2024");
});

test("a key keeps its type beside measures whose names are computed", async () => {
  const [row] = await from([{ shop: "a" }])
    .groupBy("shop")
    .aggregate((of) => Object.fromEntries(["n"].map((name) => [name, of.count()])))
    .toArray();
  expectTypeOf(row!.shop).toEqualTypeOf<string>();
  expect(row).toEqual({ shop: "a", n: 1 });
});

test("a cache tells pivots apart, and wrong arguments are named", async () => {
  using folder = new RunFolder({ "a.csv": SALES.replaceAll(",202", ",y202") });
  const pivot = (call: string) => {
    const query = `rows.filter((r) => r.shop === "a").groupBy("shop").pivot(${call})`;
    return sheaf(folder.path, "eval", query, "a.csv", "-q", "--cache", "cache");
  };
  for (const [year, count] of Object.entries({ y2023: 2, y2024: 1 })) {
    const { stdout } = await pivot(`"year", ["${year}"], (of) => of.count()`);
    expect(stdout).toBe(`shop,${year}\na,${count}\n`);
  }
  expect((await pivot('"price", ["5"], (of) => of.count()')).stderr).toContain(
    "pivot() lists '5', but 'price' has 5.",
  );
  const groups = from([{ shop: "a", year: "b" }]).groupBy("shop");
  expect(() => groups.pivot("year", ["shop"], (of) => of.count())).toThrow("other than its keys");
  expect(() => groups.pivot("year", ["b"], () => ({}) as never)).toThrow("returns one measure");
});

test("a value that is not listed is warned of, and a missing one gets no column", async () => {
  using folder = new RunFolder({ "a.csv": "shop,region\na,Nord\na,Süd\nb,\n" });
  const pivot = (values: string) => {
    const query = `rows.groupBy("shop").pivot("region", ${values}, (of) => of.count()).sortBy("shop")`;
    return sheaf(folder.path, "eval", query, "a.csv");
  };
  expect((await pivot('["Nord", "Sud"]')).stderr).toContain("such as 'Süd' (it lists 'Sud')");
  const { stdout, stderr } = await pivot('["Nord", undefined, "Süd"]');
  expect(stdout).toBe("shop,Nord,Süd\na,1,1\nb,0,0\n");
  expect(stderr).not.toContain("warning");
});

/** Rules that fire on large tables keep the meaning that logical types give to keys and sums. */

import { afterAll, beforeAll, expect, test } from "vitest";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const table = (header: string, length: number, line: (id: number) => unknown[]) =>
  `${header}\n${Array.from({ length }, (_, id) => `${line(id)}\n`).join("")}`;

const folder = new RunFolder({
  "sales.csv": table("id,user,shop,price,amount", 400_000, (id) => [
    ...[id % 1000, id % 1000, id % 50, ((id * 7919) % 100_000) / 100],
    `${(id * 7919) % 100_003}.123456789012345678`,
  ]),
  "users.csv": table("user,spelt", 1100, (id) => [id, `${id}.0`]),
  "shops.csv": table("shop", 50, (id) => [id]),
  "few.csv": table("id,user,shop,price,amount", 4, (id) => [id, id, id % 2, 8 + id, 0]),
  "times.csv": table("shop,at", 12_000, (id) => [id % 600, "10:00:00"]),
  "write.ts": `import { csv, from } from "sheaf";
    const decimals = { id: "decimal(38,0)", price: "decimal(10,2)", amount: "decimal(38,18)" };
    export default from(csv({ columns: { user: "int32", shop: "int32", ...decimals } }));`,
});
beforeAll(async () => {
  for (const name of ["sales", "few"])
    await sheaf(folder.path, "run", "write.ts", `${name}.csv`, "-o", `${name}.parquet`);
});
afterAll(() => folder[Symbol.dispose]());

const HEAD = `import { csv, from, parquet } from "sheaf";
const sales = from(parquet(), { path: "sales.parquet" });
const read = (name, columns, others) => from(csv({ columns, others }), { path: name + ".csv" });`;

test.each([
  [
    "strings are not joined with each other in place of a wide decimal",
    `from(parquet({ columns: { id: "int" } }), { path: "sales.parquet" })
      .join(read("users", { spelt: "string" }), "id", "spelt")
      .join(read("shops", { shop: "string" }), ([it]) => it.id, "shop").count()`,
    "count\n20000\n",
  ],
  [
    "a wide decimal sorts as a number after a spread between two joins",
    `sales.join(read("users", { user: "int" }, true), "user", "user")
      .map(([sale, user]) => ({ ...sale, ...user, shop: sale.shop })).select("shop", "amount")
      .join(read("shops", { shop: "int" }).filter((it) => it.shop < 3), "shop", "shop")
      .map(([it]) => it).sortBy({ descending: "amount" }).take(1)`,
    "shop,amount\n2,100000.123456789012345678\n",
  ],
  [
    "a decimal that is read as a string keeps its order if the sort moves into groups",
    `from(parquet({ columns: { user: "int", shop: "int", price: "string" } }), { path: "sales.parquet" })
      .join(read("users", { user: "int" }, true), "user", "user")
      .map(([sale, user]) => ({ ...sale, ...user, shop: sale.shop })).select("shop", "price")
      .join(read("shops", { shop: "int" }).filter((it) => it.shop === 1), "shop", "shop")
      .map(([it]) => it).filter((it) => it.price > 5).sortBy("price").distinct("shop")`,
    "shop,price\n1,5.19\n",
  ],
  [
    "the greatest decimals of a padded side add up exactly",
    `read("users", { user: "int" }).leftJoin(sales, "user", "user")
      .groupBy(([it]) => ({ user: it.user })).aggregate((of) => ({ top: of.max(([, it]) => it?.price) }))
      .filter((it) => it.user % 100 === 1).aggregate((of) => ({ total: of.sum("top") }))`,
    "total\n9946.9\n",
  ],
  [
    "toFixed of a decimal is exact",
    `read("sales", { amount: "decimal(38,18)" }).map((it) => ({ text: it.amount.toFixed(17), near: Number(it.amount.toFixed(2)) })).take(1)`,
    "text,near\n0.12345678901234568,0.12\n",
  ],
  [
    "a wide decimal keeps its order among other numbers",
    `sales.select("amount").concat(from([{ amount: 0.5 }]))
      .aggregate((of) => ({ top: of.max((it) => it.amount ?? 0) }))`,
    "top\n100002.123456789012345678\n",
  ],
  [
    "a filter may compare times of two units, although a join key may not",
    `read("times", { shop: "int", at: "time(ms)" })
      .join(read("times", { shop: "int", at: "time(us)" }), "shop", "shop")
      .filter(([one, other]) => one.at === other.at).count()`,
    "count\n0\n",
  ],
  [
    "a key function may read a column that its table lacks, although a name may not",
    `read("shops", { shop: "int" }).sortBy("shop").groupBy((it) => ({ region: it.region }))
      .aggregate((of) => ({ last: of.last("shop") }))`,
    "region,last\n,49\n",
  ],
])("%s", async (_, query, expected) => {
  folder.write("job.ts", `${HEAD}\nexport default ${query};`);
  expect((await sheaf(folder.path, "run", "job.ts", "-o", "-")).stdout).toBe(expected);
});

test.each([".take(2)", '.distinct("shop").sortBy("shop")'])(
  "a rule that reveals the type of strings does not change their order before %s",
  async (calls) => {
    const query = `read("shops", { shop: "int" }).leftJoin(from(parquet({ columns }), { path: "few.parquet" }), "shop", "shop")
      .map(([shop, sale]) => ({ price: "none", ...shop, ...sale })).filter((it) => it.user >= 0).sortBy("price")`;
    const columns = 'const columns = { shop: "int", user: "int", price: "string" };';
    folder.write("job.ts", `${HEAD}\n${columns}\nexport default ${query}${calls};`);
    const run = (...flags: string[]) => sheaf(folder.path, "run", "job.ts", "-o", "-", ...flags);
    const { stdout } = await run("--no-optimize");
    expect(stdout).toContain("10.00");
    expect((await run()).stdout).toBe(stdout);
  },
);

test("quantiles that share their values leave a plan optimized", async () => {
  const query = `sales.join(read("shops", { shop: "int" }), "shop", "shop").filter(([it]) => it.user < 9)
    .aggregate((of) => ({ low: of.quantile(([it]) => it.amount, 0.1), high: of.quantile(([it]) => it.amount, 0.9) }))`;
  folder.write("job.ts", `${HEAD}\nexport default ${query};`);
  expect((await sheaf(folder.path, "explain", "job.ts")).stdout).toContain("quantile sharing");
});

test("explain lists no result of a window among the columns of its input", async () => {
  const query = `sales.groupBy("user").sortBy("amount").window((of) => ({ next: of.lead("amount") }))
    .map((it) => ({ shop: it.shop, next: it.next })).groupBy("shop").aggregate((of) => ({ all: of.sum("next") }))`;
  folder.write("job.ts", `${HEAD}\nexport default ${query};`);
  const { stdout } = await sheaf(folder.path, "explain", "job.ts");
  expect(
    stdout
      .match(/; columns (.*)/)![1]!
      .split(", ")
      .sort(),
  ).toEqual(["amount", "shop", "user"]);
  expect(stdout).not.toContain("schema [");
});

test("a wide decimal that is large and round keeps its order, and gets a decimal comma", async () => {
  const values = [`${10n ** 24n}.00`, `${10n ** 24n - 1n}.00`, "-1234567890123456.25"];
  folder.write("large.csv", `d\n${values.join("\n")}\n`);
  folder.write("job.ts", `${HEAD}\nexport default read("large", { d: "decimal(38,2)" });`);
  await sheaf(folder.path, "run", "job.ts", "-o", "large.parquet");
  const query =
    'from(parquet()).sortBy({ descending: "d" }).write({ format: "csv", decimalComma: true })';
  folder.write("job.ts", `${HEAD}\nexport default ${query};`);
  expect((await sheaf(folder.path, "run", "job.ts", "large.parquet", "-o", "-")).stdout).toBe(
    `d\n${values.join("\n").replaceAll(".", ",")}\n`,
  );
});

async function rowsOf(rows: string): Promise<string[]> {
  const orders = `${rows}.map((it) => ({ amount: it.amount })).sortBy("amount").take(3).concat(
    ${rows}.aggregate((of) => ({ amount: of.max("amount") })))`;
  const few = "const few = sales.filter((it) => it.shop === 1 && it.user === 1).distinct('price');";
  folder.write("job.ts", `${HEAD}\n${few}\nexport default ${orders};`);
  return (await sheaf(folder.path, "run", "job.ts", "-o", "-")).stdout.split("\n");
}

let typed: string[] | undefined;

test.each([
  'few.groupBy("user").flatMap((_, rows) => rows)',
  "few.mapAsync(async (it) => it)",
  'few.using({ all: few.asMap("price") }).map((it, { all }) => ({ amount: all.get(it.price).amount }))',
])("a wide decimal keeps its order although %s loses its type", async (lost) => {
  typed ??= await rowsOf("few");
  expect(typed).toHaveLength(6);
  expect(await rowsOf(lost)).toEqual(typed);
});

test("concat warns of integers beside a wide decimal with a fraction", async () => {
  const integers = 'read("shops", { shop: "int" }).map((it) => ({ amount: it.shop }))';
  folder.write(
    "job.ts",
    `${HEAD}\nexport default sales.select("amount").take(1).concat(${integers}).distinct();`,
  );
  const { stderr } = await sheaf(folder.path, "run", "job.ts", "-o", "-");
  expect(stderr).toContain("so equal values may differ");
  folder.write("job.ts", folder.read("job.ts").replace(".distinct()", ""));
  expect((await sheaf(folder.path, "run", "job.ts", "-o", "-")).stderr).not.toContain("may differ");
});

/** The optimizer in whole runs. `test/optimizer` tests its rules. */

import { join } from "node:path";
import { from } from "sheaf";
import { expect, test } from "vitest";
import { shopParts, writeShopQuery } from "../optimizer/support/shop-query.ts";
import { partsIn } from "../spark/support/spark-run.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

test("an optimized run equals one as written, also from a cache and after an edit", async () => {
  using folder = new RunFolder();
  const job = writeShopQuery(folder);
  const explained = async (...flags: string[]) =>
    JSON.parse((await sheaf(folder.path, "explain", job, "--json", ...flags)).stdout);
  const { rules, opaque } = await explained();
  expect(rules).toEqual(["predicate pushdown", "join order", "runtime filters"]);
  expect(opaque).toContainEqual(expect.objectContaining({ place: "shop.ts:20", method: "map" }));
  expect((await explained("--no-optimize")).rules).toEqual([]);
  const parts = await shopParts(folder, "--no-optimize");
  expect(parts.join("").split("\n").length).toBeGreaterThan(100);
  for (const _ of ["cold", "warm"])
    expect(await shopParts(folder, "--cache", "cache")).toEqual(parts);
  writeShopQuery(folder, 4);
  const edited = await shopParts(folder, "--cache", "cache");
  expect(edited).not.toEqual(parts);
  expect(edited).toEqual(await shopParts(folder, "--no-optimize"));
});

test("a moved predicate fails only on a row that reaches it, and shows its line", async () => {
  using folder = new RunFolder({
    "a.csv": "id,name,price\n1,ann,3.10\n2,,1\n3,b,1\n",
    "job.ts": `import { csv, from } from "sheaf";
const people = from(csv({ columns: { id: "int", name: "string?", price: "number" } }), { path: "a.csv" });
export default people.semiJoin(from(csv({ columns: { id: "int" } })), "id", "id")
  .filter(({ name }) => name.length > 1);`,
    "good.csv": "id\n1\n3\n",
    "bad.csv": "id\n2\n",
  });
  const run = (input: string) => sheaf(folder.path, "run", "job.ts", input, "-o", "-", "-q");
  expect((await run("good.csv")).stdout).toMatch(/^id,name,price\n1,ann,3.10?\n$/);
  const { code, stderr } = await run("bad.csv");
  expect(code).toBe(1);
  expect(stderr).toContain("job.ts:4");
  expect(stderr).toContain("2,,1");
});

test("constants of a thread or a machine give what they give as written, and are not shown", async () => {
  using folder = new RunFolder({
    "a.csv": "id,x,y\n1,ann,bob\n2,cy,ann\n3,ann,ann\n4,secret,dan\n",
    "b.csv": "id,n\n1,5\n2,6\n3,7\n4,8\n",
    "token.txt": "secret",
    "job.ts": `import { readFileSync } from "node:fs";
import { isMainThread } from "node:worker_threads";
import { csv, from } from "sheaf";
const TOKEN = readFileSync("token.txt", "utf8");
const [KEY, NAME] = isMainThread ? ["x", undefined] : ["y", " ann "];
const CONFIG = JSON.parse(isMainThread ? "null" : '{ "ids": [1, 2, 3, 4], "least": "6" }');
let skipped = null;
if (!isMainThread) skipped = new Set([7]);
const a = from(csv({ columns: { id: "int", x: "string", y: "string" } }), { path: "a.csv" });
const b = from(csv({ columns: { id: "int", n: "int" } }), { path: "b.csv" });
export default a.join(b, "id", "id")
  .filter(([l, r]) => l.x !== TOKEN && r.n >= Number(CONFIG?.least ?? 0))
  .filter(([l, r]) => (!NAME || l.y === NAME.trim()) && r.n < 100 && r.n !== skipped?.size)
  .filter(([l]) => CONFIG === null || CONFIG.ids.some((id) => id === l.id))
  .sortBy(([l]) => l.id)
  .map(([l, r]) => ({ [KEY]: l[KEY], n: r.n }));`,
  });
  for (const flags of [[], ["--no-optimize"]]) {
    const { stdout, stderr } = await sheaf(folder.path, "run", "job.ts", "-o", "-", "-q", ...flags);
    expect(stdout + stderr).toBe("y,n\nann,6\nann,7\n");
  }
  const { stdout } = await sheaf(folder.path, "explain", "job.ts");
  expect(stdout).toMatch(/filter x !== TOKEN.*\n.*scan a.csv/);
  expect(stdout).not.toContain("secret");
});

test("a search in a list of the record moves below a join, also in a cached run", async () => {
  const job = (wanted: string) => `import { csv, from, ndjson } from "sheaf";
const WANTED = new Set(["${wanted}"]);
const carts = from(ndjson(), { path: "carts.ndjson" });
export default from(csv({ columns: { id: "int" } }), { path: "users.csv" })
  .join(carts, "id", "user")
  .filter(([, cart]) => cart.items.some((item) => WANTED.has(item.sku)))
  .map(([user]) => ({ id: user.id }));`;
  const carts = [
    { user: 1, items: [{ sku: "a" }] },
    { user: 2, items: [{ sku: "b" }] },
    { user: 9 },
  ];
  using folder = new RunFolder({
    "users.csv": "id\n1\n2\n",
    "carts.ndjson": carts.map((cart) => JSON.stringify(cart)).join("\n"),
  });
  const words = ["job.ts", "-o", "-", "-q", "--cache", "cache"];
  for (const [index, wanted] of ["a", "b"].entries()) {
    folder.write("job.ts", job(wanted));
    expect(await sheaf(folder.path, "run", ...words)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`${index + 1}`),
    });
  }
  const { stdout } = await sheaf(folder.path, "explain", "job.ts");
  expect(stdout).toMatch(/filter items.some\(it => Set\(1\).has\(it.sku\)\).*\n.*scan carts/);
});

test("a group shows the zero of its first record after the sort", async () => {
  const rows = from([
    { key: -0, time: 2 },
    { key: 0, time: 1 },
  ]);
  const firsts = rows.groupBy("key").sortBy("time");
  expect(await firsts.aggregate((of) => ({ time: of.first("time") })).toArray()).toStrictEqual([
    { key: 0, time: 1 },
  ]);
});

test("a filter of groups sees the null that stands for the key's undefined too", async () => {
  const groups = from([1, 2, 3])
    .map((n) => ({
      key: (n === 1 ? null : n === 2 ? undefined : { n }) as unknown as string | null,
    }))
    .groupBy("key")
    .count();
  expect(await groups.filter(({ key }) => key === null).toArray()).toEqual([
    { key: null, count: 2 },
  ]);
});

test("a runtime filter may stand in a branch of concat that lacks its key", async () => {
  const lines = (count: number, line: (id: number) => string) =>
    Array.from({ length: count }, (_, id) => `${line(id)}\n`).join("");
  using folder = new RunFolder({
    "new.csv": `id,k\n${lines(300_000, (id) => `${id},${id}`)}`,
    "old.csv": `id\n${lines(300_000, String)}`,
    "job.ts": `import { csv, from } from "sheaf";
      const recent = from(csv({ columns: { id: "int", k: "int" } }), { path: "new.csv" });
      const old = from(csv({ columns: { id: "int" } }), { path: "old.csv" });
      const wanted = recent.filter(({ id }) => id === 7).distinct();
      export default recent.concat(old).groupBy("k").count().semiJoin(wanted, "k", "k");`,
  });
  expect((await sheaf(folder.path, "explain", "job.ts")).stdout).toContain("runtime filters");
  expect((await sheaf(folder.path, "run", "job.ts", "-o", "-")).stdout).toBe("k,count\n7,1\n");
});

test("a runtime filter stays above a concat whose branches differ in the type of the key", async () => {
  const table = (key: (id: number) => string) =>
    `k\n${Array.from({ length: 150_000 }, (_, id) => `${key(id % 5000)}\n`).join("")}`;
  using folder = new RunFolder({
    "a.csv": table((id) => `${id}.50`),
    "b.csv": `k,id\n${Array.from({ length: 5000 }, (_, id) => `${id}.5,${id}\n`).join("")}`,
    "write.ts": `import { csv, from, outputs } from "sheaf";
      const read = (k) => from(csv({ columns: { k } }), { path: "a.csv" }).write({ format: "parquet" });
      export default outputs({ narrow: read("decimal(10,2)"), wide: read("decimal(38,2)") });`,
    "job.ts": `import { csv, from, parquet } from "sheaf";
      const read = (path) => from(parquet({ columns: { k: "string" } }), { path });
      const few = from(csv({ columns: { k: "string", id: "int" } }), { path: "b.csv" }).filter((it) => it.id < 1);
      export default read("t/narrow").concat(read("t/wide")).groupBy("k").count().semiJoin(few, "k", "k");`,
  });
  await sheaf(folder.path, "run", "write.ts", "-o", "t");
  expect((await sheaf(folder.path, "run", "job.ts", "-o", "-")).stdout).toBe("k,count\n0.50,60\n");
});

test.each([
  {
    name: "codes as numbers",
    left: `const texts = from(csv({ columns: { k: "string" } }), { path: "a.csv" });
      const all = texts.concat(texts.map(({ k }) => ({ k: k.trim() })));`,
    right: `const few = from(parquet({ columns: { k: "string", id: "int" } }), { path: "t/wide" })
      .map((it) => { it.k = "07"; return it; }).filter(({ id }) => id < 2).distinct();`,
    output: "k,count\n007,60\n",
  },
  {
    name: "strings as decimals",
    left: `const all = from(parquet(), { path: "t/whole" }).concat(from(parquet(), { path: "t/fine" }));`,
    right: `const few = from(csv({ columns: { id: "int" } }), { path: "b.csv" })
      .filter(({ id }) => id < 2).map(({ id }) => ({ k: id > 0 ? "7" : -1 }));`,
    output: expect.stringMatching(/^k,count\n7(\.0+)?,60\n$/),
  },
])("a runtime filter below a concat keeps the rows if its join reads $name", async (it) => {
  const lines = (length: number, line: (id: number) => string) =>
    Array.from({ length }, (_, id) => `${line(id)}\n`).join("");
  using folder = new RunFolder({
    "a.csv": `k\n${lines(150_000, (id) => `00${id % 5000}`)}`,
    "b.csv": `k,id\n${lines(5000, (id) => `${id},${id}`)}`,
    "write.ts": `import { csv, from, outputs } from "sheaf";
      const read = (path, columns) => from(csv({ columns }), { path }).write({ format: "parquet" });
      export default outputs({
        whole: read("a.csv", { k: "decimal(15,0)" }),
        fine: read("a.csv", { k: "decimal(10,5)" }),
        wide: read("b.csv", { k: "decimal(38,0)", id: "int" }),
      });`,
    "job.ts": `import { csv, from, parquet } from "sheaf";
      ${it.left}
      ${it.right}
      export default all.groupBy("k").count().semiJoin(few, "k", "k");`,
  });
  await sheaf(folder.path, "run", "write.ts", "-o", "t");
  expect((await sheaf(folder.path, "explain", "job.ts")).stdout).toContain("runtime filters");
  expect((await sheaf(folder.path, "run", "job.ts", "-o", "-")).stdout).toEqual(it.output);
});

test("a measure that allows for missing records is not moved to where it would fail", async () => {
  const keys = (length: number) => from(Array.from({ length }, (_, n) => ({ k: n % 10, n })));
  const counted = keys(20_000)
    .map((it) => (it.n > 0 ? it : undefined))
    .join(keys(100), "k" as never, "k" as never)
    .aggregate((of) => ({ n: of.count(([it]) => it?.n === 1) }));
  expect(await counted.toArray()).toEqual([{ n: 10 }]);
});

test("the rules for large tables give the records and types of the written plan", async () => {
  const line = (id: number) => `${id % 101 ? (id * 7) % 300 : ""},${(id % 9973) / 100}\n`;
  using folder = new RunFolder({
    "sales.csv": `shop,price\n${Array.from({ length: 1_200_000 }, (_, id) => line(id)).join("")}`,
    "job.ts": `import { csv, from, outputs } from "sheaf";
const sales = () => from(csv({ columns: { shop: "int?", price: "decimal(9,2)" } }), { path: "sales.csv" });
const shops = from(Array.from({ length: 320 }, (_, n) => ({ n, id: n ? 5 + (n % 310) : undefined })));
const totals = (pairs) => pairs.groupBy(([shop]) => ({ n: shop?.n }))
  .aggregate((of) => ({ rows: of.count(), sum: of.sum(([, sale]) => sale?.price) })).sortBy("n");
export default outputs({
  left: totals(shops.leftJoin(sales(), "id", "shop")),
  full: totals(shops.fullJoin(sales(), "id", "shop")),
  idle: shops.leftJoin(sales(), "id", "shop").filter(([, sale]) => !sale).map(([it]) => it).sortBy("n"),
  shares: sales().groupBy("shop").window((of) => ({ sum: of.sum("price") }))
    .filter((it) => it.price < 0.02).sortBy("shop", "price"),
});`,
  });
  const { rules } = JSON.parse((await sheaf(folder.path, "explain", "job.ts", "--json")).stdout);
  const wanted = ["anti join", "window aggregation", "key deduplication", "outer join splitting"];
  expect(rules).toEqual(expect.arrayContaining(wanted));
  const written = async (...flags: string[]) => {
    const output = folder.freshOutput();
    const { stderr } = await sheaf(folder.path, "run", "job.ts", "-o", output, "-q", ...flags);
    expect(stderr).toBe("");
    return ["left", "full", "idle", "shares"].map((it) => partsIn(join(output, it)).join(""));
  };
  const expected = await written("--no-optimize");
  expect(expected).not.toContain("");
  expect(await written()).toEqual(expected);
});

test("explain lists the user's opaque functions in a pivot, and none of its own", async () => {
  using folder = new RunFolder({
    "job.js": `import { from } from "sheaf";
      export default from([{ a: 1, b: "x" }]).groupBy("a")
        .pivot("b", ["x"], (of) => of.sum(() => Math.random()));`,
  });
  const { opaque } = JSON.parse((await sheaf(folder.path, "explain", "job.js", "--json")).stdout);
  expect(opaque).toEqual([expect.objectContaining({ reason: expect.stringContaining("random") })]);
});

test("explain shows an opaque key at its groupBy", async () => {
  using folder = new RunFolder({
    "job.js": `import { from } from "sheaf";
      export default from([1])
        .groupBy(() => ({ side: Math.random() > 0.5 }))
        .aggregate((of) => ({ n: of.sum(() => process.pid) }));`,
  });
  const { opaque } = JSON.parse((await sheaf(folder.path, "explain", "job.js", "--json")).stdout);
  expect(opaque).toMatchObject([
    { place: "job.js:3", method: "groupBy" },
    { place: "job.js:4", method: "aggregate" },
  ]);
});

test("explain names the call that makes a function opaque, and not those that get its result", async () => {
  using folder = new RunFolder({
    "job.js": `import { from } from "sheaf";
      export default from([{ all: ["b", "a"] }])
        .map(({ all }) => all.map((it) => it + Math.random()).filter((it) => /${"a".repeat(99)}/.test(it)))
        .filter((all) => /${"b".repeat(99)}/i.test(all[0]));`,
  });
  const { opaque, plan } = JSON.parse(
    (await sheaf(folder.path, "explain", "job.js", "--json")).stdout,
  );
  expect(opaque).toEqual([expect.objectContaining({ reason: expect.stringContaining("random") })]);
  expect(plan[0].text).toBe(`filter /${"b".repeat(37)}.../i.test([0])`);
});

test("a window of totals over many string keys needs no shuffle of its rows", async () => {
  using folder = new RunFolder({
    "make.js": `import { from } from "sheaf";
      export default from([1]).flatMap(function* (seed) {
        for (let id = 0; id < 3e6; id++) yield { user: "u" + ((seed = (seed * 48271) % 2147483647) % 2e5) };
      });`,
    "job.js": `import { from, parquet } from "sheaf";
      export default from(parquet({ columns: { user: "string" } }), { path: "a.parquet" })
        .groupBy("user").window((of) => ({ visits: of.count() }));`,
  });
  await sheaf(folder.path, "run", "make.js", "-o", "a.parquet");
  const { rules } = JSON.parse((await sheaf(folder.path, "explain", "job.js", "--json")).stdout);
  expect(rules).toContain("window aggregation");
});

test("undeclared columns are keys, also where numbers, bigints and missing values mix", async () => {
  using folder = new RunFolder({
    "make.js": `import { from } from "sheaf";
      const ids = [0n, 1n, 2n ** 60n, 2n ** 60n + 1n, undefined];
      export default from([6e5]).flatMap((length) => Array.from({ length }, (_, n) =>
        ({ n, id: ids[n % 5], name: "a", at: n % 2 ? new Date(0) : undefined })));`,
    "job.js": `import { from, parquet } from "sheaf";
      export default from(parquet(), { path: "a.parquet" })
        .groupBy("id", "at").window((of) => ({ last: of.max("n") }))
        .filter((it) => it.n < 10).sortBy("n").map((it) => it.last - it.n).distinct();`,
  });
  await sheaf(folder.path, "run", "make.js", "-o", "a.parquet");
  expect((await sheaf(folder.path, "explain", "job.js")).stdout).toContain("window aggregation");
  expect((await sheaf(folder.path, "run", "job.js", "-o", "-")).stdout).toBe("value\n599990\n");
  // Invalid UTF-8 is read as bytes, which a group takes as its key, but a join does not.
  folder.write("job.js", folder.read("job.js").replace('"at"', '"name"'));
  expect((await sheaf(folder.path, "explain", "job.js")).stdout).toContain("window max");
});

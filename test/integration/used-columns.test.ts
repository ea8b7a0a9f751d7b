/** A function that copies, changes or passes on a record needs only the columns that show. */

import { from, parquet, run } from "sheaf";
import { afterAll, beforeAll, expect, test } from "vitest";
import { IN_THIS_THREAD } from "../support/fast-paths.ts";
import { sheaf } from "./support/command.ts";
import { RunFolder } from "./support/run-folder.ts";

const sales = Array.from({ length: 600 }, (_, id) => ({ id, buyer: id % 50, units: id % 7 }));
const people = Array.from({ length: 40 }, (_, key) => ({
  key,
  name: `n${key}`,
  age: key + 20,
  city: "x",
}));
const joined = sales.map((sale) => ({ ...sale, who: people[sale.buyer] }));

const folder = new RunFolder();
beforeAll(async () => {
  for (const [name, rows] of Object.entries({ sales, people }))
    await run(from<object>(rows), { ...IN_THIS_THREAD, output: folder.at(`${name}.parquet`) });
});
afterAll(() => folder[Symbol.dispose]());

const ALL = undefined;
const CASES = [
  ["map(({ who, ...sale }) => sale)", "key"],
  ["map(({ who, ...sale }) => ({ ...sale, name: who?.name }))", "key, name"],
  ["map((sale) => ({ ...sale, who: sale.who?.name }))", "key, name"],
  ["map(({ who, id, ...sale }) => ({ sale, age: who ? who.age + id : 0 }))", "key, age"],
  ["flatMap(({ who, ...sale }) => (who ? [{ ...sale, age: who.age }] : []))", "key, age"],
  ["filter((it) => it.who?.age > 30).map(({ who, ...sale }) => sale)", "key, age"],
  ["filter((it) => it.units && it.who).map(({ who, ...sale }) => sale)", "key"],
  ["map((it) => ({ ...it, n: 1 })).map(({ who, ...sale }) => [sale, who?.name])", "key, name"],
  ["map(({ who, ...sale }) => JSON.stringify(sale) + who?.name)", "key, name"],
  ["map((it) => Object.assign({}, it, it.who)).map((it) => [it.id, it.age])", "key, age"],
  ["map((it) => { it.n = it.who?.age; return it; }).map((it) => [it.id, it.n])", "key, age"],
  ["map((it) => structuredClone(it)).map((it) => [it.who?.age, typeof it.who])", "key, age"],
  ["map(({ who }) => (who && 'name' in who ? who.age : 0))", "key, name, age"],
  ["map((it) => { it.n = it.who; return it; }).map((it) => it.n?.age ?? 0)", ALL],
  ["map(({ who }) => (who && Object.hasOwn(who, 'name') ? who.age : 0))", "key, name, age"],
  ["map(({ who, id }) => who?.[id % 2 ? 'name' : id % 3 ? 'age' : 'key'] ?? 0)", "key, name, age"],
  ["map(({ who, id }) => who?.[id % 2 ? 'name' : String(id)] ?? 0)", ALL],
  ["map(({ id, ...sale }) => sale)", ALL],
  ["map((sale) => ({ who: sale.who?.name, ...sale }))", ALL],
  ["map(({ who, ...sale }) => ({ ...sale, ...who }))", ALL],
  ["map(({ who: { age, ...other } = {}, ...sale }) => ({ ...sale, other }))", ALL],
  ["map((it) => { const { who, ...sale } = it; return [sale, it]; })", ALL],
  ["map((it) => [{ ...it, who: 1 }, { ...it, id: 1 }])", ALL],
  ["map((it) => (it.id % 2 ? { ...it, who: it.who?.age } : { ...it }))", ALL],
  ["filter((it) => JSON.stringify({ ...it }).includes('n1')).map(({ who, ...s }) => s)", ALL],
] as const;

const JOIN = 'read("sales").leftJoin(read("people"), "buyer", "key", { as: "who" })';

test.each(CASES)("%s gives the records of an array", async (calls) => {
  const read = (name: string) => from(parquet(), { path: folder.at(`${name}.parquet`) });
  const found = await new Function("read", `return ${JOIN}.${calls}`)(read).toArray(IN_THIS_THREAD);
  const expected = new Function("all", `return all.${calls}`)(structuredClone(joined));
  expect(JSON.stringify(found)).toBe(JSON.stringify(expected));
});

test("of the match of a named join, only the columns that are used are read", async () => {
  const names = CASES.map((_, at) => `people${at}`);
  const queries = CASES.map(([calls], at) => `${JOIN.replace("people", names[at]!)}.${calls}`);
  folder.write(
    "job.js",
    `import { from, parquet } from "sheaf";
    const read = (name) => from(parquet(), { name, path: name.replace(/\\d+/, "") + ".parquet" });
    export default ${queries.reduce((all, it) => `${all}.concat(${it})`)};`,
  );
  const { stdout } = await sheaf(folder.path, "explain", "job.js");
  const columnsOf = (name: string) => stdout.match(`reads +${name}: .*; columns (.*)`)?.[1];
  expect(names.map((name) => columnsOf(name)?.split(", ").sort())).toEqual(
    CASES.map(([, columns]) => columns?.split(", ").sort()),
  );
});

test("a function that merges one side of a pair into the other gives the fields of both", async () => {
  const read = (name: string) => from(parquet(), { path: folder.at(`${name}.parquet`) });
  const pairs = read("sales").join(
    read("people"),
    (it) => Number(it.buyer),
    (it) => Number(it.key),
  );
  const merged = pairs.map(([sale, who]) => {
    Object.assign(sale, who);
    return sale;
  });
  const expected = joined.filter(({ who }) => who).map(({ who }) => who!.age);
  expect(await merged.map(({ age }) => age).toArray(IN_THIS_THREAD)).toEqual(expected);
});

test("a getter of that side can read the merged fields", async () => {
  class Sale {
    buyer: unknown;
    age = 0;
    constructor({ buyer }: Record<string, unknown>) {
      this.buyer = buyer;
    }
    get isOld() {
      return this.age > 40;
    }
  }
  const read = (name: string) => from(parquet(), { path: folder.at(`${name}.parquet`) });
  const pairs = read("sales")
    .map((it) => new Sale(it))
    .join(
      read("people"),
      (it) => Number(it.buyer),
      (it) => Number(it.key),
    );
  const found = pairs.map(([sale, who]) => Object.assign(sale, who)).map((it) => it.isOld);
  const expected = joined.filter(({ who }) => who).map(({ who }) => who!.age > 40);
  expect(await found.toArray(IN_THIS_THREAD)).toEqual(expected);
});

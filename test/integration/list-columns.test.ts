/** Lists of JSON and of `split` stay columns across operators, with the results of the model. */

import * as fc from "fast-check";
import { type Dataset, from, ndjson, parquet, run, text } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";
import { counted } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ONE_TASK = { inline: true, mapTasks: 1, partitions: 1 } as const;

const item = fc.record({
  n: fc.nat(9),
  is: fc.boolean(),
  sku: fc.option(fc.constantFrom("a", "é\n")),
});
const some = await fc.sample(
  fc.noBias(
    fc.record({ items: fc.option(fc.array(item, { maxLength: 4 })), gift: fc.option(item) }),
  ),
  { numRuns: 499 },
);
type Order = (typeof some)[number] & { id: number; day: string };
const lines = Array.from({ length: 8000 }, (_, id) =>
  JSON.stringify({ id, day: `2026-03-1${id % 7} 10:00:00`, ...some[id % 499] }),
);
const units = ({ items }: Order) => (items ?? []).reduce((sum, it) => sum + it.n, 0);

test.each<[string, (orders: Dataset<Order>) => unknown]>([
  ["a sort", (all) => all],
  [
    "a spread",
    (all) => all.map((it) => ({ ...it, id: -it.id })).map((it) => ({ id: it.id, n: units(it) })),
  ],
  [
    "distinct",
    (all) => all.distinct("id").map((it) => ({ id: it.id, n: units(it), no: it.items === null })),
  ],
  ["a join", (all) => all.fullJoin(all, "id", "id").map(([a, b]) => ({ ...a!, n: units(b!) }))],
  [
    "a loop that uses earlier objects",
    (all) =>
      all.flatMap(({ id, day, items }) => {
        const [at, base] = [new Date(day), { month: day.slice(0, 7) }];
        const most = Math.max(...(items ?? []).map((it) => it.n));
        return (items ?? []).map((it, i) => ({ ...base, id: 9 * id + i, at, is: it.n === most }));
      }),
  ],
])("the items of JSON lists are columns for %s", async (_, given) => {
  const query = given as (orders: Dataset<Order>) => Dataset<{ id: number }>;
  using folder = new RunFolder({ "a.ndjson": `${lines.join("\n")}\n` });
  const { output } = await testDataset(
    query(from(lines.map((it) => JSON.parse(it)))).sortBy("id"),
    {},
  );
  const [taken, orders] = [
    counted("json lists"),
    from(ndjson<Order>(), { path: folder.at("a.ndjson") }),
  ];
  expect(await query(orders).sortBy("id").toArray(ONE_TASK)).toStrictEqual(output);
  expect(taken.rows).toBeGreaterThan(lines.length / 2);
});

test("one late item decides the type of a Parquet list", async () => {
  const rows = Array.from({ length: 30_000 }, (_, id) => ({
    id,
    items: id % 3 ? [{ n: 1 }, { n: id === 29_000 ? 0.5 : id }] : [],
  }));
  using folder = new RunFolder({
    "a.ndjson": rows.map((it) => `${JSON.stringify(it)}\n`).join(""),
  });
  const [taken, output] = [counted("json lists"), folder.at("a.parquet")];
  await run(from(ndjson(), { path: folder.at("a.ndjson") }), { output, ...ONE_TASK });
  expect(await from(parquet(), { path: output }).toArray()).toEqual(rows);
  expect(taken.rows).toBeGreaterThan(rows.length / 2);
});

test("batches shrink until their items fit", async () => {
  const all = Array.from(
    { length: 60_000 },
    (_, id) => `{"id":${id},"ns":[${"1,".repeat(19)}${id}]}\n`,
  );
  using folder = new RunFolder({ "a.ndjson": all.toReversed().join("") });
  const taken = [counted("json lists"), counted("decoded lists")];
  const rows = from(ndjson<{ id: number }>(), { path: folder.at("a.ndjson") });
  await run(rows.sortBy("id"), { output: folder.at("b.ndjson"), ...ONE_TASK });
  expect(folder.read("b.ndjson") === all.join("")).toBe(true);
  for (const { rows: count } of taken) expect(count).toBeGreaterThan(all.length / 2);
});

test.each<(line: string) => string[]>([
  (line) => line.split(","),
  (line) => line.trim().split(/\s*,/),
  (line) => line.split(",").map((it) => it.trim()),
  (line) => line.split(",").filter(Boolean),
])("the parts of %s stay bytes", async (split) => {
  const usual = await fc.sample(fc.noBias(fc.stringMatching(/^[ab, ]{0,24}$/)), { numRuns: 499 });
  const rare = ["é,😀 ,", "a,".repeat(3000), "a\rb"];
  const all = Array.from({ length: 30_000 }, (_, at) => rare[at % 7000] ?? usual[at % 499]!);
  using folder = new RunFolder({ a: all.map((it, at) => it + (at % 5 ? "\n" : "\r\n")).join("") });
  const taken = [counted("stored parts"), counted("found lines")];
  const isLong = (parts: string[]) => parts.length > 1;
  const read = (parts: string[]) => ({ second: parts[1], last: parts.at(-1), parts });
  const found = from(text(), { path: folder.at("a") })
    .map(split)
    .filter(isLong)
    .map(read);
  expect(await found.toArray(ONE_TASK)).toEqual(all.map(split).filter(isLong).map(read));
  for (const { rows } of taken) expect(rows).toBeGreaterThan(all.length / 2);
});

type Numbers = { ns: number[] };

test.each([
  ({ ns }: Numbers) => {
    const large = ns.filter((it) => it > 1);
    return { sum: ns.reduce((sum, it) => sum + it / large.length, 0) };
  },
  ({ ns }: Numbers) => {
    const stats = { total: ns.reduce((a, b) => a + b, 0) };
    return { sum: ns.reduce((sum, it) => sum + it / stats.total, 0) };
  },
])("what is computed before a loop is not computed in each turn: %#", async (f) => {
  // Otherwise it would take minutes.
  const row = { ns: Array.from({ length: 10_000 }, (_, at) => at % 9) };
  using folder = new RunFolder({ "a.ndjson": `${JSON.stringify(row)}\n`.repeat(600) });
  const taken = counted("compiled loop");
  const rows = from(ndjson<Numbers>(), { path: folder.at("a.ndjson") });
  expect(await rows.map(f).distinct("sum").toArray(ONE_TASK)).toEqual([f(row)]);
  expect(taken.rows).toBeGreaterThan(300);
});

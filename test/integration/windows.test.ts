/** Windows, as-of and range joins, samples and failures as records, against the array model. */

import * as fc from "fast-check";
import {
  csv,
  type Dataset,
  Decimal,
  type Distance,
  type FrameMeasures,
  from,
  run,
  sinkOutput,
} from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, expectTypeOf, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

/** After a slow run, the next one would be in a thread, whose fast paths this one does not see. */
const IN_THIS_THREAD = { partitions: 2, inline: true };
const columns = { id: "int", k: "int?", t: "int?", v: "number?" } as const;
type Row = { id: number; k: number | undefined; t: number | undefined; v: number | undefined };
const maybe = (values: fc.Arbitrary<number>) => fc.option(values, { nil: undefined, freq: 12 });
const amounts = fc.integer({ min: -99, max: 99 }).map((n) => (n === 99 ? 1e200 : n / 10));
const tables = fc
  .array(fc.tuple(maybe(fc.nat(2)), maybe(fc.nat(20)), maybe(amounts)), {
    maxLength: 60,
    size: "max",
  })
  .map((all) => all.map(([k, t, v], id): Row => ({ id, k, t, v })));
const range = (length: number) => Array.from({ length }, (_, id) => id);

/** A file gives batches, and an array single records. */
async function expectModel<T extends Row>(rows: Row[], query: (rows: Dataset<Row>) => Dataset<T>) {
  const lines = rows.map((row) => `${Object.values(row).join()}\n`);
  using folder = new RunFolder({ "a.csv": `id,k,t,v\n${lines.join("")}` });
  const { output } = await testDataset(
    query(from(rows)).sortBy(({ id }) => id),
    {},
  );
  for (const input of [from(rows), from(csv({ columns }), { path: folder.at("a.csv") })])
    expect(
      await query(input)
        .sortBy(({ id }) => id)
        .toArray(IN_THIS_THREAD),
    ).toEqual(output);
}

test("each window function over each frame equals the model", async () => {
  const over = (name: string, of: FrameMeasures<Row>) => ({
    [`${name} count`]: of.count((row) => (row.v ?? 0) > 0),
    [`${name} exact`]: of.sum((row) => (row.k ? BigInt(row.id) : undefined)),
    [`${name} median`]: of.quantile((row) => (row.id === 7 ? Number.NaN : row.v), 0.5),
    ...Object.fromEntries(
      (["countDistinct", "sum", "average", "min", "max", "first", "last"] as const).map((kind) => [
        `${name} ${kind}`,
        of[kind as "min"]("v"),
      ]),
    ),
  });
  await fc.assert(
    fc.property(
      tables,
      fc.nat(6),
      fc.boolean(),
      fc.boolean(),
      fc.subarray([(row: Row) => row.id % 2]),
      (all, n, isGrouped, isDescending, tieBreakers) =>
        expectModel(all, (rows) =>
          ((isGrouped ? rows.groupBy("k") : rows) as Dataset<Row>)
            .sortBy(isDescending ? { descending: "t" } : "t", ...tieBreakers)
            .window((of) => ({
              ...{ number: of.rowNumber(), rank: of.rank(), dense: of.denseRank() },
              ...{ lag: of.lag("v", n), lead: of.lead("v", n) },
              ...{ ...over("all", of), ...over("running", of.running()) },
              ...{
                ...over("peers", of.running({ ties: true })),
                ...over("rows", of.preceding({ rows: n })),
                ...over("range", of.preceding({ range: n })),
              },
            })),
        ),
    ),
    { numRuns: 12 },
  );
});

test.each([1, 3, 40])("groups of about %i rows are computed as columns", async (size) => {
  let taken = 0;
  onFastPath("window columns", (rows) => {
    taken += rows;
  });
  const drawn = fc.tuple(fc.nat(Math.floor(1500 / size)), fc.nat(20), maybe(fc.nat(98)));
  const all = (await fc.sample(fc.noBias(drawn), { numRuns: 1500 })).map(
    ([k, t, v], id): Row => ({ id, k, t, v: v && (v - 50) / 10 }),
  );
  const money = ({ v }: Row) => (v === undefined ? v : new Decimal(BigInt(Math.round(10 * v)), 2));
  const over = (of: FrameMeasures<Row>) => ({
    ...{ rows: of.count(), count: of.count((row) => row.v! > 0), sum: of.sum("v") },
    ...{ average: of.average(({ v }) => v ?? null), money: of.sum(money), mean: of.average(money) },
    ...{ first: of.first(({ v }) => v ?? null), last: of.last(({ v }) => v?.toFixed(1)) },
    ...{ least: of.min(({ v }) => (v === undefined ? null : 0 * v)), most: of.max("v") },
    ...{ latest: of.max(({ t, v }) => (v === undefined ? v : new Date(t!))), paid: of.last(money) },
  });
  for (const frame of range(5)) {
    taken = 0;
    await expectModel(all, (rows) =>
      rows
        .groupBy("k")
        .sortBy(size === 3 ? { descending: "t" } : "t")
        .window((of) => {
          const moving = [of.preceding({ rows: 2 }), of.preceding({ range: 4 })];
          return {
            ...over([of, of.running(), of.running({ ties: true }), ...moving][frame]!),
            ...{ rank: of.rank(), dense: of.denseRank() },
            ...{ lag: of.lag(({ id }) => `#${id}`), lead: of.lead(money, 2) },
            ...{ before: of.lag("v", 2), next: of.lead(({ t }) => new Date(t!)) },
            // It has no batch form, and its results end a batch within a group.
            large: of.max(({ id }) => "x".repeat(id % 40 ? 1 : 6000)),
          };
        }),
    );
    expect(taken).toBeGreaterThan(2 * 17 * all.length);
  }
});

test("asOfJoin equals the model, with and without equal parts", async () => {
  await fc.assert(
    fc.property(tables, fc.boolean(), fc.boolean(), (all, isComposite, isComplete) => {
      const key = (row: Row) => (isComposite ? [row.k, row.t] : [row.t]);
      const kept = all.filter((row) => !isComplete || !key(row).includes(undefined));
      return expectModel(kept, (rows) =>
        rows.asOfJoin(
          rows.filter(({ id }) => id % 3 === 0),
          key,
          key,
          { as: "latest" },
        ),
      );
    }),
    { numRuns: 12 },
  );
});

test("rangeJoin equals the model where ranges overlap, are empty or lack a bound", async () => {
  await fc.assert(
    fc.property(tables, fc.boolean(), (all, isComposite) => {
      const key = (row: Row) => (isComposite ? [row.k, row.t] : [row.t]);
      const high = ({ t = 0, v }: Row) => v && t + Math.round(v / 2);
      return expectModel(all, (rows) => rows.rangeJoin(rows, key, key, high, { as: "range" }));
    }),
    { numRuns: 12 },
  );
});

test("rangeJoin finds nested ranges of strings, with both bounds included", async () => {
  const ranges = from([
    { low: "a", high: "zz" },
    { low: "b", high: "bb" },
  ]);
  const found = await from(["", "b", "bb", "bba", "zz", "zzz"])
    .rangeJoin(ranges, (word) => word, "low", "high")
    .map(([word, range]) => `${word}:${range?.low}`)
    .toArray();
  expect(found.join(" ")).toBe(":undefined b:a b:b bb:a bb:b bba:a zz:a zzz:undefined");
});

test("rangeJoin holds only the ranges that overlap", async () => {
  const ranges = from(range(3000)).map((low) => ({ low, text: "x".repeat(7000) }));
  const widths = (width: number) =>
    from([2999])
      .rangeJoin(
        ranges,
        (it) => it,
        "low",
        ({ low }) => low + width,
      )
      .map(([, found]) => found?.text.length)
      .toArray({ memoryBytes: 16 * 2 ** 20, maxAttempts: 1 });
  expect(await widths(1)).toEqual([7000, 7000]);
  await expect(widths(3000)).rejects.toThrow("do not fit in 16 MB");
});

test("the sum of missing values is missing in a window, in a pivot and on request", async () => {
  using folder = new RunFolder({ "a.csv": "id,k,t,v\n1,1,1,\n2,2,1,-1\n3,2,1,1\n4,2,2,\n" });
  const file = from(csv({ columns }), { path: folder.at("a.csv") });
  for (const rows of [file, from(await file.toArray())]) {
    const sums = rows.groupBy("k").aggregate((of) => ({
      plain: of.sum("v"),
      sql: of.sum("v", { nullable: true }),
      exact: of.sum(({ v }) => (v ? BigInt(v) : undefined), { nullable: true }),
    }));
    expectTypeOf(sums.map(({ sql }) => sql)).toEqualTypeOf<Dataset<number | undefined>>();
    expect(await sums.sortBy("k").toArray()).toEqual([
      { k: 1, plain: 0 },
      { k: 2, plain: 0, sql: 0, exact: 0n },
    ]);
    const pivot = rows.groupBy("k").pivot("t", [1, 2], (of) => of.sum("v"));
    expect(await pivot.sortBy("k").toArray()).toEqual([{ k: 1 }, { k: 2, 1: 0 }]);
    const running = rows.window((of) => ({ v: of.running().sum("v"), id: of.sum("id") }));
    expectTypeOf(running.map(({ id }) => id)).toEqualTypeOf<Dataset<number>>();
    expect(await running.map(({ v }) => v).toArray()).toEqual([undefined, -1, 0, 0]);
  }
});

test("frames reach across blocks, and groups that spill follow each other", async () => {
  // Some groups end where a block does.
  const sizes = fc.array(fc.constantFrom(1, 3, 8191, 8192, 9000), { minLength: 3, maxLength: 3 });
  await fc.assert(
    fc.property(sizes, fc.constantFrom(1, 8192, 8500), async (some, n) => {
      const all = [8192, ...some, 40_000, 40_001, 2];
      const rows = from(all.map((size, k) => ({ size, k }))).flatMap(({ size, k }) =>
        range(size).map((id) => ({
          id,
          k,
          size,
          day: new Date(id >> 2),
          pad: size > 9000 ? "x".repeat(60) : "",
        })),
      );
      const checked = rows
        .groupBy("k")
        .sortBy("day")
        .window((of) => ({
          ...{ count: of.count(), rank: of.rank(), lag: of.lag("day", n), lead: of.lead("id", n) },
          least: of.preceding({ rows: n }).min("id"),
        }))
        .aggregate((of) => ({
          rows: of.count(({ pad }) => pad !== undefined),
          right: of.count(
            ({ id, size, count, rank, lag, lead, least }) =>
              count === size &&
              rank === (id & ~3) + 1 &&
              least === Math.max(0, id - n) &&
              lag?.getTime() === (id < n ? undefined : (id - n) >> 2) &&
              lead === (id + n < size ? id + n : undefined),
          ),
        }));
      const count = all.reduce((a, b) => a + b);
      expect(await checked.toArray({ partitions: 1, memoryBytes: 16 * 2 ** 20 })).toEqual([
        { rows: count, right: count },
      ]);
    }),
    { numRuns: 3 },
  );
});

test("a group may exceed the memory, and a frame that does is refused", async () => {
  const rows = from(range(3000)).map((id) => ({ id, text: "x".repeat(7000) }));
  const options = { memoryBytes: 16 * 2 ** 20, maxAttempts: 1 };
  const totals = rows.window((of) => ({ all: of.sum("id"), before: of.lag("id") }));
  expect(await totals.map((it) => [it.all, it.before, it.text.length]).toArray(options)).toEqual(
    range(3000).map((id) => [4_498_500, id ? id - 1 : undefined, 7000]),
  );
  const wide = rows.window((of) => ({ far: of.lead("text", 2999) }));
  await expect(wide.toArray(options)).rejects.toThrow("does not fit in 16 MB");
  const different = rows.window((of) => ({ n: of.countDistinct((it) => it.text + it.id) }));
  await expect(different.toArray(options)).rejects.toThrow("do not fit in 16 MB");
});

test("misuse is named", async () => {
  const rows = from([{ n: 1, at: new Date(0) }]);
  expect(() => rows.window((of) => ({ rank: of.rank() }))).toThrow("needs an order");
  const days = rows.sortBy("n").window((of) => ({ n: of.preceding({ days: 1 }).count() }));
  await expect(days.toArray()).rejects.toThrow("needs dates as the first sort key, but got 1");
  await expect(days.toArray()).rejects.not.toThrow(/skip/i);
  await expect(
    from([1])
      .window((of) => ({ n: of.count() }))
      .toArray(),
  ).rejects.toThrow("adds fields to objects");
  await expect(rows.asOfJoin(rows, "n", "at" as "n").toArray()).rejects.toThrow("different types");
});

test("progress counts the records of a join, not its keys", async () => {
  using folder = new RunFolder({});
  const rows = from(range(500)).map((id) => ({ id }));
  let records = 0;
  await run(rows.asOfJoin(rows, "id", "id", { as: "near" }), {
    output: folder.freshOutput(),
    onEvent(event) {
      if (event.type === "progress") records = event.reduce.records;
    },
  });
  expect(records).toBe(1000);
});

test("a sample is uniform among equal records, and repeats with any number of slots", async () => {
  const rows = from(range(20_000)).map((id) => id % 4);
  const sample = await rows.sample(2000).toArray({ slots: 1 });
  for (const value of range(4))
    expect(sample.filter((it) => it === value).length / 2000).toBeCloseTo(0.25, 1);
  expect(await rows.sample(2000).toArray({ slots: 2 })).toEqual(sample);
  expect(await rows.sample(2000, { seed: 1 }).toArray()).not.toEqual(sample);
  expect(await from(range(12_000)).distinct().sample(11_000).distinct().count().toArray()).toEqual([
    { count: 11_000 },
  ]);
});

test("otherwise turns only the failing records of a batch into results", async () => {
  const halves = from([2, 3, 4]).mapBatches(
    3,
    (all) => all.map((n) => (n % 2 === 0 ? n / 2 : JSON.parse("odd") + 0) as number),
    { retries: 0, otherwise: (n, error) => `${n}: ${(error as Error).name}` },
  );
  expectTypeOf(halves).toEqualTypeOf<Dataset<number | string>>();
  expect(await halves.toArray()).toEqual([1, "3: SyntaxError", 2]);
  expect((await testDataset(halves, {})).output).toEqual([1, "3: SyntaxError", 2]);
  halves.write(
    sinkOutput({
      async write(batches) {
        for await (const batch of batches)
          expectTypeOf(batch[0]![1]).toEqualTypeOf<number | string>();
      },
    }),
  );
});

test("a sample draws independently from files with one name", async () => {
  const ids = `id\n${range(1000).join("\n")}\n`;
  using folder = new RunFolder(Object.fromEntries(range(4).map((day) => [`in/${day}/a.csv`, ids])));
  const rows = from(csv({ columns: { id: "int" } }), { path: folder.at("in/*/a.csv") });
  for (const [at, all] of [rows, rows.concat(rows)].entries()) {
    await run(all.sample(40), { output: folder.at(`${at}.csv`), mapTasks: 4 });
    expect(new Set(folder.read(`${at}.csv`).split("\n")).size).toBeGreaterThan(35);
  }
});

test.each<[string, string, Distance]>([
  ["number", "0.1 0.4 0.7000001", { range: 0.3 }],
  ["decimal(9,2)", "0.10 0.40 0.71", { range: 0.3 }],
  ["bigint", [1n, 3n, 6n].map((it) => it + 2n ** 62n).join(" "), { range: 2 }],
  ["float64", "1 2 Infinity", { range: 1 }],
  ["date", "@00 @01.001 @02.003", { seconds: 1.001 }],
  ["date", "@00 @20 @41", { minutes: 1 / 3 }],
  ["timestamp(ns)", "@00.000000005 @01.000000005 @02.000000006", { seconds: 1 }],
])("a frame over keys of %s ends exactly at its distance", async (type, keys, distance) => {
  const cells = keys.replaceAll("@", "2026-01-01T00:00:").split(" ");
  using folder = new RunFolder({ a: `id,key\n${cells.map((it, id) => `${id},${it}\n`).join("")}` });
  const read = from(csv({ columns: { id: "int", key: type as "number" } }), {
    path: folder.at("a"),
  });
  const counts = (order: "key" | { descending: "key" }, rows = read) =>
    rows
      .sortBy(order)
      .window((of) => ({ n: of.preceding(distance).count() }))
      .sortBy("id")
      .map(({ n }) => n);
  expect(await counts("key").toArray()).toEqual([1, 2, 1]);
  expect(await counts({ descending: "key" }).toArray()).toEqual([2, 1, 1]);
  const all = from(await read.toArray());
  expect((await testDataset(counts("key", all), {})).output).toEqual([1, 2, 1]);
});

/** The batch forms that depend on the order of rows run, and give what the array model does. */

import * as fc from "fast-check";
import { type Dataset, Decimal, from, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

/** One list of all exceeds a batch. */
const ROWS = 40_000;
const OPTIONS = { slots: 1, partitions: 2, memoryBytes: 16 * 2 ** 20 };
const maybe = <T>(values: fc.Arbitrary<T>) => fc.option(values, { nil: undefined, freq: 9 });
const drawn = fc.record({
  at: maybe(fc.nat(50)),
  price: maybe(fc.integer({ min: -500, max: 500 }).map((cents) => cents / 100)),
  name: maybe(fc.stringMatching(/^[a-cé]{0,2}$/)),
});
const some = await fc.sample(fc.noBias(drawn), { numRuns: 997 });
const plays = Array.from({ length: ROWS }, (_, id) => ({
  ...{ id, user: id % 3 === 0 ? 7 : id % 1009 === 1 ? undefined : id % 1009 },
  ...some[id % some.length]!,
}));
type Plays = Dataset<(typeof plays)[number]>;

// The test runner turns an import into a getter, which no expression reads.
const LocalDecimal = Decimal;

const halfway = (mean: number, value: number) => (mean + value) / 2;

function following(before: number, id: number): number {
  if (id > before + 4000) throw new Error(`A gap before ${id}`);
  return id;
}

type Trend = { count: number; last: number };
/** Its state stops being an object of the same numbers where `odd` returns another. */
const trend = (odd: (state: object, id: number) => object | undefined) => ({
  start: () => ({ count: 0, last: -0 }),
  add(state: Trend, id: number) {
    const next = { ...state, count: state.count + 1, last: id % 7 ? id / 4 : Number.NaN };
    return (odd(next, id) ?? next) as typeof next;
  },
  merge: (a: Trend, b: Trend) => ({ ...a, ...b, count: a.count + b.count }),
});

const QUERIES: [FastPath | FastPath[], string, (rows: Plays) => unknown][] = [
  [
    "sorted groups",
    "each kind of measure, with ties and a large group",
    (rows) =>
      rows
        .groupBy("user")
        .sortBy({ descending: "at" }, "name")
        .aggregate((of) => ({
          ...{ ids: of.list("id"), first: of.first((it) => it), last: of.last("name") },
          ...{ all: of.count(), named: of.count((it) => it.name !== ""), total: of.sum("price") },
          ...{ cheapest: of.minBy("id", "price"), most: of.max("name") },
          mean: of.average("at"),
          exact: of.sum((it) => LocalDecimal.from(it.price ?? 0).round(2)),
        })),
  ],
  [
    "sorted groups",
    "a sort before a computed key, and items of which one field is read",
    (rows) =>
      rows
        .sortBy("price")
        .groupBy((it) => ({ key: it.user ?? (it.id % 2 ? null : undefined) }))
        .aggregate((of) => ({ all: of.list((it) => it), pairs: of.list((it) => [it.at, it.id]) }))
        .map(({ key, all, pairs }) => ({ key, pairs, names: all.map((it) => it.name) })),
  ],
  [
    "sorted groups",
    "folds of numbers and of records",
    (rows) =>
      rows
        .groupBy("user")
        .sortBy("id")
        .aggregate((of) => ({
          latest: of.fold("id", { ...trend(() => undefined), finish: (it) => it.last }),
          names: of.fold((it) => it, {
            start: (): unknown[] => [],
            add: (all, it) => [...all.slice(-3), it.name],
            merge: (a, b) => [...a, ...b].slice(-4),
            finish: (all) => all.join(),
          }),
        })),
  ],
  [
    "flat states",
    "states that get a further field, or a value that is no number",
    (rows) =>
      rows
        .groupBy((it) => ({ key: it.id % 9001 }))
        .aggregate((of) => ({
          same: of.fold(
            "id",
            trend(() => undefined),
          ),
          more: of.fold(
            "id",
            trend((state, id) => (id === 20_000 ? { ...state, id } : undefined)),
          ),
          text: of.fold(
            "id",
            trend((state, id) => (id > 39_000 ? { ...state, last: "a" } : undefined)),
          ),
        })),
  ],
  [
    "merged lists",
    "more items than a batch has rows, between other measures",
    (rows) =>
      rows
        .flatMap((it) => [0, 1, 2].map((n) => ({ user: it.user, at: it.at, n })))
        .groupBy("user")
        .aggregate((of) => ({
          ...{ total: of.sum("at"), times: of.list("at"), last: of.last("at") },
          ...{ mixed: of.list((it) => (it.n ? it.n : null)), kinds: of.countDistinct("at") },
        })),
  ],
  [
    ["sliced items", "joined items"],
    "missing and empty strings",
    (rows) =>
      rows
        .groupBy((it) => ({ key: it.id % 9001 }))
        .aggregate((of) => ({ names: of.list("name") }))
        .map(({ key, names }) => ({
          ...{ key, head: names.slice(0, 2), tail: names.slice(-3), none: names.slice(4, -9) },
          ...{ path: names.join(" → "), plain: names.join(), copy: names.slice() },
        }))
        .sortBy("key"),
  ],
  [
    "latest matches",
    "a match that lasts for several blocks, and keys with missing parts",
    (rows) =>
      rows.asOfJoin(
        rows.filter((it) => it.user !== 7 || it.at === 2),
        (it) => [it.user, it.at],
        (it) => [it.user, it.at],
      ),
  ],
  [
    "sent ranges",
    "ranges that overlap, last for several batches, are empty or lack a bound",
    (rows) =>
      rows.rangeJoin(
        rows
          .filter((it) => it.id % 97 === 0)
          .map((it) => ({ ...it, end: it.id % 5 ? it.id + (it.id % 7) * 2000 - 1 : undefined })),
        (it) => [it.user && it.user % 3, it.id],
        (it) => [it.user && it.user % 3, it.id],
        "end",
      ),
  ],
  [
    "window rows",
    "lag and lead of records, pairs and decimals",
    (rows) =>
      rows
        .filter((it) => it.id < 10_000)
        .map((it) => ({ ...it, paid: LocalDecimal.from(it.price ?? 0).round(2) }))
        .groupBy("user")
        .sortBy("at")
        .window((of) => ({
          ...{ before: of.lag((it) => it), next: of.lead((it) => [it.paid, it.name]) },
          named: of.lag((it) => (it.name ? { name: it.name } : undefined), 2),
        })),
  ],
  [
    "window sends",
    "folds that cannot be merged, or refuse most values on an empty state",
    (rows) =>
      rows
        .filter((it) => it.id < 10_000)
        .groupBy("user")
        .sortBy("id")
        .window((of) => ({
          smooth: of.running().fold("id", { start: () => 0, add: halfway, merge: halfway }),
          latest: of.running().fold("id", { start: () => -1, add: following, merge: following }),
          names: of.preceding({ rows: 2 }).fold((it) => it, {
            start: (): unknown[] => [],
            add: (all, it) => [...all, it.name],
            merge: (a, b) => [...a, ...b],
          }),
        })),
  ],
  ["bounded rows", "ties and missing keys", (rows) => rows.sortBy("at").take(10_001)],
  [
    "bounded rows",
    "descending dates, and a second key",
    (rows) =>
      rows.sortBy({ descending: (it) => new Date(it.id % 977) }, "price", "name").take(12_000),
  ],
  [
    "bounded rows",
    "decimals",
    (rows) => rows.sortBy((it) => LocalDecimal.from(it.price ?? 0).round(1)).take(10_001),
  ],
  ["tied rows", "a first key with few values", (rows) => rows.sortBy("at", "price").take(5)],
  ["tied rows", "equal keys", (rows) => rows.sortBy((it) => it.id % 2 > 0).take(30)],
  [
    "tied rows",
    "the end of a log",
    (rows) => rows.sortBy({ descending: (it) => [it.user === 7, `é${it.id >> 2}`] }).take(7),
  ],
];

const folder = new RunFolder();
const columns = { id: "int", user: "int?", at: "int?", price: "number?", name: "string?" } as const;
const table = from(parquet({ columns }), { path: folder.at("a.parquet") }) as Plays;
beforeAll(() => run(from(plays), { output: folder.at("a.parquet"), slots: 1 }));
afterAll(() => folder[Symbol.dispose]());

const lines = (all: readonly unknown[]) =>
  all
    .map((it) => JSON.stringify(it, (_, value) => (value === undefined ? "undefined" : value)))
    .sort()
    .join("\n");

// A query runs once: after a slow run, its next one would be in a thread, whose notes stay there.
test.each(QUERIES)("%s: %s", async (paths, _, given) => {
  const query = given as (rows: Plays) => Plays;
  const missed = new Set([paths].flat());
  for (const path of missed) onFastPath(path, (rows) => rows > 0 && missed.delete(path));
  const found = await query(table).toArray(OPTIONS);
  expect([...missed]).toEqual([]);
  expect(lines(found)).toBe(lines((await testDataset(query(from(plays)), {})).output));
});

test("sorted groups keep their order when the shuffle spills", async () => {
  const query = (rows: Plays) =>
    rows
      .groupBy("user")
      .sortBy("at")
      .aggregate((of) => ({ ids: of.list("id"), wide: of.last((it) => `${it.id}`.padEnd(600)) }));
  const output = folder.at("spilled.parquet");
  const { counters } = await run(query(table), { ...OPTIONS, output, mapTasks: 1 });
  expect(counters.task.SPILLED_RECORDS).toBeGreaterThan(ROWS / 2);
  const kept = { user: "int?", ids: "json", wide: "string" } as const;
  const found = await from(parquet({ columns: kept }), { path: output })
    .map((it) => ({ ...it, ids: (it.ids as bigint[]).map(Number) }))
    .toArray(OPTIONS);
  expect(lines(found)).toBe(lines((await testDataset(query(from(plays)), {})).output));
});

test("a value that several measures of a sorted group read counts once against the limit", async () => {
  const found = await from([3, 1, 2, 4, 5])
    .map((id) => ({ id, key: id > 3, text: "x".repeat(id < 3 ? 3e6 : id) }))
    .groupBy("key")
    .sortBy("id")
    .aggregate((of) => ({ all: of.list("text"), last: of.last("text"), total: of.sum("id") }))
    .map((it) => ({ ...it, all: it.all.map(({ length }) => length) }))
    .toArray({ ...OPTIONS, partitions: 1 });
  expect(found).toEqual([
    { key: false, all: [3e6, 3e6, 3], last: "xxx", total: 6 },
    { key: true, all: [4, 5], last: "xxxxx", total: 9 },
  ]);
});

test("a fold that fails in a sorted group names the group, or skips only the record", async () => {
  const add = (sum: number, id: number) => {
    if (id === 5555) throw new Error("bad id");
    return sum + 1;
  };
  const counted = table
    .groupBy((it) => ({ key: it.id % 1000 }))
    .sortBy("id")
    .aggregate((of) => ({ n: of.fold("id", { start: () => 0, add, merge: (a, b) => a + b }) }));
  await expect(counted.toArray({ ...OPTIONS, maxAttempts: 1 })).rejects.toThrow(
    /bad id.*the group \{ key: 555 \}/s,
  );
  const found = await counted.toArray({ ...OPTIONS, skipBadRecords: 1 });
  expect(found.reduce((sum, { n }) => sum + n, 0)).toBe(ROWS - 1);
});

test("sorted groups that end in the same state of a fold get a copy each", async () => {
  const none: number[] = [];
  const fold = { start: () => none, add: (all: number[]) => all, merge: (a: number[]) => a };
  const found = await table
    .groupBy((it) => ({ key: it.id % 1000 }))
    .sortBy("id")
    .aggregate((of) => ({
      length: of.fold("id", { ...fold, finish: (all) => all.push(1) }),
    }))
    .toArray(OPTIONS);
  expect(new Set(found.map((it) => it.length))).toEqual(new Set([1]));
});

test("results of a fold that may be large go on one at a time", async () => {
  const add = (sum: number, id: number) => sum + id;
  let batched = 0;
  onFastPath("sorted groups", (groups) => {
    batched += groups;
  });
  const found = await table
    .groupBy((it) => ({ key: it.id % 20_000 }))
    .sortBy("id")
    .aggregate((of) => ({
      sum: of.fold("id", { start: () => 0, add, merge: add, finish: (sum) => [sum] }),
    }))
    .toArray(OPTIONS);
  expect(found.filter(({ key, sum }) => sum[0] === 2 * key + 20_000)).toHaveLength(20_000);
  expect(batched).toBe(0);
});

test("an as-of join that skips a key of another type keeps the other groups", async () => {
  const rows = from(Array.from({ length: 100 }, (_, id) => ({ id, at: id === 55 ? "late" : id })));
  const found = await rows
    .asOfJoin(
      rows,
      (it) => [it.id % 10, it.at],
      (it) => [it.id % 10, it.id],
    )
    .toArray({ ...OPTIONS, skipBadRecords: 1 });
  expect(found).toHaveLength(99);
});

test("a failure that would lose other records is not skipped as one", async () => {
  const rows = from(Array.from({ length: 100 }, (_, id) => ({ id })));
  const options = { ...OPTIONS, skipBadRecords: 5 };
  const add = (sum: number, id: number) => {
    if (sum > 1000) throw new Error("overdrawn");
    return sum + id;
  };
  const folded = rows
    .sortBy("id")
    .window((of) => ({ sum: of.running().fold("id", { start: () => 0, add, merge: add }) }));
  await expect(folded.toArray(options)).rejects.toThrow(/overdrawn/);
  const joined = rows.asOfJoin(rows, (it) => (it.id > 50 ? "late" : it.id), "id");
  await expect(joined.toArray(options)).rejects.toThrow(/different types/);
  const wide = rows.map(({ id }) => ({ id, end: 100, text: "x".repeat(200_000) }));
  await expect(rows.rangeJoin(wide, "id", "id", "end").take(1).toArray(options)).rejects.toThrow(
    /do not fit/,
  );
});

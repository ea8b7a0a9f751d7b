/** A shuffle gets some records in batches and others singly, and finds equal keys among both. */

import { type Dataset, Decimal, from, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const OPTIONS = { slots: 1, partitions: 2, inline: true };
const all = Array.from({ length: 1500 }, (_, id) => ({
  id,
  size: id % 7 === 0 ? undefined : (id % 5) / 2,
  name: id % 11 === 0 ? undefined : ["a", "é", ""][id % 3],
  day: new Date(Date.UTC(1969, 11, 30 + (id % 4))),
  price: Decimal.from(id % 3).round(2),
  isNew: id % 13 < 6,
}));
type Row = (typeof all)[number];
const [stored, single] = [all.slice(0, 1400), all.slice(1400)];

const folder = new RunFolder();
const columns = {
  id: "int",
  size: "number?",
  name: "string?",
  day: "date",
  price: "decimal(9,2)",
  isNew: "boolean",
} as const;
const table = from(parquet({ columns }), { path: folder.at("a.parquet") });
beforeAll(() => run(from(stored), { output: folder.at("a.parquet"), slots: 1 }));
afterAll(() => folder[Symbol.dispose]());

type Grouped = ReturnType<Dataset<Row>["groupBy"]>;

const KEYS: Record<string, (rows: Dataset<Row>) => unknown> = {
  fields: (rows) => rows.groupBy("name", "day", "isNew"),
  "an object": (rows) => rows.groupBy((it) => ({ size: it.size, price: it.price })),
  "an object with nulls": (rows) =>
    rows.groupBy((it) => ({ upper: it.name?.toUpperCase() ?? null, day: it.day })),
};

const OPERATORS: Record<string, (groups: Grouped) => unknown> = {
  aggregate: (groups) => groups.aggregate((of) => ({ ids: of.list("id"), sum: of.sum("size") })),
  "a sorted aggregate": (groups) =>
    groups.sortBy("size", "id").aggregate((of) => ({ ids: of.list("id") })),
  take: (groups) => groups.sortBy({ descending: "id" }).take(2),
  flatMap: (groups) => groups.flatMap((_, rows) => [[...rows].length]),
  window: (groups) => groups.sortBy("id").window((of) => ({ before: of.lag("id") })),
};

const lines = (rows: readonly unknown[]) =>
  rows
    .map((it) =>
      JSON.stringify(it, (_, value) => (typeof value === "bigint" ? `${value}n` : value)),
    )
    .sort();

async function expectSame(given: (rows: Dataset<Row>) => unknown): Promise<void> {
  const query = given as (rows: Dataset<Row>) => Dataset<Row>;
  let batched = 0;
  onFastPath("batch", (rows) => {
    batched += rows;
  });
  const found = await query(table.concat(from(single))).toArray(OPTIONS);
  expect(batched).toBeGreaterThan(0);
  expect(lines(found)).toEqual(lines((await testDataset(query(from(all)))).output));
}

describe.each(Object.entries(KEYS))("groups by %s", (_, group) => {
  test.each(Object.entries(OPERATORS))("stay whole in %s", (_, operator) =>
    expectSame((rows) => operator(group(rows) as Grouped)),
  );
});

test("distinct drops the records that came in the other way", async () => {
  await expectSame((rows) => rows.select("name", "price", "isNew").distinct());
  await expectSame((rows) => rows.distinct("day", (it) => [it.size, it.name]));
});

test("a record that the table of an aggregate refuses leaves nothing for the next one", async () => {
  const measured = (first: object) =>
    from([
      first,
      ...Array(2).fill({ key: "a", text: "b", n: 1n }),
      { key: "c", text: null, n: null },
    ])
      .mapAsync(async (it) => ({ ...it }))
      .groupBy("key")
      .aggregate((of) => ({ text: of.max("text"), most: of.max("n"), sum: of.sum("n") }));
  for (const first of [
    { key: "a", text: "z", n: 1n },
    { key: "a", text: "z", n: Decimal.from(1) },
    { key: "x".repeat(40_000), text: "z", n: 1 },
  ]) {
    const found = await measured(first).toArray({ ...OPTIONS, maxAttempts: 1 });
    expect(lines(found)).toEqual(lines((await testDataset(measured(first))).output));
  }
});

test("a fold merges no empty state, if a key is spelt in two ways", () =>
  expectSame((rows) =>
    rows
      .filter((it) => it.id < 1400)
      .groupBy((it) => ({ key: it.size ?? (it.isNew ? null : undefined) }))
      .aggregate((of) => ({
        last: of.fold("id", { start: () => -1, add: (_, id) => id, merge: (_, later) => later }),
      })),
  ));

test("many states of a fold keep their identity and their getters, if `add` may notice", () => {
  const none = { least: 0 };
  const counter = (n: number) => ({
    n,
    get twice() {
      return 2 * this.n;
    },
  });
  return expectSame((rows) =>
    rows.groupBy("id").aggregate((of) => ({
      least: of.fold("id", {
        start: () => none,
        add: (state, id) => ({ least: state === none ? id : Math.min(state.least, id) }),
        merge: (a, b) => ({ least: Math.min(a.least, b.least) }),
      }),
      twice: of.fold("id", {
        start: () => counter(0),
        add(state, id) {
          state.n += id;
          return state;
        },
        merge: (a, b) => counter(a.n + b.n),
        finish: (state) => state.twice,
      }),
    })),
  );
});

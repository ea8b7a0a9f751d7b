/** The kernels of `countDistinct`, `quantile` and `list` run, and give what the array model does. */

import * as fc from "fast-check";
import { type Dataset, from, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 30_000;
const OPTIONS = { inline: true, slots: 1, partitions: 2, memoryBytes: 16 * 2 ** 20 };
const maybe = <T>(...values: fc.Arbitrary<T>[]) =>
  fc.option(fc.oneof(...values), { nil: undefined, freq: 9 });
const drawn = fc.record({
  price: maybe(
    fc.double({ noNaN: true, noDefaultInfinity: true }),
    fc.integer(),
    fc.constantFrom(0, -0, 2 ** 63, -(2 ** 63)),
  ),
  long: maybe(fc.bigInt({ min: 1n - 2n ** 63n, max: 2n ** 63n - 1n }), fc.bigInt(-3n, 3n)),
  at: maybe(fc.integer().map((ms) => new Date(ms))),
  name: maybe(
    fc.stringMatching(/^[a-cé]{0,9}$/),
    fc.nat(40).map((it) => `${it}`.padStart(230 + it)),
  ),
});
const some = await fc.sample(fc.noBias(drawn), { numRuns: 4999 });
// The values of the user 7 take several pieces.
const visits = Array.from({ length: ROWS }, (_, id) => ({
  ...{ id, user: id % 3 === 0 ? 7 : id % 101 === 1 ? undefined : (id % 4999) % 700 },
  ...some[id % some.length]!,
}));
type Visits = Dataset<(typeof visits)[number]>;
type Measures = Parameters<Visits["aggregate"]>[0];

const CASES: [FastPath[], Measures][] = [
  [
    ["logged numbers", "logged longs", "logged times", "merged distinct"],
    (of) => ({
      a: of.countDistinct("price"),
      b: of.countDistinct("long"),
      c: of.countDistinct("at"),
    }),
  ],
  [
    ["logged texts", "merged distinct"],
    (of) => ({
      ...{ a: of.countDistinct("name"), staged: of.max("name") },
      ...{
        b: of.countDistinct((it) => [it.name, it.id % 9000]),
        c: of.countDistinct((it) => `${it.id % 900}`),
      },
    }),
  ],
  [
    ["logged doubles", "logged items"],
    (of) => ({
      a: of.quantile("price", 0.3),
      b: of.list("name"),
      c: of.list(({ id, at }) => ({ id, at })),
    }),
  ],
  [
    ["logged numbers", "logged longs"],
    (of) => ({ changing: of.countDistinct((it) => (it.id < 15_000 ? it.id % 4 : it.long)) }),
  ],
];

const folder = new RunFolder();
const columns = {
  id: "int",
  user: "int?",
  price: "number?",
  long: "bigint?",
  at: "date?",
  name: "string?",
} as const;
const table = from(parquet({ columns }), { path: folder.at("a.parquet") }) as Visits;
beforeAll(() => run(from(visits), { output: folder.at("a.parquet"), slots: 1 }));
afterAll(() => folder[Symbol.dispose]());

async function expectSame<T>(paths: FastPath[], query: (rows: Visits) => Dataset<T>) {
  const left = new Set(paths);
  for (const path of paths) onFastPath(path, (rows) => rows > 0 && left.delete(path));
  const lines = (all: readonly unknown[]) => all.map((it) => JSON.stringify(it)).sort();
  const found = await query(table).toArray(OPTIONS);
  expect(lines(found)).toEqual(lines((await testDataset(query(from(visits)), {})).output));
  expect([...left]).toEqual([]);
}

test.each(CASES)("%j, by group and over all records", async (paths, measures) => {
  await expectSame(paths, (rows) => rows.groupBy("user").aggregate(measures));
  await expectSame(paths.slice(0, 1), (rows) => rows.aggregate(measures));
});

test("a list keeps its order if equal keys have different bytes", async () => {
  await expectSame(["logged items"], (rows) =>
    rows
      .groupBy((it) => ({ zero: ((it.id % 5) - 2) * 0 }))
      .aggregate((of) => ({ ids: of.list("id") })),
  );
});

test("a log that is full is sent", async () => {
  let sends = 0;
  onFastPath("logged texts", () => sends++);
  await expectSame([], (rows) =>
    rows
      .groupBy("user")
      .aggregate((of) => ({ a: of.countDistinct((it) => `${it.id % 20_000}`.padEnd(250)) })),
  );
  expect(sends).toBeGreaterThan(1);
});

test("many measures share a small memory", async () => {
  const many: Measures = (of) =>
    Object.fromEntries(
      Array.from({ length: 20 }, (_, at) => [
        `m${at}`,
        at % 10 ? of.countDistinct("name") : of.list("name"),
      ]),
    );
  await expectSame(["logged texts", "logged items"], (rows) =>
    rows.groupBy("user").aggregate(many),
  );
});

/**
 * Columns change their types from one run of records to the next, so that an operator switches
 * between its forms again and again. It still gives what the array model does.
 */

import process from "node:process";
import { inspect } from "node:util";
import * as fc from "fast-check";
import { type Dataset, Decimal, from, type Measure, type Measures } from "sheaf";
import { testDataset } from "sheaf/testing";
import { expect, test } from "vitest";

const OPTIONS = { slots: 1, partitions: 2, maxAttempts: 1, inline: true };

// biome-ignore lint/suspicious/noExplicitAny: the fields have any type on purpose
type Row = Record<"id" | "key" | "n" | "m" | "text", any>;
type Value = (id: number) => unknown;

const MISSING: Value[] = [() => null, () => undefined];
const NUMBERS: Value[] = [
  (id) => id % 4,
  (id) => (id % 9) / 4 - 1,
  (id) => BigInt(id % 4),
  (id) => 2n ** 70n + BigInt(id % 3),
  (id) => Decimal.from((id % 5) / 2).round(2),
  (id) => Decimal.from((id % 5) / 2).round(1),
];
const TEXTS: Value[] = [(id) => ["a", "", "é", "😀"][id % 4], (id) => "ab"[id % 2]!.repeat(300)];

/** A column has up to three kinds of values, and each run has one of these. */
const column = (kinds: Value[]) =>
  fc.tuple(...[kinds, MISSING, [...kinds, ...MISSING]].map((all) => fc.constantFrom(...all)));
const tables = fc
  .tuple(
    fc.record({ key: column(TEXTS), n: column(NUMBERS), m: column(NUMBERS), text: column(TEXTS) }),
    fc.array(fc.tuple(fc.constantFrom(1, 1, 2, 3, 40), fc.nat(80)), { minLength: 2, maxLength: 6 }),
  )
  .map(([columns, runs]) =>
    runs
      .flatMap(([length, choice]) => Array<number>(length).fill(choice))
      .map((choice, id) => {
        const cells = Object.entries(columns).map(([name, kinds], at) => [
          name,
          kinds[Math.floor(choice / 3 ** at) % 3]!(id + at),
        ]);
        return { id, ...Object.fromEntries(cells) } as Row;
      }),
  );

const MEASURES: ((of: Measures<Row>) => Measure<unknown>)[] = [
  (of) => of.count((it) => it.n),
  (of) => of.sum("n"),
  (of) => of.sum("m", { nullable: true }),
  (of) => of.quantile("m", 0.5),
  (of) => of.min("n"),
  (of) => of.max("m"),
  (of) => of.max("text"),
  (of) => of.first((it) => [it.n, it.text]),
  (of) => of.list("m"),
  (of) => of.minBy("text", "n"),
  (of) => of.maxBy("n", "text"),
  (of) => of.countDistinct("n"),
  (of) => of.fold("id", { start: () => -1, add: (_, id) => id, merge: (_, later) => later }),
];
type Describe = (of: Measures<Row>) => Record<string, Measure<unknown>>;

const QUERIES: ((rows: Dataset<Row>, measures: Describe) => unknown)[] = [
  (rows, measures) => rows.groupBy("key").aggregate(measures),
  (rows, measures) => rows.groupBy((it) => ({ key: it.n ?? null })).aggregate(measures),
  (rows, measures) =>
    rows
      .groupBy((it) => ({ key: it.key ?? null }))
      .sortBy({ descending: "m" })
      .aggregate(measures),
  (rows) =>
    rows
      .groupBy("key")
      .sortBy("n", "id")
      .window((of) => ({ sum: of.running().sum("m"), most: of.max("n"), before: of.lag("text") })),
  (rows) => rows.distinct("n", "text"),
  (rows) => rows.fullJoin(rows.take(3), "n", "m"),
];

const lines = (rows: readonly unknown[]) => rows.map((it) => inspect(it, { depth: 5 })).sort();

test("operators give the records of the model while the types of columns change", async () => {
  const measures = fc.subarray([...MEASURES.keys()], { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(
      fc.noBias(fc.tuple(tables, fc.nat(QUERIES.length - 1), measures)),
      async ([rows, query, chosen]) => {
        const describe: Describe = (of) =>
          Object.fromEntries(chosen.map((at) => [`m${at}`, MEASURES[at]!(of)]));
        const single = from(rows).mapAsync(async (it) => it);
        const dataset = QUERIES[query]!(single, describe) as Dataset<unknown>;
        const expected = lines((await testDataset(dataset)).output);
        expect(lines(await dataset.toArray(OPTIONS))).toEqual(expected);
      },
    ),
    { numRuns: Number(process.env.SHEAF_TEST_GRAPHS ?? 400) },
  );
});

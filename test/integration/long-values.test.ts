/** Optional bigints, nanoseconds and padded decimals stay columns, and keep every digit. */

import { readdirSync, readFileSync } from "node:fs";
import * as fc from "fast-check";
import { csv, type Dataset, Decimal, from, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { counted } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 20_000;
const OPTIONS = { inline: true, slots: 1, partitions: 2, memoryBytes: 16 * 2 ** 20 };
const columns = {
  id: "int",
  app: "string",
  big: "bigint?",
  small: "bigint?",
  at: "timestamp(ns,UTC)?",
  rare: "timestamp(ns,UTC)?",
} as const;
type Row = { id: number; app: string; big?: bigint; small?: bigint; at?: Date; rare?: Date };

const maybe = <T>(values: fc.Arbitrary<T>) => fc.option(values.map(String), { nil: "", freq: 9 });
/** Neighbours have the same double, or the same microsecond. */
const bigs = fc.oneof(
  fc.bigInt(-20n, 20n).map((n) => 2n ** 60n + n),
  fc.bigInt(-(2n ** 63n) + 1n, 2n ** 63n - 1n),
  fc.bigInt(-3n, 3n),
);
const times = fc
  .tuple(
    fc.constantFrom(0, 1, 17e8, 17e8 + 1, 17e8 + 86_400, Math.floor(2 ** 42 / 1000) - 1),
    fc.oneof(fc.constantFrom(0, 1, 999, 1000, 1001, 1e6, 999_999_999), fc.nat(999_999_999)),
  )
  .map(([seconds, nanos]) =>
    new Date(seconds * 1000).toISOString().replace("000Z", `${String(nanos).padStart(9, "0")}Z`),
  );
const apps = fc.stringMatching(/^[1-3]\.\d$/);
const cells = fc.tuple(apps, maybe(bigs), maybe(fc.bigInt(-9n, 9n)), maybe(times));
/** The last rows have values that these columns cannot hold. */
const ODD = `1.0,${-(2n ** 63n)},1,1969-12-31T23:59:59.999999999Z`;
const lines = (await fc.sample(fc.noBias(cells), { numRuns: ROWS }))
  .map((row, id) => (id < ROWS - 3 ? row.join() : ODD))
  .map((row, id) => `${id},${row},${id % 5 ? `2024-01-01T00:00:00.00000000${id % 7}Z` : ""}\n`);

const folder = new RunFolder({ "a.csv": `${Object.keys(columns)}\n${lines.join("")}` });
const fromCsv = () => from(csv({ columns }), { path: folder.at("a.csv") }) as Dataset<Row>;
const table = () => from(parquet({ columns }), { path: folder.at("a.parquet") }) as Dataset<Row>;

beforeAll(() => run(fromCsv(), { output: folder.at("a.parquet"), slots: 1, mapTasks: 1 }));
afterAll(() => folder[Symbol.dispose]());
/** For the model. No query changes its records. */
const records = await fromCsv().toArray(OPTIONS);

function textOf(records: readonly unknown[]): string[] {
  const spell = (_: string, it: unknown) => (typeof it === "bigint" ? `${it}n` : (it ?? `${it}`));
  return records.map((it) => JSON.stringify(it, spell)).sort();
}

/** The model of a window or an as-of join takes quadratic time. */
const few = (rows: Dataset<Row>) => rows.filter((it) => it.id % 13 === 0);

const QUERIES: Record<string, (rows: Dataset<Row>) => unknown> = {
  "a sort": (rows) =>
    few(rows)
      .sortBy({ descending: "at" }, "big", "id")
      .window((of) => ({ n: of.rowNumber() })),
  "the first by a date": (rows) => rows.sortBy({ descending: "at" }, "id").take(700),
  "the first by a bigint": (rows) => rows.sortBy({ descending: "big" }, "id").take(1500),
  "the first of each group": (rows) => rows.groupBy("app").sortBy({ descending: "at" }).take(2),
  "the least of each group": (rows) =>
    rows
      .groupBy((it) => ({ n: it.id % 2000 }))
      .sortBy("big")
      .take(1),
  keys: (rows) => rows.groupBy("big", "at").count(),
  "keys of a dictionary": (rows) => rows.select("small", "rare").distinct(),
  measures: (rows) =>
    rows
      .groupBy((it) => ({ n: it.id % 3000 }))
      .aggregate((of) => ({
        first: of.min("at"),
        last: of.max("at"),
        least: of.min("big"),
        most: of.max("big"),
        sum: of.sum("small"),
        all: of.sum("big"),
        different: of.countDistinct("big"),
        times: of.countDistinct("at"),
        latest: of.maxBy("big", "at"),
        lowest: of.minBy("at", "big"),
        list: of.list("rare"),
      })),
  "compiled functions": (rows) =>
    rows
      .filter((it) => it.big !== undefined && (it.at === undefined || it.at.getTime() > 500))
      .map((it) => ({
        day: it.at?.toISOString().slice(0, 10),
        json: it.at?.toJSON(),
        either: it.at ?? it.rare,
        copy: it.at && new Date(it.at),
        next: it.big! + 1n,
        rest: it.big! % 7n,
        none: it.small == null,
      }))
      .distinct(),
  "an opaque function": (rows) =>
    rows
      .flatMap(function* ({ at, big, rare }) {
        yield { at, big, hour: rare?.getUTCHours() };
      })
      .distinct(),
  "a join on bigints": (rows) =>
    rows.leftJoin(
      rows.filter((it) => it.id % 500 === 0),
      "big",
      "big",
    ),
  "a join on both": (rows) =>
    rows.fullJoin(
      rows.filter((it) => it.id % 50 === 0),
      (it) => [it.small, it.at],
      (it) => [it.small, it.at],
    ),
  "an as-of join": (rows) =>
    few(rows)
      .filter((it) => it.at !== undefined)
      .asOfJoin(
        rows.filter((it) => it.id % 29 === 0),
        "at",
        "at",
      )
      .map(([own, other]) => ({ id: own.id, at: other?.at })),
  "a window": (rows) =>
    few(rows)
      .groupBy("small")
      .sortBy("at", "id")
      .window((of) => ({ before: of.lag("at"), most: of.max("big") })),
};

test.each(Object.keys(QUERIES))("%s", async (name) => {
  const query = QUERIES[name] as (rows: Dataset<Row>) => Dataset<Row>;
  const taken = counted("longs");
  const found = await query(table()).toArray(OPTIONS);
  expect(taken.rows).toBeGreaterThan(ROWS / 2);
  const { output } = await testDataset(query(from(records)), {});
  expect(textOf(found)).toEqual(textOf(output));
});

test("undeclared columns have numbers where they are safe, and all digits", async () => {
  const path = folder.at("a.parquet");
  const found = await from(parquet(), { path }).toArray(OPTIONS);
  const usual = (it?: bigint) => (Number.isSafeInteger(Number(it)) ? Number(it) : it);
  expect(textOf(found)).toEqual(
    textOf(records.map((it) => ({ ...it, big: usual(it.big), small: usual(it.small) }))),
  );
});

test.each(["csv", "ndjson", "parquet"] as const)(
  "batches and records give the same %s, also in folders",
  async (format) => {
    const nest = (it: Row) => ({
      ...it,
      in: format === "csv" ? it.at : { at: it.at, 7: [it.big] },
    });
    const written = async (name: string, rows: Dataset<Row>, partitionBy: "app"[]) => {
      const output = `${folder.at(name)}/`;
      await run(rows.map(nest).write({ format, partitionBy }), { ...OPTIONS, output, mapTasks: 1 });
      const files = readdirSync(output, { recursive: true, encoding: "utf8" });
      const parts = files.filter((it) => it.includes("part-")).sort();
      return parts.map((it) => [it, readFileSync(output + it, "latin1")]);
    };
    for (const by of [[], ["app" as const]]) {
      const fast = await written(`${format}${by}`, table(), by);
      vi.stubEnv("SHEAF_KERNELS", "off");
      const plain = await written(`${format}${by}-plain`, table(), by).finally(vi.unstubAllEnvs);
      expect(fast.length).toBeGreaterThan(29 * by.length);
      expect(fast).toEqual(plain);
    }
  },
);

test.each([
  ["decimal(38,18)", 18],
  ["decimal(38,22)", 22],
  ["decimal(24,9)", 9],
] as const)(
  "the values and sums of a %s with few digits are exact as numbers",
  async (type, scale) => {
    const digits = fc
      .integer({ min: 1, max: 11 })
      .chain((n) => fc.bigInt(-(10n ** BigInt(n)), 10n ** BigInt(n)));
    const amounts = (await fc.sample(fc.noBias(digits), { numRuns: ROWS })).map(
      (it) => new Decimal(it, 2),
    );
    // The second page has a value with too many digits for the others' zeros.
    const all = amounts
      .with(-1, new Decimal(1n, scale))
      .map((amount, id) => ({ key: id % 7, amount }));
    const path = folder.at(`${scale}.parquet`);
    folder.write(
      `${scale}.csv`,
      `key,amount\n${all.map((it) => `${it.key},${it.amount}\n`).join("")}`,
    );
    const written = from(csv({ columns: { key: "int", amount: type } }), {
      path: folder.at(`${scale}.csv`),
    });
    await run(written, { output: path, slots: 1, mapTasks: 1 });
    const rows = from(parquet({ columns: { key: "int", amount: "number" } }), { path });
    const taken = counted("padded decimals");
    // After a slow run of one line, the next goes to a thread, whose rows are not counted.
    const inThisThread = { ...OPTIONS, inline: true };
    const sums = await rows
      .groupBy("key")
      .aggregate((of) => ({ sum: of.sum("amount") }))
      .sortBy("key")
      .toArray(inThisThread);
    expect(taken.rows).toBeGreaterThan(ROWS / 2);
    const totalOf = (key: number) =>
      all.reduce((sum, it) => (it.key === key ? sum.plus(it.amount) : sum), Decimal.from(0));
    expect(sums.map(({ sum }) => Number(sum))).toEqual(
      sums.map((_, key) => totalOf(key).toNumber()),
    );
    expect(await rows.map((it) => it.amount).toArray(OPTIONS)).toEqual(
      all.map((it) => it.amount.toNumber()),
    );
  },
);

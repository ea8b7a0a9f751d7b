/** NaN and other odd values among numbers keep their values, and the numbers stay a column. */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { type Dataset, from, ndjson, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 9000;
type Row = { id: number; rare: number; often: number; count: number };

const mostly = <T>(usual: fc.Arbitrary<number>, ...odd: T[]) =>
  fc.noBias(fc.oneof({ arbitrary: usual, weight: 12 }, fc.constantFrom(...odd)));
const drawn = fc.record({
  rare: mostly(
    fc.nat(1e9).map((n) => n / 7 - 1e7),
    NaN,
    NaN,
    null,
    -Infinity,
  ),
  often: mostly(
    fc.nat(20).map((n) => n / 4),
    NaN,
    null,
  ),
  count: mostly(fc.nat(9), NaN),
});
const lines = (await fc.sample(drawn, { numRuns: ROWS })).map(
  (it, id) => `{"id":${id},"rare":${it.rare},"often":${it.often},"count":${it.count}}\n`,
);

const folder = new RunFolder({ "a.ndjson": lines.join("") });
const columns = { id: "int", rare: "number?", often: "number?", count: "float" } as const;
const declared = () => from(ndjson({ columns }), { path: folder.at("a.ndjson") }) as Dataset<Row>;
const table = () => from(parquet<Row>(), { path: folder.at("a.parquet") });
const SOURCES = [table, declared, () => from(ndjson<Row>(), { path: folder.at("a.ndjson") })];

async function withoutKernels<T>(work: () => Promise<T>): Promise<T> {
  vi.stubEnv("SHEAF_KERNELS", "off");
  return await work().finally(vi.unstubAllEnvs);
}

beforeAll(() => run(declared(), { ...IN_THIS_THREAD, output: folder.at("a.parquet") }));
afterAll(() => folder[Symbol.dispose]());

test.each(["parquet", "csv", "ndjson"])("%s gets the bytes that records give", async (format) => {
  const write = async <T>(rows: Dataset<T>, name: string) => {
    const output = folder.at(`${name}.${format}`);
    await run(rows, { ...IN_THIS_THREAD, output });
    return readFileSync(output, "latin1");
  };
  for (const [at, source] of SOURCES.entries()) {
    const rows = source().map((it) => ({ ...it, ratio: it.count / it.often }));
    const taken = counted("odd numbers");
    const found = await write(rows, `fast-${at}`);
    expect(taken.rows).toBeGreaterThan(2 * ROWS);
    expect(found).toBe(await withoutKernels(() => write(rows, `plain-${at}`)));
  }
});

test("in a column of integers, NaN is a missing value, and the lines stay in batches", async () => {
  const counts = { columns: { count: "int?" } } as const;
  const expected = lines.filter((it) => !it.includes('"count":NaN')).length;
  for (const rows of [
    from(ndjson(counts), { path: folder.at("a.ndjson") }),
    from(parquet(counts), { path: folder.at("a.parquet") }),
    from(parquet({ columns: { count: "int8?" } }), { path: folder.at("a.parquet") }),
  ]) {
    const taken = counted("aggregated rows");
    const present = rows.aggregate((of) => ({ n: of.count((it) => it.count !== undefined) }));
    expect(await present.toArray(IN_THIS_THREAD)).toEqual([{ n: expected }]);
    expect(taken.rows).toBeGreaterThan(0.99 * ROWS);
  }
});

const labelled = (rows: Dataset<Row>) =>
  rows.map((it) => ({ id: it.id, size: it.id % 31 === 0 ? "N/A" : it.often }));
const QUERIES: Record<string, (rows: Dataset<Row>) => unknown> = {
  "a sort": (rows) => rows.sortBy({ descending: "often" }, "rare", "id"),
  "the first rows": (rows) => rows.sortBy({ descending: "rare" }, "id").take(500),
  "the first rows of each group": (rows) =>
    rows.groupBy("count").sortBy({ descending: "rare" }, "id").take(2).sortBy("id"),
  keys: (rows) => rows.groupBy("often", "count").count().sortBy("often", "count"),
  "measures of small groups": (rows) =>
    rows
      .groupBy((it) => ({ n: it.id % 3000 }))
      .aggregate((of) => ({
        ...{
          sum: of.sum("rare"),
          mean: of.average("often"),
          spread: of.standardDeviation("count"),
        },
        ...{ least: of.min("often"), most: of.max("rare") },
      }))
      .sortBy("n"),
  "a join": (rows) =>
    rows
      .join(
        rows.filter((it) => it.id < 900),
        (it) => it.id % 1000,
        "id",
      )
      .sortBy(([it]) => it.id),
  "strings among numbers": (rows) =>
    labelled(rows)
      .groupBy((it) => ({ n: it.id % 500 }))
      .aggregate((of) => ({ least: of.min("size"), most: of.max("size") }))
      .sortBy("most", "n"),
};

test.each(Object.keys(QUERIES))("%s", async (name) => {
  const query = QUERIES[name] as (rows: Dataset<Row>) => Dataset<Row>;
  for (const source of SOURCES) {
    const taken = counted(name.startsWith("measures") ? "aggregated odd numbers" : "odd numbers");
    const found = await query(source()).toArray(IN_THIS_THREAD);
    expect(taken.rows).toBeGreaterThan(400);
    expect(found).toEqual(await withoutKernels(() => query(source()).toArray(IN_THIS_THREAD)));
  }
});

test("testDataset gives the standard deviation of a run, also of values near 2 ** 53", async () => {
  const query = from([0, 2, 2].map((it) => ({ n: 2 ** 53 + it }))).aggregate((of) => ({
    spread: of.standardDeviation("n"),
  }));
  expect(await query.toArray(IN_THIS_THREAD)).toEqual([{ spread: Math.sqrt(4 / 3) }]);
  expect((await testDataset(query)).output).toEqual([{ spread: Math.sqrt(4 / 3) }]);
});

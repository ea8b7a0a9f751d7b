/** A top-k of a log, in which each batch beats the one before, gives what the array model does. */

import * as fc from "fast-check";
import { type Dataset, from, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, expect, test } from "vitest";
import { IN_THIS_THREAD, onFastPath } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const [FILES, FILE_ROWS] = [16, 3000];
const delays = await fc.sample(fc.noBias(fc.option(fc.nat(400), { nil: undefined, freq: 50 })), {
  numRuns: 997,
});
const log = Array.from({ length: FILES * FILE_ROWS }, (_, id) => ({
  id,
  file: 10 + Math.floor(id / FILE_ROWS),
  delay: delays[id % delays.length],
}));
const columns = { id: "int", file: "int", delay: "int?" } as const;
const folder = new RunFolder({});
const table = from(parquet({ columns }), { path: folder.at("log") });
const OPTIONS = { ...IN_THIS_THREAD, mapTasks: 1 };

let held = 0;
onFastPath("held rows", (rows) => {
  held += rows;
});

beforeAll(async () => {
  const files = from(log).write({ format: "parquet", partitionBy: ["file"] });
  await run(files, { ...OPTIONS, output: folder.at("log") });
});
afterAll(() => folder[Symbol.dispose]());

type Log = Dataset<(typeof log)[number]>;

const QUERIES: Record<string, (rows: Log) => unknown> = {
  "times with ties and gaps": (rows) =>
    rows
      .map((it) => ({ ...it, at: it.delay ? new Date((it.id + it.delay) >> 3) : undefined }))
      .sortBy({ descending: "at" }),
  "a first key with many ties": (rows) =>
    rows.sortBy({ descending: (it) => it.id >> 13 }, { descending: (it) => it.id >> 4 }),
  "strings in large rows": (rows) =>
    rows
      .map((it) => ({ line: `${it.id + 1e6}`, text: "x".repeat(3 * (it.delay ?? 0)) }))
      .sortBy({ descending: "line" }),
  "a trend that ends, in rows of which some are no part of a batch": (rows) =>
    rows
      .map((it) => (it.id % 7001 ? { id: it.id } : { id: it.id, odd: new Map([[1, 2]]).size }))
      .sortBy((it) => Math.abs((it.id >> 2) - 9000)),
};

test.each(Object.entries(QUERIES))("%s", async (_, given) => {
  const sorted = given as (rows: Log) => Log;
  for (const count of [
    ...(await fc.sample(fc.integer({ min: 1, max: 2000 }), { numRuns: 2 })),
    9999,
  ]) {
    held = 0;
    const found = await sorted(table).take(count).toArray(OPTIONS);
    const { output } = await testDataset(sorted(from(log)).take(count), {});
    expect(JSON.stringify(found) === JSON.stringify(output), `the first ${count}`).toBe(true);
    expect(held).toBeGreaterThan(0);
  }
});

test("rows in a random order become records, so that the worst rules out later ones", async () => {
  held = 0;
  await table
    .sortBy((it) => (it.id * 7919) % 10_007)
    .take(500)
    .toArray(OPTIONS);
  expect(held).toBe(0);
});

test("a held row that cannot be encoded fails the query, as it does in any order", async () => {
  const latest = table
    .map((it) => ({ id: it.id, value: it.id === 47_990 ? Symbol() : it.id }))
    .sortBy({ descending: "id" })
    .take(100);
  await expect(latest.toArray({ ...OPTIONS, maxAttempts: 1 })).rejects.toThrow(/symbol/i);
});

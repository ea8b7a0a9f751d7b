/** `9999-12-31 23:59:59.999999`, which marks "no end", stays in a column and keeps its digits. */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { csv, type Dataset, from, ndjson, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { counted, IN_THIS_THREAD } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 6000;
const columns = { id: "int", at: "date?" } as const;
type Row = { id: number; at?: Date };

const USUAL = [
  "9999-12-31T23:59:59.999999Z",
  "9999-12-31T23:59:59.999Z",
  "9999-12-31T00:00:00.000Z",
  "2999-12-31T23:59:59.999999Z",
  "2109-05-15T07:35:11.103999Z",
  "2109-05-15T07:35:11.104999Z",
  "2024-02-29T23:59:59.999999Z",
  "2024-02-29T23:59:59.999250Z",
  "1900-01-01T00:00:00.000Z",
  "",
];
/** No column holds these. */
const ODD = ["9999-12-31T23:59:59.999250Z", "9999-12-31T23:59:59.999998Z"];
const times = [...(await fc.sample(fc.constantFrom(...USUAL), { numRuns: ROWS })), ...ODD];
const textOf = (all: string[]) => `id,at\n${all.map((at, id) => `${id},${at}\n`).join("")}`;

const folder = new RunFolder({ "all.csv": textOf(times), "a.csv": textOf(times.slice(0, ROWS)) });
const fromCsv = (name: string) => from(csv({ columns }), { path: folder.at(name) }) as Dataset<Row>;
const table = (name: string) => from(parquet<Row>(), { path: folder.at(name) });
const write = <T>(rows: Dataset<T>, name: string) =>
  run(rows, { ...IN_THIS_THREAD, output: folder.at(name) });

beforeAll(() => write(fromCsv("a.csv"), "a.parquet"));
afterAll(() => folder[Symbol.dispose]());

test("they pass through each format as columns", async () => {
  const taken = counted("copied times");
  await write(table("a.parquet").sortBy("id"), "b.parquet");
  await write(table("b.parquet"), "c.ndjson");
  await write(from(ndjson({ columns }), { path: folder.at("c.ndjson") }), "d.parquet");
  await write(table("d.parquet"), "e.csv");
  expect(taken.rows).toBeGreaterThan(1.9 * ROWS);
  expect(readFileSync(folder.at("e.csv"), "utf8")).toBe(textOf(times.slice(0, ROWS)));
});

test("a time zone moves them and keeps their microseconds", async () => {
  folder.write("local.csv", textOf(new Array(ROWS).fill("9999-12-31 23:59:59.999999")));
  const format = csv({ columns, timeZone: "Asia/Tokyo" });
  await write(from(format, { path: folder.at("local.csv") }), "moved.csv");
  const moved = new Array(ROWS).fill("9999-12-31T14:59:59.999999Z");
  expect(readFileSync(folder.at("moved.csv"), "utf8")).toBe(textOf(moved));
});

const few = (rows: Dataset<Row>) => rows.filter((it) => it.id % 40 < 2);
const QUERIES: Record<string, (rows: Dataset<Row>) => unknown> = {
  "a sort": (rows) => rows.sortBy({ descending: "at" }, "id"),
  keys: (rows) => rows.groupBy("at").count().sortBy("at"),
  measures: (rows) =>
    rows
      .groupBy((it) => ({ n: it.id % 2000 }))
      .aggregate((of) => ({ a: of.min("at"), z: of.max("at"), all: of.countDistinct("at") }))
      .sortBy("n"),
  functions: (rows) =>
    rows.map(({ at }) => ({
      ms: at?.getTime(),
      year: at?.getUTCFullYear(),
      day: at?.toISOString().slice(0, 10),
      json: at?.toJSON(),
      isOpen: at !== undefined && at >= new Date("9999-12-31T23:59:59.999Z"),
    })),
  "a join": (rows) => rows.join(rows.select("at").distinct(), "at", "at").sortBy(([it]) => it.id),
  "a window": (rows) =>
    few(rows)
      .sortBy("at")
      .window((of) => ({ near: of.preceding({ seconds: 0.0005 }).count(), rank: of.rank() })),
};

test.each(Object.keys(QUERIES))("%s", async (name) => {
  const query = QUERIES[name] as (rows: Dataset<Row>) => Dataset<Row>;
  for (const rows of [table("a.parquet"), fromCsv("all.csv")]) {
    const found = await query(rows).toArray(IN_THIS_THREAD);
    vi.stubEnv("SHEAF_KERNELS", "off");
    const all = await rows.toArray(IN_THIS_THREAD).finally(vi.unstubAllEnvs);
    const { output } = await testDataset(query(from(all)), {});
    expect(found.map((it) => JSON.stringify(it))).toEqual(output.map((it) => JSON.stringify(it)));
  }
});

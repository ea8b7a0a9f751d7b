/** Bytes, wide decimals and integers of any size stay as Parquet has them, and lose nothing. */

import { readFileSync } from "node:fs";
import * as fc from "fast-check";
import { csv, Decimal, from, parquet, run } from "sheaf";
import { testDataset } from "sheaf/testing";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import type { FastPath } from "../../src/base/fast-paths.ts";
import { counted } from "../support/fast-paths.ts";
import { RunFolder } from "./support/run-folder.ts";

const ROWS = 12_000;
const OPTIONS = { inline: true, slots: 1, partitions: 2, memoryBytes: 16 * 2 ** 20 };
const columns = {
  id: "int",
  key: "int",
  blob: "bytes?",
  tag: "bytes?",
  wide: "decimal(38,18)?",
  few: "decimal(25,4)?",
  huge: "decimal(60,0)?",
  hash: "int64?",
} as const;

const maybe = <T>(values: fc.Arbitrary<T>) => fc.option(values.map(String), { nil: "", freq: 9 });
const base64 = (bytes: Uint8Array) => Buffer.from([0xff, ...bytes]).toString("base64");
const digits = (count: number) =>
  fc
    .integer({ min: 1, max: count })
    .chain((n) => fc.bigInt(-9n * 10n ** BigInt(n - 1), 9n * 10n ** BigInt(n - 1)));
const cells = fc.tuple(
  fc.nat(40),
  maybe(fc.uint8Array({ maxLength: 300, size: "medium" }).map(base64)),
  maybe(fc.constantFrom([], [1], [2, 3]).map((it) => base64(Uint8Array.from(it)))),
  maybe(digits(34).map((it) => new Decimal(it, 18))),
  maybe(fc.constantFrom("123456789012345678901.2345", "-98765432109876543.0001", "1.5")),
  maybe(digits(56)),
  maybe(fc.oneof(digits(18), fc.constantFrom(-1n, 0n, 1n).chain(nearSafe))),
);

function nearSafe(step: bigint) {
  return fc.constantFrom(2n ** 53n + step, -(2n ** 53n) + step);
}

const lines = (await fc.sample(fc.noBias(cells), { numRuns: ROWS })).map(
  (row, id) => `${id},${row}\n`,
);
const folder = new RunFolder({ "a.csv": `${Object.keys(columns)}\n${lines.join("")}` });
const path = folder.at("a.parquet");
const fromCsv = () => from(csv({ columns }), { path: folder.at("a.csv") });
const TABLES = {
  declared: () => from(parquet({ columns }), { path }),
  undeclared: () => from(parquet(), { path }) as unknown as ReturnType<typeof fromCsv>,
};
type Rows = ReturnType<typeof fromCsv>;

beforeAll(() => run(fromCsv(), { output: path, slots: 1, mapTasks: 1 }));
afterAll(() => folder[Symbol.dispose]());

/** A number, a bigint, a string of digits and a Decimal are alike if their values are. */
function textOf(records: readonly unknown[]): string[] {
  const spell = (it: unknown): unknown => {
    if (it instanceof Uint8Array) return Buffer.from(it).toString("hex");
    if (it == null) return null;
    if (typeof it !== "object" || it instanceof Decimal)
      return Decimal.from(it as never).toFixed(18);
    return Object.values(it).map(spell);
  };
  return records.map((it) => JSON.stringify(spell(it))).sort();
}

const QUERIES: Record<string, [(rows: Rows) => unknown, ...FastPath[]]> = {
  "a filter": [(rows) => rows.filter((it) => it.key > 3), "copied bytes"],
  "a sort": [(rows) => rows.sortBy("key", "id"), "decoded bytes", "copied bytes"],
  "a top": [(rows) => rows.sortBy({ descending: "hash" }, "id").take(50)],
  "a join": [
    (rows) =>
      rows
        .join(
          rows.filter((it) => it.id % 400 === 0),
          "hash",
          "hash",
        )
        .map(([own, other]) => ({ ...own, other: other.blob })),
  ],
  groups: [
    (rows) =>
      rows.groupBy("few").aggregate((of) => ({
        hashes: of.countDistinct("hash"),
        most: of.max("hash"),
        least: of.min("wide"),
        huge: of.max("huge"),
      })),
  ],
  "a function that changes its bytes": [
    (rows) => rows.map(({ id, tag }) => ({ id, tag: tag?.fill(id), first: tag?.[0] })),
  ],
};

const models = new Map<unknown, string[]>();

/** The model reads the CSV, so its result serves both tables. */
async function modelOf(query: (rows: Rows) => Rows): Promise<string[]> {
  if (!models.has(query)) {
    const { output } = await testDataset(query(from(await fromCsv().toArray(OPTIONS))), {});
    models.set(query, textOf(output));
  }
  return models.get(query)!;
}

describe.each(["declared", "undeclared"] as const)("of %s columns", (name) => {
  test.each(Object.keys(QUERIES))("%s gives the values and the file of records", async (key) => {
    const [query, ...paths] = QUERIES[key] as [(rows: Rows) => Rows, ...FastPath[]];
    const taken = ["stored bytes" as const, ...paths].map(counted);
    const written = async (output: string) => {
      await run(query(TABLES[name]()), { ...OPTIONS, output, overwrite: true });
      return readFileSync(output);
    };
    const fast = await written(folder.at("fast.parquet"));
    for (const { path, rows } of taken) expect(rows, path).toBeGreaterThan(ROWS / 2);
    vi.stubEnv("SHEAF_KERNELS", "off");
    expect(fast).toEqual(await written(folder.at("plain.parquet")).finally(vi.unstubAllEnvs));
    const found = await from(parquet(), { path: folder.at("fast.parquet") }).toArray(OPTIONS);
    expect(textOf(found)).toEqual(await modelOf(query));
  });

  test("sums have every digit", async () => {
    const sums = (rows: Rows) =>
      rows.groupBy("key").aggregate((of) => ({
        wide: of.sum("wide"),
        few: of.sum("few"),
        huge: of.sum("huge"),
      }));
    const taken = counted("split addends");
    const total = (rows: Rows) => rows.aggregate((of) => ({ wide: of.sum("wide") }));
    for (const query of [sums, total]) {
      const output = folder.at("sums.parquet");
      await run(query(TABLES[name]()), { ...OPTIONS, output, overwrite: true });
      const exact = await testDataset(query(from(await fromCsv().toArray(OPTIONS))), {});
      const found = await from(parquet(), { path: output }).toArray(OPTIONS);
      expect(textOf(found)).toEqual(textOf(exact.output));
    }
    if (name === "undeclared") expect(taken.rows).toBeGreaterThan(ROWS / 2);
  });
});

test("undeclared integers are numbers exactly where that is safe", async () => {
  const taken = counted("mixed longs");
  const found = await TABLES.undeclared().select("hash").toArray(OPTIONS);
  const usual = (it?: bigint) => (Number.isSafeInteger(Number(it)) ? Number(it) : it);
  const all = await fromCsv().toArray(OPTIONS);
  expect(found.map(({ hash }) => hash)).toEqual(all.map(({ hash }) => usual(hash)));
  expect(taken.rows).toBe(ROWS);
});

test("a decimal with more digits than its declared type is refused", async () => {
  const narrow = from(parquet({ columns: { wide: "decimal(30,18)?" } }), { path });
  await expect(narrow.toArray(OPTIONS)).rejects.toThrow('does not fit "decimal(30,18)"');
});

test("a small integer is one key among large ones and among small ones", async () => {
  const small = fromCsv().map(({ id, key }) => ({ key, hash: BigInt(id % 50) }));
  const mixed = small.map((it) => ({ ...it, hash: it.hash % 2n ? it.hash : 2n ** 60n + it.hash }));
  const paths = [folder.at("small.parquet"), folder.at("mixed.parquet")];
  await run(small, { ...OPTIONS, output: paths[0]! });
  await run(mixed, { ...OPTIONS, output: paths[1]! });
  const taken = counted("mixed longs");
  const both = from(parquet<{ key: number; hash: number | bigint }>(), { path: paths });
  const distinct = both.aggregate((of) => ({ hashes: of.countDistinct("hash") }));
  expect(await distinct.toArray(OPTIONS)).toEqual([{ hashes: 75 }]);
  expect(await both.groupBy("hash").count().toArray(OPTIONS)).toHaveLength(75);
  expect(await both.distinct("hash").toArray(OPTIONS)).toHaveLength(75);
  const odd = both.semiJoin(from(parquet(), { path: paths[1]! }), "hash", "hash" as never);
  expect(await odd.toArray(OPTIONS)).toHaveLength(1.5 * ROWS);
  expect(taken.rows).toBeGreaterThan(ROWS);
});

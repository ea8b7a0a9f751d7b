/** Tests lists, maps and structures: in the forms of old writers, and across pages and splits. */

import * as fc from "fast-check";
import type { SchemaElement } from "hyparquet";
import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, onTestFinished, test, vi } from "vitest";
import { onFastPath } from "../../../../test/support/fast-paths.ts";
import {
  dataPage,
  int32s,
  parquetOfPages,
  valuesOfV,
} from "../../../../test/support/parquet-file.ts";
import { tableOf, typesOf } from "../../../../test/support/typed-tables.ts";
import { structOf } from "../../../types/data-type.ts";
import { parquet } from "../parquet.ts";

type Times = NonNullable<SchemaElement["repetition_type"]>;

function group(
  name: string,
  times: Times,
  children: number,
  type?: SchemaElement["converted_type"],
) {
  return {
    name,
    repetition_type: times,
    num_children: children,
    ...(type && { converted_type: type }),
  };
}

const leaf = (name: string, times: Times) =>
  ({ name, type: "INT32", repetition_type: times }) as const;

const LIST = group("v", "REQUIRED", 1, "LIST");
const MAP = group("v", "REQUIRED", 1, "MAP");
const A = leaf("a", "REQUIRED");

test.each<[string, SchemaElement[], unknown]>([
  ["two levels", [LIST, leaf("array", "REPEATED")], [1, 2]],
  ["three levels", [LIST, group("bag", "REPEATED", 1), A], [1, 2]],
  ["structures named array", [LIST, group("array", "REPEATED", 1), A], [{ a: 1 }, { a: 2 }]],
  ["structures named v_tuple", [LIST, group("v_tuple", "REPEATED", 1), A], [{ a: 1 }, { a: 2 }]],
  [
    "structures of two fields",
    [LIST, group("e", "REPEATED", 2), A, leaf("b", "REQUIRED")],
    [
      { a: 1, b: 1 },
      { a: 2, b: 2 },
    ],
  ],
  ["a map without values", [MAP, group("key_value", "REPEATED", 1), A], [1, 2]],
  [
    "a map with other names",
    [
      group("v", "REQUIRED", 1, "MAP_KEY_VALUE"),
      group("map", "REPEATED", 2),
      A,
      leaf("b", "REQUIRED"),
    ],
    { 1: 1, 2: 2 },
  ],
  [
    "a map whose keys are structures",
    [MAP, group("m", "REPEATED", 2), group("k", "REQUIRED", 1), A, leaf("b", "REQUIRED")],
    new Map([
      [{ a: 1 }, 1],
      [{ a: 2 }, 2],
    ]),
  ],
])("NestedColumn reads %s", async (_name, fields, value) => {
  const pages = [
    dataPage(
      2,
      [
        [0, 1],
        [1, 1],
      ],
      int32s(1, 2),
    ),
  ];
  const chunks = fields.filter(({ type }) => type !== undefined).map(() => pages);
  expect(await valuesOfV(parquet(), parquetOfPages(fields, 1, chunks))).toEqual([value]);
});

test("NestedColumn reads rows that continue in later pages, wherever the file is split", async () => {
  const lists = fc.array(fc.array(fc.nat(99), { maxLength: 7 }), { minLength: 1, maxLength: 12 });
  const counts = [fc.integer({ min: 1, max: 5 }), fc.integer({ min: 1, max: 30 })] as const;
  await fc.assert(
    fc.property(lists, ...counts, async (rows, pageEntries, splits) => {
      const entries = rows.flatMap((row) =>
        row.length === 0 ? [[0, 0]] : row.map((value, index) => [Math.sign(index), 1, value]),
      );
      const pages: Buffer[] = [];
      while (entries.length > 0) {
        const own = entries.splice(0, pageEntries);
        const levels = [own.map((entry) => entry[0]!), own.map((entry) => entry[1]!)];
        pages.push(dataPage(own.length, levels, int32s(...own.flatMap((entry) => entry.slice(2)))));
      }
      const bytes = parquetOfPages([leaf("v", "REPEATED")], rows.length, [pages]);
      expect(await valuesOfV(parquet(), bytes, splits)).toEqual(rows);
    }),
    { numRuns: 40, seed: 2 },
  );
});

test("NestedColumn reads nulls and empty lists at every depth", async () => {
  const list = (name: string) => [group(name, "OPTIONAL", 1, "LIST"), group("list", "REPEATED", 1)];
  const schema = [
    { name: "root", num_children: 1 },
    ...[...list("v"), group("element", "OPTIONAL", 2), leaf("n", "OPTIONAL")],
    ...[...list("more"), leaf("element", "OPTIONAL")],
  ];
  const items = [
    undefined,
    { n: null, more: undefined },
    { n: 1, more: [] },
    { n: 2, more: [3, null] },
  ];
  const data = Array.from({ length: 3000 }, (_, row) =>
    row % 7 ? items.slice(row % 5) : undefined,
  );
  const file = parquetWriteBuffer({ columnData: [{ name: "v", data }], schema, pageSize: 300 });
  expect(await valuesOfV(parquet(), new Uint8Array(file), 5)).toEqual(data);
});

test("NestedBatches reads structs whose fields have nulls, and pages that end in different rows", async () => {
  const schema: SchemaElement[] = [
    { name: "root", num_children: 1 },
    ...[group("v", "OPTIONAL", 1, "LIST"), group("list", "REPEATED", 1)],
    ...[group("element", "OPTIONAL", 3), leaf("n", "OPTIONAL")],
    { name: "s", type: "BYTE_ARRAY", converted_type: "UTF8", repetition_type: "REQUIRED" },
    { name: "is", type: "BOOLEAN", repetition_type: "OPTIONAL" },
  ];
  const item = fc.record(
    { n: fc.option(fc.nat(3)), s: fc.string(), is: fc.option(fc.boolean()) },
    { noNullPrototype: true },
  );
  const maybe = <T>(values: fc.Arbitrary<T>) => fc.option(values, { nil: undefined, freq: 20 });
  const lists = fc.array(maybe(fc.array(maybe(item))), { minLength: 1, size: "medium" });
  let taken = 0;
  onFastPath("lazy lists", (rows) => {
    taken += rows;
  });
  await fc.assert(
    fc.property(lists, fc.integer({ min: 1, max: 4 }), async (data, splits) => {
      const file = parquetWriteBuffer({ columnData: [{ name: "v", data }], schema, pageSize: 200 });
      expect(await valuesOfV(parquet(), new Uint8Array(file), splits)).toEqual(data);
    }),
    { numRuns: 40 },
  );
  expect(taken).toBeGreaterThan(500);
});

test("NestedBatches reads random types of any depth as the plain path does", async () => {
  const tables = typesOf(4).chain(([type, values]) =>
    fc.tuple(fc.constant(type), fc.array(values, { minLength: 9, maxLength: 30 })),
  );
  let taken = 0;
  onFastPath("lazy lists", (rows) => {
    taken += rows;
  });
  onTestFinished(() => void vi.unstubAllEnvs());
  await fc.assert(
    fc.property(tables, async ([item, values]) => {
      const type = structOf([
        { name: "one", type: item },
        { name: "all", type: { kind: "list", item } },
      ]);
      const rows = values.map((one, at) => ({
        v: at % 7 ? { one, all: values.slice(at, at + (at % 3)) } : null,
      }));
      const file = await tableOf({ v: type }, rows);
      vi.stubEnv("SHEAF_KERNELS", "off");
      const expected = await valuesOfV(parquet(), file);
      vi.unstubAllEnvs();
      expect(await valuesOfV(parquet(), file, 2)).toStrictEqual(expected);
    }),
    { numRuns: 80 },
  );
  expect(taken).toBeGreaterThan(500);
});

test("NestedBatches refuses fields that disagree on where their struct is missing", async () => {
  const fields = [group("v", "OPTIONAL", 2), A, leaf("b", "REPEATED")];
  const a = dataPage(3, [[1, 0, 1]], int32s(1, 2));
  const b = dataPage(
    3,
    [
      [0, 0, 0],
      [0, 2, 2],
    ],
    int32s(1, 2),
  );
  await expect(valuesOfV(parquet(), parquetOfPages(fields, 3, [[a], [b]]))).rejects.toThrow(
    "levels",
  );
});

test("NestedColumn refuses a column that begins within a row", async () => {
  const bytes = parquetOfPages([leaf("v", "REPEATED")], 1, [[dataPage(1, [[1], [1]], int32s(1))]]);
  await expect(valuesOfV(parquet(), bytes)).rejects.toThrow("damaged");
});

test("NestedColumn reads a missing array of fixed size as DuckDB writes it", async () => {
  const fields = [group("v", "OPTIONAL", 1, "LIST"), group("list", "REPEATED", 1), A];
  const [repetitions, definitions] = [
    [0, 1, 0, 1],
    [0, 0, 2, 2],
  ];
  const pages = [dataPage(4, [repetitions, definitions], int32s(1, 2))];
  expect(await valuesOfV(parquet(), parquetOfPages(fields, 2, [pages]))).toEqual([
    undefined,
    [1, 2],
  ]);
});

test.each([
  [1, 0],
  [0, 1],
  [1, 1],
])("an empty list with a second entry is refused: levels %i, %i", async (...levels) => {
  const fields = [group("v", "OPTIONAL", 1, "LIST"), group("list", "REPEATED", 1), A];
  const repetitions = [0, 1, 0, 0, 0];
  const pages = [dataPage(5, [repetitions, [...levels, 0, 2, 2]], int32s(3, 4))];
  await expect(valuesOfV(parquet(), parquetOfPages(fields, 4, [pages]))).rejects.toThrow("levels");
});

/** Tests `parquet()` on files with several row groups, pages and kinds of columns. */

import * as fc from "fast-check";
import type { SchemaElement } from "hyparquet";
import { type ColumnSource, parquetWriteBuffer } from "hyparquet-writer";
import { describe, expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { tableOf } from "../../../test/support/typed-tables.ts";
import type { InputFormat, Position, Split } from "../../api/input.ts";
import { openReader } from "../../engine/task/read/open-reader.ts";
import { parquet } from "./parquet.ts";

/** The rows of a split, each with its number in the file; or the error. */
async function rowsOf(format: InputFormat<Position, unknown>, split: Split): Promise<unknown[]> {
  const reader = format.open(split);
  const rows: unknown[] = [];
  while (await reader.fill()) while (reader.next()) rows.push([reader.key.offset, reader.value]);
  reader.close();
  return rows;
}

function fileOf(columnData: ColumnSource[], rowGroupSize = 1000): Uint8Array {
  return new Uint8Array(parquetWriteBuffer({ columnData, rowGroupSize, pageSize: 256 }));
}

const COLUMNS: ColumnSource[] = [
  { name: "city", data: ["Oslo", "Rome", undefined], type: "STRING", nullable: true },
  { name: "visits", data: [1n, 2n ** 60n, 3n], type: "INT64" },
  { name: "share", data: [0.5, 1, 2.25], type: "DOUBLE" },
  { name: "tags", data: [["a", "b"], [], ["c"]], type: "JSON" },
];

describe("parquet()", () => {
  test("reads a file whose content the plan does not have", async () => {
    using folder = new InputFolder({ "a.parquet": fileOf(COLUMNS) });
    const split = folder.split("a.parquet");
    const rows = async (): Promise<number> => {
      const reader = openReader(parquet({ columns: { visits: "bigint" } }), split);
      let count = 0;
      while (await reader.fill()) while (reader.next()) count++;
      reader.close();
      return count;
    };
    expect([await rows(), await rows()]).toEqual([3, 3]);
  });

  test("returns each row once, wherever the file is split", async () => {
    const cuts = fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { maxLength: 5 });
    const sizes = fc.record({
      rows: fc.integer({ min: 0, max: 700 }),
      group: fc.integer({ min: 20, max: 300 }),
    });
    await fc.assert(
      fc.property(sizes, cuts, async ({ rows, group }, shares) => {
        const ids = Array.from({ length: rows }, (_, id) => id);
        const columns: ColumnSource[] = [
          { name: "id", data: ids, type: "INT32" },
          { name: "text", data: ids.map((id) => `text ${id % 7}`), type: "STRING" },
        ];
        using folder = new InputFolder({ "a.parquet": fileOf(columns, group) });
        const format = parquet({ columns: { text: "string", id: "int" } });
        const { file } = folder.split("a.parquet").segments[0]!;
        const edges = [
          0,
          ...shares.sort((a, b) => a - b).map((share) => Math.floor(share * file.sizeBytes)),
          file.sizeBytes,
        ];
        const found: unknown[] = [];
        for (const [index, end] of edges.slice(1).entries()) {
          const start = edges[index]!;
          const split = { index, segments: [{ file, start, end }], sizeBytes: end - start };
          found.push(...(await rowsOf(format, split)));
        }
        expect(found).toEqual(ids.map((id) => [id, { text: `text ${id % 7}`, id }]));
      }),
      { numRuns: 30, seed: 3 },
    );
  });

  test("reads columns with the types that the job names", async () => {
    using folder = new InputFolder({ "a.parquet": fileOf(COLUMNS) });
    const columns = { visits: "bigint", share: "string", city: "string?", tags: "json" } as const;
    expect(await rowsOf(parquet({ columns }), folder.split("a.parquet"))).toEqual([
      [0, { visits: 1n, share: "0.5", city: "Oslo", tags: ["a", "b"] }],
      [1, { visits: 2n ** 60n, share: "1", city: "Rome", tags: [] }],
      [2, { visits: 3n, share: "2.25", city: undefined, tags: ["c"] }],
    ]);
  });

  test("finds columns by other names, and reports during planning what a file contains", async () => {
    using folder = new InputFolder({ "a.parquet": fileOf(COLUMNS) });
    const format = parquet({
      columns: { Share: "number", n: { column: "VISITS", type: "bigint" } },
    });
    const split = folder.split("a.parquet");
    expect((await rowsOf(format, split))[0]).toEqual([0, { Share: 0.5, n: 1n }]);
    const { file } = split.segments[0]!;
    expect(await format.inspect?.(file, new Uint8Array())).toBe(
      "a.parquet: 3 rows, visits (integers), share (numbers)",
    );
  });

  test("describes declared decimals as such, and counts the columns that it leaves out", async () => {
    const types = { price: "decimal(12,2)", customer_name: "string", ship_mode: "int" } as const;
    const columns = { ...types, a: "int", b: "int" } as const;
    using folder = new InputFolder({ "a.parquet": await tableOf(columns, [{}]) });
    const format = parquet({ columns });
    expect(await format.inspect?.(folder.split("a.parquet").segments[0]!.file, Buffer.of())).toBe(
      "a.parquet: 1 row, price (decimals), customer_name (strings), and 3 more columns",
    );
  });

  test("keeps all digits if the job names no types", async () => {
    const columns: ColumnSource[] = [
      { name: "id", data: [1n, 2n ** 60n] },
      { name: "exact", data: [5n, 2n ** 61n + 1n] },
    ];
    const schema: SchemaElement[] = [
      { name: "root", num_children: 2 },
      { name: "id", type: "INT64", repetition_type: "REQUIRED" },
      {
        name: "exact",
        type: "INT64",
        repetition_type: "REQUIRED",
        converted_type: "DECIMAL",
        scale: 2,
        precision: 19,
      },
    ];
    const bytes = new Uint8Array(parquetWriteBuffer({ columnData: columns, schema }));
    using folder = new InputFolder({ "a.parquet": bytes });
    expect(await rowsOf(parquet(), folder.split("a.parquet"))).toEqual([
      [0, { id: 1, exact: 0.05 }],
      [1, { id: 2n ** 60n, exact: "23058430092136939.53" }],
    ]);
  });

  test("refuses a decimal that would be rounded, also to a whole number", async () => {
    const read = async (unscaled: bigint, scale: number, kind?: "number" | "int") => {
      const decimal = { converted_type: "DECIMAL", scale, precision: 38, type_length: 16 } as const;
      const schema: SchemaElement[] = [
        { name: "root", num_children: 1 },
        { name: "n", type: "FIXED_LEN_BYTE_ARRAY", repetition_type: "REQUIRED", ...decimal },
      ];
      const columnData = [{ name: "n", data: [unscaled] }];
      const bytes = new Uint8Array(parquetWriteBuffer({ columnData, schema }));
      using folder = new InputFolder({ "a.parquet": bytes });
      const format = kind === undefined ? parquet() : parquet({ columns: { n: kind } });
      const [row] = await rowsOf(format, folder.split("a.parquet"));
      return (row as [number, { n: unknown }])[1].n;
    };
    const large = 10n ** 20n;
    await expect(read(large + 1n, 20, "number")).rejects.toThrow("has more digits");
    await expect(read(large, 0, "int")).rejects.toThrow(/has more digits.* as "bigint"/);
    expect(await read(large + 1n, 20)).toBe("1.00000000000000000001");
    expect(await read(large, 0)).toBe(large);
    expect(await read(large, 20, "number")).toBe(1);
    expect(await read(large, 0, "number")).toBe(1e20);
    expect(await read((2n ** 53n - 1n) * 100n, 2, "number")).toBe(2 ** 53 - 1);
    expect(await read(1n - 2n ** 53n, 0, "int")).toBe(1 - 2 ** 53);
  });

  test("refuses a row with a number that would lose digits, or without a value", async () => {
    using folder = new InputFolder({ "a.parquet": fileOf(COLUMNS) });
    const reader = parquet({ columns: { visits: "int", city: "string" } }).open(
      folder.split("a.parquet"),
    );
    await reader.fill();
    expect(reader.next()).toBe(true);
    expect(() => reader.next()).toThrow(
      /row 1 .*"visits" has more digits than a JavaScript number/,
    );
    expect(() => reader.next()).toThrow(/row 2 .*"city" has no value.* "string\?"/);
    expect(reader.next()).toBe(false);
    reader.close();
  });

  test("explains what is wrong with a column or a file", async () => {
    const whole = fileOf(COLUMNS);
    using folder = new InputFolder({
      "a.parquet": whole,
      "a.csv": "a,b\n",
      cut: whole.subarray(0, -9),
    });
    const read = (columns: Parameters<typeof parquet>[0], name = "a.parquet") =>
      rowsOf(parquet(columns as object), folder.split(name));
    await expect(read({ columns: { citty: "string" } } as never)).rejects.toThrow(
      /has no column "citty"\. Did you mean "city"\? It has city, visits, share, tags/,
    );
    await expect(read({ columns: { city: "int" } } as never)).rejects.toThrow(
      /"city" of .* as "int", because it holds strings\. Read it as "string" or "bytes"/,
    );
    await expect(read({}, "a.csv")).rejects.toThrow("it is not a Parquet file");
    await expect(read({}, "cut")).rejects.toThrow("It may be truncated or damaged");
    expect(() => parquet({ columns: { city: "text" } } as never)).toThrow('Types are "string"');
  });
});

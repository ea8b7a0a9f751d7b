/** Reads files that pyarrow and polars have written: see `test/support/arrow/write.py`. */

import { readFileSync } from "node:fs";
import * as flechette from "@uwdata/flechette";
import { expect, test } from "vitest";
import { readFormat } from "../../../test/support/read-format.ts";
import { FineDate } from "../../base/fine-date.ts";
import { Decimal } from "../../types/decimal.ts";
import { arrow } from "./arrow.ts";

const stored = (name: string) =>
  readFileSync(new URL(`../../../test/support/arrow/${name}`, import.meta.url));
const streamOf = (columns: Record<string, unknown[]>) =>
  flechette.tableToIPC(flechette.tableFromArrays(columns), { format: "stream" })!;

const RECORDS = [
  {
    ...{ id: 1, view: "longer than twelve bytes ".repeat(9), price: 12.3 },
    ...{ day: new Date("2024-01-02"), at: new FineDate(1_700_000_000_123, 456_000) },
    ...{ second: new Date(1000), tags: ["x", null], point: { x: 1.5 }, counts: { a: 1 } },
  },
  { id: 2n ** 62n, price: -0.01, at: new FineDate(-1, 999_000), counts: {} },
  {
    view: "é",
    day: new Date("1900-01-01"),
    second: new Date(-5000),
    tags: ["y"],
    point: { x: null },
  },
];

test.each(["lz4.arrow", "zstd.arrows"])("arrow() reads %s, wherever it is split", async (name) => {
  const bytes = stored(name);
  for (let cut = 1; cut < bytes.length; cut += 1300) {
    const { records, offsets } = await readFormat(arrow(), bytes, [cut]);
    expect([records, offsets]).toEqual([RECORDS, [0, 1, 2]]);
  }
});

test("arrow() converts to declared types, and refuses a row that does not fit", async () => {
  const format = arrow({ columns: { id: "int", price: "decimal(9,2)?", absent: "string?" } });
  expect((await readFormat(format, stored("lz4.arrow"))).records).toEqual([
    { id: 1, price: Decimal.from("12.30") },
    expect.stringContaining("more digits than a JavaScript number"),
    expect.stringContaining('its "id" has no value'),
  ]);
});

test("arrow() reads the categories of polars, and dictionaries that a stream replaces", async () => {
  const { records } = await readFormat(arrow(), stored("polars.arrow"));
  expect(records).toEqual([{ kind: "b" }, {}, { kind: "a" }]);
  const [first, second] = [streamOf({ kind: ["a"] }), streamOf({ kind: ["b"] })];
  const schemaBytes = 8 + Buffer.from(second).readInt32LE(4);
  const both = Buffer.concat([first.subarray(0, -8), second.subarray(schemaBytes)]);
  expect((await readFormat(arrow(), both)).records).toEqual([{ kind: "a" }, { kind: "b" }]);
});

test.each([
  ["does not end with a footer", stored("lz4.arrow").subarray(0, -20)],
  ["ends within a message", stored("zstd.arrows").subarray(0, -20)],
  ["more data follows its end", Buffer.concat([streamOf({ a: [1] }), streamOf({ a: [2] })])],
  ["Feather version 1", Buffer.from("FEA1\0\0\0\0")],
  ["not an Arrow file", Buffer.from("a,b\n1,2\n")],
])("arrow() refuses a file with the words %s", async (words, content) => {
  await expect(readFormat(arrow(), content)).rejects.toThrow(words);
});

/** Tests a folder of Parquet files as one table: its files may differ, and may be packed. */

import { gzipSync } from "node:zlib";
import { type ColumnSource, parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { InputFolder } from "../../../test/support/input-folder.ts";
import { parquetRows } from "../../../test/support/parquet-file.ts";
import { type ParquetColumns, parquet } from "./parquet.ts";

const fileOf = (...columnData: ColumnSource[]) =>
  new Uint8Array(parquetWriteBuffer({ columnData }));
const N: ColumnSource = { name: "n", data: [1], type: "INT32" };

async function rowsOf(files: Record<string, Uint8Array>, columns?: ParquetColumns, input = ".") {
  using folder = new InputFolder(files);
  const format = columns === undefined ? parquet() : parquet({ columns });
  const rows: unknown[] = [];
  for (const file of await folder.find(input)) {
    await format.inspect!(file, new Uint8Array());
    rows.push(...(await parquetRows(format, file)));
  }
  return rows;
}

test("parquet() reads the columns in the names of folders, unless the file has them", async () => {
  const files = {
    "year=2025/city=a%2Fb/n=9/a.parquet": fileOf(N),
    "year=2026/city=__HIVE_DEFAULT_PARTITION__/a.parquet": fileOf(N),
  };
  expect(await rowsOf(files)).toEqual([
    { n: 1, year: "2025", city: "a/b" },
    { n: 1, year: "2026", city: undefined },
  ]);
  expect(await rowsOf(files, { year: "int" })).toEqual([{ year: 2025 }, { year: 2026 }]);
  expect(await rowsOf(files, { year: "int", n: "int" }, "year=2025")).toEqual([
    { year: 2025, n: 1 },
  ]);
});

test("parquet() reads a column that some files lack, or store with another type", async () => {
  const files = {
    "1.parquet": fileOf(N),
    "2.parquet": fileOf({ ...N, type: "DOUBLE" }, { name: "note", data: [null], type: "DOUBLE" }),
    "3.parquet": fileOf(N, { name: "note", data: [true], type: "BOOLEAN" }),
    "4.parquet": fileOf({ name: "other", data: [], type: "STRING" }),
  };
  expect(await rowsOf(files, { n: "int", note: "boolean?" })).toEqual([
    { n: 1, note: undefined },
    { n: 1, note: undefined },
    { n: 1, note: true },
  ]);
  await expect(rowsOf(files, { note: "boolean" })).rejects.toThrow('read it as "boolean?"');
});

test("parquet() does not take a misspelt column for a missing one", async () => {
  const files = { "a.parquet": fileOf({ ...N, name: "price1" }) };
  await expect(rowsOf(files, { price2: "int?" })).rejects.toThrow('If not, name "price1"');
  expect(await rowsOf(files, { price1: "int", price2: "int?" })).toEqual([{ price1: 1 }]);
});

test("parquet() says to unpack a packed file, whatever its name says", async () => {
  const zip = Buffer.from("PK\x03\x04".padEnd(40, "\0"));
  await expect(rowsOf({ "a.zip": zip })).rejects.toThrow("Unpack the archive first");
  await expect(rowsOf({ "a.parquet": gzipSync(fileOf(N)) })).rejects.toThrow("Decompress it first");
  expect(await rowsOf({ "a.parquet.gz": fileOf(N) })).toEqual([{ n: 1 }]);
});

/** Tests unusual and damaged pages, and how many bytes the splits of a row group read. */

import { crc32 } from "node:zlib";
import { parquetWriteBuffer } from "hyparquet-writer";
import { expect, test } from "vitest";
import { InputFolder } from "../../../../test/support/input-folder.ts";
import {
  dataPage,
  int32s,
  page,
  parquetOfPages,
  parquetRows,
  valuesOfV,
} from "../../../../test/support/parquet-file.ts";
import type { Split } from "../../../api/input.ts";
import type { Reading } from "../../../files/read/byte-source.ts";
import { READING } from "../../../files/read/open-source.ts";
import { parquet } from "../parquet.ts";
import { ParquetReader } from "../parquet-reader.ts";
import { ALL_COLUMNS } from "../selection.ts";

const REQUIRED = { name: "v", type: "INT32", repetition_type: "REQUIRED" } as const;
const OPTIONAL = { ...REQUIRED, repetition_type: "OPTIONAL" } as const;

test("ChunkPages checks the checksum of a page", async () => {
  const fileOf = (value: number) =>
    parquetOfPages([REQUIRED], 1, [
      [dataPage(1, [], int32s(value), { field_4: crc32(int32s(50)) | 0 })],
    ]);
  expect(await valuesOfV(parquet(), fileOf(50))).toEqual([50]);
  await expect(valuesOfV(parquet(), fileOf(65_586))).rejects.toThrow(/checksum .* is wrong/);
});

test("ChunkPages reads a compressed page of nulls that has no bytes to decompress", async () => {
  const v2 = { field_1: 2, field_2: 2, field_3: 2, field_4: 0, field_5: 2, field_6: 0 };
  const nulls = page({ field_1: 3, field_8: v2 }, Uint8Array.of(4, 0));
  const bytes = parquetOfPages([OPTIONAL], 2, [[nulls]], "SNAPPY");
  expect(await valuesOfV(parquet(), bytes)).toEqual([undefined, undefined]);
});

test("ChunkPages reads levels that are packed without runs", async () => {
  const v1 = { field_1: 3, field_2: 0, field_3: 4, field_4: 4 };
  const packed = page({ field_1: 0, field_5: v1 }, Buffer.concat([Buffer.of(0xa0), int32s(1, 2)]));
  expect(await valuesOfV(parquet(), parquetOfPages([OPTIONAL], 3, [[packed]]))).toEqual([
    1,
    undefined,
    2,
  ]);
});

test("ChunkPages reads differences from an unsigned number that is stored in 33 bits", async () => {
  const v1 = { field_1: 1, field_2: 5, field_3: 3, field_4: 3 };
  const deltas = Buffer.of(0x80, 1, 4, 1, 0x80, 0x80, 0x80, 0x80, 0x10);
  const field = { ...REQUIRED, converted_type: "UINT_32" } as const;
  const bytes = parquetOfPages([field], 1, [[page({ field_1: 0, field_5: v1 }, deltas)]]);
  expect(await valuesOfV(parquet(), bytes)).toEqual([2 ** 31]);
});

test("ChunkPages takes no values from beyond a page, and calls no unknown codec damage", async () => {
  const pages = [dataPage(2, [], int32s(1)), dataPage(1, [], int32s(3))];
  await expect(valuesOfV(parquet(), parquetOfPages([REQUIRED], 3, [pages]))).rejects.toThrow(
    "a page ends before its rows",
  );
  await expect(valuesOfV(parquet(), parquetOfPages([REQUIRED], 3, [pages], "LZO"))).rejects.toThrow(
    "is compressed with LZO. Write it again",
  );
});

test("ChunkPages takes no rows from a page whose type says that it has none", async () => {
  const bytes = parquetOfPages([REQUIRED], 1, [[dataPage(1, [], int32s(1), { field_1: 1 })]]);
  await expect(valuesOfV(parquet(), bytes)).rejects.toThrow("a column ends before its rows");
});

test.each([
  ["a flat column", 16_000],
  ["a list", 16_000],
  ["one large page", 2 ** 30],
])("the splits of a row group read %s about once, page by page", async (name, pageSize) => {
  const texts = Array.from({ length: 5000 }, (_, row) => String(row).padEnd(1000));
  const isList = name === "a list";
  const text = {
    name: "v",
    type: "BYTE_ARRAY",
    converted_type: "UTF8",
    repetition_type: "REQUIRED",
  } as const;
  const list = [
    { name: "v", converted_type: "LIST", repetition_type: "REQUIRED", num_children: 1 },
    { name: "list", repetition_type: "REPEATED", num_children: 1 },
    { ...text, name: "element" },
  ] as const;
  const schema = [{ name: "root", num_children: 1 }, ...(isList ? list : [text])];
  const columnData = [{ name: "v", data: isList ? texts.map((each) => [each]) : texts }];
  const options = {
    columnData,
    schema,
    pageSize,
    rowGroupSize: 5000,
    codec: "UNCOMPRESSED",
  } as const;
  using folder = new InputFolder({ "a.parquet": new Uint8Array(parquetWriteBuffer(options)) });
  const file = folder.file("a.parquet");
  const reads: number[] = [];
  const reading: Reading = {
    ...READING,
    open(opened, start, end) {
      reads.push(end - start);
      return READING.open(opened, start, end);
    },
  };
  const format = {
    ...parquet(),
    open: (split: Split) => new ParquetReader(split, ALL_COLUMNS, reading),
  };
  const rows = await parquetRows(format, file, 20);
  expect(rows).toEqual(columnData[0]!.data.map((v) => ({ v })));
  expect(reads.reduce((sum, bytes) => sum + bytes)).toBeLessThan(2.2 * file.sizeBytes);
  expect(Math.max(...reads)).toBeLessThan(Math.max(pageSize, file.sizeBytes / 10));
});

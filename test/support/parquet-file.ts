/**
 * Builds Parquet files page by page, for the forms that no writer in npm makes, and reads the rows
 * of Parquet files. Pages are of version 1 and not compressed, unless a test says otherwise.
 */

import type { CompressionCodec, SchemaElement } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import { serializeTCompactProtocol } from "hyparquet-writer/src/thrift.js";
import type { InputFile, InputFormat, Position } from "../../src/api/input.ts";
import { InputFolder } from "./input-folder.ts";

/** A page: its header with the numbers of parquet.thrift, except for the sizes, and its bytes. */
export function page(header: object, bytes: Uint8Array): Buffer {
  const writer = new ByteWriter();
  const fields = Object.entries({ field_2: bytes.length, field_3: bytes.length, ...header });
  serializeTCompactProtocol(writer, Object.fromEntries(fields.sort()));
  return Buffer.concat([writer.getBytes(), bytes]);
}

/** A page of PLAIN values. `levels` has the repetition and definition levels that the leaf has. */
export function dataPage(
  entries: number,
  levels: number[][],
  values: Uint8Array,
  more = {},
): Buffer {
  const runs = levels.flatMap((each) => [2 * each.length, 0, 0, 0, ...each.flatMap((n) => [2, n])]);
  const header = { field_1: 0, field_5: { field_1: entries, field_2: 0, field_3: 3, field_4: 3 } };
  return page({ ...header, ...more }, Buffer.concat([Uint8Array.from(runs), values]));
}

export function int32s(...numbers: number[]): Buffer {
  return Buffer.from(Int32Array.from(numbers).buffer);
}

/** A file with one row group. `chunks` has the pages of each leaf of `fields`. */
export function parquetOfPages(
  fields: SchemaElement[],
  rows: number,
  chunks: Buffer[][],
  codec: CompressionCodec = "UNCOMPRESSED",
): Uint8Array {
  const writer = new ByteWriter();
  const nested = fields.reduce((sum, { num_children = 0 }) => sum + num_children, 0);
  const schema = [{ name: "root", num_children: fields.length - nested }, ...fields];
  const file = new ParquetWriter({ writer, schema });
  const leaves = fields.filter(({ type }) => type !== undefined);
  const columns = chunks.map((pages, index) => {
    const [bytes, start] = [Buffer.concat(pages), BigInt(writer.offset)];
    writer.appendBytes(bytes);
    const size = BigInt(bytes.length);
    const sizes = { total_compressed_size: size, total_uncompressed_size: size };
    const about = { type: leaves[index]!.type!, codec, encodings: [], path_in_schema: [] };
    const meta_data = { ...about, ...sizes, num_values: 100n, data_page_offset: start };
    return { file_offset: start, meta_data };
  });
  file.row_groups = [{ columns, num_rows: BigInt(rows), total_byte_size: 0n }];
  file.num_rows = BigInt(rows);
  void file.finish();
  return writer.getBytes();
}

type Format = InputFormat<Position, unknown>;

/** The rows of a file, read in this many splits. */
export async function parquetRows(format: Format, file: InputFile, splits = 1): Promise<unknown[]> {
  const rows: unknown[] = [];
  for (let index = 0; index < splits; index++) {
    const start = Math.floor((file.sizeBytes * index) / splits);
    const end = Math.floor((file.sizeBytes * (index + 1)) / splits);
    const reader = format.open({ index, segments: [{ file, start, end }], sizeBytes: end - start });
    try {
      while (await reader.fill()) while (reader.next()) rows.push(reader.value);
    } finally {
      reader.close();
    }
  }
  return rows;
}

/** The values of the column `v` of a file with these bytes. */
export async function valuesOfV(format: Format, bytes: Uint8Array, splits = 1): Promise<unknown[]> {
  using folder = new InputFolder({ "a.parquet": bytes });
  const rows = await parquetRows(format, folder.file("a.parquet"), splits);
  return rows.map((row) => (row as { v: unknown }).v);
}

/**
 * Joins Parquet files with the same columns into one. Their row groups are copied as they are. Only
 * the metadata at the end is written anew, because it says where each row group begins.
 */

import { type FileMetaData, parquetMetadata, type RowGroup } from "hyparquet";
import { ByteWriter, ParquetWriter } from "hyparquet-writer";
import type { PartFile } from "../../../api/output.ts";

/** `PAR1`, which is at the beginning and at the end of each file. */
const MAGIC_BYTES = 4;
/** The length of the metadata and `PAR1`. */
const TAIL_BYTES = 8;
/**
 * The least and the greatest value of a column must keep their bytes, because readers skip row
 * groups by them. By default hyparquet decodes them as UTF-8, also if they are no text, and
 * it cuts times to milliseconds.
 */
const KEEP_BYTES = {
  stringFromBytes: (bytes: Uint8Array) => bytes,
  timestampFromMicroseconds: (micros: bigint) => micros,
};

export async function* joinParquet(parts: readonly PartFile[]): AsyncGenerator<Uint8Array> {
  const writer = new ByteWriter();
  const groups: RowGroup[] = [];
  let schema: FileMetaData["schema"] = [];
  let rows = 0n;
  let offset = MAGIC_BYTES;
  yield Buffer.from("PAR1");
  for (const part of parts) {
    const { metadata, end } = await metadataOf(part);
    schema = metadata.schema;
    rows += metadata.num_rows;
    const shift = BigInt(offset - MAGIC_BYTES);
    groups.push(...metadata.row_groups.map((group) => moved(group, shift)));
    yield* part.read(MAGIC_BYTES, end);
    offset += end - MAGIC_BYTES;
  }
  const joined = new ParquetWriter({ writer, schema, createdBy: "sheaf" });
  joined.row_groups = groups;
  joined.num_rows = rows;
  void joined.finish();
  // The writer has begun with PAR1, which is written already.
  yield writer.getBytes().subarray(MAGIC_BYTES);
}

/** The metadata of a part, and where its row groups end. */
async function metadataOf(part: PartFile): Promise<{ metadata: FileMetaData; end: number }> {
  const tail = await bytesOf(part, part.bytes - TAIL_BYTES);
  const end = part.bytes - TAIL_BYTES - tail.readUInt32LE(0);
  return { metadata: parquetMetadata(await bytesOf(part, end), { parsers: KEEP_BYTES }), end };
}

/** The bytes of a part from `start` to its end. */
async function bytesOf(part: PartFile, start: number): Promise<Buffer<ArrayBuffer>> {
  const pieces: Buffer[] = [];
  for await (const piece of part.read(start, part.bytes)) pieces.push(Buffer.from(piece));
  return Buffer.concat(pieces);
}

/** The same row group, `shift` bytes further into the file. */
function moved(group: RowGroup, shift: bigint): RowGroup {
  const columns = group.columns.map((column) => {
    const data = column.meta_data!;
    const { dictionary_page_offset: dictionary } = data;
    return {
      ...column,
      file_offset: column.file_offset + shift,
      meta_data: {
        ...data,
        data_page_offset: data.data_page_offset + shift,
        ...(dictionary !== undefined && { dictionary_page_offset: dictionary + shift }),
      },
    };
  });
  return { ...group, columns };
}

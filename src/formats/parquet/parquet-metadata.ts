/**
 * Parses the footer of a Parquet file. Each thread does so once. The library parses the schema, and
 * this file takes the few facts that a reader needs from the row groups, which may be megabytes.
 * The ids of the fields are those of `parquet.thrift`.
 */

import { type CompressionCodec, parquetMetadata } from "hyparquet";
import { CompressionCodecs } from "hyparquet/src/constants.js";
import { FileRooms } from "./pages/rooms.ts";
import { type Fields, KERNEL_FIELDS, ThriftCursor } from "./pages/thrift-cursor.ts";
import { columnsOf, type StoredColumn } from "./parquet-schema.ts";

/** What the files of a table mostly have in common. Consecutive files share one object then. */
export interface FileSchema {
  readonly columns: readonly StoredColumn[];
  /** The program that wrote the file. */
  readonly writer: string;
  /** The key-value metadata. */
  readonly notes: ReadonlyMap<string, string | undefined>;
}

export interface Metadata {
  readonly schema: FileSchema;
  readonly groups: readonly StoredGroup[];
  /** The end of the file, for `statisticsAt`. */
  readonly tail: Buffer;
}

export interface StoredGroup {
  rows: number;
  readonly chunks: StoredChunk[];
}

/** A leaf column in a row group. */
export interface StoredChunk {
  isElsewhere: boolean;
  isEncrypted: boolean;
  /** Undefined if these facts are encrypted. */
  data: ChunkData | undefined;
  /** The offset and the length of its offset index, and then those of its column index. */
  pageIndex: number[] | undefined;
}

interface ChunkData {
  readonly codec: CompressionCodec | undefined;
  /** Its bytes in the file. */
  readonly start: number;
  readonly end: number;
  readonly entries: number;
  /** Where its statistics are in `Metadata.tail`; 0 if it has none. Few are ever needed. */
  readonly statisticsOffset: number;
}

/** Of a chunk or a page. The bounds are plainly encoded values. */
export interface Statistics {
  readonly nulls?: number | undefined;
  readonly min?: Buffer | undefined;
  readonly max?: Buffer | undefined;
  /** Old writers found the bounds by signed comparison, whatever the type. */
  readonly isLegacy?: boolean;
}

/** The key under which a footer has its Arrow schema. */
export const ARROW_SCHEMA = "ARROW:schema";
/** The length of the footer, and `PAR1`. */
export const TAIL_BYTES = 8;
/** A smaller footer is read before the kernel would be ready. */
const SMALL_FOOTER_BYTES = 8 * 1024;
const EMPTY_LIST = Buffer.of(0x0c);

let last: { readonly key: Buffer; readonly schema: FileSchema } | undefined;

/** `tail` is the end of a file. */
export function metadataOf(tail: Buffer): Metadata {
  const end = tail.length - TAIL_BYTES;
  const start = end - tail.readUInt32LE(end);
  if (start < 0) throw new Error("its footer is longer than the file");
  const footer = tail.subarray(0, end);
  const thrift = new ThriftCursor(footer, start);
  let id = thrift.field(0);
  let schemaEnd = start;
  for (; id !== 4; id = thrift.field(id)) {
    if (id === 0) throw new Error("its footer has no row groups");
    thrift.skip();
    if (id !== 3) schemaEnd = thrift.at;
  }
  const before = tail.subarray(start, thrift.at);
  const groups: StoredGroup[] = [];
  const rooms = end - start > SMALL_FOOTER_BYTES ? FileRooms.borrow(tail) : undefined;
  try {
    const [count, room] = [thrift.list(), rooms?.at(0).header.float64s(KERNEL_FIELDS)];
    const inner = new ThriftCursor(rooms?.at(0).stored.copyOf(footer) ?? footer, thrift.at, room);
    for (let left = count; left > 0; left--) groups.push(groupOf(inner));
    thrift.at = inner.at;
  } finally {
    rooms?.giveBack();
  }
  const key = Buffer.concat([tail.subarray(start, schemaEnd), tail.subarray(thrift.at, end)]);
  if (last?.key.equals(key)) return { schema: last.schema, groups, tail };
  const rest = Buffer.concat([before, EMPTY_LIST, tail.subarray(thrift.at)]);
  rest.writeUInt32LE(rest.length - TAIL_BYTES, rest.length - TAIL_BYTES);
  // Columns that only GeoParquet's notes mark as geometries are returned as they are stored.
  const parsed = parquetMetadata(rest, { geoparquet: false });
  const notes = new Map(parsed.key_value_metadata?.map((it) => [it.key, it.value]));
  last = { key, schema: { columns: columnsOf(parsed), writer: parsed.created_by ?? "", notes } };
  return { schema: last.schema, groups, tail };
}

function groupOf(thrift: ThriftCursor): StoredGroup {
  const group: StoredGroup = { rows: -1, chunks: [] };
  for (let id = thrift.field(0); id !== 0; id = thrift.field(id)) {
    if (id === 1)
      for (let left = thrift.list(); left > 0; left--) group.chunks.push(chunkOf(thrift));
    else if (id === 3) group.rows = thrift.int();
    else thrift.skip();
  }
  return group;
}

function chunkOf(thrift: ThriftCursor): StoredChunk {
  const fields = thrift.numbers();
  const end = thrift.at;
  const chunk: StoredChunk = {
    isElsewhere: fields[1]! > 0,
    isEncrypted: fields[8]! > 0,
    data: undefined,
    pageIndex:
      fields[4]! > 0 ? [fields[4]!, fields[5] || 0, fields[6] || 0, fields[7] || 0] : undefined,
  };
  if (fields[3]! > 0) {
    thrift.at = fields[3]!;
    chunk.data = dataOf(thrift.numbers());
    thrift.at = end;
  }
  return chunk;
}

function dataOf(fields: Fields): ChunkData {
  const entries = fields[5]!;
  const sizeBytes = fields[7]!;
  // If there is no dictionary, some writers give it the offset 0.
  const start = fields[11] || fields[9]!;
  if (Number.isNaN(start + sizeBytes + entries))
    throw new Error("its footer lacks a column's place");
  return {
    codec: CompressionCodecs[fields[4]!],
    start,
    end: start + sizeBytes,
    entries,
    statisticsOffset: fields[12] || 0,
  };
}

export function statisticsAt(tail: Buffer, offset: number): Statistics {
  if (offset === 0) return {};
  const thrift = new ThriftCursor(tail, offset);
  const bounds: (Buffer | undefined)[] = [];
  let nulls: number | undefined;
  for (let id = thrift.field(0); id !== 0; id = thrift.field(id)) {
    if (id === 3) nulls = thrift.int();
    else if (id < 7 && id !== 4) bounds[id] = thrift.binary();
    else thrift.skip();
  }
  const isLegacy = bounds[5] === undefined;
  return { nulls, min: bounds[isLegacy ? 2 : 6], max: bounds[isLegacy ? 1 : 5], isLegacy };
}

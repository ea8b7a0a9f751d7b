/**
 * The framing of Arrow IPC: https://arrow.apache.org/docs/format/Columnar.html
 *
 *     stream:  schema | dictionary and record batches | end mark
 *     file:    ARROW1 | stream | footer, with the schema and each batch's offset | size | ARROW1
 *     message: ff ff ff ff | size of the metadata | metadata, a flatbuffer | body
 */

import * as arrow from "@uwdata/flechette";
import { decodeBlocks } from "@uwdata/flechette/src/decode/block.js";
import { decodeSchema } from "@uwdata/flechette/src/decode/schema.js";
import { Builder } from "@uwdata/flechette/src/encode/builder.js";
import { writeFooter } from "@uwdata/flechette/src/encode/footer.js";
import { MemorySink } from "@uwdata/flechette/src/encode/sink.js";
import { readInt16, readInt64, readObject, readOffset } from "@uwdata/flechette/src/util/read.js";

export const MAGIC = Buffer.from("ARROW1\0\0");
export const END_MARK = Buffer.from("ffffffff00000000", "hex");
/** The size of the footer, and the magic without its padding. */
export const TAIL_BYTES = 10;

export interface Block {
  readonly offset: number;
  /** With the 8 bytes before the flatbuffer. */
  readonly metadataLength: number;
  readonly bodyLength: number;
}

export interface Footer {
  readonly schema: arrow.Schema;
  readonly dictionaries: readonly Block[];
  readonly batches: readonly Block[];
}

/** Reads the bytes [start, end) of a file. */
export type ReadRange = (start: number, end: number) => Promise<Buffer>;

export async function readFooter(read: ReadRange, sizeBytes: number): Promise<Footer> {
  const tail = await read(Math.max(0, sizeBytes - TAIL_BYTES), sizeBytes);
  const start = sizeBytes - TAIL_BYTES - tail.readUInt32LE();
  if (!tail.subarray(4).equals(MAGIC.subarray(0, 6)) || start < MAGIC.length)
    throw new Error("it does not end with a footer");
  const get = readObject(await read(start, sizeBytes), 0);
  const version = get(4, readInt16, 0) as arrow.Version_;
  return {
    schema: get(6, (bytes: Uint8Array, at: number) => decodeSchema(bytes, at, version)),
    dictionaries: get(8, decodeBlocks, []),
    batches: get(10, decodeBlocks, []),
  };
}

/** What ends a file after its last batch. */
export function encodeFooter(schema: arrow.Schema, batches: readonly Block[]): Uint8Array {
  const sink = new MemorySink();
  // It writes the end mark too.
  writeFooter(new Builder(sink), schema, [], [...batches], null);
  return sink.finish();
}

export function encodeSchema(schema: arrow.Schema): Uint8Array {
  const stream = arrow.tableToIPC(new arrow.Table(schema, []), { format: "stream" })!;
  return stream.subarray(0, -END_MARK.length);
}

/** The size of a message's body, from its flatbuffer. */
export function bodyLengthOf(metadata: Uint8Array): number {
  return readObject(metadata, 0)(10, readInt64, 0);
}

/** The rows of a record batch, from its flatbuffer. */
export function rowsOf(metadata: Uint8Array): number {
  return readObject(metadata, readObject(metadata, 0)(8, readOffset, 0))(4, readInt64, 0);
}

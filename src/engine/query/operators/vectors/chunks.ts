/**
 * A column chunk is up to a batch of records in one value of a run or a shuffle:
 *
 *     [TAG.chunk][u32 rows][u32 length of the layout][layout, as JSON][each vector, depth first]
 */

import { type Batch, rowRange } from "../../../../api/batch.ts";
import { ByteReader, type ByteWriter } from "../../../../base/bytes/bytes.ts";
import { asBatch } from "../batches/columns.ts";
import { TAG } from "../encoding/record-format.ts";
import { Vector } from "./vector.ts";

const HEADER_BYTES = 9;

/** Appends a chunk with the values [first, end) of a vector. */
export function writeChunk(
  to: ByteWriter,
  vector: Vector,
  first = 0,
  end: number = vector.length,
  layout: string = JSON.stringify(vector.layout),
): void {
  const start = to.position;
  to.reserve(HEADER_BYTES);
  to.position += HEADER_BYTES;
  to.writeText(layout);
  to.bytes[start] = TAG.chunk;
  to.bytes.writeUInt32LE(end - first, start + 1);
  to.bytes.writeUInt32LE(to.position - start - HEADER_BYTES, start + 5);
  vector.encode(first, end, to);
}

/** The number of rows in the value that begins here; undefined if it is a single record. */
export function rowsOfChunk(bytes: Buffer, start: number): number | undefined {
  return bytes[start] === TAG.chunk ? bytes.readUInt32LE(start + 1) : undefined;
}

export class ChunkReader {
  #layout = "";
  #vector = new Vector();

  /** The vector is valid until the next call, and for as long as the bytes are. */
  read(bytes: Buffer, start: number): Vector {
    const end = start + HEADER_BYTES + bytes.readUInt32LE(start + 5);
    const layout = bytes.toString("utf8", start + HEADER_BYTES, end);
    if (layout !== this.#layout) this.#vector = Vector.of(JSON.parse(layout));
    this.#layout = layout;
    this.#vector.decode(new ByteReader(bytes, end), rowsOfChunk(bytes, start)!);
    return this.#vector;
  }
}

export function batchOf(chunk: Vector): Batch {
  return asBatch(chunk.slice(0, chunk.length), rowRange(0, chunk.length));
}

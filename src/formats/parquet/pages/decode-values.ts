/**
 * Decodes the values of a page as they are stored, whatever they mean:
 * https://parquet.apache.org/docs/file-format/data-pages/encodings/
 * No object is made for a value until it is asked for, because a page may hold millions.
 */

import type { Encoding, SchemaElement } from "hyparquet";
import { deltaBinaryUnpack } from "hyparquet/src/delta.js";
import { readVarInt, readZigZagBigInt } from "hyparquet/src/thrift.js";
import { ByteCopier } from "../../../base/bytes/copy-bytes.ts";
import type { Room } from "../../../kernels/page-memory.ts";
import { kernelOf } from "../../../kernels/page-memory.ts";
import { decodeRuns, endsEarly } from "./decode-runs.ts";

/** Numbers, bigints or Buffers. A boolean is 0 or 1. */
export interface StoredValues {
  readonly length: number;
  at(index: number): unknown;
}

type Layout = Pick<SchemaElement, "type" | "type_length">;

/** Values of one width, as the encoding PLAIN stores them. */
export class FixedValues implements StoredValues {
  readonly length: number;
  readonly bytes: Buffer;
  readonly view: DataView;
  readonly #type: Layout["type"];
  readonly width: number;

  constructor({ buffer, byteOffset, byteLength }: ArrayBufferView, count: number, layout: Layout) {
    this.length = count;
    this.bytes = Buffer.from(buffer, byteOffset, byteLength);
    this.view = new DataView(buffer, byteOffset, byteLength);
    this.#type = layout.type;
    this.width = widthOf(layout);
    if (count * this.width > byteLength) throw endsEarly();
  }

  at(index: number): unknown {
    const at = index * this.width;
    switch (this.#type) {
      case "INT32":
        return this.view.getInt32(at, true);
      case "INT64":
        return this.view.getBigInt64(at, true);
      case "FLOAT":
        return this.view.getFloat32(at, true);
      case "DOUBLE":
        return this.view.getFloat64(at, true);
      default:
        return this.bytes.subarray(at, at + this.width);
    }
  }
}

/** Byte arrays that follow each other, each after `gap` bytes. */
export class ByteArrays implements StoredValues {
  readonly length: number;
  readonly bytes: Buffer;
  /** Where the gap of each begins, and where the last one ends. */
  readonly bounds: Int32Array;
  readonly gap: number;

  constructor(bytes: Buffer, bounds: Int32Array, gap: number) {
    this.length = bounds.length - 1;
    this.bytes = bytes;
    this.bounds = bounds;
    this.gap = gap;
  }

  at(index: number): Buffer {
    return this.bytes.subarray(this.bounds[index]! + this.gap, this.bounds[index + 1]);
  }
}

const WIDTHS: Readonly<Record<string, number>> = {
  INT32: 4,
  INT64: 8,
  INT96: 12,
  FLOAT: 4,
  DOUBLE: 8,
};
/** The length that stands before each byte array, and before runs of booleans. */
const LENGTH_BYTES = 4;

/** `room` takes what is decoded, so that kernels can work on it. */
export function decodeValues(
  bytes: Buffer,
  count: number,
  encoding: Encoding,
  layout: Layout,
  room?: Room,
): StoredValues {
  if (count === 0) return plain(bytes, 0, layout);
  const reader = { view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), offset: 0 };
  const deltas = <T extends Int32Array | BigInt64Array>(numbers: T): T => {
    deltaBinaryUnpack(reader, count, numbers);
    return numbers;
  };
  const inRoom = <T extends ArrayBufferView>(values: T) => room?.copyOf(values) ?? values;
  switch (encoding) {
    case "PLAIN":
      return plain(bytes, count, layout, room);
    case "RLE":
      return decodeRuns(bytes.subarray(LENGTH_BYTES), 1, 1, new Int32Array(count));
    case "BYTE_STREAM_SPLIT":
      return plain(inRoom(joinStreams(bytes, count, widthOf(layout))), count, layout);
    case "DELTA_BINARY_PACKED": {
      const numbers =
        layout.type === "INT64"
          ? deltas(new BigInt64Array(count))
          : withFirstValue(deltas(new Int32Array(count)), reader.view);
      return new FixedValues(inRoom(numbers), count, layout);
    }
    case "DELTA_LENGTH_BYTE_ARRAY": {
      const lengths = deltas(new Int32Array(count));
      return byteArrays(bytes.subarray(reader.offset), lengths);
    }
    case "DELTA_BYTE_ARRAY": {
      const prefixes = deltas(new Int32Array(count));
      const lengths = deltas(new Int32Array(count));
      return withPrefixes(bytes.subarray(reader.offset), prefixes, lengths);
    }
    default:
      throw new UnknownEncoding();
  }
}

/** The error for an encoding that is newer than this reader. */
export class UnknownEncoding extends Error {}

function widthOf({ type, type_length = 0 }: Layout): number {
  return WIDTHS[type!] ?? type_length;
}

function plain(bytes: Buffer, count: number, layout: Layout, room?: Room): StoredValues {
  if (layout.type === "BYTE_ARRAY") return afterLengths(bytes, count, room);
  if (layout.type !== "BOOLEAN") return new FixedValues(bytes, count, layout);
  if (count > 8 * bytes.length) throw endsEarly();
  return { length: count, at: (i) => (bytes[i >>> 3]! >> (i & 7)) & 1 };
}

/** Byte arrays, each of which follows its length. */
function afterLengths(bytes: Buffer, count: number, room: Room | undefined): ByteArrays {
  const end = bytes.length;
  if (count * LENGTH_BYTES > end) throw endsEarly();
  const view = new DataView(bytes.buffer, bytes.byteOffset, end);
  const bounds = room?.int32s(count + 1) ?? new Int32Array(count + 1);
  if (!findBounds(view, bounds)) throw endsEarly();
  return new ByteArrays(bytes, bounds, LENGTH_BYTES);
}

function findBounds(view: DataView, bounds: Int32Array): boolean {
  const end = view.byteLength;
  const kernel = kernelOf(view, bounds);
  if (kernel)
    return kernel.findBounds(view.byteOffset, end, bounds.byteOffset, bounds.length - 1) === 1;
  bounds[0] = 0;
  for (let index = 1, at = 0; index < bounds.length; index++) {
    const length = at + LENGTH_BYTES > end ? -1 : view.getInt32(at, true);
    at += LENGTH_BYTES + length;
    if (length < 0 || at > end) return false;
    bounds[index] = at;
  }
  return true;
}

/**
 * DuckDB stores the first of a page's unsigned numbers in 33 bits, of which hyparquet reads 32. The
 * others are differences from it, so all are off by the same amount.
 */
function withFirstValue(numbers: Int32Array, view: DataView): Int32Array {
  const reader = { view, offset: 0 };
  // The size of a block, its number of miniblocks, and the number of values come first.
  for (let field = 0; field < 3; field++) readVarInt(reader);
  const error = Number(BigInt.asIntN(32, readZigZagBigInt(reader))) - numbers[0]!;
  return error === 0 ? numbers : numbers.map((number) => number + error);
}

/** Byte arrays that follow each other without gaps. */
function byteArrays(bytes: Buffer, lengths: Int32Array): ByteArrays {
  const bounds = new Int32Array(lengths.length + 1);
  for (let index = 0, at = 0; index < lengths.length; index++) {
    const length = lengths[index]!;
    at += length;
    if (length < 0 || at > bytes.length) throw endsEarly();
    bounds[index + 1] = at;
  }
  return new ByteArrays(bytes, bounds, 0);
}

/** Each value is a prefix of the value before it, and then a suffix of its own. */
function withPrefixes(bytes: Buffer, prefixes: Int32Array, lengths: Int32Array): StoredValues {
  const count = lengths.length;
  const [suffixes, bounds] = [byteArrays(bytes, lengths).bounds, new Int32Array(count + 1)];
  for (let index = 0, before = 0; index < count; index++) {
    const prefix = prefixes[index]!;
    if (prefix < 0 || prefix > before) throw new Error("a prefix is longer than its value");
    before = prefix + lengths[index]!;
    if (bounds[index]! + before >= 2 ** 31) throw new Error("a page has more than 2 GB of values");
    bounds[index + 1] = bounds[index]! + before;
  }
  const joined = Buffer.allocUnsafe(bounds[count]!);
  const [ofPrefixes, ofSuffixes] = [new ByteCopier(joined), new ByteCopier(joined)];
  for (let index = 0, before = 0; index < count; before = bounds[index++]!) {
    const at = ofPrefixes.copy(joined, before, before + prefixes[index]!, bounds[index]!);
    ofSuffixes.copy(bytes, suffixes[index]!, suffixes[index + 1]!, at);
  }
  return new ByteArrays(joined, bounds, 0);
}

/** The page has the first byte of all values, then their second byte, and so on. */
function joinStreams(bytes: Buffer, count: number, width: number): Buffer {
  if (count * width > bytes.length) throw endsEarly();
  const joined = Buffer.allocUnsafeSlow(count * width);
  for (let byte = 0; byte < width; byte++) {
    for (let i = 0; i < count; i++) joined[i * width + byte] = bytes[byte * count + i]!;
  }
  return joined;
}

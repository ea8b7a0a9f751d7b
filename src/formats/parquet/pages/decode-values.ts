/**
 * Decodes the values of a page as they are stored, whatever they mean:
 * https://parquet.apache.org/docs/file-format/data-pages/encodings/
 * No object is made for a value until it is asked for, because a page may hold millions.
 */

import type { Encoding, SchemaElement } from "hyparquet";
import { deltaBinaryUnpack } from "hyparquet/src/delta.js";
import { readVarInt, readZigZagBigInt } from "hyparquet/src/thrift.js";
import { decodeRuns, endsEarly } from "./decode-runs.ts";

/** Numbers, bigints or Buffers. A boolean is 0 or 1. */
export interface StoredValues {
  readonly length: number;
  at(index: number): unknown;
}

type Layout = Pick<SchemaElement, "type" | "type_length">;

const ARRAYS = {
  INT32: Int32Array,
  INT64: BigInt64Array,
  FLOAT: Float32Array,
  DOUBLE: Float64Array,
};
const WIDTHS: Readonly<Record<string, number>> = {
  INT32: 4,
  INT64: 8,
  INT96: 12,
  FLOAT: 4,
  DOUBLE: 8,
};
/** The length that stands before each byte array, and before runs of booleans. */
const LENGTH_BYTES = 4;

export function decodeValues(
  bytes: Buffer,
  count: number,
  encoding: Encoding,
  layout: Layout,
): StoredValues {
  if (count === 0) return [];
  const reader = { view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length), offset: 0 };
  const deltas = <T extends Int32Array | BigInt64Array>(numbers: T): T => {
    deltaBinaryUnpack(reader, count, numbers);
    return numbers;
  };
  switch (encoding) {
    case "PLAIN":
      return plain(bytes, count, layout);
    case "RLE":
      return decodeRuns(bytes.subarray(LENGTH_BYTES), 1, 1, new Int32Array(count));
    case "BYTE_STREAM_SPLIT":
      return plain(joinStreams(bytes, count, widthOf(layout)), count, layout);
    case "DELTA_BINARY_PACKED":
      if (layout.type === "INT64") return deltas(new BigInt64Array(count));
      return withFirstValue(deltas(new Int32Array(count)), reader.view);
    case "DELTA_LENGTH_BYTE_ARRAY": {
      const lengths = deltas(new Int32Array(count));
      return byteArrays(bytes.subarray(reader.offset), count, 0, (index) => lengths[index]!);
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

function plain(bytes: Buffer, count: number, layout: Layout): StoredValues {
  const { type } = layout;
  if (type === "BYTE_ARRAY") {
    return byteArrays(bytes, count, LENGTH_BYTES, (_index, at) => bytes.readUInt32LE(at));
  }
  const width = type === "BOOLEAN" ? 1 / 8 : widthOf(layout);
  if (count * width > bytes.length) throw endsEarly();
  if (type === "BOOLEAN") return { length: count, at: (i) => (bytes[i >>> 3]! >> (i & 7)) & 1 };
  if (type === "INT96" || type === "FIXED_LEN_BYTE_ARRAY") {
    return { length: count, at: (i) => bytes.subarray(i * width, (i + 1) * width) };
  }
  const { buffer, byteOffset } = bytes.byteOffset % width === 0 ? bytes : new Uint8Array(bytes);
  return new ARRAYS[type!](buffer as ArrayBuffer, byteOffset, count);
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

/** Byte arrays that follow each other, each after `gap` bytes. */
function byteArrays(
  bytes: Buffer,
  count: number,
  gap: number,
  lengthOf: (index: number, at: number) => number,
): StoredValues {
  const bounds = new Uint32Array(count + 1);
  for (let index = 0, at = 0; index < count; index++) {
    const length = at + gap > bytes.length ? -1 : lengthOf(index, at);
    at += gap + length;
    if (length < 0 || at > bytes.length) throw endsEarly();
    bounds[index + 1] = at;
  }
  return { length: count, at: (i) => bytes.subarray(bounds[i]! + gap, bounds[i + 1]) };
}

/** Each value is a prefix of the value before it, and then a suffix of its own. */
function withPrefixes(bytes: Buffer, prefixes: Int32Array, lengths: Int32Array): StoredValues {
  const count = lengths.length;
  const suffixes = byteArrays(bytes, count, 0, (index) => lengths[index]!);
  const lengthOf = (index: number): number => (prefixes[index] ?? 0) + (lengths[index] ?? 0);
  const joined = Buffer.allocUnsafe(lengths.reduce((sum, _, index) => sum + lengthOf(index), 0));
  for (let index = 0, at = 0; index < count; at += lengthOf(index++)) {
    const prefix = prefixes[index]!;
    const before = lengthOf(index - 1);
    if (prefix < 0 || prefix > before) throw new Error("a prefix is longer than its value");
    joined.copyWithin(at, at - before, at - before + prefix);
    joined.set(suffixes.at(index) as Buffer, at + prefix);
  }
  return byteArrays(joined, count, 0, lengthOf);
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

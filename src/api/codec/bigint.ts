/**
 * `bigint()`: whole numbers of any size. A header gives the sign and the number of bytes that
 * follow. Then come the bytes of the absolute value, the most significant first. For a negative
 * number, all bytes are those of its absolute value, inverted.
 *
 *     0x80            zero
 *     0x81 .. 0xFE    positive, 1 .. 126 bytes
 *     0xFF n n n n    positive, n bytes
 *
 * What always holds: an absolute value does not begin with a zero byte, so the bytes sort in the
 * order of the numbers.
 */

import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { checkArity } from "../arity.ts";
import type { KeyCodec } from "./codec.ts";
import { corrupt, expectEnd, refused, truncated } from "./codec-error.ts";

const NAME = "bigint()";
const ZERO = 0x80;
const LONG = 0xff;
const SHORT_BYTES_MAX = LONG - ZERO - 1;
const COUNT_BYTES = 4;

/** A magnitude of up to 64 bits. V8 calls a function for each 64-bit number of a `DataView`. */
const wide = BigUint64Array.of(1n);
const wideBytes = new Uint8Array(wide.buffer);
const WIDE_BYTES = 8;
/** The byte of weight 256^i has the index `i ^ ORDER`, in either byte order of the machine. */
const ORDER = wideBytes[0] === 1 ? 0 : WIDE_BYTES - 1;

function writeWide(writer: ByteWriter, magnitude: bigint): void {
  wide[0] = magnitude;
  let count = WIDE_BYTES;
  while (wideBytes[(count - 1) ^ ORDER] === 0) count--;
  writer.reserve(1 + count);
  const { bytes, position } = writer;
  bytes[position] = ZERO + count;
  for (let i = 0; i < count; i++) bytes[position + count - i] = wideBytes[i ^ ORDER]!;
  writer.position = position + 1 + count;
}

/** Converts through hexadecimal digits, because shifting byte by byte takes quadratic time. */
function writeLong(writer: ByteWriter, magnitude: bigint): void {
  const digits = magnitude.toString(16);
  const hex = digits.length % 2 === 0 ? digits : `0${digits}`;
  const count = hex.length / 2;
  writer.reserve(1 + COUNT_BYTES + count);
  if (count <= SHORT_BYTES_MAX) {
    writer.bytes[writer.position++] = ZERO + count;
  } else {
    writer.bytes[writer.position++] = LONG;
    writer.position = writer.bytes.writeUInt32BE(count, writer.position);
  }
  writer.position += writer.bytes.write(hex, writer.position, "hex");
}

class BigintCodec implements KeyCodec<bigint> {
  readonly name = NAME;
  readonly ordered = true;

  write(writer: ByteWriter, value: bigint): void {
    if (typeof value !== "bigint") throw refused(NAME, value, "Emit a bigint, or BigInt(value).");
    if (value === 0n) {
      writer.writeByte(ZERO);
      return;
    }
    const negative = value < 0n;
    const magnitude = negative ? -value : value;
    const start = writer.position;
    if (BigInt.asUintN(64, magnitude) === magnitude) writeWide(writer, magnitude);
    else writeLong(writer, magnitude);
    if (negative) invert(writer.bytes, start, writer.position);
  }

  read(reader: ByteReader): bigint {
    const negative = isNegative(reader);
    const count = readHeader(reader);
    const first = reader.position;
    const end = first + count;
    if (end > reader.end) throw truncated(NAME);
    reader.position = end;
    if (count === 0) return 0n;
    const inversion = negative ? 0xff : 0;
    if (reader.bytes[first] === inversion) throw corrupt(NAME, "it begins with a zero");
    if (count <= WIDE_BYTES) {
      for (let i = 0; i < WIDE_BYTES; i++)
        wideBytes[i ^ ORDER] = i < count ? reader.bytes[end - 1 - i]! ^ inversion : 0;
      return negative ? -wide[0]! : wide[0]!;
    }
    const magnitude = Buffer.from(reader.bytes.subarray(first, end));
    if (negative) invert(magnitude, 0, count);
    const value = BigInt(`0x${magnitude.toString("hex")}`);
    return negative ? -value : value;
  }

  skip(reader: ByteReader): void {
    const count = readHeader(reader);
    if (reader.position + count > reader.end) throw truncated(NAME);
    reader.position += count;
  }

  writeLast(writer: ByteWriter, value: bigint): void {
    this.write(writer, value);
  }

  readLast(reader: ByteReader): bigint {
    const value = this.read(reader);
    expectEnd(reader, NAME);
    return value;
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    const value = this.readLast(reader);
    writer.writeText(String(value));
  }
}

function isNegative(reader: ByteReader): boolean {
  return reader.position < reader.end && reader.bytes[reader.position]! < ZERO;
}

/** Moves past the header; returns the number of bytes that follow. */
function readHeader(reader: ByteReader): number {
  const { bytes, position, end } = reader;
  if (position >= end) throw truncated(NAME);
  const mask = bytes[position]! < ZERO ? 0xff : 0;
  const header = bytes[position]! ^ mask;
  if (header === ZERO && mask !== 0) throw corrupt(NAME, "it is a negative zero");
  if (header !== LONG) {
    reader.position = position + 1;
    return header - ZERO;
  }
  if (position + 1 + COUNT_BYTES > end) throw truncated(NAME);
  const count = (bytes.readUInt32BE(position + 1) ^ (mask === 0 ? 0 : -1)) >>> 0;
  reader.position = position + 1 + COUNT_BYTES;
  return count;
}

function invert(bytes: Buffer, start: number, end: number): void {
  for (let i = start; i < end; i++) bytes[i] = ~bytes[i]!;
}

const BIGINT = new BigintCodec();

/**
 * Integers of any size, for keys and values. They take the bytes of the number and 1 more, or
 * 5 more from 127 bytes on. Text outputs contain them in decimal, without the `n`.
 *
 * @throws SheafError `VALUE_INVALID` when a value is not a bigint.
 * @example
 * ```ts
 * import { bigint, defineJob, string, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: bigint() },
 *   map(_position, line, emit) {
 *     const [account = "", cents = "0"] = line.split("\t");
 *     emit(account, BigInt(cents));
 *   },
 *   combine: (a, b) => a + b,
 *   reduce(_account, amounts, emit) {
 *     let total = 0n;
 *     for (const cents of amounts) total += cents;
 *     emit(total);
 *   },
 * });
 * ```
 */
export function bigint(): KeyCodec<bigint> {
  checkArity("bigint()", arguments, 0);
  return BIGINT;
}

/**
 * `int()`: whole numbers that a JavaScript number can represent exactly. Small numbers take one
 * byte, so that counting is cheap. Others take a header byte with the sign and size, then the bytes
 * of the number, the most significant first.
 *
 *     0x00 .. 0x06   negative, 7 .. 1 bytes follow: those of -1 - v, each inverted
 *     0x07 .. 0xF8   -121 .. 120
 *     0xF9 .. 0xFF   positive, 1 .. 7 bytes follow
 *
 * What always holds: a number is written in as few bytes as it needs, so the bytes sort in the
 * order of the numbers. `date()` uses the same format.
 */

import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { writePlainNumber } from "../../base/bytes/number-text.ts";
import { checkArity } from "../arity.ts";
import type { KeyCodec } from "./codec.ts";
import { corrupt, expectEnd, refused, truncated } from "./codec-error.ts";

const NAME = "int()";
const ZERO = 0x80;
const SMALL_MIN = -121;
const SMALL_MAX = 120;
const BEFORE_SMALL = ZERO + SMALL_MIN;
const AFTER_SMALL = ZERO + SMALL_MAX;
const LOW_WORD = 0x1_0000_0000;

/** Appends a safe integer. */
export function writeInt(writer: ByteWriter, value: number): void {
  if (value <= SMALL_MAX && value >= SMALL_MIN) {
    writer.writeByte(ZERO + value);
  } else if (value > 0 && value < 0x100_0000) {
    const size = value < 0x100 ? 1 : value < 0x1_0000 ? 2 : 3;
    const shifted = value << (24 - 8 * size);
    writer.reserve(4);
    const { bytes, position } = writer;
    bytes[position] = AFTER_SMALL + size;
    bytes[position + 1] = shifted >> 16;
    bytes[position + 2] = shifted >> 8;
    bytes[position + 3] = shifted;
    writer.position = position + 1 + size;
  } else writeWideInt(writer, value);
}

/** The number of bytes that `writeInt` appends. */
export function intBytes(value: number): number {
  if (value <= SMALL_MAX && value >= SMALL_MIN) return 1;
  const magnitude = value < 0 ? -1 - value : value;
  if (magnitude < LOW_WORD) return 5 - (Math.clz32(magnitude) >> 3);
  return 9 - (Math.clz32(magnitude / LOW_WORD) >> 3);
}

function writeWideInt(writer: ByteWriter, value: number): void {
  const negative = value < 0;
  const magnitude = negative ? -1 - value : value;
  const high = Math.floor(magnitude / LOW_WORD);
  const low = magnitude >>> 0;
  const size = intBytes(value) - 1;
  const invert = negative ? 0xff : 0;
  writer.reserve(8);
  const bytes = writer.bytes;
  let position = writer.position;
  bytes[position++] = negative ? BEFORE_SMALL - size : AFTER_SMALL + size;
  for (let i = size - 1; i >= 0; i--) {
    bytes[position++] = ((i >= 4 ? high >>> (8 * i - 32) : low >>> (8 * i)) & 0xff) ^ invert;
  }
  writer.position = position;
}

/** Reads what `writeInt` wrote and moves past it; `codec` is named in errors. */
export function readInt(reader: ByteReader, codec: string): number {
  const position = reader.position;
  if (position >= reader.end) throw truncated(codec);
  const header = reader.bytes[position]!;
  if (header >= BEFORE_SMALL && header <= AFTER_SMALL) {
    reader.position = position + 1;
    return header - ZERO;
  }
  const negative = header < BEFORE_SMALL;
  const size = negative ? BEFORE_SMALL - header : header - AFTER_SMALL;
  const end = position + 1 + size;
  if (end > reader.end) throw truncated(codec);
  const invert = negative ? 0xff : 0;
  let magnitude = 0;
  for (let i = position + 1; i < end; i++)
    magnitude = magnitude * 256 + (reader.bytes[i]! ^ invert);
  const value = negative ? -1 - magnitude : magnitude;
  if (!Number.isSafeInteger(value)) throw corrupt(codec, "it is not a safe integer");
  reader.position = end;
  return value;
}

/** Moves past what `writeInt` wrote. */
export function skipInt(reader: ByteReader, codec: string): void {
  const position = reader.position;
  if (position >= reader.end) throw truncated(codec);
  const header = reader.bytes[position]!;
  let end = position + 1;
  if (header < BEFORE_SMALL) end += BEFORE_SMALL - header;
  else if (header > AFTER_SMALL) end += header - AFTER_SMALL;
  if (end > reader.end) throw truncated(codec);
  reader.position = end;
}

class IntCodec implements KeyCodec<number> {
  readonly name = NAME;
  readonly ordered = true;
  readonly numeric = "int";
  readonly textForm = "int";

  write(writer: ByteWriter, value: number): void {
    this.writeLast(writer, value);
  }

  read(reader: ByteReader): number {
    return readInt(reader, NAME);
  }

  skip(reader: ByteReader): void {
    skipInt(reader, NAME);
  }

  writeLast(writer: ByteWriter, value: number): void {
    if (!Number.isSafeInteger(value)) throw refuseInt(value);
    writeInt(writer, value);
  }

  readLast(reader: ByteReader): number {
    const value = readInt(reader, NAME);
    expectEnd(reader, NAME);
    return value;
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    writePlainNumber(writer, this.readLast(reader));
  }

  writeInnerText(writer: ByteWriter, reader: ByteReader): void {
    writePlainNumber(writer, this.read(reader));
  }
}

function refuseInt(value: unknown): Error {
  if (typeof value !== "number") return refused(NAME, value, "Emit an integer.");
  if (Number.isNaN(value))
    return refused(NAME, value, "The input that it came from is not a number.");
  if (!Number.isInteger(value)) return refused(NAME, value, "Use float() for it.");
  return refused(NAME, value, "Past 2^53 - 1 a number is not exact: use bigint(), or float().");
}

const INT = new IntCodec();

/**
 * Integers from -(2^53 - 1) to 2^53 - 1, for keys and values. Numbers from -121 to 120 take 1
 * byte, others up to 8. -0 becomes 0. Use `float()` for fractions, and `bigint()` for larger
 * numbers.
 *
 * @throws SheafError `VALUE_INVALID` when a value is not an integer in this range.
 * @example
 * ```ts
 * import { defineJob, int, string, sum, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map: (_position, line, emit) => emit(line, line.length),
 *   reduce: sum,
 * });
 * ```
 */
export function int(): KeyCodec<number> {
  checkArity("int()", arguments, 0);
  return INT;
}

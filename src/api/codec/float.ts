/**
 * `float()`: any number, in eight bytes: the IEEE 754 double, the most significant byte first. For
 * a positive number, the sign bit is inverted. For a negative number, all bits are inverted. So the
 * bytes sort in the order of the numbers. -0 has its own encoding, but only as a value: as a key it
 * is encoded as 0.
 */

import type { ByteReader, ByteWriter } from "../../base/bytes/bytes.ts";
import { writePlainNumber } from "../../base/bytes/number-text.ts";
import { checkArity } from "../arity.ts";
import { checkNames, flag } from "../format-options.ts";
import type { KeyCodec } from "./codec.ts";
import { expectEnd, refused, truncated } from "./codec-error.ts";

const SIZE_BYTES = 8;
const SIGN = 0x8000_0000;
/** The high word of NaN, which has a single encoding; it sorts after Infinity. */
const NAN_HIGH = 0x7ff8_0000;

const NAN_ADVICE =
  "The input that it came from is not a number, or infinities cancelled out. To allow NaN, use " +
  "float({ nan: true }).";

/**
 * A double and its two 32-bit words. The byte order of the machine decides which is the high word.
 */
const double = new Float64Array(1);
const words = new Uint32Array(double.buffer);
double[0] = -1;
const HIGH = words[1] === 0 ? 0 : 1;
const LOW = 1 - HIGH;

class FloatCodec implements KeyCodec<number> {
  readonly name: string;
  readonly ordered = true;
  readonly numeric = "float";
  readonly #takesNan: boolean;

  constructor(takesNan: boolean) {
    this.name = takesNan ? "float({ nan: true })" : "float()";
    this.#takesNan = takesNan;
  }

  write(writer: ByteWriter, value: number): void {
    if (typeof value !== "number") throw refused(this.name, value, "Emit a number.");
    double[0] = value;
    let high = words[HIGH]!;
    let low = words[LOW]!;
    if (Number.isNaN(value)) {
      if (!this.#takesNan) throw refused(this.name, value, NAN_ADVICE);
      high = NAN_HIGH;
      low = 0;
    }
    if (high >= SIGN) {
      high = ~high;
      low = ~low;
    } else {
      high ^= SIGN;
    }
    writer.reserve(SIZE_BYTES);
    const bytes = writer.bytes;
    const position = writer.position;
    bytes[position] = high >>> 24;
    bytes[position + 1] = high >>> 16;
    bytes[position + 2] = high >>> 8;
    bytes[position + 3] = high;
    bytes[position + 4] = low >>> 24;
    bytes[position + 5] = low >>> 16;
    bytes[position + 6] = low >>> 8;
    bytes[position + 7] = low;
    writer.position = position + SIZE_BYTES;
  }

  read(reader: ByteReader): number {
    const { bytes, position } = reader;
    if (position + SIZE_BYTES > reader.end) throw truncated(this.name);
    const high =
      (bytes[position]! << 24) |
      (bytes[position + 1]! << 16) |
      (bytes[position + 2]! << 8) |
      bytes[position + 3]!;
    const low =
      (bytes[position + 4]! << 24) |
      (bytes[position + 5]! << 16) |
      (bytes[position + 6]! << 8) |
      bytes[position + 7]!;
    // `high < 0` means that the first stored bit is set, so the number is positive.
    words[HIGH] = high < 0 ? high ^ SIGN : ~high;
    words[LOW] = high < 0 ? low : ~low;
    reader.position = position + SIZE_BYTES;
    return double[0]!;
  }

  skip(reader: ByteReader): void {
    if (reader.position + SIZE_BYTES > reader.end) throw truncated(this.name);
    reader.position += SIZE_BYTES;
  }

  writeLast(writer: ByteWriter, value: number): void {
    this.write(writer, value);
  }

  readLast(reader: ByteReader): number {
    const value = this.read(reader);
    expectEnd(reader, this.name);
    return value;
  }

  writeText(writer: ByteWriter, reader: ByteReader): void {
    writePlainNumber(writer, this.readLast(reader));
  }

  writeInnerText(writer: ByteWriter, reader: ByteReader): void {
    writePlainNumber(writer, this.read(reader));
  }
}

/** For keys: 0 and -0 are equal, so they must be one key. */
class FloatKeyCodec extends FloatCodec {
  override write(writer: ByteWriter, value: number): void {
    // Adding 0 changes -0 to 0, and no other number.
    super.write(writer, typeof value === "number" ? value + 0 : value);
  }

  override read(reader: ByteReader): number {
    // An older version may have written -0.
    return super.read(reader) + 0;
  }
}

/** For values; `asKey` is the codec for keys. */
class FloatValueCodec extends FloatCodec {
  readonly asKey: KeyCodec<number>;

  constructor(takesNan: boolean) {
    super(takesNan);
    this.asKey = new FloatKeyCodec(takesNan);
  }
}

const FLOAT = new FloatValueCodec(false);
const FLOAT_WITH_NAN = new FloatValueCodec(true);

/** Options of `float`. */
export interface FloatOptions {
  /** Whether NaN is allowed; false by default. */
  readonly nan?: boolean;
}

/**
 * Any number, for keys and values, in 8 bytes. Keys sort by value, from -Infinity to Infinity.
 *
 * NaN is rejected by default, because it often comes from text that is not a number, and a single
 * NaN makes a whole sum NaN. `float({ nan: true })` allows it; as a key, NaN sorts after Infinity.
 * Infinity and -Infinity are allowed. `sum` rejects a sum of finite numbers that would be infinite.
 *
 * As keys, -0 and 0 are equal, and `reduce` gets 0. As a value, -0 stays -0.
 *
 * @throws SheafError `VALUE_INVALID` when a value is not a number, or is NaN and `nan` is not set;
 *   `JOB_INVALID` for an unknown option.
 * @example
 * ```ts
 * import { defineJob, float, max, string, text } from "sheaf";
 *
 * export default defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: float() },
 *   map(_position, line, emit) {
 *     const [station = "", celsius] = line.split(",");
 *     emit(station, Number(celsius));
 *   },
 *   reduce: max,
 * });
 * ```
 */
export function float(options: FloatOptions = {}): KeyCodec<number> {
  checkArity("float()", arguments, 1);
  checkNames("float()", options, ["nan"]);
  return flag("float()", "nan", options.nan) ? FLOAT_WITH_NAN : FLOAT;
}

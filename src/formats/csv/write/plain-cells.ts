/**
 * Writes the usual cells of a CSV straight into bytes, which is several times as fast as joining
 * texts. The bytes are those of `csv-cell.ts`.
 */

import type { ByteWriter } from "../../../base/bytes/bytes.ts";

const [BLANK, MINUS, POINT, ZERO] = [0x20, 0x2d, 0x2e, 0x30];
/** For a longer text, a regular expression and a native copy are faster than a loop. */
const TEXT_CHARS_MAX = 40;
/** Numbers below the limit with up to eight decimal places have at most 15 digits. */
const [SCALE, PLACES, SCALED_LIMIT] = [1e8, 8, 1e7];
/** `String` writes a smaller number with an exponent. */
const FRACTION_MIN = 1e-6;

/** Appends a short text of ASCII that needs no quotes. False, and nothing written, for others. */
export function writePlainText(line: ByteWriter, text: string, separator: number): boolean {
  const { length } = text;
  if (length === 0 || length > TEXT_CHARS_MAX) return false;
  line.reserve(length);
  const { bytes, position } = line;
  for (let i = 0; i < length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < BLANK || unit > 0x7e || unit === 0x22 || unit === separator) return false;
    bytes[position + i] = unit;
  }
  if (bytes[position] === BLANK || bytes[position + length - 1] === BLANK) return false;
  line.position = position + length;
  return true;
}

/** Appends what `String` gives. A decimal of up to 15 digits is the shortest for its double. */
export function writePlainNumber(line: ByteWriter, value: number): void {
  const size = Math.abs(value);
  const whole = size | 0;
  const units = Math.round(size * SCALE);
  if (whole !== size && !(size < SCALED_LIMIT && size >= FRACTION_MIN && units / SCALE === size))
    return line.writeText(String(value));
  line.reserve(12 + PLACES);
  const { bytes } = line;
  let at = line.position;
  if (value < 0) bytes[at++] = MINUS;
  let digits = 1;
  for (let limit = 10; whole >= limit; limit *= 10) digits++;
  at = writeDigits(bytes, at, whole, digits);
  if (whole !== size) {
    bytes[at] = POINT;
    at = writeDigits(bytes, at + 1, (units - whole * SCALE) | 0, PLACES);
    while (bytes[at - 1] === ZERO) at--;
  }
  line.position = at;
}

function writeDigits(bytes: Uint8Array, start: number, value: number, digits: number): number {
  for (let at = start + digits - 1, rest = value; at >= start; at--) {
    const tens = (rest / 10) | 0;
    bytes[at] = ZERO + rest - tens * 10;
    rest = tens;
  }
  return start + digits;
}

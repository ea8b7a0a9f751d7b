/** Writes a number as text without making a string, which is several times as fast. */

import type { ByteWriter } from "./bytes.ts";

const MINUS = 0x2d;
const POINT = 0x2e;
const ZERO = 0x30;
/** Numbers below the limit with up to eight decimal places have at most 15 digits. */
const SCALED_LIMIT = 1e7;
const SCALE = 1e8;
const PLACES = 8;
/** `String` writes a smaller number with an exponent. */
const FRACTION_MIN = 1e-6;

/** Appends what `String` gives. A decimal of up to 15 digits is the shortest for its double. */
export function writePlainNumber(writer: ByteWriter, value: number): void {
  const size = Math.abs(value);
  const whole = size | 0;
  const units = Math.round(size * SCALE);
  if (whole !== size && !(size < SCALED_LIMIT && size >= FRACTION_MIN && units / SCALE === size))
    return writer.writeText(String(value));
  writer.reserve(12 + PLACES);
  const { bytes } = writer;
  let at = writer.position;
  if (value < 0) bytes[at++] = MINUS;
  let digits = 1;
  for (let limit = 10; whole >= limit; limit *= 10) digits++;
  at = writeDigits(bytes, at, whole, digits);
  if (whole !== size) {
    bytes[at] = POINT;
    at = writeDigits(bytes, at + 1, (units - whole * SCALE) | 0, PLACES);
    while (bytes[at - 1] === ZERO) at--;
  }
  writer.position = at;
}

/** Writes so many digits of an int32, and returns their end. */
export function writeDigits(
  bytes: Uint8Array,
  start: number,
  value: number,
  digits: number,
): number {
  for (let at = start + digits - 1, rest = value; at >= start; at--) {
    const tens = (rest / 10) | 0;
    bytes[at] = ZERO + rest - tens * 10;
    rest = tens;
  }
  return start + digits;
}

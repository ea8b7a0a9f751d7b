/**
 * Writes the values of a dataset's records. `engine/query/operators/encoding/record-format.ts`
 * defines the format. Each function returns the address after the value, and may overwrite 16 more
 * bytes.
 */

import { copyBytes } from "./copy-bytes";

export const UNDEFINED = 0;
export const NULL = 1;
export const FALSE = 2;
export const TRUE = 3;
export const UINT16 = 4;
export const INT32 = 5;
export const DOUBLE = 6;
export const SHORT_TEXT = 7;
export const TEXT = 8;
export const INT64 = 9;
export const DATE = 11;
const FINE_DATE = 19;
export const DECIMAL = 23;
export const SMALL_NUMBERS = 0x40;
export const SHAPES = 0x80;

const SHORT_TEXT_UNITS_MAX: usize = 85;
/** Added to a double below 2^51, it leaves the nearest integer in the low bits. */
const SHIFTER: f64 = 6755399441055744;

export function writeNumber(at: usize, value: f64): usize {
  const whole = reinterpret<i64>(value + SHIFTER) as i32;
  if (reinterpret<i64>(whole as f64) !== reinterpret<i64>(value)) {
    store<u8>(at, DOUBLE);
    store<f64>(at, value, 1);
    return at + 9;
  }
  // Without branches, because the size of the next number is hard to predict.
  const isLarge = i32((whole as u32) >= 0x40);
  const isHuge = i32((whole as u32) > 0xffff);
  store<u8>(at, select<i32>(UINT16 + isHuge, SMALL_NUMBERS + whole, isLarge));
  store<i32>(at, whole, 1);
  return at + 1 + (((isLarge + isHuge) << 1) as usize);
}

/** Writes a date, from its nanoseconds since 1970. */
export function writeNanos(at: usize, nanos: u64): usize {
  const micros = nanos / 1000;
  const hasRest = micros * 1000 !== nanos;
  store<u8>(at, hasRest ? FINE_DATE : DATE);
  if (!hasRest) return writeNumber(at + 1, (micros as f64) / 1000);
  const ms = micros / 1000;
  return writeNumber(writeNumber(at + 1, ms as f64), (nanos - ms * 1_000_000) as f64);
}

export function isNumber(tag: i32): bool {
  return tag >= SMALL_NUMBERS ? tag < SHAPES : tag >= UINT16 && tag <= DOUBLE;
}

/** Reads what `writeNumber` has written. */
export function numberAt(at: usize): f64 {
  const tag = load<u8>(at) as i32;
  if (tag === DOUBLE) return load<f64>(at, 1);
  return inline.always(integerAt(at, tag)) as f64;
}

/** For the tag of any number but a double. */
export function integerAt(at: usize, tag: i32): i32 {
  const bits = load<i32>(at, 1);
  return select(
    tag - SMALL_NUMBERS,
    select(bits, bits & 0xffff, tag === INT32),
    tag >= SMALL_NUMBERS,
  );
}

export function numberBytes(at: usize): u32 {
  const tag = load<u8>(at) as i32;
  return select<u32>(1, 1 + (2 << (tag - UINT16)), tag >= SMALL_NUMBERS);
}

export function writeText(at: usize, from: usize, length: usize): usize {
  if (length > SHORT_TEXT_UNITS_MAX && isLong(from, length)) {
    store<u8>(at, TEXT);
    store<u32>(at, length as u32, 1);
    return copyBytes(from, length, at + 5);
  }
  store<u16>(at, SHORT_TEXT | ((length as i32) << 8));
  for (let i: usize = 0; i < length; i += 16) v128.store(at + i, v128.load(from + i), 2);
  return at + 2 + length;
}

/** JavaScript's encoder counts the units of UTF-16. */
function isLong(from: usize, length: usize): bool {
  let units: usize = 0;
  for (let at = from; at < from + length && units <= SHORT_TEXT_UNITS_MAX; at++) {
    const byte = load<u8>(at);
    units += u32((byte & 0xc0) !== 0x80) + u32(byte >= 0xf0);
  }
  return units > SHORT_TEXT_UNITS_MAX;
}

/**
 * Whether the decimal at this tag has up to 15 digits and a scale of up to 22. It takes 11 bytes.
 */
export function isShortDecimal(at: usize): bool {
  const scale = (load<u8>(at, 10) as u32) - SMALL_NUMBERS;
  return load<u8>(at, 1) === INT64 && abs(load<i64>(at, 2) as f64) < 1e15 && scale <= 22;
}

/** It is exact up to the exponent 22. */
export function powerOfTen(exponent: i32): f64 {
  let power: f64 = 1;
  for (; exponent > 0; exponent--) power *= 10;
  return power;
}

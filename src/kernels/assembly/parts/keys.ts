/**
 * Writes the keys of datasets, whose bytes sort as the keys do.
 * `engine/query/operators/encoding/keys.ts` defines the format. Each function returns the address
 * after the key, and may overwrite 16 more.
 */

import { writeInt } from "./int";

const LOWEST = 0x10;
const ZERO = 0x18;
const HIGHEST = 0x20;
const NAN = 0x21;
const TEXT = 0x30;
export const KEY_FALSE = 0x40;
export const KEY_DATE = 0x50;
export const KEY_MISSING = 0xff;

const USUAL_MAX: f64 = 1125899906842624;
const WHOLE = 0;
const ABOVE = 1;
const FRACTION = 2;

export function writeNumberKey(at: usize, value: f64): usize {
  if (abs(value) < USUAL_MAX) {
    const whole = floor(value);
    const isWhole = whole === value;
    const end = inline.always(writeWhole(at, ((whole as i64) << 2) + (isWhole ? WHOLE : FRACTION)));
    return isWhole ? end : writeFraction(end, value);
  }
  if (!Number.isNaN(value)) return writeLarge(at, value, 0);
  store<u8>(at, NAN);
  return at + 1;
}

export function writeBigintKey(at: usize, value: i64): usize {
  const near = value as f64;
  if (abs(near) < USUAL_MAX) return writeWhole(at, value << 2);
  // The nearest double may be 2^63, which only an unsigned integer holds.
  return writeLarge(at, near, value - (near > 0 ? (near as u64 as i64) : (near as i64)));
}

/** The key of a date, from its nanoseconds since 1970. */
export function writeNanosKey(at: usize, nanos: u64): usize {
  const micros = nanos / 1000;
  store<u8>(at, KEY_DATE);
  const end = writeNumberKey(at + 1, (micros as f64) / 1000);
  if (micros * 1000 === nanos) return end;
  store<u8>(end - 1, load<u8>(end - 1) | ABOVE);
  return writeInt(end, (nanos - micros * 1000) as i64);
}

function writeLarge(at: usize, near: f64, difference: i64): usize {
  store<u8>(at, near < 0 ? LOWEST : HIGHEST);
  const end = writeInt(writeDouble(at + 1, near), difference);
  store<u8>(end, WHOLE);
  return end + 1;
}

function writeWhole(at: usize, value: i64): usize {
  const sign = value >> 63;
  const size = 8 - (clz((value ^ sign) | 1) >> 3);
  store<u8>(at, ZERO + (((size ^ sign) - sign) as i32));
  store<u64>(at, bswap<u64>(value << ((8 - size) << 3)), 1);
  return at + 1 + (size as usize);
}

function writeFraction(at: usize, value: f64): usize {
  const bits = reinterpret<i64>(value);
  store<u64>(at, bswap<u64>((bits ^ (bits >> 63)) << 1));
  return at + 8;
}

/** As the `float()` codec. */
function writeDouble(at: usize, value: f64): usize {
  const bits = reinterpret<i64>(value);
  store<u64>(at, bswap<u64>(bits ^ ((bits >> 63) | i64.MIN_VALUE)));
  return at + 8;
}

/** A text takes at most twice its length, and two bytes. */
export function writeTextKey(at: usize, from: usize, length: usize): usize {
  store<u8>(at, TEXT);
  let plain: usize = 0;
  do {
    const bytes = v128.load(from + plain);
    v128.store(at + plain, bytes, 1);
    const low = i8x16.bitmask(i8x16.eq(i8x16.sub_sat_u(bytes, i8x16.splat(1)), i8x16.splat(0)));
    // No branch depends on the bytes after the text, which are hard to predict.
    if ((ctz(low | 0x10000) as usize) < min<usize>(16, length - plain)) break;
    plain += 16;
  } while (plain < length);
  let end = at + 1 + min(plain, length);
  for (let i = plain; i < length; i++) {
    const byte = load<u8>(from + i);
    if (byte <= 1) store<u8>(end++, 1);
    store<u8>(end++, byte <= 1 ? byte + 1 : byte);
  }
  store<u8>(end, 0);
  return end + 1;
}

/** As `writeNumberKey`, without a detour through a double. */
export function writeIntegerKey(at: usize, value: i32): usize {
  return inline.always(writeWhole(at, ((value as i64) << 2) + WHOLE));
}

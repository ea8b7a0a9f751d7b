/**
 * Converts `count` stored values at `at` to doubles at `to`, which must not overlap them. Each
 * function returns false if a value has no exact double, or is unusual in another way. JavaScript
 * then converts them one by one.
 */

import { pinned } from "../parts/pinned";
import { timeWith } from "../parts/time-values";

const SAFE_MAX: i64 = 0x1f_ffff_ffff_ffff;
const DAY_MS: i64 = 86_400_000;
const DATE_DAYS_MAX: i64 = 100_000_000;
/** The Julian day of 1970-01-01. */
const EPOCH_DAY: i64 = 2_440_588;
const NANOS_PER_MS: u64 = 1_000_000;

function isWithin(number: i64, most: i64): bool {
  return <u64>(number + most) <= <u64>(2 * most);
}

export function fromInt32(at: usize, to: usize, count: u32, isSigned: bool): bool {
  for (const stop = to + 8 * count; to < stop; to += 16, at += 8) {
    const two = v128.load64_zero(at);
    v128.store(to, isSigned ? f64x2.convert_low_i32x4_s(two) : f64x2.convert_low_i32x4_u(two));
  }
  return true;
}

/** Adding an integer in [-2^51, 2^51) to the bits of this double adds it to the double. */
const SHIFTER: f64 = 6755399441055744;

/** Four at a time. False if one is beyond that range, or negative although it has no sign. */
function fromSmallInt64(at: usize, to: usize, count: u32, isSigned: bool): bool {
  const stop = to + 8 * count;
  const shifter = pinned(f64x2.splat(SHIFTER), stop);
  let changed = i64x2.splat(0);
  for (; to < stop; to += 32, at += 32) {
    const low = i64x2.add(v128.load(at), shifter);
    const high = i64x2.add(v128.load(at, 16), shifter);
    v128.store(to, f64x2.sub(low, shifter));
    v128.store(to, f64x2.sub(high, shifter), 16);
    changed = v128.or(changed, v128.or(v128.xor(low, shifter), v128.xor(high, shifter)));
  }
  return !v128.any_true(i64x2.shr_u(changed, isSigned ? 52 : 51));
}

export function fromInt64(at: usize, to: usize, count: u32, isSigned: bool): bool {
  const done = fromSmallInt64(at, to, count & ~3, isSigned) ? count & ~3 : 0;
  return fromAnyInt64(at + 8 * done, to + 8 * done, count - done, isSigned);
}

function fromAnyInt64(at: usize, to: usize, count: u32, isSigned: bool): bool {
  const least: i64 = isSigned ? -SAFE_MAX : 0;
  for (const stop = to + 8 * count; to < stop; to += 8, at += 8) {
    const number = load<i64>(at);
    if (<u64>(number - least) > <u64>(SAFE_MAX - least)) return false;
    store<f64>(to, <f64>number);
  }
  return true;
}

/** Signed integers of `width` bytes, as decimals have them. */
export function fromBigEndian(at: usize, to: usize, count: u32, width: u32): bool {
  const upperBytes = max<u32>(width, 8) - 8;
  const shift: i64 = 64 - 8 * (width - upperBytes);
  for (const stop = to + 8 * count; to < stop; to += 8, at += width) {
    const number = bswap<i64>(load<i64>(at + upperBytes)) >> shift;
    if (!isWithin(number, SAFE_MAX)) return false;
    for (let i: u32 = 0; i < upperBytes; i++)
      if (load<i8>(at + i) !== <i8>(number >> 63)) return false;
    store<f64>(to, <f64>number);
  }
  return true;
}

const WORD: f64 = 4_294_967_296;
const DIGITS_END: f64 = 1e15;
/** A multiple of a greater power of ten is not known by its lower 64 bits. */
const ZEROS_MAX: u32 = 19;

/**
 * Decimals of 8 to 16 bytes and a scale of at most 22, as the nearest doubles. Each must have at
 * most 15 digits without the zeros that pad its fraction.
 */
export function fromPadded(at: usize, to: usize, count: u32, width: u32, scale: u32): bool {
  const upperBits: i64 = 8 * (width - 8);
  let unit: f64 = 1;
  for (let i: u32 = 0; i < scale; i++) unit *= 10;
  for (const stop = to + 8 * count; to < stop; to += 8, at += width) {
    const first = bswap<i64>(load<i64>(at));
    const sign = first >> 63;
    const low = <u64>((bswap<i64>(load<i64>(at + width - 8)) ^ sign) - sign);
    const upper = upperBits === 0 ? sign : first >> (64 - upperBits);
    const high = <u64>(upper ^ sign) + u64(sign !== 0 && low === 0);
    const size = <f64>high * WORD * WORD + <f64>low;
    let zeros: u32 = 0;
    let power: u64 = 1;
    while (size >= DIGITS_END * <f64>power && zeros < min(scale, ZEROS_MAX)) {
      zeros++;
      power *= 10;
    }
    const digits = nearest(size / <f64>power);
    if (digits >= DIGITS_END || <u64>digits * power !== low) return false;
    store<f64>(to, (sign === 0 ? digits : -digits) / (unit / <f64>power));
  }
  return true;
}

/** Floats of 4 or 8 bytes. Returns 2 if one is NaN, which a batch would take for a null. */
export function fromFloat(at: usize, to: usize, count: u32, width: u32, areWhole: bool): i32 {
  let result = 1;
  for (const stop = to + 8 * count; to < stop; to += 8, at += width) {
    const number = width === 4 ? <f64>load<f32>(at) : load<f64>(at);
    if (Number.isNaN(number)) result = 2;
    else if (areWhole && !Number.isSafeInteger(number)) return 0;
    // An integer has no -0.
    store<f64>(to, areWhole && number === 0 ? 0 : number);
  }
  return result;
}

/** Stores the `timeValue` of `base/fine-date.ts`. False if that would lack digits. */
function storeFine(to: usize, ms: i64, nanos: i64): bool {
  const micros = nanos / 1000;
  const time = inline.always(timeWith(ms, micros));
  store<f64>(to, time);
  return !Number.isNaN(time) && nanos > 0 && micros * 1000 === nanos;
}

/** The milliseconds of times. Unless `mayRound` is set, microseconds are their fraction. */
export function fromTicks(at: usize, to: usize, count: u32, perMs: u32, mayRound: bool): bool {
  // The greatest number of ticks may stand for infinity.
  const msMax = min<i64>(DATE_DAYS_MAX * DAY_MS, i64.MAX_VALUE / perMs - 1);
  const most = pinned(msMax * perMs, to + 8 * count);
  for (const stop = to + 8 * count; to < stop; to += 8, at += 8) {
    const ticks = load<i64>(at);
    if (!isWithin(ticks, most)) return false;
    // A division by a constant is several times as fast.
    const ms = perMs === 1 ? ticks : perMs === 1000 ? ticks / 1000 : ticks / 1_000_000;
    const rest = ticks - ms * perMs;
    if (mayRound || rest === 0) store<f64>(to, <f64>(ms + (rest >> 63)));
    else if (!storeFine(to, ms, perMs === 1000 ? rest * 1000 : rest)) return false;
  }
  return true;
}

/** The same for times that have the nanoseconds of their day, and then the Julian day. */
export function fromInt96(at: usize, to: usize, count: u32, mayRound: bool): bool {
  for (const stop = to + 8 * count; to < stop; to += 8, at += 12) {
    const nanos = load<u64>(at);
    const days = <i64>load<i32>(at, 8) - EPOCH_DAY;
    const ms = <i64>(nanos / NANOS_PER_MS);
    if (ms >= DAY_MS || !isWithin(days, DATE_DAYS_MAX - 1)) return false;
    const rest = <i64>(nanos - <u64>ms * NANOS_PER_MS);
    if (mayRound || rest === 0) store<f64>(to, <f64>(days * DAY_MS + ms));
    else if (!storeFine(to, days * DAY_MS + ms, rest)) return false;
  }
  return true;
}

/** Multiplies and divides doubles in place. False if one was further from zero than `most`. */
export function scale(at: usize, count: u32, most: f64, factor: f64, divisor: f64): bool {
  let isBeyond = i32x4.splat(0);
  const stop = at + 8 * count;
  const bounds = pinned(f64x2.splat(most), stop);
  const factors = pinned(f64x2.splat(factor), stop);
  const divisors = pinned(f64x2.splat(divisor), stop);
  store<f64>(stop, 0);
  for (; at < stop; at += 16) {
    const two = v128.load(at);
    isBeyond = v128.or(isBeyond, f64x2.gt(f64x2.abs(two), bounds));
    v128.store(at, f64x2.div(f64x2.mul(two, factors), divisors));
  }
  return !v128.any_true(isBeyond);
}

/** Looks up eight bytes for each code. The caller has checked the codes. */
export function gather(entries: usize, codes: usize, to: usize, count: u32): void {
  const stop = to + 8 * count;
  for (; to + 32 <= stop; to += 32, codes += 16) {
    store<u64>(to, load<u64>(entries + 8 * load<u32>(codes)));
    store<u64>(to, load<u64>(entries + 8 * load<u32>(codes, 4)), 8);
    store<u64>(to, load<u64>(entries + 8 * load<u32>(codes, 8)), 16);
    store<u64>(to, load<u64>(entries + 8 * load<u32>(codes, 12)), 24);
  }
  for (; to < stop; to += 8, codes += 4) store<u64>(to, load<u64>(entries + 8 * load<u32>(codes)));
}

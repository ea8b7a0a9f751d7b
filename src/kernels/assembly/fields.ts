/**
 * Writes merged records as text. Each record is given by its *place*: the addresses of its key and
 * value (see `merge.ts`).
 *
 *     record   [key][separator byte][value][terminator byte]     each of the four is optional
 */

import { copyBytes } from "./parts/copy-bytes";
import { number, readInt } from "./parts/int";

const PLACE_BYTES: usize = 20;

/** The ways to write a key or a value. Any other number means that its bytes are copied. */
const LEAVE_OUT = 0;
/** A value of the `string()` codec. A lone surrogate in it is written as U+FFFD. */
const TEXT = 2;
/** A value of the `int()` codec, which is written in decimal digits. */
const NUMBER = 3;
/** The most bytes that a record needs beyond its key and value: digits, signs and separators. */
const EXTRA_BYTES_MAX = 2 * 17 + 2;

/** The first byte of a surrogate, and of the characters U+D000 to U+D7FF. */
const SURROGATE_LEAD = 0xed;

let keyForm: i32 = LEAVE_OUT;
let valueForm: i32 = LEAVE_OUT;
let separator: i32 = -1;
let terminator: i32 = -1;

/** The address after the last record that was written. */
export let written: usize = 0;

/** Configures `write`. The separator and the terminator are -1 if they are left out. */
export function format(key: i32, value: i32, separatorByte: i32, terminatorByte: i32): void {
  keyForm = key;
  valueForm = value;
  separator = separatorByte;
  terminator = terminatorByte;
}

/**
 * Writes the records whose places are in [from, to) to `out`. It stops after the record that
 * reaches `full`, and before a record that may go beyond `limit` or has a damaged number. Returns
 * the place of the first record that was not written. Up to 16 bytes beyond `limit` may be
 * overwritten.
 */
export function write(from: usize, to: usize, out: usize, full: usize, limit: usize): usize {
  written = out;
  isDamaged = false;
  let place = from;
  for (; place < to && written < full; place += PLACE_BYTES) {
    const key = load<u32>(place) as usize;
    const keyEnd = load<u32>(place, 4) as usize;
    const value = load<u32>(place, 8) as usize;
    const valueEnd = load<u32>(place, 12) as usize;
    let at = written;
    if (at + (keyEnd - key) + (valueEnd - value) + EXTRA_BYTES_MAX > limit) break;
    if (keyForm !== LEAVE_OUT) at = writeField(key, keyEnd, at, keyForm);
    if (separator >= 0) store<u8>(at++, separator);
    if (valueForm !== LEAVE_OUT) at = writeField(value, valueEnd, at, valueForm);
    if (terminator >= 0) store<u8>(at++, terminator);
    if (isDamaged) break;
    written = at;
  }
  return place;
}

/** Whether a number of the current record is damaged. */
let isDamaged: bool = false;

/** Writes the text of the field [from, end) to `to`; returns its end. */
function writeField(from: usize, end: usize, to: usize, form: i32): usize {
  if (form === NUMBER) {
    if (readInt(from, end)) return writeDigits(to, number as i64);
    isDamaged = true;
    return to;
  }
  const copied = copyBytes(from, end - from, to);
  if (form === TEXT) replaceSurrogates(to, copied);
  return copied;
}

function writeDigits(to: usize, value: i64): usize {
  let at = to;
  let rest = value;
  if (value < 0) {
    store<u8>(at++, 0x2d);
    rest = -value;
  }
  let digits = 1;
  for (let limit: i64 = 10; rest >= limit; limit *= 10) digits++;
  const end = at + digits;
  for (let digit = end; digit > at;) {
    store<u8>(--digit, 0x30 + ((rest % 10) as i32));
    rest /= 10;
  }
  return end;
}

/** Writes U+FFFD over each lone surrogate in [from, end): both take three bytes. */
function replaceSurrogates(from: usize, end: usize): void {
  for (let block = from; block + 2 < end; block += 16) {
    let leads = i8x16.bitmask(i8x16.eq(v128.load(block), i8x16.splat(SURROGATE_LEAD as i8)));
    for (; leads !== 0; leads &= leads - 1) {
      const at = block + (ctz(leads) as usize);
      if (at + 2 >= end) return;
      if ((load<u8>(at, 1) & 0xe0) !== 0xa0 || (load<u8>(at, 2) & 0xc0) !== 0x80) continue;
      store<u8>(at, 0xef);
      store<u8>(at, 0xbf, 1);
      store<u8>(at, 0xbd, 2);
    }
  }
}

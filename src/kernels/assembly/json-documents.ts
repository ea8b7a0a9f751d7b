/**
 * Turns the usual records of a JSON document into lines, 64 bytes at a time, as `record-lines.ts`
 * does: a line break within a record becomes a blank, and each byte between two a line break.
 */

import { bitsOf } from "./parts/byte-bits";
import { parities } from "./parts/csv-bits";

const TAB = 0x09;
const NEWLINE = 0x0a;
const RETURN = 0x0d;
const RECORD_SEPARATOR = 0x1e;
const BLANK = 0x20;
const COMMA = 0x2c;
/** With the bit of `BLANK`, square brackets are these too. */
const OPEN = 0x7b;
const CLOSE = 0x7d;

/**
 * `from` is the first byte of an array or an object. Returns the end of the last record that it has
 * rewritten. It may also have changed the bytes up to the end of the next one.
 */
export function passRecords(from: usize, end: usize): usize {
  let at = from;
  while (true) {
    at = inline.always(passRecord(at, end));
    if (at === 0) return from;
    from = at;
    for (; at < end && isSeparator(load<u8>(at)); at++) store<u8>(at, NEWLINE);
    if (at === from || at === end || (load<u8>(at) | BLANK) !== OPEN) return from;
  }
}

function isSeparator(byte: i32): bool {
  const isSpace = byte === BLANK || byte === NEWLINE || byte === RETURN || byte === TAB;
  return isSpace || byte === COMMA || byte === RECORD_SEPARATOR;
}

/** A bit for each bracket and each control character among 16 bytes. */
function signsAt(at: usize): u64 {
  const bytes = v128.load(at);
  const folded = v128.or(bytes, i8x16.splat(BLANK as i8));
  const opens = i8x16.eq(folded, i8x16.splat(OPEN as i8));
  const brackets = v128.or(opens, i8x16.eq(folded, i8x16.splat(CLOSE as i8)));
  return i8x16.bitmask(v128.or(brackets, i8x16.le_u(bytes, i8x16.splat(RETURN as i8))));
}

/** Returns its end; 0 if it is cut off, or has a line break or a backslash in a wrong place. */
function passRecord(from: usize, end: usize): usize {
  let depth = 0;
  let wasInside: u64 = 0;
  let wasEscape: u64 = 0;
  for (; from < end; from += 64) {
    const backslashes = inline.always(bitsOf(from, i8x16.splat(0x5c)));
    let escaped = wasEscape;
    for (let rest = backslashes; rest !== 0; rest &= rest - 1)
      escaped |= (rest & -rest & ~escaped) << 1;
    wasEscape = (backslashes & ~escaped) >> 63;
    const quotes = inline.always(bitsOf(from, i8x16.splat(0x22))) & ~escaped;
    const inside = inline.always(parities(quotes)) ^ wasInside;
    wasInside = ((inside as i64) >> 63) as u64;
    let signs = backslashes & ~inside;
    for (let at = 0; at < 64; at += 16) signs |= inline.always(signsAt(from + at)) << at;
    for (; signs !== 0; signs &= signs - 1) {
      const at = from + (ctz(signs) as usize);
      const byte = load<u8>(at) as i32;
      if (at >= end || byte === 0x5c) return 0;
      if ((signs & -signs & inside) !== 0) {
        if (byte === NEWLINE) return 0;
      } else if (byte === NEWLINE || byte === RETURN) store<u8>(at, BLANK);
      else if ((byte | BLANK) === OPEN) depth++;
      else if ((byte | BLANK) === CLOSE && --depth === 0) return at + 1;
    }
  }
  return 0;
}

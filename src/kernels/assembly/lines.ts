/**
 * Writes the rows of a batch as lines of CSV or NDJSON, in one pass. It stops before a cell that it
 * does not know; JavaScript writes that one, and calls it again (`batch-lines.ts`).
 *
 *     plan    [cell 0][cell 1]...[the end of the line]
 *     cell    [kind][address of the bytes before it][their length][values][places][codes]    u32
 */

import { copyBytes } from "./parts/copy-bytes";
import { writeDecimal, writeInteger, writeNanos, writeTime } from "./parts/digits";
import { copyJson, ROOM_BYTES } from "./parts/json-copy";
import { pinned } from "./parts/pinned";

const KIND = 0;
const BEFORE = 4;
const BEFORE_BYTES = 8;
const VALUES = 12;
const PLACES = 16;
const CODES = 20;
const CELL_BYTES: usize = 24;

/** The kinds of cells, as in `batch-lines.ts`. Any other is left to JavaScript. */
const END = 0;
/** NaN is a missing value. If `places` is not 0, it may be any other, and is left to JavaScript. */
const NUMBER = 1;
const TEXT = 2;
/** It differs from `NUMBER` only in the bit 2. */
const DATE = 3;
const BIGINT = 4;
/** `values` is the address of the first row's address, and `places` the distance to the next. */
const JSON_TEXT = 5;
/** Its values are u32: 0 for false, 1 for true, 2 for none. */
const BOOLEAN = 6;
/** Its values are the digits as doubles, and `places` is the scale. */
const DECIMAL = 7;
/** In these two, the least integer stands for a missing value. */
const OPTIONAL_BIGINT = 8;
const NANOS = 9;
/** Times at midnight, of which it writes the date. */
const DAY = 10;
/** It skips the next cell if the byte at `places` for the row's code at `values` is 1. */
const SKIP = 12;
/** Texts that are written as they are. */
const RAW = 13;
const TRUE: u64 = 0x65757274;
const FALSE: u64 = 0x65736c6166;

const DAY_MS: f64 = 86_400_000;
const DAY_BYTES: usize = 10;

const QUOTE = 0x22;
const BACKSLASH = 0x5c;
const BLANK = 0x20;
/** The most that a cell writes besides its texts. */
const SPARE_BYTES: usize = 96;

/** Where `write` has stopped: the address in `rows`, and that in the plan. */
export let stoppedRow: usize = 0;
export let stoppedCell: usize = 0;

/**
 * Writes from `cell` of the row at `rows` on, and returns the end of what it has written. It stops
 * at `rowsEnd`, after the line that reaches `full`, and before a cell that may pass `limit`.
 * `separator` is -1 for JSON. `missing` has the `missingBytes` that stand for no value.
 * `hasComma` asks for a decimal comma.
 */
export function write(
  plan: usize,
  cell: usize,
  rows: usize,
  rowsEnd: usize,
  out: usize,
  full: usize,
  limit: usize,
  separator: i32,
  missing: u32,
  missingBytes: usize,
  hasComma: bool,
): usize {
  const isJson = separator < 0;
  const quotes = pinned(i8x16.splat(QUOTE as i8), limit - 16);
  const signs = pinned(i8x16.splat((isJson ? BACKSLASH : separator) as i8), limit - 16);
  const controls = pinned(i8x16.splat((BLANK - 1) as i8), limit - 16);
  let row = load<u32>(rows);
  for (;;) {
    const kind = load<i32>(cell, KIND);
    const beforeBytes = load<u32>(cell, BEFORE_BYTES) as usize;
    const at = out + beforeBytes;
    if (at + SPARE_BYTES > limit) {
      if (kind !== END && kind !== SKIP) break;
    }
    const before = load<u32>(cell, BEFORE) as usize;
    v128.store(out, v128.load(before));
    for (let i: usize = 16; i < beforeBytes; i += 16) v128.store(out + i, v128.load(before + i));
    const values = load<u32>(cell, VALUES) as usize;
    let end: usize = 0;
    if (kind === TEXT) {
      const codes = load<u32>(cell, CODES);
      const place = load<u32>(cell, PLACES) + ((codes ? load<u32>(codes + (row << 2)) : row) << 3);
      const length = load<i32>(place, 4);
      if (length < 0) {
        store<u32>(at, missing);
        end = at + missingBytes;
      } else if ((length as u64) * 6 + at + SPARE_BYTES <= (limit as u64)) {
        const from = values + load<u32>(place);
        const to = at + u32(isJson);
        let plain = 0;
        do {
          const bytes = v128.load(from + plain);
          v128.store(to + plain, bytes);
          const odd = v128.or(i8x16.eq(bytes, quotes), i8x16.eq(bytes, signs));
          const found = i8x16.bitmask(v128.or(odd, i8x16.le_u(bytes, controls)));
          plain += ctz(found | 0x10000);
          if (found !== 0) break;
        } while (plain < length);
        if (!isJson) {
          // Each of these is negative if the text needs a closer look.
          const ends =
            ((load<i8>(from) as i32) - 0x21) | ((load<i8>(from + length - 1) as i32) - 0x21);
          const isPlain = ((plain - length) | (length - 1) | ends) >= 0;
          end = isPlain ? to + length : writeCsvText(at, from, length, separator);
        } else {
          end =
            plain >= length ? to + length : writeEscaped(to + plain, from + plain, from + length);
          store<u8>(at, QUOTE);
          store<u8>(end++, QUOTE);
        }
      }
    } else if ((kind | 2) === DATE) {
      const value = load<f64>(values + (row << 3));
      if (Number.isNaN(value)) {
        store<u32>(at, missing);
        if (load<u32>(cell, PLACES) === 0) end = at + missingBytes;
      } else if (kind === NUMBER) {
        end = inline.always(writeDecimal(at, value));
      } else {
        store<u8>(at, QUOTE);
        end = writeTime(at + u32(isJson), value);
        if (isJson && end !== 0) store<u8>(end++, QUOTE);
      }
    } else if (kind === END) {
      out = at;
      cell = plan;
      rows += 4;
      if (rows === rowsEnd || out >= full) break;
      row = load<u32>(rows);
      continue;
    } else if (kind === BIGINT) {
      end = writeInteger(at, load<i64>(values + (row << 3)));
    } else if (kind === BOOLEAN) {
      const truth = load<u32>(values + (row << 2));
      store<u64>(at, truth === 2 ? (missing as u64) : truth === 1 ? TRUE : FALSE);
      end = at + (truth === 2 ? missingBytes : 5 - truth);
    } else if (kind === DECIMAL) {
      const digits = load<f64>(values + (row << 3));
      store<u32>(at, missing);
      end = Number.isNaN(digits)
        ? at + missingBytes
        : writeScaled(at, digits, load<u32>(cell, PLACES));
    } else if ((kind | 1) === NANOS) {
      const value = load<i64>(values + (row << 3));
      if (value === i64.MIN_VALUE) {
        store<u32>(at, missing);
        end = at + missingBytes;
      } else if (kind === OPTIONAL_BIGINT) {
        end = writeInteger(at, value);
      } else {
        store<u8>(at, QUOTE);
        end = writeNanos(at + u32(isJson), value);
        if (isJson) store<u8>(end++, QUOTE);
      }
    } else if (kind === DAY) {
      const time = load<f64>(values + (row << 3));
      if (Number.isNaN(time)) {
        store<u32>(at, missing);
        end = at + missingBytes;
      } else if (floor(time / DAY_MS) * DAY_MS === time) {
        store<u8>(at, QUOTE);
        if (writeTime(at + u32(isJson), time) !== 0) end = at + u32(isJson) + DAY_BYTES;
        if (isJson && end !== 0) store<u8>(end++, QUOTE);
      }
    } else if (kind === JSON_TEXT) {
      const from = load<u32>(values + row * load<u32>(cell, PLACES));
      store<u32>(at, missing);
      end =
        from === 0 ? at + missingBytes : copyJson(from, at, limit - ROOM_BYTES, limit - ROOM_BYTES);
    } else if (kind === RAW) {
      const place = load<u32>(cell, PLACES) + (row << 3);
      const length = load<u32>(place, 4);
      if ((length as u64) + at + SPARE_BYTES <= (limit as u64))
        end = copyBytes(values + load<u32>(place), length, at);
    } else if (kind === SKIP) {
      end = at;
      cell += CELL_BYTES * load<u8>(load<u32>(cell, PLACES) + load<u32>(values + (row << 2)));
    }
    if (end === 0) break;
    if (hasComma && (kind === NUMBER || kind === DECIMAL))
      for (let sign = at; sign < end; sign++) if (load<u8>(sign) === 0x2e) store<u8>(sign, 0x2c);
    out = end;
    cell += CELL_BYTES;
  }
  stoppedRow = rows;
  stoppedCell = cell;
  return out;
}

/** Keeps the compiler from removing the loop of `readAhead`. */
export let touched: u32 = 0;

/** Loads the texts of a cell with codes. Cache misses overlap in this loop, and not in `write`. */
export function readAhead(cell: usize, rows: usize, rowsEnd: usize): void {
  const bytes = load<u32>(cell, VALUES);
  const places = load<u32>(cell, PLACES);
  const codes = load<u32>(cell, CODES);
  let sum: u32 = 0;
  for (; rows < rowsEnd; rows += 4)
    sum ^= load<u8>(bytes + load<u32>(places + (load<u32>(codes + (load<u32>(rows) << 2)) << 3)));
  touched = sum;
}

/** Writes a `Decimal` as its `toString` does. */
function writeScaled(at: usize, digits: f64, scale: u32): usize {
  store<u8>(at, 0x2d);
  at += usize(digits < 0);
  let left = abs(digits) as u64;
  let count: u32 = 1;
  for (let power: u64 = 10; power <= left; power *= 10) count++;
  const end = at + max(count, scale + 1) + u32(scale > 0);
  for (let to = end; to > at; left /= 10) {
    store<u8>(--to, 0x30 + ((left % 10) as u32));
    if (to === end - scale) store<u8>(--to, 0x2e);
  }
  return end;
}

/** Whether the character that begins here may be white space beyond ASCII. */
function mayBeSpace(at: usize): bool {
  const start = bswap<u32>(load<u16>(at)) >> 16;
  const isPunctuation = start === 0xe280 || start === 0xe281 || start === 0xe380;
  return isPunctuation || start === 0xc2a0 || start === 0xe19a || start === 0xefbb;
}

function isSpace(byte: u32): bool {
  return byte === BLANK || byte - 9 < 5;
}

/** Writes a text as `csv-cell.ts` does. Returns 0 if that must decide whether it needs quotes. */
function writeCsvText(at: usize, from: usize, length: usize, separator: i32): usize {
  const end = from + length;
  let needsQuotes = length === 0 || isSpace(load<u8>(from)) || isSpace(load<u8>(end - 1));
  let to = at + 1;
  for (let next = from; next < end;) {
    const bytes = v128.load(next);
    v128.store(to, bytes);
    const quotes = i8x16.bitmask(i8x16.eq(bytes, i8x16.splat(QUOTE as i8)));
    const breaks = v128.or(i8x16.eq(bytes, i8x16.splat(10)), i8x16.eq(bytes, i8x16.splat(13)));
    const signs = i8x16.bitmask(v128.or(breaks, i8x16.eq(bytes, i8x16.splat(separator as i8))));
    const count = min(ctz(quotes | 0x8000) + 1, (end - next) as i32);
    if ((quotes | signs) << (32 - count) !== 0) needsQuotes = true;
    next += count;
    to += count;
    if (load<u8>(next - 1) === QUOTE) store<u8>(to++, QUOTE);
  }
  if (needsQuotes) {
    store<u8>(at, QUOTE);
    store<u8>(to, QUOTE);
    return to + 1;
  }
  if (mayBeSpace(from) || mayBeSpace(end - 2) || mayBeSpace(end - 3)) return 0;
  for (let i: usize = 0; i < length; i += 16) v128.store(at + i, v128.load(from + i));
  return at + length;
}

/** Writes the text in [from, end) as `JSON.stringify` does, without the quotes around it. */
function writeEscaped(to: usize, from: usize, end: usize): usize {
  while (from < end) {
    const bytes = v128.load(from);
    v128.store(to, bytes);
    const quotes = i8x16.eq(bytes, i8x16.splat(QUOTE as i8));
    const signs = v128.or(quotes, i8x16.eq(bytes, i8x16.splat(BACKSLASH as i8)));
    const found = i8x16.bitmask(v128.or(signs, i8x16.lt_u(bytes, i8x16.splat(BLANK as i8))));
    const count = min(ctz(found | 0x10000), (end - from) as i32);
    from += count;
    to += count;
    if (count === 16 || from === end) continue;
    const byte = load<u8>(from++) as i32;
    store<u8>(to, BACKSLASH);
    if (byte >= BLANK || (byte >= 8 && byte <= 13 && byte !== 11)) {
      // The letters of the bytes 8 to 13: b, t, n, none, f, r.
      const letter = ((0x7266006e7462 as u64) >> (((byte - 8) << 3) as u64)) as u32;
      store<u8>(to, byte >= BLANK ? byte : letter, 1);
      to += 2;
    } else {
      store<u32>(to, 0x30303075 + ((byte >> 4) << 24), 1);
      store<u8>(to, (byte & 15) + ((byte & 15) < 10 ? 0x30 : 0x57), 5);
      to += 6;
    }
  }
  return to;
}

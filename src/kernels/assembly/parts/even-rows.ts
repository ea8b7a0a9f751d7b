/**
 * Finds CSV rows that all have as many fields, and one line each, as nearly all rows do. It first
 * lists the ends of all fields in 4 KiB, and then cuts the list into rows. No branch depends on the
 * length of a field or a row, so it is about twice as fast as the general search.
 *
 * Loops are exported so that they stay functions, which keep their variables in registers.
 *
 *     room   [for each byte: the indices of its set bits][the ends of the fields]       u16
 */

import { bitsOf } from "./byte-bits";
import {
  FIELD_ENDS,
  FIELDS,
  NEXT,
  NUMBERS_BEFORE_ENDS,
  parities,
  withoutLineEnds,
} from "./csv-bits";

const LIST: usize = 256 * 16;
/** Line ends are counted in lanes of one byte, four in each step. */
const STEPS_MAX = 63;
const CR: u8 = 0x0d;

export function prepare(room: usize): void {
  for (let byte: u32 = 0; byte < 256; byte++)
    for (let rest = byte, at = room + (byte << 4); rest !== 0; rest &= rest - 1, at += 2)
      store<u16>(at, ctz(rest));
}

/** Appends `first` plus the index of each set bit of a byte. */
function listBits(byte: u32, room: usize, first: v128, list: usize): usize {
  v128.store(list, i16x8.add(v128.load(room + (byte << 4)), first));
  return list + (popcnt(byte) << 1);
}

function bitsIn(one: v128, other: v128): u32 {
  return i8x16.bitmask(one) | (i8x16.bitmask(other) << 16);
}

/** How many line ends `listEnds` has seen, also within quotes. */
let lines = 0;

/** Lists the fields' ends in [at, stop). Returns the end of the list; 0 for a misplaced quote. */
function listEnds(
  at: usize,
  stop: usize,
  separator: i32,
  quote: i32,
  lineEnd: i32,
  room: usize,
): usize {
  const separators = i8x16.splat(separator as i8);
  const quotes = i8x16.splat(quote as i8);
  const lineEnds = i8x16.splat(lineEnd as i8);
  // V8 would build a constant vector anew at each use.
  const eights = i16x8.splat((8 + (separator >> 8)) as i16);
  let first = i16x8.splat(0);
  let counts = i8x16.splat(0);
  let list = room + LIST;
  // After the previous 64 bytes: 1 if a quote has just closed, and -2 within quotes.
  let state: i64 = 0;
  let before: u64 = -1;
  for (; at < stop; at += 64) {
    const a = v128.load(at);
    const b = v128.load(at, 16);
    const c = v128.load(at, 32);
    const d = v128.load(at, 48);
    const endsA = i8x16.eq(a, lineEnds);
    const endsB = i8x16.eq(b, lineEnds);
    const endsC = i8x16.eq(c, lineEnds);
    const endsD = i8x16.eq(d, lineEnds);
    counts = i8x16.sub(counts, i8x16.add(i8x16.add(endsA, endsB), i8x16.add(endsC, endsD)));
    let low = inline.always(
      bitsIn(v128.or(endsA, i8x16.eq(a, separators)), v128.or(endsB, i8x16.eq(b, separators))),
    );
    let high = inline.always(
      bitsIn(v128.or(endsC, i8x16.eq(c, separators)), v128.or(endsD, i8x16.eq(d, separators))),
    );
    const someQuotes = v128.or(
      v128.or(i8x16.eq(a, quotes), i8x16.eq(b, quotes)),
      v128.or(i8x16.eq(c, quotes), i8x16.eq(d, quotes)),
    );
    if (state !== 0 || (i8x16.bitmask(someQuotes) !== 0 && quote >= 0)) {
      // The rules are those of `findRows`.
      const delimiters = (low as u64) | ((high as u64) << 32);
      const quoteBits = inline.always(bitsOf(at, quotes));
      const inside = inline.always(parities(quoteBits)) ^ ((state >> 63) as u64);
      const closes = quoteBits & ~inside;
      const positions = delimiters & ~inside;
      const mayOpen = ((positions | closes) << 1) | (before >> 63) | ((state & 1) as u64);
      if ((quoteBits & inside & ~mayOpen) !== 0) return 0;
      const afterQuotes = ((closes << 1) | ((state & 1) as u64)) & ~(delimiters | quoteBits);
      if (afterQuotes !== 0 && inline.always(withoutLineEnds(afterQuotes, at, lineEnd as u8)) !== 0)
        return 0;
      state = (((inside as i64) >> 63) << 1) | ((closes >> 63) as i64);
      low = positions as u32;
      high = (positions >> 32) as u32;
    }
    before = (high as u64) << 32;
    list = inline.always(listBits(low & 255, room, first, list));
    first = i16x8.add(first, eights);
    list = inline.always(listBits((low >> 8) & 255, room, first, list));
    first = i16x8.add(first, eights);
    list = inline.always(listBits((low >> 16) & 255, room, first, list));
    first = i16x8.add(first, eights);
    list = inline.always(listBits(low >> 24, room, first, list));
    first = i16x8.add(first, eights);
    list = inline.always(listBits(high & 255, room, first, list));
    first = i16x8.add(first, eights);
    list = inline.always(listBits((high >> 8) & 255, room, first, list));
    first = i16x8.add(first, eights);
    list = inline.always(listBits((high >> 16) & 255, room, first, list));
    first = i16x8.add(first, eights);
    list = inline.always(listBits(high >> 24, room, first, list));
    first = i16x8.add(first, eights);
  }
  const sums = i32x4.extadd_pairwise_i16x8_u(i16x8.extadd_pairwise_i8x16_u(counts));
  const halves = i64x2.extract_lane(sums, 0) + i64x2.extract_lane(sums, 1);
  lines = (halves + (halves >> 32)) as i32;
  return list;
}

/** Copies four ends for each row. They may overwrite the numbers before the next row's ends. */
export function copyEnds(
  ends: usize,
  last: usize,
  step: usize,
  row: usize,
  stride: usize,
  from: i32,
): void {
  v128.store(row, i32x4.splat(from), FIELD_ENDS);
  const firsts = v128.load(row, FIELD_ENDS);
  for (; ends < last; ends += step, row += stride)
    v128.store(row, i32x4.add(v128.load16x4_u(ends), firsts), FIELD_ENDS);
}

/** Whether one of the rows of `endRows` may have "\r" before its line end. */
let hasReturns = false;

/** Writes the numbers before the ends of each row. Returns 0 if each ends with a line end. */
export function endRows(
  ends: usize,
  last: usize,
  step: usize,
  row: usize,
  stride: usize,
  at: usize,
  next: i32,
  facts: u64,
  lineEnd: i32,
): i32 {
  // The lower byte gets no bit from a line end. The sign comes from a byte below 14 before it.
  let seen = 0;
  for (; ends < last; ends += step, row += stride, facts += 1 << 32) {
    const end = load<u16>(ends) as i32;
    seen |=
      ((load<u8>(at + end) as i32) ^ lineEnd) | (((load<u8>(at + end - 1) as i32) - 14) & ~0xff);
    store<i32>(row, next + end, NEXT);
    store<u64>(row, facts, FIELDS);
  }
  hasReturns = seen < 0;
  return seen & 0xff;
}

function trimReturns(block: usize, row: usize, stop: usize, stride: usize): void {
  for (let at = row + stride - 4; at < stop; at += stride) {
    let end = load<u32>(at);
    while (end > 0 && load<u8>(block + end - 1) === CR) end--;
    store<u32>(at, end);
  }
}

/**
 * Fills the empty table of `findRows` with rows that end before `limit`, and stops before 4 KiB in
 * which one is uneven. Returns whether it has stopped because the table is about full.
 */
export function findEvenRows(
  block: usize,
  start: i32,
  limit: i32,
  separator: i32,
  quote: i32,
  lineEnd: i32,
  rowNumbers: i32,
  rowsMax: i32,
  table: usize,
  found: usize,
  room: usize,
): bool {
  const stride = (rowNumbers as usize) << 2;
  const columns = rowNumbers - NUMBERS_BEFORE_ENDS;
  const list = room + LIST;
  let count = 0;
  store<u64>(found, 0);
  for (let from = start; limit - from >= 64;) {
    const at = block + from;
    const stop = at + (min(STEPS_MAX, (limit - from) >> 6) << 6);
    const listEnd = listEnds(at, stop, separator, quote, lineEnd, room);
    const rows = lines;
    if (listEnd === 0 || rows === 0) break;
    if (count + rows > rowsMax) return count > 0;
    let step: usize = 2;
    while (list + step < listEnd && load<u8>(at + load<u16>(list + step - 2)) !== lineEnd)
      step += 2;
    const width = (step >> 1) as i32;
    const last = list + step * rows;
    if (width < max(2, columns) || last > listEnd) break;
    const first = table + count * stride;
    for (let column = 0; column < columns; column += 4)
      copyEnds(list + 2 * column, last, step, first + 4 * column, stride, from);
    const facts = (width as u64) | ((count as u64) << 32);
    const others = endRows(
      list + step - 2,
      last,
      step,
      first,
      stride,
      at,
      from + 1,
      facts,
      lineEnd,
    );
    const row = first + rows * stride;
    if (hasReturns && width === columns && lineEnd !== CR) trimReturns(block, first, row, stride);
    count += rows;
    // Each of the line ends has ended a row of this width, so there is none within a row.
    if (others !== 0) break;
    store<i32>(found, count);
    store<i32>(found, count, 4);
    if (count + rows > rowsMax) return true;
    from = load<i32>(row - stride, NEXT);
  }
  return false;
}

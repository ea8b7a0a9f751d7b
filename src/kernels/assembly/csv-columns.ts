/**
 * Reads a field of all rows that `csv.ts` has found, as a column of a batch. A cell that needs a
 * closer look is left to JavaScript: its row is added to `odd`, and each function returns how many
 * rows that are. A row that lacks the field must have any offset of the block in its place.
 *
 *     start       where the field begins in the first row
 *     ends        the field's end in the first row of the table of `csv.ts`
 *     nexts       the number in that table which, plus `skip`, is its start in the second row
 *     mayLack     whether an empty cell stands for a missing value
 */

import { copyBytes } from "./parts/copy-bytes";

export {
  lacks,
  prepare,
  readBigints,
  readDecimals,
  readDigits,
  readNumbers,
  readTimes,
  setDecimal,
} from "./parts/csv-numbers";

/** As in `line-filter.ts`. */
const BY_HASH: u32 = 1;
const BLANK: u8 = 0x20;
const EQUALS: u8 = 0x3d;
const LETTER_N = 0x4e;
/** The bytes of two words, as little-endian integers. */
const NA: u16 = 0x414e;
const NULL: u32 = 0x4c4c554e;

/**
 * Lists the rows that have another width, or that `LineFilter.passes` does not rule out by their
 * first four bytes. `filter` has its `tables`. `row` is the first row of the table of `csv.ts`.
 */
export function findDoubtful(
  block: usize,
  start: u32,
  row: usize,
  stride: usize,
  count: u32,
  width: i32,
  quote: i32,
  filter: usize,
  odd: usize,
): u32 {
  let odds: u32 = 0;
  for (let index: u32 = 0; index < count; index++, row += stride) {
    const text = load<u32>(block + start + u32((load<u8>(block + start) as i32) === quote));
    const way = load<u8>(filter + (text & 0xff)) as u32;
    const prefix = ((text & 31) << 10) | ((text >> 3) & 0x3e0) | ((text >> 16) & 31);
    const hasPrefix = ((load<u8>(filter + prefix, 256) as u32) >> ((text >> 24) & 7)) & 1;
    store<u32>(odd + (odds << 2), index);
    odds += u32(load<i32>(row, 4) !== width) | u32(way > BY_HASH) | (way & hasPrefix);
    start = load<u32>(row);
  }
  return odds;
}

/** What an empty cell is. With 0, it is odd. */
const IS_MISSING = 1;
const IS_TEXT = 2;

/**
 * Writes the address and the length of each text, without its quotes. `marks` has a byte for each
 * byte: not 0 if a text that begins with it may not stand for itself, and has up to so many bytes;
 * -1 for any length, as the quote has it.
 */
export function findTexts(
  block: usize,
  start: u32,
  ends: usize,
  nexts: usize,
  skip: u32,
  stride: usize,
  count: u32,
  marks: usize,
  places: usize,
  odd: usize,
  quote: i32,
  empty: i32,
): u32 {
  const stop = places + (count << 3);
  const firstOdd = odd;
  for (let at = places; at < stop; at += 8, ends += stride, nexts += stride) {
    let from = block + start;
    let length = (load<u32>(ends) - start) as i32;
    start = load<u32>(nexts) + skip;
    store<u32>(at, from);
    store<i32>(at, length, 4);
    let first = load<u8>(from) as i32;
    if ((length as u32) > (load<i8>(marks + first) as i32 as u32)) continue;
    // The blank in `"a", "b"` is no part of a text.
    if (first === (BLANK as i32) && length > 3 && (load<u8>(from, 1) as i32) === quote) {
      first = quote;
      from++;
      length--;
    }
    if (
      empty === IS_TEXT &&
      (length === 0 || (length === 2 && (load<u16>(from) as i32) === quote * 257))
    ) {
      store<i32>(at, 0, 4);
      continue;
    }
    if (length <= 0) {
      store<i32>(at, -1, 4);
      if (empty === IS_MISSING) continue;
    } else if (first === quote && length > 2) {
      store<u32>(at, from + 1);
      store<i32>(at, length - 2, 4);
      if (inline.always(firstOf(quote, from + 1, length - 1)) === length - 2) continue;
      if (unquote(at, quote)) continue;
    } else if (standsForItself(from, length, quote)) {
      continue;
    }
    store<u32>(odd, (at - places) >> 3);
    odd += 4;
  }
  return ((odd - firstOdd) >> 2) as u32;
}

/** A second look at a text with a mark. Blanks matter before a quote, and "N" in two words. */
function standsForItself(from: usize, length: i32, quote: i32): bool {
  const first = load<u8>(from) as i32;
  if (first === quote) return false;
  if (first === LETTER_N) return length === 2 ? load<u16>(from) !== NA : load<u32>(from) !== NULL;
  let at = from;
  while (at < from + length && load<u8>(at) === BLANK) at++;
  return at > from && (load<u8>(at) as i32) !== quote;
}

/** Where the next text goes that had to be decoded, and where the room for these ends. */
export let decodedEnd: usize = 0;
let decodedLimit: usize = 0;

export function decodeInto(start: usize, limit: usize): void {
  decodedEnd = start;
  decodedLimit = limit;
}

/** Copies the text of a place with one quote for each two. False if it is unusual in any way. */
function unquote(place: usize, quote: i32): bool {
  let from = load<u32>(place) as usize;
  const end = from + load<u32>(place, 4);
  const fits = decodedEnd + (end - from) + 16 <= decodedLimit;
  if (!fits || (load<u8>(end) as i32) !== quote || load<u8>(from) === EQUALS) return false;
  let to = decodedEnd;
  while (from < end) {
    const plain = min<u32>(firstOf(quote, from, end - from), end - from);
    to = copyBytes(from, plain, to);
    from += plain;
    if (from === end) break;
    if (from + 1 === end || (load<u8>(from, 1) as i32) !== quote) return false;
    store<u8>(to++, quote);
    from += 2;
  }
  store<u32>(place, decodedEnd);
  store<u32>(place, to - decodedEnd, 4);
  decodedEnd = to;
  return true;
}

/** The index of a byte; at least `length` if there is none. */
function firstOf(byte: i32, from: usize, length: u32): u32 {
  for (let at: u32 = 0; at < length; at += 16) {
    const found = i8x16.bitmask(i8x16.eq(v128.load(from + at), i8x16.splat(byte as i8)));
    if (found !== 0) return at + (ctz(found) as u32);
  }
  return length;
}

/**
 * Finds the rows and fields of CSV, 64 bytes at a time.
 *
 *     table    [next row][fields][lines before][end of field 0][end of field 1]...   i32, per row
 *              all as offsets in the block
 *     found    [rows in the table][lines that end in them]                           i32
 */

import { bitsOf } from "./parts/byte-bits";
import {
  FIELD_ENDS,
  FIELDS,
  LINE,
  NEXT,
  NUMBERS_BEFORE_ENDS,
  parities,
  withoutLineEnds,
} from "./parts/csv-bits";

export { copyEnds, endRows, findEvenRows, prepare } from "./parts/even-rows";

const CR: u8 = 0x0d;
const TWO_ZEROS: u32 = 0x3030;

/** For each set bit, writes `from` plus the bit's index. It may write up to three extra numbers. */
function writePositions(bits: u64, from: i32, target: usize): void {
  let rest = bits;
  const end = target + ((popcnt(bits) as usize) << 2);
  // Four at a time, because a loop that ends at the last bit would be mispredicted.
  for (let at = target; at < end; at += 16) {
    store<i32>(at, from + (ctz(rest) as i32));
    rest &= rest - 1;
    store<i32>(at, from + (ctz(rest) as i32), 4);
    rest &= rest - 1;
    store<i32>(at, from + (ctz(rest) as i32), 8);
    rest &= rest - 1;
    store<i32>(at, from + (ctz(rest) as i32), 12);
    rest &= rest - 1;
  }
}

/**
 * Adds rows to the table, as `findRows` in find-rows.ts does, until the table has `rowsMax` rows. A
 * row takes `rowNumbers` i32 values. Stops before a row with a misplaced quote. `separator` and
 * `quote` are -1 if the file has none.
 */
export function findRows(
  block: usize,
  start: i32,
  limit: i32,
  end: i32,
  separator: i32,
  quote: i32,
  lineEnd: i32,
  rowBytesMax: i32,
  rowNumbers: i32,
  rowsMax: i32,
  table: usize,
  found: usize,
): void {
  const separators = i8x16.splat(separator as i8);
  const quotes = i8x16.splat(quote as i8);
  const lineEnds = i8x16.splat(lineEnd as i8);
  const hasQuotes: u64 = quote < 0 ? 0 : -1;
  const hasSeparators: u64 = separator < 0 ? 0 : -1;
  const stride = (rowNumbers as usize) << 2;
  const columns = rowNumbers - NUMBERS_BEFORE_ENDS;
  let count = load<i32>(found);
  if (count === rowsMax) return;
  let lines = load<i32>(found, 4);
  let row = table + (count as usize) * stride;
  let rowStart = start;
  let fields = 0;
  let linesBefore = lines;
  // The state after the previous 64 bytes.
  let wasInside: u64 = 0;
  let wasClose: u64 = 0;
  let mayOpen: u64 = 1;
  for (let from = start; from < end; from += 64) {
    const at = block + (from as usize);
    const quoteBits = bitsOf(at, quotes) & hasQuotes;
    const ends = bitsOf(at, lineEnds);
    const inside = parities(quoteBits) ^ wasInside;
    const closes = quoteBits & ~inside;
    const delimiters = (bitsOf(at, separators) & hasSeparators) | ends;
    let positions = delimiters & ~inside;
    // An opening quote must follow the end of a field, or a closing quote. In the second case, the
    // two quotes stand for one literal quote.
    const before = positions | closes;
    let faults = quoteBits & inside & ~((before << 1) | mayOpen);
    const afterQuotes = ((closes << 1) | wasClose) & ~(delimiters | quoteBits);
    if (afterQuotes !== 0) faults |= withoutLineEnds(afterQuotes, at, lineEnd as u8);
    // Ignore everything from the first misplaced quote on.
    if (faults !== 0) positions &= (faults & -faults) - 1;
    if (end - from < 64) positions &= ((1 as u64) << ((end - from) as u64)) - 1;
    for (let rowEnds = positions & ends; ; rowEnds &= rowEnds - 1) {
      // The field ends that belong to this row.
      const part = rowEnds === 0 ? positions : positions & (rowEnds ^ (rowEnds - 1));
      writePositions(part, from, row + FIELD_ENDS + ((min(fields, columns) as usize) << 2));
      fields += popcnt(part) as i32;
      if (rowEnds === 0) break;
      positions ^= part;
      const position = ctz(rowEnds);
      const next = from + (position as i32) + 1;
      let last = next - 1;
      if (lineEnd !== (CR as i32)) {
        while (last > rowStart && load<u8>(block + (last as usize) - 1) === CR) last--;
      }
      store<i32>(row + FIELD_ENDS + ((min(fields - 1, columns) as usize) << 2), last);
      if (next - rowStart > rowBytesMax) return;
      store<i32>(row, next, NEXT);
      store<i32>(row, last === rowStart ? 0 : fields, FIELDS);
      store<i32>(row, linesBefore, LINE);
      linesBefore = lines + (popcnt(ends << (63 - position)) as i32);
      count++;
      store<i32>(found, count);
      store<i32>(found, linesBefore, 4);
      if (next >= limit || count === rowsMax) return;
      row += stride;
      rowStart = next;
      fields = 0;
    }
    if (faults !== 0) return;
    lines += popcnt(ends) as i32;
    wasInside = ((inside as i64) >> 63) as u64;
    mayOpen = before >> 63;
    wasClose = closes >> 63;
  }
}

/**
 * True if a cell of a column begins with a zero and another digit, also within quotes. It is a loop
 * of its own, so that a job that accepts such cells does not pay for it.
 */
export function hasLeadingZero(
  block: usize,
  start: i32,
  table: usize,
  count: i32,
  rowNumbers: i32,
  field: i32,
  quote: i32,
): bool {
  if (count === 0) return false;
  const stride = (rowNumbers as usize) << 2;
  // A cell begins after the field before it, and the first one where the row before it ends.
  let at = table + (field === 0 ? NEXT : FIELD_ENDS + (((field - 1) as usize) << 2));
  const stop = at + stride * (field === 0 ? count - 1 : count);
  if (field === 0 && beginsWithZero(block + start, quote)) return true;
  // A row that lacks the field has any number in its place, which must not lead out of the block.
  const last = load<u32>(table + stride * (count - 1), NEXT);
  for (const cells = block + u32(field > 0); at < stop; at += stride) {
    const offset = load<u32>(at);
    if (offset < last && inline.always(beginsWithZero(cells + offset, quote))) return true;
  }
  return false;
}

function beginsWithZero(from: usize, quote: i32): bool {
  let pair = load<u16>(from) as u32;
  if ((pair & 0xff) === (quote as u32)) pair = load<u16>(from, 1);
  // The first byte becomes the highest, so only "00" to "09" give a small number.
  return rotr<u32>(pair ^ TWO_ZEROS, 8) <= 9;
}

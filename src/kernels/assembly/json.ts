/**
 * Finds named properties in lines that each hold a JSON object, and checks the whole line as
 * `JSON.parse` does. A line that it cannot validate is left to `JSON.parse`.
 *
 *     names    [name, then zeros][its length]                        31 bytes and a byte each;
 *              the length has 128 more if other spellings count
 *     gaps     [its first 32 bytes][length u32][index of its name]   64 bytes each
 *     starts   [start of line 0][start of line 1]...[end]            u32
 *     cells    [kind u32][start u32][end u32][unused]                for each line and name, or
 *              [kind u32][start u32][value f64]                           for a number
 *
 * A *gap* is the text before a property's value, such as `{"id":` or `, "url": `. Most lines have
 * the same gaps as the previous line. Then one comparison validates a gap and identifies its
 * property.
 */

import { decimalIn, longDecimalIn, safeIntegerIn } from "./parts/decimal";
import {
  ABSENT,
  ESCAPED,
  FALSE,
  NULL,
  NUMBER,
  OBJECT,
  OTHER,
  TEXT,
  TRUE,
  UNSURE,
  WORD,
} from "./parts/json-cells";
import { findItems } from "./parts/json-items";
import { beginNames, indexOfName, looseIndexOfName, OTHER_SPELLING } from "./parts/json-names";
import {
  CLOSE_OBJECT,
  COLON,
  COMMA,
  digitsEnd,
  isDigit,
  LETTERS_FALS,
  LETTERS_NULL,
  LETTERS_TRUE,
  MINUS,
  NEWLINE,
  nestedEnd,
  OPEN_ARRAY,
  OPEN_OBJECT,
  POINT,
  plainEnd,
  QUOTE,
  RETURN,
  SPACE,
  scalarEnd,
  skipSpace,
  stringEnd,
  wordEnd,
} from "./parts/json-values";

const CELL_BYTES: usize = 16;
const GAP_BYTES: usize = 64;
const GAP_LENGTH: usize = 32;
const GAP_INDEX: usize = 36;
/** If an object has more properties than this, the extra properties share the last stored gap. */
const GAPS_MAX: usize = 128;

/** Whether the bytes at `at` equal a stored gap. A gap of more than 32 bytes never matches. */
function isGapAt(at: usize, gap: usize): bool {
  const low = i8x16.bitmask(i8x16.eq(v128.load(at), v128.load(gap)));
  const high = i8x16.bitmask(i8x16.eq(v128.load(at, 16), v128.load(gap, 16)));
  return ctz(~(low | (high << 16))) >= load<i32>(gap, GAP_LENGTH);
}

/**
 * Reads a gap that begins with the byte `mark`, and stores it at `gap`; false if there is none at
 * `from`.
 */
function readGap(from: usize, mark: u8, gap: usize, names: usize, count: i32): bool {
  const first = skipSpace(from);
  if (load<u8>(first) !== mark) return false;
  const quote = skipSpace(first + 1);
  if (load<u8>(quote) !== QUOTE) return false;
  const end = plainEnd(quote + 1);
  if (load<u8>(end) !== QUOTE) return false;
  const colon = skipSpace(end + 1);
  if (load<u8>(colon) !== COLON) return false;
  v128.store(gap, v128.load(from));
  v128.store(gap, v128.load(from, 16), 16);
  store<u32>(gap, (skipSpace(colon + 1) - from) as u32, GAP_LENGTH);
  const index = indexOfName(quote + 1, (end - quote - 1) as i32, names, count);
  store<i32>(gap, index === -1 ? looseIndexOfName(quote + 1, end, names, count) : index, GAP_INDEX);
  return true;
}

/** Not 0 if a property has not been in the place that its name has in `names`. */
let misplaced: i32 = 0;

/** Not 0 if a property has had no name in `names`, or the name of an earlier one. */
let others: u32 = 0;

/** Whether a property of a line may be a `WORD`. */
let takesWords: bool = false;

/** For the latest call of `readLines` or `readObjects`. */
export function areInOrder(): bool {
  return misplaced === 0;
}

export function hasOthers(): bool {
  return others !== 0;
}

/** Reads the object at `from`; returns its end, or 0 if `JSON.parse` has to read it. */
function readObject(from: usize, names: usize, count: i32, gaps: usize, cells: usize): usize {
  const lastGap = gaps + (GAPS_MAX - 1) * GAP_BYTES;
  let gap = gaps;
  let at = from;
  let place = 0;
  while (true) {
    if (!isGapAt(at, gap) && !readGap(at, gap === gaps ? OPEN_OBJECT : COMMA, gap, names, count)) {
      at = skipSpace(at);
      return gap !== gaps && load<u8>(at) === CLOSE_OBJECT ? at + 1 : 0;
    }
    let start = at + (load<u32>(gap, GAP_LENGTH) as usize);
    if (load<u8>(start) <= SPACE) start = skipSpace(start);
    const byte = load<u8>(start);
    let kind = OTHER;
    if (byte === QUOTE) {
      at = inline.always(plainEnd(start + 1));
      kind = load<u8>(at) === QUOTE ? TEXT : ESCAPED;
      if (kind === TEXT) at++;
      else at = stringEnd(at);
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      at = nestedEnd(start);
      if (byte === OPEN_OBJECT) kind = OBJECT;
    } else {
      at = inline.always(scalarEnd(start));
      kind = NUMBER;
    }
    if (at === 0) {
      at = takesWords ? wordEnd(start) : 0;
      if (at === 0) return 0;
      kind = WORD;
    }
    const index = load<i32>(gap, GAP_INDEX);
    misplaced |= index ^ place++;
    if (index !== -1) {
      // As in `JSON.parse`, the last of several values with the same name counts.
      const cell = cells + ((index & ~OTHER_SPELLING) as usize) * CELL_BYTES;
      // Which of several spellings counts is left to JavaScript.
      if (index >= OTHER_SPELLING && load<u32>(cell) !== ABSENT) return 0;
      others |= load<u32>(cell, 4);
      store<u32>(cell, kind);
      store<u32>(cell, start as u32, 4);
      store<u32>(cell, at as u32, 8);
    } else others = 1;
    if (load<u8>(at) === CLOSE_OBJECT) return at + 1;
    if (gap < lastGap) gap += GAP_BYTES;
  }
}

/** Parses numbers, booleans and nulls in the cells [from, to). */
function readValues(from: usize, to: usize): void {
  for (let cell = from; cell < to; cell += CELL_BYTES) {
    const kind = load<u32>(cell);
    const start = load<u32>(cell, 4) as usize;
    const length = load<i32>(cell, 8) - (start as i32);
    if (kind !== NUMBER) {
      if (kind === WORD)
        store<f64>(cell, length === 3 ? NaN : length === 8 ? Infinity : -Infinity, 8);
      continue;
    }
    const letters = load<u32>(start);
    if (letters === LETTERS_NULL) store<u32>(cell, NULL);
    else if (letters === LETTERS_TRUE) store<u32>(cell, TRUE);
    else if (letters === LETTERS_FALS) store<u32>(cell, FALSE);
    else {
      const sign = load<u8>(start) === MINUS ? 1 : 0;
      let value = decimalIn(start + sign, length - sign, POINT);
      if (Number.isNaN(value)) value = longDecimalIn(start + sign, length - sign, POINT, false);
      if (Number.isNaN(value)) value = safeIntegerIn(start + sign, start + length);
      if (Number.isNaN(value)) store<u32>(cell, OTHER);
      else store<f64>(cell, sign === 1 ? -value : value, 8);
    }
  }
}

/** Makes numbers of the texts that are one, in a column's cells. */
export function unquoteNumbers(cells: usize, stride: usize, rows: u32, areWhole: bool): void {
  for (const stop = cells + rows * stride; cells < stop; cells += stride) {
    if (load<u32>(cells) !== TEXT) continue;
    const start = load<u32>(cells, 4) + 1;
    const end = load<u32>(cells, 8) - 1;
    const digits = start + u32(load<u8>(start) === MINUS);
    if (!isDigit(load<u8>(digits)) || scalarEnd(start) !== end) continue;
    if (areWhole && digitsEnd(digits) !== end) continue;
    store<u32>(cells, NUMBER);
    store<u32>(cells, start, 4);
    store<u32>(cells, end, 8);
    readValues(cells, cells + CELL_BYTES);
  }
}

function begin(names: usize, count: i32, gaps: usize): void {
  // Invalidates the stored gaps, because the previous call may have had other `names`.
  for (let gap: usize = 0; gap < GAPS_MAX; gap++) {
    store<i32>(gaps + gap * GAP_BYTES, i32.MAX_VALUE, GAP_LENGTH);
  }
  misplaced = 0;
  others = 0;
  beginNames(names, count);
}

/** Reads each object in the cells from `outer` on, as a line. False if one has to be parsed. */
export function readObjects(
  outer: usize,
  stride: usize,
  rows: u32,
  names: usize,
  count: i32,
  gaps: usize,
  cells: usize,
): bool {
  begin(names, count, gaps);
  let row = cells;
  for (const stop = outer + rows * stride; outer < stop; outer += stride) {
    const next = row + (count as usize) * CELL_BYTES;
    for (let cell = row; cell < next; cell += CELL_BYTES) store<u64>(cell, ABSENT);
    const start = load<u32>(outer, 4);
    const isEmpty = load<u32>(outer) !== OBJECT || load<u8>(start, 1) === CLOSE_OBJECT;
    if (!isEmpty && readObject(start, names, count, gaps, row) === 0) return false;
    row = next;
  }
  readValues(cells, row);
  return true;
}

/** See `findItems`. */
export function readItems(
  outer: usize,
  stride: usize,
  rows: u32,
  places: usize,
  cells: usize,
  itemsMax: i32,
): i32 {
  const items = findItems(outer, stride, rows, places, cells, itemsMax);
  if (items > 0) readValues(cells, cells + (items as usize) * CELL_BYTES);
  return items;
}

/**
 * Reads up to `linesMax` lines in [from, to), each of which must end in "\n", and skips empty
 * lines. Writes their starts and cells, and returns how many there are.
 */
export function readLines(
  from: usize,
  to: usize,
  lineBytesMax: usize,
  linesMax: i32,
  names: usize,
  count: i32,
  gaps: usize,
  starts: usize,
  cells: usize,
  allowsWords: bool,
): i32 {
  begin(names, count, gaps);
  takesWords = allowsWords;
  let at = from;
  let line = 0;
  let row = cells;
  while (at < to && line < linesMax) {
    if (load<u8>(at) === NEWLINE) {
      at++;
      continue;
    }
    store<u32>(starts + ((line++ as usize) << 2), at as u32);
    const next = row + (count as usize) * CELL_BYTES;
    for (let cell = row; cell < next; cell += CELL_BYTES) store<u64>(cell, ABSENT);
    let end = readObject(at, names, count, gaps, row);
    if (end !== 0 && load<u8>(end) !== NEWLINE) {
      end = skipSpace(end);
      if (load<u8>(end) === RETURN) end++;
    }
    if (end === 0 || load<u8>(end) !== NEWLINE || end - at > lineBytesMax) {
      store<u32>(row, UNSURE);
      end = newlineFrom(at);
    }
    at = end + 1;
    row = next;
  }
  store<u32>(starts + ((line as usize) << 2), at as u32);
  readValues(cells, row);
  return line;
}

/** The next "\n", which must exist. */
function newlineFrom(from: usize): usize {
  let at = from;
  while (true) {
    const found = i8x16.bitmask(i8x16.eq(v128.load(at), i8x16.splat(NEWLINE)));
    if (found !== 0) return at + (ctz(found) as usize);
    at += 16;
  }
}

/**
 * Folds a column of numbers into the states of its rows' groups (`groups.ts`), and writes states as
 * records of the shuffle (`aggregate/accumulators.ts`). NaN stands for a missing value.
 *
 *     count      [count]
 *     sum        [count][the rounded sum][what rounding has lost]        Knuth's two-sum
 *     squares    five doubles, each with what the one before has lost
 *     min, max   [the value, or NaN]
 *     others     see `choices.ts` and `value-log.ts`
 *     rests      [address of a sum, as f64][a value that its doubles cannot hold]...
 */

import { copyBytes } from "./parts/copy-bytes";
import { ADDEND_MAX, addTo, DIGITS } from "./parts/exact-sum";
import { writeKey, writeObjectKey } from "./parts/group-keys";
import { pinned } from "./parts/pinned";
import { unwritten, writePiece } from "./parts/value-pieces";
import { DATE, DECIMAL, INT64, powerOfTen, SMALL_NUMBERS, writeNumber } from "./parts/values";

// They stay functions, which keep their variables in registers.
export { writeKey, writeObjectKey, writeOtherPart } from "./parts/group-keys";
export { unwritten, writePiece } from "./parts/value-pieces";

const SQUARES_BYTES: usize = 40;
const SPLITTER: f64 = 134217729; // 2^27 + 1, which splits a double into halves (Dekker, 1971).

function valueAt(values: usize, rows: usize): f64 {
  return load<f64>(values + (load<u32>(rows) << 3));
}

/** Counts the rows that have a value; all rows if `values` is 0. */
export function count(size: usize, entries: usize, offset: u32, rows: usize, values: usize): void {
  for (let i: usize = 0; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    if (values === 0 || !Number.isNaN(valueAt(values, rows + i))) store<f64>(at, load<f64>(at) + 1);
  }
}

export function least(size: usize, entries: usize, offset: u32, rows: usize, values: usize): void {
  for (let i: usize = 0; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    const value = valueAt(values, rows + i);
    const old = load<f64>(at);
    if (value > old) continue;
    if (Number.isNaN(value)) continue;
    store<f64>(at, Number.isNaN(old) ? value : min(value, old));
  }
}

export function most(size: usize, entries: usize, offset: u32, rows: usize, values: usize): void {
  for (let i: usize = 0; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    const value = valueAt(values, rows + i);
    const old = load<f64>(at);
    if (value < old) continue;
    if (Number.isNaN(value)) continue;
    store<f64>(at, Number.isNaN(old) ? value : max(value, old));
  }
}

function addRest(rests: usize, at: usize, value: f64): usize {
  store<f64>(rests, at as f64);
  store<f64>(rests, value, 8);
  return rests + 16;
}

/** Returns the end of the rests. */
export function sum(
  size: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  values: usize,
  rests: usize,
): usize {
  const addendMax = pinned(ADDEND_MAX, rests);
  const one = pinned<f64>(1, rests);
  let i: usize = 0;
  // Integers and the digits of decimals lose nothing, which is quicker to check than to compute.
  for (; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    const value = valueAt(values, rows + i);
    if (!(abs(value) <= addendMax)) {
      if (Number.isNaN(value)) continue;
      break;
    }
    const old = load<f64>(at, 8);
    const total = old + value;
    if (total - old !== value) break;
    if (total - value !== old) break;
    store<f64>(at, total, 8);
    store<f64>(at, load<f64>(at) + one);
  }
  for (; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    let rest = valueAt(values, rows + i);
    if (abs(rest) <= addendMax) rest = inline.always(addTo(at + 16, addTo(at + 8, rest)));
    else if (Number.isNaN(rest)) continue;
    store<f64>(at, load<f64>(at) + one);
    // A sum that is NaN stays so without a rest.
    if (abs(rest) > 0) rests = addRest(rests, at + 8, rest);
  }
  return rests;
}

/** Adds NaN to the sums of the rows whose flag, a u32, is 1. */
export function addNaNs(size: usize, entries: usize, offset: u32, rows: usize, flags: usize): void {
  for (let i: usize = 0; i < size << 2; i += 4) {
    if (load<u32>(flags + (load<u32>(rows + i) << 2)) === 0) continue;
    const at = load<u32>(entries + i) + offset;
    store<f64>(at, load<f64>(at) + 1);
    store<f64>(at, NaN, 8);
  }
}

/** Adds the square of each value without rounding it. Returns the end of the rests. */
export function squares(
  size: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  values: usize,
  rests: usize,
): usize {
  for (let i: usize = 0; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    const value = valueAt(values, rows + i);
    if (Number.isNaN(value)) continue;
    const square = value * value;
    const scaled = value * SPLITTER;
    const high = scaled - (scaled - value);
    const low = value - high;
    const lost = low * low - (square - high * high - low * high - high * low);
    if (square > ADDEND_MAX) {
      rests = addSquare(at, at + 8, lost, addRest(rests, at, square));
      continue;
    }
    // Three doubles nearly always hold the sum. A branch after each would be mispredicted.
    const one = inline.always(addTo(at + 16, addTo(at + 8, addTo(at, square))));
    const other = inline.always(addTo(at + 16, addTo(at + 8, lost)));
    if (one !== 0) rests = addSquare(at, at + 24, one, rests);
    if (other !== 0) rests = addSquare(at, at + 24, other, rests);
  }
  return rests;
}

function addSquare(state: usize, first: usize, value: f64, rests: usize): usize {
  let rest = value;
  if (abs(rest) <= ADDEND_MAX)
    for (let at = first; at < state + SQUARES_BYTES && rest !== 0; at += 8) rest = addTo(at, rest);
  return rest === 0 ? rests : addRest(rests, state, rest);
}

/** The steps of a plan. A number above these stands for a sum of so many doubles. */
const LAST_STEP = 0;
/** The step -1 is that of a chosen number. */
const CHOSEN_DATE_STEP = -2;
const ENCODED_STEP = -9;
const COUNT_STEP = 1;
/** This step, less the doubles that it skips, copies a state that JavaScript has written. */
const WRITTEN_STEP = -16;
/** This step, plus a scale, writes the count and the sum of decimals or bigints as digits. */
const DIGITS_STEP = 16;
/** Likewise for a chosen decimal or bigint, and for a sum whose count has a `SCALE_RANK`. */
const CHOSEN_DIGITS_STEP = 48;
const MIXED_DIGITS_STEP = 80;
/** This step, plus the kind of a log, writes its values. The size of a piece follows it. */
const LOGGED_STEP = 112;
const SCALE_RANK: f64 = 35184372088832;

function writeChosenDigits(at: usize, digits: f64, scale: i32): usize {
  store<u8>(at++, i32(!Number.isNaN(digits)));
  if (Number.isNaN(digits)) return at;
  if (scale >= 0) store<u8>(at++, DECIMAL);
  store<u8>(at, INT64);
  store<i64>(at, digits as i64, 1);
  store<u8>(at, SMALL_NUMBERS + scale, 9);
  return at + 9 + usize(scale >= 0);
}

function writeMixedDigits(at: usize, count: f64, digits: f64, scale: i32): usize {
  const own = ((count / SCALE_RANK) as i32) - 1;
  if (own < 0) return writeNumber(writeNumber(at, count), 0);
  return writeNumber(writeNumber(writeNumber(at, DIGITS), own), digits / powerOfTen(scale - own));
}

/**
 * Writes the states at `states` as `plan`, a list of i32, says. Returns their end. `written` has
 * `[u32 length][bytes]` for each that is copied. Returns 0 if a double does not hold some digits,
 * or a piece not all values.
 */
export function writeStates(states: usize, plan: usize, written: usize, start: usize): usize {
  let end = start;
  for (let step = load<i32>(plan); step !== LAST_STEP; plan += 4, step = load<i32>(plan)) {
    if (step <= WRITTEN_STEP) {
      end = copyBytes(written + 4, load<u32>(written), end);
      written += 4 + load<u32>(written);
      states += 8 * (WRITTEN_STEP - step);
      continue;
    }
    if (step >= LOGGED_STEP) {
      const last = load<u32>(states, 4) as usize;
      plan += 4;
      end = writePiece(step - LOGGED_STEP, load<u32>(states), last, load<u32>(plan), end);
      if (unwritten < last) return 0;
      states += 8;
      continue;
    }
    if (step >= CHOSEN_DIGITS_STEP - 1 && step < MIXED_DIGITS_STEP) {
      end = writeChosenDigits(end, load<f64>(states), step - CHOSEN_DIGITS_STEP);
      states += 8;
      continue;
    }
    if (step >= DIGITS_STEP - 1) {
      const digits = load<f64>(states, 8) + load<f64>(states, 16);
      if (!(abs(digits) <= f64.MAX_SAFE_INTEGER)) return 0;
      if (load<f64>(states) === 0) end = writeNumber(writeNumber(end, 0), 0);
      else if (step >= MIXED_DIGITS_STEP)
        end = writeMixedDigits(end, load<f64>(states), digits, step - MIXED_DIGITS_STEP);
      else end = writeNumber(writeNumber(writeNumber(end, DIGITS), step - DIGITS_STEP), digits);
      states += 24;
      continue;
    }
    if (step === ENCODED_STEP) {
      const length = load<u8>(states, 8);
      store<u8>(end, i32(length > 0));
      end = copyBytes(states + 9, length, end + 1);
      states -= 8 * ENCODED_STEP;
      continue;
    }
    if (step <= COUNT_STEP) {
      const value = load<f64>(states);
      if (step < 0) store<u8>(end++, i32(!Number.isNaN(value)));
      if (step === CHOSEN_DATE_STEP && !Number.isNaN(value)) store<u8>(end++, DATE);
      if (!Number.isNaN(value)) end = inline.always(writeNumber(end, value));
      states += 8;
      continue;
    }
    const parts = end++;
    store<u8>(parts, SMALL_NUMBERS);
    for (const stop = states + (step << 3); states < stop; states += 8) {
      if (load<f64>(states) === 0) continue;
      end = inline.always(writeNumber(end, load<f64>(states)));
      store<u8>(parts, load<u8>(parts) + 1);
    }
  }
  return end;
}

/** The entry at which `writeRecords` has stopped. */
export let stopped: usize = 0;

/**
 * Writes the entries in [first, last) as records, from `out` on, and stops before one that
 * it cannot write or that may pass `limit`. `heads` has the bytes that begin each key and,
 * 16 bytes later, each value. `borders` has four lists of `rowsMax` u32: where each record begins,
 * and where its group, its key and its value end. `object` is 0 unless the keys are objects.
 * `copied` is 0, or lists where each entry's copied states begin. Returns how many it has written.
 */
export function writeRecords(
  first: usize,
  last: usize,
  statesBytes: usize,
  plan: usize,
  heads: usize,
  keyHeadBytes: usize,
  valueHeadBytes: usize,
  out: usize,
  limit: usize,
  borders: usize,
  rowsMax: usize,
  object: usize,
  copied: usize,
): usize {
  let written: usize = 0;
  for (stopped = first; stopped < last && written < rowsMax; written++) {
    const key = stopped + 8 + statesBytes;
    const length = load<u32>(stopped, 4) as usize;
    const own = copied ? load<u32>(copied + (written << 2)) : 0;
    const ownBytes = copied ? load<u32>(copied + (written << 2), 4) - own : 0;
    if (out + ownBytes + 8 * length + 2 * statesBytes + 320 > limit) break;
    const group = out + keyHeadBytes;
    v128.store(out, v128.load(heads));
    const groupEnd = object
      ? writeObjectKey(key, object, group)
      : writeKey(key, key + length, group);
    if (groupEnd === 0) break;
    // One byte is left for the length of the group.
    const border = borders + (written << 2);
    store<u32>(border, out);
    store<u32>(border + 4 * rowsMax, groupEnd);
    store<u32>(border + 8 * rowsMax, groupEnd + 1);
    v128.store(groupEnd, v128.load(heads, 16), 1);
    out = inline.always(copyBytes(key, length, groupEnd + 1 + valueHeadBytes));
    out = writeStates(stopped + 8, plan, own, out);
    if (out === 0) break;
    store<u32>(border + 12 * rowsMax, out);
    stopped = (key + length + 7) & ~7;
  }
  return written;
}

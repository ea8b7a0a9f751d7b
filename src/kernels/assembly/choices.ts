/**
 * Keeps some values of each group in its states (`groups.ts`). NaN stands for a missing value.
 *
 *     best       the greatest numbers so far, as a heap with the least of them first
 *     encoded    [the number that has chosen it, 8 bytes][u8 length, or 0][a value, as in a record]
 *
 * A *candidate* is a record of the shuffle that `best` has chosen, padded to 16 bytes:
 *
 *     [f64 its number][u32 address of its group's worst][u16 end of its group, key, value][record]
 */

import { copyBytes } from "./parts/copy-bytes";

const CANDIDATE_HEAD_BYTES: usize = 18;

const ENCODED_BYTES_MAX: u32 = 63;

function valueAt(values: usize, rows: usize): f64 {
  return load<f64>(values + (load<u32>(rows) << 3));
}

/**
 * Keeps the `kept` greatest of `sign` times the values in each group's states, which begin as
 * -Infinity. Lists the rows that may be among them in `chosen`, keeps only their `entries`, and
 * returns how many these are.
 */
export function best(
  size: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  values: usize,
  sign: f64,
  kept: u32,
  chosen: usize,
): u32 {
  let found: u32 = 0;
  for (let i: usize = 0; i < size << 2; i += 4) {
    const first = load<u32>(entries + i) + offset;
    const given = sign * valueAt(values, rows + i);
    const value = Number.isNaN(given) ? -Infinity : given;
    if (value < load<f64>(first)) continue;
    let at: u32 = 0;
    for (let child: u32 = 8; child < kept << 3; at = child, child = 2 * child + 8) {
      if (child + 8 < kept << 3 && load<f64>(first + child, 8) < load<f64>(first + child))
        child += 8;
      if (value <= load<f64>(first + child)) break;
      store<f64>(first + at, load<f64>(first + child));
    }
    store<f64>(first + at, value);
    store<u32>(entries + (found << 2), first - offset);
    store<u32>(chosen + (found++ << 2), load<u32>(rows + i));
  }
  return found;
}

function sizeOf(candidate: usize): usize {
  return (CANDIDATE_HEAD_BYTES + load<u16>(candidate, 16) + 15) & ~15;
}

/** Appends candidates at `to`, and returns their end. `borders` is as in `measures.ts`. */
export function hold(
  size: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  values: usize,
  sign: f64,
  borders: usize,
  rowsMax: usize,
  to: usize,
): usize {
  for (let i: usize = 0; i < size << 2; i += 4, to += sizeOf(to)) {
    const start = load<u32>(borders + i);
    const value = sign * valueAt(values, rows + i);
    store<f64>(to, Number.isNaN(value) ? -Infinity : value);
    store<u32>(to, load<u32>(entries + i) + offset, 8);
    for (let list: usize = 1; list < 4; list++)
      store<u16>(to + 2 * list, load<u32>(borders + 4 * list * rowsMax + i) - start, 10);
    copyBytes(start, load<u16>(to, 16), to + CANDIDATE_HEAD_BYTES);
  }
  return to;
}

/** Closes up the candidates that may still be among the best, and returns their end. */
export function dropBeaten(start: usize, end: usize): usize {
  let to = start;
  while (start < end) {
    // First the entries of a block are read, so that their cache misses overlap.
    const stop = min<usize>(end, start + 16 * 1024);
    for (let at = start; at < stop; at += sizeOf(at)) touched ^= load<u32>(load<u32>(at, 8));
    for (let bytes: usize = 0; start < stop; start += bytes) {
      bytes = sizeOf(start);
      if (load<f64>(start) < load<f64>(load<u32>(start, 8))) continue;
      for (let done: usize = 0; done < bytes; done += 16)
        v128.store(to + done, v128.load(start + done));
      to += bytes;
    }
  }
  return to;
}

/** Stores what is read ahead, so that the compiler does not remove the loads. */
export let touched: u32 = 0;
/** The candidate at which `release` has stopped. */
export let released: usize = 0;

/** Copies records to [out, limit), lists their borders, and returns their number. */
export function release(
  start: usize,
  end: usize,
  out: usize,
  limit: usize,
  borders: usize,
  rowsMax: usize,
): usize {
  let count: usize = 0;
  for (; start < end && count < rowsMax && out + sizeOf(start) < limit; start += sizeOf(start)) {
    const border = borders + (count++ << 2);
    store<u32>(border, out);
    for (let list: usize = 1; list < 4; list++)
      store<u32>(border + 4 * list * rowsMax, out + load<u16>(start + 2 * list, 10));
    out = copyBytes(start + CANDIDATE_HEAD_BYTES, load<u16>(start, 16), out);
  }
  released = start;
  return count;
}

/**
 * Keeps one of the encoded values [starts[i], ends[i]) for each group: that of the first row with
 * the greatest of `sign` times the keys, or with `takesLast` the last such row. Without keys, that
 * of the first row if `sign` is negative, and otherwise that of the last.
 * See `Choice` in `encoded-choices.ts`.
 */
export function encoded(
  size: usize,
  entries: usize,
  offset: u32,
  rows: usize,
  keys: usize,
  areLongs: bool,
  mayLack: bool,
  sign: f64,
  takesLast: bool,
  starts: usize,
  ends: usize,
): void {
  // The states are read first, so that their cache misses overlap.
  let all: u32 = 0;
  for (let i: usize = 0; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    all ^= load<u32>(at) ^ load<u32>(at, 36);
  }
  touched = all;
  for (let i: usize = 0; i < size << 2; i += 4) {
    const at = load<u32>(entries + i) + offset;
    const isFirst = load<u8>(at, 8) === 0;
    if (areLongs) {
      const given = load<i64>(keys + (load<u32>(rows + i) << 3));
      const key = sign < 0 ? ~given : given;
      const wins = takesLast ? key >= load<i64>(at) : key > load<i64>(at);
      if ((mayLack && given === i64.MIN_VALUE) || !(isFirst || wins)) continue;
      store<i64>(at, key);
    } else {
      const key = keys === 0 ? sign * Infinity : sign * valueAt(keys, rows + i);
      const isLater = keys === 0 ? sign > 0 : takesLast && key === load<f64>(at);
      if (Number.isNaN(key) || !(isLater || isFirst || key > load<f64>(at))) continue;
      store<f64>(at, key);
    }
    const start = load<u32>(starts + i);
    const length = load<u32>(ends + i) - start;
    store<u8>(at, length, 8);
    // The last piece must not reach the next state, so it overlaps the one before.
    for (let done: u32 = 0; done < length; done += 16) {
      const piece = min<u32>(done, ENCODED_BYTES_MAX - 16);
      v128.store(at + piece, v128.load(start + piece), 9);
    }
  }
}

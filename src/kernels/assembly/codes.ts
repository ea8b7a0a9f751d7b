/**
 * Finds the entries of a table of groups (`groups.ts`) by small numbers that stand for their keys.
 *
 *     rows      the index of each row of a slice in the columns                           i32
 *     codes     for each of these rows, the number of its key                             u32
 *     known     by code, the address of its entry, or 0                                   u32
 *     marks     for each of these rows, 1 if its key differs from the one before, or 0      u32
 *     entries   for each of these rows, the address of its entry                          u32
 */

import { pinned } from "./parts/pinned";

/** Added to a double below 2^51, it leaves the nearest integer in the low bits. */
const SHIFTER: f64 = 6755399441055744;
const ASKED = 1;

/** Stores what is read ahead, so that the compiler does not remove the loads. */
export let touched: u32 = 0;

/**
 * Whether each number is missing, or a multiple of `unit` by an int32, which -0 is not. It writes
 * the least and the greatest factor to `room`.
 */
export function rangeOf(count: usize, rows: usize, values: usize, unit: f64, room: usize): bool {
  const shifter = pinned(SHIFTER, room);
  const inverse = pinned(1 / unit, room);
  let least = i32.MAX_VALUE;
  let most = i32.MIN_VALUE;
  for (const stop = rows + (count << 2); rows < stop; rows += 4) {
    const value = load<f64>(values + (load<u32>(rows) << 3));
    const whole = reinterpret<i64>(value * inverse + shifter) as i32;
    if (reinterpret<i64>((whole as f64) * unit) !== reinterpret<i64>(value)) {
      if (Number.isNaN(value)) continue;
      return false;
    }
    least = min(least, whole);
    most = max(most, whole);
  }
  store<i32>(room, least);
  store<i32>(room, most, 4);
  return true;
}

/** Adds the digit of each such number, times `factor`, to its code. That of `least` is 1. */
export function addNumbers(
  count: usize,
  rows: usize,
  factor: u32,
  codes: usize,
  values: usize,
  unit: f64,
  least: f64,
): void {
  const firstCodes = load<u64>(codes);
  const shifter = pinned(SHIFTER + 1 - least, codes);
  const inverse = pinned(1 / unit, codes);
  store<u64>(codes, firstCodes);
  for (let i: usize = 0; i < count << 2; i += 4) {
    const value = load<f64>(values + (load<u32>(rows + i) << 3));
    if (Number.isNaN(value)) continue;
    const digit = reinterpret<u64>(value * inverse + shifter) as u32;
    store<u32>(codes + i, load<u32>(codes + i) + digit * factor);
  }
}

/** As `addNumbers`, for indices. Unless `digits` is 0, it lists the digit of each. */
export function addIndices(
  count: usize,
  rows: usize,
  factor: u32,
  codes: usize,
  indices: usize,
  digits: usize,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const index = load<u32>(indices + (load<u32>(rows + i) << 2));
    const digit = digits === 0 ? index : load<u32>(digits + (index << 2));
    store<u32>(codes + i, load<u32>(codes + i) + digit * factor);
  }
}

/**
 * Writes the entries, which are valid if it returns 0. Otherwise so many codes are not known. It
 * lists these in `missedCodes`, and the first row of each in `missedRows`.
 */
export function findEntries(
  count: usize,
  rows: usize,
  codes: usize,
  known: usize,
  entries: usize,
  missedRows: usize,
  missedCodes: usize,
): usize {
  let missed: usize = 0;
  // Without a branch, the cache misses of a long list overlap.
  let least = u32.MAX_VALUE;
  for (let i: usize = 0; i < count << 2; i += 4) {
    const entry = load<u32>(known + (load<u32>(codes + i) << 2));
    store<u32>(entries + i, entry);
    least = min(least, entry);
  }
  if (least !== 0) return 0;
  for (let i: usize = 0; i < count << 2; i += 4) {
    const at = known + (load<u32>(codes + i) << 2);
    if (load<u32>(at) !== 0) continue;
    store<u32>(at, ASKED);
    store<u32>(missedRows + missed, load<u32>(rows + i));
    store<u32>(missedCodes + missed, load<u32>(codes + i));
    missed += 4;
  }
  return missed >> 2;
}

/** Lists the first row of each entry from the address `next` on, and returns their number. */
export function listNew(count: usize, rows: usize, entries: usize, next: u32, to: usize): usize {
  let found: usize = 0;
  for (let i: usize = 0; i < count << 2; i += 4) {
    const entry = load<u32>(entries + i);
    store<u32>(to + (found << 2), load<u32>(rows + i));
    found += u32(entry >= next);
    next = max(next, entry + 1);
  }
  return found;
}

export function learnEntries(count: usize, codes: usize, known: usize, entries: usize): void {
  for (let i: usize = 0; i < count << 2; i += 4)
    store<u32>(known + (load<u32>(codes + i) << 2), load<u32>(entries + i));
}

/** Brings the states into the caches. Misses overlap in such a short loop, and not in a fold. */
export function readAhead(count: usize, entries: usize, statesBytes: usize): void {
  let all: u32 = 0;
  for (const stop = entries + (count << 2); entries < stop; entries += 4) {
    const entry = load<u32>(entries);
    all ^= load<u32>(entry, 8) ^ load<u32>(entry + statesBytes);
  }
  touched = all;
}

/** Sets the mark of each row whose number differs from that of the row before. */
export function markNumbers(count: usize, rows: usize, values: usize, marks: usize): void {
  let before: u64 = 0;
  for (let i: usize = 0; i < count << 2; i += 4) {
    const value = load<u64>(values + (load<u32>(rows + i) << 3));
    store<u32>(marks + i, load<u32>(marks + i) | u32(value !== before));
    before = value;
  }
}

/** As `markNumbers`, for the indices of a dictionary's texts. */
export function markIndices(count: usize, rows: usize, indices: usize, marks: usize): void {
  let before: u32 = 0;
  for (let i: usize = 0; i < count << 2; i += 4) {
    const index = load<u32>(indices + (load<u32>(rows + i) << 2));
    store<u32>(marks + i, load<u32>(marks + i) | u32(index !== before));
    before = index;
  }
}

/** Lists the marked rows, each of which begins a run of equal keys, and returns their number. */
export function listRuns(count: usize, rows: usize, marks: usize, firstRows: usize): usize {
  let runs: usize = 0;
  for (let i: usize = 0; i < count << 2; i += 4) {
    store<u32>(firstRows + (runs << 2), load<u32>(rows + i));
    runs += load<u32>(marks + i);
  }
  return runs;
}

/** `entries` has one for each run. Gives each row that of its run. */
export function spreadEntries(count: usize, runs: usize, marks: usize, entries: usize): void {
  for (let i = count << 2; i > 0;) {
    i -= 4;
    store<u32>(entries + i, load<u32>(entries + ((runs - 1) << 2)));
    runs -= load<u32>(marks + i);
  }
}

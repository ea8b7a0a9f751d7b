/**
 * Finds the entries of a table of groups (`groups.ts`) by small numbers that stand for their keys.
 *
 *     rows      the index of each row of a slice in the columns                           i32
 *     codes     for each of these rows, the number of its key                             u32
 *     known     by code, the address of its entry, or 0                                   u32
 *     marks     for each of these rows, 1 if its key differs from the one before, or 0      u32
 *     entries   for each of these rows, the address of its entry                          u32
 */

/** 2^52. The sum of this and a whole number from 0 on has that number in its last bits. */
const SHIFTER: f64 = 4503599627370496;
const ASKED = 1;

/** Stores what is read ahead, so that the compiler does not remove the loads. */
export let touched: u32 = 0;

/** All bits that these numbers have; -1 unless each is a whole number in [0, 2^31). */
export function bitsOf(count: usize, rows: usize, values: usize, room: usize): i32 {
  // V8 would build a constant anew in each turn.
  store<f64>(room, SHIFTER);
  const shifter = load<f64>(room);
  const empty = load<u64>(room);
  let bits: u64 = 0;
  for (const stop = rows + (count << 2); rows < stop; rows += 4) {
    const value = load<f64>(values + (load<u32>(rows) << 3));
    const shifted = value + shifter;
    if (shifted - shifter !== value) return -1;
    bits |= reinterpret<u64>(shifted) ^ empty;
  }
  return bits >> 31 === 0 ? (bits as i32) : -1;
}

/** Adds such a number of each row, times `factor`, to its code. */
export function addNumbers(
  count: usize,
  rows: usize,
  values: usize,
  factor: u32,
  codes: usize,
  room: usize,
): void {
  store<f64>(room, SHIFTER);
  const shifter = load<f64>(room);
  for (let i: usize = 0; i < count << 2; i += 4) {
    const shifted = load<f64>(values + (load<u32>(rows + i) << 3)) + shifter;
    store<u32>(codes + i, load<u32>(codes + i) + (reinterpret<u64>(shifted) as u32) * factor);
  }
}

/** As `addNumbers`, for the indices of a dictionary's texts. */
export function addIndices(
  count: usize,
  rows: usize,
  indices: usize,
  factor: u32,
  codes: usize,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const index = load<u32>(indices + (load<u32>(rows + i) << 2));
    store<u32>(codes + i, load<u32>(codes + i) + index * factor);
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
  for (let i: usize = 0; i < count << 2; i += 4) {
    const at = known + (load<u32>(codes + i) << 2);
    const entry = load<u32>(at);
    store<u32>(entries + i, entry);
    if (entry !== 0) continue;
    store<u32>(at, ASKED);
    store<u32>(missedRows + missed, load<u32>(rows + i));
    store<u32>(missedCodes + missed, load<u32>(codes + i));
    missed += 4;
  }
  return missed >> 2;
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
  for (let i = count << 2; i > 0; ) {
    i -= 4;
    store<u32>(entries + i, load<u32>(entries + ((runs - 1) << 2)));
    runs -= load<u32>(marks + i);
  }
}

/**
 * Measures and copies the texts of a column.
 *
 *     place   [start][length]; a negative length means "missing"                              i32
 *     span    [least start][greatest end][sum of the lengths][0 if each follows the last]     i32
 */

import { copyBytes } from "../parts/copy-bytes";

/** Lists the places of these rows at `to`, which may be the first one's own. */
export function listPlaces(rows: usize, count: u32, places: usize, to: usize): void {
  for (const stop = rows + 4 * count; rows < stop; rows += 4, to += 8)
    store<u64>(to, load<u64>(places + 8 * load<u32>(rows)));
}

/** Writes the length of each text, and the span of those that have bytes. */
export function measureTexts(places: usize, count: u32, lengths: usize, span: usize): void {
  let least = i32.MAX_VALUE;
  let most = 0;
  let sum: i64 = 0;
  let jumps = 0;
  for (const stop = places + 8 * count; places < stop; places += 8, lengths += 4) {
    const start = load<i32>(places);
    const length = load<i32>(places, 4);
    store<i32>(lengths, length);
    if (length <= 0) continue;
    jumps |= sum === 0 ? 0 : start ^ most;
    least = min(least, start);
    most = max(most, start + length);
    sum += length;
  }
  store<i32>(span, min(least, most));
  store<i32>(span, most, 4);
  store<i32>(span, min<i64>(sum, i32.MAX_VALUE) as i32, 8);
  store<i32>(span, jumps, 12);
}

/** Writes the places of texts of these lengths that follow each other. Returns where they end. */
export function placeTexts(lengths: usize, count: u32, places: usize, end: i32): i32 {
  for (const stop = places + 8 * count; places < stop; places += 8, lengths += 4) {
    const length = load<i32>(lengths);
    store<i32>(places, end);
    store<i32>(places, length, 4);
    end += length & ~(length >> 31);
  }
  return end;
}

/** Copies the texts one after the other. Their starts count from `base`. */
export function packTexts(places: usize, count: u32, base: usize, to: usize): void {
  for (const stop = places + 8 * count; places < stop; places += 8) {
    const length = load<i32>(places, 4);
    if (length > 0) to = inline.always(copyBytes(base + load<u32>(places), length, to));
  }
}

/**
 * Works on the levels of a page, and on its byte arrays. `formats/parquet/` has the same
 * loops in JavaScript, with their meaning.
 */

export function countLevels(levels: usize, count: u32, level: u32): u32 {
  const stop = levels + 4 * count;
  const wanted = i32x4.splat(level);
  let found: u32 = 0;
  for (; levels + 16 <= stop; levels += 16)
    found += popcnt(i32x4.bitmask(i32x4.eq(v128.load(levels), wanted)));
  for (; levels < stop; levels += 4) found += u32(load<u32>(levels) === level);
  return found;
}

/** It may write 16 starts too many. */
export function findRows(repetitions: usize, count: u32, rowsMax: u32, starts: usize): u32 {
  let rows: u32 = 0;
  for (let entry: u32 = 1; entry < count && rows < rowsMax; entry += 16) {
    const at = repetitions + 4 * entry;
    const low = i16x8.narrow_i32x4_s(v128.load(at), v128.load(at, 16));
    const high = i16x8.narrow_i32x4_s(v128.load(at, 32), v128.load(at, 48));
    const zeros = i8x16.bitmask(i8x16.eq(i8x16.narrow_i16x8_s(low, high), i8x16.splat(0)));
    let begins = zeros & ((1 << min<u32>(count - entry, 16)) - 1);
    for (; begins !== 0; begins &= begins - 1) store<u32>(starts + 4 * ++rows, entry + ctz(begins));
  }
  return min(rows, rowsMax);
}

/** Each level is 0 or 1. */
export function spreadCodes(indices: usize, levels: usize, rows: u32, none: u32, to: usize): void {
  for (let at: usize = 0; at < 4 * rows; at += 4) {
    const level = load<u32>(levels + at);
    store<u32>(to + at, none + ((load<u32>(indices) - none) & -level));
    indices += 4 * level;
  }
}

/** Moves values of 8 bytes to their rows. A null gets 0 and `high` as its two words. */
export function spreadWords(values: usize, count: u32, levels: usize, rows: u32, high: u32): void {
  const none = (high as u64) << 32;
  for (let from = values + 8 * count; rows-- > 0;) {
    const level = load<u32>(levels + 4 * rows);
    from -= 8 * level;
    store<u64>(values + 8 * rows, none + ((load<u64>(from) - none) & -(level as u64)));
  }
}

export function findBounds(start: usize, size: u32, bounds: usize, count: u32): bool {
  store<u32>(bounds, 0);
  for (let index: u32 = 1, at: u32 = 0; index <= count; index++) {
    if (at + 4 > size || load<u32>(start + at) > size - at - 4) return false;
    at += 4 + load<u32>(start + at);
    store<u32>(bounds + 4 * index, at);
  }
  return true;
}

/** Returns the bits that any length has. */
export function placeTexts(bounds: usize, count: u32, gap: u32, places: usize): u32 {
  const first = load<u32>(bounds);
  let bits: u32 = 0;
  for (const stop = bounds + 4 * count; bounds < stop; bounds += 4, places += 8) {
    const start = load<u32>(bounds) + gap;
    const length = load<u32>(bounds, 4) - start;
    store<u32>(places, start - first);
    store<u32>(places, length, 4);
    bits |= length;
  }
  return bits;
}

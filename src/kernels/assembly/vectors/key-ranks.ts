/**
 * The loops of `join/key-ranks.ts`, which defines their results. Those that find keys have no
 * branch. They return the number of matches, and do not list them: a load may have to wait for the
 * address of an earlier store, which would depend on a whole lookup.
 *
 *     rows     ascending indexes of `keys` and `ranks`                                     u32
 *     keys     the column                                                                  f64
 *     bitmap   [32 bits][how many bits are set before them]...                             u32
 */

/** Added to a double below 2^51, it leaves the nearest integer in the low bits. */
const SHIFTER: f64 = 6755399441055744;

/** Writes the least and the greatest of some int32 to `to`. Returns whether they ascend. */
export function rangeOf(at: usize, count: u32, to: usize): bool {
  let least = i32.MAX_VALUE;
  let most = i32.MIN_VALUE;
  let ascending: u32 = 0;
  for (const stop = at + 4 * count; at < stop; at += 4) {
    const key = load<i32>(at);
    ascending += u32(key > most);
    least = min(least, key);
    most = max(most, key);
  }
  store<i32>(to, least);
  store<i32>(to, most, 4);
  return ascending === count;
}

export function setBits(at: usize, count: i32, least: i32, bitmap: usize): void {
  for (let row = count - 1; row >= 0; row--) {
    const bit: u32 = load<i32>(at + 4 * row) - least;
    const word = bitmap + 8 * (bit >> 5);
    store<u32>(word, load<u32>(word) | (1 << bit));
    store<u32>(word, row, 4);
  }
}

/** Sets the bit of each int32 in a bitmap without counts, whose first bit is that of `least`. */
export function markKeys(at: usize, count: u32, least: i32, words: usize): void {
  for (const stop = at + 4 * count; at < stop; at += 4) {
    const bit: u32 = load<i32>(at) - least;
    const word = words + 4 * (bit >> 5);
    store<u32>(word, load<u32>(word) | (1 << bit));
  }
}

/** How far a key is above the least one. All bits are set if it is no int32. */
function distanceOf(key: f64, shift: i32, least: i32): u32 {
  const integer = <i32>reinterpret<i64>(key + SHIFTER);
  const isInteger = reinterpret<u64>(<f64>integer - key) === 0;
  return select<u32>((integer >> shift) - least, u32.MAX_VALUE, isInteger);
}

/** Leaves the rows that have a rank at the start of `rows`. */
export function keepMatched(rows: usize, count: u32, ranks: usize): void {
  let to = rows;
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    const step = 4 * (~load<u32>(ranks + 4 * row) >> 31);
    store<u32>(to, row);
    to += step;
  }
}

/** Stores a row's rank and returns 1, or stores -1 and returns 0. */
function note(row: u32, rank: u32, ranks: usize): u32 {
  store<u32>(ranks + 4 * row, rank);
  return ~rank >> 31;
}

export function findInRange(
  rows: usize,
  count: u32,
  keys: usize,
  ranks: usize,
  shift: i32,
  least: i32,
  size: u32,
): u32 {
  let matches: u32 = 0;
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    const distance = inline.always(distanceOf(load<f64>(keys + 8 * row), shift, least));
    matches += inline.always(note(row, distance | -u32(distance >= size), ranks));
  }
  return matches;
}

export function findInTable(
  rows: usize,
  count: u32,
  keys: usize,
  ranks: usize,
  shift: i32,
  least: i32,
  size: u32,
  heads: usize,
): u32 {
  let matches: u32 = 0;
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    const distance = inline.always(distanceOf(load<f64>(keys + 8 * row), shift, least));
    const first = load<u32>(heads + 4 * min(distance, size)) - 1;
    matches += inline.always(note(row, first, ranks));
  }
  return matches;
}

export function findRanks(
  rows: usize,
  count: u32,
  keys: usize,
  ranks: usize,
  shift: i32,
  least: i32,
  size: u32,
  bitmap: usize,
): u32 {
  let matches: u32 = 0;
  for (const stop = rows + 4 * count; rows < stop; rows += 4) {
    const row = load<u32>(rows);
    const bit = inline.always(distanceOf(load<f64>(keys + 8 * row), shift, least));
    const word = bitmap + 8 * (min(bit, size) >> 5);
    // The key's own bit becomes the sign, and the later bits go.
    const bits = select<i32>(load<i32>(word) << ~bit, 0, bit < size);
    const rank = ((load<i32>(word, 4) + popcnt(bits)) & (bits >> 31)) - 1;
    matches += inline.always(note(row, rank, ranks));
  }
  return matches;
}

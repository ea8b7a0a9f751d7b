/**
 * Interns short texts in a hash table: each distinct text gets an id, which JavaScript uses to look
 * up its cached string. The ids are consecutive, so an array indexed by id needs few cache lines.
 *
 *     places   [address][length] for each text; the length -1 means "missing"   i32
 *     texts    [count][slots][text 1][text 2]...
 *     slot     the id of a text; 0 if the slot is free                         u16
 *     text     [its bytes, then zeros][length]                                 31 bytes and a byte
 */

/** The longest text that can get an id, and the size of a stored text. */
const TEXT_BYTES_MAX: i32 = 31;
const TEXT_BYTES: usize = 32;
/** As in `formats/rows/batch-rows.ts`. */
const TEXTS_MAX: i32 = 16 * 1024;
const SLOT_BITS = 16;
const SLOTS: usize = 64;
/** The offset of the array of texts. Element 0 is unused, because ids begin at 1. */
const TEXTS: usize = SLOTS + (2 << SLOT_BITS);
/** The multiplier of the hash function: any large odd number. */
const MIXER: u64 = 0x1d8e4e27c47d13;
/** How many slots are probed for a text. */
const TRIES = 8;

/** Stores the bytes that `touchText` reads, so that the compiler does not remove the load. */
export let touched: u8 = 0;

/** Writes the id of each text, as a u16. */
export function intern(places: usize, count: u32, texts: usize, ids: usize): void {
  const stop = places + (count << 3);
  for (let at = places; at < stop; at += 8) {
    const length = load<i32>(at, 4);
    if (length > 0) touchText(load<u32>(at), length, texts);
  }
  for (let at = places; at < stop; at += 8, ids += 2)
    store<u16>(ids, numberOfText(load<u32>(at), load<i32>(at, 4), texts));
}

/**
 * Prefetches the memory that `numberOfText` will need. Call it in a loop that does nothing else:
 * then the cache misses of many texts overlap.
 */
function touchText(from: usize, length: i32, texts: usize): void {
  const slot = inline.always(slotOf(lowHalf(from, length), highHalf(from, length)));
  const number = load<u16>(texts + ((slot as usize) << 1), SLOTS) as usize;
  touched ^= load<u8>(texts + number * TEXT_BYTES, TEXTS);
}

/**
 * Returns the id of a text, and adds the text if it is new. Returns 0 if the text is empty or too
 * long, or if the table has no room for it.
 */
function numberOfText(from: usize, length: i32, texts: usize): i32 {
  if (length <= 0 || length > TEXT_BYTES_MAX) return 0;
  const low = inline.always(lowHalf(from, length));
  const high = inline.always(highHalf(from, length));
  const first = inline.always(slotOf(low, high));
  for (let tried = 0; tried < TRIES; tried++) {
    const slot = texts + SLOTS + ((((first + tried) & ((1 << SLOT_BITS) - 1)) as usize) << 1);
    const number = load<u16>(slot) as i32;
    if (number === 0) return add(low, high, slot, texts);
    const text = texts + TEXTS + (number as usize) * TEXT_BYTES;
    const differs = v128.or(v128.xor(v128.load(text), low), v128.xor(v128.load(text, 16), high));
    if (!v128.any_true(differs)) return number;
  }
  return 0;
}

/** The first 16 bytes of a text in its stored form. */
function lowHalf(from: usize, length: i32): v128 {
  const lanes = i8x16(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
  return v128.and(v128.load(from), i8x16.lt_s(lanes, i8x16.splat(length as i8)));
}

function highHalf(from: usize, length: i32): v128 {
  return i8x16.replace_lane(inline.always(lowHalf(from + 16, length - 16)), 15, length as i8);
}

function slotOf(low: v128, high: v128): i32 {
  const hash = mix(
    mix(i64x2.extract_lane(low, 0), i64x2.extract_lane(low, 1)),
    mix(i64x2.extract_lane(high, 0), i64x2.extract_lane(high, 1)),
  );
  return ((hash * MIXER) >>> (64 - SLOT_BITS)) as i32;
}

function mix(one: u64, other: u64): u64 {
  const product = one * MIXER;
  return product ^ (product >>> 32) ^ other;
}

function add(low: v128, high: v128, slot: usize, texts: usize): i32 {
  const number = load<i32>(texts) + 1;
  if (number === TEXTS_MAX) return 0;
  store<i32>(texts, number);
  store<u16>(slot, number);
  const text = texts + TEXTS + (number as usize) * TEXT_BYTES;
  v128.store(text, low);
  v128.store(text, high, 16);
  return number;
}

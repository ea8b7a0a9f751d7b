/**
 * Finds the first occurrence of any of up to eight texts. It tests many positions at once.
 *
 *     rows      a lookup table for each of the first three bytes of a match. It maps the byte's
 *               low nibble to a bit for each text that has this nibble there        3 x 16 bytes
 *     texts     [mask][bytes]: the first eight bytes of a text                u64 each, per text
 */

const ROWS_BYTES: usize = 48;
const TEXT_BYTES: usize = 16;

/** A bit for each of 16 bytes: 1 if the byte is not zero. */
function bitsOf(bytes: v128): u64 {
  return (i8x16.bitmask(i8x16.eq(bytes, i8x16.splat(0))) as u64) ^ 0xffff;
}

/**
 * For each of 16 positions, returns a bit for each text whose first three bytes may match there.
 */
function mayMatchAt(at: usize, first: v128, second: v128, third: v128): v128 {
  const half = i8x16.splat(0x0f);
  return v128.and(
    v128.and(
      i8x16.swizzle(first, v128.and(v128.load(at), half)),
      i8x16.swizzle(second, v128.and(v128.load(at, 1), half)),
    ),
    i8x16.swizzle(third, v128.and(v128.load(at, 2), half)),
  );
}

/** Returns the first position in [from, to) at which one of `count` texts occurs, or `to`. */
export function findAny(rows: usize, count: i32, from: usize, to: usize): usize {
  const first = v128.load(rows);
  const second = v128.load(rows, 16);
  const third = v128.load(rows, 32);
  const texts = rows + ROWS_BYTES;
  const textsEnd = texts + (count as usize) * TEXT_BYTES;
  for (let at = from; at < to; at += 32) {
    const low = mayMatchAt(at, first, second, third);
    const high = mayMatchAt(at + 16, first, second, third);
    if (!v128.any_true(v128.or(low, high))) continue;
    for (
      let candidates = bitsOf(low) | (bitsOf(high) << 16);
      candidates !== 0;
      candidates &= candidates - 1
    ) {
      const candidate = at + (ctz(candidates) as usize);
      const bytes = load<u64>(candidate);
      for (let text = texts; text < textsEnd; text += TEXT_BYTES) {
        if ((bytes & load<u64>(text)) === load<u64>(text, 8)) return min(candidate, to);
      }
    }
  }
  return to;
}

/**
 * For each of 16 positions, whether the byte there is `one` and the byte at `distance` is `other`.
 */
function pairsAt(at: usize, distance: usize, one: v128, other: v128): v128 {
  return v128.and(i8x16.eq(v128.load(at), one), i8x16.eq(v128.load(at + distance), other));
}

/**
 * As `findAny`, but faster, for a single text: looks for its first byte together with the byte at
 * the offset `distance`.
 */
export function findOne(rows: usize, distance: usize, from: usize, to: usize): usize {
  const mask = load<u64>(rows, ROWS_BYTES);
  const text = load<u64>(rows, ROWS_BYTES + 8);
  const one = i8x16.splat(text as i8);
  const other = i8x16.splat((text >> ((distance as u64) << 3)) as i8);
  for (let at = from; at < to; at += 64) {
    const a = pairsAt(at, distance, one, other);
    const b = pairsAt(at + 16, distance, one, other);
    const c = pairsAt(at + 32, distance, one, other);
    const d = pairsAt(at + 48, distance, one, other);
    if (!v128.any_true(v128.or(v128.or(a, b), v128.or(c, d)))) continue;
    let candidates =
      (i8x16.bitmask(a) as u64) |
      ((i8x16.bitmask(b) as u64) << 16) |
      ((i8x16.bitmask(c) as u64) << 32) |
      ((i8x16.bitmask(d) as u64) << 48);
    for (; candidates !== 0; candidates &= candidates - 1) {
      const candidate = at + (ctz(candidates) as usize);
      if ((load<u64>(candidate) & mask) === text) return min(candidate, to);
    }
  }
  return to;
}

/** Returns the first position in [from, to) that has this byte, or `to`. */
export function findByte(byte: u8, from: usize, to: usize): usize {
  const wanted = i8x16.splat(byte);
  for (let at = from; at < to; at += 64) {
    const found =
      (i8x16.bitmask(i8x16.eq(v128.load(at), wanted)) as u64) |
      ((i8x16.bitmask(i8x16.eq(v128.load(at, 16), wanted)) as u64) << 16) |
      ((i8x16.bitmask(i8x16.eq(v128.load(at, 32), wanted)) as u64) << 32) |
      ((i8x16.bitmask(i8x16.eq(v128.load(at, 48), wanted)) as u64) << 48);
    if (found !== 0) return min(at + (ctz(found) as usize), to);
  }
  return to;
}

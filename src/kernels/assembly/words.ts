/**
 * Finds the words of ASCII text, 64 bytes at a time. A word is a maximal sequence of bytes that
 * belong to a byte class, such as the letters. The class is a bitmap of 17 bytes, `rows` and
 * `others`. The result is an array of `edges`:
 *
 *     rows     for each low nibble: a bit for each high nibble from 0 to 7         16 bytes
 *     others   whether bytes from 0x80 on are in the class: 0 or 0xff               1 byte
 *     edges    [start of word 1, its end, start of word 2, its end, ...]        u32 addresses
 */

/** Maps a byte's high nibble to its bit in a row. Bytes from 0x80 on have none. */
const UPPER_BITS = i8x16(1, 2, 4, 8, 16, 32, 64, -128, 0, 0, 0, 0, 0, 0, 0, 0);

/** A bit for each of 16 bytes: 1 if it is in the class. */
function bitsOf16(bytes: v128, rows: v128, others: v128): u64 {
  const row = i8x16.swizzle(rows, v128.and(bytes, i8x16.splat(0x0f)));
  const upper = i8x16.swizzle(UPPER_BITS, i8x16.shr_u(bytes, 4));
  const outside = i8x16.eq(v128.and(row, upper), i8x16.splat(0));
  return i8x16.bitmask(v128.or(v128.not(outside), v128.and(bytes, others))) as u64;
}

/** Writes the edges of the words in [from, to); returns the end of the edges. */
export function findWords(from: usize, to: usize, byteClass: usize, edges: usize): usize {
  const rows = v128.load(byteClass);
  const others = v128.load8_splat(byteClass, 16);
  let out = edges;
  // 1 if the last of the previous 64 bytes is in the class.
  let wasInside: u64 = 0;
  for (let at = from; at < to; at += 64) {
    let inside =
      bitsOf16(v128.load(at), rows, others) |
      (bitsOf16(v128.load(at, 16), rows, others) << 16) |
      (bitsOf16(v128.load(at, 32), rows, others) << 32) |
      (bitsOf16(v128.load(at, 48), rows, others) << 48);
    if (to - at < 64) inside &= ((1 as u64) << ((to - at) as u64)) - 1;
    // A bit for each byte at which a word begins or ends.
    let changes = inside ^ ((inside << 1) | wasInside);
    wasInside = inside >> 63;
    const next = out + ((popcnt(changes) as usize) << 2);
    // Eight at a time, because the end of a loop over single edges would be mispredicted.
    while (out < next) {
      for (let i: usize = 0; i < 32; i += 4) {
        store<u32>(out + i, (at + (ctz(changes) as usize)) as u32);
        changes &= changes - 1;
      }
      out += 32;
    }
    out = next;
  }
  if (wasInside !== 0) {
    store<u32>(out, to as u32);
    out += 4;
  }
  return out;
}

/** The address of the first byte in [from, to) that is not ASCII, or `to`. */
export function endOfAscii(from: usize, to: usize): usize {
  let at = from;
  while (at + 16 <= to && i8x16.bitmask(v128.load(at)) === 0) at += 16;
  while (at < to && load<u8>(at) < 0x80) at++;
  return at;
}

/**
 * Finds the lines of a block, and the first separator in each, for `sheaf stream`.
 *
 *     ends   for each line: [its first separator, or else its LF][its LF]     two u32 addresses
 */

const LF: u8 = 0x0a;

/** Writes the ends of the lines in [from, to), which ends with LF. Returns their number. */
export function findEnds(from: usize, to: usize, separator: i32, ends: usize): i32 {
  let out = ends;
  let keyEnd: usize = 0;
  for (let block = from; block < to; block += 16) {
    const bytes = v128.load(block);
    const isMark = v128.or(
      i8x16.eq(bytes, i8x16.splat(LF)),
      i8x16.eq(bytes, i8x16.splat(separator as i8)),
    );
    for (let marks = i8x16.bitmask(isMark); marks !== 0; marks &= marks - 1) {
      const at = block + (ctz(marks) as usize);
      if (at >= to) break;
      if (keyEnd === 0) keyEnd = at;
      if (load<u8>(at) !== LF) continue;
      store<u32>(out, keyEnd as u32);
      store<u32>(out, at as u32, 4);
      out += 8;
      keyEnd = 0;
    }
  }
  return ((out - ends) >> 3) as i32;
}

/** The number of LFs in [from, to). */
export function countLines(from: usize, to: usize): i32 {
  let count = 0;
  let at = from;
  for (; at + 16 <= to; at += 16) {
    count += popcnt(i8x16.bitmask(i8x16.eq(v128.load(at), i8x16.splat(LF))));
  }
  for (; at < to; at++) if (load<u8>(at) === LF) count++;
  return count;
}

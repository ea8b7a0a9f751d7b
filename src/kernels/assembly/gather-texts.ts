/**
 * Copies the texts of a column next to each other, so that JavaScript decodes them with one call.
 * It also makes such a column of lines.
 *
 *     places   [address][length] for each text; the length -1 means "missing"               i32
 *     starts   for each text, its offset in the copy; -1 if it is not there, or not ASCII   i32
 */

/** Returns the size of the copy at `out`, which is at most `bytesMax`. */
export function gather(places: usize, count: u32, starts: usize, out: usize, bytesMax: u32): u32 {
  let size: u32 = 0;
  for (const stop = starts + (count << 2); starts < stop; starts += 4, places += 8) {
    const from = load<u32>(places);
    const length = load<u32>(places, 4);
    store<i32>(starts, -1);
    if (length > bytesMax - size) continue;
    let plain: u32 = 0;
    let highBits = 0;
    do {
      const bytes = v128.load(from + plain);
      v128.store(out + size + plain, bytes);
      highBits = i8x16.bitmask(bytes);
      plain += ctz(highBits | 0x10000);
      if (highBits !== 0) break;
    } while (plain < length);
    if (plain < length) continue;
    store<u32>(starts, size);
    size += length;
  }
  return size;
}

/** After `findLines`: the address after its last line feed, and the greatest length. */
export let linesEnd: usize = 0;
export let longestLine: usize = 0;

/**
 * Writes the places of the first lines in [from, to) that end in a line feed, without that and a
 * `dropped` byte before it. Returns their number.
 */
export function findLines(from: usize, to: usize, dropped: i32, places: usize, most: u32): u32 {
  let count: u32 = 0;
  longestLine = 0;
  for (let at = from; at < to && count < most; at += 16) {
    let found = i8x16.bitmask(i8x16.eq(v128.load(at), i8x16.splat(0x0a)));
    for (; found !== 0 && count < most; found &= found - 1, count++) {
      const end = at + ctz(found);
      if (end >= to) break;
      const length = end - from - usize(end > from && (load<u8>(end - 1) as i32) === dropped);
      store<u32>(places + 8 * count, from);
      store<u32>(places + 8 * count, length, 4);
      longestLine = max(longestLine, length);
      from = end + 1;
    }
  }
  linesEnd = from;
  return count;
}

/**
 * Finds the partitions of a sort's records, as `rangePartitionOf` does.
 *
 *     boundaries   [u32 where each begins, from here on, and where the last ends][their bytes]
 */

import { commonBytes } from "./parts/key-prefix";

/** The three lists have a u32 for each record. */
export function findRanges(
  count: usize,
  starts: usize,
  keyEnds: usize,
  results: usize,
  boundaries: usize,
  boundaryCount: u32,
): void {
  for (let i: usize = 0; i < count << 2; i += 4) {
    const key = load<u32>(starts + i) as usize;
    const keyBytes = (load<u32>(keyEnds + i) as usize) - key;
    let low: u32 = 0;
    for (let high = boundaryCount; low < high; ) {
      const middle = (low + high) >> 1;
      const other = boundaries + load<u32>(boundaries + 4 * middle);
      const otherBytes = boundaries + load<u32>(boundaries + 4 * middle, 4) - other;
      const length = min(keyBytes, otherBytes);
      const at = inline.always(commonBytes(key, other, length));
      // A mask, since a branch would be mispredicted half of the time.
      const below = -u32(
        at < length ? load<u8>(key + at) < load<u8>(other + at) : keyBytes < otherBytes,
      );
      high ^= (high ^ middle) & below;
      low ^= (low ^ (middle + 1)) & ~below;
    }
    store<u32>(results + i, low);
  }
}

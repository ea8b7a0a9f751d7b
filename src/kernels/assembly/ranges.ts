/**
 * Finds the partitions of a sort's records, as `rangePartitionOf` does.
 *
 *     boundaries   [u32 where each begins, from here on, and where the last ends][their bytes]
 */

import { commonBytes } from "./parts/key-prefix";

/**
 * The three lists have a u32 for each record. Each step of the binary search runs over all records,
 * so that the processor need not wait for one comparison to begin the next.
 */
export function findRanges(
  count: usize,
  starts: usize,
  keyEnds: usize,
  results: usize,
  boundaries: usize,
  boundaryCount: u32,
): void {
  memory.fill(results, 0, count << 2);
  if (boundaryCount === 0) return;
  for (let step: u32 = 1 << (31 - clz(boundaryCount)); step > 0; step >>= 1) {
    for (let i: usize = 0; i < count << 2; i += 4) {
      const key = load<u32>(starts + i) as usize;
      const keyBytes = (load<u32>(keyEnds + i) as usize) - key;
      const passed = load<u32>(results + i);
      const further = min(passed + step, boundaryCount);
      const other = boundaries + load<u32>(boundaries + 4 * further - 4);
      const otherBytes = boundaries + load<u32>(boundaries + 4 * further) - other;
      const length = min(keyBytes, otherBytes);
      const at = inline.always(commonBytes(key, other, length));
      const byBytes = <i32>load<u8>(key + at) - <i32>load<u8>(other + at);
      // A branch would be mispredicted half of the time.
      const order = select<i32>(byBytes, <i32>(keyBytes - otherBytes), at < length);
      store<u32>(results + i, select<u32>(passed, further, order < 0));
    }
  }
}

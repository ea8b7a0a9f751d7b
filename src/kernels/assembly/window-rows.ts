/**
 * Copies the records that a merge has in memory as the rows of a block
 * (`operators/shuffle/encoded-rows.ts`). `whole-groups.ts` has the layout of a record.
 */

import { copyBytes } from "./parts/copy-bytes";
import { commonBytes } from "./parts/key-prefix";

const PLACE_BYTES: usize = 20;
const HEAD_BYTES: usize = 5;

/** Where the rows end, and how many of them begin a group. */
export let rowsEnd: usize = 0;
export let groups: u32 = 0;

/**
 * Copies the records after the one at the place `current`, and returns their number. It stops at
 * the place `end`, before it would pass `limit`, and at a key whose first `headBytes` differ.
 */
export function copyRows(
  current: usize,
  end: usize,
  headBytes: usize,
  to: usize,
  limit: usize,
): u32 {
  let count: u32 = 0;
  groups = 0;
  for (let place = current + PLACE_BYTES; place < end; place += PLACE_BYTES, count++) {
    const key = load<u32>(place) as usize;
    const keyBytes = (load<u32>(place, 4) as usize) - key;
    const last = load<u32>(place - PLACE_BYTES) as usize;
    const lastBytes = (load<u32>(place - PLACE_BYTES, 4) as usize) - last;
    const value = load<u32>(place, 8) as usize;
    const length = (load<u32>(place, 12) as usize) - value;
    const common = inline.always(commonBytes(key, last, min(keyBytes, lastBytes)));
    if (common < headBytes || to + HEAD_BYTES + length > limit) break;
    const groupBytes = load<u8>(key + keyBytes - 1) as usize;
    const isFirst =
      u32(common < groupBytes) | u32(groupBytes !== (load<u8>(last + lastBytes - 1) as usize));
    groups += isFirst;
    store<u8>(to, isFirst + (u32(common < keyBytes) | u32(keyBytes !== lastBytes)));
    store<u32>(to, length as u32, 1);
    to = inline.always(copyBytes(value, length, to + HEAD_BYTES));
  }
  rowsEnd = to;
  return count;
}

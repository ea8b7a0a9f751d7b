/**
 * Finds the groups among the records that a reduce task has in memory (`shuffle/whole-groups.ts`).
 *
 *     place    as in `engine/shuffle/record-batches.ts`
 *     key      [group][order within the group][u8 length of the group]
 *     value    [map task][what the channel has written]
 *     lists    three lists of u32, each `LIST_BYTES` after the one before
 */

import { commonBytes } from "./parts/key-prefix";
import { SMALL_NUMBERS, UINT16 } from "./parts/values";

const PLACE_BYTES: usize = 20;
const LIST_BYTES: usize = 36 * 1024;
/** For each group: the index of its first record. All other lists have a number for each record. */
const STARTS: usize = 0;
const VALUES: usize = LIST_BYTES;
const TASKS: usize = 2 * LIST_BYTES;

/** The size of all values that were listed. */
export let valueBytes: u32 = 0;

/**
 * Lists the records of the places [first, end), group by group, and returns the number of whole
 * groups. It stops in a group with more than `recordsMax` records, after `groupsMax` groups, and at
 * a key whose first `headBytes` differ. `STARTS` then also has the end of the records listed.
 */
export function find(
  first: usize,
  end: usize,
  lists: usize,
  recordsMax: u32,
  groupsMax: u32,
  headBytes: usize,
): u32 {
  let groups: u32 = 0;
  let start: u32 = 0;
  let record: u32 = 0;
  let last = load<u32>(first) as usize;
  let lastEnd = load<u32>(first, 4) as usize;
  valueBytes = 0;
  store<u32>(lists, 0, STARTS);
  for (let place = first; place < end; place += PLACE_BYTES, record++) {
    const key = load<u32>(place) as usize;
    const keyEnd = load<u32>(place, 4) as usize;
    const groupBytes = load<u8>(keyEnd - 1) as usize;
    const common = inline.always(commonBytes(key, last, groupBytes));
    if (common < groupBytes || groupBytes !== (load<u8>(lastEnd - 1) as usize)) {
      start = record;
      store<u32>(lists + (++groups << 2), record, STARTS);
      if (common < headBytes || groups === groupsMax) break;
    }
    if (record - start === recordsMax) break;
    const at = lists + (record << 2);
    const value = load<u32>(place, 8);
    const tag = load<u8>(value) as i32;
    const taskBytes = tag >= SMALL_NUMBERS ? 0 : tag === UINT16 ? 2 : 4;
    const task = taskBytes === 2 ? (load<u16>(value, 1) as i32) : load<i32>(value, 1);
    store<u32>(at, value + 1 + taskBytes, VALUES);
    store<u32>(at, taskBytes === 0 ? tag - SMALL_NUMBERS : task, TASKS);
    valueBytes += load<u32>(place, 12) - value;
    last = key;
    lastEnd = keyEnd;
  }
  store<u32>(lists + ((groups + 1) << 2), record, STARTS);
  return groups;
}

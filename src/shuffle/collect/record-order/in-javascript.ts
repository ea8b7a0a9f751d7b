/**
 * Sorts the records of a record buffer in JavaScript. During the sort, the space after the records
 * holds:
 *
 *     [start and end of each key, 32 bits each][entries of the sort]
 *
 * Afterwards, the lower half of each entry is the start of its key.
 */

import { viewOf } from "../../../base/bytes/byte-views.ts";
import { RecordSorter } from "../sort-records.ts";
import {
  type CollectedRecords,
  endsOfRanges,
  LENGTHS_BYTES,
  orderOffset,
  PARTITION_BYTES,
  type RecordOrder,
} from "./record-order.ts";

export function orderInJavaScript(records: CollectedRecords): RecordOrder {
  const { memory, count, partitions, storesPartitions } = records;
  const bytes = Buffer.from(memory.buffer);
  const keyBounds = new Int32Array(memory.buffer, orderOffset(records), count * 2);
  const entriesOffset = keyBounds.byteOffset + keyBounds.byteLength - memory.arenaOffset;
  const table = { bytes, words: keyBounds, origin: 0, stride: 2 };
  const sorter = new RecordSorter(table, memory, entriesOffset, count);
  const view = viewOf(bytes);
  const counts = findKeys(records, view, keyBounds);
  // During the next loop, `ends` has the position of each partition's next entry.
  const ends = new Int32Array(partitions);
  fillStarts(counts, ends);
  for (let i = 0; i < count; i++) {
    const at = keyBounds[2 * i]! - LENGTHS_BYTES - PARTITION_BYTES;
    sorter.put(storesPartitions ? ends[view.getInt32(at, true)]!++ : i, i);
  }
  const keys = new Int32Array(memory.buffer, memory.arenaOffset + entriesOffset, count * 2);
  if (storesPartitions) {
    for (const [partition, end] of ends.entries()) sorter.sort(end - counts[partition]!, end);
  } else {
    sorter.sort(0, count);
  }
  for (let i = 0; i < count; i++) keys[2 * i] = keyBounds[2 * sorter.indexAt(i)]!;
  return { keys, stride: 2, ends: storesPartitions ? ends : endsOfRanges(records, keys, 2) };
}

/** Fills `keyBounds`. Returns each partition's record count, if records store their partition. */
function findKeys(
  { memory, end, partitions, storesPartitions }: CollectedRecords,
  view: DataView,
  keyBounds: Int32Array,
): Int32Array {
  const counts = new Int32Array(partitions);
  for (let at = memory.arenaOffset, i = 0; at < end; i += 2) {
    if (storesPartitions) {
      counts[view.getInt32(at, true)]!++;
      at += PARTITION_BYTES;
    }
    const key = at + LENGTHS_BYTES;
    const keyEnd = key + view.getInt32(at, true);
    keyBounds[i] = key;
    keyBounds[i + 1] = keyEnd;
    at = keyEnd + view.getInt32(at + 4, true);
  }
  return counts;
}

/** Calculates the start of each range from the lengths of consecutive ranges. */
export function fillStarts(counts: Int32Array, starts: Int32Array): void {
  let start = 0;
  for (let i = 0; i < counts.length; i++) {
    starts[i] = start;
    start += counts[i]!;
  }
}

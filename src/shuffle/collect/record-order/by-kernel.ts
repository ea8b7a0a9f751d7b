/** Sorts a record buffer in WebAssembly; `kernels/assembly/sort.ts` describes the sort entries. */

import { SORT_SCRATCH } from "../../../kernels/scratch.ts";
import {
  type CollectedRecords,
  endsOfRanges,
  ORDER_BYTES,
  orderOffset,
  type RecordOrder,
} from "./record-order.ts";

/** The functions of the kernel. All numbers are addresses, lengths or counts. */
export interface SortKernel {
  addRecord(at: number, key: number, keyLength: number, value: number, valueLength: number): number;
  enterRecords(
    from: number,
    to: number,
    entries: number,
    storesPartitions: boolean,
    partitions: number,
  ): number;
  sortByPartition(from: number, to: number, partitions: number, ends: number): void;
  sortByKey(from: number, to: number, scratch: number): void;
}

export function orderByKernel(records: CollectedRecords, kernel: SortKernel): RecordOrder {
  const { memory, count, partitions, partitionOf, storesPartitions } = records;
  const entries = orderOffset(records);
  // The kernel computes partitions only for the hash partitioner.
  const hashed = partitionOf?.by === "hash" ? partitions : 1;
  const { arenaOffset } = memory;
  const end = kernel.enterRecords(arenaOffset, records.end, entries, storesPartitions, hashed);
  // An entry is four 32-bit numbers. The third is the address of the key.
  const keys = new Int32Array(memory.buffer, entries + 8, Math.max(0, count * 4 - 2));
  const order = { keys, stride: 4, entries };
  if (partitions === 1 || partitionOf?.by === "range") {
    kernel.sortByKey(entries, end, SORT_SCRATCH.offset);
    return { ...order, ends: endsOfRanges(records, keys, 4) };
  }
  kernel.sortByPartition(entries, end, partitions, end);
  const ends = new Int32Array(memory.buffer, end, partitions).map(
    (address) => (address - entries) / ORDER_BYTES,
  );
  let from = entries;
  for (const position of ends) {
    const to = entries + position * ORDER_BYTES;
    if (to - from > ORDER_BYTES) kernel.sortByKey(from, to, SORT_SCRATCH.offset);
    from = to;
  }
  return { ...order, ends };
}

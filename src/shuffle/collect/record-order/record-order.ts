/**
 * The sorted order of the records in a record buffer. It is stored after the last record, in room
 * that the buffer has reserved. A WebAssembly kernel computes it, with JavaScript as the fallback.
 */

import type { SlotMemory } from "../../../kernels/slot-memory.ts";
import type { PartitionOf } from "../../partition-of.ts";

/** The size of the key length and the value length, which are stored before the key. */
export const LENGTHS_BYTES = 8;
/** The size of the partition index, which is stored before the lengths. */
export const PARTITION_BYTES = 4;
/** The space that the sort needs for each record. */
export const ORDER_BYTES = 16;

/** The records to sort; `record-buffer.ts` describes them. */
export interface CollectedRecords {
  readonly memory: SlotMemory;
  /** The end of the last record. The first one is at the start of the arena. */
  readonly end: number;
  readonly count: number;
  readonly partitions: number;
  readonly partitionOf: PartitionOf | undefined;
  /** Whether each record begins with its partition. */
  readonly storesPartitions: boolean;
}

export interface RecordOrder {
  /** The i-th key in sorted order starts at `keys[i * stride]`. */
  readonly keys: Int32Array;
  readonly stride: number;
  /** For each partition, the position after its last record. */
  readonly ends: Int32Array;
  /** The address of the sort entries, if a kernel has made them. */
  readonly entries?: number;
}

/** The address of the sort's space, after the last record. */
export function orderOffset({ end }: CollectedRecords): number {
  return Math.ceil(end / ORDER_BYTES) * ORDER_BYTES;
}

/**
 * Finds the end of each partition by binary search. The records must be sorted by key, and a larger
 * key must never be in a lower partition. Without `partitionOf` there is one partition.
 */
export function endsOfRanges(
  { memory, count, partitions, partitionOf }: CollectedRecords,
  keys: Int32Array,
  stride: number,
): Int32Array {
  const ends = new Int32Array(partitions).fill(count);
  if (partitionOf === undefined) return ends;
  const bytes = Buffer.from(memory.buffer);
  let from = 0;
  for (let partition = 0; partition < partitions - 1; partition++) {
    let to = count;
    while (from < to) {
      const middle = (from + to) >>> 1;
      const key = keys[middle * stride]!;
      const isInLaterPartition =
        partitionOf(bytes, key, key + bytes.readInt32LE(key - LENGTHS_BYTES)) > partition;
      if (isInLaterPartition) to = middle;
      else from = middle + 1;
    }
    ends[partition] = from;
  }
  return ends;
}

/**
 * The maximum size of a record: a share of the slot's memory, so that several records always fit.
 * And the size at which all records are spilled.
 */

import { SheafError } from "../../../base/error.ts";
import { MIB, RECORD_MEMORY_SHARE } from "../../../base/limits.ts";
import { exactSizeInWords } from "../../../base/wording/size.ts";

/** The maximum size of a record's key and value together. */
export function recordBytesMaxFor(memoryBytes: number): number {
  return Math.floor(memoryBytes * RECORD_MEMORY_SHARE);
}

/** The error for a record above this limit. */
export function recordTooLarge(recordBytes: number, memoryBytes: number): SheafError {
  const recordBytesMax = recordBytesMaxFor(memoryBytes);
  return new SheafError(
    "RECORD_TOO_LARGE",
    `Cannot collect a record of ${exactSizeInWords(recordBytes)}: with ` +
      `${exactSizeInWords(memoryBytes)} of memory a slot, a record may have ` +
      `${exactSizeInWords(recordBytesMax)} at most. Give each slot more (--memory), or emit ` +
      "smaller values.",
    { data: { recordBytes, recordBytesMax, memoryBytes } },
  );
}

/** For each kind of map task, its share of the memory, and its least size. */
const SPILLS = {
  records: { parts: 2, of: 3, bytesMin: 64 * MIB },
  foldOfJob: { parts: 1, of: 3, bytesMin: 64 * MIB },
  /** The table takes half of the memory, and its states only pass through the buffer. */
  groups: { parts: 1, of: 8, bytesMin: 32 * MIB },
};

/**
 * The size at which records are spilled. A task with a table of groups has a large split, and its
 * table and folds need room too. So its memory has one bound for any input. In return, a task in
 * which nothing combines has to merge its spills.
 */
export function spillBytesFor(memoryBytes: number, kind: keyof typeof SPILLS): number {
  const { parts, of, bytesMin } = SPILLS[kind];
  return Math.max(bytesMin, Math.floor((memoryBytes * parts) / of));
}

/** A spill cannot pause. One of this size blocks the caller's thread for about a time slice. */
export const PACED_SPILL_BYTES: number = 4 * MIB;

/**
 * A record buffer replaces the combiner's hash table if the table is full and more than this share
 * of the emitted values had a new key. Then the table combines little, and sorting all records
 * costs less than the table's cache misses.
 */
export const DISTINCT_SHARE_MAX = 0.6;

/**
 * The maximum size of a record: a share of the slot's memory, so that several records always fit.
 * And the size at which all records are spilled.
 */

import { SheafError } from "../../../base/error.ts";
import { RECORD_MEMORY_SHARE } from "../../../base/limits.ts";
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

const SPILL_BYTES_MIN = 64 * 1024 * 1024;

/**
 * The size at which records are spilled, if no result depends on it. A task with a table of groups
 * has a large split, and its table and folds need room too. So its memory has one bound for any
 * input. In return, a task in which nothing combines takes longer, to merge its spills.
 */
export function spillBytesFor(memoryBytes: number, hasGroups: boolean): number {
  return Math.max(SPILL_BYTES_MIN, Math.floor((memoryBytes * (hasGroups ? 1 : 2)) / 3));
}

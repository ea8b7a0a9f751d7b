/**
 * Decides which runs to merge first if there are too many to merge at once. It only calculates, and
 * reads no files.
 */

import { MERGE_FAN_IN_MAX } from "../../../base/limits.ts";

/** The share of a slot's memory that is used to read runs. */
export const MERGE_MEMORY_SHARE: number = 1 / 8;

const FAN_IN_MIN = 2;

/** The size of the arena, which holds the records: the slot's memory minus the merge's share. */
export function arenaBytesFor(memoryBytes: number): number {
  return Math.floor(memoryBytes * (1 - MERGE_MEMORY_SHARE));
}

/** A group of neighbours in a list of runs. */
export interface MergeStep {
  readonly from: number;
  readonly count: number;
}

/**
 * Returns how many runs can be read at once, if each needs a buffer for its largest block. The
 * result is at least two, because a merge of a single run would make no progress. If both runs have
 * records of the maximum size, their blocks take half of the slot's memory, although only an eighth
 * of it is meant for reading.
 */
export function fanInFor(memoryBytes: number, blockBytesMax: number): number {
  const affordable = Math.floor((memoryBytes * MERGE_MEMORY_SHARE) / Math.max(1, blockBytesMax));
  return Math.min(MERGE_FAN_IN_MAX, Math.max(FAN_IN_MIN, affordable));
}

/**
 * The next runs to merge into one, or `undefined` if all can be merged at once. They are
 * neighbours, so that the order of the runs stays the same. The first merge takes just enough runs
 * that every later merge reads exactly `fanIn` runs. Among the groups with the right number of
 * runs, the group with the fewest bytes is chosen.
 */
export function nextMerge(runBytes: readonly number[], fanIn: number): MergeStep | undefined {
  const runs = runBytes.length;
  if (runs <= fanIn) return undefined;
  const remainder = (runs - 1) % (fanIn - 1);
  const count = remainder === 0 ? fanIn : remainder + 1;
  let bytes = 0;
  for (let i = 0; i < count; i++) bytes += runBytes[i]!;
  let from = 0;
  let bytesMin = bytes;
  for (let i = count; i < runs; i++) {
    bytes += runBytes[i]! - runBytes[i - count]!;
    if (bytes < bytesMin) {
      bytesMin = bytes;
      from = i - count + 1;
    }
  }
  return { from, count };
}

/**
 * Reads a group of a partition again, in the thread that plans the job. It merges all regions in
 * one pass and writes nothing. It gives up if that would take too much memory.
 */

import { setImmediate } from "node:timers/promises";
import type { ErasedDefinition } from "../../../api/job.ts";
import { RUN_BLOCK_BYTES } from "../../../base/limits.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { GroupCounter } from "../../shuffle/groups/group-counter.ts";
import { mergeSources } from "../../shuffle/merge/merge.ts";
import type { RecordSource } from "../../shuffle/record-source.ts";
import { RunReader } from "../../shuffle/run-file/run-reader.ts";
import { groupEndFunction } from "../../task/partition.ts";

/** The loop yields to the event loop after this many records, so the thread can react to Ctrl-C. */
const TURN_RECORDS = 1000;
/** The memory that a merge may use in this thread: a block for each of a thousand regions. */
const MERGE_BYTES_MAX = 1000 * RUN_BLOCK_BYTES;

/**
 * Calls `visit` for each record of the group with this ordinal, until `visit` returns false. The
 * regions are files on this machine. Returns whether the group was read to its end; false if it
 * cannot be found, or if `signal` was aborted.
 */
export async function visitGroup(
  job: ErasedDefinition,
  regions: readonly RunRegion[],
  ordinal: number,
  visit: (record: RecordSource) => boolean,
  signal?: AbortSignal,
): Promise<boolean> {
  const filled = regions.filter(({ records }) => records > 0);
  if (bytesToMerge(filled) > MERGE_BYTES_MAX) return false;
  const readers: RunReader[] = [];
  let isFound = false;
  try {
    for (const region of filled) readers.push(new RunReader(region.path, region));
    const merged = mergeSources(readers);
    const counter = new GroupCounter(groupEndFunction(job.key));
    for (let seen = 0; merged.next(); seen++) {
      counter.note(merged);
      const group = counter.groups - 1;
      if (group > ordinal) return true;
      if (group === ordinal) {
        isFound = true;
        if (!visit(merged)) return false;
      }
      if (seen % TURN_RECORDS !== 0) continue;
      await setImmediate();
      if (signal?.aborted === true) return false;
    }
  } catch {
    // The file has been removed or is unreadable now; the failure is reported without its record.
    return false;
  } finally {
    for (const reader of readers) reader.close();
  }
  return isFound;
}

/** A small region counts as a full block, because it also needs an open file. */
function bytesToMerge(regions: readonly RunRegion[]): number {
  return regions.reduce((sum, region) => sum + Math.max(region.blockBytesMax, RUN_BLOCK_BYTES), 0);
}

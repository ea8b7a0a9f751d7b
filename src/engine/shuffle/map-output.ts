/**
 * The output of a map task: one file with R regions, in the order of their partitions and without
 * gaps.
 *
 * The folders:
 *
 * - `collect/` collects, combines and sorts the records that a map task emits.
 * - `run-file/` writes and reads sorted records in files: spills, intermediate runs and map outputs.
 * - `merge/` merges the regions of several files into one sorted sequence.
 * - `groups/` divides this sequence into groups of equal keys.
 */

import type { Region } from "../../files/commit/region.ts";

/** A finished map output. Plain data. */
export interface MapOutput {
  /** There may be no file if all regions are empty. */
  readonly path: string;
  /** One region for each of the R partitions, in order. */
  readonly regions: readonly Region[];
}

/** The output of a task that emitted nothing. */
export function emptyMapOutput(path: string, partitions: number): MapOutput {
  const region: Region = { offset: 0, lengthBytes: 0, records: 0, blockBytesMax: 0 };
  return { path, regions: Array<Region>(partitions).fill(region) };
}

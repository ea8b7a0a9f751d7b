/**
 * Merges the regions of one partition, one from each map output, for a reduce task. The regions are
 * in the order of the map tasks, and so are the values of each key.
 */

import { atOnce } from "../../../base/pacer.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import type { MemoryArea } from "../../../kernels/slot-memory.ts";
import type { RecordSource } from "../record-source.ts";
import { RunFiller } from "../run-file/run-filler.ts";
import { RunReader, sharedBuffers } from "../run-file/run-reader.ts";
import { BatchedMerge, type MergeOptions } from "./batched-merge.ts";
import { mergeSources } from "./merge.ts";
import { MergePasses } from "./merge-passes.ts";

/** The memory and folder of a merge. */
export interface MergeRunsOptions extends Pick<MergeOptions, "readsAhead"> {
  readonly memoryBytes: number;
  /**
   * The part of the slot's memory that the WebAssembly merge kernel may use. The kernel has the
   * state of one merge, so a merge that runs while another is open gets no area.
   */
  readonly area?: MemoryArea;
  /** The folder for intermediate runs, if any are needed. */
  readonly directory: string;
  /** The prefix for their names. */
  readonly fileName: string;
}

/** The merge of several regions. Closing it removes its intermediate runs. */
export interface MergedRuns {
  readonly records: RecordSource;
  /** The same object as `records` if the kernel does the merge; otherwise undefined. */
  readonly batches: BatchedMerge | undefined;
  /** The number of intermediate runs. */
  readonly passes: number;
  /** The number of records in the intermediate runs. */
  readonly spilledRecords: number;
  /** Returns the bytes read so far, not counting intermediate merges. */
  readonly bytesRead: () => number;
  close(): void;
}

/**
 * Opens the regions for reading, and ignores empty regions. If there are more than can be read at
 * once, neighbours are merged before this returns.
 */
export function mergeRuns(regions: readonly RunRegion[], options: MergeRunsOptions): MergedRuns {
  const { area, readsAhead } = options;
  const passes = new MergePasses({ ...options, filler: new RunFiller(undefined), isPlain: !area });
  const filled = regions.filter(({ records }) => records > 0);
  try {
    const byKernel = (runs: readonly RunRegion[]) => {
      const batches = area && BatchedMerge.of(runs, area, { readsAhead });
      return batches && merged(batches, batches, () => batches.bytesRead, passes);
    };
    const direct = byKernel(filled);
    if (direct !== undefined) return direct;
    const runs = filled.map((region) => ({ path: region.path, regions: [region] }));
    const left = atOnce(passes.limitRuns(runs)).map(({ path, regions }) => ({
      path,
      ...regions[0]!,
    }));
    return byKernel(left) ?? mergedPlainly(left, passes);
  } catch (error) {
    passes.discard();
    throw error;
  }
}

function mergedPlainly(regions: readonly RunRegion[], passes: MergePasses): MergedRuns {
  const readers = openReaders(regions);
  const bytesRead = () => readers.reduce((sum, reader) => sum + reader.bytesRead, 0);
  return merged(mergeSources(readers), undefined, bytesRead, passes);
}

function merged(
  records: RecordSource,
  batches: BatchedMerge | undefined,
  bytesRead: () => number,
  passes: MergePasses,
): MergedRuns {
  const close = (): void => {
    records.close();
    passes.discard();
  };
  const { passes: count, spilledRecords } = passes;
  return { records, batches, passes: count, spilledRecords, bytesRead, close };
}

function openReaders(regions: readonly RunRegion[]): RunReader[] {
  const readers: RunReader[] = [];
  try {
    const buffers = sharedBuffers(regions.map(({ blockBytesMax }) => blockBytesMax));
    for (const [i, region] of regions.entries()) {
      readers.push(new RunReader(region.path, region, buffers[i]));
    }
    return readers;
  } catch (error) {
    for (const reader of readers) reader.close();
    throw error;
  }
}

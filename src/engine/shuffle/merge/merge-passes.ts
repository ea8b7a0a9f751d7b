/**
 * Merges runs with R regions each. If there are more than can be read at once, neighbouring runs
 * are first merged into intermediate runs.
 *
 * What always holds: the order of the runs, and so of the values, does not change. A temporary run
 * is removed as soon as it was merged, so that the disk has at most about two copies of the data.
 */

import { join } from "node:path";
import type { Pacer, Sliced } from "../../../base/pacer.ts";
import { type MemoryArea, mergeRoom } from "../../../kernels/slot-memory.ts";
import type { MapOutput } from "../map-output.ts";
import type { RecordSource } from "../record-source.ts";
import { RunFiles } from "../run-file/run-files.ts";
import type { RunFiller } from "../run-file/run-filler.ts";
import { RunReader, sharedBuffers } from "../run-file/run-reader.ts";
import { RunWriter, removeRun } from "../run-file/run-writer.ts";
import { BatchedMerge } from "./batched-merge.ts";
import { mergeSources } from "./merge.ts";
import { fanInFor, nextMerge } from "./merge-plan.ts";

/** Where intermediate runs are written, and the memory for merging. */
export interface MergePassesOptions {
  readonly directory: string;
  /** The prefix for the names of intermediate runs. */
  readonly fileName: string;
  readonly memoryBytes: number;
  readonly filler: RunFiller;
  /** Set if the merge kernel may not be used. */
  readonly isPlain?: boolean;
}

export class MergePasses {
  readonly #options: MergePassesOptions;
  /** Files that are removed after they were merged, or by `discard`. */
  readonly #temporaries = new Set<string>();
  /** The number of intermediate runs written so far. */
  passes = 0;
  /** The number of records in these runs. */
  spilledRecords = 0;

  constructor(options: MergePassesOptions) {
    this.#options = options;
  }

  /** Marks a file as temporary, so that it is removed after it was merged. */
  own(path: string): void {
    this.#temporaries.add(path);
  }

  /** Merges neighbouring runs until the remaining ones can be read at once. */
  *limitRuns(runs: readonly MapOutput[], pacer?: Pacer): Sliced<MapOutput[]> {
    const { memoryBytes, directory, fileName, filler, isPlain } = this.#options;
    const left = [...runs];
    for (;;) {
      const fanIn = fanInFor(memoryBytes, blockBytesMaxOf(left));
      const step = nextMerge(left.map(bytesOf), fanIn);
      if (step === undefined) return left;
      const group = left.slice(step.from, step.from + step.count);
      const path = join(directory, `${fileName}.merge-${this.passes}`);
      this.passes++;
      this.own(path);
      const run = new RunWriter(path);
      try {
        yield* mergeInto(run, group, filler, pacer, isPlain);
        left.splice(step.from, step.count, run.finish());
      } catch (error) {
        run.discard();
        throw error;
      }
      this.spilledRecords += run.records;
      for (const merged of group) this.release(merged.path);
    }
  }

  /** Removes a file if it is temporary. */
  release(path: string): void {
    if (this.#temporaries.delete(path)) removeRun(path);
  }

  /** Removes all temporary files. */
  discard(): void {
    for (const path of this.#temporaries) this.release(path);
  }
}

/** Merges runs into `into`, partition by partition. All have the same number of partitions. */
export function* mergeInto(
  into: RunWriter,
  runs: readonly MapOutput[],
  filler: RunFiller,
  pacer?: Pacer,
  isPlain = false,
): Sliced<void> {
  const partitions = runs[0]!.regions.length;
  const sources = new RunSources(runs, isPlain ? undefined : mergeRoom());
  try {
    for (let partition = 0; partition < partitions; partition++) {
      const merged = sources.of(partition);
      if (merged instanceof BatchedMerge && into.hasKernel && !filler.combines)
        while (!into.writeMerged(merged, pacer)) yield;
      else while (!filler.fill(merged, into, pacer)) yield;
      into.endRegion();
    }
  } finally {
    sources.close();
  }
}

/** Reads the regions of runs, partition by partition. */
class RunSources {
  readonly #runs: readonly MapOutput[];
  readonly #room: MemoryArea | undefined;
  readonly #files = new RunFiles();
  /** A reader for each run. They are opened when the merge kernel first cannot be used. */
  readonly #readers: RunReader[] = [];

  constructor(runs: readonly MapOutput[], room: MemoryArea | undefined) {
    this.#room = room;
    this.#runs = runs;
  }

  /** The records of a partition, merged by the kernel if their blocks fit its room. */
  of(partition: number): RecordSource {
    const regions = this.#runs
      .map((run) => ({ path: run.path, ...run.regions[partition]! }))
      .filter(({ records }) => records > 0);
    const merged = this.#room && BatchedMerge.of(regions, this.#room, { files: this.#files });
    return merged ?? mergeSources(this.#read(partition));
  }

  close(): void {
    this.#files.close();
    for (const reader of this.#readers) reader.close();
  }

  #read(partition: number): RecordSource[] {
    if (this.#readers.length === 0) this.#open();
    return this.#readers.filter((reader, i) => {
      const region = this.#runs[i]!.regions[partition]!;
      reader.reset(region);
      return region.records > 0;
    });
  }

  #open(): void {
    const buffers = sharedBuffers(this.#runs.map((run) => blockBytesMaxOf([run])));
    for (const [i, { path, regions }] of this.#runs.entries()) {
      this.#readers.push(new RunReader(path, regions[0]!, buffers[i]));
    }
  }
}

function bytesOf({ regions }: MapOutput): number {
  const last = regions[regions.length - 1]!;
  return last.offset + last.lengthBytes - regions[0]!.offset;
}

function blockBytesMaxOf(runs: readonly MapOutput[]): number {
  let max = 0;
  for (const { regions } of runs) {
    for (const { blockBytesMax } of regions) max = Math.max(max, blockBytesMax);
  }
  return max;
}

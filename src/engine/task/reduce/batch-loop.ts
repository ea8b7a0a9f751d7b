/**
 * Reduces many records at once, if no function of the job has to see each of them: `identity`
 * passes them on, and `sum`, `min` and `max` are folded by a WebAssembly kernel.
 */

import type { ErasedDefinition } from "../../../api/job.ts";
import { FoldedBatches } from "../../shuffle/groups/folded-batches.ts";
import type { MergedRuns } from "../../shuffle/merge/merge-runs.ts";
import { PLACE_WORDS, type RecordBatches } from "../../shuffle/record-batches.ts";
import type { ProgressCells } from "../progress.ts";
import { isCausedByRecord, RecordFailure } from "../record-failure.ts";
import { type HasKey, originOfGroup } from "./group-record.ts";
import type { ReduceSink } from "./reduce-sink.ts";

/** The dependencies of a `BatchLoop`. */
export interface BatchLoopParts {
  readonly job: ErasedDefinition;
  readonly sink: ReduceSink;
  readonly progress: ProgressCells;
}

export class BatchLoop {
  readonly #batches: RecordBatches;
  readonly #parts: BatchLoopParts;
  /** The number of groups so far. */
  groups = 0;

  private constructor(batches: RecordBatches, parts: BatchLoopParts) {
    this.#batches = batches;
    this.#parts = parts;
  }

  /** Undefined if the groups must be reduced one by one. */
  static of(
    { batches }: MergedRuns,
    parts: BatchLoopParts,
    passesThrough: boolean,
  ): BatchLoop | undefined {
    const { job, sink } = parts;
    if (batches === undefined || job.key.skipGroup !== undefined) return undefined;
    if (passesThrough) return sink.writeBatch && new BatchLoop(batches, parts);
    const { reduce, value, result } = job;
    const isFold = typeof reduce === "function" && "builtin" in reduce;
    if (!isFold || value.numeric !== "int" || result !== value) return undefined;
    const operation = reduce.builtin as "sum" | "min" | "max";
    return new BatchLoop(new FoldedBatches(batches, operation, value), parts);
  }

  /** The number of records that were read. */
  get records(): number {
    return this.#batches.records;
  }

  /** Throws `RecordFailure` for an error that a group caused, and other errors unchanged. */
  async run(): Promise<void> {
    const { progress, sink } = this.#parts;
    for (let count = this.#next(); count > 0; count = this.#next()) {
      if (sink.writeBatch === undefined) {
        this.#writeEach(count);
      } else {
        this.groups += this.#batches.keys;
        progress.begin(this.groups - 1);
        sink.writeBatch(this.#batches, count);
      }
      if (progress.pacer?.isDue(count)) await progress.pacer.pause();
    }
  }

  #next(): number {
    const batches = this.#batches;
    try {
      return batches.nextBatch();
    } catch (thrown) {
      throw batches instanceof FoldedBatches
        ? this.#failure(this.groups, batches.key, thrown)
        : thrown;
    }
  }

  /** Writes the results of a batch one by one. Each result belongs to a different group. */
  #writeEach(count: number): void {
    const { first, bytes, places } = this.#batches;
    const { progress, sink } = this.#parts;
    for (let at = first; at < first + count * PLACE_WORDS; at += PLACE_WORDS) {
      progress.begin(this.groups++);
      const [start, end] = [places[at]!, places[at + 1]!];
      try {
        sink.write(bytes, start, end, bytes, places[at + 2]!, places[at + 3]!);
      } catch (thrown) {
        const key = { keyBytes: bytes, keyStart: start, keyEnd: end };
        throw this.#failure(this.groups - 1, key, thrown);
      }
    }
  }

  #failure(ordinal: number, at: HasKey, thrown: unknown): unknown {
    if (!isCausedByRecord(thrown)) return thrown;
    return new RecordFailure(originOfGroup(this.#parts.job, at, ordinal), thrown);
  }
}

/**
 * Collects the single records that a loop over a batch, or over groups, gives a broadcast join or
 * an output, as after a `flatMap` or an opaque function. Kernels then write them, or the join
 * probes with batches, whose cache misses overlap, and the operators after it get columns.
 *
 * What always holds: it has records only while such a loop runs, so an error can still name the row
 * that a record stems from, or the record. A join copies its records anyway, since it may need a
 * shuffle.
 */

import { BATCH_ROWS_USUAL, type Batch, valueAt } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import { type BatchWays, type Collector, takeRepeated } from "../batches/batch-ways.ts";
import { asColumn } from "../batches/columns.ts";
import type { Push, TakeBatch } from "../flow-task.ts";
import { CollectingSink, type Reading } from "./collecting-sink.ts";

/** It stops once so many batches in a row have become records again. */
const REFUSALS_MAX = 8;

export class LoopCollector implements Collector {
  readonly sink: CollectingSink;
  readonly #progress: ProgressCells;
  readonly #take: TakeBatch;
  /** For each collected record, the ordinal at which it came. */
  readonly #ordinals = new Float64Array(BATCH_ROWS_USUAL);
  readonly #origins = new Int32Array(BATCH_ROWS_USUAL);
  #refusals = 0;
  #show: ((record: unknown) => void) | undefined;

  /** `push` is the operator's own entry, whose taker `ways` has. It adds itself to `ways`. */
  constructor(progress: ProgressCells, reading: Reading, ways: BatchWays, push: Push) {
    const [taker, asRecords] = [ways.takerOf(push)!, ways.asRecords(reading.id, push)];
    const takeBatch = (batch: Batch, base?: number) =>
      base === undefined ? this.#passOn(batch) : taker(batch, base);
    const noted = { ordinal: progress.ordinal, ordinals: this.#ordinals };
    this.#progress = progress;
    this.#take = (batch, base) => {
      this.#refusals = taker(batch, base) ? 0 : this.#refusals + 1;
      if (this.#refusals > 0) asRecords(batch, base);
      else noteFastPath("collected in loops", batch.rows.length);
    };
    this.sink = new CollectingSink({ check() {}, push, takeBatch }, reading, noted);
    this.sink.pause();
    ways.add(this.sink.push, (batch, base) => this.sink.takeBatch(batch, base));
    ways.nearest.length -= ways.collectors.get(reading.id)?.length ?? 0;
    ways.nearest.push(this);
  }

  open(show?: (record: unknown) => void): void {
    this.#show = show;
    if (this.#refusals < REFUSALS_MAX) this.sink.resume();
  }

  close(): void {
    this.sink.pause();
  }

  #passOn(batch: Batch): true {
    const [progress, ordinals] = [this.#progress, this.#ordinals];
    const [current, base] = [progress.ordinal[0]!, ordinals[0]!];
    for (let row = 0; row < batch.rows.length; row++) this.#origins[row] = ordinals[row]! - base;
    if (this.#show) this.#takeShown(batch, this.#show);
    else takeRepeated(progress, this.#take, batch, base, this.#origins);
    progress.blame(current);
    return true;
  }

  #takeShown(batch: Batch, show: (record: unknown) => void): void {
    const { ordinal } = this.#progress.read();
    try {
      this.#take(batch, ordinal);
    } catch (error) {
      const row = this.#progress.read().ordinal - ordinal;
      show(valueAt(asColumn(batch), row));
      this.#progress.blame(this.#ordinals[row]!);
      throw error;
    }
  }
}

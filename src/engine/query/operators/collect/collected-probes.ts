/**
 * Collects the single records that a loop over a batch gives a broadcast join, as after a `flatMap`
 * or an opaque function. The join then probes with batches, whose cache misses overlap, and the
 * operators after it get columns.
 *
 * What always holds: it has records only while such a loop runs, so an error can still name the row
 * that a record stems from. A join copies its records anyway, since it may need a shuffle.
 */

import { BATCH_ROWS_USUAL, type Batch } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { type BatchWays, type Collector, takeRepeated } from "../batches/batch-ways.ts";
import type { Push, TakeBatch } from "../flow-task.ts";
import { CollectingSink, readingOf } from "./collecting-sink.ts";

export class CollectedProbes implements Collector {
  readonly sink: CollectingSink;
  readonly #progress: ProgressCells;
  readonly #take: TakeBatch;
  /** For each collected record, the ordinal at which it came. */
  readonly #ordinals = new Float64Array(BATCH_ROWS_USUAL);
  readonly #origins = new Int32Array(BATCH_ROWS_USUAL);

  /** `push` is the join's own entry, whose taker `ways` has. It adds itself to `ways`. */
  constructor(
    progress: ProgressCells,
    join: OperatorOf<"join">,
    port: number,
    ways: BatchWays,
    push: Push,
  ) {
    const taker = ways.takerOf(push)!;
    const takeBatch = (batch: Batch, base?: number) =>
      base === undefined ? this.#probe(batch) : taker(batch, base);
    const noted = { ordinal: progress.ordinal, ordinals: this.#ordinals };
    this.#progress = progress;
    this.#take = ways.into(push, join);
    this.sink = new CollectingSink({ check() {}, push, takeBatch }, readingOf(join, port), noted);
    this.sink.pause();
    ways.add(this.sink.push, (batch, base) => this.sink.takeBatch(batch, base));
    ways.nearest.length -= ways.collectors.get(join.id)!.length;
    ways.nearest.push(this);
  }

  open(): void {
    this.sink.resume();
  }

  close(): void {
    this.sink.pause();
  }

  #probe(batch: Batch): true {
    const [progress, ordinals] = [this.#progress, this.#ordinals];
    const [current, base] = [progress.ordinal[0]!, ordinals[0]!];
    for (let row = 0; row < batch.rows.length; row++) this.#origins[row] = ordinals[row]! - base;
    noteFastPath("collected probes", batch.rows.length);
    takeRepeated(progress, this.#take, batch, base, this.#origins);
    progress.blame(current);
    return true;
  }
}

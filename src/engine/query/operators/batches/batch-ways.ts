/**
 * The ways of batches through the operators of one task. An operator is known by the function that
 * takes its records, and may have another that takes a batch in its place. A batch goes on as a
 * batch for as long as the operators can take one, and from there on as records.
 */

import type { Batch } from "../../../../api/batch.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import type { Operator } from "../../physical/operators.ts";
import type { Push, TakeBatch } from "../flow-task.ts";
import { batchChannel } from "./batch-channel.ts";
import { recordsLoop } from "./batch-loops.ts";

/** False if it has taken no record of the batch. Row 0 has the ordinal `base`. */
export type Taker = (batch: Batch, base: number) => boolean;

/**
 * Gives the batch for the next operator; undefined where records must be made. `left` are the last
 * rows, if it has not come to them.
 */
export type ChangeBatch = (
  batch: Batch,
  base: number,
) => (Batch & { readonly left?: Int32Array }) | undefined;

export class BatchWays {
  readonly #progress: ProgressCells;
  readonly #takers = new Map<Push, Taker>();

  constructor(progress: ProgressCells) {
    this.#progress = progress;
  }

  takerOf(push: Push): Taker | undefined {
    return this.#takers.get(push);
  }

  /** Notes what may take a batch in the place of `push`, and returns `push`. */
  add(push: Push, taker: Taker | undefined): Push {
    if (taker !== undefined) this.#takers.set(push, taker);
    return push;
  }

  /** The way of an operator's batches into `push`. */
  into(push: Push, { id }: Operator): TakeBatch {
    const take = this.#takers.get(push);
    const asRecords = recordsLoop(this.#progress, id, push);
    return (batch, base) => {
      if (batch.rows.length === 0) return;
      if (take !== undefined) batchChannel.publish(batch.rows.length);
      if (take?.(batch, base) !== true) asRecords(batch, base);
    };
  }

  /**
   * The taker that gives `next` what `change` makes of a batch. `otherwise` takes the rows that
   * `change` cannot; one that may leave rows needs it.
   */
  changing(operator: Operator, change: ChangeBatch, next: Push, otherwise?: Taker): Taker {
    const takeNext = this.into(next, operator);
    return (whole, base) => {
      for (let batch = whole; ; ) {
        const result = change(batch, base);
        if (result === undefined) return otherwise?.(batch, base) === true;
        const { left, ...changed } = result;
        takeNext(changed, base);
        if (!left?.length) return true;
        batch = { ...whole, rows: left };
      }
    };
  }
}

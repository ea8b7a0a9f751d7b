/**
 * The ways of batches through the operators of one task. An operator is known by the function that
 * takes its records, and may have another that takes a batch in its place. A batch goes on as a
 * batch for as long as the operators can take one, and from there on as records.
 */

import { type Batch, withRows } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import { isCausedByRecord } from "../../../task/record-failure.ts";
import type { FieldUses } from "../../expressions/uses.ts";
import type { Operator } from "../../physical/operators.ts";
import type { Push, TakeBatch } from "../flow-task.ts";
import { recordsLoop } from "./batch-loops.ts";

/** False if it has taken no record of the batch. Row 0 has the ordinal `base`. */
export type Taker = (batch: Batch, base: number) => boolean;

/**
 * Gives the batch for the next operator; undefined where records must be made. `left` are the last
 * rows, if it has not come to them. With `refusesNext`, the first of these must become a record.
 * With `origins`, each row stems from that one of the given batch.
 */
export type ChangeBatch = (batch: Batch, base: number) => ChangedBatch | undefined;

interface ChangedBatch extends Batch {
  readonly left?: Int32Array | undefined;
  readonly refusesNext?: boolean;
  /** Set if a function has failed for that row, which counts as its first try. */
  readonly hasTriedNext?: boolean;
  readonly origins?: Int32Array;
}

/** One way of an operator's batches. With `rest`, its results pass that before they go on. */
export interface Stage {
  readonly change: ChangeBatch;
  readonly rest?: { readonly change: ChangeBatch; plain(record: unknown, next: Push): void };
}

/** The result of a map, which may have come only to the first `count` of these rows. */
export function mappedOf(
  result: Batch,
  rows: Int32Array,
  count: number = result.rows.length,
  refusesNext = false,
): ChangedBatch {
  return count === rows.length ? result : { ...result, left: rows.subarray(count), refusesNext };
}

/** A further batch costs what so many rows save. */
const BATCH_COST_ROWS = 128;
/** Some operators also pass over the rows before it. So many of those cost what one row saves. */
const PASSED_ROWS = 32;
const CREDIT_ROWS_MAX = 4096;

/** Decides whether odd rows are rare enough to end a batch at each. */
export class OddRows {
  #credit = CREDIT_ROWS_MAX / 4;

  /** For the first `count` of these rows. False if all rows should be refused instead. */
  allows(rows: Int32Array, count: number, isNextOdd: boolean): boolean {
    const cost = isNextOdd ? BATCH_COST_ROWS + rows[0]! / PASSED_ROWS : 0;
    this.#credit = Math.max(0, Math.min(CREDIT_ROWS_MAX, this.#credit + count - cost));
    return !isNextOdd || (count > 0 && this.#credit > 0);
  }
}

/** After so many refusals in a row, one batch in `RETRY_BATCHES` is tried. */
const [REFUSALS_MAX, RETRY_BATCHES] = [4, 16];

/** For a way that may do much work before it refuses a batch. */
export function backingOff(change: ChangeBatch): ChangeBatch {
  let refusals = 0;
  return (batch, base) => {
    const isTried = refusals < REFUSALS_MAX || refusals % RETRY_BATCHES === 0;
    const result = isTried ? change(batch, base) : undefined;
    refusals = result ? 0 : refusals + 1;
    return result;
  };
}

/** Hands on rows that stem from the rows `origins`, so that an error names the record there. */
export function takeRepeated(
  progress: ProgressCells,
  take: TakeBatch,
  batch: Batch,
  base: number,
  origins: Int32Array,
): void {
  try {
    progress.blame(base);
    take(batch, base);
  } catch (error) {
    progress.blame(base + origins[progress.read().ordinal - base]!);
    throw error;
  }
}

/** Holds single records while it is open, and passes them on as batches. */
export interface Collector {
  /** `show` gets the record that has failed, if the reader can no longer show it. */
  open(show?: (record: unknown) => void): void;
  close(): void;
}

type EachOf = (push: Push, hasFailed: () => boolean) => Push;

export class BatchWays {
  /** By operator: the nearest collectors after the one that was connected last. */
  readonly collectors: Map<number, readonly Collector[]> = new Map();
  /** Those that have no other one before them, among the operators that are connected so far. */
  readonly nearest: Collector[] = [];
  readonly #progress: ProgressCells;
  readonly #takers = new Map<Push, Taker>();

  /**
   * Set if the task may skip a record, or stop at one. Rows that become records then pass it,
   * and so do those of a batch in which a function has thrown.
   */
  readonly #eachOf: EachOf | undefined;
  /** Set while a row becomes a record whose first try has failed. */
  #hasFailed = false;

  constructor(progress: ProgressCells, eachOf?: EachOf) {
    this.#eachOf = eachOf;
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

  /** From now on, `push` gets only records. */
  remove(push: Push): void {
    this.#takers.delete(push);
  }

  /**
   * Gives the rows of batches to `push` one by one. With `uses`, they may have only these fields.
   */
  asRecords(id: number, push: Push, uses?: FieldUses): Taker {
    const each = this.#eachOf?.(push, () => this.#hasFailed) ?? push;
    const loop = recordsLoop(this.#progress, id, each, uses);
    const collectors = this.collectors.get(id) ?? [];
    if (collectors.length === 0) return loop;
    return (batch, base) => {
      for (const it of collectors) it.open();
      loop(batch, base);
      for (const it of collectors) it.close();
      return true;
    };
  }

  /** The way of an operator's batches into `push`. */
  into(push: Push, { id }: Operator): TakeBatch {
    const take = this.#takers.get(push);
    const asRecords = this.asRecords(id, push);
    return (batch, base) => {
      if (batch.rows.length === 0) return;
      if (take !== undefined) noteFastPath("batch", batch.rows.length);
      if (take?.(batch, base) !== true) asRecords(batch, base);
    };
  }

  /** The taker that tries these stages in turn, and then `last`. */
  staged(operator: Operator, stages: readonly Stage[], next: Push, last: Taker): Taker {
    const through = ({ change, plain }: NonNullable<Stage["rest"]>): Push => {
      const push: Push = (record) => plain(record, next);
      return this.add(
        push,
        this.changing(operator, change, next, this.asRecords(operator.id, push)),
      );
    };
    return stages.reduceRight(
      (otherwise, { change, rest }) =>
        this.changing(operator, change, rest ? through(rest) : next, otherwise),
      last,
    );
  }

  /**
   * The taker that gives `next` what `change` makes of a batch. `otherwise` takes the rows that
   * `change` cannot; one that may leave rows needs it.
   */
  changing(operator: Operator, change: ChangeBatch, next: Push, otherwise?: Taker): Taker {
    const takeNext = this.into(next, operator);
    return (whole, base) => {
      for (let batch = whole; ;) {
        let result: ReturnType<ChangeBatch>;
        try {
          result = change(batch, base);
        } catch (error) {
          if (this.#eachOf === undefined || !isCausedByRecord(error)) throw error;
        }
        if (result === undefined) return otherwise?.(batch, base) === true;
        const { left, origins, rows, refusesNext } = result;
        if (origins) takeRepeated(this.#progress, takeNext, withRows(result, rows), base, origins);
        else takeNext(left ? withRows(result, rows) : result, base);
        if (left === undefined) return true;
        if (refusesNext) {
          noteFastPath("refused rows", 1);
          this.#hasFailed = result.hasTriedNext === true;
          otherwise!(withRows(whole, left.subarray(0, 1)), base);
          this.#hasFailed = false;
        }
        batch = withRows(whole, left.subarray(refusesNext ? 1 : 0));
        if (batch.rows.length === 0) return true;
      }
    };
  }
}

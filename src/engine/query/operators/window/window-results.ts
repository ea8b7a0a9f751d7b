/**
 * Computes the measures of a window, block by block. The columns of a block's records go on as they
 * are, beside those of their results.
 */

import { type Batch, rowRange } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { MIB } from "../../../../base/limits.ts";
import type { Accumulator } from "../../aggregates/aggregate.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { accumulatorsOf } from "../aggregate/accumulators.ts";
import { asBatch, columnOf, listOf } from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import type { FlowTask } from "../flow-task.ts";
import { BLOCK_ROWS_MAX, MARK } from "../shuffle/encoded-rows.ts";
import { ReusingBudget } from "../vectors/store.ts";
import { Vector } from "../vectors/vector.ts";
import { blockResults } from "./block-frames.ts";
import { frameOf, type WindowFunction } from "./frames.ts";
import type { GroupRows } from "./group-rows.ts";
import { heldValues } from "./held-values.ts";
import type { RowBlock } from "./row-block.ts";

export class WindowResults {
  readonly #window: OperatorOf<"window">;
  readonly #rows: GroupRows;
  readonly #accumulators: readonly Accumulator[];
  readonly #frames: readonly WindowFunction[];

  constructor(task: FlowTask, window: OperatorOf<"window">, rows: GroupRows) {
    this.#window = window;
    this.#rows = rows;
    this.#accumulators = accumulatorsOf(task, window);
    this.#frames = this.#accumulators.map((it, at) =>
      frameOf(window, at, heldValues(window.measures[at]!, task.spec.memoryBytes) ?? it, rows),
    );
  }

  *batches(): Generator<Batch> {
    const [rows, names] = [this.#rows, this.#window.measures.map(({ name }) => name)];
    for (let done = 0, block = rows.blockFrom(0); block; block = rows.blockFrom(done)) {
      const [fill, { start, count, records }] = [this.#fillerOf(block), block];
      while (done < start + count) {
        const [first, budget] = [done - start, new ReusingBudget(BLOCK_ROWS_MAX)];
        const results = names.map(() => new Vector(budget));
        const end = fill(first, results);
        const own = first === 0 ? records : gathered(records, rowRange(first, end));
        const columns = results.map((it) => it.slice(0, end - first));
        yield asBatch(
          columnOf(listOf([own, columnOf({ names, columns })])),
          rowRange(0, end - first),
        );
        budget.release();
        done = start + end;
        rows.dropBefore(Math.min(done - rows.start, ...this.#frames.map(({ oldest }) => oldest)));
      }
    }
  }

  /** The function adds results from a row on. It returns the next row, early if they are large. */
  #fillerOf(block: RowBlock): (first: number, to: readonly Vector[]) => number {
    const [all, marks] = [this.#frames, block.marks.subarray(0, block.count)];
    // The groups in [low, high) are whole.
    const [low, high] = [marks.indexOf(MARK.first), marks.lastIndexOf(MARK.first)];
    const columns = this.#accumulators.map((it, at) =>
      low < high ? blockResults(this.#window, at, it, block, rowRange(low, high)) : undefined,
    );
    const isLeft = (_: unknown, at: number) => columns[at] === undefined;
    return (first, to) => {
      let row = this.#addRows(block, first, low, all, to);
      if (row >= low && row < high) {
        const end = this.#addRows(block, row, high, all.filter(isLeft), to.filter(isLeft));
        for (const [at, column] of columns.entries()) {
          if (column === undefined) continue;
          to[at]!.append(column, rowRange(row, end));
          noteFastPath("window columns", end - row);
        }
        row = end;
      }
      return row < high ? row : this.#addRows(block, row, block.count, all, to);
    };
  }

  #addRows(
    { start, marks }: RowBlock,
    first: number,
    end: number,
    frames: readonly WindowFunction[],
    to: readonly Vector[],
  ): number {
    if (frames.length === 0) return Math.max(first, end);
    const [rows, { budget }] = [this.#rows, to[0]!];
    const totals = frames.filter(({ scan }) => scan !== undefined);
    const scan = (position: number): void => {
      for (let i = 0; i < totals.length; i++) totals[i]!.scan!(position);
    };
    let row = first;
    for (; row < end && budget.bytes < MIB; row++) {
      if (marks[row] === MARK.first) {
        rows.open(start + row);
        for (let i = 0; i < frames.length; i++) frames[i]!.start();
        if (totals.length > 0) rows.scan(scan);
      }
      for (let i = 0; i < frames.length; i++)
        frames[i]!.addResult(start + row - rows.start, to[i]!);
    }
    return row;
  }
}

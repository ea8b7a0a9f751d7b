/**
 * `window`: rows are shuffled by their group, and sorted within it. The reducer gives a pair of
 * each record and its results, which a projection then merges. Without a `groupBy`, there is one
 * group.
 */

import type { Column } from "../../../../api/batch.ts";
import { type Batch, rowRange, withoutNull } from "../../../../api/batch.ts";
import { MIB } from "../../../../base/limits.ts";
import { show } from "../../../../base/wording/show.ts";
import { FinalSharedFailure, isCausedByRecord } from "../../../task/record-failure.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { sentProjection } from "../../physical/projections.ts";
import { accumulatorsOf } from "../aggregate/accumulators.ts";
import { isValidInput } from "../aggregate/input-values.ts";
import {
  asBatch,
  asColumn,
  columnOf,
  knownFieldsOf,
  listOf,
  pickedColumns,
  scalarKindOf,
} from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import { keyParts, valueParts } from "../batches/row-parts.ts";
import { isPlainObject } from "../encoding/record-format.ts";
import { type FlowTask, makerOf, refusedAt, type Sink } from "../flow-task.ts";
import { keyColumns, writeGroupKey } from "../groups/groups.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { type ChannelReducer, sendingSink } from "../shuffle/channel.ts";
import { BLOCK_ROWS_MAX, MARK } from "../shuffle/encoded-rows.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { orderParts, writeOrders } from "../sort/sort.ts";
import { Projector } from "../vectors/projector.ts";
import { type Budget, ReusingBudget } from "../vectors/store.ts";
import { Vector } from "../vectors/vector.ts";
import { frameOf, sortingOf } from "./frames.ts";
import { GroupRows } from "./group-rows.ts";
import { heldValues } from "./held-values.ts";
import { positionOf } from "./positions.ts";
import type { RowBlock } from "./row-block.ts";

type Window = OperatorOf<"window">;

/** Values are checked here, where a failure can name its record and skip it. */
export function windowSink(task: FlowTask, window: Window, writer: ChannelWriter): Sink {
  const { grouping, picked, measures, site } = window;
  const [sorting, maker] = [sortingOf(window), makerOf(window)];
  const first = sorting.picked.values.length;
  const accumulators = accumulatorsOf(task, window);
  const sends = BatchedSends.of(task, writer, { kind: "beaten", count: window.limit ?? Infinity });
  const ranges = measures.filter(({ frame }) => frame === "range" || frame === "duration");
  const firstOrder = first - window.descending.length;
  const sent = new Projector(sentProjection(task.graph, window));
  const write = (row: unknown): boolean => {
    checkWindowed(picked.record(row), site);
    for (const [at, each] of accumulators.entries()) each.check(picked.values[first + at]!(row));
    for (const measure of ranges) positionOf(picked.values[firstOrder]!(row), measure);
    if (grouping !== undefined) {
      writeGroupKey(writer.key, grouping, picked, row);
      writer.endGroup();
    }
    writeOrders(writer.key, sorting, row);
    writer.encoder.write(writer.value, sent.value(row), maker);
    return true;
  };
  const areValid = (values: readonly Column[]): boolean =>
    ranges.every(
      ({ frame }) =>
        scalarKindOf(withoutNull(values[firstOrder]!)) === (frame === "range" ? "number" : "date"),
    ) && measures.every((it, at) => isValidInput(it, values[first + at]!));
  const sink = sendingSink(writer, picked, write, () => false);
  return {
    ...(sends?.around(sink) ?? sink),
    takeBatch(batch) {
      const [{ rows }, columns] = [batch, pickedColumns(batch, picked)];
      const record = columns && knownFieldsOf(columns.record);
      if (!sends || !record || record.isList || record.present || !areValid(columns.values))
        return false;
      const keys = grouping ? keyColumns(grouping, columns.values) : [];
      if (keys === undefined) return false;
      return sends.send(rows, {
        group: keys.flatMap((column) => keyParts(column, rows)),
        order: orderParts(columns.values.slice(0, first), rows, window),
        value: valueParts(sent.column(asColumn(batch)), rows, writer.encoder),
      });
    },
  };
}

export function checkWindowed(record: unknown, site: object): object {
  if (typeof record === "object" && record !== null && isPlainObject(record)) return record;
  throw refusedAt(
    site,
    `window() adds fields to objects, but got ${show(record)}. Make an object with map(), or name the join with { as: "name" }.`,
  );
}

/** The first call of `reduce` takes all groups of the channel. */
export function windowReducer(task: FlowTask, window: Window): ChannelReducer {
  let rows: GroupRows | undefined;
  return {
    givesBatches: true,
    close: () => rows?.close(),
    *reduce(groups) {
      rows = new GroupRows(task, window, groups);
      try {
        yield* resultsOf(task, window, rows);
      } catch (error) {
        // Skipping it as one record would lose all rows that have been read.
        throw isCausedByRecord(error) ? new FinalSharedFailure(error) : error;
      }
    },
  };
}

/** The columns of a block's records go on as they are, beside those of their results. */
function* resultsOf(task: FlowTask, window: Window, rows: GroupRows): Generator<Batch> {
  const { measures } = window;
  const frames = accumulatorsOf(task, window).map((it, index) =>
    frameOf(window, index, heldValues(measures[index]!, task.spec.memoryBytes) ?? it, rows),
  );
  const totals = frames.filter(({ scan }) => scan !== undefined);
  const scan = (position: number): void => {
    for (let i = 0; i < totals.length; i++) totals[i]!.scan!(position);
  };
  /** Returns the next row of the block, once that has ended or the results are large. */
  const fill = (
    { start, count, marks }: RowBlock,
    first: number,
    to: Vector[],
    budget: Budget,
  ): number => {
    let row = first;
    for (; row < count && budget.bytes < MIB; row++) {
      if (marks[row] === MARK.first) {
        rows.open(start + row);
        for (let i = 0; i < frames.length; i++) frames[i]!.start();
        if (totals.length > 0) rows.scan(scan);
      }
      for (let i = 0; i < frames.length; i++)
        frames[i]!.addResult(start + row - rows.start, to[i]!);
    }
    return row;
  };
  const names = measures.map(({ name }) => name);
  for (let done = 0, block = rows.blockFrom(0); block; block = rows.blockFrom(done)) {
    const [first, budget] = [done - block.start, new ReusingBudget(BLOCK_ROWS_MAX)];
    const results = names.map(() => new Vector(budget));
    const count = fill(block, first, results, budget) - first;
    const records =
      first === 0 ? block.records : gathered(block.records, rowRange(first, first + count));
    const columns = results.map((it) => it.slice(0, count));
    yield asBatch(columnOf(listOf([records, columnOf({ names, columns })])), rowRange(0, count));
    budget.release();
    done += count;
    rows.dropBefore(Math.min(done - rows.start, ...frames.map(({ oldest }) => oldest)));
  }
}

/**
 * `window`: rows are shuffled by their group, and sorted within it. The reducer gives a pair of each
 * record and its results, which a projection then merges. Without a `groupBy`, there is one group.
 */

import type { Column } from "../../../../api/batch.ts";
import { show } from "../../../../base/wording/show.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { shuffleProjection } from "../../physical/projections.ts";
import { accumulatorsOf } from "../aggregate/accumulators.ts";
import { asColumn, columnOf, fieldsOf, listOf, pickedColumns } from "../batches/columns.ts";
import { keyParts, valueParts } from "../batches/row-parts.ts";
import { isPlainObject } from "../encoding/record-format.ts";
import { type FlowTask, makerOf, refusedAt, type Sink } from "../flow-task.ts";
import { keyColumns, writeGroupKey } from "../groups/groups.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { type ChannelReducer, sendingSink } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { orderParts, writeOrders } from "../sort/sort.ts";
import { Projector } from "../vectors/projector.ts";
import { ResultBatches } from "../vectors/result-batches.ts";
import { frameOf, positionOf, sortingOf } from "./frames.ts";
import { GroupRows } from "./group-rows.ts";
import { heldValues } from "./held-values.ts";

type Window = OperatorOf<"window">;

/** Values are checked here, where a failure can name its record and skip it. */
export function windowSink(task: FlowTask, window: Window, writer: ChannelWriter): Sink {
  const { grouping, picked, measures, site } = window;
  const [sorting, maker] = [sortingOf(window), makerOf(window)];
  const first = sorting.picked.values.length;
  const [accumulators, sends] = [accumulatorsOf(task, window), BatchedSends.of(task, writer)];
  const ranges = measures.filter(({ frame }) => frame === "range" || frame === "duration");
  // The reducer gets its rows in order, so only ranks, peers and ranges look at the keys.
  const comparesKeys = measures.some(({ frame = "" }) => /rank|peers|range|duration/i.test(frame));
  const firstOrder = first - window.descending.length;
  const sent = new Projector(
    shuffleProjection(task.graph, window, comparesKeys ? firstOrder : first),
  );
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
      ({ frame }) => values[firstOrder]!.kind === (frame === "range" ? "number" : "date"),
    ) &&
    measures.every(({ kind }, at) => {
      const column = values[first + at]!;
      if (AGGREGATES[kind].callsUser) return false;
      if (AGGREGATES[kind].takes === "numbers") return /^(number|bigint)$/.test(column.kind);
      return column.kind !== "values" || column.isPrimitive === true;
    });
  return {
    ...sendingSink(writer, picked, write, () => false),
    takeBatch(batch) {
      const [{ rows }, columns] = [batch, pickedColumns(batch, picked)];
      const record = columns && fieldsOf(columns.record);
      if (sends === undefined || !record || record.isList || !areValid(columns.values))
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

export function windowReducer(task: FlowTask, window: Window): ChannelReducer {
  const { measures, picked } = window;
  const rows = new GroupRows(task, window);
  const frames = accumulatorsOf(task, window).map((it, index) =>
    frameOf(window, index, heldValues(measures[index]!, task.spec.memoryBytes) ?? it, rows),
  );
  const totals = frames.filter(({ scan }) => scan !== undefined);
  const scan = (row: unknown): void => {
    for (const total of totals) total.scan!(row);
  };
  const names = measures.map(({ name }) => name);
  const results = new ResultBatches(1 + names.length, ([record, ...columns]) =>
    listOf([record!, columnOf({ names, columns })]),
  );
  /** Returns the next row, once the group has ended or the batch is full. */
  const fill = (from: number): number => {
    const { vectors } = results;
    let at = from;
    for (; !results.isFull && rows.has(at); at++) {
      vectors[0]!.add(picked.record(rows.at(at)));
      let oldest = at;
      for (let i = 0; i < frames.length; i++) {
        vectors[i + 1]!.add(frames[i]!.resultAt(at));
        oldest = Math.min(oldest, frames[i]!.oldest);
      }
      rows.dropBefore(oldest);
    }
    return at;
  };
  return {
    givesBatches: true,
    finish: () => results.take(),
    close: () => rows.close(),
    *reduce(groups) {
      for (const frame of frames) frame.start();
      rows.open(groups, totals.length > 0 ? scan : undefined);
      for (let at = fill(0); results.isFull; at = fill(at)) yield* results.take();
    },
  };
}

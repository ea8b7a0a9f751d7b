/**
 * `window`: rows are shuffled by their group, and sorted within it. The reducer gives a pair of
 * each record and its results, which a projection then merges. Without a `groupBy`, there is one
 * group.
 */

import type { Column } from "../../../../api/batch.ts";
import { withoutNull } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { show } from "../../../../base/wording/show.ts";
import { maySkipRecords } from "../../../task/map/record-guard.ts";
import { FinalSharedFailure, isCausedByRecord } from "../../../task/record-failure.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { sentProjection } from "../../physical/projections.ts";
import { accumulatorsOf } from "../aggregate/accumulators.ts";
import { isValidInput } from "../aggregate/input-values.ts";
import { asColumn, knownFieldsOf, pickedColumns, scalarKindOf } from "../batches/columns.ts";
import { valueParts } from "../batches/row-parts.ts";
import { isPlainObject } from "../encoding/record-format.ts";
import { type FlowTask, makerOf, refusedAt, type Sink } from "../flow-task.ts";
import { groupKeyParts, keyColumns, writeGroupKey } from "../groups/groups.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { type ChannelReducer, sendingSink } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { orderParts, writeOrders } from "../sort/sort.ts";
import { Projector } from "../vectors/projector.ts";
import { sortingOf } from "./frames.ts";
import { GroupRows } from "./group-rows.ts";
import { positionOf } from "./positions.ts";
import { WindowResults } from "./window-results.ts";

type Window = OperatorOf<"window">;

/**
 * Values are checked here, where a failure can name its record and skip it. A `fold` can only be
 * tried on an empty state, which may refuse a valid value. So that happens only if records may be
 * skipped.
 */
export function windowSink(task: FlowTask, window: Window, writer: ChannelWriter): Sink {
  const { grouping, picked, measures, site } = window;
  const [sorting, maker] = [sortingOf(window), makerOf(window)];
  const first = sorting.picked.values.length;
  const checked = [...accumulatorsOf(task, window).entries()].filter(
    ([at]) => measures[at]!.fold === undefined || maySkipRecords(task.spec),
  );
  const sends = BatchedSends.of(task, writer, { kind: "beaten", count: window.limit ?? Infinity });
  const ranges = measures.filter(({ frame }) => frame === "range" || frame === "duration");
  const firstOrder = first - window.descending.length;
  const sent = new Projector(sentProjection(task.graph, window));
  const write = (row: unknown): boolean => {
    checkWindowed(picked.record(row), site);
    for (const [at, each] of checked) each.check(picked.values[first + at]!(row));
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
    ) && checked.every(([at]) => isValidInput(measures[at]!, values[first + at]!));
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
      const isSent = sends.send(rows, {
        group: grouping ? groupKeyParts(grouping, keys, rows) : [],
        order: orderParts(columns.values.slice(0, first), rows, window),
        value: valueParts(sent.column(asColumn(batch)), rows, writer.encoder),
      });
      if (isSent) noteFastPath("window sends", rows.length);
      return isSent;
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
        yield* new WindowResults(task, window, rows).batches();
      } catch (error) {
        // Skipping it as one record would lose all rows that have been read.
        throw isCausedByRecord(error) ? new FinalSharedFailure(error) : error;
      }
    },
  };
}

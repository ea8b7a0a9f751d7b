/** The shuffles of `sortBy` and `take`. */

import { BATCH_ROWS_MAX, type Column, rowRange } from "../../../../api/batch.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { TOP_RECORDS_MAX } from "../../../../base/limits.ts";
import type { Operator, OperatorOf, Sorting } from "../../physical/operators.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { asBatch } from "../batches/columns.ts";
import type { RowPart } from "../batches/row-bytes.ts";
import { orderedKeyParts, valueParts } from "../batches/row-parts.ts";
import { writeSortKey } from "../encoding/keys.ts";
import { type FlowTask, makerOf, type Sink } from "../flow-task.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { type ChannelReducer, sendingSink, tableBytesOf } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { BOUND_BYTES_PER_RECORD, KeyBound } from "./key-bound.ts";

/** Appends what a row is sorted by. */
export function writeOrders(key: ByteWriter, operator: Sorting & Operator, row: unknown): void {
  const { picked, descending, site } = operator;
  const first = picked.values.length - descending.length;
  for (let i = 0; i < descending.length; i++) {
    writeSortKey(key, picked.values[first + i]!(row), descending[i]!, site);
  }
}

/** As `writeOrders`, for a batch. */
export function orderParts(
  values: readonly Column[],
  rows: Int32Array,
  { descending }: Sorting,
): RowPart[] {
  return values
    .slice(values.length - descending.length)
    .flatMap((column, index) => orderedKeyParts(column, rows, descending[index]));
}

/** The shuffle keeps the order of equal keys, so the sort is stable. */
export function sortSink(
  task: FlowTask,
  operator: OperatorOf<"sort">,
  writer: ChannelWriter,
): Sink {
  const maker = makerOf(operator);
  const sends = BatchedSends.of(task, writer);
  const write = (row: unknown): boolean => {
    writeOrders(writer.key, operator, row);
    writer.encoder.write(writer.value, operator.picked.record(row), maker);
    return true;
  };
  const bound = boundOf(task, operator);
  return sendingSink(writer, operator.picked, write, ({ values, record }, all) => {
    if (sends === undefined) return false;
    const send = (rows: Int32Array): boolean =>
      sends.send(rows, {
        group: [],
        order: orderParts(values, rows, operator),
        value: valueParts(record, rows, writer.encoder),
      });
    return bound ? bound.sendBest(values[0]!, all, send) : send(all);
  });
}

function boundOf(task: FlowTask, { count = 0, descending }: OperatorOf<"sort">) {
  const fits = count * BOUND_BYTES_PER_RECORD <= tableBytesOf(task);
  return count > TOP_RECORDS_MAX && fits && descending.length > 0
    ? new KeyBound(count, descending[0]!)
    : undefined;
}

/** Passes on the first records of each group. */
export function firstRecords(count: number): ChannelReducer {
  return {
    *reduce(groups) {
      for (let left = count; left > 0 && groups.next(); left--) yield groups.read();
    },
    reduceBatch: firstRecordsInBatches(count),
    passesAll: count === Number.POSITIVE_INFINITY,
  };
}

/** With `hasKey`, each record follows the object that the function of `groupBy` has returned. */
export function firstRecordsInBatches(
  count: number,
  hasKey = false,
): NonNullable<ChannelReducer["reduceBatch"]> {
  const columns = new ColumnDecoder();
  return ({ count: groups, starts, values, bytes, decoderOf, decodersOf, takeFewer }) => {
    let rows = 0;
    for (let group = 0; group < groups; group++) {
      const end = Math.min(starts[group + 1]!, starts[group]! + count);
      for (let record = starts[group]!; record < end; record++) chosen[rows++] = record;
    }
    const records = chosen.subarray(0, rows);
    const decoder = decoderOf(records) ?? decodersOf(records);
    columns.begin(bytes, rowRange(0, rows));
    for (let row = 0; row < rows; row++) columns.cursors[row] = values[chosen[row]!]!;
    if (hasKey) columns.read(decoder);
    const column = columns.read(decoder);
    if (columns.isCrowded) takeFewer();
    return [asBatch(column, rowRange(0, rows)), groups];
  };
}

const chosen = new Int32Array(BATCH_ROWS_MAX);

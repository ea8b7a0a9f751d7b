/** The shuffles of `sortBy`, `take` and `distinct`. */

import { BATCH_ROWS_MAX, type Column, rowRange } from "../../../../api/batch.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { KeyTable } from "../../../../base/bytes/key-table.ts";
import type { Operator, OperatorOf, Sorting } from "../../physical/operators.ts";
import { BatchedSends } from "../batches/batched-sends.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { asBatch } from "../batches/columns.ts";
import type { RowPart } from "../batches/row-bytes.ts";
import { keyParts, orderedKeyParts, valueParts } from "../batches/row-parts.ts";
import { writeKey, writeSortKey } from "../encoding/keys.ts";
import { type FlowTask, makerOf, type Sink } from "../flow-task.ts";
import { type ChannelReducer, sendingSink, tableBytesOf } from "./channel.ts";
import type { ChannelWriter } from "./shuffle-writer.ts";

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
  return sendingSink(writer, operator.picked, write, ({ values, record }, rows) =>
    sends?.send(rows, {
      group: [],
      order: orderParts(values, rows, operator),
      value: valueParts(record, rows, writer.encoder),
    }),
  );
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

export function firstRecordsInBatches(count: number): NonNullable<ChannelReducer["reduceBatch"]> {
  const columns = new ColumnDecoder();
  return ({ count: groups, starts, values, bytes, decoderOf }) => {
    let rows = 0;
    for (let group = 0; group < groups; group++) {
      const end = Math.min(starts[group + 1]!, starts[group]! + count);
      for (let record = starts[group]!; record < end; record++) chosen[rows++] = record;
    }
    const decoder = decoderOf(chosen.subarray(0, rows));
    if (decoder === undefined) return undefined;
    columns.begin(bytes, rowRange(0, rows));
    for (let row = 0; row < rows; row++) columns.cursors[row] = values[chosen[row]!]!;
    return [asBatch(columns.read(decoder), rowRange(0, rows)), groups];
  };
}

const chosen = new Int32Array(BATCH_ROWS_MAX);

/** The keys that a map task has sent. It forgets them when they fill its memory. */
export class SentKeys {
  readonly #table = new KeyTable();
  readonly #bytesMax: number;

  constructor(task: FlowTask) {
    this.#bytesMax = tableBytesOf(task);
  }

  /** Adds a key. False if it is known to have been sent. */
  isNew(key: ByteWriter): boolean {
    const table = this.#table;
    if (table.sizeBytes > this.#bytesMax) table.clear();
    const { count } = table;
    return table.add(key.bytes, key.position) === count;
  }
}

export function distinctSink(
  task: FlowTask,
  operator: OperatorOf<"distinct">,
  writer: ChannelWriter,
): Sink {
  const { picked, site } = operator;
  const [sent, maker] = [new SentKeys(task), makerOf(operator)];
  const isWholeRecord = picked.values[0] === picked.record;
  const keySite = isWholeRecord ? maker : site;
  const sends = BatchedSends.of(task, writer, { kind: "repeated", share: [0, 1] });
  const write = (row: unknown, isCheck: boolean): boolean => {
    for (const keyOf of picked.values) writeKey(writer.key, keyOf(row), keySite);
    writer.endGroup();
    if (!isCheck && !sent.isNew(writer.key)) return false;
    writer.encoder.write(writer.value, picked.record(row), maker);
    return true;
  };
  return sendingSink(writer, picked, write, ({ values, record }, rows) =>
    sends?.send(rows, {
      group: (isWholeRecord ? [record] : values).flatMap((column) => keyParts(column, rows)),
      order: [],
      value: valueParts(record, rows, writer.encoder),
    }),
  );
}

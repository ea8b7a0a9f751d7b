/** The shuffles of `sortBy`, `take` and `distinct`. */

import type { Batch } from "../../../api/batch.ts";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import type { Operator, OperatorOf, Sorting } from "../../graph/operators.ts";
import {
  BatchedSends,
  columnNamed,
  partsOf,
  presentRows,
  recordParts,
} from "../batches/batched-sends.ts";
import { FORM, type RowPart } from "../batches/row-bytes.ts";
import { KeyTable } from "../encoding/key-table.ts";
import { objectKeyOf, writeKey, writeSortKey } from "../encoding/keys.ts";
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
export function orderParts(batch: Batch, { picked, descending }: Sorting): RowPart[] {
  return picked.fields!.slice(picked.values.length - descending.length).map((name, index) => {
    return {
      column: columnNamed(batch, name),
      form: descending[index] ? FORM.descending : FORM.key,
    };
  });
}

/** The shuffle keeps the order of equal keys, so the sort is stable. */
export function sortSink(
  task: FlowTask,
  operator: OperatorOf<"sort">,
  writer: ChannelWriter,
): Sink {
  const maker = makerOf(operator);
  const sends = operator.picked.fields && BatchedSends.of(task, writer);
  const write = (row: unknown): boolean => {
    writeOrders(writer.key, operator, row);
    writer.encoder.write(writer.value, operator.picked.record(row), maker);
    return true;
  };
  return sendingSink(writer, write, (batch) => {
    const value = sends && recordParts(batch, writer.encoder);
    return (
      value && sends.send(batch.rows, { group: [], order: orderParts(batch, operator), value })
    );
  });
}

/** Passes on the first records of each group. */
export function firstRecords(count: number): ChannelReducer {
  return {
    *reduce(groups) {
      for (let left = count; left > 0 && groups.next(); left--) yield groups.read();
    },
  };
}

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
  const keyOf = picked.values[0]!;
  const keySite = keyOf === picked.record ? maker : site;
  const sends = picked.fields && BatchedSends.of(task, writer, { kind: "repeated", share: [0, 1] });
  const write = (row: unknown, isCheck: boolean): boolean => {
    writeKey(writer.key, keyOf(row), keySite);
    writer.endGroup();
    if (!isCheck && !sent.isNew(writer.key)) return false;
    writer.encoder.write(writer.value, picked.record(row), maker);
    return true;
  };
  return sendingSink(writer, write, (batch) => {
    if (sends === undefined) return false;
    const group =
      keyOf === picked.record ? recordKeyParts(batch) : partsOf(batch, picked.fields!, FORM.key);
    return (
      group &&
      sends.send(batch.rows, { group, order: [], value: recordParts(batch, writer.encoder) })
    );
  });
}

/** The parts of a whole record as a key; undefined if a field is missing, which changes the key. */
function recordKeyParts(batch: Batch): RowPart[] | undefined {
  const { names, columns, rows } = batch;
  if (columns.some((column) => presentRows(column, rows).length < rows.length)) return undefined;
  const { sorted, before, after } = objectKeyOf(names);
  return [before, ...partsOf(batch, sorted, FORM.key), after];
}

/** The shuffles of `sortBy`, `take` and `distinct`. */

import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import type { Operator, OperatorOf, Sorting } from "../../graph/operators.ts";
import { KeyTable } from "../encoding/key-table.ts";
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

/** The shuffle keeps the order of equal keys, so the sort is stable. */
export function sortSink(operator: OperatorOf<"sort">, writer: ChannelWriter): Sink {
  const maker = makerOf(operator);
  return sendingSink(writer, (row) => {
    writeOrders(writer.key, operator, row);
    writer.encoder.write(writer.value, operator.picked.record(row), maker);
    return true;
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
  return sendingSink(writer, (row, isCheck) => {
    writeKey(writer.key, keyOf(row), keySite);
    writer.endGroup();
    if (!isCheck && !sent.isNew(writer.key)) return false;
    writer.encoder.write(writer.value, picked.record(row), maker);
    return true;
  });
}

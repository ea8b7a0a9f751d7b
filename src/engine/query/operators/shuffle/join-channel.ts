/**
 * The shuffle of a join of two large sides. For each key, the records of the right side come first,
 * and are kept: in memory, and on disk if they are many. Each record of the left side is then
 * paired with them. So either side may have any number of records for one key.
 */

import { join } from "node:path";
import { valueAt } from "../../../../api/batch.ts";
import { getterOf } from "../../physical/graph-builder.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { isFilter } from "../../physical/operators.ts";
import { BatchedSends } from "../batches/batched-sends.ts";
import { fieldsOf, presentRows } from "../batches/columns.ts";
import { orderedKeyParts, valueParts } from "../batches/row-parts.ts";
import { writeOrderedKey } from "../encoding/keys.ts";
import { type FlowTask, makerOf, type Sink } from "../flow-task.ts";
import { joinInBatches } from "../join/join-in-batches.ts";
import { hasEmpty, KeyTypes, LEFT, RIGHT, typesOfKey } from "../join/join-keys.ts";
import { type ChannelReducer, sendingSink, tableBytesOf } from "./channel.ts";
import { KeptValues } from "./kept-values.ts";
import type { ShuffleGroups } from "./shuffle-groups.ts";
import type { ChannelWriter } from "./shuffle-writer.ts";
import { SentKeys } from "./sort-channel.ts";

/** The value is one byte with the types of the key, which is 0 if it is missing, and the record. */
export function joinSink(
  task: FlowTask,
  operator: OperatorOf<"join">,
  port: number,
  writer: ChannelWriter,
): Sink {
  const { how, site } = operator;
  const picked = operator.picked[port]!;
  const { values, record } = picked;
  const maker = makerOf(operator.parents[port]!);
  const keepsAlone =
    how === "fullJoin" || (port === 0 && (how === "leftJoin" || how === "antiJoin"));
  const sent = port === 1 && isFilter(how) ? new SentKeys(task) : undefined;
  const sends = BatchedSends.of(task, writer, sent && { kind: "repeated", share: [0, 1] });
  const write = (row: unknown, isCheck: boolean): boolean => {
    const key = values[0]!(row);
    const isWhole = writeOrderedKey(writer.key, key, site);
    if (!isCheck) task.context.task.JOIN_INPUT_RECORDS++;
    if (!isWhole && !keepsAlone) return false;
    writer.endGroup();
    if (!isCheck && sent?.isNew(writer.key) === false) return false;
    writer.key.writeByte(port === 0 ? LEFT : RIGHT);
    writer.value.writeByte(isWhole ? typesOfKey(key) : 0);
    writer.encoder.write(writer.value, record(row), maker);
    return true;
  };
  return sendingSink(writer, picked, write, (columns, all) => {
    const key = columns.values[0]!;
    // The types of its keys may differ from row to row.
    if ((fieldsOf(key)?.columns ?? [key]).some(({ kind }) => kind === "values")) return false;
    const rows = presentRows(key, all);
    if ((keepsAlone && rows.length < all.length) || hasEmpty(key, rows)) return false;
    const types = Uint8Array.of(rows.length === 0 ? 0 : typesOfKey(valueAt(key, rows[0]!)));
    const isSent = sends?.send(rows, {
      group: orderedKeyParts(key, rows),
      order: [Uint8Array.of(port === 0 ? LEFT : RIGHT)],
      value: [types, ...valueParts(columns.record, rows, writer.encoder)],
    });
    if (isSent) task.context.task.JOIN_INPUT_RECORDS += all.length;
    return isSent;
  });
}

export function joinReducer(task: FlowTask, operator: OperatorOf<"join">): ChannelReducer {
  const { how, keys } = operator;
  const types = new KeyTypes();
  const kept = new KeptValues(
    join(task.spec.directory, `${task.spec.fileName}.join-${operator.id}`),
    tableBytesOf(task),
  );
  /** A record of the latest group, to show its key. */
  let shown: { port: number; record: unknown } | undefined;
  const read = (groups: ShuffleGroups, port: number): unknown => {
    groups.value.position++;
    const record = groups.read();
    shown ??= { port, record };
    return record;
  };

  function* results(groups: ShuffleGroups): Generator<unknown> {
    kept.clear();
    shown = undefined;
    let isPaired = false;
    while (groups.next()) {
      const { source, value } = groups;
      const port = source.recordKeyBytes[groups.orderStart] === LEFT ? 0 : 1;
      const keyTypes = value.bytes[value.position]!;
      types.sides[port] |= keyTypes;
      if (port === 1) {
        if (keyTypes === 0) yield [undefined, read(groups, 1)];
        else if (kept.count === 0 || !isFilter(how))
          kept.add(source.valueBytes, source.valueStart, source.valueEnd);
        continue;
      }
      isPaired = kept.count > 0;
      if (isFilter(how)) {
        if (isPaired === (how === "semiJoin")) yield read(groups, 0);
      } else if (isPaired) {
        // Each pair gets objects of its own.
        for (kept.rewind(); kept.next(groups); ) {
          const right = read(groups, 1);
          groups.moveTo(source.valueBytes, source.valueStart, source.valueEnd);
          yield [read(groups, 0), right];
        }
      } else if (how !== "join") {
        yield [read(groups, 0), undefined];
      }
    }
    if (how !== "fullJoin" || isPaired) return;
    for (kept.rewind(); kept.next(groups); ) yield [undefined, read(groups, 1)];
  }

  return {
    reduce: results,
    reduceBatch: joinInBatches(how, types),
    key() {
      const by = keys[shown?.port ?? 0]!;
      return shown && (typeof by === "string" ? getterOf(by) : by)(shown.record);
    },
    finish() {
      types.finish(task, operator);
      return [];
    },
    close: () => kept.clear(),
  };
}

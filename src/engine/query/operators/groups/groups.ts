/**
 * The map side of `groupBy` before `flatMap` and `take`: the paper's shuffle, with a secondary
 * sort. `group-records.ts` reads what it sends.
 */

import type { Column } from "../../../../api/batch.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { show } from "../../../../base/wording/show.ts";
import type { Grouping, OperatorOf, Picked } from "../../physical/operators.ts";
import { sentProjection } from "../../physical/projections.ts";
import { fieldsOf } from "../batches/columns.ts";
import type { RowPart } from "../batches/row-bytes.ts";
import { keyParts, recordKeyParts, valueParts } from "../batches/row-parts.ts";
import { writeKey, writeRecordKey } from "../encoding/keys.ts";
import { isPlainObject } from "../encoding/record-format.ts";
import { type FlowTask, makerOf, refusedAt, type Sink } from "../flow-task.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { sendingSink } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { orderParts, writeOrders } from "../sort/sort.ts";
import { Projector } from "../vectors/projector.ts";

/** Appends the key of a row's group. */
export function writeGroupKey(
  key: ByteWriter,
  grouping: Grouping,
  { values }: Picked,
  row: unknown,
): void {
  const { names, site } = grouping;
  if (names === undefined)
    return writeKeyValue(key, checkGroupKey(values[0]!(row), site), grouping);
  for (let i = 0; i < names.length; i++) writeKey(key, values[i]!(row), site);
}

/** Appends a field of the key, or the object that its function has returned. */
export function writeKeyValue(key: ByteWriter, value: unknown, { expected, site }: Grouping): void {
  if (expected) writeRecordKey(key, value, expected, site);
  else writeKey(key, value, site);
}

/** The columns of the key among those that are picked; undefined if a function gave no objects. */
export function keyColumns(
  { names }: Grouping,
  values: readonly Column[],
): readonly Column[] | undefined {
  if (names !== undefined) return values.slice(0, names.length);
  const fields = fieldsOf(values[0]!);
  return fields && !fields.isList ? values.slice(0, 1) : undefined;
}

/** As `writeGroupKey` would write these `keyColumns`. A group may get records in both ways. */
export function groupKeyParts(
  { expected }: Grouping,
  keys: readonly Column[],
  rows: Int32Array,
): RowPart[] {
  return keys.flatMap((it) => (expected ? recordKeyParts(it, rows, expected) : keyParts(it, rows)));
}

/** Checks what the function of `groupBy` has returned. */
export function checkGroupKey(key: unknown, site: object): object {
  if (typeof key === "object" && key !== null && isPlainObject(key)) return key;
  throw refusedAt(
    site,
    `The function of groupBy() returned ${show(key)}. It must return an object, whose fields become ` +
      "those of the result: (order) => ({ year: order.day.getUTCFullYear() }).",
  );
}

/**
 * The value is the object that the key's function has returned, if there is one, and the record.
 */
export function groupSink(
  task: FlowTask,
  operator: OperatorOf<"groups">,
  writer: ChannelWriter,
): Sink {
  const { grouping, picked, each } = operator;
  const maker = makerOf(operator.parents[0]!);
  const { key, value, encoder } = writer;
  const count = typeof each === "number" ? each : Number.POSITIVE_INFINITY;
  const sends = BatchedSends.of(task, writer, { kind: "beaten", count });
  const hasSortFields = picked.recordIndex === undefined && operator.descending.length > 0;
  const projector = new Projector(hasSortFields ? sentProjection(task.graph, operator) : "all");
  const write = (row: unknown): boolean => {
    writeGroupKey(key, grouping, picked, row);
    writer.endGroup();
    writeOrders(key, operator, row);
    if (grouping.names === undefined) encoder.write(value, picked.values[0]!(row), grouping.site);
    encoder.write(value, projector.value(picked.record(row)), maker);
    return true;
  };
  const sink = sendingSink(writer, picked, write, ({ values, record }, rows) => {
    const keys = keyColumns(grouping, values);
    if (keys === undefined) return false;
    const sent = [...(grouping.names === undefined ? keys : []), projector.column(record)];
    return sends?.send(rows, {
      group: groupKeyParts(grouping, keys, rows),
      order: orderParts(values, rows, operator),
      value: sent.flatMap((column) => valueParts(column, rows, encoder)),
    });
  });
  return sends?.around(sink) ?? sink;
}

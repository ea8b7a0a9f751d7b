/**
 * The shuffle of `groupBy` before `flatMap` and `take`: the paper's reduce, with a secondary sort.
 */

import type { Column } from "../../../../api/batch.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import type { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { SheafError } from "../../../../base/error.ts";
import { show } from "../../../../base/wording/show.ts";
import { rowMaker } from "../../../../formats/rows/make-row.ts";
import type { Grouping, OperatorOf, Picked } from "../../physical/operators.ts";
import { sentProjection } from "../../physical/projections.ts";
import { fieldsOf } from "../batches/columns.ts";
import type { RowPart } from "../batches/row-bytes.ts";
import { keyParts, recordKeyParts, valueParts } from "../batches/row-parts.ts";
import { writeKey, writeRecordKey } from "../encoding/keys.ts";
import { RecordCopier } from "../encoding/record-decoder.ts";
import { isPlainObject } from "../encoding/record-format.ts";
import { type FlowTask, makerOf, refusedAt, type Sink } from "../flow-task.ts";
import { iterableOf } from "../narrow.ts";
import { BatchedSends } from "../shuffle/batched-sends.ts";
import { type ChannelReducer, sendingSink } from "../shuffle/channel.ts";
import type { ShuffleGroups } from "../shuffle/shuffle-groups.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import { withSides } from "../sides.ts";
import { firstRecordsInBatches, orderParts, writeOrders } from "../sort/sort.ts";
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

export async function groupReducer(
  task: FlowTask,
  operator: OperatorOf<"groups">,
): Promise<ChannelReducer> {
  const { grouping, each, site } = operator;
  const { names } = grouping;
  const scope = await withSides({ count: task.context.count }, task, operator.sides);
  const makeKey = rowMaker(names ?? []);
  const copier = new RecordCopier();
  /** A function may change its key, which must not show in the first record. */
  const fieldOf = (record: unknown, name: string): unknown => {
    const value = (record as Record<string, unknown> | undefined)?.[name];
    const isShared = typeof value === "object" && typeof each === "function";
    return isShared ? copier.copy(value, site) : value;
  };
  let records: GroupRecords | undefined;
  let key: unknown;
  return {
    callsUser: typeof each === "function",
    key: () => key,
    ...(typeof each === "number" && { reduceBatch: firstRecordsInBatches(each, !names) }),
    passesAll: each === Number.POSITIVE_INFINITY && names !== undefined,
    reduce(groups) {
      records?.close();
      groups.next();
      const given = names === undefined ? groups.read() : undefined;
      const first = groups.read();
      key = given ?? makeKey(names!.map((name) => fieldOf(first, name)));
      records = new GroupRecords(groups, operator, first);
      return typeof each === "number" ? records : iterableOf(each(key, records, scope), site);
    },
  };
}

/** The records of a group. They are decoded one at a time, so they need not fit in memory. */
class GroupRecords implements IterableIterator<unknown> {
  readonly #groups: ShuffleGroups;
  readonly #operator: OperatorOf<"groups">;
  readonly #first: unknown;
  readonly #count: number;
  #taken = 0;
  #state: "open" | "ended" | "closed" = "open";

  constructor(groups: ShuffleGroups, operator: OperatorOf<"groups">, first: unknown) {
    this.#groups = groups;
    this.#operator = operator;
    this.#first = first;
    this.#count = typeof operator.each === "number" ? operator.each : Number.POSITIVE_INFINITY;
  }

  close(): void {
    this.#state = "closed";
  }

  [Symbol.iterator](): this {
    if (this.#state === "open") return this;
    throw this.#misuse(
      "can be read only once. To read them twice, keep them: const all = [...records].",
    );
  }

  next(): IteratorResult<unknown, undefined> {
    if (this.#state === "closed") throw this.#misuse("were read after the next group had begun.");
    const groups = this.#groups;
    if (this.#taken === this.#count || (this.#taken > 0 && !groups.next())) {
      this.#state = "ended";
      return { done: true, value: undefined };
    }
    if (this.#taken++ === 0) return { done: false, value: this.#first };
    if (this.#operator.grouping.names === undefined) groups.skipValue();
    return { done: false, value: groups.read() };
  }

  #misuse(how: string): SheafError {
    return errorAt(
      this.#operator.site,
      new SheafError("USER_CODE", `The records of a group ${how}`),
    );
  }
}

/**
 * The shuffle of `aggregate`. A map task folds its records into one state for each group, and sends
 * the states when its table is full, and at its end. The values of `countDistinct` and `list`
 * go through the shuffle one by one, which sorts them after their group's states:
 *
 *     [group][0]                  the group's key as a record has it, and a state of each measure
 *     [group][measure + 1][...]   a value of that measure
 *
 * So a reduce task holds no values of a group, but for those of a list.
 */

import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import { ByteWriter, compareBytes } from "../../../../base/bytes/bytes.ts";
import { grown, KeyTable } from "../../../../base/bytes/key-table.ts";
import { SheafError } from "../../../../base/error.ts";
import { LIST_BYTES_MAX } from "../../../../base/limits.ts";
import { sizeInWords } from "../../../../base/wording/size.ts";
import { rowMaker } from "../../../../formats/rows/make-row.ts";
import type { OperatorOf } from "../../physical/operators.ts";
import { mergedStates } from "../batches/merged-states.ts";
import type { FlowTask, Push, Sink } from "../flow-task.ts";
import { type ChannelReducer, tableBytesOf } from "./channel.ts";
import type { Fold } from "./fold.ts";
import { foldsOf } from "./folds.ts";
import { writeGroupKey } from "./group-channel.ts";
import type { ShuffleGroups } from "./shuffle-groups.ts";
import type { ChannelWriter } from "./shuffle-writer.ts";
import { SentKeys } from "./sort-channel.ts";

export const STATES = 0;
/** About the size of a measure's state for one group. */
const STATE_BYTES = 32;
/** The size of the table is looked at after this many records. */
const CHECK_EVERY_RECORDS = 16;
const SHRUNK_TABLE_BYTES = 256 * 1024;
export const SENDS_VALUES: ReadonlySet<MeasureNode["kind"]> = new Set(["countDistinct", "list"]);

/** How many of the picked values are those of the key. */
export function keyLengthOf({ grouping }: OperatorOf<"aggregate">): number {
  return grouping === undefined ? 0 : (grouping.names?.length ?? 1);
}

export class AggregateSink implements Sink {
  readonly #task: FlowTask;
  readonly #operator: OperatorOf<"aggregate">;
  readonly #writer: ChannelWriter;
  readonly #keyLength: number;
  readonly #folds: readonly Fold[];
  /** The indices of the measures whose values are sent. */
  readonly #sending: readonly number[];
  readonly #sent: SentKeys;
  readonly #table = new KeyTable();
  /** For each group, the values of its key in its first record. */
  readonly #keys = new ByteWriter();
  #keyEnds = new Int32Array(16);
  #records = 0;
  #bytesMax: number;

  constructor(task: FlowTask, operator: OperatorOf<"aggregate">, writer: ChannelWriter) {
    this.#task = task;
    this.#operator = operator;
    this.#writer = writer;
    this.#keyLength = keyLengthOf(operator);
    this.#folds = foldsOf(task, operator);
    this.#sending = operator.measures.flatMap(({ kind }, index) =>
      SENDS_VALUES.has(kind) ? [index] : [],
    );
    this.#sent = new SentKeys(task);
    this.#bytesMax = tableBytesOf(task);
  }

  check(row: unknown): void {
    this.#beginGroup(row);
    for (const [index, fold] of this.#folds.entries()) fold.check(this.#valueOf(index, row));
    for (const index of this.#sending) if (this.#writeValue(index, row)) this.#writer.checkSize();
  }

  readonly push: Push = (row) => {
    const writer = this.#writer;
    const folds = this.#folds;
    this.#beginGroup(row);
    const { count } = this.#table;
    const group = this.#table.add(writer.key.bytes, writer.key.position);
    if (group === count) this.#startGroup(group, row);
    for (let i = 0; i < folds.length; i++) folds[i]!.add(group, this.#valueOf(i, row));
    this.#sendValues(row);
    if (++this.#records % CHECK_EVERY_RECORDS !== 0 || this.#sizeBytes() <= this.#bytesMax) return;
    // With so many groups it is not worth its cache misses, and combines only neighbours.
    if (this.#table.count > this.#records * 0.8) this.#bytesMax = SHRUNK_TABLE_BYTES;
    this.finish();
  };

  /** Sends those values of a row that go through the shuffle, and folds nothing. */
  sendValues(row: unknown): void {
    this.#beginGroup(row);
    this.#sendValues(row);
  }

  #sendValues(row: unknown): void {
    for (const index of this.#sending) {
      if (!this.#writeValue(index, row)) continue;
      const isDistinct = this.#operator.measures[index]!.kind === "countDistinct";
      if (!isDistinct || this.#sent.isNew(this.#writer.key)) this.#writer.send();
    }
  }

  #valueOf(measure: number, row: unknown): unknown {
    return this.#operator.picked.values[this.#keyLength + measure]!(row);
  }

  #beginGroup(row: unknown): void {
    const { grouping, picked } = this.#operator;
    this.#writer.begin();
    if (grouping !== undefined) writeGroupKey(this.#writer.key, grouping, picked, row);
    this.#writer.endGroup();
  }

  #startGroup(group: number, row: unknown): void {
    const { picked, site } = this.#operator;
    for (let i = 0; i < this.#keyLength; i++)
      this.#writer.encoder.write(this.#keys, picked.values[i]!(row), site);
    this.#keyEnds = grown(this.#keyEnds, group + 2);
    this.#keyEnds[group + 1] = this.#keys.position;
    for (const fold of this.#folds) fold.start(group);
  }

  /** Writes the record for a value of a measure. False if the measure passes over the value. */
  #writeValue(measure: number, row: unknown): boolean {
    const { kind, site } = this.#operator.measures[measure]!;
    const value = this.#valueOf(measure, row);
    if (kind !== "list" && (value === undefined || value === null)) return false;
    const writer = this.#writer;
    writer.beginInGroup();
    writer.key.writeByte(measure + 1);
    if (kind === "list") writer.encoder.write(writer.value, value, site);
    else writer.writeUnorderedKey(value, site);
    return true;
  }

  #sizeBytes(): number {
    let bytes = this.#table.sizeBytes + this.#keys.position;
    for (const fold of this.#folds) bytes += fold.extraBytes + this.#table.count * STATE_BYTES;
    return bytes;
  }

  /** Sends the states, and empties the table. */
  finish(): void {
    const [table, writer, ends] = [this.#table, this.#writer, this.#keyEnds];
    for (let group = 0; group < table.count; group++) {
      writer.beginWith(table.keys.bytes, table.startOf(group), table.startOf(group + 1));
      writer.key.writeByte(STATES);
      writer.value.writeBytes(this.#keys.bytes, ends[group]!, ends[group + 1]!);
      for (const fold of this.#folds) fold.write(group, writer.value, writer.encoder);
      writer.send();
    }
    const counters = this.#task.context.task;
    counters.COMBINE_INPUT_RECORDS += this.#records;
    counters.COMBINE_OUTPUT_RECORDS += table.count;
    this.#records = 0;
    this.#keys.position = 0;
    table.clear();
  }
}

export function aggregateReducer(
  task: FlowTask,
  operator: OperatorOf<"aggregate">,
): ChannelReducer {
  const { grouping, measures } = operator;
  const keyLength = keyLengthOf(operator);
  const folds = foldsOf(task, operator);
  const hasKeyObject = grouping !== undefined && grouping.names === undefined;
  const names = measures.map(({ name }) => name);
  const make = rowMaker([...(grouping?.names ?? []), ...names]);
  const areSent = measures.map(({ kind }) => SENDS_VALUES.has(kind));
  const cursor = new MeasureCursor();
  /** The values of the latest result: its key, unless that is an object, and its measures. */
  const values: unknown[] = [];
  const first = hasKeyObject ? 0 : keyLength;
  const key = hasKeyObject ? [] : values;

  /** Without `groups`, the result of no records. */
  const resultOf = (groups: ShuffleGroups | undefined): unknown => {
    for (let i = 0; i < folds.length; i++) folds[i]!.start(0);
    cursor.begin(groups);
    for (let isFirst = true; cursor.isAt(STATES); cursor.move(), isFirst = false) {
      for (let i = 0; i < keyLength; i++) {
        const value = groups!.read();
        if (isFirst) key[i] = value;
      }
      for (let i = 0; i < folds.length; i++) folds[i]!.merge(groups!);
    }
    for (let i = 0; i < folds.length; i++) {
      values[first + i] = areSent[i] ? cursor.resultOf(measures[i]!, i + 1) : folds[i]!.result();
    }
    return hasKeyObject ? Object.assign({}, key[0], make(values)) : make(values);
  };

  let hasGroup = false;
  return {
    reduce(groups) {
      hasGroup = true;
      return [resultOf(groups)];
    },
    ...(grouping && { reduceBatch: mergedStates(grouping, measures, folds, areSent) }),
    key: () => (keyLength === 1 ? key[0] : hasGroup ? key.slice(0, keyLength) : undefined),
    close() {
      for (const fold of folds) fold.close?.();
    },
    // The one group of a whole dataset belongs to the first partition, and exists without records.
    finish: () =>
      grouping === undefined && !hasGroup && task.spec.task === 0 ? [resultOf(undefined)] : [],
  };
}

const previous = new ByteWriter();

/** Goes through the records of a group, which come measure by measure. */
class MeasureCursor {
  #groups: ShuffleGroups | undefined;
  /** What the current record belongs to; -1 after the last. */
  #part = -1;

  begin(groups: ShuffleGroups | undefined): void {
    this.#groups = groups;
    this.move();
  }

  isAt(part: number): boolean {
    return this.#part === part;
  }

  move(): void {
    const groups = this.#groups;
    this.#part = groups?.next() === true ? groups.source.recordKeyBytes[groups.orderStart]! : -1;
  }

  /** Reads the values of a measure. */
  resultOf(measure: MeasureNode, part: number): unknown {
    return measure.kind === "list" ? this.#list(measure, part) : this.#countDistinct(part);
  }

  #countDistinct(part: number): number {
    let count = 0;
    for (; this.isAt(part); this.move()) {
      const { recordKeyBytes: bytes, recordKeyEnd: end } = this.#groups!.source;
      const start = this.#groups!.orderStart;
      if (count > 0 && compareBytes(bytes, start, end, previous.bytes, 0, previous.position) === 0)
        continue;
      count++;
      previous.position = 0;
      previous.writeBytes(bytes, start, end);
    }
    return count;
  }

  #list({ site }: MeasureNode, part: number): unknown[] {
    const values: unknown[] = [];
    for (let bytes = 0; this.isAt(part); this.move()) {
      const { value } = this.#groups!;
      // An array holds eight bytes for each value.
      bytes += Math.max(8, value.end - value.position);
      if (bytes > LIST_BYTES_MAX) {
        const message =
          `of.list() cannot hold the values of one group: they take more than ${sizeInWords(LIST_BYTES_MAX)}. ` +
          "Use groupBy().flatMap((key, records) => ...), which reads a group of any size.";
        throw errorAt(site, new SheafError("RECORD_TOO_LARGE", message));
      }
      values.push(this.#groups!.read());
    }
    return values;
  }
}

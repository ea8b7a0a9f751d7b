/** The row form of the partial aggregate (`accumulators.ts`). It defines the result. */

import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { grown, KeyTable } from "../../../../base/bytes/key-table.ts";
import type { Accumulator } from "../../aggregates/aggregate.ts";
import type { Getter, OperatorOf } from "../../physical/operators.ts";
import type { FlowTask, Push, Sink } from "../flow-task.ts";
import { writeGroupKey } from "../groups/groups.ts";
import { tableBytesOf } from "../shuffle/channel.ts";
import type { ChannelWriter } from "../shuffle/shuffle-writer.ts";
import {
  accumulatorsOf,
  inputGettersOf,
  keyLengthOf,
  sendGroup,
  stateWriterOf,
} from "./accumulators.ts";

/** About the size of a measure's state for one group. */
const STATE_BYTES = 32;
/** The size of the table is looked at after this many records. */
const CHECK_EVERY_RECORDS = 16;
const SHRUNK_TABLE_BYTES = 256 * 1024;

export class AggregateSink implements Sink {
  readonly #task: FlowTask;
  readonly #operator: OperatorOf<"aggregate">;
  readonly #writer: ChannelWriter;
  readonly #keyLength: number;
  readonly #inputs: readonly Getter[];
  readonly #accumulators: readonly Accumulator[];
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
    this.#inputs = inputGettersOf(operator);
    this.#accumulators = accumulatorsOf(task, operator, writer);
    this.#bytesMax = tableBytesOf(task);
  }

  check(row: unknown): void {
    this.#beginGroup(row);
    for (const [index, accumulator] of this.#accumulators.entries())
      accumulator.check(this.#valueOf(index, row));
  }

  readonly push: Push = (row) => {
    const writer = this.#writer;
    const accumulators = this.#accumulators;
    this.#beginGroup(row);
    const { count } = this.#table;
    const group = this.#table.add(writer.key.bytes, writer.key.position);
    if (group === count) this.#startGroup(group, row);
    for (let i = 0; i < accumulators.length; i++)
      accumulators[i]!.add(group, this.#valueOf(i, row));
    if (++this.#records % CHECK_EVERY_RECORDS !== 0 || this.#sizeBytes() <= this.#bytesMax) return;
    // With so many groups it is not worth its cache misses, and combines only neighbours.
    if (this.#table.count > this.#records * 0.8) this.#bytesMax = SHRUNK_TABLE_BYTES;
    this.finish();
  };

  #valueOf(measure: number, row: unknown): unknown {
    return this.#inputs[measure]!(row);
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
    for (const accumulator of this.#accumulators) accumulator.start(group);
  }

  #sizeBytes(): number {
    let bytes = this.#table.sizeBytes + this.#keys.position;
    for (const accumulator of this.#accumulators)
      bytes += accumulator.extraBytes + this.#table.count * STATE_BYTES;
    return bytes;
  }

  /** Sends the states, and empties the table. */
  finish(): void {
    if (this.#table.count === 0) return;
    const [table, writer, ends] = [this.#table, this.#writer, this.#keyEnds];
    const states = stateWriterOf(writer);
    for (let group = 0; group < table.count; group++) {
      writer.beginWith(table.keys.bytes, table.startOf(group), table.startOf(group + 1));
      writer.value.writeBytes(this.#keys.bytes, ends[group]!, ends[group + 1]!);
      for (const accumulator of this.#accumulators) accumulator.write(group, states);
      sendGroup(writer, this.#accumulators, states);
    }
    const counters = this.#task.context.task;
    counters.COMBINE_INPUT_RECORDS += this.#records;
    counters.COMBINE_OUTPUT_RECORDS += table.count;
    this.#records = 0;
    this.#keys.position = 0;
    table.clear();
  }
}

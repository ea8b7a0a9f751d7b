/**
 * The batch form of the final aggregate: many groups at once. The keys stay in their bytes, and
 * each measure becomes a column. `final-rows.ts` defines the result.
 */

import { BATCH_ROWS_USUAL, type Column, rowRange } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import { LIST_BYTES_MAX } from "../../../../base/limits.ts";
import type { Accumulator, ShuffledValues, StateReader } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import type { Grouping } from "../../physical/operators.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { fieldsOf, gathered } from "../batches/columns.ts";
import { gatherInts } from "../batches/gather.ts";
import { ResultColumn } from "../batches/result-column.ts";
import type { RecordDecoder } from "../encoding/record-decoder.ts";
import type { ChannelReducer } from "../shuffle/channel.ts";
import type { WholeGroups } from "../shuffle/whole-groups.ts";
import { EncodedStates, STATES } from "./accumulators.ts";

export function finalInBatches(
  grouping: Grouping,
  measures: readonly MeasureNode[],
  accumulators: readonly Accumulator[],
): NonNullable<ChannelReducer["reduceBatch"]> {
  const keys = new ColumnDecoder();
  const results = accumulators.map(() => new ResultColumn(true));
  const value = new ByteReader();
  let known: { keyNames: readonly string[]; names: readonly string[] } | undefined;
  const sent = measures.map(({ kind }, index) => {
    const { shuffles } = AGGREGATES[kind];
    return shuffles && new GroupParts(index + 1, shuffles === "sorted");
  });
  const stateParts = sent.some(Boolean) ? new GroupParts(STATES, false) : undefined;
  return (groups) => {
    const { count, values, bytes } = groups;
    const decoder = groups.decoderOf(rowRange(0, groups.starts[count]!));
    // The plain path refuses a list that is too long.
    if (decoder === undefined || groups.valueBytes > LIST_BYTES_MAX / 2) return undefined;
    const { starts } = stateParts?.find(groups, decoder) ?? groups;
    const [rows, records] = [rowRange(0, count), rowRange(0, starts[count]!)];
    keys.begin(bytes, records);
    if (stateParts) gatherInts(values, stateParts.records, records, keys.cursors);
    else keys.cursors.set(values.subarray(0, records.length));
    const firstOf = (): Column => {
      const column = keys.read(decoder, false);
      return count === records.length ? column : gathered(column, starts.subarray(0, count));
    };
    const key = grouping.names
      ? { names: grouping.names, columns: grouping.names.map(firstOf) }
      : fieldsOf(firstOf());
    if (key === undefined) return undefined;
    value.reset(bytes, 0, bytes.length);
    const states = new EncodedStates(value, () => decoder.read(value));
    const measured = accumulators.map((accumulator, index) => {
      const [shuffled, result] = [sent[index]?.find(groups, decoder), results[index]!];
      mergeAll(accumulator, states, shuffled, keys.cursors, starts.subarray(0, count + 1), result);
      return result.take(rows);
    });
    const [all, columns] = [
      [...key.names, ...measures.map(({ name }) => name)],
      [...key.columns, ...measured],
    ];
    if (known?.keyNames !== key.names) {
      const names = Object.keys(Object.fromEntries(all.map((name) => [name, 0])));
      known = { keyNames: key.names, names };
    }
    const { names } = known;
    return [{ names, columns: names.map((name) => columns[all.lastIndexOf(name)]!), rows }, count];
  };
}

function mergeAll(
  accumulator: Accumulator,
  states: StateReader,
  shuffled: GroupParts | undefined,
  cursors: Int32Array,
  starts: Int32Array,
  results: ResultColumn,
): void {
  const value = states.bytes;
  for (let group = 0; group < starts.length - 1; group++) {
    accumulator.start(0);
    for (let record = starts[group]!; record < starts[group + 1]!; record++) {
      value.position = cursors[record]!;
      accumulator.merge(states);
      cursors[record] = value.position;
    }
    shuffled?.moveTo(group);
    const result = accumulator.finish(shuffled!);
    if (typeof result === "number" && !Number.isNaN(result)) results.numbers[group] = result;
    else results.keep(group, result);
  }
}

/** The records that belong to one part of each group: its states, or the values of a measure. */
class GroupParts implements ShuffledValues {
  readonly records = new Int32Array(BATCH_ROWS_USUAL);
  /** For each group, the index of its first in `records`; then that after the last. */
  readonly starts = new Int32Array(BATCH_ROWS_USUAL + 1);
  readonly bytes = new ByteReader();
  readonly #part: number;
  readonly #isSorted: boolean;
  #groups: WholeGroups | undefined;
  #decoder: RecordDecoder | undefined;
  #next = 0;
  #end = 0;

  /** `part` is the byte that follows the key of the group. */
  constructor(part: number, isSorted: boolean) {
    this.#part = part;
    this.#isSorted = isSorted;
  }

  find(groups: WholeGroups, decoder: RecordDecoder): this {
    const { count, starts, orders, repeats, bytes } = groups;
    const repeated = this.#isSorted ? 1 : -1;
    this.#groups = groups;
    this.#decoder = decoder;
    let found = 0;
    for (let group = 0; group < count; group++) {
      for (let record = starts[group]!; record < starts[group + 1]!; record++)
        if (bytes[orders[record]!] === this.#part && repeats[record] !== repeated)
          this.records[found++] = record;
      this.starts[group + 1] = found;
    }
    return this;
  }

  moveTo(group: number): void {
    this.#next = this.starts[group]!;
    this.#end = this.starts[group + 1]!;
  }

  next(): boolean {
    if (this.#next === this.#end) return false;
    const { bytes, orders, keyEnds, values, valueEnds } = this.#groups!;
    const record = this.records[this.#next++]!;
    if (this.#isSorted) this.bytes.reset(bytes, orders[record]! + 1, keyEnds[record]! - 1);
    else this.bytes.reset(bytes, values[record]!, valueEnds[record]!);
    return true;
  }

  value(): unknown {
    return this.#decoder!.read(this.bytes);
  }
}

/**
 * The reduce of `aggregate` for many groups at once. The keys stay in their bytes, and each
 * measure becomes a column. `aggregate-channel.ts` defines the result.
 */

import { type Column, rowRange } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import { LIST_BYTES_MAX } from "../../../../base/limits.ts";
import type { Grouping } from "../../physical/operators.ts";
import type { ChannelReducer } from "../shuffle/channel.ts";
import type { Fold, SentStates } from "../shuffle/fold.ts";
import { GroupParts } from "../shuffle/group-parts.ts";
import { ColumnDecoder } from "./column-decoder.ts";
import { fieldsOf, gathered } from "./columns.ts";
import { ResultColumn } from "./result-column.ts";

/** `areSent` says for each measure whether its values go through the shuffle. */
export function mergedStates(
  grouping: Grouping,
  measures: readonly MeasureNode[],
  folds: readonly Fold[],
  areSent: readonly boolean[],
): NonNullable<ChannelReducer["reduceBatch"]> {
  const keys = new ColumnDecoder();
  const results = folds.map(() => new ResultColumn(true));
  const value = new ByteReader();
  let known: { keyNames: readonly string[]; names: readonly string[] } | undefined;
  const sent = areSent.map((isSent, index) => (isSent ? new GroupParts(index + 1) : undefined));
  const stateParts = sent.some(Boolean) ? new GroupParts(0) : undefined;
  return (groups) => {
    const { count, values, bytes } = groups;
    const decoder = groups.decoderOf(rowRange(0, groups.starts[count]!));
    // The plain path refuses a list that is too long.
    if (decoder === undefined || groups.valueBytes > LIST_BYTES_MAX / 2) return undefined;
    const { starts } = stateParts?.find(groups) ?? groups;
    const [rows, records] = [rowRange(0, count), rowRange(0, starts[count]!)];
    keys.begin(bytes, records);
    keys.cursors.set(
      stateParts?.records.subarray(0, records.length).map((record) => values[record]!) ??
        values.subarray(0, records.length),
    );
    const firstOf = (): Column => {
      const column = keys.read(decoder, false);
      return count === records.length ? column : gathered(column, starts.subarray(0, count));
    };
    const key = grouping.names
      ? { names: grouping.names, columns: grouping.names.map(firstOf) }
      : fieldsOf(firstOf());
    if (key === undefined) return undefined;
    value.reset(bytes, 0, bytes.length);
    const states = { value, read: () => decoder.read(value) };
    const measured = folds.map((fold, index) => {
      mergeAll(fold, states, keys.cursors, starts.subarray(0, count + 1), results[index]!);
      const [column, parts] = [results[index]!.take(rows), sent[index]?.find(groups)];
      if (parts === undefined) return column;
      const isList = measures[index]!.kind === "list";
      return isList ? parts.lists(groups, decoder) : parts.distinctCounts(groups);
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
  fold: Fold,
  states: SentStates,
  cursors: Int32Array,
  starts: Int32Array,
  results: ResultColumn,
): void {
  const { value } = states;
  for (let group = 0; group < starts.length - 1; group++) {
    fold.start(0);
    for (let record = starts[group]!; record < starts[group + 1]!; record++) {
      value.position = cursors[record]!;
      fold.merge(states);
      cursors[record] = value.position;
    }
    const result = fold.result();
    if (typeof result === "number" && !Number.isNaN(result)) results.numbers[group] = result;
    else results.keep(group, result);
  }
}

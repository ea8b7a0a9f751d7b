/** The reduce of a shuffle join for many groups at once. `join-channel.ts` defines the result. */

import { BATCH_ROWS_MAX, type Column, rowRange } from "../../../../api/batch.ts";
import type { JoinKind } from "../../../../api/dataset/nodes.ts";
import { isFilter } from "../../physical/operators.ts";
import { ColumnDecoder } from "../batches/column-decoder.ts";
import { asBatch, NO_COLUMN } from "../batches/columns.ts";
import type { ChannelReducer } from "../shuffle/channel.ts";
import type { WholeGroups } from "../shuffle/whole-groups.ts";
import { type KeyTypes, LEFT } from "./join-keys.ts";
import { onlyIn, pairsOf } from "./pairs.ts";

/** One side of the results. */
class Side {
  /** For each result, the index of its record; -1 for none. */
  readonly records = new Int32Array(BATCH_ROWS_MAX);
  readonly #rows = new Int32Array(BATCH_ROWS_MAX);
  readonly #present = new Int32Array(BATCH_ROWS_MAX);
  readonly #columns = new ColumnDecoder();

  /** Undefined if the records have shapes of different map tasks. */
  columnOf({ bytes, values, decoderOf }: WholeGroups, results: number): Column | undefined {
    const [{ records }, rows, present, columns] = [this, this.#rows, this.#present, this.#columns];
    const { cursors } = columns;
    let count = 0;
    for (let row = 0; row < results; row++) {
      const record = records[row]!;
      if (record < 0) continue;
      rows[count] = row;
      present[count] = record;
      // The types of the key come first.
      cursors[count++] = values[record]! + 1;
    }
    if (count === 0) return NO_COLUMN;
    const decoder = decoderOf(present.subarray(0, count));
    if (decoder === undefined) return undefined;
    columns.begin(bytes, rows.subarray(0, count));
    const column = columns.read(decoder);
    return count === results ? column : onlyIn(records, column);
  }
}

export function joinInBatches(
  how: JoinKind,
  types: KeyTypes,
): NonNullable<ChannelReducer["reduceBatch"]> {
  const [left, right] = [new Side(), new Side()];
  const [lefts, rights] = [left.records, right.records];
  const givesPairs = !isFilter(how);
  const keepsAlone = how !== "join" && how !== "semiJoin";
  return (groups) => {
    const { count, starts, orders, values, bytes } = groups;
    let results = 0;
    let group = 0;
    for (; group < count; group++) {
      const start = starts[group]!;
      const end = starts[group + 1]!;
      let middle = start;
      while (middle < end && bytes[orders[middle]!] !== LEFT) middle++;
      const keyTypes = bytes[values[start]!]!;
      const most = Math.max(end - start, (middle - start) * (end - middle));
      if (keyTypes === 0 || results + most > BATCH_ROWS_MAX) break;
      if (middle > start) types.sides[1] |= keyTypes;
      if (middle < end) types.sides[0] |= keyTypes;
      const isPaired = middle > start && middle < end;
      if (middle === end && how === "fullJoin") {
        for (let other = start; other < end; other++) {
          lefts[results] = -1;
          rights[results++] = other;
        }
      }
      if (isPaired ? how === "antiJoin" : !keepsAlone) continue;
      const first = isPaired && givesPairs ? start : -1;
      const stop = first < 0 ? 0 : middle;
      for (let record = middle; record < end; record++) {
        for (let other = first; other < stop; other++) {
          lefts[results] = record;
          rights[results++] = other;
        }
      }
    }
    const rows = rowRange(0, results);
    const one = group === 0 ? undefined : left.columnOf(groups, results);
    const other = one && right.columnOf(groups, results);
    return other && [givesPairs ? pairsOf(one!, other, rows) : asBatch(one!, rows), group];
  };
}

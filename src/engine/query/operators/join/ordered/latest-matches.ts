/**
 * The batch form of the reducer of `asOfJoin` (`as-of-join.ts`). It matches a block of rows at a
 * time, across groups, so it cannot skip one. Each side is decoded as columns. The latest right
 * record stays as the first row of the next block.
 */

import { type Batch, type Column, rowRange } from "../../../../../api/batch.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import type { OperatorOf } from "../../../physical/operators.ts";
import { keyNames } from "../../../physical/schema/casts.ts";
import { ColumnDecoder } from "../../batches/column-decoder.ts";
import { asBatch, columnOf, listOf } from "../../batches/columns.ts";
import { gathered } from "../../batches/gathered.ts";
import type { RecordDecoder } from "../../encoding/record-decoder.ts";
import { TAG } from "../../encoding/record-format.ts";
import type { FlowTask } from "../../flow-task.ts";
import type { ChannelReducer } from "../../shuffle/channel.ts";
import {
  BLOCK_ROWS_MAX,
  ChannelRows,
  decodersOf,
  EncodedRows,
  MARK,
} from "../../shuffle/encoded-rows.ts";
import { differentTypes, UNMATCHED } from "./as-of-join.ts";

/** The first call of `reduce` takes all groups of the channel. */
export function latestMatches({ progress }: FlowTask, join: OperatorOf<"join">): ChannelReducer {
  return {
    givesBatches: true,
    *reduce(groups) {
      const [rows, block] = [new ChannelRows(groups, false), new MatchedRows()];
      while (rows.read(block)) {
        progress.showAlive();
        if (!block.match()) throw differentTypes(join, keyNames(join).join(" and "));
        yield* block.pairs(groups.decoders);
        block.keepLatest();
      }
    },
  };
}

/** The records of one side that are to be decoded. */
class PendingRecords {
  count = 0;
  readonly #tasks = new Int32Array(BLOCK_ROWS_MAX);
  readonly #decoder = new ColumnDecoder(BLOCK_ROWS_MAX);

  /** Returns its row in the column. */
  add(start: number, task: number): number {
    this.#decoder.cursors[this.count] = start;
    this.#tasks[this.count] = task;
    return this.count++;
  }

  decode(bytes: Buffer, decoders: readonly RecordDecoder[]): Column {
    this.#decoder.begin(bytes, rowRange(0, this.count));
    return this.#decoder.read(decodersOf(this.#tasks.subarray(0, this.count), decoders));
  }
}

class MatchedRows extends EncodedRows {
  readonly #left = new PendingRecords();
  readonly #right = new PendingRecords();
  /** For each left record, its row of the right side. */
  readonly #matches = new Int32Array(BLOCK_ROWS_MAX);
  /** Of the last group: the type of its keys, and the row of its latest right record, or -1. */
  #type = 0;
  #latest = -1;

  /** False if the keys of a group have different types. */
  match(): boolean {
    this.findRows();
    const [{ marks, values, tasks, encoded }, left, right] = [this, this.#left, this.#right];
    // Records without a match share this value.
    const nothing = encoded.position;
    encoded.writeByte(TAG.undefined);
    let [type, latest, match, none] = [this.#type, -1, -1, -1];
    left.count = right.count = 0;
    for (let row = 0; row < this.count; row++) {
      if (marks[row] === MARK.first) {
        type = 0;
        latest = -1;
      }
      const tag = encoded.bytes[values[row]!]!;
      type ||= tag >> 1;
      if (tag !== UNMATCHED && tag >> 1 !== type) return false;
      if (tag & 1) {
        latest = row;
        match = -1;
        continue;
      }
      const hasMatch = tag !== UNMATCHED && latest >= 0;
      if (hasMatch && match < 0) match = right.add(values[latest]! + 1, tasks[latest]!);
      if (!hasMatch && none < 0) none = right.add(nothing, tasks[row]!);
      this.#matches[left.add(values[row]! + 1, tasks[row]!)] = hasMatch ? match : none;
    }
    [this.#type, this.#latest] = [type, latest];
    return true;
  }

  /** A batch, unless all rows are of the right side. It is valid until `keepLatest`. */
  pairs(decoders: readonly RecordDecoder[]): Batch[] {
    const [{ count }, { bytes }] = [this.#left, this.encoded];
    if (count === 0) return [];
    noteFastPath("latest matches", count);
    const right = gathered(this.#right.decode(bytes, decoders), this.#matches.subarray(0, count));
    const pairs = columnOf(listOf([this.#left.decode(bytes, decoders), right]));
    return [asBatch(pairs, rowRange(0, count))];
  }

  keepLatest(): void {
    if (this.#latest < 0) this.clear();
    else this.keepOnly(this.#latest);
  }
}

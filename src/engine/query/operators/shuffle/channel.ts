/** What each kind of shuffle defines: how records go in, and what comes out of a group. */

import type { Batch } from "../../../../api/batch.ts";
import { MIB } from "../../../../base/limits.ts";
import { shareOf } from "../../../../kernels/group-table.ts";
import type { MemoryArea, SlotMemory } from "../../../../kernels/slot-memory.ts";
import type { Picked } from "../../physical/operators.ts";
import { type PickedColumns, pickedColumns } from "../batches/columns.ts";
import type { FlowTask, Sink } from "../flow-task.ts";
import type { ShuffleGroups } from "./shuffle-groups.ts";
import type { ChannelWriter } from "./shuffle-writer.ts";
import type { WholeGroups } from "./whole-groups.ts";

/** The results of so many groups. */
export type ReducedBatch = readonly [results: Batch, groups: number];

export interface HotKey {
  readonly key: unknown;
  readonly records: number;
}

/** The reduce's side of a channel. */
export interface ChannelReducer {
  /** The results of the current group. They are read before the next group begins. */
  reduce(groups: ShuffleGroups): Iterable<unknown>;
  /** Set if what `reduce` and `finish` give are batches of results. */
  readonly givesBatches?: boolean;
  /** If a group has many keys: that of the latest group with the most records. */
  hotKey?(): HotKey | undefined;
  /**
   * Set if `reduce` calls a function of the user's. It may then throw, and the group is skipped.
   */
  readonly callsUser?: boolean;
  /**
   * The results of the first of these groups, as many as it takes. Undefined if the first must
   * go to `reduce`.
   */
  reduceBatch?(groups: WholeGroups): ReducedBatch | undefined;
  /** Set if each record is a result, so that `reduceBatch` may also get a piece of a group. */
  readonly passesAll?: boolean;
  /**
   * Called before the next group begins, to count the records that no function has read. A reducer
   * with it reads only values, and no key of the shuffle.
   */
  skipRest?(): void;
  /** The key of the latest group, for people. */
  key?(): unknown;
  /** The results that are left after the last group. */
  finish?(): Iterable<unknown>;
  /** Removes its files. */
  close?(): void;
}

/**
 * A sink that writes one record for each row. `write` returns false if the row is left out, and
 * `send` true if it has sent the rows of a batch.
 */
export function sendingSink(
  writer: ChannelWriter,
  picked: Picked,
  write: (row: unknown, isCheck: boolean) => boolean,
  send: (columns: PickedColumns, rows: Int32Array) => boolean | undefined,
): Sink {
  return {
    takeBatch(batch) {
      const columns = pickedColumns(batch, picked);
      return columns !== undefined && send(columns, batch.rows) === true;
    },
    check(row) {
      writer.begin();
      if (write(row, true)) writer.checkSize();
    },
    push(row) {
      writer.begin();
      if (write(row, false)) writer.send();
    },
  };
}

/**
 * The memory for the table of one channel in a map task. A larger table would combine little more,
 * and would miss the processor's caches more often.
 */
export function tableBytesOf({ spec, work }: FlowTask): number {
  return Math.min(spec.memoryBytes / 4, 64 * MIB) / work.shuffles.length;
}

/**
 * A channel's part of the room for groups. Shares are rounded, so half of it must be taken from this
 * area: one of twice as many shares of the whole room may begin in the channel before.
 */
export function groupsRoomOf(
  { work }: FlowTask,
  { channel }: ChannelWriter,
  memory: SlotMemory,
): MemoryArea {
  return shareOf(memory.groupsRoom, channel, work.shuffles.length);
}

/**
 * The groups of a shuffle that the merge has in memory from their first record to their last. A
 * channel can reduce them all at once. `shuffle-writer.ts` has the layout of a record.
 */

import { BATCH_ROWS_USUAL } from "../../../../api/batch.ts";
import { code } from "../../../../kernels/generated/whole-groups.ts";
import { WHOLE_GROUPS_SCRATCH } from "../../../../kernels/scratch.ts";
import type { SlotMemory } from "../../../../kernels/slot-memory.ts";
import type { BatchedMerge } from "../../../shuffle/merge/batched-merge.ts";
import { PLACE_WORDS } from "../../../shuffle/record-batches.ts";
import type { RecordDecoder } from "../encoding/record-decoder.ts";

/** Records in the slot's memory, in which those of each group follow each other. */
export type GroupedBatches = Pick<BatchedMerge, "bytes" | "records" | "unread" | "skipTo">;

interface Functions {
  find(...numbers: number[]): number;
  readonly valueBytes: { readonly value: number };
}

const RECORDS_MIN = 64;
/** Those of `assembly/whole-groups.ts`. */
const LISTS = 3;

export class WholeGroups {
  count = 0;
  /** For each group, the index of its first record; then that after the last group. */
  readonly starts: Int32Array;
  readonly bytes: Buffer;
  /** For each record: the address of what its channel has written. */
  readonly values: Int32Array;
  readonly #tasks: Int32Array;
  readonly #merge: GroupedBatches;
  readonly #functions: Functions;
  readonly #decoders: readonly RecordDecoder[];
  #recordsMax = BATCH_ROWS_USUAL;
  #hasOneDecoder: boolean | undefined;

  /** `decoders` has one for each map task by the time that a group is found. */
  constructor(merge: GroupedBatches, memory: SlotMemory, decoders: readonly RecordDecoder[]) {
    const { offset, bytes } = WHOLE_GROUPS_SCRATCH;
    const list = (index: number) =>
      new Int32Array(memory.buffer, offset + (index * bytes) / LISTS, BATCH_ROWS_USUAL + 2);
    this.#merge = merge;
    this.#decoders = decoders;
    this.#functions = memory.kernel<Functions>(code)!;
    this.bytes = merge.bytes;
    this.starts = list(0);
    this.values = list(1);
    this.#tasks = list(2);
  }

  /** At least the size of all values. */
  get valueBytes(): number {
    return this.#functions.valueBytes.value;
  }

  /**
   * Finds the groups from the current record on, up to one with more than `recordsMax` records, or
   * of another channel. The first `headBytes` of a key say the channel.
   */
  find(recordsMax: number, headBytes: number): void {
    this.count = this.#find(Math.min(recordsMax, BATCH_ROWS_USUAL), BATCH_ROWS_USUAL, headBytes);
  }

  /** Finds the records after the current one that are in its group, as if they were one. */
  findRest(): void {
    this.#find(BATCH_ROWS_USUAL, 1, 0);
    // The current record has the index 0.
    this.starts[0] = 1;
    this.count = Number(this.starts[1]! > 1);
  }

  /** Called if the lists in the latest records had more items than a batch has rows. */
  readonly takeFewer = (): void => {
    this.#recordsMax = Math.max(RECORDS_MIN, this.starts[this.count]! >> 1);
  };

  #find(recordsMax: number, groupsMax: number, headBytes: number): number {
    const [first, last] = this.#merge.unread;
    const end = Math.min(last, first + PLACE_WORDS * this.#recordsMax);
    const lists = WHOLE_GROUPS_SCRATCH.offset;
    if (first < end)
      return this.#functions.find(4 * first, 4 * end, lists, recordsMax, groupsMax, headBytes);
    this.starts[1] = 0;
    return 0;
  }

  decoderAt(record: number): RecordDecoder {
    return this.#decoders[this.#tasks[record]!]!;
  }

  /** The decoder of all these records; undefined if their map tasks have different shapes. */
  readonly decoderOf = (records: Int32Array): RecordDecoder | undefined => {
    const [tasks, decoders] = [this.#tasks, this.#decoders];
    const decoder = decoders[tasks[records[0] ?? 0]!];
    this.#hasOneDecoder ??= decoders.every((it) => it === decoder);
    if (this.#hasOneDecoder) return decoder;
    for (let i = 1; i < records.length; i++)
      if (decoders[tasks[records[i]!]!] !== decoder) return undefined;
    return decoder;
  };

  readonly decodersOf = (records: Int32Array): RecordDecoder[] => {
    const all: RecordDecoder[] = [];
    for (let i = 0; i < records.length; i++) all.push(this.decoderAt(records[i]!));
    return all;
  };
}

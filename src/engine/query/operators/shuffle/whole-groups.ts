/**
 * The groups of a shuffle that the merge has in memory from their first record to their last. A
 * channel can reduce them all at once. `shuffle-writer.ts` has the layout of a record.
 */

import { BATCH_ROWS_USUAL } from "../../../../api/batch.ts";
import { ByteReader } from "../../../../base/bytes/bytes.ts";
import type { BatchedMerge } from "../../../shuffle/merge/batched-merge.ts";
import { PLACE_WORDS } from "../../../shuffle/record-batches.ts";
import { type RecordDecoder, readNumber } from "../encoding/record-decoder.ts";

/** Records in the slot's memory, in which those of each group follow each other. */
export type GroupedBatches = Pick<
  BatchedMerge,
  "bytes" | "places" | "records" | "unread" | "skipTo"
>;

export class WholeGroups {
  count = 0;
  /** For each group, the index of its first record; then that after the last group. */
  readonly starts: Int32Array = new Int32Array(BATCH_ROWS_USUAL + 1);
  readonly bytes: Buffer;
  /** For each record: where its order within the group begins, and what its channel has written. */
  readonly orders: Int32Array = new Int32Array(BATCH_ROWS_USUAL);
  readonly values: Int32Array = new Int32Array(BATCH_ROWS_USUAL);
  /** Only `find` sets these: where each record's key and value end, and the size of all values. */
  readonly keyEnds: Int32Array = new Int32Array(BATCH_ROWS_USUAL);
  readonly valueEnds: Int32Array = new Int32Array(BATCH_ROWS_USUAL);
  valueBytes = 0;
  readonly #tasks = new Int32Array(BATCH_ROWS_USUAL);
  readonly #merge: GroupedBatches;
  readonly #decoders: readonly RecordDecoder[];
  readonly #reader: ByteReader;

  /** `decoders` has one for each map task. */
  constructor(merge: GroupedBatches, decoders: readonly RecordDecoder[]) {
    this.#merge = merge;
    this.#decoders = decoders;
    this.bytes = merge.bytes;
    this.#reader = new ByteReader(merge.bytes);
  }

  /**
   * Finds the groups from the current record on, up to one with more than `recordsMax` records, or
   * of another channel. The first `headBytes` of a key say the channel.
   */
  find(recordsMax: number, headBytes: number): void {
    const { starts, bytes, orders, keyEnds, valueEnds } = this;
    const { places } = this.#merge;
    const [first, end] = this.#merge.unread;
    let count = 0;
    let valueBytes = 0;
    let group = places[first]!;
    for (let at = first, record = 0; at < end; at += PLACE_WORDS, record++) {
      const key = places[at]!;
      const length = bytes[places[at + 1]! - 1]!;
      const isSame = record === 0 || places[at + 4] !== 0;
      if (
        !isSame &&
        !(length === orders[record - 1]! - group && areEqual(bytes, key, group, length))
      ) {
        starts[++count] = record;
        if (!areEqual(bytes, key, group, headBytes)) break;
      }
      if (record - starts[count]! === recordsMax) break;
      group = key;
      keyEnds[record] = places[at + 1]!;
      valueEnds[record] = places[at + 3]!;
      valueBytes += places[at + 3]! - places[at + 2]!;
      this.#note(record, key + length, places[at + 2]!);
    }
    this.count = count;
    this.valueBytes = valueBytes;
  }

  /** Finds the records after the current one that are in its group, as if they were one. */
  findRest(): void {
    const { places } = this.#merge;
    const [first, end] = this.#merge.unread;
    const [group, { bytes }] = [places[first]!, this];
    const length = bytes[places[first + 1]! - 1]!;
    let record = 0;
    for (let at = first + PLACE_WORDS; at < end; at += PLACE_WORDS, record++) {
      const key = places[at]!;
      if (bytes[places[at + 1]! - 1] !== length || !areEqual(bytes, key, group, length)) break;
      this.#note(record, key + length, places[at + 2]!);
    }
    this.count = Math.min(record, 1);
    this.starts[1] = record;
  }

  #note(record: number, order: number, value: number): void {
    const reader = this.#reader;
    reader.position = value;
    this.#tasks[record] = readNumber(reader);
    this.values[record] = reader.position;
    this.orders[record] = order;
  }

  /** The decoder of all these records; undefined if their map tasks have different shapes. */
  readonly decoderOf = (records: Int32Array): RecordDecoder | undefined => {
    const [tasks, decoders] = [this.#tasks, this.#decoders];
    const decoder = decoders[tasks[records[0] ?? 0]!];
    for (let i = 1; i < records.length; i++)
      if (decoders[tasks[records[i]!]!] !== decoder) return undefined;
    return decoder;
  };
}

/** Neighbouring keys often share their first bytes, so it begins with the last. */
function areEqual(bytes: Buffer, one: number, other: number, length: number): boolean {
  for (let i = length - 1; i >= 0; i--) if (bytes[one + i] !== bytes[other + i]) return false;
  return true;
}

/**
 * The results of an ordered join with a shuffle, while their records are still bytes. Each side is
 * then decoded as columns, and a right record once for all its pairs.
 */

import { Buffer } from "node:buffer";
import { type Batch, type Column, rowRange } from "../../../../../api/batch.ts";
import { ByteWriter } from "../../../../../base/bytes/bytes.ts";
import { ColumnDecoder } from "../../batches/column-decoder.ts";
import { asBatch, columnOf, listOf } from "../../batches/columns.ts";
import { gathered } from "../../batches/gathered.ts";
import type { RecordDecoder } from "../../encoding/record-decoder.ts";
import { TAG } from "../../encoding/record-format.ts";
import { BLOCK_BYTES, BLOCK_ROWS_MAX, decodersOf } from "../../shuffle/encoded-rows.ts";
import type { ShuffleGroups } from "../../shuffle/shuffle-groups.ts";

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

  take(bytes: Buffer, decoders: readonly RecordDecoder[]): Column {
    const { count } = this;
    this.count = 0;
    this.#decoder.begin(bytes, rowRange(0, count));
    return this.#decoder.read(decodersOf(this.#tasks.subarray(0, count), decoders));
  }
}

/** It has room for `BLOCK_ROWS_MAX` pairs. A record is known by its start and its map task. */
export class EncodedPairs {
  readonly #left = new PendingRecords();
  readonly #right = new PendingRecords();
  /** For each left record, its row of the right side. */
  readonly #matches = new Int32Array(BLOCK_ROWS_MAX);

  get count(): number {
    return this.#left.count;
  }

  /** Returns the `match` of its pairs, of which one must follow. */
  addRight(start: number, task: number): number {
    return this.#right.add(start, task);
  }

  add(start: number, task: number, match: number): void {
    this.#matches[this.#left.add(start, task)] = match;
  }

  /** A batch, unless there is no pair. It is valid until a record is added or the bytes change. */
  take(bytes: Buffer, decoders: readonly RecordDecoder[]): Batch[] {
    const { count } = this;
    if (count === 0) return [];
    const right = gathered(this.#right.take(bytes, decoders), this.#matches.subarray(0, count));
    const pairs = columnOf(listOf([this.#left.take(bytes, decoders), right]));
    return [asBatch(pairs, rowRange(0, count))];
  }
}

/** A copy of what the shuffle has of a right record. */
export class HeldRecord {
  readonly bytes: Buffer;
  /** Where the record begins in them. */
  readonly start: number;
  readonly task: number;
  /** The latest batch with a pair of it, and its `match` there. */
  batch = -1;
  match = 0;

  /** The record follows `start` bytes of the current value. */
  constructor({ value, task }: ShuffleGroups, start = 0) {
    this.bytes = Buffer.from(value.bytes.subarray(value.position, value.end));
    this.start = start;
    this.task = task;
  }
}

/** The same for a reducer that reads one record at a time. It copies their bytes. */
export class CopiedPairs {
  readonly #pairs = new EncodedPairs();
  readonly #copies = new ByteWriter();
  #decoders: readonly RecordDecoder[] = [];
  #batch = 0;
  /** The `match` of the left records that have none, or -1. */
  #none = -1;

  get isFull(): boolean {
    return this.#pairs.count === BLOCK_ROWS_MAX || this.#copies.position >= BLOCK_BYTES;
  }

  /** The left record is the rest of the current value. */
  add({ value, task, decoders }: ShuffleGroups, right: HeldRecord | undefined): void {
    const [pairs, copies] = [this.#pairs, this.#copies];
    if (right === undefined && this.#none < 0) {
      this.#none = pairs.addRight(copies.position, task);
      copies.writeByte(TAG.undefined);
    } else if (right !== undefined && right.batch !== this.#batch) {
      right.batch = this.#batch;
      right.match = pairs.addRight(copies.position, right.task);
      copies.writeBytes(right.bytes, right.start, right.bytes.length);
    }
    pairs.add(copies.position, task, right?.match ?? this.#none);
    copies.writeBytes(value.bytes, value.position, value.end);
    this.#decoders = decoders;
  }

  take(): Batch[] {
    this.#batch++;
    this.#none = -1;
    this.#copies.position = 0;
    return this.#pairs.take(this.#copies.bytes, this.#decoders);
  }
}

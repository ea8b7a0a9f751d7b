/**
 * Buffers the output of `map` for one input record, until the call has succeeded. Errors that the
 * map output would throw later are thrown at once, while the record that caused them is known.
 */

import { ByteWriter } from "../../../base/bytes/bytes.ts";
import { SheafError } from "../../../base/error.ts";
import { sizeInWords } from "../../../base/wording/size.ts";
import { recordBytesMaxFor, recordTooLarge } from "../../shuffle/collect/record-limit.ts";
import type { PartitionOf } from "../../shuffle/partition-of.ts";
import type { RecordSink } from "../emit/record-sink.ts";

/** The maximum size of one input record's buffered output. */
const HELD_BYTES_MAX = 256 * 1024 * 1024;
/** A buffer that has grown beyond this is not kept for the next record. */
const KEPT_BYTES_MAX = 256 * 1024;

/** The options of `HeldRecords`. */
export interface HeldRecordsOptions {
  readonly memoryBytes: number;
  /** The partitioner of the map output. It may be the user's function, and throw. */
  readonly partitionOf: PartitionOf | undefined;
  /** The end of the error message for a record that emits too much. */
  readonly advice: string;
}

export type HeldState = readonly [bytes: Buffer, held: readonly number[]];

export class HeldRecords implements RecordSink {
  readonly #options: HeldRecordsOptions;
  readonly #recordBytesMax: number;
  /** The keys and values of all records, one after another. */
  #bytes = new ByteWriter(4096);
  /**
   * Four numbers for each record: the start of its key, the start of its value, its end, and 0. For
   * a value from `collectNumber`, the last two are -1 and the value.
   */
  readonly #held: number[] = [];

  constructor(options: HeldRecordsOptions) {
    this.#options = options;
    this.#recordBytesMax = recordBytesMaxFor(options.memoryBytes);
  }

  /** The size of the buffered keys and values. */
  get sizeBytes(): number {
    return this.#bytes.position;
  }

  clear(): void {
    if (this.#bytes.bytes.length > KEPT_BYTES_MAX) this.#bytes = new ByteWriter(4096);
    this.#bytes.position = 0;
    this.#held.length = 0;
  }

  collect(
    keyBytes: Buffer,
    keyStart: number,
    keyEnd: number,
    valueBytes: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    const start = this.#hold(keyBytes, keyStart, keyEnd, valueEnd - valueStart);
    const middle = this.#bytes.position;
    this.#bytes.writeBytes(valueBytes, valueStart, valueEnd);
    this.#held.push(start, middle, this.#bytes.position, 0);
  }

  collectNumber(keyBytes: Buffer, keyStart: number, keyEnd: number, amount: number): void {
    const start = this.#hold(keyBytes, keyStart, keyEnd, 0);
    this.#held.push(start, this.#bytes.position, -1, amount);
  }

  #hold(bytes: Buffer, start: number, end: number, valueBytes: number): number {
    const { memoryBytes, partitionOf, advice } = this.#options;
    const at = this.#bytes.position;
    const recordBytes = end - start + valueBytes;
    if (recordBytes > this.#recordBytesMax) throw recordTooLarge(recordBytes, memoryBytes);
    partitionOf?.(bytes, start, end);
    if (at + recordBytes > HELD_BYTES_MAX) {
      throw new SheafError(
        "RECORD_TOO_LARGE",
        `One record emitted more than ${sizeInWords(HELD_BYTES_MAX)}, which cannot be held back ` +
          advice,
      );
    }
    this.#bytes.writeBytes(bytes, start, end);
    return at;
  }

  /** The records as plain data, which is valid until they change. */
  get state(): HeldState {
    return [Buffer.from(this.#bytes.written()), this.#held];
  }

  set state([bytes, held]: HeldState) {
    this.clear();
    this.#bytes.writeBytes(bytes, 0, bytes.length);
    for (const number of held) this.#held.push(number);
  }

  /** Passes all buffered records on to `sink`. */
  releaseTo(sink: RecordSink): void {
    const held = this.#held;
    const bytes = this.#bytes.bytes;
    for (let i = 0; i < held.length; i += 4) {
      const start = held[i]!;
      const middle = held[i + 1]!;
      const end = held[i + 2]!;
      if (end < 0) sink.collectNumber(bytes, start, middle, held[i + 3]!);
      else sink.collect(bytes, start, middle, bytes, middle, end);
    }
  }
}

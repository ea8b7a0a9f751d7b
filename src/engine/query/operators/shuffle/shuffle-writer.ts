/**
 * The map's end of a dataset's shuffle. A step may have several shuffles, each with a *channel*:
 *
 *     key     [channel][key of the group][order within the group][length of the first two]
 *     value   [map task][what the channel writes]
 *
 * The channel and the group decide the partition. Each map task also sends the shapes of its
 * records to each partition that gets some, with a key that sorts before all others. A second line
 * has its summaries for writers (`noted-shapes.ts`), and then all partitions get it.
 */

import { writeInt } from "../../../../api/codec/int.ts";
import { errorAt } from "../../../../api/defined-in.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { hashBytes } from "../../../../base/bytes/hash.ts";
import { longKeyHash } from "../../../../base/bytes/key-hash.ts";
import { KEY_BYTES_MAX, VALUE_BYTES_MAX } from "../../../../base/limits.ts";
import { inSlices, type Pacer } from "../../../../base/pacer.ts";
import { LIST } from "../../../../kernels/row-lists.ts";
import { MapOutputCollector } from "../../../shuffle/collect/map-output-collector.ts";
import {
  PACED_SPILL_BYTES,
  recordBytesMaxFor,
  recordTooLarge,
  spillBytesFor,
} from "../../../shuffle/collect/record-limit.ts";
import type { MapOutput } from "../../../shuffle/map-output.ts";
import type { PartitionOf } from "../../../shuffle/partition-of.ts";
import { keyTooLarge, valueTooLarge } from "../../../task/emit/emitted-size.ts";
import type { ProgressCells } from "../../../task/progress.ts";
import type { MapTaskSpec } from "../../../task/task-spec.ts";
import { isRangeSort, type Operator } from "../../physical/operators.ts";
import type { RowBytes } from "../batches/row-bytes.ts";
import { NO_KEY_BYTE } from "../encoding/keys.ts";
import { RecordEncoder, writeNumber } from "../encoding/record-encoder.ts";
import { partitionOfBucket } from "./buckets.ts";
import { type SortPartitionOf, sortPartitionOf } from "./sort-ranges.ts";

/**
 * A longer key is replaced by its hash. So a document can be a key, and one byte holds its length.
 */
const PLAIN_KEY_BYTES_MAX = 250;
/** The key of the shapes: no channel, and a group of one byte. */
const SHAPES_KEY = Buffer.from([0, 1]);

/** Builds the records of one channel. A channel calls its methods in the order of the bytes. */
export class ChannelWriter {
  readonly key: ByteWriter = new ByteWriter();
  readonly value: ByteWriter = new ByteWriter();
  readonly encoder: RecordEncoder;
  readonly channel: number;
  /** The bytes with which each key begins, and each value. */
  readonly keyHead: Uint8Array;
  readonly valueHead: Uint8Array;
  readonly #shuffle: ShuffleOutput;
  readonly #operator: Operator;
  readonly #channelEnd: number;
  readonly #taskEnd: number;
  readonly #byRange: SortPartitionOf | undefined;
  #groupEnd: number;

  constructor(shuffle: ShuffleOutput, channel: number, operator: Operator, mark?: number) {
    this.#shuffle = shuffle;
    this.#operator = operator;
    this.encoder = shuffle.encoder;
    writeInt(this.key, channel);
    writeNumber(this.value, shuffle.spec.task);
    if (mark !== undefined) this.value.writeByte(mark);
    this.channel = channel;
    this.keyHead = Uint8Array.from(this.key.written());
    this.valueHead = Uint8Array.from(this.value.written());
    this.#channelEnd = this.key.position;
    this.#groupEnd = this.#channelEnd;
    this.#taskEnd = this.value.position;
    const { boundaries = [], split } = shuffle.spec;
    if (isRangeSort(operator)) this.#byRange = sortPartitionOf(boundaries, split?.index ?? 0);
  }

  /** Another writer of this channel, which begins each value with this byte. Not for packs. */
  marking(byte: number): ChannelWriter {
    return new ChannelWriter(this.#shuffle, this.channel, this.#operator, byte);
  }

  /** Begins a record. The key of its group is written next. */
  begin(): void {
    this.key.position = this.#channelEnd;
    this.value.position = this.#taskEnd;
  }

  /** Ends the key of the group. If this is never called, the channel is one group. */
  endGroup(): void {
    const { key } = this;
    if (key.position - this.#channelEnd > PLAIN_KEY_BYTES_MAX) {
      const digest = longKeyHash(key.bytes.subarray(this.#channelEnd, key.position));
      key.position = this.#channelEnd;
      key.writeByte(NO_KEY_BYTE);
      key.writeBytes(digest, 0, digest.length);
    }
    this.#groupEnd = key.position;
  }

  /** Begins another record of the same group. */
  beginInGroup(): void {
    this.key.position = this.#groupEnd;
    this.value.position = this.#taskEnd;
  }

  /** Begins a record of a group whose key was kept: bytes[start, end), with the channel. */
  beginWith(bytes: Uint8Array, start: number, end: number): void {
    this.key.position = 0;
    this.key.writeBytes(bytes, start, end);
    this.#groupEnd = end - start;
    this.value.position = this.#taskEnd;
  }

  /** Throws if the record is too large for the shuffle. */
  checkSize(spareBytes = 0): void {
    const [keyBytes, valueBytes] = [this.key.position + 1, this.value.position + spareBytes];
    const { recordBytesMax, spec } = this.#shuffle;
    const { site } = this.#operator;
    if (keyBytes > KEY_BYTES_MAX) throw errorAt(site, keyTooLarge(keyBytes));
    if (valueBytes > VALUE_BYTES_MAX) throw errorAt(site, valueTooLarge(valueBytes));
    if (keyBytes + valueBytes <= recordBytesMax) return;
    throw errorAt(site, recordTooLarge(keyBytes + valueBytes, spec.memoryBytes));
  }

  get partitions(): number {
    return this.#shuffle.spec.partitions;
  }

  /** `rows` is how many records the value stands for. The key decides, unless `chosen` is set. */
  send(rows = 1, chosen?: number): void {
    const { key, value } = this;
    const { partitions } = this.#shuffle.spec;
    const groupEnd = this.#groupEnd;
    this.checkSize();
    key.writeByte(groupEnd);
    let partition = 0;
    if (chosen !== undefined) partition = chosen;
    else if (this.#byRange !== undefined) partition = this.#byRange(key.bytes, 0, key.position);
    else if (partitions > 1 && groupEnd > this.#channelEnd) {
      partition =
        partitionOfBucket(key.bytes, this.#channelEnd, partitions) ??
        (hashBytes(key.bytes, 0, groupEnd) >>> 0) % partitions;
    }
    this.#shuffle.collect(partition, key.bytes, 0, key.position, value.bytes, 0, value.position);
    if (rows > 1) this.#shuffle.countMore?.(rows - 1);
  }

  /** Sends records that kernels have written, whose borders are in the lists of `rows`. */
  sendRows({ words, functions, memory }: RowBytes, count: number): void {
    const shuffle = this.#shuffle;
    const bytes = memory.scratch;
    const hasGroups = words[LIST.groupEnds / 4]! - words[LIST.starts / 4]! > this.#channelEnd;
    const partitions = hasGroups && this.#byRange === undefined ? shuffle.spec.partitions : 1;
    const longest = functions.endRecords(
      count,
      LIST.starts,
      LIST.groupEnds,
      LIST.keyEnds,
      partitions,
      LIST.partitions,
    );
    const chosen = words.subarray(LIST.partitions >> 2, (LIST.partitions >> 2) + count);
    if (this.#byRange?.ofSlice) this.#byRange.ofSlice(memory, count);
    else if (this.#byRange !== undefined) findRanges(this.#byRange, bytes, words, chosen);
    const areShort = longest - this.#channelEnd <= PLAIN_KEY_BYTES_MAX;
    const size = functions.sizeOf(count, LIST.starts, LIST.ends);
    if (!areShort || !shuffle.collectRows?.(chosen, size)) this.#sendEach(bytes, words, chosen);
  }

  #sendEach(bytes: Buffer, words: Int32Array, chosen: Int32Array): void {
    const [shuffle, count] = [this.#shuffle, chosen.length];
    for (let row = 0; row < count; row++) {
      const start = words[(LIST.starts >> 2) + row]!;
      const groupEnd = words[(LIST.groupEnds >> 2) + row]!;
      const keyEnd = words[(LIST.keyEnds >> 2) + row]!;
      const end = words[(LIST.ends >> 2) + row]!;
      if (groupEnd - start - this.#channelEnd <= PLAIN_KEY_BYTES_MAX) {
        shuffle.collect(chosen[row]!, bytes, start, keyEnd, bytes, keyEnd, end);
        continue;
      }
      this.key.position = this.value.position = 0;
      this.key.writeBytes(bytes, start, groupEnd);
      this.endGroup();
      this.key.writeBytes(bytes, groupEnd, keyEnd - 1);
      this.value.writeBytes(bytes, keyEnd, end);
      this.send();
    }
  }
}

function findRanges(byRange: PartitionOf, bytes: Buffer, words: Int32Array, to: Int32Array): void {
  const [starts, keyEnds] = [LIST.starts >> 2, LIST.keyEnds >> 2];
  for (let row = 0; row < to.length; row++)
    to[row] = byRange(bytes, words[starts + row]!, words[keyEnds + row]!);
}

/** Takes the records of all channels. */
export interface ShuffleOutput {
  readonly spec: Pick<MapTaskSpec, "task" | "partitions" | "boundaries" | "memoryBytes"> &
    Partial<Pick<MapTaskSpec, "split">>;
  readonly encoder: RecordEncoder;
  readonly recordBytesMax: number;
  collect(
    partition: number,
    key: Buffer,
    keyStart: number,
    keyEnd: number,
    value: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void;
  /** Counts the further rows of a chunk as records. */
  countMore?(rows: number): void;
  /** Takes all rows of `sendRows`, which have these partitions and so many bytes, or none. */
  collectRows?(partitions: Int32Array, bytes: number): boolean;
}

/** Collects the records of a map attempt, and writes its map output. */
export class ShuffleWriter implements ShuffleOutput {
  readonly spec: MapTaskSpec;
  readonly encoder: RecordEncoder = new RecordEncoder();
  readonly recordBytesMax: number;
  readonly collector: MapOutputCollector;
  /** The records so far, without those of the shapes. */
  records = 0;
  /** By output. */
  readonly summaries: unknown[] = [];
  #moreRows = 0;
  readonly #isUsed: Uint8Array;
  /** The collector asks for a record's partition while it takes the record. */
  #partition = 0;

  /** `takenBytes` of the memory belong to the tables of joins. */
  constructor(spec: MapTaskSpec, hasGroups: boolean, progress: ProgressCells, takenBytes = 0) {
    const { partitions, memoryBytes, directory, fileName } = spec;
    this.spec = spec;
    this.recordBytesMax = recordBytesMaxFor(memoryBytes);
    this.#isUsed = new Uint8Array(partitions);
    const partitionOf = partitions > 1 ? () => this.#partition : undefined;
    this.collector = new MapOutputCollector({
      partitions,
      memoryBytes,
      recordsBytesMax: progress.pacer
        ? PACED_SPILL_BYTES
        : Math.min(
            memoryBytes - takenBytes,
            spillBytesFor(memoryBytes, hasGroups ? "groups" : "records"),
          ),
      directory,
      fileName,
      partitionOf,
      onSpill: (count) => progress.setSpills(count),
    });
  }

  /** The records that were written to disk, counted each time, without those of the shapes. */
  get spilledRecords(): number {
    const shapes = this.#isUsed.reduce((sum, isUsed) => sum + isUsed, 0);
    return Math.max(0, this.collector.spilledRecords - shapes) + this.#moreRows;
  }

  collect(
    partition: number,
    key: Buffer,
    keyStart: number,
    keyEnd: number,
    value: Buffer,
    valueStart: number,
    valueEnd: number,
  ): void {
    this.#partition = partition;
    this.#isUsed[partition] = 1;
    this.records++;
    this.collector.collect(key, keyStart, keyEnd, value, valueStart, valueEnd);
  }

  countMore(rows: number): void {
    this.records += rows;
    this.#moreRows += rows;
  }

  collectRows(partitions: Int32Array, bytes: number): boolean {
    if (!this.collector.buffer!.addRows(partitions.length, bytes)) return false;
    if (this.#isUsed.includes(0))
      for (let row = 0; row < partitions.length; row++) this.#isUsed[partitions[row]!] = 1;
    this.records += partitions.length;
    return true;
  }

  finish(pacer: Pacer | undefined): Promise<MapOutput> {
    const value = new ByteWriter();
    writeNumber(value, this.spec.task);
    value.writeText(JSON.stringify(this.encoder.shapes));
    if (this.summaries.length > 0) {
      value.writeText(`\n${JSON.stringify(this.summaries)}`);
      this.#isUsed.fill(1);
    }
    for (const [partition, isUsed] of this.#isUsed.entries()) {
      this.#partition = partition;
      if (isUsed)
        this.collector.collect(SHAPES_KEY, 0, SHAPES_KEY.length, value.bytes, 0, value.position);
    }
    return inSlices(this.collector.finishing(pacer), pacer);
  }
}

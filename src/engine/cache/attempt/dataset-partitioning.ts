/**
 * Sends the records of a dataset's map output through the shuffle again, as those of another task
 * and for other partitions. `operators/shuffle/shuffle-writer.ts` shows their bytes, and this file
 * must follow it.
 */

import { skipInt } from "../../../api/codec/int.ts";
import { ByteReader, ByteWriter } from "../../../base/bytes/bytes.ts";
import { hashBytes } from "../../../base/bytes/hash.ts";
import { readNumber } from "../../query/operators/encoding/record-decoder.ts";
import { writeNumber } from "../../query/operators/encoding/record-encoder.ts";
import { partitionOfPack } from "../../query/operators/hash-shuffle/packs.ts";
import { partitionOfBucket } from "../../query/operators/shuffle/buckets.ts";
import { isSkewed } from "../../query/operators/shuffle/skew.ts";
import { MapOutputCollector } from "../../shuffle/collect/map-output-collector.ts";
import type { MapOutput } from "../../shuffle/map-output.ts";
import { type PartitionOf, rangePartitionOf } from "../../shuffle/partition-of.ts";
import type { RecordSource } from "../../shuffle/record-source.ts";
import type { MapTaskSpec } from "../../task/task-spec.ts";

export class DatasetPartitioning {
  readonly #spec: MapTaskSpec;
  readonly #collector: MapOutputCollector;
  readonly #byRange: PartitionOf | undefined;
  readonly #isUsed: Uint8Array;
  readonly #reader = new ByteReader();
  readonly #value = new ByteWriter();
  /** The record of the shapes, which each partition with records gets. */
  #shapes: { readonly key: Buffer; readonly value: Buffer } | undefined;
  #partition = 0;

  constructor(spec: MapTaskSpec) {
    const { partitions, boundaries, memoryBytes, directory, fileName } = spec;
    this.#spec = spec;
    if (isSkewed(boundaries)) throw new Error("the order of the records decides their partitions");
    this.#byRange = boundaries?.length ? rangePartitionOf(boundaries) : undefined;
    this.#isUsed = new Uint8Array(partitions);
    const partitionOf = partitions > 1 ? () => this.#partition : undefined;
    const options = { partitions, memoryBytes, directory, fileName, partitionOf };
    this.#collector = new MapOutputCollector(options);
  }

  take({ keyBytes, keyStart, keyEnd, valueBytes, valueStart, valueEnd }: RecordSource): void {
    const [reader, value] = [this.#reader, this.#value];
    reader.reset(valueBytes, valueStart, valueEnd);
    readNumber(reader);
    value.position = 0;
    writeNumber(value, this.#spec.task);
    value.writeBytes(valueBytes, reader.position, valueEnd);
    if (keyBytes[keyStart] === 0) {
      const key = Buffer.from(keyBytes.subarray(keyStart, keyEnd));
      this.#shapes = { key, value: Buffer.from(value.written()) };
      // A second line has summaries for writers, and all partitions need them (`shuffle-writer.ts`).
      if (valueBytes.subarray(reader.position, valueEnd).includes("\n")) this.#isUsed.fill(1);
      return;
    }
    this.#partition = this.#partitionOf(keyBytes, keyStart, keyEnd);
    this.#isUsed[this.#partition] = 1;
    this.#collector.collect(keyBytes, keyStart, keyEnd, value.bytes, 0, value.position);
  }

  #partitionOf(bytes: Buffer, start: number, end: number): number {
    if (this.#byRange !== undefined) return this.#byRange(bytes, start, end);
    const groupEnd = start + bytes[end - 1]!;
    this.#reader.reset(bytes, start, end);
    skipInt(this.#reader, "int()");
    if (this.#reader.position === groupEnd) return 0;
    const { partitions } = this.#spec;
    return (
      partitionOfPack(bytes, this.#reader.position, partitions) ??
      partitionOfBucket(bytes, this.#reader.position, partitions) ??
      (hashBytes(bytes, start, groupEnd) >>> 0) % partitions
    );
  }

  finish(): MapOutput {
    for (const [partition, isUsed] of this.#isUsed.entries()) {
      if (!isUsed) continue;
      const { key, value } = this.#shapes!;
      this.#partition = partition;
      this.#collector.collect(key, 0, key.length, value, 0, value.length);
    }
    return this.#collector.finish();
  }

  discard(): void {
    this.#collector.discard();
  }
}

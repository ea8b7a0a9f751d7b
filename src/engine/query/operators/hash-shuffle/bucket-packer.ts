/**
 * The map's end of a hash shuffle (`packs.ts`), for one channel. It has a share of a scratch area:
 *
 *     [for each bucket, the bytes and the records of its pack][for each bucket, room for a pack]
 */

import { writeInt } from "../../../../api/codec/int.ts";
import { ByteWriter } from "../../../../base/bytes/bytes.ts";
import { ByteCopier } from "../../../../base/bytes/copy-bytes.ts";
import { code } from "../../../../kernels/generated/buckets.ts";
import { LIST } from "../../../../kernels/row-lists.ts";
import { PACKS_SCRATCH } from "../../../../kernels/scratch.ts";
import type { SlotMemory } from "../../../../kernels/slot-memory.ts";
import type { RecordEncoder } from "../encoding/record-encoder.ts";
import { writeNumber } from "../encoding/record-encoder.ts";
import type { ShuffleOutput } from "../shuffle/shuffle-writer.ts";
import { BUCKETS, COUNT_BYTES, LENGTHS_BYTES, PACK } from "./packs.ts";

const SIZES_BYTES = 8 * BUCKETS;
/** The map task and the number of records are written before a pack, when it is sent. */
const HEAD_BYTES = 16;
/** The kernel copies 16 bytes at a time. */
const SPARE_BYTES = 16;

/** To its channel, it is a shuffle with a partition for each bucket. */
export class BucketPacker implements ShuffleOutput {
  readonly spec: ShuffleOutput["spec"];
  readonly encoder: RecordEncoder;
  readonly recordBytesMax: number;
  readonly #shuffle: ShuffleOutput;
  readonly #pack: ((...numbers: number[]) => number) | undefined;
  readonly #bytes: Buffer;
  readonly #copier: ByteCopier;
  /** For a record that exceeds a pack's room. */
  #large = new ByteCopier(Buffer.alloc(0));
  readonly #sizes: Int32Array;
  /** Where the records of the first pack begin, and the distance to those of the next. */
  readonly #packs: number;
  readonly #stride: number;
  readonly #capacity: number;
  readonly #key = new ByteWriter();
  readonly #head = new ByteWriter();

  constructor(shuffle: ShuffleOutput, memory: SlotMemory, channel: number, channels: number) {
    // An odd number of cache lines spreads the packs over the processor's caches.
    const lines = Math.floor((PACKS_SCRATCH.bytes / channels - SIZES_BYTES) / BUCKETS / 64);
    this.#stride = 64 * ((lines - 1) | 1);
    const start = PACKS_SCRATCH.offset + channel * (SIZES_BYTES + BUCKETS * this.#stride);
    this.spec = { ...shuffle.spec, partitions: BUCKETS };
    this.encoder = shuffle.encoder;
    this.recordBytesMax = shuffle.recordBytesMax - 2 * HEAD_BYTES;
    this.#shuffle = shuffle;
    this.#pack = memory.kernel<{ pack(...numbers: number[]): number }>(code)?.pack;
    this.#bytes = memory.scratch;
    this.#copier = new ByteCopier(this.#bytes);
    this.#sizes = new Int32Array(memory.buffer, start, 2 * BUCKETS).fill(0);
    this.#packs = start + SIZES_BYTES + HEAD_BYTES;
    this.#capacity = Math.min(this.#stride - HEAD_BYTES - SPARE_BYTES, this.recordBytesMax);
    writeInt(this.#key, channel);
    for (const byte of [PACK, 0, 0, this.#key.position + 3]) this.#key.writeByte(byte);
    writeNumber(this.#head, shuffle.spec.task);
  }

  collect(
    bucket: number,
    key: Buffer,
    keyStart: number,
    keyEnd: number,
    value: Buffer,
    start: number,
    end: number,
  ): void {
    const sizes = this.#sizes;
    const valueStart = start + this.#head.position;
    const length = LENGTHS_BYTES + keyEnd - keyStart + end - valueStart;
    if (sizes[2 * bucket]! + length > this.#capacity) this.#flush(bucket);
    // A large record is a pack of its own.
    const isLarge = length > this.#capacity;
    if (isLarge && HEAD_BYTES + length > this.#large.target.length)
      this.#large = new ByteCopier(Buffer.allocUnsafe(HEAD_BYTES + Math.ceil(1.25 * length)));
    const copier = isLarge ? this.#large : this.#copier;
    const { target } = copier;
    let at = isLarge ? HEAD_BYTES : this.#packs + bucket * this.#stride + sizes[2 * bucket]!;
    target[at] = keyEnd - keyStart;
    at = target.writeUInt32LE(end - valueStart, copier.copy(key, keyStart, keyEnd, at + 1));
    copier.copy(value, valueStart, end, at);
    if (isLarge) return this.#send(bucket, target, HEAD_BYTES, length, 1);
    sizes[2 * bucket]! += length;
    sizes[2 * bucket + 1]!++;
  }

  collectRows(buckets: Int32Array): boolean {
    const [bytes, { length }] = [this.#bytes, buckets];
    const lists = [LIST.starts, LIST.keyEnds, LIST.ends, LIST.partitions, this.#head.position];
    const given = [...lists, this.#sizes.byteOffset, this.#packs, this.#stride, this.#capacity];
    for (let row = 0; row < length; row++) {
      row = this.#pack!(row, length, ...given);
      if (row === length) break;
      const start = bytes.readInt32LE(LIST.starts + 4 * row);
      const keyEnd = bytes.readInt32LE(LIST.keyEnds + 4 * row);
      const end = bytes.readInt32LE(LIST.ends + 4 * row);
      this.collect(buckets[row]!, bytes, start, keyEnd, bytes, keyEnd, end);
    }
    return true;
  }

  finish(): void {
    for (let bucket = 0; bucket < BUCKETS; bucket++) this.#flush(bucket);
  }

  #flush(bucket: number): void {
    const sizes = this.#sizes;
    const count = sizes[2 * bucket + 1]!;
    if (count === 0) return;
    this.#send(bucket, this.#bytes, this.#packs + bucket * this.#stride, sizes[2 * bucket]!, count);
    sizes[2 * bucket] = sizes[2 * bucket + 1] = 0;
  }

  #send(bucket: number, bytes: Buffer, start: number, length: number, count: number): void {
    const [key, head, shuffle] = [this.#key, this.#head, this.#shuffle];
    const first = start - COUNT_BYTES - head.position;
    for (let i = 0; i < head.position; i++) bytes[first + i] = head.bytes[i]!;
    bytes.writeUInt32LE(count, start - COUNT_BYTES);
    key.bytes.writeUInt16BE(bucket, key.position - 3);
    const partition = bucket % shuffle.spec.partitions;
    shuffle.collect(partition, key.bytes, 0, key.position, bytes, first, start + length);
    shuffle.countMore?.(count - 1);
  }
}

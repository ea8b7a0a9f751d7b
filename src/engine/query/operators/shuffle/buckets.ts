/**
 * A hash join shuffles column chunks in buckets. A bucket is a group of the shuffle, with the key
 * `[BUCKET][bits of a bucket's number][u24 number]`. Most values of R have the same buckets, so a
 * cached map output can be divided among other partitions without changing the order of any rows.
 */

import type { ByteWriter } from "../../../../base/bytes/bytes.ts";

/** No other key of a group begins with this byte. */
const BUCKET = 0xfd;

export const BUCKET_BITS_MIN = 6;

/** There are 64 buckets, or 16 times more until each partition has one. */
export function bucketBitsFor(partitions: number): number {
  let bits = BUCKET_BITS_MIN;
  while (2 ** bits < partitions) bits += 4;
  return bits;
}

export function writeBucket(key: ByteWriter, bits: number, bucket: number): void {
  for (const byte of [BUCKET, bits, bucket >> 16, bucket >> 8, bucket]) key.writeByte(byte);
}

/** The group of a hot key. It sorts before all buckets, and the sink chooses its partitions. */
export function writeHotGroup(key: ByteWriter, index: number): void {
  writeBucket(key, 0, index);
}

/**
 * Undefined if the key that begins here is no bucket. Throws if R calls for other buckets, and for
 * a hot key.
 */
export function partitionOfBucket(key: Buffer, at: number, partitions: number): number | undefined {
  if (key[at] !== BUCKET) return undefined;
  if (key[at + 1] !== bucketBitsFor(partitions)) throw new Error("R calls for other buckets");
  return key.readUIntBE(at + 2, 3) % partitions;
}

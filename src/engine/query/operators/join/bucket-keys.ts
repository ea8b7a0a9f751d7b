/**
 * How the keys of a shuffle join are divided among buckets.
 *
 * What always holds: integers that differ only in their lowest `BUCKET_BITS_MIN` bits never share a
 * bucket. So its table can drop these bits, and ids are as dense there as in the whole input.
 */

import { rowRange } from "../../../../api/batch.ts";
import { mixHash } from "../../../../base/bytes/hash.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { Staging } from "../../../../kernels/staging.ts";
import { BUCKET_BITS_MIN } from "../shuffle/buckets.ts";
import { INTEGER, type JoinKeys } from "./join-keys.ts";
import { hashKeys, keyHashes } from "./key-hashes.ts";

/** A hash is multiplied by it, because the tables in a bucket use its bits too. */
const MIXER = 0x7feb352d;

/** Its highest bits are the bucket. */
export function bucketHashOf(keys: JoinKeys, row: number): number {
  if (keys.forms[row] !== INTEGER) return Math.imul(keys.hashAt(row), MIXER);
  const low = keys.lows[row]!;
  return mixHash(low >> BUCKET_BITS_MIN) ^ (low << (32 - BUCKET_BITS_MIN));
}

/** Fills `buckets` with those of the first keys. */
export function findBuckets(keys: JoinKeys, bits: number, buckets: Int32Array): void {
  const { length } = buckets;
  const staging = keys.areIntegers ? Staging.begin(length, 0) : undefined;
  if (staging === undefined) {
    hashKeys(rowRange(0, length));
    for (let row = 0; row < length; row++) {
      const isInteger = keys.forms[row] === INTEGER;
      const hash = isInteger ? bucketHashOf(keys, row) : Math.imul(keyHashes[row]!, MIXER);
      buckets[row] = hash >>> (32 - bits);
    }
    return;
  }
  const at = staging.put(keys.lows.subarray(0, length));
  staging.kernel.toBuckets(at, length, bits, BUCKET_BITS_MIN);
  staging.get(at, buckets);
  noteFastPath("staged buckets", length);
}

/**
 * Replaces the bucket of each row by its index after a stable sort. `ends` has a zero for each
 * bucket and one more, and gets the index at which each bucket ends.
 */
export function toTargets(buckets: Int32Array, ends: Int32Array): void {
  const staging = Staging.begin(buckets.length, buckets.byteLength + ends.byteLength);
  if (staging === undefined) {
    for (let row = 0; row < buckets.length; row++) ends[buckets[row]! + 1]!++;
    for (let bucket = 1; bucket < ends.length; bucket++) ends[bucket]! += ends[bucket - 1]!;
    for (let row = 0; row < buckets.length; row++) buckets[row] = ends[buckets[row]!]!++;
    return;
  }
  const [bucketsAt, endsAt] = [staging.put(buckets), staging.put(ends)];
  staging.kernel.toTargets(bucketsAt, buckets.length, endsAt, ends.length);
  staging.get(bucketsAt, buckets);
  staging.get(endsAt, ends);
  noteFastPath("staged targets", buckets.length);
}

/**
 * How the keys of a shuffle join are divided among buckets.
 *
 * What always holds: integers that differ only in their lowest `BUCKET_BITS_MIN` bits never share a
 * bucket. So its table can drop these bits, and ids are as dense there as in the whole input.
 */

import { mixHash } from "../../../../base/bytes/hash.ts";
import { BUCKET_BITS_MIN } from "../shuffle/buckets.ts";
import { INTEGER, type JoinKeys } from "./join-keys.ts";
/** Its highest bits are the bucket. */
export function bucketHashOf(keys: JoinKeys, row: number): number {
  // The hash is multiplied, because the tables in a bucket use its bits too.
  if (keys.forms[row] !== INTEGER) return Math.imul(keys.hashAt(row), 0x7feb352d);
  const low = keys.lows[row]!;
  return mixHash(low >> BUCKET_BITS_MIN) ^ (low << (32 - BUCKET_BITS_MIN));
}

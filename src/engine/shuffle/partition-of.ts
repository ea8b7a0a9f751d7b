/**
 * The two built-in partitioners, on encoded keys: by hash, which is the default, and by range.
 */

import { compareBytes } from "../../base/bytes/bytes.ts";
import { hashBytes } from "../../base/bytes/hash.ts";

/** The partition of key bytes[start, end), in [0, R). */
export interface PartitionOf {
  (bytes: Buffer, start: number, end: number): number;
  /**
   * Set for the built-in partitioners, which need not be called for each record: a kernel hashes
   * keys, and sorted keys need only be cut into ranges.
   */
  readonly by?: "hash" | "range";
}

/** Partitions by hash: the hash of the encoded key, modulo R. */
export function hashPartitionOf(partitions: number): PartitionOf {
  const find = (bytes: Buffer, start: number, end: number): number =>
    (hashBytes(bytes, start, end) >>> 0) % partitions;
  return Object.assign(find, { by: "hash" } as const);
}

/**
 * Partitions by range, so that the whole output is sorted: keys below the first boundary go to
 * partition 0, and so on. There are R - 1 boundaries, which are encoded keys in increasing order. A
 * key that equals a boundary belongs to the partition above it.
 */
export function rangePartitionOf(boundaries: readonly Uint8Array[]): PartitionOf {
  const keys = boundaries.map((boundary) => Buffer.from(boundary));
  const find = (bytes: Buffer, start: number, end: number): number => {
    let low = 0;
    let high = keys.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      const key = keys[middle]!;
      if (compareBytes(bytes, start, end, key, 0, key.length) < 0) high = middle;
      else low = middle + 1;
    }
    return low;
  };
  return Object.assign(find, { by: "range" } as const);
}

/**
 * Converts a job's partitioner into a function over encoded keys. The default partitioner needs no
 * function, because the collector hashes the whole key itself.
 */

import type { KeyCodec } from "../../api/codec/codec.ts";
import type { ErasedDefinition } from "../../api/job.ts";
import { ByteReader } from "../../base/bytes/bytes.ts";
import { hashBytes } from "../../base/bytes/hash.ts";
import { SheafError } from "../../base/error.ts";
import { show } from "../../base/wording/show.ts";
import type { GroupEnd } from "../shuffle/groups/group.ts";
import { type PartitionOf, rangePartitionOf } from "../shuffle/partition-of.ts";

/**
 * Returns `undefined` for the default partitioner. `boundaries` is for a range partitioner, or for
 * a step whose one partition is divided into ranges of keys.
 */
export function partitionFunction(
  job: ErasedDefinition,
  partitions: number,
  boundaries: readonly Uint8Array[] | undefined,
): PartitionOf | undefined {
  const { partition, key: codec } = job;
  // Also with R = 1, so that a wrong result is reported while the user tries the job out.
  if (typeof partition === "function") return userPartition(partition, codec, partitions);
  if (partitions === 1) return undefined;
  const groupEnd = groupEndFunction(codec);
  if (partition.kind === "range" || boundaries !== undefined) {
    const find = rangePartitionOf(boundaries ?? []);
    if (groupEnd === undefined) return find;
    return (bytes, start, end) => find(bytes, start, groupEnd(bytes, start, end));
  }
  if (groupEnd === undefined) return undefined;
  return (bytes, start, end) => {
    return (hashBytes(bytes, start, groupEnd(bytes, start, end)) >>> 0) % partitions;
  };
}

/**
 * Makes a function that finds where the grouping prefix of an encoded key ends; `undefined` if
 * records are grouped by the whole key.
 */
export function groupEndFunction(codec: KeyCodec<unknown>): GroupEnd | undefined {
  if (codec.skipGroup === undefined) return undefined;
  const reader = new ByteReader();
  return (bytes, start, end) => {
    reader.reset(bytes, start, end);
    // Called as a method, because the codec reads its own fields.
    codec.skipGroup!(reader);
    return reader.position;
  };
}

function userPartition(
  partition: (key: unknown, partitions: number) => number,
  codec: KeyCodec<unknown>,
  partitions: number,
): PartitionOf {
  const reader = new ByteReader();
  return (bytes, start, end) => {
    reader.reset(bytes, start, end);
    const key = codec.readLast(reader);
    const index = partition(key, partitions);
    if (Number.isInteger(index) && index >= 0 && index < partitions) return index;
    throw new SheafError(
      "USER_CODE",
      `The job's partition function put the key ${show(key)} into partition ` +
        `${String(index)}; with R = ${partitions} it must return ` +
        `${partitions === 1 ? "0" : `an integer from 0 to ${partitions - 1}`}.`,
    );
  };
}

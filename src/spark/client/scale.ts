/**
 * Adapts the plan for a large input to Spark. Spark's shuffle has a block for each map task and
 * partition, and the driver keeps the size of every block. So the number of map tasks must not grow
 * with the input. The size of splits does not change the output. The number of partitions does, so
 * it stays the user's choice.
 */

import { SPLIT_BYTES_DEFAULT } from "../../base/limits.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import { sizeInWords } from "../../base/wording/size.ts";
import type { ResolvedOptions } from "../../engine/plan/options.ts";
import { defaultPartitions } from "../../engine/plan/pipeline-program.ts";

const GIB = 1024 ** 3;
/** If the default split size would give more map tasks than this, the splits get larger. */
const MAP_TASKS_MAX = 20_000;
/** A reduce task keeps its whole input on the executor's disk, and takes minutes for this much. */
const PARTITION_BYTES_MAX = 8 * GIB;
const SUGGESTED_PARTITION_BYTES = 2 * GIB;

export function optionsFor(options: ResolvedOptions, inputBytes: number, slots: number) {
  const isLarge = inputBytes > MAP_TASKS_MAX * SPLIT_BYTES_DEFAULT;
  const splitBytes = isLarge ? Math.ceil(inputBytes / MAP_TASKS_MAX) : undefined;
  return { ...options, slots, splitBytes: options.splitBytes ?? splitBytes };
}

/** Undefined if the user has chosen the number of partitions, or if the default is enough. */
export function fewPartitionsWarning(options: ResolvedOptions, inputBytes: number) {
  const partitions = defaultPartitions(inputBytes);
  const eachBytes = inputBytes / partitions;
  if (options.partitions !== undefined || eachBytes <= PARTITION_BYTES_MAX) return undefined;
  const suggested = Math.ceil(inputBytes / SUGGESTED_PARTITION_BYTES);
  return (
    `The job has ${withCommas(partitions)} reduce tasks. If map emits as much as it reads, each gets ` +
    `${sizeInWords(eachBytes)}, which must fit its executor's disk. In that case pass -R ${suggested}.`
  );
}

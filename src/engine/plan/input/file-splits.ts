/** Cuts the files of a step into splits. The cost of processing their records decides the size. */

import type { InputFile, Split } from "../../../api/input.ts";
import { MERGE_FAN_IN_MAX, SPLIT_BYTES_DEFAULT, SPLIT_BYTES_MIN } from "../../../base/limits.ts";
import { foldsNumbers } from "../../task/combine.ts";
import type { ResolvedOptions } from "../options.ts";
import type { ReadyStep } from "../ready-steps.ts";
import { splitsOfPieces } from "./job-input.ts";
import { type PlanOptions, planSplits } from "./plan-splits.ts";

/**
 * If the records stay as large as the input, a split is at most this share of a slot's memory, so
 * that its task does not spill. A spilled record is written twice, which took 0.8 s of 3.8 s of CPU
 * time when 500 MB were sorted with 64 MB per slot.
 */
const SPLIT_MEMORY_SHARE = 1 / 2;

/**
 * The split size for jobs that sort their records and do not fold them into numbers (as `sum`
 * does). Sorting is faster if the records fit the processor's caches: 500 MB of lines take 10 %
 * less CPU time in splits of 16 MB than of 64 MB. Splits are larger if there would be more of them
 * than can be merged at once. They are also larger if a pattern picks few records from much text:
 * starting a task takes a millisecond, in which 3 MB can be searched.
 */
const SORTED_SPLIT_BYTES_MIN = 16 * 1024 * 1024;

/**
 * If records are folded into numbers, the time depends on the number of splits, not on the number
 * of records. Each split has all frequent keys, and these are sorted, fetched and merged for each
 * split. Counting 500 MB of words takes 10.7 s of CPU time with 32 splits and 32 parts, and 7.5 s
 * with 8 and 8.
 */
const FOLDED_SPLITS_PER_SLOT = 1;
/**
 * For the same reason, such splits are larger on one machine: a sum by key over 500 MB of CSV takes
 * a quarter less CPU time in 2 splits than in 8. They are larger on Spark too, where each task
 * costs more. On Sheaf's cluster, more work would be lost with a worker, and a slow one would
 * delay the job for longer.
 */
const LARGE_FOLDED_SPLIT_BYTES = 256 * 1024 * 1024;
/** Used if one split per slot would load the slots so unevenly that more splits finish sooner. */
const UNEVEN_FOLDED_SPLITS_PER_SLOT = 2;
/** More splits are used only if the busiest slot then reads less than this share of the bytes. */
const BYTES_SHARE_MAX = 0.9;
/** If each slot gets more splits than this, no slot is idle for long. */
const WAVES_MAX = 4;

/** What decides the size of a step's splits. */
export interface RecordCost {
  /** Whether the records are folded into few, as by `sum`. */
  readonly isFolded: boolean;
  /** Whether the map waits for several records at a time, or for one. */
  readonly hasCalls?: boolean;
  readonly isAsync?: boolean;
}

/** The splits of the files that a job reads, in input order. */
export function splitsOfFiles(
  { step, format }: ReadyStep,
  files: readonly InputFile[],
  options: ResolvedOptions,
): Split[] {
  if (format.pieces !== undefined) return splitsOfPieces(files);
  const { definition } = step.job;
  const waits = { hasCalls: definition.calls !== undefined, isAsync: isAsync(definition.map) };
  // The results of a built-in fold do not depend on the splits, as those of `aggregate()` may.
  const isFolded = foldsNumbers(definition) || definition.fold !== undefined;
  return splitsByCost(format, files, { isFolded, ...waits }, options);
}

/** Cuts files into splits that suit the slots and their memory. */
export function splitsByCost(
  { splittable, picks = false }: ReadyStep["format"],
  files: readonly InputFile[],
  cost: RecordCost,
  { splitBytes, mapTasks = 1, slots, memoryBytes, allowsLargeSplits = false }: ResolvedOptions,
): Split[] {
  const { isFolded, hasCalls = false } = cost;
  const usualBytes =
    hasCalls || picks || isFolded ? SPLIT_BYTES_DEFAULT : sortedSplitBytes(files, memoryBytes);
  const waits = hasCalls || cost.isAsync === true;
  const usesCutPoints = splitBytes === undefined && !waits;
  const plan: PlanOptions = {
    usesCutPoints,
    splittable,
    splitBytes,
    usualBytes,
    slots,
    ...leastSplitBytes(cost),
  };
  let splits = isFolded ? planFolded(files, plan) : planSplits(files, plan);
  if (isFolded && allowsLargeSplits && !waits && splits.length > slots) {
    const larger = planFolded(files, { ...plan, usualBytes: LARGE_FOLDED_SPLIT_BYTES });
    if (!finishesSooner(splits, larger, slots)) splits = larger;
  }
  if (splits.length >= mapTasks) return splits;
  const inputBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const evenBytes = Math.max(1, Math.ceil(inputBytes / mapTasks));
  return planSplits(files, { ...plan, splitBytes: evenBytes, usesCutPoints: false });
}

/**
 * An async map may wait for a server, so one kilobyte of input can mean hours of work. If it is
 * called for several records at a time, few tasks are enough. The job's `concurrency` applies to
 * each task separately, so more tasks would multiply it.
 */
function leastSplitBytes(cost: RecordCost): Pick<PlanOptions, "leastBytes"> {
  if (cost.hasCalls) return { leastBytes: SPLIT_BYTES_DEFAULT };
  return cost.isAsync ? { leastBytes: SPLIT_BYTES_MIN } : {};
}

function isAsync(map: unknown): boolean {
  return Object.prototype.toString.call(map) === "[object AsyncFunction]";
}

function sortedSplitBytes(files: readonly InputFile[], memoryBytes: number): number {
  const inputBytes = files.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const mergedAtOnce = Math.ceil(inputBytes / MERGE_FAN_IN_MAX);
  const sortedBytes = Math.min(SPLIT_BYTES_DEFAULT, Math.max(SORTED_SPLIT_BYTES_MIN, mergedAtOnce));
  return Math.min(sortedBytes, Math.floor(memoryBytes * SPLIT_MEMORY_SHARE));
}

function planFolded(files: readonly InputFile[], plan: PlanOptions): Split[] {
  const few = planSplits(files, { ...plan, splitsPerSlot: FOLDED_SPLITS_PER_SLOT });
  if (plan.splitBytes !== undefined || few.length > WAVES_MAX * plan.slots) return few;
  const more = planSplits(files, { ...plan, splitsPerSlot: UNEVEN_FOLDED_SPLITS_PER_SLOT });
  return finishesSooner(more, few, plan.slots) ? more : few;
}

/** Whether `more` balances the slots so much better than `few` that its extra splits pay off. */
function finishesSooner(more: readonly Split[], few: readonly Split[], slots: number): boolean {
  return busiestSlotBytes(more, slots) < busiestSlotBytes(few, slots) * BYTES_SHARE_MAX;
}

/** The bytes that the busiest slot reads if each split goes to the first free slot. */
function busiestSlotBytes(splits: readonly Split[], slots: number): number {
  const read = new Array<number>(Math.min(slots, splits.length)).fill(0);
  for (const { sizeBytes } of splits) {
    let free = 0;
    for (let slot = 1; slot < read.length; slot++) if (read[slot]! < read[free]!) free = slot;
    read[free] = read[free]! + sizeBytes;
  }
  return Math.max(0, ...read);
}

/**
 * Divides a step of a graph into tasks.
 *
 * What always holds: where the borders between tasks show in a result, they follow from the size of
 * the data, `-R` and `--map-tasks` alone. They show in the parts and runs that tasks write, and in
 * the batches of `mapBatches`, and in the partitions of a hot key. Other map tasks that only feed a
 * shuffle are cut to suit the slots.
 */

import { type InputFile, type Segment, type Split, sizeOf } from "../../../api/input.ts";
import type { StepLabel } from "../../../api/results/report.ts";
import { GROUP_TOP_RECORDS_MAX, KIB, MIB, SPLIT_BYTES_DEFAULT } from "../../../base/limits.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { AGGREGATES } from "../../query/aggregates/registry.ts";
import { BUCKETS, HASHED_CHANNELS_MAX } from "../../query/operators/hash-shuffle/packs.ts";
import type { StoredSize } from "../../query/physical/join-choice.ts";
import type { GraphStep } from "../../query/physical/next-steps.ts";
import { isRangeSort, type Operator } from "../../query/physical/operators.ts";
import type { SampleWindow } from "../../task/task-spec.ts";
import { splitsByCost } from "../input/file-splits.ts";
import { planSplits } from "../input/plan-splits.ts";
import { balancedSplits } from "../input/skipped-ranges.ts";
import { firstAdder } from "../input/step-input.ts";
import type { ResolvedOptions } from "../options.ts";
import type { GraphInput } from "./graph-inputs.ts";
import { feedsJoin, joinWindows, sortWindows } from "./step-sample.ts";

/** The records of an operator that a step has stored. */
export interface Stored extends StoredSize {
  readonly label: StepLabel;
  /** In the order of the records. None is empty. */
  readonly runs: readonly RunRegion[];
  /** Set if each run becomes a part, as it would if its task had written it. */
  readonly keepsBorders?: boolean;
}

export interface StepTasks {
  readonly splits: readonly Split[];
  readonly windows: readonly SampleWindow[];
  readonly partitions: number;
  readonly mayDivide: boolean;
}

/** Up to this many tasks are made to keep slots busy. More are made only for more data. */
const BUSY_TASKS = 16;
const TASKS_MAX = 1024;
/** The least input of such a task: less is not worth its start, unless a model gets the records. */
const TASK_BYTES_MIN = 2 * MIB;
const BATCHES_TASK_BYTES_MIN = 32 * KIB;
/** The same without opaque functions. More tasks cost joins of TPC-H a tenth of their time. */
const CHEAP_TASK_BYTES = 16 * MIB;
const CHEAP_TASK_RECORDS = 200_000;
/**
 * A sort gets a split for each partition, so that it can divide hot keys, if each has this much.
 */
const SORT_SPLIT_BYTES_MIN = 64 * KIB;

/** How many tasks run these operators on this much data. */
export function taskCountOf(bytes: number, operators: readonly Operator[] = []): number {
  const calls = operators.filter((operator) => operator.kind === "calls");
  const forData = Math.min(TASKS_MAX, Math.max(1, Math.ceil(bytes / SPLIT_BYTES_DEFAULT)));
  // More tasks would multiply the `concurrency` of calls to a server.
  if (
    calls.some(
      (each) => each.batchRecords === undefined || Number.isFinite(each.settings.perSecond),
    )
  )
    return forData;
  const leastBytes = calls.length > 0 ? BATCHES_TASK_BYTES_MIN : TASK_BYTES_MIN;
  return Math.max(forData, Math.min(BUSY_TASKS, Math.ceil(bytes / leastBytes)));
}

/**
 * Fewer tasks than `usual`, for so many units of cheap work. Powers of two divide evenly among
 * slots. The floor bounds the harm of a wrong estimate.
 */
function fewerTasks(usual: number, units: number, bytes: number): number {
  const wanted = Math.max(1, units, bytes / SPLIT_BYTES_DEFAULT / 2);
  return Math.min(usual, 2 ** Math.ceil(Math.log2(wanted)));
}

/**
 * `roots` has what each input of the step reads. `guess` is set if the run has estimates, and no
 * opaque function that could make a few records take long.
 */
export function tasksOf(
  step: GraphStep,
  roots: readonly (GraphInput | Stored)[],
  options: ResolvedOptions,
  guess?: (operator: Operator) => StoredSize,
): StepTasks {
  const { shuffles, outputs } = step;
  const weights = roots.map((root) => ("files" in root ? root.weightBytes : root.bytes));
  const allBytes = weights.reduce((sum, each) => sum + each, 0);
  const partitions = partitionsOf(step, allBytes, options, guess);
  const isSort = shuffles.some(isRangeSort);
  const sampled = step.inputs.map((feed) => partitions > 1 && (isSort || feedsJoin(feed, step)));
  const hasSample = sampled.includes(true);
  const mapped = step.inputs.map(({ root, links }) => [root, ...links.map(({ to }) => to)]);
  const showsBorders = (operator: Operator): boolean =>
    operator.kind === "calls" ||
    operator.kind === "limit" ||
    operator.kind === "draw" ||
    (outputs.includes(operator) && !shuffles.includes(operator));
  const mayDivide = !mapped.flat().some(showsBorders);
  // One slot gains nothing from more tasks, and a program that reads the records sees no parts.
  const needsOneTask =
    options.asRecords === true &&
    options.slots === 1 &&
    !hasSample &&
    mapped.flat().every((it) => it.kind === "write" || !showsBorders(it));
  const splits: Split[] = [];
  for (const [input, root] of roots.entries()) {
    const operators = mapped[input]!;
    const writesParts = operators.some(({ kind }) => kind === "write");
    // Each record that the program lists may stand for much work, as a path or an address does.
    const bytes =
      "files" in root && root.records !== undefined && !needsOneTask
        ? Math.min(root.records, BUSY_TASKS) * TASK_BYTES_MIN
        : 0;
    let usual = taskCountOf(Math.max(bytes, weights[input]!), operators);
    if (guess && !writesParts) {
      const made = Math.max(...operators.map((it) => (it.kind === "join" ? guess(it).records : 0)));
      const weight = weights[input]!;
      const units = Math.max(
        weight / CHEAP_TASK_BYTES,
        made / CHEAP_TASK_RECORDS,
        weight > 2 * TASK_BYTES_MIN ? 2 : 1,
      );
      usual = fewerTasks(usual, units, 0);
    }
    if (isSort)
      usual = Math.max(usual, Math.min(partitions, Math.floor(allBytes / SORT_SPLIT_BYTES_MIN)));
    const count = Math.max(
      (writesParts ? options.partitions : undefined) ?? usual,
      options.mapTasks ?? 1,
    );
    const own =
      "files" in root
        ? splitsOfInput(
            root,
            {
              count,
              isGiven: count !== usual,
              hasCalls: operators.some(({ kind }) => kind === "calls"),
            },
            mayDivide && !hasSample ? { step, options } : undefined,
          )
        : splitsOfRuns(root, count);
    // An output and a measure of no records are written too.
    for (const split of own.length > 0 ? own : [{ segments: [], sizeBytes: 0 }])
      splits.push({ ...split, index: splits.length, input });
  }
  const windows = roots.flatMap((root, input) => {
    const own = splits.filter((split) => split.input === input);
    const files = "files" in root ? root : undefined;
    if (!sampled[input]) return [];
    return isSort ? sortWindows(files, own, partitions) : joinWindows(files, own);
  });
  return { splits, windows, partitions, mayDivide };
}

/** R for a step that reads so many bytes. */
function partitionsOf(
  { shuffles, reduced }: GraphStep,
  bytes: number,
  options: ResolvedOptions,
  guess: ((operator: Operator) => StoredSize) | undefined,
): number {
  if (shuffles.length === 0) return 0;
  let usual = taskCountOf(
    bytes,
    reduced.map(({ to }) => to),
  );
  if (guess && !reduced.some(({ to }) => to.kind === "write")) {
    // A map task sends one state for each group, unless a measure needs all values.
    const sent = shuffles.flatMap((it) => (sendsStates(it) ? it : [it, ...it.parents]));
    const records = Math.max(
      ...[...sent, ...reduced.map(({ to }) => to)].map((it) => guess(it).records),
    );
    usual = fewerTasks(usual, records / CHEAP_TASK_RECORDS, bytes);
  }
  return shuffles.every(isOneGroup) ? 1 : (options.partitions ?? usual);
}

/**
 * Whether a step's shuffle hashes its records. One reduce task gets few, and sorts them, so that a
 * small result is in the order of its keys.
 */
export function hashesRecords({ shuffles }: GraphStep, partitions: number): boolean {
  const needsNoOrder = (it: Operator) =>
    it.kind === "distinct" || (it.kind === "aggregate" && it.descending.length === 0);
  const fits = partitions > 1 && partitions <= BUCKETS && shuffles.length <= HASHED_CHANNELS_MAX;
  return fits && shuffles.every(needsNoOrder);
}

function sendsStates(operator: Operator): boolean {
  return (
    operator.kind === "aggregate" && operator.measures.every(({ kind }) => AGGREGATES[kind].kernel)
  );
}

function isOneGroup(operator: Operator): boolean {
  return operator.kind === "sort"
    ? operator.count !== undefined
    : "grouping" in operator && operator.grouping === undefined;
}

/** `free` is set if the splits may suit the slots. Otherwise there are about `count`. */
function splitsOfInput(
  { format, files, records, skipped }: GraphInput,
  { count, isGiven, hasCalls }: Readonly<{ count: number; isGiven: boolean; hasCalls: boolean }>,
  free: { readonly step: GraphStep; readonly options: ResolvedOptions } | undefined,
): Split[] {
  const { splittable, pieces } = format;
  if (pieces !== undefined) {
    const segments = files.map((file) => ({ file, start: 0, end: 0 }));
    return packed(segments, records === undefined ? files.length : count, () => 1);
  }
  const evenBytes = Math.max(1, Math.ceil(sizeOf(files) / count));
  // With few sizes, the splits of the other files mostly stay when one is added, as a cache needs.
  const splitBytes = isGiven
    ? evenBytes
    : Math.ceil(2 ** (Math.ceil(2 * Math.log2(evenBytes)) / 2));
  const splits = free
    ? freeSplits({ format, files, skipped }, free.step, free.options)
    : planSplits(files, { splittable, slots: 1, splitBytes, usesCutPoints: !isGiven && !hasCalls });
  return splits.map(firstAdder(format, files));
}

function freeSplits(
  { format, files, skipped }: Pick<GraphInput, "format" | "files" | "skipped">,
  { shuffles }: GraphStep,
  options: ResolvedOptions,
): Split[] {
  const cost = { isFolded: shuffles.every(folds) };
  const cut = (all: readonly InputFile[]) => splitsByCost(format, all, cost, options);
  // A cache needs borders that stay when a file is added or the filter changes.
  const mayMove = options.cache === undefined && options.splitBytes === undefined;
  return mayMove && skipped.size > 0 ? balancedSplits(files, skipped, cut) : cut(files);
}

/** Whether a map task sends little for each group, so that few large tasks are best. */
function folds(operator: Operator): boolean {
  if (operator.kind === "groups")
    return typeof operator.each === "number" && operator.each <= GROUP_TOP_RECORDS_MAX;
  if (operator.kind === "window")
    return operator.limit !== undefined && operator.limit <= GROUP_TOP_RECORDS_MAX;
  const [parent] = operator.parents;
  // The values of a few selected columns mostly repeat, whereas whole records mostly do not.
  if (operator.kind === "distinct")
    return parent?.kind === "map" && parent.selects !== undefined && parent.selects.length <= 4;
  if (operator.kind !== "aggregate") return operator.kind === "sort" && isOneGroup(operator);
  return operator.descending.length === 0 && operator.measures.every(({ kind }) => kind !== "list");
}

function splitsOfRuns({ label, runs, keepsBorders }: Stored, count: number): Split[] {
  const round = label.iteration > 1 ? `, round ${label.iteration}` : "";
  const segments = runs.map(({ path, lengthBytes: sizeBytes, records, blockBytesMax }, index) => {
    const name = `part ${index} of the result of step ${label.step + 1}${round}`;
    const file: InputFile = { path, name, index, sizeBytes, modifiedMs: 0, compression: "none" };
    return { file, start: 0, end: sizeBytes, run: { records, blockBytesMax } };
  });
  return keepsBorders
    ? packed(segments, segments.length, () => 1)
    : packed(segments, count, ({ end }) => end);
}

/** Puts neighbours together, into at most `count` splits of about the same weight. */
function packed(
  segments: readonly Segment[],
  count: number,
  weightOf: (segment: Segment) => number,
): Split[] {
  const total = segments.reduce((sum, segment) => sum + weightOf(segment), 0);
  const groups = new Map<number, Segment[]>();
  let before = 0;
  for (const segment of segments) {
    const place = Math.floor(((before + weightOf(segment) / 2) * count) / total);
    if (!groups.has(place)) groups.set(place, []);
    groups.get(place)!.push(segment);
    before += weightOf(segment);
  }
  return [...groups.values()].map((own, index) => {
    return { index, segments: own, sizeBytes: own.reduce((sum, { end }) => sum + end, 0) };
  });
}

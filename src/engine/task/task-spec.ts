/**
 * The request and the result of an attempt. Both are plain data, so that a slot can be a thread of
 * this process or a process on another machine. `taskSpec` builds every request.
 */

import type { Split } from "../../api/input.ts";
import type { Counters } from "../../api/results/counters.ts";
import type { BadRecord, Failure, SkippedRecord } from "../../api/results/failure.ts";
import { type Settings, settingOf } from "../../base/settings.ts";
import type { TaskFile, Written } from "../../files/commit/part/written.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import type { UploadTarget } from "../../files/stores/remote-stores.ts";
import type { MapOutput } from "../shuffle/map-output.ts";
import type { RecordFailure } from "./record-failure.ts";

/** The fields that the requests of all attempts have. */
export interface TaskSpec {
  /** Index of the step in its pipeline. */
  readonly step: number;
  /** See `StepPlan.work`. */
  readonly work?: string | undefined;
  /** See `StepPlan.cache`. */
  readonly cache?: string | undefined;
  /** Identifies the run of the job. It is the same for all attempts. */
  readonly run: string;
  readonly task: number;
  readonly attempt: number;
  /** Replaces `attempt` in the names of shared files, if two attempts may have the same number. */
  readonly fileNumber?: number;
  /** Read them with `settingOf`, because a replay of an earlier version has none. */
  readonly settings?: Settings;
  /** The budget of the slot for buffers, in bytes. */
  readonly memoryBytes: number;
  /** The folder for the attempt's files, whose names begin with `fileName`. */
  readonly directory: string;
  readonly fileName: string;
  /** The user counters of the previous step. */
  readonly previous: Readonly<Record<string, number>>;
  /** Records (or groups) to skip, because they crashed the threads of earlier attempts. */
  readonly skip: readonly SkippedRecord[];
  /**
   * How many bad records the attempt may skip itself. With 0, the first bad record fails the
   * attempt.
   */
  readonly skipsLeft: number;
  /** How many processes may run tasks of this phase at once, and so share a rate limit. */
  readonly processes?: number | undefined;
  /**
   * Set when an audit repeats a task to check that it is deterministic: the slot reports the job's
   * calls of `Math.random()`, `Date.now()` and similar functions.
   */
  readonly reportsNondeterminism?: boolean;
}

/** A range of a split's records, by their ordinals (indexes in the split): [start, end). */
export interface RecordShare {
  readonly start: number;
  /** Infinite if all records from `start` on belong to the share. */
  readonly end: number;
}

/** One map attempt: a split in, R sorted regions out. Without reduce tasks, R is 0. */
export interface MapTaskSpec extends TaskSpec {
  readonly kind: "map";
  readonly split: Split;
  /** The records of the split that this attempt maps; by default all. */
  readonly share?: RecordShare | undefined;
  readonly partitions: number;
  /** Boundaries between partitions as encoded keys, for `range()`. */
  readonly boundaries: readonly Uint8Array[] | undefined;
}

/** One reduce attempt: a partition's regions in the order of their map tasks, one part out. */
export interface ReduceTaskSpec extends TaskSpec {
  readonly kind: "reduce";
  readonly regions: readonly RunRegion[];
  /**
   * Whether the regions already hold results, which only have to be written in the output's format.
   */
  readonly passThrough: boolean;
  /**
   * A part of the job's output, or a run that the next step reads. With "files", `work` says what
   * the attempt writes, and `outputPath` is not used.
   */
  readonly output: "part" | "step" | "files";
  /** Whether the part is written as encoded records instead of in the job's output format. */
  readonly asRecords?: boolean;
  readonly outputPath: string;
  /** Where the finished file is uploaded; undefined if the file itself is committed. */
  readonly upload: UploadTarget | undefined;
}

/** The output of a reduce attempt whose `work` says what it writes. */
export const WRITES_FILES = { output: "files", outputPath: "", upload: undefined } as const;

/** A piece of the input that a sample reads. */
export interface SampleWindow {
  readonly split: Split;
  /** The sample takes every n-th record; 1 for all. */
  readonly stride: number;
}

/** Reads a sample of the input through `map`, to find the boundaries of `range()`. */
export interface SampleTaskSpec extends TaskSpec {
  readonly kind: "sample";
  /** Without any, the attempt only builds the tables of a dataset's joins, for later tasks. */
  readonly windows: readonly SampleWindow[];
  readonly partitions: number;
}

export type AnyTaskSpec = MapTaskSpec | ReduceTaskSpec | SampleTaskSpec;

/** What all attempts of a step have in common. */
export type StepFacts = Pick<
  MapTaskSpec,
  "step" | "work" | "cache" | "previous" | "partitions" | "boundaries"
> & { readonly run: string; readonly settings: Settings };

/** What differs between the attempts of a task. */
export type AttemptFacts = Pick<
  TaskSpec,
  "task" | "attempt" | "fileNumber" | "directory" | "fileName" | "skip" | "skipsLeft" | "processes"
>;

type WorkOf<Spec> = Spec extends TaskSpec ? Omit<Spec, keyof TaskSpec | keyof StepFacts> : never;

/** The kind of a task, with what it reads and writes. */
export type TaskWork = WorkOf<AnyTaskSpec>;

/** The spec of an attempt: for a slot of this machine, of a worker or of Spark, or for a replay. */
export function taskSpec<Work extends TaskWork>(
  facts: StepFacts,
  attempt: AttemptFacts,
  work: Work,
): Extract<AnyTaskSpec, Pick<Work, "kind">> {
  const { step, cache, settings, previous, partitions, boundaries, run } = facts;
  const memoryBytes = settingOf(settings, "memoryBytes");
  const common = { step, work: facts.work, cache, run, settings, memoryBytes, previous };
  const ofKind = { map: { partitions, boundaries }, sample: { partitions }, reduce: {} };
  const spec: TaskSpec = { ...common, ...attempt, ...(work as TaskWork), ...ofKind[work.kind] };
  return spec as Extract<AnyTaskSpec, Pick<Work, "kind">>;
}

/** The fields that the results of map and reduce attempts have. */
interface TaskResult {
  readonly counters: Counters;
  readonly spills: number;
  readonly bad: readonly BadRecord[];
  /** How many records the attempt skipped after they had failed in it. */
  readonly skipped: number;
  /** The error of the last skipped record. It is shown if the job has skipped too many. */
  readonly lastSkipped: Failure | undefined;
  /** What the attempt wrote to the console; usually empty. */
  readonly log: string;
  /** What it has written for a step whose output is "files". */
  readonly files?: readonly TaskFile[] | undefined;
  /** A few sentences for the run to show, such as those of `RecordReader.warnings`. */
  readonly warnings?: readonly string[] | undefined;
}

export interface MapResult extends TaskResult {
  readonly kind: "map";
  readonly output: MapOutput;
  /**
   * The ordinal of the first record that the attempt has not mapped: the number of records read, or
   * the end of its share.
   */
  readonly end: number;
}

export interface ReduceResult extends TaskResult {
  readonly kind: "reduce";
  /** Undefined if the step's output is "files". */
  readonly written: Written | undefined;
  /**
   * The keys with the most records, the largest first; up to ten. Empty if the attempt has not seen
   * each key, because WebAssembly kernels reduced whole batches.
   */
  readonly keys: readonly KeyCount[];
}

/** A key, and how many records a reduce task has received for it. */
export interface KeyCount {
  /** The key as text, cut to 200 characters; undefined if the key was too long to store. */
  readonly key: string | undefined;
  readonly records: number;
}

export interface SampleResult {
  readonly kind: "sample";
  readonly boundaries: readonly Uint8Array[];
}

/**
 * A result to which the slot has not yet added the log and the description of the last failure.
 */
export type Attempted<R extends TaskResult> = Omit<R, "log" | "lastSkipped"> & {
  readonly lastFailure: RecordFailure | undefined;
};

export type AnyTaskResult = MapResult | ReduceResult | SampleResult;

/**
 * The events that a run reports, and the result of `run()`. All displays, `--json` included, are
 * made from these events.
 */

import type { Counters } from "./counters.ts";
import type { Failure, RecordOrigin } from "./failure.ts";

/**
 * An event of a run. Events are plain data, and `--json` prints each as one line. The first is
 * `job-started`, unless the run fails before that; the last is `job-ended`.
 *
 * @example
 * ```ts
 * import { type JobEvent, run } from "sheaf";
 *
 * function onEvent(event: JobEvent): void {
 *   if (event.type === "attempt-failed") console.error(event.failure.message);
 * }
 *
 * await run("./word-count.ts", { inputs: ["logs/"], output: "out", onEvent });
 * ```
 */
export type JobEvent =
  Warning | JobStarted | StepStarted | Progress | AttemptEnded | StepEnded | JobEnded;

/** A warning that something may not work as the job's author expects. The run continues. */
export interface Warning {
  readonly type: "warning";
  readonly message: string;
}

/** The job is planned; its first task starts next. */
export interface JobStarted {
  readonly type: "job-started";
  /** The name of the job's file, as messages show it. */
  readonly job: string;
  /** How many files the input has; 0 for a `source()`. */
  readonly files: number;
  /** How many pieces the input has, if it is a `source()`. */
  readonly pieces?: number;
  readonly inputBytes: number;
  /** R: the number of reduce tasks, and of parts. 0 if each step of a dataset chooses its own. */
  readonly partitions: number;
  readonly slots: number;
  /** How many steps the pipeline has; 1 for a job. For a dataset, how many are expected. */
  readonly steps: number;
  /** Files among the input that are not read; absent if all are read. */
  readonly leftOut?: LeftOut;
  /**
   * The input format's description of the first file, for people: `sales.csv: ";" between fields,
   * header in line 3`. Absent if the format has nothing to report.
   */
  readonly input?: string;
  /** The unit of the offsets of input records; absent for bytes. */
  readonly offsetUnit?: "row" | "record";
}

/**
 * Files and folders that a run does not read as input. A folder counts as one, regardless of its
 * contents.
 */
export interface LeftOut {
  /** How many have names that are never input, such as `.git` and `_SUCCESS`. */
  readonly hidden: number;
  /** How many are links to files and folders that are read anyway. */
  readonly links: number;
  /** Up to three example paths, relative to the input that was named. */
  readonly examples: readonly string[];
}

/**
 * A step started. A step that repeats starts once per iteration. If the last step of a pipeline
 * stops repeating early, one more step starts, without map tasks, which writes the records of the
 * last iteration as parts.
 */
export interface StepStarted extends StepLabel {
  readonly type: "step-started";
  readonly mapTasks: number;
  /** 0 if the step has no shuffle. */
  readonly reduceTasks: number;
  readonly inputBytes: number;
  /** Present if the step is one of a dataset. Several such steps may run at the same time. */
  readonly description?: StepDescription;
  /**
   * Present in a run with a cache: why the tasks run that the cache does not have, such as
   * `line 14 of job.ts changed`. The counters of the step say how many it has.
   */
  readonly cacheReason?: string;
}

/** A step of a dataset, for people: what it reads, which lines it runs, and what it writes. */
export interface StepDescription {
  /** The line that stands for the step: that of its shuffle, or else that of its last call. */
  readonly name: StepCall;
  /** The calls that it runs, each after those that it reads; at most 100. */
  readonly calls: readonly StepCall[];
  /** Its operators after optimization, in the same order; at most 100. */
  readonly operators?: readonly StepOperator[];
  readonly inputs: readonly StepInput[];
  /** The outputs of the run that it writes, by name; an only output has the empty name. */
  readonly outputs: readonly string[];
  /** In a `repeat`: the round, from 1, and how many there are at most. */
  readonly round?: { readonly number: number; readonly times: number };
  /** How many steps the run is now expected to have. The steps of a round count once. */
  readonly steps: number;
}

/** An operator of a dataset's step. */
export interface StepOperator {
  /** It is the same in all steps of a run. */
  readonly id: number;
  /** `scan sales.csv`, `filter`, `broadcast join`. */
  readonly name: string;
  /** `revenue.ts:14`; empty if it has no line. */
  readonly place: string;
  /** Why the optimizer cannot analyze its function; absent if it can. */
  readonly opaque?: string;
}

/** A call of a dataset's method. */
export interface StepCall {
  /** `join`, `groupBy`. */
  readonly method: string;
  /** `revenue.ts:14`; empty if it is not known. */
  readonly place: string;
  /** The text of that line, cut to 200 characters. */
  readonly code: string;
  /** For a join, its kind: whether one side is sent to every slot, or both are shuffled. */
  readonly join?: "broadcast" | "shuffle";
}

/** What a step of a dataset reads. */
export type StepInput =
  | {
      readonly kind: "files";
      /** The name of the input; without one, its first path. */
      readonly name: string;
      /** `csv()`. */
      readonly format: string;
      readonly files: number;
      readonly bytes: number;
      /** The columns that are read; absent for all. */
      readonly columns?: readonly string[];
      /** What `RecordOrigin.offset` counts, if not bytes. */
      readonly offsetUnit?: "row" | "record";
    }
  /** The output of an earlier step. Each slot has a `side` whole. */
  | (StepLabel & {
      readonly kind: "step" | "side";
      readonly records: number;
      readonly bytes: number;
    });

/** Identifies a run of a step. */
export interface StepLabel {
  /** The step's index in its pipeline, from 0. */
  readonly step: number;
  /** The number of the run of this step, from 1. */
  readonly iteration: number;
}

/** The progress of a step; sent several times a second while tasks run. */
export interface Progress extends StepLabel {
  readonly type: "progress";
  readonly elapsedMs: number;
  readonly map: PhaseProgress;
  readonly reduce: PhaseProgress;
  /**
   * The record that has been in progress the longest. Absent unless it has taken at least ten
   * seconds.
   */
  readonly slowRecord?: SlowRecord;
}

/** A record, or a group of a reduce task, that takes long to process. */
export interface SlowRecord {
  readonly phase: "map" | "reduce";
  /** The task's index in its phase, from 0. */
  readonly task: number;
  readonly elapsedMs: number;
  /** The record. `undefined` at first, because Sheaf has to read the input again to find it. */
  readonly record: RecordOrigin | undefined;
}

/**
 * The progress of a phase: tasks by state, how much input was read, and spills, retries and skips.
 */
export interface PhaseProgress {
  readonly tasks: number;
  readonly running: number;
  readonly completed: number;
  /** Records read so far. */
  readonly records: number;
  /** Bytes read so far; of a compressed file, the compressed bytes. */
  readonly bytes: number;
  /** All bytes that the phase will read; 0 if unknown. */
  readonly bytesTotal: number;
  /**
   * Runs (sorted files of records) written because memory was full; in the reduce phase, runs
   * written by merges that need several passes.
   */
  readonly spills: number;
  /** Attempts after the first one of a task. */
  readonly retries: number;
  /**
   * How many of the retries were backups, on a cluster: a backup starts while a slow attempt is
   * still running, not because one failed. Absent if there were none.
   */
  readonly backups?: number;
  /** Bad records skipped; in the reduce phase, bad groups. */
  readonly skippedRecords: number;
}

/** An attempt ended without a result. */
export interface AttemptEnded extends StepLabel {
  readonly type: "attempt-failed";
  readonly phase: "map" | "reduce";
  /** The task's index in its phase, from 0. */
  readonly task: number;
  /** The number of the attempt among those of its task, from 0. */
  readonly attempt: number;
  readonly failure: Failure;
  /** Whether the task will run again. */
  readonly retry: boolean;
  /** On a cluster, the worker that ran the attempt, if one did. */
  readonly worker?: string | undefined;
  /** True for a backup; absent otherwise. */
  readonly backup?: true;
}

/** A step ended; its counters are final. */
export interface StepEnded extends StepLabel {
  readonly type: "step-ended";
  readonly counters: Counters;
  readonly elapsedMs: number;
}

/** The run ended. */
export interface JobEnded {
  readonly type: "job-ended";
  readonly ok: boolean;
  /** If the run succeeded: the result of `run()`. */
  readonly result?: JobResult;
  /** If the run failed: an `ErrorCode`, or `BUG` for an error in Sheaf itself. */
  readonly error?: { readonly code: string; readonly message: string };
}

/** A part of the output. */
export interface Part {
  /**
   * The name of the file in the output folder: `part-00000`, or `part-00000.gz`. On S3 the id of
   * the run follows the number: `part-00000-0123456789abcdef.gz`. The part of a dataset has an
   * ending, and may be in folders: `hits/day=2026-01-31/part-00000.parquet`.
   */
  readonly name: string;
  readonly records: number;
  /** The size of the file. */
  readonly bytes: number;
  /** The CRC-32 of the file, as eight hexadecimal digits. */
  readonly crc32: string;
}

/** The result of `run()`. The output's `_SUCCESS` manifest holds the same facts. */
export interface JobResult {
  /**
   * The absolute path of the output folder or file, or its URL on S3 or HDFS; `-` for standard
   * output.
   */
  readonly output: string;
  /**
   * If the output is one file, or a folder that other tools open by its path, the folder beside it
   * with the manifest, `_bad/` and `_logs/`. Absent otherwise: then all of them are in `output`.
   */
  readonly folder?: string;
  /** In the order of their partitions. One file holds them all, one after the other. */
  readonly parts: readonly Part[];
  /**
   * The counters of the job. The engine's counters are summed over all runs of all steps. The user
   * counters are summed over the last run of each step; earlier iterations of a step that repeats
   * are not included. If steps use one name for different things, read `steps` instead.
   */
  readonly counters: Counters;
  /** The counters of each run of each step, in the order in which they ran. */
  readonly steps: readonly (StepLabel & { readonly counters: Counters })[];
  /** How many bad records were skipped. They are listed in `_bad/` in the output. */
  readonly skippedRecords: number;
  /** The time from the call of `run()` to the commit of the output. */
  readonly elapsedMs: number;
}

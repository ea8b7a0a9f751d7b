/**
 * The data that `sheaf replay` needs to run the failed tasks of a run again on this machine: the
 * job's code and params, and the specs of these tasks. The input files are not copied: their sizes
 * and modification times show later whether they have changed. The job's environment is never kept.
 */

import type { RawParams } from "../../api/params.ts";
import type { RecordOrigin } from "../../api/results/failure.ts";
import type { StepLabel } from "../../api/results/report.ts";
import type { MapTaskSpec, ReduceTaskSpec } from "../../engine/task/task-spec.ts";

/** A run with at least one task that failed or skipped bad records. */
export interface ReplayableRun {
  /** Increase it whenever the fields change, so that an older version refuses the file. */
  readonly format: typeof REPLAY_FILE_FORMAT;
  /** `r-…`, or the id of a job on a cluster. */
  readonly id: string;
  readonly savedMs: number;
  /**
   * The run's output: an absolute path or an `s3://` URL. It is used to find the run that has
   * written a file in `_bad/`.
   */
  readonly output: string;
  /** See `packBundle`. */
  readonly bundle: Uint8Array;
  /** Which of the bundle's definitions is the job. */
  readonly definitionIndex: number | undefined;
  readonly params: RawParams;
  /** The names of the variables that `--env` had set. */
  readonly variables: readonly string[];
  /** In the order in which they failed. If the run failed, the last task caused the failure. */
  readonly tasks: readonly ReplayableTask[];
}

export const REPLAY_FILE_FORMAT = 1;

export interface ReplayableTask {
  readonly label: StepLabel;
  readonly spec: MapTaskSpec | ReduceTaskSpec;
  /** The unit of `Position.offset` in this input format; undefined for bytes. */
  readonly offsetUnit: "row" | "record" | undefined;
  /** The first line of the error; undefined if the task succeeded without its bad records. */
  readonly error: string | undefined;
  /**
   * The records or groups that failed. If the task skipped records, they are the same as in its
   * file in `_bad/`.
   */
  readonly records: readonly ReplayableRecord[];
  /**
   * The content of the intermediate regions that the task read, one after the other, because the
   * run removes its intermediate files. The regions in `spec` have offsets in this content, and no
   * path.
   */
  readonly content: Uint8Array | undefined;
  /** For a task of a dataset, the runs of the sides in `spec.work`, one after the other. */
  readonly sides?: Uint8Array;
  /** Whether `content` holds only the first of `records`, because together they were too large. */
  readonly isOneRecord: boolean;
  /** The number of values in `content`, if the group was too large to keep all of them. */
  readonly valuesKept?: number;
}

/** The position of a record. Its text is not kept. */
export interface ReplayableRecord extends Omit<RecordOrigin, "excerpt"> {
  /**
   * Set only for a job on a cluster. There the split of the task is not known, so `ordinal` has no
   * meaning. The record is found by file and offset, and this text confirms that it is the same
   * record.
   */
  readonly excerpt?: string;
}

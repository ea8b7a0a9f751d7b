/**
 * The interface of everything that can run a step: the threads of this machine, this thread alone,
 * or a cluster. Given the same plan, all of them must write the same bytes.
 */

import type { Split } from "../../api/input.ts";
import type { Counters } from "../../api/results/counters.ts";
import type { StepDescription, StepLabel } from "../../api/results/report.ts";
import type { OutputCommitter } from "../../files/commit/output-committer.ts";
import type { TaskFile } from "../../files/commit/part/written.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import type { WholeGraph } from "../query/physical/add-writers.ts";
import type { StepCode } from "../task/step-code.ts";
import type { SampleWindow } from "../task/task-spec.ts";
import type { AttemptFiles } from "./attempt-files.ts";
import type { InputPlaces } from "./input/input-places.ts";

/** The plan of one step, which is one MapReduce. */
export interface StepPlan {
  readonly label: StepLabel;
  /** For people; set for a step of a dataset. */
  readonly description?: StepDescription | undefined;
  /** What the tasks run, as this thread has loaded it. */
  readonly code: StepCode;
  /**
   * What a slot must know to run the step, if its index is not enough: what it computes, its sides,
   * and where it writes. Executors hand this text to every attempt, and do not read it.
   */
  readonly work?: string | undefined;
  /** The graph whose operators `work` names. */
  readonly graph?: WholeGraph | undefined;
  /** Set in a run with a cache. Executors hand this text to every attempt, as they do `work`. */
  readonly cache?: string | undefined;
  readonly splits: readonly Split[];
  /** Whether a slow map task may pass some of its records to a new task. */
  readonly mayDivide: boolean;
  /** The input pieces that are sampled for a range partitioner; empty for other partitioners. */
  readonly windows: readonly SampleWindow[];
  /** R. It is 0 for a step without reduce tasks, whose output is always "files". */
  readonly partitions: number;
  /**
   * Set if `until` has ended a repeated last step early: its results, one sorted run for each
   * partition or range of keys. They only have to be written as parts, so there are no splits,
   * and no reduce function is called.
   */
  readonly runs: readonly RunRegion[] | undefined;
  /**
   * Returns the hosts and racks near each split, from the job's `located()` or else from the HDFS
   * block locations. Only an executor with several machines should call this, because it calls the
   * job's own function.
   */
  readonly places: (splits: readonly Split[]) => InputPlaces;
  readonly inputBytes: number;
  /** The user counters of the step before. */
  readonly previous: Readonly<Record<string, number>>;
  /** How many bad records all steps together may skip. */
  readonly skippedMax: number;
  /** How many bad records earlier steps have skipped. */
  readonly skipped: number;
  readonly files: AttemptFiles;
  /** For files that are needed on this machine; removed when the run ends. */
  readonly workDirectory: string;
  /**
   * Where the results go. With "part" and "step", each reduce task writes one part of the output,
   * or one sorted run for the next step. With "files", each map or reduce task writes any number of
   * files to folders that all machines share, and lists them in its result.
   */
  readonly output:
    | {
        readonly kind: "part";
        readonly committer: OutputCommitter;
        readonly asRecords: boolean;
      }
    | { readonly kind: "step"; readonly location: string }
    | { readonly kind: "files" };
}

/** The results of a step. */
export interface StepOutcome {
  /** The step's results, one sorted run for each partition; empty for the last step. */
  readonly runs: readonly RunRegion[];
  /** For the output "files": those of one successful attempt of each task, maps first, in order. */
  readonly files?: readonly TaskFile[] | undefined;
  readonly counters: Counters;
  /** Bad records skipped so far, in earlier steps too. */
  readonly skipped: number;
}

/**
 * Runs steps. Steps whose output is "files" may be given several at once, and then share the slots.
 * If one of them fails, the others are rejected with `CANCELLED`.
 */
export interface Executor {
  /** Set if it never calls `StepPlan.places`. Then HDFS is not asked where the input is stored. */
  readonly isLocal?: true;
  /** Set if a step may have ranges of keys instead of one partition (`input/key-ranges.ts`). */
  readonly takesKeyRanges?: true;
  runStep(plan: StepPlan): Promise<StepOutcome>;
  /** Called when the last step has succeeded, before the output is published. */
  afterSteps?(): void;
}

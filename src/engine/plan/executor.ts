/**
 * The interface of everything that can run a step: the threads of this machine, this thread alone,
 * or a cluster. Given the same plan, all of them must write the same bytes.
 */

import type { Split } from "../../api/input.ts";
import type { PipelineStep } from "../../api/pipeline.ts";
import type { Counters } from "../../api/results/counters.ts";
import type { StepLabel } from "../../api/results/report.ts";
import type { OutputCommitter } from "../../files/commit/output-committer.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import type { SampleWindow } from "../task/task-spec.ts";
import type { AttemptFiles } from "./attempt-files.ts";
import type { InputPlaces } from "./input/input-places.ts";

/** The plan of one step, which is one MapReduce. */
export interface StepPlan {
  readonly label: StepLabel;
  readonly step: PipelineStep;
  readonly params: unknown;
  readonly splits: readonly Split[];
  /** The input pieces that are sampled for a range partitioner; empty for other partitioners. */
  readonly windows: readonly SampleWindow[];
  readonly partitions: number;
  /** The unit of `Position.offset` in this input format; undefined for bytes. */
  readonly offsetUnit?: "row" | "record" | undefined;
  /**
   * Set if `until` has ended a repeated last step early: its results, one sorted run for each
   * partition. They only have to be written as parts, so there are no splits, and no reduce
   * function is called.
   */
  readonly runs: readonly RunRegion[] | undefined;
  /**
   * Returns the hosts and racks near each split, from the job's `located()` or else from the HDFS
   * block locations. Only an executor with several machines should call this, because it calls the
   * job's own function.
   */
  readonly places: () => InputPlaces;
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
   * Where the results go. The last step writes parts of the output; any other step writes sorted
   * runs, which the next step reads.
   */
  readonly output:
    | {
        readonly kind: "part";
        readonly committer: OutputCommitter;
        readonly asRecords: boolean;
      }
    | { readonly kind: "step"; readonly location: string };
}

/** The results of a step. */
export interface StepOutcome {
  /** The step's results, one sorted run for each partition; empty for the last step. */
  readonly runs: readonly RunRegion[];
  readonly counters: Counters;
  /** Bad records skipped so far, in earlier steps too. */
  readonly skipped: number;
}

/** Runs steps one after the other. */
export interface Executor {
  /** Set if it never calls `StepPlan.places`. Then HDFS is not asked where the input is stored. */
  readonly isLocal?: true;
  runStep(plan: StepPlan): Promise<StepOutcome>;
}

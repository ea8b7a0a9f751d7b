/**
 * Makes the specs of a step's attempts for the slots of this machine, from the plan of the step and
 * the map outputs so far.
 */

import type { SkippedRecord } from "../api/results/failure.ts";
import { taskIndex } from "../base/ids.ts";
import type { Settings } from "../base/settings.ts";
import type { StepPlan } from "../engine/plan/executor.ts";
import type { AssignTask } from "../engine/scheduler/command.ts";
import { type JobState, phaseOf, skipListOf, skipsLeftOf } from "../engine/scheduler/state.ts";
import type { MapOutput } from "../engine/shuffle/map-output.ts";
import {
  type AnyTaskSpec,
  type TaskWork,
  taskSpec,
  WRITES_FILES,
} from "../engine/task/task-spec.ts";
import type { RunRegion } from "../files/commit/region.ts";
import { stepRunPath } from "../files/commit/step-runs.ts";
import type { MapShares } from "./map-shares.ts";

/** The data from which specs are made. */
export interface TaskSpecSources {
  readonly plan: StepPlan;
  readonly shares: MapShares;
  /** The current state of the job in the scheduler. */
  readonly job: JobState;
  readonly settings: Settings;
  /** Identifies the run, for the job's own sink. */
  readonly run: string;
  /** The folder for the files of attempts. */
  readonly directory: string;
}

type AttemptOfTask = Pick<AssignTask, "phase" | "task" | "attempt">;

export class TaskSpecs {
  readonly #sources: TaskSpecSources;
  /** The boundaries between partitions, for `range()`; known after the sample. */
  boundaries: readonly Uint8Array[] | undefined;

  constructor(sources: TaskSpecSources) {
    this.#sources = sources;
  }

  /** The spec of an attempt that the scheduler has assigned. */
  of({ phase, task, attempt }: AttemptOfTask): AnyTaskSpec {
    const skip = skipListOf(phaseOf(this.#sources.job, phase), taskIndex(task));
    const work =
      phase === "map"
        ? this.#map(task)
        : reduceWork(this.#sources.plan, task, attempt, this.regionsOf(task));
    return this.#spec(work, task, attempt, skip);
  }

  /** The spec of the attempt that samples keys for `range()`. It skips the given records. */
  sample(skip: readonly SkippedRecord[]): AnyTaskSpec {
    return this.#spec(
      { kind: "sample", windows: this.#sources.plan.windows },
      0,
      skip.length,
      skip,
    );
  }

  /** The spec of an attempt that builds the tables of joins while the sample runs. */
  besideSample(index: number): AnyTaskSpec {
    return this.#spec({ kind: "sample", windows: [] }, index + 1, 0, []);
  }

  #map(task: number): TaskWork {
    const { split, ...share } = this.#sources.shares.of(task);
    return { kind: "map", split, share };
  }

  /**
   * The input of a reduce task: its region of each map output, or its sorted runs in `plan.runs`.
   */
  regionsOf(partition: number): RunRegion[] {
    const { runs, partitions } = this.#sources.plan;
    if (runs !== undefined) return partitions === 1 ? [...runs] : [runs[partition]!];
    const { shares, job } = this.#sources;
    return shares.order.map((task) => {
      const { path, regions } = job.map.tasks[task]!.result as MapOutput;
      return { path, ...regions[partition]! };
    });
  }

  #spec(work: TaskWork, task: number, attempt: number, skip: readonly SkippedRecord[]) {
    const { plan, job, settings, run, directory } = this.#sources;
    const { label, previous, partitions } = plan;
    const { boundaries } = this;
    const fileName = `${work.kind}-${task}-${attempt}`;
    // A local run loses no map output, so no task runs again after it has succeeded.
    const skipsLeft = skipsLeftOf(job, undefined);
    return taskSpec(
      {
        step: label.step,
        work: plan.work,
        cache: plan.cache,
        settings,
        previous,
        partitions,
        boundaries,
        run,
      },
      { task, attempt, directory, fileName, skip, skipsLeft },
      work,
    );
  }
}

/** What a reduce attempt reads, and where it writes. */
export function reduceWork(
  { output, runs }: StepPlan,
  task: number,
  attempt: number,
  regions: readonly RunRegion[],
): TaskWork {
  const common = { kind: "reduce", regions, passThrough: runs !== undefined } as const;
  if (output.kind === "files") return { ...common, ...WRITES_FILES };
  const isPart = output.kind === "part";
  return {
    ...common,
    output: output.kind,
    asRecords: isPart && output.asRecords,
    outputPath: isPart
      ? output.committer.partPath(task, attempt)
      : stepRunPath(output.location, task, attempt),
    upload: isPart ? output.committer.uploadTarget(task, attempt) : undefined,
  };
}

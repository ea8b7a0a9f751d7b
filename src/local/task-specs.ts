/**
 * Makes the specs of a step's attempts for the slots of this machine, from the plan of the step and
 * the map outputs so far.
 */

import type { SkippedRecord } from "../api/results/failure.ts";
import { taskIndex } from "../base/ids.ts";
import type { StepPlan } from "../engine/plan/executor.ts";
import type { AssignTask } from "../engine/scheduler/command.ts";
import { type JobState, phaseOf, skipListOf } from "../engine/scheduler/state.ts";
import type { MapOutput } from "../engine/shuffle/map-output.ts";
import type {
  AnyTaskSpec,
  MapTaskSpec,
  ReduceTaskSpec,
  SampleTaskSpec,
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
  readonly memoryBytes: number;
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
  of(command: AttemptOfTask): AnyTaskSpec {
    return command.phase === "map" ? this.#map(command) : this.#reduce(command);
  }

  /** The spec of the attempt that samples keys for `range()`. It skips the given records. */
  sample(skip: readonly SkippedRecord[]): SampleTaskSpec {
    const { windows, partitions } = this.#sources.plan;
    return { ...this.#base("sample", 0, skip.length), kind: "sample", windows, partitions, skip };
  }

  #map({ task, attempt }: AttemptOfTask): MapTaskSpec {
    const { plan, shares } = this.#sources;
    const { partitions } = plan;
    const { boundaries } = this;
    const base = { ...this.#base("map", task, attempt), skip: this.#skip("map", task) };
    const { split, ...share } = shares.of(task);
    return { ...base, kind: "map", split, share, partitions, boundaries };
  }

  #reduce({ task, attempt }: AttemptOfTask): ReduceTaskSpec {
    const { output, runs } = this.#sources.plan;
    const isPart = output.kind === "part";
    return {
      ...this.#base("reduce", task, attempt),
      skip: this.#skip("reduce", task),
      kind: "reduce",
      run: this.#sources.run,
      regions: this.regionsOf(task),
      passThrough: runs !== undefined,
      output: output.kind,
      asRecords: isPart && output.asRecords,
      outputPath: isPart
        ? output.committer.partPath(task, attempt)
        : stepRunPath(output.location, task, attempt),
      upload: isPart ? output.committer.uploadTarget(task, attempt) : undefined,
    };
  }

  /**
   * The input of a reduce task: its region of each map output, or its sorted run in `plan.runs`.
   */
  regionsOf(partition: number): RunRegion[] {
    const run = this.#sources.plan.runs?.[partition];
    if (run !== undefined) return [run];
    const { shares, job } = this.#sources;
    return shares.order.map((task) => {
      const { path, regions } = job.map.tasks[task]!.result as MapOutput;
      return { path, ...regions[partition]! };
    });
  }

  #base(kind: AnyTaskSpec["kind"], task: number, attempt: number) {
    const { plan, job, memoryBytes, directory } = this.#sources;
    return {
      step: plan.label.step,
      task,
      attempt,
      memoryBytes,
      directory,
      fileName: `${kind}-${task}-${attempt}`,
      previous: plan.previous,
      skipsLeft: Math.max(0, job.limits.skippedMax - job.skipped),
    };
  }

  #skip(phase: "map" | "reduce", task: number): readonly SkippedRecord[] {
    return skipListOf(phaseOf(this.#sources.job, phase), taskIndex(task));
  }
}

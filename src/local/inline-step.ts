/**
 * Runs a step that has `work` in this thread, for `--inline`: one task after the other, each once.
 * Breakpoints work, and the first error ends the run.
 */

import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { type Counters, sumCounters } from "../api/results/counters.ts";
import { SheafError } from "../base/error.ts";
import { throwIfCancelled } from "../engine/plan/cancellation.ts";
import type { StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import { signalsDelivered } from "../engine/plan/interruptible.ts";
import { describeFailure, describeRecord } from "../engine/plan/report/failure-message.ts";
import { shownWarnings } from "../engine/plan/report/input-warnings.ts";
import type { MapOutput } from "../engine/shuffle/map-output.ts";
import { failureOf } from "../engine/slot/failure-of.ts";
import type { Sampler } from "../engine/slot/sampler.ts";
import type { OpenResources } from "../engine/task/open-resources.ts";
import { ProgressCells } from "../engine/task/progress.ts";
import {
  type Attempted,
  type MapResult,
  type ReduceResult,
  type StepFacts,
  type TaskWork,
  taskSpec,
  WRITES_FILES,
} from "../engine/task/task-spec.ts";
import type { TaskFile } from "../files/commit/part/written.ts";
import { withOwnMemory } from "../kernels/slot-memory.ts";
import type { StartedRun } from "./remote-engine.ts";

export type InlineRun = Pick<StartedRun, "bundle" | "run" | "warn"> & {
  readonly settings: StepFacts["settings"];
  readonly signal: AbortSignal | undefined;
  readonly resources: OpenResources;
  readonly sampler: Sampler;
  /** Called before each task. */
  readonly onTask: (phase: "map" | "reduce", task: number) => void;
};

export async function runInline(plan: StepPlan, inline: InlineRun): Promise<StepOutcome> {
  const { label, code, work, splits, windows, partitions, previous } = plan;
  const directory = join(plan.workDirectory, `step-${label.step}`);
  const counters: Counters[] = [];
  const files: TaskFile[] = [];
  const warnings = new Set<string>();
  let facts: StepFacts = {
    step: label.step,
    work,
    previous,
    partitions,
    boundaries: undefined,
    run: inline.run,
    settings: inline.settings,
  };
  const specOf = <Work extends TaskWork>(task: number, what: Work) =>
    taskSpec(
      facts,
      { task, attempt: 0, directory, fileName: `${what.kind}-${task}`, skip: [], skipsLeft: 0 },
      what,
    );
  const host = () => ({ progress: new ProgressCells(), onResource: inline.resources.add });

  async function attempt<Result extends Attempted<MapResult> | Attempted<ReduceResult>>(
    phase: "map" | "reduce",
    task: number,
    run: () => Promise<Result>,
  ): Promise<Result> {
    await signalsDelivered();
    throwIfCancelled(inline.signal);
    inline.onTask(phase, task);
    const result = await withOwnMemory(run).catch((thrown: unknown) => {
      const failure = failureOf(thrown, inline.bundle);
      const split = phase === "map" ? splits[task] : undefined;
      const unit = split && code.formatOf(split).offsetUnit;
      const where = failure.record ? `\n\n${describeRecord(failure.record, split, unit)}` : "";
      throw new SheafError(
        failure.code,
        `The job's ${phase} failed:\n\n${describeFailure(failure)}${where}`,
        { cause: thrown },
      );
    });
    counters.push(result.counters);
    for (const file of result.files ?? []) files.push(file);
    for (const warning of shownWarnings(result.warnings, warnings)) inline.warn(warning);
    return result;
  }

  mkdirSync(directory, { recursive: true });
  if (windows.length > 0)
    facts = {
      ...facts,
      boundaries: await inline.sampler.boundaries(
        code,
        specOf(0, { kind: "sample", windows }),
        host(),
      ),
    };
  const outputs: MapOutput[] = [];
  for (const [task, split] of splits.entries()) {
    outputs.push(
      (await attempt("map", task, () => code.map(specOf(task, { kind: "map", split }), host())))
        .output,
    );
  }
  for (let task = 0; task < partitions; task++) {
    const regions = outputs.map(({ path, regions: all }) => ({ path, ...all[task]! }));
    const committer = plan.output.kind === "part" ? plan.output.committer : undefined;
    const output = committer && {
      output: "part" as const,
      outputPath: committer.partPath(task, 0),
      upload: committer.uploadTarget(task, 0),
    };
    const reduce = { kind: "reduce" as const, regions, passThrough: false };
    const spec = specOf(task, { ...reduce, ...(output ?? WRITES_FILES) });
    const { written } = await attempt("reduce", task, () => code.reduce(spec, host()));
    if (written?.kind === "part") committer?.commitTask(task, 0, written.part);
  }
  rmSync(directory, { recursive: true, force: true });
  return { runs: [], files, counters: sumCounters(counters), skipped: plan.skipped };
}

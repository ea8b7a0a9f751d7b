/**
 * Runs one step (one MapReduce) on Spark. One Spark job samples the input, if the
 * step needs that, and another runs the map and reduce tasks. Each task ends with a report, which
 * is handled as soon as it arrives.
 *
 * What always holds: the first report of a task is its result. A speculative attempt, or a map task
 * that runs again after its output was lost, may report again. That changes neither the counters
 * nor the output.
 */

import type { AttemptLabel } from "../../api/context.ts";
import { type Split, withoutInode } from "../../api/input.ts";
import { type Counters, sumCounters } from "../../api/results/counters.ts";
import { assert } from "../../base/assert.ts";
import { SheafError } from "../../base/error.ts";
import { attemptNumber, taskIndex, workerName } from "../../base/ids.ts";
import { settingsIn } from "../../base/settings.ts";
import { unlessCancelled } from "../../engine/plan/cancellation.ts";
import type { StepOutcome, StepPlan } from "../../engine/plan/executor.ts";
import {
  describeJobFailure,
  leftRunningWarning,
} from "../../engine/plan/report/failure-message.ts";
import { shownWarnings } from "../../engine/plan/report/input-warnings.ts";
import { stepOutputOf } from "../../engine/plan/step-output.ts";
import type { JobFailure } from "../../engine/scheduler/state.ts";
import { type MapTaskSpec, type ReduceResult, taskSpec } from "../../engine/task/task-spec.ts";
import type { TaskFile } from "../../files/commit/part/written.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import { stepRunPath } from "../../files/commit/step-runs.ts";
import type { RemoteRun } from "../../local/remote-engine.ts";
import {
  lostReport,
  type SparkStepSetup,
  type StatusMessage,
  type Succeeded,
  type TaskReport,
} from "../messages.ts";
import { DriverError, type DriverLink, type StepRequest } from "./driver-link.ts";
import { type ExecutorSlots, executorName } from "./executor-slots.ts";
import { stepGivenUp, withSharedDiskAdvice } from "./spark-errors.ts";
import { StepAttempts } from "./step-attempts.ts";
import { SparkStepProgress } from "./step-progress.ts";

const PROGRESS_INTERVAL_MS = 100;
/** After a step with at least this much input, the driver makes Spark remove the shuffle files. */
const LARGE_STEP_BYTES = 1024 ** 3;

/** The objects that all steps of a run share. */
export interface SparkRun extends RemoteRun {
  readonly link: DriverLink;
  readonly slots: ExecutorSlots;
}

/**
 * Thrown when a task's report fails the job. Throwing cancels the Spark job at once; the error
 * message takes time to build, so it is built afterwards.
 */
class FailedTask extends Error {
  readonly jobFailure: JobFailure;
  readonly report: TaskReport;

  constructor(jobFailure: JobFailure, report: TaskReport) {
    super(jobFailure.failure.message);
    this.jobFailure = jobFailure;
    this.report = report;
  }
}

export class SparkStep {
  readonly #run: SparkRun;
  readonly #plan: StepPlan;
  readonly #attempts: StepAttempts;
  readonly #progress: SparkStepProgress;
  readonly #runs: RunRegion[] = [];
  /** The files of the first reports, by task. */
  readonly #files = { map: [] as (readonly TaskFile[])[], reduce: [] as (readonly TaskFile[])[] };
  readonly #partitions: { readonly records: number[]; readonly bytes: number[] };
  readonly #counters: Counters[] = [];
  readonly #inputWarnings = new Set<string>();
  #setup: SparkStepSetup;
  #skipped: number;

  constructor(run: SparkRun, plan: StepPlan) {
    const { label, work, cache, partitions, previous, skippedMax, skipped, runs } = plan;
    this.#run = run;
    this.#plan = plan;
    this.#attempts = new StepAttempts({ ...run, plan });
    this.#progress = new SparkStepProgress(plan, this.#attempts);
    const zeros = () => new Array<number>(partitions).fill(0);
    this.#partitions = { records: zeros(), bytes: zeros() };
    const facts = { label, work, cache, partitions, previous, skippedMax, skipped, runs };
    this.#setup = {
      ...facts,
      mapTasks: plan.splits.length,
      boundaries: undefined,
      output: stepOutputOf(plan),
    };
    this.#skipped = skipped;
  }

  received(message: StatusMessage): void {
    const { sparkId } = message.sparkTask;
    if (message.type === "note") return this.#attempts.noted(message.sparkTask, message.note);
    const attempt = this.#attempts.running.get(sparkId);
    if (attempt !== undefined) attempt.progress = message.progress;
  }

  runnerEnded(id: string): void {
    this.#attempts.runnerEnded(id);
  }

  async result(): Promise<StepOutcome> {
    const { signal, onEvent, recorder } = this.#run;
    const { splits, partitions, runs } = this.#plan;
    const reportProgress = () => {
      const hasReduced = this.#attempts.phases.reduce.completed.size > 0;
      if (hasReduced) recorder?.setTotals(this.#plan.label, { partitions: this.#partitions });
      onEvent(this.#progress.read());
    };
    const ticker = setInterval(reportProgress, PROGRESS_INTERVAL_MS);
    try {
      await unlessCancelled(this.#runTasks(), signal);
    } catch (thrown) {
      clearInterval(ticker);
      throw await this.#errorOf(thrown);
    } finally {
      clearInterval(ticker);
      reportProgress();
    }
    const { map, reduce } = this.#attempts.phases;
    const reported = map.completed.size + reduce.completed.size;
    assert(reported === splits.length + partitions, "each task of a finished step has reported");
    // A plan with `runs` only copies the last iteration's results to part files. It calls no
    // function of the job, so its counters are dropped.
    const counters = sumCounters(runs === undefined ? this.#counters : []);
    const files = [...this.#files.map, ...this.#files.reduce].flatMap((ofTask) => ofTask ?? []);
    return { runs: this.#runs, files, counters, skipped: this.#skipped };
  }

  async #runTasks(): Promise<void> {
    const { link, bundle } = this.#run;
    const { label, splits, windows, partitions, inputBytes } = this.#plan;
    if (splits.length + partitions === 0) return;
    const iteration = label.iteration > 1 ? `, iteration ${label.iteration}` : "";
    const name = `${bundle.entryName}, step ${label.step + 1}${iteration}`;
    const run = (request: Omit<StepRequest, "setup">) =>
      link.run({ ...request, setup: this.#setup }, (report) => this.#handleReport(report));
    if (windows.length > 0 && partitions !== 1) {
      const sent = windows.map((window) => ({ ...window, split: forOtherMachines(window.split) }));
      const tasks = [{ input: { kind: "sample", windows: sent } as const, hosts: [] }];
      await run({ name: `${name}: sample`, tasks, reduces: 0, isLarge: false });
    }
    const isLarge = inputBytes >= LARGE_STEP_BYTES;
    await run({ name, tasks: this.#mapTasks(), reduces: partitions, isLarge });
  }

  #mapTasks(): StepRequest["tasks"] {
    const tasks = this.#plan.splits.map((split) => ({
      input: { kind: "map", split: forOtherMachines(split) } as const,
      hosts: [] as string[],
    }));
    for (const { label, tasks: near } of this.#plan.places(this.#plan.splits).byLabel) {
      // Spark finds the rack of a host by itself.
      if (label.startsWith("/")) continue;
      for (const task of near) tasks[task]!.hosts.push(label);
    }
    return tasks;
  }

  #handleReport(report: TaskReport): void {
    const { files, label } = this.#plan;
    const { end } = report;
    if (this.#run.signal.aborted) return;
    const attempt = this.#attempts.reported(report);
    for (const { label: failed, log } of this.#attempts.logs.splice(0)) {
      files.keep(label, failed, { bad: [], log, hasFailed: true });
    }
    switch (end.type) {
      case "sampled":
        this.#setup = { ...this.#setup, boundaries: end.boundaries };
        return;
      case "succeeded":
        return this.#succeeded(report, end, attempt);
      case "failed":
        throw new FailedTask(
          { ...end.jobFailure, attempt: attemptNumber(attempt.attempt) },
          report,
        );
      case "job-error":
        throw new SheafError(end.failure.code, end.failure.message);
      case "abandoned":
        return;
    }
  }

  #succeeded(report: TaskReport, end: Succeeded, attempt: AttemptLabel): void {
    const { phase, task } = attempt;
    const { result, leftRunning } = end;
    const { completed } = this.#attempts.phases[phase];
    if (completed.has(task)) return;
    completed.add(task);
    if (leftRunning.length > 0) this.#run.warn(leftRunningWarning(phase, leftRunning));
    const { warnings, files } = result;
    if (files !== undefined) this.#files[phase][task] = files;
    for (const warning of shownWarnings(warnings, this.#inputWarnings)) this.#run.warn(warning);
    const skipped = report.skip.length + result.skipped;
    this.#progress.succeeded(end, skipped);
    this.#skipped += skipped;
    if (this.#skipped > this.#plan.skippedMax) throw tooManySkipped(report, end, attempt);
    this.#counters.push(result.counters);
    this.#plan.files.keep(this.#plan.label, attempt, result);
    if (result.kind === "reduce") this.#keepOutput(task, end, result.written);
    else if (result.bad.length > 0) {
      this.#run.failedTasks?.skipped(this.#plan, this.#mapSpec(report, attempt), result.bad);
    }
  }

  #keepOutput(task: number, { file, regions }: Succeeded, written: ReduceResult["written"]): void {
    const { output } = this.#plan;
    this.#partitions.records[task] = regions.records;
    this.#partitions.bytes[task] = regions.bytes;
    if (output.kind === "files") return;
    if (output.kind === "step") {
      assert(written?.kind === "step", "a task of an earlier step writes a run");
      // The result has the attempt's local path, but the file may have been uploaded since.
      this.#runs[task] = { ...written.run, path: stepRunPath(output.location, task, file) };
      return;
    }
    assert(written?.kind === "part", "a task of the last step writes a part");
    // Tells the committer to look for uploads of this partition: an attempt that never reported may
    // have begun one, which must be aborted.
    output.committer.uploadTarget(task, file);
    output.committer.commitTask(task, file, written.part);
  }

  async #errorOf(thrown: unknown): Promise<unknown> {
    if (thrown instanceof FailedTask) return await this.#describe(thrown);
    if (!(thrown instanceof DriverError)) return thrown;
    const report = lostReport(thrown.message);
    if (report?.end.type !== "failed") return stepGivenUp(thrown.message);
    return withSharedDiskAdvice(
      await this.#describe({ report, jobFailure: report.end.jobFailure }),
    );
  }

  async #describe({ jobFailure, report }: Pick<FailedTask, "jobFailure" | "report">) {
    const { failedTasks } = this.#run;
    // The input of a reduce task is on its executor, so it cannot be kept for `sheaf replay`.
    if (jobFailure.phase === "map" && jobFailure.reason !== "losses") {
      failedTasks?.failed(this.#plan, this.#mapSpec(report, jobFailure), jobFailure.failure);
    }
    const replay = await failedTasks?.endRun(jobFailure);
    const worker = workerName(executorName(report.sparkTask.runner));
    return await describeJobFailure(jobFailure, this.#plan, { worker, replay });
  }

  /** The spec with which a map task has run, as `sheaf replay` needs it. */
  #mapSpec({ skip }: TaskReport, { task, attempt }: AttemptLabel): MapTaskSpec {
    const { label, splits, partitions, previous, workDirectory, skippedMax, skipped } = this.#plan;
    const { run, options } = this.#run;
    const { boundaries } = this.#setup;
    const fileName = `map-${task}-${attempt}`;
    const skipsLeft = Math.max(0, skippedMax - skipped - skip.length);
    return taskSpec(
      {
        step: label.step,
        work: this.#plan.work,
        settings: settingsIn(options),
        previous,
        partitions,
        boundaries,
        run,
      },
      { task, attempt, directory: workDirectory, fileName, skip, skipsLeft },
      { kind: "map", split: splits[task]! },
    );
  }
}

/** The failure if each task is within the limit of bad records, but their sum exceeds it. */
function tooManySkipped(
  report: TaskReport,
  { result }: Succeeded,
  attempt: AttemptLabel,
): FailedTask {
  const failure = result.lastSkipped ?? report.notes.findLast((n) => n.type === "failed")?.failure;
  assert(failure !== undefined, "a record is skipped after it has failed");
  const ref = { task: taskIndex(attempt.task), attempt: attemptNumber(attempt.attempt) };
  const counts = { failures: 0, occurrences: 1, reason: "skipped" } as const;
  return new FailedTask({ phase: attempt.phase, ...ref, failure, ...counts }, report);
}

function forOtherMachines(split: Split): Split {
  const segments = split.segments.map((it) => ({ ...it, file: withoutInode(it.file) }));
  return { ...split, segments, ...(split.first && { first: withoutInode(split.first) }) };
}

/**
 * A step that runs on the threads of this machine. It connects the scheduler, which is a pure state
 * machine, to the slots: it starts the attempts that the scheduler assigns, and turns their results
 * into commands.
 */

import type { Counters } from "../api/results/counters.ts";
import { sumCounters } from "../api/results/counters.ts";
import type { JobEvent } from "../api/results/report.ts";
import { assert } from "../base/assert.ts";
import type { SheafError } from "../base/error.ts";
import { type Settings, settingOf } from "../base/settings.ts";
import { cancelled } from "../engine/plan/cancellation.ts";
import type { StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import {
  describeJobFailure,
  describeUncaught,
  lateEmitError,
  leftRunningWarning,
} from "../engine/plan/report/failure-message.ts";
import { shownWarnings } from "../engine/plan/report/input-warnings.ts";
import { sampleBoundaries } from "../engine/plan/sample-boundaries.ts";
import { isSkewed } from "../engine/query/operators/shuffle/skew.ts";
import type { AssignTask } from "../engine/scheduler/command.ts";
import {
  hasEnded,
  idleCount,
  type JobFailure,
  type JobState,
  skipListOf,
} from "../engine/scheduler/state.ts";
import type { SlotAnswer } from "../engine/slot/slot-message.ts";
import type { AnyTaskSpec } from "../engine/task/task-spec.ts";
import type { TaskFile, Written } from "../files/commit/part/written.ts";
import type { RunRegion } from "../files/commit/region.ts";
import type { AttemptRecorder } from "../history/attempt-recorder.ts";
import { type AuditResult, auditStep } from "./audit/audit-step.ts";
import { DividedBadRecords } from "./divided-bad-records.ts";
import type { LocalScheduler, ScheduledStep } from "./local-scheduler.ts";
import { MapShares } from "./map-shares.ts";
import { ProcessorUse } from "./processor-use.ts";
import { StepProgressMeter } from "./progress-meter.ts";
import { recordedEnd } from "./recorded-attempt.ts";
import type { FailedTasks } from "./replay/failed-tasks.ts";
import type { SlotPool } from "./slot-pool.ts";
import { SlowMaps } from "./slow-maps.ts";
import { TaskSpecs } from "./task-specs.ts";

/** The options of the executor. */
export interface ThreadExecutorOptions {
  readonly pool: SlotPool;
  /** Identifies the run. */
  readonly run: string;
  readonly settings: Settings;
  readonly workDirectory: string;
  readonly signal: AbortSignal | undefined;
  readonly onEvent: (event: JobEvent) => void;
  readonly warn: (message: string) => void;
  /** Records all attempts for the history. */
  readonly recorder?: AttemptRecorder | undefined;
  readonly failedTasks?: FailedTasks | undefined;
  /** The share of the tasks that run a second time, to compare their results. */
  readonly audit?: number | undefined;
  readonly onAudit?: ((result: AuditResult) => void) | undefined;
}

/** A running step. */
export class LocalStep implements ScheduledStep {
  isReady = false;
  readonly #options: ThreadExecutorOptions;
  readonly #plan: StepPlan;
  readonly #shares: MapShares;
  readonly #slowMaps: SlowMaps;
  readonly #dividedBad: DividedBadRecords;
  readonly #processors: ProcessorUse;
  readonly #specs: TaskSpecs;
  readonly #scheduler: LocalScheduler;
  readonly #job: JobState;
  readonly #meter: StepProgressMeter;
  readonly #counters: Counters[] = [];
  readonly #runs: RunRegion[] = [];
  /** The files of the winning attempts, by task. */
  readonly #files = { map: [] as (readonly TaskFile[])[], reduce: [] as (readonly TaskFile[])[] };
  readonly #directory: string;
  #resolve!: (outcome: StepOutcome) => void;
  #reject!: (reason: unknown) => void;
  readonly #inputWarnings = new Set<string>();
  #building: readonly Promise<void>[] = [];

  constructor(
    options: ThreadExecutorOptions,
    scheduler: LocalScheduler,
    stepPlan: StepPlan,
    directory: string,
  ) {
    this.#scheduler = scheduler;
    this.#options = options;
    this.#directory = directory;
    const shares = new MapShares(stepPlan.splits);
    // Only running threads get a share: most such tasks end before a new one has started. A cache
    // has keys only for whole tasks.
    const { mayDivide, graph, cache, windows } = stepPlan;
    if (mayDivide && graph !== undefined && cache === undefined && windows.length === 0)
      shares.spread(options.pool.started);
    this.#shares = shares;
    this.#slowMaps = new SlowMaps(shares);
    this.#dividedBad = new DividedBadRecords(shares);
    this.#processors = new ProcessorUse(options.pool.size);
    this.#plan = {
      ...stepPlan,
      /** The split of each map task. Dividing a slow map task adds a task. */
      get splits() {
        return shares.splits;
      },
    };
    this.#job = scheduler.submit(this.#plan, settingOf(options.settings, "maxAttempts"), this);
    const { settings, run } = options;
    this.#specs = new TaskSpecs({
      plan: this.#plan,
      shares,
      job: this.#job,
      settings,
      run,
      directory,
    });
    this.#meter = new StepProgressMeter(this.#plan, this.#job, options.pool, this.#specs);
  }

  /** Runs some tasks again. Call it when the step is done. */
  audit(share: number): Promise<AuditResult> {
    const { pool } = this.#options;
    const files = { runs: this.#runs, files: this.#files, directory: this.#directory };
    const step = { plan: this.#plan, job: this.#job, specs: this.#specs, pool, ...files };
    return auditStep(step, share);
  }

  async result(): Promise<StepOutcome> {
    const ended = new Promise<StepOutcome>((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    try {
      this.#sampleFirst().then(() => this.#begin(), this.#reject);
      const outcome = await ended;
      await Promise.all(this.#building);
      return outcome;
    } finally {
      this.#scheduler.remove(this.#job);
      this.#options.onEvent(this.#meter.read());
    }
  }

  /** Makes `result` reject. Attempts that still run are ignored. */
  cancel(): void {
    this.#scheduler.apply({ type: "cancel-job", job: this.#job.id });
    this.#reject(cancelled());
  }

  tick(): void {
    this.#options.onEvent(this.#meter.read());
    this.#divideSlowMaps();
  }

  /** A range partitioner needs its boundaries before the first map. */
  async #sampleFirst(): Promise<void> {
    const { windows, partitions } = this.#plan;
    if (windows.length === 0 || partitions === 1) return;
    const sampled = sampleBoundaries((skip) => this.#scheduler.sample(this.#specs.sample(skip)));
    if (this.#plan.code.hasLargeSides && this.#plan.cache === undefined) this.#buildTables();
    this.#specs.boundaries = await sampled;
  }

  /** For the threads that would only wait. If it fails, their tasks will report why. */
  #buildTables(): void {
    const { started, size, free } = this.#options.pool;
    const length = Math.min(started - size + free, this.#plan.splits.length - 1);
    this.#building = Array.from({ length }, (_, at) =>
      this.#scheduler
        .sample(this.#specs.besideSample(at))
        .then(() => this.#scheduler.assign())
        .catch(this.#reject),
    );
  }

  #begin(): void {
    this.isReady = true;
    this.#dispatch();
  }

  /** Assigns tasks to free slots, and completes the step if all tasks have ended. */
  #dispatch(): void {
    try {
      if (this.#job.status === "failed") this.#scheduler.halt();
      this.#scheduler.assign();
      if (hasEnded(this.#job)) this.#end();
      else this.#divideSlowMaps();
    } catch (error) {
      this.#reject(error);
    }
  }

  /** Divides slow map tasks, and gives the new tasks to idle slots. */
  #divideSlowMaps(): void {
    const { id: job, map } = this.#job;
    const nowMs = performance.now();
    this.#slowMaps.observe(nowMs);
    this.#processors.measure(nowMs);
    if (hasEnded(this.#job) || map.inProgress === 0 || idleCount(map) > 0) return;
    const { free, size } = this.#options.pool;
    const room = this.#processors.usefulSlots(free, size - free);
    let count = 0;
    while (count < room && this.#slowMaps.divide(nowMs)) count++;
    if (count === 0) return;
    this.#scheduler.apply({ type: "add-maps", job, count });
    this.#scheduler.assign();
  }

  get #mayDivide(): boolean {
    const { mayDivide, graph } = this.#plan;
    return mayDivide && !(graph !== undefined && isSkewed(this.#specs.boundaries));
  }

  launch(command: AssignTask): void {
    const spec = this.#specs.of(command);
    const { slot, index, answer } = this.#options.pool.run(spec);
    const { phase, task, attempt } = command;
    this.#options.recorder?.attemptStarted(this.#plan.label, { slot: index, phase, task, attempt });
    // Records that crash threads are identified by their
    // task and ordinal, so a task with such records stays whole.
    if (phase === "map" && this.#mayDivide && skipListOf(this.#job.map, task).length === 0) {
      this.#slowMaps.began(task, slot);
    }
    answer
      .then((result) => {
        // After a cancellation or a failure, results are ignored.
        if (hasEnded(this.#job)) return;
        this.#take(command, result, spec);
        this.#dispatch();
      })
      .catch(this.#reject);
  }

  #take(command: AssignTask, answer: SlotAnswer, spec: AnyTaskSpec): void {
    const { job, phase, task, attempt } = command;
    const { failedTasks } = this.#options;
    if (phase === "map") this.#slowMaps.ended(task);
    // If the task was divided, the attempt may have begun a record just as it went to the new task.
    const hasExceededShare =
      answer.type === "succeeded" &&
      answer.result.kind === "map" &&
      answer.result.end > this.#shares.of(task).end;
    this.#options.recorder?.attemptEnded(
      this.#plan.label,
      recordedEnd(command, answer, hasExceededShare),
    );
    if (answer.type === "failed") {
      const { failure, fatal, log } = answer;
      if (failure.code === "THREAD_DIED") this.#slowMaps.threadDied();
      failedTasks?.failed(this.#plan, spec, failure);
      this.#scheduler.apply({ type: "fail-attempt", job, phase, task, attempt, failure, fatal });
      const retry = !hasEnded(this.#job);
      const { label, files } = this.#plan;
      if (retry) files.keep(label, { phase, task, attempt }, { bad: [], log, hasFailed: true });
      const ended = { phase, task, attempt, failure, retry };
      this.#options.onEvent({ type: "attempt-failed", ...label, ...ended });
      return;
    }
    const { result, leftRunning } = answer;
    if (hasExceededShare) {
      // The task runs again, without that record.
      this.#scheduler.apply({ type: "kill-attempt", job, phase, task, attempt });
      return;
    }
    if (leftRunning.length > 0) this.#options.warn(leftRunningWarning(phase, leftRunning));
    assert(result.kind === phase, "a slot answers for the attempt that it runs");
    const { warnings, files } = result;
    for (const warning of shownWarnings(warnings, this.#inputWarnings)) this.#options.warn(warning);
    if (files !== undefined) this.#files[phase][task] = files;
    if (result.kind === "reduce" && result.written) this.#keep(task, attempt, result.written);
    const sideFiles = this.#dividedBad.take(command, result);
    this.#plan.files.keep(this.#plan.label, { phase, task, attempt }, sideFiles);
    failedTasks?.skipped(this.#plan, spec, result.bad);
    this.#meter.succeeded(result);
    this.#counters.push(result.counters);
    const { skipped, lastSkipped } = result;
    this.#scheduler.apply({
      type: "succeed-attempt",
      job,
      phase,
      task,
      attempt,
      // The state outlives the task, so it stores only the map output. Bad records and console
      // output may take megabytes.
      result: result.kind === "map" ? result.output : undefined,
      skipped,
      lastSkipped,
    });
  }

  /** Stores the result of a partition's winning attempt. */
  #keep(task: number, attempt: number, written: Written): void {
    const { output } = this.#plan;
    if (written.kind === "step") this.#runs[task] = written.run;
    else if (output.kind === "part") output.committer.commitTask(task, attempt, written.part);
  }

  #end(): void {
    const job = this.#job;
    const { uncaughtFailure: uncaught, lateEmits: lateCount } = this.#options.pool;
    if (job.status === "done" && uncaught !== undefined) this.#reject(describeUncaught(uncaught));
    else if (job.status === "done" && lateCount > 0) this.#reject(lateEmitError(lateCount));
    else if (job.status === "done") {
      this.#dividedBad.write(this.#plan);
      // A plan with `runs` only converts sorted runs to parts. It calls no map or reduce function,
      // so there is nothing to count.
      const counters = sumCounters(this.#plan.runs === undefined ? this.#counters : []);
      const { map, reduce } = this.#files;
      const files = [...this.#shares.order.map((task) => map[task] ?? []), ...reduce].flat();
      this.#resolve({ runs: this.#runs, files, counters, skipped: job.skipped });
    } else if (job.status === "failed") {
      assert(job.jobFailure !== undefined, "a failed job has a failure");
      this.#describe(job.jobFailure).then(this.#reject, this.#reject);
    }
  }

  async #describe(jobFailure: JobFailure): Promise<SheafError> {
    const replay = await this.#options.failedTasks?.endRun(jobFailure);
    const regionsOf = (partition: number) => this.#specs.regionsOf(partition);
    return await describeJobFailure(jobFailure, this.#plan, { regionsOf, replay });
  }
}

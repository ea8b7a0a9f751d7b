/**
 * Connects the leader with its drivers, the threads that plan jobs. Each step that a driver plans
 * is written to the log, and the outcome of the step goes back to the driver.
 */

import type { AttemptLabel } from "../../../../api/context.ts";
import type { StepLabel } from "../../../../api/results/report.ts";
import { messageOf, SheafError } from "../../../../base/error.ts";
import { type JobId, ownerOf, type WorkerName } from "../../../../base/ids.ts";
import { LOSSES_MAX } from "../../../../base/limits.ts";
import { buildVersion } from "../../../../base/package-facts.ts";
import { fromStored, settingOf } from "../../../../base/settings.ts";
import {
  type AttemptState,
  attemptOf,
  type JobFailure,
  type JobState,
  type PastIncarnation,
  type SchedulerState,
  winnerOf,
} from "../../../../engine/scheduler/state.ts";
import type { DriverData, FromDriver, PlannedStep } from "../../driver/driver-message.ts";
import { PendingDriver } from "../../driver/pending-driver.ts";
import type { KeptOutcome } from "../../state/cluster-command.ts";
import { type ClusterJob, isSameStep, stepJobId } from "../../state/cluster-state.ts";
import type { ActiveJob, JobDriver, LeaderContext } from "../leader-context.ts";
import type { RegionShares } from "../regions/region-shares.ts";
import { PackageChecks } from "../workers/package-checks.ts";
import type { WorkerRoster } from "../workers/worker-roster.ts";
import { DriverQueue } from "./driver-queue.ts";
import { titleOf } from "./job-log.ts";
import { isRecorded } from "./recorded-events.ts";
import { misfitOf, restartOrFail } from "./restart.ts";
import { RunningStep } from "./running-step.ts";
import { tooLargeForLog, whyNotKept } from "./step-limits.ts";

/** How drivers are made. */
export interface JobDriversOptions {
  /** Resolves with the bundle of a hash once some master has it. Rejects if no master ever will. */
  readonly bundleOf: (hash: string, signal: AbortSignal) => Promise<Uint8Array>;
  readonly drive: (data: DriverData, onMessage: (message: FromDriver) => void) => JobDriver;
  /** How many jobs may have a driver at once. The others wait. */
  readonly drivenJobsMax: number;
}

export class JobDrivers {
  readonly packages: PackageChecks;
  readonly #context: LeaderContext;
  readonly #options: JobDriversOptions;
  readonly #shares: RegionShares;
  readonly #queue: DriverQueue;
  readonly #closing = new AbortController();

  constructor(
    context: LeaderContext,
    options: JobDriversOptions,
    shares: RegionShares,
    roster: () => WorkerRoster,
  ) {
    this.packages = new PackageChecks(context.clock, roster);
    this.#queue = new DriverQueue(options.drivenJobsMax);
    this.#context = context;
    this.#options = options;
    this.#shares = shares;
  }

  /** Ends all drivers, because another master continues the jobs. */
  async close(): Promise<void> {
    this.#closing.abort();
    this.packages.close();
    await Promise.all([...this.#context.active.values()].map(({ driver }) => driver.close()));
  }

  /** Starts the driver of a job. `isResumed` says that another leader had begun the job. */
  start(job: ClusterJob, isResumed: boolean, formerClosed?: Promise<void>): void {
    const { bundleOf, drive, drivenJobsMax } = this.#options;
    const { id, spec, outputId, abandoned, slots, submittedMs } = job;
    if (isResumed && !formerClosed)
      this.#context.logEvent("job-resumed", `${titleOf(job)} is resumed.`);
    const startWith = (bundle: Uint8Array) => () => {
      const { isCancelled } = job;
      const data = { spec, bundle, outputId, slots, submittedMs, isResumed, isCancelled };
      return drive({ ...data, abandoned: abandoned?.at(-1) }, (message) =>
        this.#fromDriver(id, message),
      );
    };
    const request = { isCancelled: job.isCancelled, hasRunningStep: job.running.length > 0 };
    // A restarted job keeps its turn.
    const turn = formerClosed ?? this.#queue.waitForTurn(id, request);
    const ready = turn.then(async () => {
      const bundle = await bundleOf(spec.bundle, this.#closing.signal);
      const isNew = !isResumed && !job.isCancelled && !this.#closing.signal.aborted;
      if (isNew) await this.packages.check(spec.bundle, bundle);
      return startWith(bundle);
    });
    ready.catch((thrown: unknown) => this.#failJob(id, thrown));
    const driver = new PendingDriver(ready);
    const isQueued = (): boolean => this.#queue.isWaiting(id);
    const facts = { driver, isQueued, planned: new Map(), steps: new Map(), samples: new Map() };
    const empty = { waitingForFiles: new Map(), warnings: new Set<string>(), waitingForPlan: [] };
    this.#context.active.set(id, { ...facts, ...empty });
    if (isResumed || !this.#queue.isWaiting(id)) return;
    const message =
      `The job waits until another one ends: ${drivenJobsMax} jobs are running, and the master has no ` +
      "memory to plan more.";
    this.#context.recordEvent(id, { type: "warning", message });
  }

  /** The log has dropped the job's steps. A new driver starts when the former one has ended. */
  restarted(job: ClusterJob): void {
    this.start(job, true, this.#context.active.get(job.id)?.driver.close());
  }

  /** The log has the outcome of a step. */
  stepEnded(id: JobId, label: StepLabel, outcome: KeptOutcome): void {
    const active = this.#context.active.get(id);
    if (active === undefined) return;
    active.steps.delete(stepJobId(this.#context.state.jobs.get(id)!, label));
    active.driver.send({ type: "step-done", label, outcome });
    this.#context.planSoon();
  }

  /** The client has cancelled the job. */
  cancel(id: JobId): void {
    this.#context.active.get(id)?.driver.stop();
    this.#queue.cancelled(id);
  }

  /** The log says that the job has ended. */
  jobEnded(id: JobId): void {
    const active = this.#context.active.get(id);
    this.#context.active.delete(id);
    void active?.driver.close();
    this.#queue.ended(id);
  }

  /** Fails a job whose driver cannot start. */
  #failJob(id: JobId, thrown: unknown): void {
    if (this.#closing.signal.aborted || !this.#context.active.has(id)) return;
    const code = thrown instanceof SheafError ? thrown.code : "BUG";
    const error = { code, message: messageOf(thrown) };
    this.#context.recordEvent(id, { type: "job-ended", ok: false, error });
  }

  #fromDriver(id: JobId, message: FromDriver): void {
    const job = this.#context.state.jobs.get(id);
    const active = this.#context.active.get(id);
    if (this.#closing.signal.aborted || job === undefined || active === undefined) return;
    const isEnd = message.type === "event" && message.event.type === "job-ended";
    if (active.isRestarting && !isEnd) return;
    switch (message.type) {
      case "kept":
        active.waitingForFiles.get(message.id)?.();
        active.waitingForFiles.delete(message.id);
        return;
      case "found-record":
        return active.steps.get(stepJobId(job, message.label))?.foundRecord(message.record);
      case "event":
        if (!isRecorded(job, message.event)) this.#context.recordEvent(id, message.event);
        return;
      case "plan":
        return this.#planned(job, active, message.plan);
    }
  }

  #planned(job: ClusterJob, active: ActiveJob, step: PlannedStep): void {
    const { label } = step;
    const isIt = (other: { readonly label: StepLabel }) => isSameStep(other.label, label);
    const misfit = misfitOf(job, step);
    if (misfit !== undefined) return restartOrFail(this.#context, job, step, misfit);
    const outcome = job.steps.find(isIt)?.outcome;
    if (outcome !== undefined) return active.driver.send({ type: "step-done", label, outcome });
    if (job.running.some(isIt)) return this.#resume(job, active, step);
    if (step.windows.length > 0 && step.partitions !== 1) {
      const empty = { attempts: 0, reader: undefined, losses: 0, skip: [] };
      const sample = { plan: step, ...empty, pauseEndMs: Number.NEGATIVE_INFINITY };
      active.samples.set(stepJobId(job, label), sample);
      return this.#context.planSoon();
    }
    this.beginStep(job, step, undefined);
  }

  /** Continues a step that another leader had begun. */
  #resume(job: ClusterJob, active: ActiveJob, step: PlannedStep): void {
    const { label } = step;
    const state = this.#context.state.scheduler.jobs.get(stepJobId(job, label))!;
    const running = this.#addStep(active, step, state);
    for (const task of [...state.map.tasks, ...state.reduce.tasks]) {
      const winner = winnerOf(task);
      if (task === undefined || winner === undefined) continue;
      const written = running.completed(winner, task);
      const attempts = task.nextAttempt;
      active.driver.send({ type: "won", label, attempt: labelOf(winner), attempts, written });
      if (winner.phase === "map") this.#shares.completed(state, winner);
    }
    this.#startStep(active, state);
  }

  /**
   * Puts a planned step into the log, after its sample has been read. Then its tasks may be
   * assigned.
   */
  beginStep(
    job: ClusterJob,
    step: PlannedStep,
    boundaries: readonly Uint8Array[] | undefined,
  ): void {
    const { label, splits, partitions, mapHosts, hash, skippedMax, skipped } = step;
    const active = this.#context.active.get(job.id)!;
    const id = stepJobId(job, label);
    active.samples.delete(id);
    active.planned.set(id, step);
    const settings = fromStored(job.spec);
    const submit = {
      type: "submit-job",
      job: id,
      mapTasks: splits.length,
      reduceTasks: partitions,
      limits: {
        attemptsMax: settingOf(settings, "maxAttempts"),
        lossesMax: LOSSES_MAX,
        skippedMax,
      },
      skipped,
      priority: job.spec.priority,
      slowStart: settingOf(settings, "slowStart"),
      speculation: settingOf(settings, "backups"),
      mapHosts,
    } as const;
    const facts = { job: job.id, label, planHash: hash, build: buildVersion(), boundaries, submit };
    this.#context.propose({ type: "begin-step", ...facts });
  }

  /** The log has the step: its tasks may be assigned. */
  begun(id: JobId, label: StepLabel): void {
    const active = this.#context.active.get(id);
    const { jobs, scheduler } = this.#context.state;
    const state = scheduler.jobs.get(stepJobId(jobs.get(id)!, label));
    const planned = state && active?.planned.get(state.id);
    if (active === undefined || state === undefined || planned === undefined) return;
    active.planned.delete(state.id);
    this.#addStep(active, planned, state);
    this.#startStep(active, state);
  }

  #addStep({ driver, steps }: ActiveJob, step: PlannedStep, state: JobState): RunningStep {
    const running = new RunningStep(step, state, {
      startMs: this.#context.clock.nowMs(),
      findRecord: (record) => driver.send({ type: "find-record", label: step.label, record }),
    });
    steps.set(state.id, running);
    return running;
  }

  #startStep(active: ActiveJob, state: JobState): void {
    for (const proceed of active.waitingForPlan.splice(0)) proceed();
    this.endStepIfDone(state);
    this.#context.planSoon();
  }

  /** If a step has ended, reports the outcome so that its job continues. */
  endStepIfDone(state: JobState): void {
    const active = this.#context.active.get(ownerOf(state.id));
    const step = active?.steps.get(state.id);
    if (active === undefined || step?.job !== state || step.isReported) return;
    const { label, output } = step.plan;
    if (state.status === "done") {
      step.isReported = true;
      // The last step of a job stays in the log until its parts are published: the next leader must
      // send the successful attempts to its own driver.
      if (output.kind === "part") {
        return active.driver.send({ type: "step-done", label, outcome: step.outcome() });
      }
      const message = this.#endStep(step);
      if (message === undefined) return;
      active.driver.send({ type: "step-impossible", label, code: "LIMIT_REACHED", message });
    } else if (state.status === "failed" && state.jobFailure !== undefined) {
      const { jobFailure } = state;
      const job = this.#context.state.jobs.get(ownerOf(state.id))!;
      const { code, message } = jobFailure.failure;
      if (code === "REGION_CORRUPT" && job.steps.length > 0)
        return restartOrFail(this.#context, job, step.plan, "damage", message);
      const worker = blamedWorker(this.#context.state.scheduler, state.id, jobFailure);
      active.driver.send({ type: "step-failed", label, jobFailure, worker });
    }
  }

  /** Puts the outcome of a step into the log, or says why that cannot be done. */
  #endStep(step: RunningStep): string | undefined {
    const job = this.#context.state.jobs.get(ownerOf(step.job.id))!;
    const ended = { label: step.plan.label, outcome: step.outcome(), totals: step.totals() };
    const refusal = whyNotKept(job, ended.outcome);
    if (refusal !== undefined) return refusal;
    try {
      this.#context.propose({ type: "end-step", job: job.id, ...ended });
      return undefined;
    } catch (thrown) {
      if (thrown instanceof SheafError) return tooLargeForLog(thrown);
      throw thrown;
    }
  }
}

/** The name of an attempt within its step. */
export function labelOf({ phase, task, attempt }: AttemptState): AttemptLabel {
  return { phase, task, attempt };
}

/** The worker whose attempt made the job fail. That worker may have been lost since then. */
function blamedWorker(
  scheduler: SchedulerState,
  job: JobId,
  { phase, task, attempt }: JobFailure,
): WorkerName | undefined {
  const worker = attemptOf(scheduler, { job, phase, task, attempt })?.worker;
  if (worker === undefined) return undefined;
  const { live, past } = scheduler.workers;
  const includesWorker = ([, incarnations]: [WorkerName, readonly PastIncarnation[]]) =>
    incarnations.some(({ id }) => id === worker);
  return live.get(worker)?.name ?? [...past].find(includesWorker)?.[0];
}

/**
 * Writes to the log how each attempt has ended: its worker has reported a success or a failure, or
 * the leader has declared the attempt lost.
 */

import type { Counters } from "../../../../api/results/counters.ts";
import { failureInWords } from "../../../../api/results/failure.ts";
import { type JobId, ownerOf, type WorkerName, workerId } from "../../../../base/ids.ts";
import { leftRunningWarning } from "../../../../engine/plan/report/failure-message.ts";
import { shownWarnings } from "../../../../engine/plan/report/input-warnings.ts";
import type { AttemptRef } from "../../../../engine/scheduler/command.ts";
import { attemptOf, hasEnded } from "../../../../engine/scheduler/state.ts";
import type { AttemptSideFiles } from "../../../../files/commit/side-files.ts";
import { attemptKey } from "../../../rpc/attempt-name.ts";
import type { AnyAttemptRef } from "../../../rpc/wire/attempt.ts";
import type { WorkerMessage } from "../../../rpc/wire/from-worker.ts";
import type { ReportedMetrics } from "../../../rpc/wire/metrics.ts";
import { largestKeys, measuresOf } from "../../state/attempt-journal.ts";
import type { Measured, TaskFailed } from "../../state/cluster-command.ts";
import { currentStep, isRunning, workerRunning } from "../../state/cluster-state.ts";
import { packResult } from "../../state/task-result.ts";
import type { ActiveJob, LeaderContext } from "../leader-context.ts";
import type { WorkerSession } from "../workers/worker-session.ts";
import type { AttemptLogs } from "./attempt-logs.ts";

/** A worker's report of an attempt that has succeeded or failed, and was not killed. */
export type ReportedEnd = Extract<WorkerMessage, { type: "attempt-succeeded" | "attempt-failed" }>;

type SucceededEnd = Extract<ReportedEnd, { type: "attempt-succeeded" }>;
type FailedEnd = Extract<ReportedEnd, { type: "attempt-failed" }>;

export class AttemptEnds {
  readonly #context: LeaderContext;
  readonly #logs: AttemptLogs;
  #keepId = 0;

  constructor(context: LeaderContext, logs: AttemptLogs) {
    this.#context = context;
    this.#logs = logs;
  }

  /**
   * Accepts a report if the log has the attempt as running on this worker. So a worker cannot
   * report others' attempts, and a repeated report does nothing.
   */
  accept(session: WorkerSession, message: ReportedEnd): boolean {
    const ref = message.attempt as AttemptRef;
    const active = this.#activeOf(ref);
    const isRunningThere =
      workerRunning(this.#context.state, ref) === workerId(session.incarnation);
    if (active === undefined || !isRunningThere) return false;
    if (!active.steps.has(ref.job)) {
      // This leader has just begun, and the driver has not planned the step again yet.
      active.waitingForPlan.push(() => {
        if (!this.accept(session, message)) session.recorded(ref);
      });
      return true;
    }
    if (message.type === "attempt-succeeded") this.#succeeded(session, active, ref, message);
    else this.#failed(session, active, ref, message);
    return true;
  }

  #succeeded(
    session: WorkerSession,
    active: ActiveJob,
    ref: AttemptRef,
    { result, metrics }: SucceededEnd,
  ): void {
    const { phase } = ref;
    const { skipped, lastSkipped, bad, log, leftRunning } = result;
    this.#logs.add({ attempt: ref, worker: session.name, text: log });
    if (leftRunning.length > 0) this.#warn(ref, leftRunningWarning(phase, leftRunning));
    for (const warning of shownWarnings(result.warnings, new Set(active.warnings)))
      this.#warn(ref, warning);
    const command = {
      type: "succeed-attempt",
      ...ref,
      result: packResult(result),
      skipped,
      lastSkipped,
      ...this.#measured(ref, metrics, phase === "reduce" ? result.counters.task : undefined),
    } as const;
    this.#keep(active, ref, { bad, log }, () => {
      this.#context.propose(command, () => session.recorded(ref));
    });
  }

  #failed(session: WorkerSession, active: ActiveJob, ref: AttemptRef, end: FailedEnd): void {
    const { failure, fatal, log, metrics } = end;
    this.#logs.add({ attempt: ref, worker: session.name, text: log });
    const measured = this.#measured(ref, metrics);
    this.#keep(active, ref, { bad: [], log, hasFailed: true }, () => {
      const recorded = () => session.recorded(ref);
      this.#proposeFailure(ref, { failure, fatal, ...measured }, session.name, recorded);
    });
  }

  #measured(
    { job }: AttemptRef,
    metrics: ReportedMetrics | undefined,
    counters?: Counters["task"],
  ): Measured {
    if (metrics === undefined) return {};
    const journal = currentStep(this.#context.state, job)?.journal;
    const keys = journal === undefined ? [] : largestKeys(journal, metrics.keys);
    const timeMs = Math.max(0, this.#context.clock.wallMs() - metrics.endedAgoMs);
    const measures = measuresOf(metrics, counters);
    const failedCounters = metrics.counters;
    return {
      measures,
      timeMs,
      ...(keys.length > 0 && { keys }),
      ...(metrics.operators && { operators: metrics.operators }),
      ...(failedCounters && { failedCounters }),
    };
  }

  /** Has the driver store the attempt's bad records and console output, then calls `proceed`. */
  #keep(active: ActiveJob, ref: AttemptRef, files: AttemptSideFiles, proceed: () => void): void {
    if (files.bad.length === 0 && files.log === "") return proceed();
    const { phase, task, attempt } = ref;
    const id = ++this.#keepId;
    active.waitingForFiles.set(id, proceed);
    const step = active.steps.get(ref.job)!;
    if (files.hasFailed !== true) step.withSideFiles.add(attemptKey(ref));
    const { label } = step.plan;
    active.driver.send({ type: "keep", label, id, attempt: { phase, task, attempt }, ...files });
  }

  #proposeFailure(
    ref: AttemptRef,
    end: Pick<TaskFailed, "failure" | "fatal" | keyof Measured>,
    worker: WorkerName | undefined,
    applied: () => void,
  ): void {
    const { job, phase, task, attempt } = ref;
    const wasRunning = isRunning(this.#context.state, ref);
    const isBackup = attemptOf(this.#context.state.scheduler, ref)?.backup === true;
    const name = { job, phase, task, attempt };
    this.#context.propose({ type: "fail-attempt", ...name, ...end }, () => {
      applied();
      const state = this.#context.state.scheduler.jobs.get(job);
      const step = this.#activeOf(ref)?.steps.get(job);
      if (!wasRunning || state === undefined || step === undefined) return;
      const facts = {
        phase,
        task,
        attempt,
        failure: end.failure,
        retry: !hasEnded(state),
        ...(isBackup && { backup: true as const }),
      };
      const event = { type: "attempt-failed", ...step.plan.label, ...facts } as const;
      this.#context.recordEvent(ownerOf(job), event, worker);
    });
  }

  /** Declares an unreachable attempt lost. This does not count towards its task's retry limits. */
  lose(ref: AttemptRef, message: string): void {
    const failure = failureInWords("lost", "CLUSTER_UNREACHABLE", message);
    this.#proposeFailure(ref, { failure, fatal: false }, undefined, () => {});
  }

  #warn(ref: AnyAttemptRef, message: string): void {
    const active = this.#activeOf(ref);
    if (active === undefined || active.warnings.has(message)) return;
    active.warnings.add(message);
    this.#context.recordEvent(ownerOf(ref.job), { type: "warning", message });
  }

  #activeOf({ job }: { readonly job: JobId }): ActiveJob | undefined {
    return this.#context.active.get(ownerOf(job));
  }
}

/**
 * Has a worker sample the input of a step that partitions by range. The sample gives the partition
 * boundaries, before the first map runs. Unfinished samples are only in the leader's memory: the
 * next leader samples again.
 */

import type { Failure } from "../../../../api/results/failure.ts";
import {
  attemptNumber,
  type JobId,
  ownerOf,
  taskIndex,
  type WorkerName,
} from "../../../../base/ids.ts";
import { LOSSES_MAX, SAMPLE_SKIPS_MAX } from "../../../../base/limits.ts";
import { describeFailure, lastAttempt } from "../../../../engine/plan/report/failure-message.ts";
import type { WorkerLossKind } from "../../../../engine/scheduler/effect.ts";
import { pauseMsAfter } from "../../../../engine/scheduler/plan/pauses.ts";
import type { WorkerState } from "../../../../engine/scheduler/state.ts";
import { WORKER_DEATH } from "../../../../engine/scheduler/workers.ts";
import { attemptKey } from "../../../rpc/attempt-name.ts";
import type { AnyAttemptRef } from "../../../rpc/wire/attempt.ts";
import { incarnationOf, specOf } from "../../state/cluster-state.ts";
import { setupOf } from "../attempts/assignment.ts";
import type { ReportedEnd } from "../attempts/attempt-ends.ts";
import type { ActiveJob, LeaderContext, Sample } from "../leader-context.ts";
import type { WorkerSession } from "../workers/worker-session.ts";
import type { JobDrivers } from "./job-drivers.ts";
import { restartOrFail } from "./restart.ts";

export class Samples {
  readonly #context: LeaderContext;
  readonly #drivers: JobDrivers;

  constructor(context: LeaderContext, drivers: JobDrivers) {
    this.#context = context;
    this.#drivers = drivers;
  }

  /** Assigns each waiting sample to a worker with a free slot. */
  assign(sessions: readonly WorkerSession[]): void {
    const nowMs = this.#context.clock.nowMs();
    for (const [id, sample] of [...this.#context.active.values()].flatMap((job) => [
      ...job.samples,
    ])) {
      if (nowMs < sample.pauseEndMs || isBeingRead(id, sample, sessions)) continue;
      const free = sessions.filter((each) => each.freeSlots > 0);
      // After a loss, another worker is chosen.
      const session = free[sample.losses % free.length];
      if (session === undefined) continue;
      sample.attempts++;
      sample.reader = session.incarnation;
      const ref = lastOf(id, sample);
      // The worker gets the boundaries before its first map attempt, when they are known.
      session.sendSetup(setupOf(ref.job, specOf(this.#context.state, ref.job), sample.plan));
      session.takeSlot(ref, nowMs);
      const task = { kind: "sample", windows: sample.plan.windows } as const;
      const assignment = { attempt: ref, skip: sample.skip, skipsLeft: sample.skip.length, task };
      session.send({ type: "assign", assignment });
    }
  }

  /** An attempt to read a sample has ended. If it succeeded, the step begins. */
  ended({ incarnation, name }: WorkerSession, message: ReportedEnd): void {
    const id = message.attempt.job;
    const active = this.#context.active.get(ownerOf(id));
    const job = this.#context.state.jobs.get(ownerOf(id));
    const sample = active?.samples.get(id);
    if (active === undefined || sample === undefined || job === undefined) return;
    // The attempt counts as lost already, or was reported before.
    if (sample.reader !== incarnation) return;
    if (attemptKey(message.attempt) !== attemptKey(lastOf(id, sample))) return;
    sample.reader = undefined;
    if (message.type === "attempt-succeeded") {
      const { output } = message.result;
      return this.#drivers.beginStep(
        job,
        sample.plan,
        output.kind === "sample" ? output.boundaries : [],
      );
    }
    const { failure } = message;
    if (failure.code === "REGION_CORRUPT" && job.steps.length > 0) {
      active.samples.clear();
      return restartOrFail(this.#context, job, sample.plan, "damage", failure.message);
    }
    if (failure.kind === "lost") return this.#lost(active, sample, failure, name);
    if (failure.record === undefined || sample.skip.length === SAMPLE_SKIPS_MAX) {
      return failStep(active, sample, failure, name);
    }
    // A record has killed the thread. The map task of that record will fail too and report it. A
    // sample can do without the record.
    sample.skip.push({ ordinal: failure.record.ordinal, error: failure.message });
  }

  /** A worker incarnation has ended, so its sampling attempts are lost. */
  workerLost({ id, name }: WorkerState, how: WorkerLossKind): void {
    for (const active of this.#context.active.values()) {
      for (const sample of active.samples.values()) {
        if (sample.reader !== incarnationOf(id)) continue;
        sample.reader = undefined;
        // A worker that was shut down was not killed by the sample.
        if (how !== "left") this.#lost(active, sample, WORKER_DEATH, name);
      }
    }
    this.#context.planSoon();
  }

  /**
   * Counts a loss, as for a task, because reading the sample may crash workers. Other tasks run
   * during the pause.
   */
  #lost(active: ActiveJob, sample: Sample, failure: Failure, worker: WorkerName): void {
    sample.losses++;
    if (sample.losses >= LOSSES_MAX) return failStep(active, sample, failure, worker);
    sample.pauseEndMs = this.#context.clock.nowMs() + pauseMsAfter(sample.losses);
  }
}

function failStep(active: ActiveJob, sample: Sample, failure: Failure, worker: WorkerName): void {
  const last = lastAttempt(sample.attempts - 1, worker);
  const message = `Cannot sample the input${last}: ${describeFailure(failure)}`;
  // The job fails, so its other samples are of no use.
  active.samples.clear();
  const { label } = sample.plan;
  active.driver.send({ type: "step-impossible", label, code: failure.code, message });
}

/**
 * Whether a worker reads the sample. That includes a worker without a stream, because it may
 * reconnect.
 */
function isBeingRead(id: JobId, sample: Sample, sessions: readonly WorkerSession[]): boolean {
  if (sample.reader === undefined) return false;
  const session = sessions.find(({ incarnation }) => incarnation === sample.reader);
  return session === undefined || session.runs(lastOf(id, sample));
}

/** The last attempt of a sample, which is the one that counts. */
function lastOf(job: JobId, { attempts }: Sample): AnyAttemptRef {
  return { job, phase: "sample", task: taskIndex(0), attempt: attemptNumber(attempts - 1) };
}

/**
 * Calls the scheduler to plan the next commands. It passes the data that is not in the log: the
 * free slots, the excluded workers, and the progress of attempts. The planned commands are proposed
 * to the log, and take effect only when they are committed.
 */

import { type WorkerId, type WorkerName, workerId } from "../../../base/ids.ts";
import { AttemptClock } from "../../../engine/scheduler/liveness/attempt-clock.ts";
import type { ExcludedWorker } from "../../../engine/scheduler/liveness/exclusion.ts";
import type { Liveness } from "../../../engine/scheduler/liveness/liveness.ts";
import { PlanMemory } from "../../../engine/scheduler/plan/memory.ts";
import { plan } from "../../../engine/scheduler/plan.ts";
import { type AttemptState, attemptOf } from "../../../engine/scheduler/state.ts";
import type { AttemptProgress } from "../../rpc/wire/from-worker.ts";
import type { ClusterEffect } from "../state/cluster-effect.ts";
import type { Samples } from "./jobs/samples.ts";
import { type LeaderContext, plannedStep } from "./leader-context.ts";
import type { RegionShares } from "./regions/region-shares.ts";
import { exclusionInWords, WorkerHealth } from "./workers/worker-health.ts";
import { WorkerQueueLimit } from "./workers/worker-queue-limit.ts";
import type { WorkerRoster } from "./workers/worker-roster.ts";

/** The parts of the leader that a planner uses. */
export interface PlannerOptions {
  readonly roster: WorkerRoster;
  readonly samples: Samples;
  readonly shares: RegionShares;
  /** Whether commands are on their way to the log. Some of them may be assignments. */
  readonly isBusy: () => boolean;
}

/** The planner's state is not replicated: the next leader starts with a new planner. */
export class Planner {
  readonly #context: LeaderContext;
  readonly #options: PlannerOptions;
  readonly #speeds: AttemptClock;
  readonly #health: WorkerHealth;
  readonly #memory = new PlanMemory();
  /** The excluded workers that were reported to the jobs, and the end of each exclusion. */
  #reportedUntilMs: ReadonlyMap<WorkerName, number> = new Map();
  #isPlanDue = false;
  #isClosed = false;

  constructor(context: LeaderContext, options: PlannerOptions) {
    const { scheduler } = context.state;
    this.#context = context;
    this.#options = options;
    this.#speeds = new AttemptClock(scheduler, (attempt) => this.#sizeOf(attempt));
    this.#health = new WorkerHealth(scheduler);
  }

  /** Workers that are excluded for a while, and why. */
  get excluded(): readonly ExcludedWorker[] {
    return this.#health.excluded(this.#nowMs);
  }

  /** Takes the effects of one command. */
  applied(effects: readonly ClusterEffect[]): void {
    this.#health.applied(effects, this.#nowMs);
    for (const effect of effects) {
      if (effect.type === "attempt-ended") {
        this.#memory.ended(effect, this.#context.state.scheduler, this.#nowMs);
      }
      switch (effect.type) {
        case "attempt-assigned":
        case "attempt-ended":
        case "phase-completed":
        case "job-ended":
          this.#speeds.applied(effect, this.#nowMs);
      }
    }
  }

  /**
   * Records how much of its input an attempt has read. The scheduler uses this to find stragglers.
   */
  progressed({ attempt: ref, bytes }: AttemptProgress): void {
    const { phase } = ref;
    if (phase === "sample") return;
    const attempt = attemptOf(this.#context.state.scheduler, { ...ref, phase });
    const sizeBytes = attempt === undefined ? 0 : this.#sizeOf(attempt);
    if (sizeBytes > 0) this.#speeds.progressed(attempt!, bytes / sizeBytes, this.#nowMs);
  }

  /** The bytes of an attempt's input. 0 if the driver has not planned the step yet. */
  #sizeOf({ job, phase, task }: AttemptState): number {
    if (phase === "reduce") return this.#options.shares.bytesOf(job, task);
    return plannedStep(this.#context, job)?.plan.splits[task]?.sizeBytes ?? 0;
  }

  /** Plans soon, because there may be something to assign. */
  planSoon(): void {
    if (this.#isPlanDue) return;
    this.#isPlanDue = true;
    queueMicrotask(() => {
      if (!this.#options.isBusy()) this.planIfDue();
    });
  }

  /**
   * Plans, if something has changed. To be called only while no assignment is on its way to the
   * log, so that no task is assigned twice.
   */
  planIfDue(): void {
    if (!this.#isPlanDue || this.#isClosed) return;
    const { roster, samples } = this.#options;
    this.#isPlanDue = false;
    samples.assign([...roster.sessions.values()]);
    if (roster.reusable.assign()) {
      // The other tasks are planned when the log has these assignments.
      this.#isPlanDue = true;
      return;
    }
    const liveness = this.#liveness();
    for (const command of plan(this.#context.state.scheduler, liveness, this.#nowMs)) {
      this.#context.propose(command);
      // One call returns a limited number of commands: there may be more.
      this.#isPlanDue = true;
    }
  }

  close(): void {
    this.#isClosed = true;
  }

  get #nowMs(): number {
    return this.#context.clock.nowMs();
  }

  #liveness(): Liveness {
    const { roster, shares } = this.#options;
    const free = new Map<WorkerId, number>();
    const queueLimit = new WorkerQueueLimit(this.#context.state.scheduler, this.#speeds);
    const { excluded } = this;
    this.#reportExcluded(excluded);
    for (const session of roster.sessions.values()) {
      const room = roster.roomOf(session, queueLimit);
      if (room > 0) free.set(workerId(session.incarnation), room);
    }
    return {
      free,
      excluded: new Set(excluded.map(({ worker }) => worker)),
      // A step cannot be assigned before its driver has planned it again.
      isReady: (job) => plannedStep(this.#context, job) !== undefined,
      speeds: this.#speeds,
      regionShares: (job, partition) => shares.of(job, partition),
      memory: this.#memory,
    };
  }

  /** Reports each exclusion once, to all clients that follow a job. */
  #reportExcluded(excluded: readonly ExcludedWorker[]): void {
    for (const exclusion of excluded) {
      const { worker, untilMs } = exclusion;
      if (this.#reportedUntilMs.get(worker) === untilMs) continue;
      const message = `Worker ${worker} is excluded. ${exclusionInWords(exclusion, this.#nowMs)}`;
      this.#context.logEvent("worker-excluded", message);
      for (const job of this.#context.active.keys()) {
        this.#context.recordEvent(job, { type: "warning", message });
      }
    }
    this.#reportedUntilMs = new Map(excluded.map(({ worker, untilMs }) => [worker, untilMs]));
  }
}

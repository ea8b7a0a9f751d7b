/**
 * What planning remembers between calls: how long a job has waited for a slot near its input, which
 * attempts were found slow by the last search, when reduces were last preempted, and which lost
 * tasks must wait before their retry.
 */

import type { AttemptEndEffect } from "../effect.ts";
import { type JobState, type Phase, phaseOf, type SchedulerState } from "../state.ts";
import { NearMaps } from "./near-maps.ts";
import { Pauses } from "./pauses.ts";
import type { Straggler } from "./stragglers.ts";

export class PlanMemory {
  readonly #jobs = new WeakMap<JobState, JobMemory>();

  of(job: JobState): JobMemory {
    let memory = this.#jobs.get(job);
    if (memory === undefined) {
      memory = new JobMemory(job);
      this.#jobs.set(job, memory);
    }
    return memory;
  }

  /** An attempt has ended. The state is already updated. */
  ended({ attempt }: AttemptEndEffect, state: SchedulerState, nowMs: number): void {
    const job = state.active.get(attempt.job);
    if (attempt.state !== "lost" || job === undefined) return;
    this.of(job).pauses.lost(phaseOf(job, attempt.phase).tasks[attempt.task]!, nowMs);
  }
}

/** The planning state of one job. */
export class JobMemory {
  /** Undefined if no host or rack of the job's input is known. */
  readonly nearMaps: NearMaps | undefined;
  readonly pauses = new Pauses();
  /** When reduces of the job were last preempted. */
  preemptedMs = Number.NEGATIVE_INFINITY;
  readonly stragglers: Record<Phase, StragglersSeen> = {
    map: { seenMs: Number.NEGATIVE_INFINITY, attempts: [] },
    reduce: { seenMs: Number.NEGATIVE_INFINITY, attempts: [] },
  };

  constructor(job: JobState) {
    this.nearMaps = job.mapHosts.length === 0 ? undefined : new NearMaps(job);
  }
}

/** The slow attempts of a phase that the last search found. */
export interface StragglersSeen {
  seenMs: number;
  attempts: readonly Straggler[];
}

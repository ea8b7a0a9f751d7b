/**
 * Counts the incidents of each worker: failed or lost attempts, lost map outputs, and its own
 * death. A worker with many incidents is excluded for a while (`scheduler/liveness/exclusion.ts`).
 * This data is only in the leader's memory.
 */

import type { WorkerId, WorkerName } from "../../../../base/ids.ts";
import { durationInWords } from "../../../../base/wording/duration.ts";
import { type ExcludedWorker, Exclusion } from "../../../../engine/scheduler/liveness/exclusion.ts";
import type {
  AttemptState,
  SchedulerState,
  WorkerState,
} from "../../../../engine/scheduler/state.ts";
import type { ClusterEffect } from "../../state/cluster-effect.ts";

export class WorkerHealth {
  readonly #state: SchedulerState;
  readonly #exclusion = new Exclusion();

  constructor(state: SchedulerState) {
    this.#state = state;
  }

  /** Takes the effects of one command. */
  applied(effects: readonly ClusterEffect[], nowMs: number): void {
    for (const effect of effects) {
      switch (effect.type) {
        case "attempt-ended":
          if (effect.why === "reported") this.#ended(effect.attempt, nowMs);
          break;
        case "worker-lost":
          if (effect.how === "lost") this.#died(effect.worker, effects, nowMs);
          break;
        case "map-output-lost":
          this.#outputLost(effect.attempt, nowMs);
          break;
      }
    }
  }

  /** The workers that are excluded now. */
  excluded(nowMs: number): readonly ExcludedWorker[] {
    return this.#exclusion.excluded(this.#state.workers.byName.keys(), nowMs);
  }

  #ended(attempt: AttemptState, nowMs: number): void {
    const worker = this.#nameOf(attempt.worker);
    const { state } = attempt;
    if (worker === undefined) return;
    if (state === "succeeded") this.#exclusion.succeeded(worker, nowMs);
    if (state === "failed" || state === "lost") {
      this.#exclusion.addIncident(worker, { kind: state, tasks: [taskOf(attempt)] }, nowMs);
    }
  }

  /**
   * Counts the loss of a worker as one incident, which lists all tasks that ran there. The tasks
   * are found in the other effects of the same command.
   */
  #died({ id, name }: WorkerState, effects: readonly ClusterEffect[], nowMs: number): void {
    const tasks: string[] = [];
    for (const effect of effects) {
      if (effect.type !== "attempt-ended" || effect.why !== "worker-lost") continue;
      if (effect.attempt.worker === id) tasks.push(taskOf(effect.attempt));
    }
    this.#exclusion.addIncident(name, { kind: "died", tasks }, nowMs);
  }

  /**
   * Counts a lost map output as an incident of its worker, if the worker is live. The loss of a
   * worker already is an incident, which includes its map outputs.
   */
  #outputLost(attempt: AttemptState, nowMs: number): void {
    const worker = this.#nameOf(attempt.worker);
    if (worker === undefined) return;
    this.#exclusion.addIncident(worker, { kind: "unfetchable", tasks: [taskOf(attempt)] }, nowMs);
  }

  #nameOf(worker: WorkerId): WorkerName | undefined {
    return this.#state.workers.live.get(worker)?.name;
  }
}

function taskOf({ job, phase, task }: AttemptState): string {
  return `${job} ${phase} ${task}`;
}

/** Why a worker is excluded, and for how long. */
export function exclusionInWords({ untilMs, reason }: ExcludedWorker, nowMs: number): string {
  return `${reason} It gets no attempts for ${durationInWords(Math.max(0, untilMs - nowMs))}.`;
}

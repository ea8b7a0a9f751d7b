/**
 * Tracks the map outputs that a worker has found on its disk after a restart. When such a map must
 * run, the leader assigns it to that worker, which only verifies the output and reports it. In the
 * log, this is a normal attempt.
 *
 * This state is only in the leader's memory. Workers report these maps whenever they register.
 */

import { attemptNumber, type Incarnation, type JobId, workerId } from "../../../../base/ids.ts";
import type { FinishedMaps } from "../../../rpc/wire/from-worker.ts";
import { workerOf } from "../../state/cluster-state.ts";
import { type LeaderContext, plannedStep } from "../leader-context.ts";

export class ReusableMaps {
  readonly #context: Pick<LeaderContext, "state" | "active" | "propose">;
  readonly #workers = new Map<Incarnation, Map<JobId, Set<number>>>();

  constructor(context: Pick<LeaderContext, "state" | "active" | "propose">) {
    this.#context = context;
  }

  /** Takes the finished maps that a worker reports when it registers. */
  found(worker: Incarnation, finished: readonly FinishedMaps[]): void {
    const jobs = new Map(finished.map(({ job, tasks }) => [job, new Set<number>(tasks)]));
    if (jobs.size > 0) this.#workers.set(worker, jobs);
    else this.#workers.delete(worker);
  }

  workerEnded(worker: Incarnation): void {
    this.#workers.delete(worker);
  }

  /** Returns the jobs for which a worker has such outputs. */
  jobsOf(worker: Incarnation): readonly JobId[] {
    return [...(this.#workers.get(worker)?.keys() ?? [])];
  }

  /** Forgets a job that has ended. Returns whether the worker had outputs for it. */
  forget(worker: Incarnation, job: JobId): boolean {
    return this.#workers.get(worker)?.delete(job) === true;
  }

  /** Assigns the reusable maps that are idle. Returns whether there were any. */
  assign(): boolean {
    let hasAssigned = false;
    for (const [worker, jobs] of this.#workers) {
      if (workerOf(this.#context.state, worker) === undefined) continue;
      for (const [job, tasks] of jobs) {
        if (this.#assignAll(worker, job, tasks)) hasAssigned = true;
      }
    }
    return hasAssigned;
  }

  #assignAll(worker: Incarnation, job: JobId, tasks: Set<number>): boolean {
    const { state, propose } = this.#context;
    const map = state.scheduler.active.get(job)?.map;
    // A step cannot be assigned before its driver has planned it again.
    const isReady = plannedStep(this.#context, job) !== undefined;
    // A map that a worker has finished was attempted before, so it waits in `retry`.
    if (map === undefined || !isReady || map.retry.size === 0) return false;
    let hasAssigned = false;
    for (const index of tasks) {
      const task = map.tasks[index];
      if (task?.state !== "idle") continue;
      tasks.delete(index);
      hasAssigned = true;
      const attempt = attemptNumber(task.nextAttempt);
      const ref = { job, phase: "map", task: task.index, attempt } as const;
      propose({ type: "assign-task", ...ref, worker: workerId(worker), backup: false });
    }
    return hasAssigned;
  }
}

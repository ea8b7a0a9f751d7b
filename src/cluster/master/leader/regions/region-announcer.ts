/**
 * Tells running reduce attempts where to fetch the output of each completed map, and which map
 * outputs are lost.
 */

import type { Incarnation, TaskIndex } from "../../../../base/ids.ts";
import type { AttemptRef } from "../../../../engine/scheduler/command.ts";
import { type AttemptState, type JobState, winnerOf } from "../../../../engine/scheduler/state.ts";
import { LOCATIONS_MAX } from "../../../rpc/limits.ts";
import type { AnyAttemptRef } from "../../../rpc/wire/attempt.ts";
import type { RegionLocation } from "../../../rpc/wire/from-master.ts";
import type { RegionSource } from "../../../rpc/wire/region.ts";
import type { ClusterEffect } from "../../state/cluster-effect.ts";
import { type ClusterState, incarnationOf, workerOf } from "../../state/cluster-state.ts";
import { type PackedResult, regionAt } from "../../state/task-result.ts";
import type { WorkerSession } from "../workers/worker-session.ts";

export class RegionAnnouncer {
  readonly #state: ClusterState;
  readonly #sessions: ReadonlyMap<Incarnation, WorkerSession>;

  constructor(state: ClusterState, sessions: ReadonlyMap<Incarnation, WorkerSession>) {
    this.#state = state;
    this.#sessions = sessions;
  }

  /**
   * Announces all regions that are available to a reduce attempt. There may be a million, so they
   * take several messages.
   */
  announceAll(session: WorkerSession, { job, phase, task }: AnyAttemptRef): void {
    const state = this.#state.scheduler.jobs.get(job);
    if (phase !== "reduce" || state === undefined) return;
    const sources = new Map<string, RegionSource>();
    let locations: RegionLocation[] = [];
    const sendLocations = () => {
      if (locations.length === 0) return;
      session.send({ type: "region-locations", job, partition: task, locations });
      locations = [];
    };
    for (const map of state.map.tasks) {
      const location = map && this.#locationOf(state, map.index, task, sources);
      if (location !== undefined) locations.push(location);
      if (locations.length === LOCATIONS_MAX) sendLocations();
    }
    sendLocations();
  }

  /** Announces the output of one map to the running reduces. */
  announceOne(state: JobState, mapTask: TaskIndex): void {
    for (const { session, ref } of this.#runningReduces(state)) {
      const location = this.#locationOf(state, mapTask, ref.task, new Map());
      if (location === undefined) continue;
      const { job, task: partition } = ref;
      session.send({ type: "region-locations", job, partition, locations: [location] });
    }
  }

  /** Tells the running reduces which map outputs a command has marked as lost, in one message. */
  announceLost(effects: readonly ClusterEffect[]): void {
    const lost = new Map<JobState, AttemptState[]>();
    for (const effect of effects) {
      if (effect.type !== "map-output-lost") continue;
      const job = this.#state.scheduler.jobs.get(effect.attempt.job);
      if (job !== undefined) lost.set(job, [...(lost.get(job) ?? []), effect.attempt]);
    }
    for (const [job, attempts] of lost) this.#announceLost(job, attempts);
  }

  #announceLost(state: JobState, lost: readonly AttemptState[]): void {
    const regions = lost.map(({ task, attempt }) => ({ mapTask: task, mapAttempt: attempt }));
    const sessions = new Set(this.#runningReduces(state).map(({ session }) => session));
    for (const session of sessions) session.send({ type: "lost-regions", job: state.id, regions });
  }

  #runningReduces(state: JobState): { session: WorkerSession; ref: AttemptRef }[] {
    const found: { session: WorkerSession; ref: AttemptRef }[] = [];
    for (const session of this.#sessions.values()) {
      for (const ref of session.attempts) {
        if (ref.job === state.id && ref.phase === "reduce") {
          found.push({ session, ref: ref as AttemptRef });
        }
      }
    }
    return found;
  }

  #locationOf(
    state: JobState,
    mapTask: TaskIndex,
    partition: number,
    sources: Map<string, RegionSource>,
  ): RegionLocation | undefined {
    const task = state.map.tasks[mapTask];
    const winner = winnerOf(task);
    if (task === undefined || winner === undefined) return undefined;
    const incarnation = incarnationOf(winner.worker);
    let source = sources.get(incarnation);
    if (source === undefined) {
      const worker = workerOf(this.#state, incarnation);
      if (worker === undefined) return undefined;
      source = { worker: worker.name, incarnation, address: worker.address };
      sources.set(incarnation, source);
    }
    return {
      mapTask,
      mapAttempt: winner.attempt,
      source,
      region: regionAt(task.result as PackedResult, partition),
    };
  }
}

/**
 * What `plan` gets from the leader in addition to the state: which workers have room, how fast
 * attempts are, and what planning remembers. It is never logged. A new leader starts without it,
 * which costs only a little time.
 */

import type { JobId, TaskIndex, WorkerId, WorkerName } from "../../../base/ids.ts";
import type { PlanMemory } from "../plan/memory.ts";
import type { AttemptSpeeds } from "./attempt-speeds.ts";

/** What `plan` needs from the leader. */
export interface Liveness {
  /**
   * The workers that answer pings and have room, with the number of attempts that each can take. An
   * attempt runs at once if the worker has a free slot, and otherwise waits there. Full workers are
   * absent, so that planning costs nothing for them.
   */
  readonly free: ReadonlyMap<WorkerId, number>;
  /** Workers that get no attempts for a while. See exclusion.ts. */
  readonly excluded: ReadonlySet<WorkerName>;
  /** Whether tasks of a job can be assigned yet. Undefined if all jobs are ready. */
  readonly isReady: ((job: JobId) => boolean) | undefined;
  /** The speeds of attempts. Without them, no backups are made. See attempt-clock.ts. */
  readonly speeds: AttemptSpeeds | undefined;
  /**
   * The workers that hold the most bytes of a partition, in decreasing order. A few are enough. If
   * this function is undefined, reduces are placed anywhere.
   */
  readonly regionShares: ((job: JobId, partition: TaskIndex) => readonly RegionShare[]) | undefined;
  /** One `PlanMemory` for as long as the leader leads. */
  readonly memory: PlanMemory;
}

/** The share of a partition's bytes that is on a worker, in [0, 1]. */
export interface RegionShare {
  readonly worker: WorkerId;
  readonly share: number;
}

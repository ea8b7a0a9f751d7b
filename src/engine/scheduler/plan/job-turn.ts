/**
 * Chooses a job's next task, and the worker for it, during one round of planning (a call of
 * `plan`).
 */

import type { JobId } from "../../../base/ids.ts";
import { attemptNumber, type TaskIndex, taskIndex, type WorkerId } from "../../../base/ids.ts";
import type { AssignTask } from "../command.ts";
import type { AttemptState, JobState, Phase, TaskState, WorkerState } from "../state.ts";
import type { JobMemory } from "./memory.ts";
import { NearMapsRound } from "./near-maps.ts";
import { PhaseTurn } from "./phase-turn.ts";
import type { Round } from "./round.ts";
import { findStragglers, type Straggler } from "./stragglers.ts";

/**
 * While maps are waiting, reduces may take this share of the job's slots, to fetch regions early.
 */
const EARLY_REDUCES_SHARE = 1 / 4;
/** How often to look for slow attempts. */
const STRAGGLERS_INTERVAL_MS = 1000;
/**
 * How many attempts of a task may fail or be lost on one worker. Then the task waits for another
 * worker.
 */
const FAILURES_ON_WORKER_MAX = 2;
/**
 * How often a map's output on one worker may turn out to be unfetchable. Then the map waits for
 * another worker, because a new output on the same worker could not be fetched either.
 */
const LOST_OUTPUTS_ON_WORKER_MAX = 1;
const NO_WORKERS: readonly WorkerId[] = [];

export class JobTurn {
  readonly job: JobState;
  /** The job's position in the order of submission. */
  readonly order: number;
  readonly maps: PhaseTurn;
  readonly reduces: PhaseTurn;
  #nearMaps: NearMapsRound | undefined;
  readonly #memory: JobMemory;
  readonly #round: Round;

  constructor(job: JobState, order: number, memory: JobMemory, round: Round) {
    this.job = job;
    this.order = order;
    this.#memory = memory;
    this.#round = round;
    this.maps = new PhaseTurn("map", job.map, () => this.#stragglers("map"));
    this.reduces = new PhaseTurn("reduce", job.reduce, () => this.#stragglers("reduce"));
  }

  /** The number of the job's running and queued attempts, including this round's assignments. */
  get held(): number {
    return this.maps.held + this.reduces.held;
  }

  /** The next task that the job runs in a free slot. Undefined if there is none in this round. */
  next(): AssignTask | undefined {
    return (
      this.#backup(this.maps, true) ??
      this.#backup(this.reduces, true) ??
      this.#earlyReduce() ??
      this.#map() ??
      // Backups of maps come before reduces, which would hold a slot and wait for the same map.
      this.#backup(this.maps, false) ??
      this.#lateReduce() ??
      this.#backup(this.reduces, false)
    );
  }

  /**
   * Finds the map backups that got no slot in this round, and returns for each the workers that it
   * must avoid. Returns an empty list while other maps are waiting.
   */
  backupsWithoutSlot(): (readonly WorkerId[])[] {
    const { maps } = this;
    const { free, backupsLeft } = this.#round;
    if (maps.waiting > 0 || !this.#mayBackUp(maps)) return [];
    return maps.stragglersWithoutBackup
      .map(({ attempt }) => badWorkersForBackup(attempt, maps.phase.tasks[attempt.task]!))
      .filter((badWorkers) => free.roomiest(badWorkers) === undefined)
      .slice(0, backupsLeft);
  }

  #map(): AssignTask | undefined {
    const retry = this.#retry(this.maps, () => undefined);
    if (retry !== undefined) return retry;
    const { nearMaps } = this.#memory;
    if (nearMaps === undefined) return this.#assign(this.maps, this.maps.nextFresh(), undefined);
    if (this.maps.waiting === 0) return undefined;
    const { free, nowMs } = this.#round;
    this.#nearMaps ??= new NearMapsRound(nearMaps, this.job.map.fresh, free, nowMs);
    const assignment = this.#nearMaps.next();
    return assignment && this.#assign(this.maps, assignment.task, assignment.worker);
  }

  #earlyReduce(): AssignTask | undefined {
    if (this.maps.waiting === 0) return undefined;
    const allowed = Math.floor(this.#round.slotsOf(this.held, 1) * EARLY_REDUCES_SHARE);
    return this.reduces.held < allowed ? this.#reduce() : undefined;
  }

  #lateReduce(): AssignTask | undefined {
    return this.maps.waiting > 0 ? undefined : this.#reduce();
  }

  #reduce(): AssignTask | undefined {
    const { map, mapsBeforeReduces, id } = this.job;
    if (map.completed < mapsBeforeReduces) return undefined;
    const nearest = (task: number) => preferredWorker(id, taskIndex(task), this.#round);
    const retry = this.#retry(this.reduces, nearest);
    if (retry !== undefined) return retry;
    const task = this.reduces.nextFresh();
    return task < 0 ? undefined : this.#assign(this.reduces, task, nearest(task));
  }

  /** Assigns the first task to retry for which a suitable worker has room. */
  #retry(
    turn: PhaseTurn,
    preferred: (task: number) => WorkerState | undefined,
  ): AssignTask | undefined {
    for (let task = turn.nextRetry(); task >= 0; task = turn.nextRetry()) {
      if (this.#memory.pauses.has(turn.phase.tasks[task]!, this.#round.nowMs)) {
        turn.skip(task);
        continue;
      }
      const command = this.#assign(turn, task, preferred(task));
      if (command !== undefined) return command;
      turn.awaitBetterWorker(task);
    }
    return undefined;
  }

  /**
   * Assigns an idle task to the preferred worker, or to the one with the most room. Workers on
   * which the task never failed come first.
   */
  #assign(
    turn: PhaseTurn,
    task: number,
    preferred: WorkerState | undefined,
  ): AssignTask | undefined {
    if (task < 0) return undefined;
    const { free } = this.#round;
    const state = turn.phase.tasks[task];
    const avoided = workersThatFailed(state);
    const worker =
      preferred !== undefined && !avoided.includes(preferred.id)
        ? preferred
        : (free.roomiest(avoided) ?? free.roomiest(this.#barredWorkers(state)));
    if (worker === undefined) return undefined;
    turn.assigned(task);
    return this.#command(turn.name, taskIndex(task), state, worker, false);
  }

  /**
   * The workers on which a task has failed too often, for example because their disk is full. As
   * long as there are other workers, the task waits for one of them. So one faulty machine cannot
   * fail a job.
   */
  #barredWorkers(task: TaskState | undefined): readonly WorkerId[] {
    const failed = workersThatFailed(task);
    if (failed.length === 0) return NO_WORKERS;
    const { attemptsMax } = this.job.limits;
    const onWorkerMax =
      task?.wasCompleted === true ? LOST_OUTPUTS_ON_WORKER_MAX : FAILURES_ON_WORKER_MAX;
    const triesMax = Math.min(onWorkerMax, attemptsMax / 2);
    const barred = failed.filter((id) => failed.filter((each) => each === id).length >= triesMax);
    const { state, liveness } = this.#round;
    for (const { id, name } of state.workers.live.values()) {
      if (!barred.includes(id) && !liveness.excluded.has(name)) return barred;
    }
    return NO_WORKERS;
  }

  /**
   * Assigns a backup for a slow attempt. An attempt that is far behind gets its backup at any time.
   * Other slow attempts get theirs only when no task is waiting.
   */
  #backup(turn: PhaseTurn, mustBeFarBehind: boolean): AssignTask | undefined {
    const round = this.#round;
    if (!this.#mayBackUp(turn)) return undefined;
    if (!mustBeFarBehind && turn.waiting > 0) return undefined;
    let straggler = turn.nextStraggler(mustBeFarBehind);
    while (straggler !== undefined) {
      const { attempt } = straggler;
      const task = turn.phase.tasks[attempt.task]!;
      const worker = round.free.roomiest(badWorkersForBackup(attempt, task));
      if (worker !== undefined) {
        turn.backupAssigned(task.index);
        round.backupsLeft--;
        return this.#command(turn.name, task.index, task, worker, true);
      }
      straggler = turn.nextStraggler(mustBeFarBehind);
    }
    return undefined;
  }

  #mayBackUp({ name, held }: PhaseTurn): boolean {
    const { speculation, map } = this.job;
    if (!speculation || this.#round.backupsLeft <= 0 || held === 0) return false;
    // Until all maps are completed, a reduce may only seem slow, because it waits for them.
    return name === "map" || map.completed === map.count;
  }

  #stragglers(phase: Phase): readonly Straggler[] {
    const { nowMs, liveness, state } = this.#round;
    if (liveness.speeds === undefined) return [];
    const seen = this.#memory.stragglers[phase];
    if (nowMs - seen.seenMs >= STRAGGLERS_INTERVAL_MS) {
      seen.seenMs = nowMs;
      seen.attempts = findStragglers(this.job, phase, liveness.speeds, nowMs, state.workers.slots);
    }
    return seen.attempts;
  }

  #command(
    phase: Phase,
    task: TaskIndex,
    state: TaskState | undefined,
    { id: worker }: WorkerState,
    backup: boolean,
  ): AssignTask {
    const attempt = state?.nextAttempt ?? attemptNumber(0);
    return { type: "assign-task", job: this.job.id, phase, task, attempt, worker, backup };
  }
}

/** The workers on which a backup of this attempt cannot run, or is likely to fail. */
function badWorkersForBackup({ worker }: AttemptState, task: TaskState): readonly WorkerId[] {
  return [worker, ...workersThatFailed(task)];
}

/** The workers on which attempts of a task have failed or were lost. */
function workersThatFailed(task: TaskState | undefined): readonly WorkerId[] {
  if (task === undefined) return NO_WORKERS;
  return task.attempts
    .filter(({ state }) => state === "failed" || state === "lost")
    .map(({ worker }) => worker);
}

/**
 * A worker is preferred only if it has at least this share of the partition's bytes.
 */
const SHARE_MIN = 0.1;
/** That share must also be at least this many times an equal share. */
const TIMES_EQUAL_SHARE_MIN = 1.25;
/** How many workers to look at. At most this many can have `SHARE_MIN` each. */
const WORKERS_MAX = 1 / SHARE_MIN;

/**
 * Chooses the worker for a reduce. A worker with room is preferred if it holds a clearly larger
 * share of the reduce's input than the average worker.
 * Returns undefined if any worker will do.
 */
function preferredWorker(
  job: JobId,
  partition: TaskIndex,
  { state, liveness, free }: Round,
): WorkerState | undefined {
  const shares = liveness.regionShares?.(job, partition) ?? [];
  const shareMin = Math.max(SHARE_MIN, TIMES_EQUAL_SHARE_MIN / state.workers.live.size);
  for (const { worker: id, share } of shares.slice(0, WORKERS_MAX)) {
    if (share < shareMin) return undefined;
    const worker = state.workers.live.get(id);
    if (worker !== undefined && free.has(worker)) return worker;
  }
  return undefined;
}

/**
 * A `Transition` makes the changes of one command to the scheduler's state. Its methods keep the
 * tasks, counts and indices of the state consistent, and collect the effects. Every change of a
 * task goes through here, so that snapshots are notified before it.
 */

import { assert } from "../../base/assert.ts";
import { attemptNumber, type JobId, taskIndex } from "../../base/ids.ts";
import type { AssignTask } from "./command.ts";
import type { AttemptEndReason, Effect } from "./effect.ts";
import {
  type AttemptState,
  hasEnded,
  type JobFailure,
  type JobState,
  type JobStatus,
  keepsMapOutputs,
  type Phase,
  type PhaseState,
  phaseOf,
  type SchedulerState,
  type TaskState,
  type WorkerState,
} from "./state.ts";

/** How many attempts a task remembers. The bound limits its memory, and is enough for reports. */
const ATTEMPTS_KEPT_MAX = 10;

export class Transition {
  readonly state: SchedulerState;
  readonly effects: Effect[] = [];

  constructor(state: SchedulerState) {
    this.state = state;
  }

  /** Must be called before a task changes. */
  willChange(job: JobState, phase: Phase, task: number): void {
    for (const observer of this.state.observers) observer.willChange(job, phase, taskIndex(task));
  }

  startAttempt(job: JobState, worker: WorkerState, command: AssignTask): void {
    this.willChange(job, command.phase, command.task);
    const phase = phaseOf(job, command.phase);
    const task = phase.tasks[command.task] ?? addTaskState(phase, command.task);
    if (task.state === "idle") {
      phase.fresh.delete(task.index);
      phase.retry.delete(task.index);
      phase.inProgress++;
      task.state = "in-progress";
    }
    const attempt: AttemptState = {
      job: job.id,
      phase: command.phase,
      task: task.index,
      attempt: task.nextAttempt,
      worker: worker.id,
      backup: command.backup,
      serial: this.state.assignments++,
      state: "running",
    };
    task.nextAttempt = attemptNumber(task.nextAttempt + 1);
    // A new array by concat(): arrays that grow in place reserve room for 16 more items.
    task.attempts = withRoomForOne(task.attempts).concat(attempt);
    phase.attempts++;
    if (attempt.backup) phase.backups++;
    phase.running.add(attempt);
    worker.running.add(attempt);
    this.effects.push({ type: "attempt-assigned", attempt });
  }

  /** Ends a running attempt. The caller updates its task. */
  endAttempt(
    attempt: AttemptState,
    how: Exclude<AttemptState["state"], "running">,
    why: AttemptEndReason,
  ): void {
    const job = this.state.active.get(attempt.job);
    assert(job !== undefined && attempt.state === "running", "only a running attempt can end");
    this.willChange(job, attempt.phase, attempt.task);
    attempt.state = how;
    phaseOf(job, attempt.phase).running.delete(attempt);
    this.state.workers.live.get(attempt.worker)?.running.delete(attempt);
    this.effects.push({ type: "attempt-ended", attempt, why });
  }

  /** Makes a task idle after an attempt has ended without a result, unless another attempt runs. */
  requeueIfNoneRuns(job: JobState, task: TaskState, { phase }: AttemptState): void {
    if (task.attempts.some(({ state }) => state === "running")) return;
    const { retry } = phaseOf(job, phase);
    task.state = "idle";
    phaseOf(job, phase).inProgress--;
    retry.add(task.index);
  }

  /** Completes a task. The first success wins, and other running attempts are killed. */
  complete(job: JobState, task: TaskState, winner: AttemptState): void {
    const phase = phaseOf(job, winner.phase);
    this.endAttempt(winner, "succeeded", "reported");
    for (const other of task.attempts) {
      if (other.state === "running") this.endAttempt(other, "killed", "lost-race");
    }
    task.state = "completed";
    phase.inProgress--;
    phase.completed++;
    if (!task.wasCompleted) phase.everCompleted++;
    task.wasCompleted = true;
    if (winner.phase === "map" && keepsMapOutputs(job)) this.#keepOutput(winner);
    this.effects.push({ type: "task-completed", winner, task });
    if (phase.completed === phase.count) {
      this.effects.push({ type: "phase-completed", job, phase: winner.phase });
    }
  }

  #keepOutput(winner: AttemptState): void {
    const { outputs } = this.state.workers.live.get(winner.worker)!;
    const ofJob = outputs.get(winner.job);
    if (ofJob === undefined) outputs.set(winner.job, new Set([winner]));
    else ofJob.add(winner);
  }

  /** The output of a completed map is lost: the map must run again. */
  loseOutput(job: JobState, winner: AttemptState): void {
    this.willChange(job, "map", winner.task);
    const outputs = this.state.workers.live.get(winner.worker)?.outputs;
    const ofJob = outputs?.get(job.id);
    ofJob?.delete(winner);
    if (ofJob?.size === 0) outputs?.delete(job.id);
    winner.state = "lost";
    job.map.tasks[winner.task]!.state = "idle";
    job.map.completed--;
    job.map.retry.add(winner.task);
    this.effects.push({ type: "map-output-lost", attempt: winner });
  }

  /**
   * Ends the job if its last reduce is completed, even if map outputs were lost since. A job
   * without reduces ends when its last map is completed.
   */
  endIfDone(job: JobState): void {
    if (hasEnded(job)) return;
    const last = job.reduce.count > 0 ? job.reduce : job.map;
    if (last.completed === last.count) this.endJob(job, "done", undefined);
  }

  endJob(job: JobState, how: Exclude<JobStatus, "running">, failure: JobFailure | undefined): void {
    for (const phase of [job.map, job.reduce]) {
      for (const attempt of [...phase.running]) {
        this.endAttempt(attempt, "killed", "job-ended");
        phase.tasks[attempt.task]!.state = "idle";
      }
      phase.inProgress = 0;
      phase.retry.clear();
      phase.fresh.clear();
    }
    for (const worker of this.state.workers.live.values()) worker.outputs.delete(job.id);
    job.status = how;
    job.jobFailure = failure;
    this.state.active.delete(job.id);
    this.effects.push({ type: "job-ended", job });
  }

  /** Removes a job from the state. If it still runs, it is cancelled first. */
  forget(id: JobId): void {
    const job = this.state.jobs.get(id);
    if (job === undefined) return;
    if (!hasEnded(job)) this.endJob(job, "cancelled", undefined);
    this.state.jobs.delete(id);
    this.effects.push({ type: "job-forgotten", job: id });
  }
}

/** Creates the state of a task, when it is first attempted. */
function addTaskState(phase: PhaseState, index: number): TaskState {
  const task: TaskState = {
    index: taskIndex(index),
    state: "idle",
    wasCompleted: false,
    nextAttempt: attemptNumber(0),
    attempts: [],
    result: undefined,
    skipped: 0,
    trouble: undefined,
  };
  phase.tasks[index] = task;
  phase.attempted++;
  return task;
}

/** Makes room for one more attempt by dropping the oldest failed, lost or killed attempt. */
function withRoomForOne(attempts: readonly AttemptState[]): readonly AttemptState[] {
  if (attempts.length < ATTEMPTS_KEPT_MAX) return attempts;
  const oldest = attempts.find(({ state }) => state !== "running" && state !== "succeeded");
  return attempts.filter((attempt) => attempt !== oldest);
}

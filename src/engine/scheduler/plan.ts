/**
 * Plans what to do next: turns the state, and what the leader knows of the workers, into commands.
 * These have no effect until they are applied. Only the leader calls this: after every change, and
 * at least every `PLAN_INTERVAL_MS`, but not before the commands of the last call are applied. It
 * reads the state, and changes only `liveness.memory`.
 */

import { type JobId, ownerOf } from "../../base/ids.ts";
import type { AssignTask, KillAttempt } from "./command.ts";
import type { Liveness } from "./liveness/liveness.ts";
import { JobTurn } from "./plan/job-turn.ts";
import { preemptReduces } from "./plan/preemption.ts";
import { Round } from "./plan/round.ts";
import type { SchedulerState } from "./state.ts";

/** The longest interval between two calls of `plan`, because some decisions depend on time. */
export const PLAN_INTERVAL_MS = 200;
/**
 * The most commands that one call returns, so that it takes little time. The next call returns the
 * others.
 */
export const PLAN_COMMANDS_MAX = 1000;

/**
 * Assigns tasks to free slots. Jobs of the highest priority come first, and among equals the job
 * that is furthest below its fair share. The steps of one run count as one job, and divide its
 * share in the same way. Within a job the order is: retries, maps in their order, backups of maps,
 * reduces, backups of reduces. If maps or their backups find no slot because waiting reduces hold
 * the slots, some of these reduces are preempted.
 */
export function plan(
  state: SchedulerState,
  liveness: Liveness,
  nowMs: number,
): (AssignTask | KillAttempt)[] {
  const commands: (AssignTask | KillAttempt)[] = [];
  if (state.active.size === 0) return commands;
  const round = new Round(state, liveness, nowMs);
  const turns = [...state.active.values()]
    .filter(({ id }) => liveness.isReady?.(id) ?? true)
    .map((job, order) => new JobTurn(job, order, liveness.memory.of(job), round));
  const queue = new TurnQueue(byRun(turns));
  while (round.hasRoom && commands.length < PLAN_COMMANDS_MAX) {
    const command = queue.next();
    if (command === undefined) break;
    round.assigned(command);
    commands.push(command);
  }
  for (const turn of turns)
    commands.push(...preemptReduces(turn, liveness.memory.of(turn.job), round));
  return commands;
}

/** A job, or the steps of a run that run at the same time. */
type Turn = Pick<JobTurn, "job" | "order" | "held" | "next">;

function byRun(turns: readonly JobTurn[]): Turn[] {
  const runs = new Map<JobId, JobTurn[]>();
  for (const turn of turns) {
    const run = ownerOf(turn.job.id);
    runs.set(run, [...(runs.get(run) ?? []), turn]);
  }
  return [...runs.values()].map((steps) => (steps.length === 1 ? steps[0]! : turnOfRun(steps)));
}

function turnOfRun(steps: readonly JobTurn[]): Turn {
  const queue = new TurnQueue(steps);
  const { job, order } = steps[0]!;
  return {
    job,
    order,
    get held() {
      return steps.reduce((sum, { held }) => sum + held, 0);
    },
    next: () => queue.next(),
  };
}

/**
 * A binary heap of jobs, in the order in which they get slots. A higher priority comes first, then
 * the job that holds fewer slots (it is further below its fair share), then the older job.
 */
class TurnQueue {
  readonly #heap: Turn[] = [];

  constructor(turns: Iterable<Turn>) {
    this.#heap.push(...turns);
    for (let i = this.#heap.length >> 1; i >= 0; i--) this.#sink(i);
  }

  /** The next task of the first job that has one. That job then moves to its new place. */
  next(): AssignTask | undefined {
    for (; this.#heap.length > 0; this.#drop()) {
      const command = this.#heap[0]!.next();
      if (command === undefined) continue;
      this.#sink(0);
      return command;
    }
    return undefined;
  }

  /** Removes the first job, because it has nothing to run. */
  #drop(): void {
    const last = this.#heap.pop();
    if (last === undefined || this.#heap.length === 0) return;
    this.#heap[0] = last;
    this.#sink(0);
  }

  #sink(from: number): void {
    const heap = this.#heap;
    for (let at = from; ;) {
      let child = 2 * at + 1;
      if (child >= heap.length) return;
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!isBefore(heap[child]!, heap[at]!)) return;
      [heap[at], heap[child]] = [heap[child]!, heap[at]!];
      at = child;
    }
  }
}

function isBefore(a: Turn, b: Turn): boolean {
  if (a.job.priority !== b.job.priority) return a.job.priority > b.job.priority;
  return a.held === b.held ? a.order < b.order : a.held < b.held;
}

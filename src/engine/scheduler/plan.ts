/**
 * Plans what to do next: turns the state, and what the leader knows of the workers, into commands.
 * These have no effect until they are applied. Only the leader calls this: after every change, and
 * at least every `PLAN_INTERVAL_MS`, but not before the commands of the last call are applied. It
 * reads the state, and changes only `liveness.memory`.
 */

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
 * that is furthest below its fair share. Within a job the order is: retries, maps in their order,
 * backups of maps, reduces, backups of reduces. If maps or their backups find no slot because
 * waiting reduces hold the slots, some of these reduces are preempted.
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
  const queue = new TurnQueue(turns);
  while (round.hasRoom && commands.length < PLAN_COMMANDS_MAX) {
    const turn = queue.first;
    if (turn === undefined) break;
    const command = turn.next();
    if (command === undefined) {
      queue.drop();
      continue;
    }
    round.assigned(command);
    commands.push(command);
    queue.reorder();
  }
  for (const turn of turns)
    commands.push(...preemptReduces(turn, liveness.memory.of(turn.job), round));
  return commands;
}

/**
 * A binary heap of jobs, in the order in which they get slots. A higher priority comes first, then
 * the job that holds fewer slots (it is further below its fair share), then the older job.
 */
class TurnQueue {
  readonly #heap: JobTurn[] = [];

  constructor(turns: Iterable<JobTurn>) {
    this.#heap.push(...turns);
    for (let i = this.#heap.length >> 1; i >= 0; i--) this.#sink(i);
  }

  get first(): JobTurn | undefined {
    return this.#heap[0];
  }

  /** The first job has got a slot: moves it to its new place. */
  reorder(): void {
    this.#sink(0);
  }

  /** Removes the first job, because it has nothing to run. */
  drop(): void {
    const last = this.#heap.pop();
    if (last === undefined || this.#heap.length === 0) return;
    this.#heap[0] = last;
    this.#sink(0);
  }

  #sink(from: number): void {
    const heap = this.#heap;
    for (let at = from; ; ) {
      let child = 2 * at + 1;
      if (child >= heap.length) return;
      if (child + 1 < heap.length && isBefore(heap[child + 1]!, heap[child]!)) child++;
      if (!isBefore(heap[child]!, heap[at]!)) return;
      [heap[at], heap[child]] = [heap[child]!, heap[at]!];
      at = child;
    }
  }
}

function isBefore(a: JobTurn, b: JobTurn): boolean {
  if (a.job.priority !== b.job.priority) return a.job.priority > b.job.priority;
  return a.held === b.held ? a.order < b.order : a.held < b.held;
}

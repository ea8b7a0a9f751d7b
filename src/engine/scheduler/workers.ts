/**
 * Registers and ends worker incarnations. Ended incarnations are remembered, so that the leader can
 * tell a returning worker why it is refused.
 */

import { failureInWords } from "../../api/results/failure.ts";
import type { WorkerId, WorkerName } from "../../base/ids.ts";
import { WORKERS_MAX } from "../../base/limits.ts";
import type { RegisterWorker } from "./command.ts";
import { countLoss } from "./failures.ts";
import type { PastIncarnation, SchedulerState, WorkerState, WorkerTable } from "./state.ts";
import type { Transition } from "./transition.ts";

/** How many ended incarnations are remembered per worker. */
const PAST_INCARNATIONS_MAX = 16;
/**
 * For how many workers the ended incarnations are remembered. The worker whose last incarnation
 * ended longest ago is forgotten first.
 */
const PAST_NAMES_MAX = 10_000;
/** The failure of an attempt whose worker is lost. */
export const WORKER_DEATH = failureInWords(
  "lost",
  "THREAD_DIED",
  "The worker that ran it died, or fell silent.",
);

/** The status of an incarnation. `unknown` if it never registered, or ended too long ago. */
export function incarnationStatus(
  state: SchedulerState,
  worker: WorkerId,
  name: WorkerName,
): "live" | PastIncarnation["how"] | "unknown" {
  const { live, past } = state.workers;
  if (live.has(worker)) return "live";
  return past.get(name)?.find(({ id }) => id === worker)?.how ?? "unknown";
}

export function registerWorker(transition: Transition, command: RegisterWorker): void {
  const { state } = transition;
  const { worker: id, name, slots, address, host, rack } = command;
  // An ended incarnation never returns.
  if (incarnationStatus(state, id, name) !== "unknown") return;
  const before = state.workers.byName.get(name);
  if (before !== undefined) loseWorker(transition, before.id, "superseded");
  if (state.workers.live.size >= WORKERS_MAX) return;
  const worker: WorkerState = {
    id,
    name,
    slots,
    address,
    host,
    rack,
    running: new Set(),
    outputs: new Map(),
  };
  state.workers.live.set(id, worker);
  state.workers.byName.set(name, worker);
  state.workers.slots += slots;
  transition.effects.push({ type: "worker-registered", worker });
}

export function loseWorker(
  transition: Transition,
  id: WorkerId,
  how: PastIncarnation["how"],
): void {
  const { state, effects } = transition;
  const worker = state.workers.live.get(id);
  if (worker === undefined) return;
  state.workers.live.delete(id);
  state.workers.byName.delete(worker.name);
  state.workers.slots -= worker.slots;
  remember(state.workers, worker.name, { id, how });
  effects.push({ type: "worker-lost", worker, how });
  loseAttempts(transition, worker, how);
  loseOutputs(transition, worker);
}

function loseAttempts(
  transition: Transition,
  worker: WorkerState,
  how: PastIncarnation["how"],
): void {
  for (const attempt of [...worker.running]) {
    // The loss of another attempt may have ended the job.
    const job = transition.state.active.get(attempt.job);
    if (job === undefined || attempt.state !== "running") continue;
    const task = job[attempt.phase].tasks[attempt.task]!;
    transition.endAttempt(attempt, "lost", "worker-lost");
    transition.requeueIfNoneRuns(job, task, attempt);
    // A worker that was shut down was not killed by the task.
    const jobFailure = how === "left" ? undefined : countLoss(job, task, attempt, WORKER_DEATH);
    if (jobFailure !== undefined) transition.endJob(job, "failed", jobFailure);
  }
  worker.running.clear();
}

/**
 * Marks the worker's map outputs as lost, because they were on its disk. Its completed reduces stay
 * completed: their output is not stored on the worker.
 */
function loseOutputs(transition: Transition, worker: WorkerState): void {
  const outputs = [...worker.outputs.values()].flatMap((ofJob) => [...ofJob]);
  worker.outputs.clear();
  // Sorted by assignment, because a snapshot does not keep the order of these sets.
  outputs.sort((a, b) => a.serial - b.serial);
  for (const output of outputs) {
    const job = transition.state.active.get(output.job);
    if (job !== undefined) transition.loseOutput(job, output);
  }
}

function remember({ past }: WorkerTable, name: WorkerName, incarnation: PastIncarnation): void {
  const incarnations = past.get(name) ?? [];
  incarnations.push(incarnation);
  if (incarnations.length > PAST_INCARNATIONS_MAX) incarnations.shift();
  // Deleted and set again, so that the names are in the order of their latest end.
  past.delete(name);
  past.set(name, incarnations);
  if (past.size <= PAST_NAMES_MAX) return;
  const [oldest] = past.keys();
  if (oldest !== undefined) past.delete(oldest);
}

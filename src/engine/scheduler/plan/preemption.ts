/**
 * Preempts reduces that hold slots while they wait for maps, if these maps need the slots. This
 * occurs when a map output was lost, or a slow map needs a backup. The youngest reduce goes first,
 * because it has fetched the least.
 */

import type { KillAttempt } from "../command.ts";
import type { AttemptState } from "../state.ts";
import type { JobTurn } from "./job-turn.ts";
import type { JobMemory } from "./memory.ts";
import type { Round } from "./round.ts";

/**
 * The minimum time between two preemptions in one job, so that the killed reduces can free their
 * slots.
 */
const INTERVAL_MS = 1000;
/** The share of its slots that a job leaves to its reduces while maps wait. */
const REDUCES_SHARE = 1 / 2;

/**
 * The reduces of a job to preempt. To be called at the end of a round, when all free slots are
 * assigned.
 */
export function preemptReduces(turn: JobTurn, memory: JobMemory, round: Round): KillAttempt[] {
  const { job } = turn;
  if (job.reduce.running.size === 0 || round.nowMs - memory.preemptedMs < INTERVAL_MS) return [];
  const preempted = turn.maps.waiting > 0 ? forMaps(turn, memory, round) : forBackups(turn, round);
  if (preempted.length > 0) memory.preemptedMs = round.nowMs;
  return preempted.map(({ job: id, phase, task, attempt }) => ({
    type: "kill-attempt",
    job: id,
    phase,
    task,
    attempt,
  }));
}

/**
 * Chooses one reduce to kill for each waiting map, if no free slot suits the maps. Queued reduces
 * are killed too: otherwise they would take the freed slots.
 */
function forMaps(turn: JobTurn, { pauses }: JobMemory, round: Round): AttemptState[] {
  const { job, maps, reduces, held } = turn;
  if (round.hasRoom && !maps.awaitsBetterWorker) return [];
  const waiting = maps.waiting - pauses.countOf(job.map, round.nowMs);
  const beyondShare = reduces.held - Math.floor(round.slotsOf(held) * REDUCES_SHARE);
  const wanted = Math.min(waiting, beyondShare);
  const withoutSlot = Math.max(0, reduces.held - round.state.workers.slots);
  return wanted <= 0 ? [] : youngestFirst(job.reduce.running).slice(0, wanted + withoutSlot);
}

/**
 * Chooses one reduce to kill for each map backup, on a worker where that backup can run. No other
 * map is waiting, so the backup gets the slot.
 */
function forBackups(turn: JobTurn, round: Round): AttemptState[] {
  const { state, liveness } = round;
  const backups = turn.backupsWithoutSlot();
  if (backups.length === 0) return [];
  const preempted = new Set<AttemptState>();
  const reduces = youngestFirst(turn.job.reduce.running).filter(
    ({ worker }) => !liveness.excluded.has(state.workers.live.get(worker)!.name),
  );
  for (const badWorkers of backups) {
    const reduce = reduces.find(
      (each) => !preempted.has(each) && !badWorkers.includes(each.worker),
    );
    if (reduce !== undefined) preempted.add(reduce);
  }
  // Counts these backups now, so that other jobs cannot use up the limit on backups.
  round.backupsLeft -= preempted.size;
  return [...preempted];
}

/** Running attempts are in the order of their assignment. */
function youngestFirst(running: ReadonlySet<AttemptState>): AttemptState[] {
  return [...running].reverse();
}

/**
 * Chooses the worker for a reduce. A worker with room is preferred if it holds a clearly larger
 * share of the reduce's input than the average worker.
 */

import type { JobId, TaskIndex } from "../../../base/ids.ts";
import type { WorkerState } from "../state.ts";
import type { Round } from "./round.ts";

/**
 * A worker is preferred only if it has at least this share of the partition's bytes.
 */
const SHARE_MIN = 0.1;
/** That share must also be at least this many times an equal share. */
const TIMES_EQUAL_SHARE_MIN = 1.25;
/** How many workers to look at. At most this many can have `SHARE_MIN` each. */
const WORKERS_MAX = 1 / SHARE_MIN;

/** The best worker for a reduce. Undefined if any will do. */
export function preferredWorker(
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

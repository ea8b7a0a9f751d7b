/**
 * Converts workers and jobs to and from their heads, the plain data that a snapshot stores as JSON.
 * A head leaves out the tasks, and everything that can be computed from them.
 */

import {
  hasEnded,
  type JobFailure,
  type JobState,
  type LabelledTasks,
  untouchedPhase,
  type WorkerState,
} from "../state.ts";

/** A worker incarnation. */
export type WorkerHead = Omit<WorkerState, "running" | "outputs">;

export function workerHeadOf({ running: _, outputs: __, ...head }: WorkerState): WorkerHead {
  return head;
}

export function workerFrom(head: WorkerHead): WorkerState {
  return { ...head, running: new Set(), outputs: new Map() };
}

/** A job without its tasks. */
export interface JobHead extends Omit<JobState, "map" | "reduce" | "mapHosts" | "jobFailure"> {
  readonly maps: number;
  readonly reduces: number;
  /**
   * The numbers of map and reduce backups. They cannot be recomputed, because tasks remember only
   * their last attempts.
   */
  readonly backups?: readonly [number, number];
  /** `jobFailure`, or null, because JSON has no undefined. Snapshots have it under this name. */
  readonly verdict: JobFailure | null;
}

export function jobHeadOf({ map, reduce, mapHosts: _, jobFailure, ...rest }: JobState): JobHead {
  const backups = [map.backups, reduce.backups] as const;
  return { ...rest, maps: map.count, reduces: reduce.count, backups, verdict: jobFailure ?? null };
}

/** Creates the job without any attempted task. */
export function jobFrom(head: JobHead): JobState & { readonly mapHosts: LabelledTasks[] } {
  const { maps, reduces, backups = [0, 0], verdict, ...rest } = head;
  const job = {
    ...rest,
    mapHosts: [],
    jobFailure: verdict === null ? undefined : withUndefined(verdict),
    map: { ...untouchedPhase(maps), backups: backups[0] },
    reduce: { ...untouchedPhase(reduces), backups: backups[1] },
  };
  if (!hasEnded(job)) return job;
  // No task of an ended job is assigned.
  for (const phase of [job.map, job.reduce]) phase.fresh.clear();
  return job;
}

/** Restores the undefined fields, which JSON has left out. */
function withUndefined(jobFailure: JobFailure): JobFailure {
  const { failure } = jobFailure;
  return {
    ...jobFailure,
    failure: { ...failure, codeFrame: failure.codeFrame, record: failure.record },
  };
}

/**
 * The workers that are not upgraded yet. Such a worker may be unable to load a job, or may read its
 * input differently. So it gets no attempts while a newer worker is there.
 */

import type { Failure } from "../../../../api/results/failure.ts";
import { WORKER_REVISION } from "../../../../base/package-facts.ts";
import type { PlannedStep } from "../../driver/driver-message.ts";
import type { WorkerSession } from "./worker-session.ts";

export const STANDS_BY = "It runs an older version of Sheaf than other workers, and gets no tasks.";

/** The first revision that runs the steps of datasets. */
const DATASETS_REVISION = 2;

/** Whether a worker understands the setup of a step. */
export function canRun(session: WorkerSession, { output }: Pick<PlannedStep, "output">): boolean {
  return output.kind !== "files" || revisionOf(session) >= DATASETS_REVISION;
}

function revisionOf({ register }: WorkerSession): number {
  return register.revision ?? 0;
}

/** The workers that are older than the newest of them. */
export function olderThanOthers(sessions: readonly WorkerSession[]): WorkerSession[] {
  const newest = sessions.reduce((most, session) => Math.max(most, revisionOf(session)), 0);
  return sessions.filter((session) => revisionOf(session) < newest);
}

/** Adds the likely cause if an older worker rejects a job, which the leader has loaded already. */
export function withVersionHint(failure: Failure, session: WorkerSession): Failure {
  if (failure.code !== "JOB_INVALID" || revisionOf(session) >= WORKER_REVISION) return failure;
  const hint =
    `Worker ${session.name} runs an older version of Sheaf than the master, which can load this ` +
    "job. Upgrade the worker.";
  return { ...failure, message: `${hint}\n\n${failure.message}` };
}

/**
 * Reports a job to clients: on one line of a list, or with all details.
 */

import { SheafError } from "../../../base/error.ts";
import type { JobId } from "../../../base/ids.ts";
import { fromStored } from "../../../base/settings.ts";
import { attemptOf } from "../../../engine/scheduler/state.ts";
import { MESSAGE_BYTES_MAX } from "../../rpc/limits.ts";
import type { AnyAttemptRef } from "../../rpc/wire/attempt.ts";
import type { JobReport, JobSummary } from "../../rpc/wire/job.ts";
import { progressTogether } from "../leader/jobs/running-step.ts";
import type { Leader } from "../leader/leader.ts";
import type { ClusterJob } from "../state/cluster-state.ts";
import { isDataset, lastSequence } from "../state/job-events.ts";

const FAILURES_SHOWN_MAX = 100;
/**
 * The limit on the total length of the reported failures. It leaves room for a few failures of
 * maximum length.
 */
const FAILURES_CHARS_MAX = MESSAGE_BYTES_MAX / 8;

const NOTHING_DONE = {
  tasks: 0,
  running: 0,
  completed: 0,
  records: 0,
  bytes: 0,
  bytesTotal: 0,
  spills: 0,
  retries: 0,
  skippedRecords: 0,
};

/** The job of that id. Throws `NOT_FOUND` if the cluster does not know it. */
export function jobOf(leader: Leader, id: JobId): ClusterJob {
  const job = leader.state.jobs.get(id);
  if (job !== undefined) return job;
  throw new SheafError("NOT_FOUND", `The cluster has no job ${id}. To list the jobs: sheaf jobs`);
}

/** The summary of a job, for one line of a list. */
export function summaryOf(leader: Leader, job: ClusterJob): JobSummary {
  const { map = NOTHING_DONE, reduce = NOTHING_DONE } =
    progressTogether(leader.progressOf(job.id)) ?? job.totals ?? {};
  return {
    job: job.id,
    name: job.spec.name,
    state: job.standing,
    submittedMs: job.submittedMs,
    endedMs: job.ended?.timeMs,
    priority: job.spec.priority,
    map,
    reduce,
    runningAttempts: map.running + reduce.running,
    output: job.spec.output,
  };
}

/** All details of a job. */
export function reportOf(leader: Leader, job: ClusterJob): JobReport {
  const running = leader.slotsOf(job.id).map(({ worker, sinceMs, progress }) => {
    const { attempt, records, bytes } = progress;
    const elapsedMs = Math.max(0, leader.nowMs - sinceMs);
    return { attempt, worker, elapsedMs, records, bytes, isBackup: isBackup(leader, attempt) };
  });
  return {
    summary: summaryOf(leader, job),
    step: (job.running[0] ?? job.steps.at(-1))?.label ?? { step: 0, iteration: 1 },
    running,
    failures: latestFailures(job),
    ended: job.ended?.event,
    lastSequence: lastSequence(job),
    failed: failedJob(job),
  };
}

/** The data that a client needs to replay a failed task; undefined if the state has dropped it. */
function failedJob(job: ClusterJob): JobReport["failed"] {
  const { standing, spec } = job;
  const { bundle, inputs, params } = spec;
  // Params are never empty bytes, unless they were removed when the job ended.
  if (standing !== "failed" || params.length === 0) return undefined;
  return {
    bundle,
    inputs,
    params,
    settings: fromStored(spec),
    ...(isDataset(job) && { isDataset: true }),
  };
}

/** The latest failures that fit into one answer, the latest first. */
function latestFailures({ events }: ClusterJob): JobReport["failures"] {
  const latest: JobReport["failures"][number][] = [];
  let chars = 0;
  for (const { event, worker } of events.toReversed()) {
    if (event.type !== "attempt-failed") continue;
    const { message, stack, codeFrame = "", logTail } = event.failure;
    chars += message.length + stack.length + codeFrame.length + logTail.length;
    if (latest.length === FAILURES_SHOWN_MAX || chars > FAILURES_CHARS_MAX) break;
    latest.push({ ...event, worker });
  }
  return latest;
}

/** Whether the attempt is a backup of another attempt of its task. */
function isBackup({ state }: Leader, { phase, ...ref }: AnyAttemptRef): boolean {
  return phase !== "sample" && attemptOf(state.scheduler, { ...ref, phase })?.backup === true;
}

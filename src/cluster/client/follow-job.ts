/**
 * Follows a job on a cluster from its first event to its end, even if the leader changes.
 *
 * What always holds: each event is reported once, in order, and the last one is the end of the job.
 */

import type { JobEnded, JobEvent, JobResult } from "../../api/results/report.ts";
import { SheafError } from "../../base/error.ts";
import type { JobId } from "../../base/ids.ts";
import type { NumberedEvent } from "../rpc/wire/event.ts";
import { isErrorCode } from "../rpc/wire/failure.ts";
import type { Cluster } from "./cluster.ts";
import { type FollowOptions, resumedStream } from "./resumed-stream.ts";

const OLDER_MASTER =
  "The leading master runs an older version of Sheaf than the machine that submitted the job. " +
  "Upgrade the masters, and then the workers.";

/**
 * Called with each event, and how long ago it happened: a display that starts late gets the earlier
 * events first. The time is the difference of two machines' clocks, so it is never taken as less
 * than 0.
 */
export type OnClusterEvent = (event: JobEvent, agoMs: number) => void;

/**
 * Reports the job's events, and resolves to its result. Throws the error of the job, as `run()`
 * does, and the errors of `followJob`.
 */
export async function watchToEnd(
  cluster: Cluster,
  job: JobId,
  options: FollowOptions & { readonly onEvent: OnClusterEvent },
): Promise<JobResult> {
  for await (const { event, timeMs, worker } of followJob(cluster, job, options)) {
    const withWorker = event.type === "attempt-failed" && worker ? { ...event, worker } : event;
    options.onEvent(withWorker, Math.max(0, Date.now() - timeMs));
    if (event.type === "job-ended") return outcomeOf(event);
  }
  throw new Error("The master sent all events of the job, but not its end.");
}

function outcomeOf({ result, error }: JobEnded): JobResult {
  if (result !== undefined) return result;
  const { code, message } = error ?? {
    code: "BUG",
    message: "The job ended without an error message.",
  };
  // The client that submitted the job has loaded it.
  const isOlder = message.startsWith("Cannot load") && message.includes('"sheaf" exports no');
  if (isErrorCode(code))
    throw new SheafError(code, isOlder ? `${OLDER_MASTER}\n\n${message}` : message);
  const bug = new Error(message);
  // The error was thrown on another machine, so a stack trace of this process would mislead.
  bug.stack = "";
  throw bug;
}

/**
 * Yields the events of a job. Throws `NOT_FOUND`, `CLUSTER_UNREACHABLE`, or the signal's reason.
 */
export async function* followJob(
  cluster: Cluster,
  job: JobId,
  options: FollowOptions = {},
): AsyncGenerator<NumberedEvent> {
  const seen = new SeenEvents();
  const events = resumedStream<NumberedEvent>(
    cluster,
    job,
    {
      open: (jobs, bounds) => jobs.watchJob({ job, fromSequence: seen.fromSequence }, bounds),
      take: (event) => (seen.take(event) ? event : undefined),
      // The stream is complete only after the end of the job, which the loop below detects.
      isComplete: () => false,
    },
    options,
  );
  for await (const event of events) {
    yield event;
    if (event.event.type === "job-ended") return;
  }
}

/**
 * Tracks which events of a job were seen, so that each is reported once and in order, even if the
 * event stream breaks and resumes at another master.
 *
 * Progress events are handled separately: a master keeps only the latest one, and a new leader has
 * none and numbers its own again. So a stream resumes after the last event of another type, and
 * only repeated progress events are skipped.
 */
class SeenEvents {
  /** The sequence number of the last event that was not a progress event. */
  #lastKept = 0;
  #lastProgress: Pick<NumberedEvent, "sequence" | "timeMs"> = { sequence: 0, timeMs: 0 };

  /** The sequence number from which a stream must resume. */
  get fromSequence(): number {
    return this.#lastKept + 1;
  }

  /** Returns whether an event is new, and marks it as seen. */
  take({ sequence, timeMs, event }: NumberedEvent): boolean {
    if (sequence <= this.#lastKept) return false;
    if (event.type !== "progress") {
      this.#lastKept = sequence;
      return true;
    }
    const last = this.#lastProgress;
    if (sequence <= last.sequence && timeMs <= last.timeMs) return false;
    this.#lastProgress = { sequence, timeMs };
    return true;
  }
}

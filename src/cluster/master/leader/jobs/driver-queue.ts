/**
 * Limits how many jobs have a driver (the thread that plans a job) at once, to fit the master's
 * memory. The other jobs wait in the order of submission, also after a change of leader.
 *
 * Two kinds of jobs may have drivers beyond that number. One is a cancelled job, whose driver only
 * cleans up. The other is a job with a step that a former leader began. Its tasks hold slots until
 * its driver has planned that step again, and the jobs that have a driver may need these slots to
 * end.
 */

import type { JobId } from "../../../../base/ids.ts";

/** How many drivers of cancelled jobs may run in addition to the usual number of drivers. */
const CANCELLED_MAX = 4;

/** The facts about a job that may let it skip the queue. */
export interface DriveRequest {
  readonly isCancelled: boolean;
  /**
   * The log has a step of the job that has not ended. Such jobs always fit, because no leader
   * begins more jobs than it has memory for.
   */
  readonly hasRunningStep: boolean;
}

interface WaitingJob {
  readonly begin: () => void;
  /** How many drivers beyond the usual number may run together with this one. */
  extra: number;
}

export class DriverQueue {
  readonly #atOnceMax: number;
  readonly #driven = new Set<JobId>();
  /** In the order of submission. */
  readonly #waiting = new Map<JobId, WaitingJob>();

  constructor(atOnceMax: number) {
    this.#atOnceMax = atOnceMax;
  }

  /** Resolves when the job may be driven. */
  async waitForTurn(job: JobId, { isCancelled, hasRunningStep }: DriveRequest): Promise<void> {
    const extra = hasRunningStep ? Number.POSITIVE_INFINITY : isCancelled ? CANCELLED_MAX : 0;
    await new Promise<void>((begin) => {
      this.#waiting.set(job, { begin, extra });
      this.#startWaiting();
    });
  }

  isWaiting(job: JobId): boolean {
    return this.#waiting.has(job);
  }

  cancelled(job: JobId): void {
    const waiting = this.#waiting.get(job);
    if (waiting === undefined) return;
    waiting.extra = CANCELLED_MAX;
    this.#startWaiting();
  }

  /** The job has ended. */
  ended(job: JobId): void {
    this.#driven.delete(job);
    this.#waiting.delete(job);
    this.#startWaiting();
  }

  #startWaiting(): void {
    for (const [job, { begin, extra }] of this.#waiting) {
      if (this.#driven.size >= this.#atOnceMax + extra) continue;
      this.#waiting.delete(job);
      this.#driven.add(job);
      begin();
    }
  }
}

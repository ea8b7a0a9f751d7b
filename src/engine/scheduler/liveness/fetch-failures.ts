/**
 * Decides whether a failed fetch of a map output is retried, or the map runs again. The decision
 * applies to all reduces. The counts are only in the leader's memory. The caller turns "lost" into
 * the command `lose-map-output`.
 */

import type { AttemptNumber, JobId, TaskIndex, WorkerId } from "../../../base/ids.ts";
import { type SchedulerState, winnerOf } from "../state.ts";

/** How many failed fetches of one map output are retried before the map runs again. */
const TRIES_MAX = 3;
/** For how many map outputs the failures are remembered. The oldest are forgotten first. */
const OUTPUTS_MAX = 10_000;

/** What went wrong with a fetch. */
export type FetchFailureReason =
  "unreachable" | "timeout" | "refused" | "gone" | "length" | "corrupt";

/** A reduce's report of a failed fetch. */
export interface FetchReport {
  readonly job: JobId;
  /** The map task whose output could not be fetched. */
  readonly task: TaskIndex;
  /** The attempt that wrote the output. */
  readonly attempt: AttemptNumber;
  /**
   * The worker that could not fetch it. All reduces on a worker use the same connection to the
   * source, so they count as one.
   */
  readonly reducer: WorkerId;
  readonly reason: FetchFailureReason;
}

/**
 * - `lost`: the map must run again;
 * - `try-again`: the failure may have been temporary;
 * - `known`: there is nothing to do, because it was decided before, or another attempt has won
 *   since.
 */
export type FetchDecision = "lost" | "try-again" | "known";

export class FetchFailures {
  readonly #outputs = new Map<string, FailedOutput>();

  /** Decides what a report means. `isLive` says whether a worker answers pings. */
  decide(
    state: SchedulerState,
    report: FetchReport,
    isLive: (worker: WorkerId) => boolean,
  ): FetchDecision {
    const { job, task, attempt, reducer, reason } = report;
    const winner = winnerOf(state.active.get(job)?.map.tasks[task]);
    if (winner?.attempt !== attempt) return "known";
    const failed = this.#failedOutputOf(`${job} ${task} ${attempt}`);
    if (failed.isLost) return "known";
    failed.reports++;
    failed.reducers.add(reducer);
    failed.isLost =
      isFinal(reason) ||
      failed.reducers.size > 1 ||
      failed.reports > TRIES_MAX ||
      !isLive(winner.worker);
    return failed.isLost ? "lost" : "try-again";
  }

  #failedOutputOf(output: string): FailedOutput {
    let failed = this.#outputs.get(output);
    if (failed === undefined) {
      failed = { reports: 0, reducers: new Set(), isLost: false };
      this.#outputs.set(output, failed);
      const [oldest] = this.#outputs.keys();
      if (this.#outputs.size > OUTPUTS_MAX && oldest !== undefined) this.#outputs.delete(oldest);
    }
    return failed;
  }
}

/** The reports about one map output. */
interface FailedOutput {
  reports: number;
  readonly reducers: Set<WorkerId>;
  isLost: boolean;
}

/**
 * Whether the failure is certain to occur again: the source does not have the output, or has sent a
 * damaged one.
 */
function isFinal(reason: FetchFailureReason): boolean {
  switch (reason) {
    case "gone":
    case "length":
    case "corrupt":
      return true;
    case "unreachable":
    case "timeout":
    case "refused":
      return false;
  }
}

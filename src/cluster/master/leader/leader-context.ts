/**
 * What the parts of a leader share: functions that they call on each other, and the data of active
 * jobs that is only in memory.
 */

import type { SkippedRecord } from "../../../api/results/failure.ts";
import type { JobEvent } from "../../../api/results/report.ts";
import { type Incarnation, type JobId, ownerOf, type WorkerName } from "../../../base/ids.ts";
import type { PlannedStep, ToDriver } from "../driver/driver-message.ts";
import type { ClusterCommand } from "../state/cluster-command.ts";
import type { ClusterState } from "../state/cluster-state.ts";
import type { RunningStep } from "./jobs/running-step.ts";

/** The thread that drives a job. */
export interface JobDriver {
  send(message: ToDriver): void;
  stop(): void;
  close(): Promise<void>;
}

/** The leader's in-memory data about a job that has not ended. */
export interface ActiveJob {
  readonly driver: JobDriver;
  /** A restart is on its way to the log, so this driver's plans no longer count. */
  isRestarting?: true;
  /** Whether the driver waits until the master has memory for it. */
  readonly isQueued: () => boolean;
  /** Planned steps whose commands were proposed, but not yet applied. */
  readonly planned: Map<JobId, PlannedStep>;
  /** The steps whose tasks may be assigned. Like `planned` and `samples`, by `stepJobId`. */
  readonly steps: Map<JobId, RunningStep>;
  readonly samples: Map<JobId, Sample>;
  /**
   * Reports of ended attempts. They wait until the driver has stored the attempt's console output
   * and bad records.
   */
  readonly waitingForFiles: Map<number, () => void>;
  readonly warnings: Set<string>;
  /** Reports of ended attempts that arrived before the driver had planned their step again. */
  readonly waitingForPlan: (() => void)[];
}

/** A running step, by its id in the scheduler. Undefined until the driver has planned it. */
export function plannedStep(
  { active }: Pick<LeaderContext, "active">,
  stepJob: JobId,
): RunningStep | undefined {
  return active.get(ownerOf(stepJob))?.steps.get(stepJob);
}

/** A sample of the input. A worker reads it now, or will be chosen to read it. */
export interface Sample {
  readonly plan: PlannedStep;
  /** Attempts so far. Only the last one counts. */
  attempts: number;
  /** The worker incarnation that has the last attempt. Undefined after the attempt has ended. */
  reader: Incarnation | undefined;
  /** Attempts that were lost, because their worker was lost or could not run them. */
  losses: number;
  /** No further attempt starts before this time, because the last one was lost. */
  pauseEndMs: number;
  readonly skip: SkippedRecord[];
}

/** The state and the functions that the parts of a leader share. */
export interface LeaderContext {
  readonly state: ClusterState;
  readonly active: Map<JobId, ActiveJob>;
  readonly clock: LeaderClock;
  /** Returns `bytes` cryptographically random bytes in hexadecimal. */
  readonly randomHex: (bytes: number) => string;
  /**
   * Appends a command to the log. Calls `applied` after the leader has applied it and reacted to
   * it.
   */
  propose(command: ClusterCommand, applied?: () => void): void;
  /** Appends a command, and resolves when it has been applied. Rejects with `NOT_LEADER`. */
  commit(command: ClusterCommand): Promise<void>;
  /** Plans again soon, because something has changed and more may be assigned now. */
  planSoon(): void;
  /** Records an event, and sends it to all clients that watch the job. */
  recordEvent(job: JobId, event: JobEvent, worker?: WorkerName): void;
  /** Writes an event to the log output of this master, for its administrators. */
  logEvent(what: string, words: string): void;
}

/**
 * Two clocks: a monotonic one to measure durations, and the wall clock for times that are shown.
 */
export interface LeaderClock {
  /** Milliseconds since some moment. */
  nowMs(): number;
  /** Milliseconds since 1970, by this machine's clock. */
  wallMs(): number;
}

/**
 * How long a client waits for a leader. This is a file of its own, so that the command line can
 * show the times in its help without loading the client.
 */

export interface LeaderTimeouts {
  /** The time limit for the answer to a call. */
  readonly answerMs: number;
  /** How long a client that follows a job waits for a new leader after losing the old one. */
  readonly failoverMs: number;
}

/** An election takes seconds, and a restart of the machines a minute or two. */
export const DEFAULT_TIMEOUTS: LeaderTimeouts = { answerMs: 15_000, failoverMs: 120_000 };

/** Commands that show the cluster's status should fail quickly if there is no leader. */
export const STATUS_TIMEOUTS: LeaderTimeouts = { answerMs: 5000, failoverMs: 5000 };

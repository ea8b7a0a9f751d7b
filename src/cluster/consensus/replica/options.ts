/**
 * The options of a replica, and what its parts share. A replica reaches its disk, its clock and its
 * network only through these, so that a simulation can replace them.
 */

import type { LogIndex, MemberId, Term } from "../../../base/ids.ts";
import type { DurableLog } from "../log/durable-log.ts";
import type { RaftLimits } from "../raft/limits.ts";
import type { ReplicaClock } from "./clock.ts";
import type { ReplicaLimits } from "./limits.ts";
import type { StateMachine } from "./state-machine.ts";
import type { Transport } from "./transport.ts";

/** Called when the state of the member changes, in the order of the changes. Must not throw. */
export interface ReplicaObserver {
  /**
   * This member leads the term and has applied everything that was committed before it, so it may
   * act as the leader from now on. Called while the first entry of its term is being applied; later
   * entries are applied after the call.
   */
  onLeading(term: Term): void;
  /**
   * Another member leads, or no leader is known. Called at every change, and always before an entry
   * that another leader may have created is applied.
   */
  onFollowing(leader: MemberId | undefined, term: Term): void;
  /** The member has recovered, and counts towards majorities again. */
  onRecovered?(): void;
  /** The removal of this member from the group is committed. */
  onRemoved?(): void;
  /** A problem that the replica handles itself, to be logged. */
  onTrouble?(trouble: string): void;
  /**
   * The replica has failed: the disk is full (`NO_SPACE`) or broken (`DATA_FAILED`), or there is a
   * bug. No acknowledged data is lost. All waiting calls are rejected with this error, and the
   * process must end.
   */
  onFatal(error: unknown): void;
}

export interface ReplicaOptions {
  readonly member: MemberId;
  /** The log of the member, newly opened. The caller must close it, after the replica. */
  readonly log: DurableLog;
  /** It must be empty: the replica fills it. */
  readonly machine: StateMachine;
  readonly transport: Transport;
  readonly observer: ReplicaObserver;
  /**
   * Called when a command is in this member's log, committed or not. At a restart, it is called for
   * the commands in the log that are not known to be committed, before `start` resolves. Use it for
   * information that is useful early and harmless if the command is never committed.
   */
  readonly onLogged?: ((command: Uint8Array) => void) | undefined;
  readonly clock?: ReplicaClock;
  /**
   * Returns random numbers in [0, 1). The sequence must differ after each restart of the member.
   */
  readonly random?: () => number;
  /** Milliseconds between ticks. 75 by default. */
  readonly tickMs?: number;
  /**
   * The minimum election timeout. Each timeout is random, between this and twice as many ticks. 10
   * by default.
   */
  readonly electionTicks?: number;
  readonly heartbeatTicks?: number;
  readonly raftLimits?: Partial<RaftLimits>;
  readonly limits?: Partial<ReplicaLimits>;
}

/**
 * With the election ticks below, a dead leader is detected after 0.75 to 1.5 s. That is long enough
 * for a process that does not get the CPU for half a second, and short enough to assign tasks again
 * within two seconds.
 */
export const TICK_MS_DEFAULT = 75;
export const ELECTION_TICKS_DEFAULT = 10;

/** What the parts of a replica share. */
export interface ReplicaParts {
  readonly log: DurableLog;
  readonly machine: StateMachine;
  readonly clock: ReplicaClock;
  readonly random: () => number;
  readonly limits: ReplicaLimits;
  readonly onLogged: ((command: Uint8Array) => void) | undefined;
  /** Ends the replica with an error. */
  readonly fail: (error: unknown) => void;
  readonly trouble: (trouble: string) => void;
  readonly recovered: () => void;
}

/** The newest complete snapshot, for people and for metrics. */
export interface SnapshotStatus {
  readonly index: LogIndex;
  readonly sizeBytes: number;
  /** Another snapshot is being written. */
  readonly isUnderWay: boolean;
}

/** The functions that settle the promise of a waiting call. */
export interface Settle {
  resolve(): void;
  reject(error: unknown): void;
}

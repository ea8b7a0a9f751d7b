/**
 * The options of a member: its id, the state restored from its disk, its timeouts, and its only
 * source of random numbers. The same options and the same inputs give the same outputs.
 */

import { assert } from "../../../base/assert.ts";
import { type LogIndex, logIndex, type MemberId } from "../../../base/ids.ts";
import { MEMBER_ID_MAX, RAFT_LIMITS_DEFAULT, type RaftLimits } from "./limits.ts";
import type { HardState, LogEntry, SnapshotMeta } from "./log/log-entry.ts";
import { isMembership } from "./membership/membership.ts";
import type { StoredSnapshot } from "./snapshot/stored-snapshot.ts";

/** The state that was on the disk when the member started. */
export interface RestoredState {
  readonly hardState: HardState;
  /** The last snapshot. Without one: index 0, with the initial membership of the group. */
  readonly snapshot: SnapshotMeta;
  /** Entries after the snapshot. Older ones are ignored. */
  readonly entries: readonly LogEntry[];
  /**
   * A partly received snapshot of another member, and how many bytes of it are durable. If it is
   * complete, its checksum has been verified.
   */
  readonly incoming?: { readonly snapshot: StoredSnapshot; readonly receivedBytes: number };
}

export interface RaftOptions {
  readonly id: MemberId;
  readonly restored: RestoredState;
  /**
   * Returns random numbers in [0, 1), for election timeouts (Raft, 5.2) and for request ids that no
   * other incarnation of this member has used. So each incarnation needs a different seed.
   */
  readonly random: () => number;
  /**
   * The minimum election timeout. Each timeout is random, between this and twice as many ticks. 10
   * by default.
   */
  readonly electionTicks?: number;
  /** Ticks between heartbeats. 1 by default. */
  readonly heartbeatTicks?: number;
  readonly limits?: Partial<RaftLimits>;
  /**
   * The member lost its log, or found it corrupt. It may have forgotten votes and acknowledged
   * entries, so it counts towards no majority before it has recovered (see recovery.ts).
   */
  readonly recovering?: boolean;
}

/** The options that the rest of the core uses, with the defaults filled in. */
export interface RaftSettings {
  readonly electionTicks: number;
  readonly heartbeatTicks: number;
  readonly random: () => number;
  readonly limits: RaftLimits;
}

/** Checks the options and fills in the defaults. */
export function settingsOf(options: RaftOptions): RaftSettings {
  const { id, restored, electionTicks = 10, heartbeatTicks = 1, random } = options;
  assert(
    Number.isInteger(id) && id >= 1 && id <= MEMBER_ID_MAX,
    "a member id fits into four bytes",
  );
  assert(heartbeatTicks >= 1, "heartbeats are at least one tick apart");
  assert(
    electionTicks > heartbeatTicks,
    "the election timeout is longer than the heartbeat interval",
  );
  assert(isMembership(restored.snapshot.membership), "the restored members are distinct");
  const limits = { ...RAFT_LIMITS_DEFAULT, ...options.limits };
  for (const [name, bound] of Object.entries(limits)) {
    assert(Number.isInteger(bound) && bound >= 1, `the bound ${name} is a positive whole number`);
  }
  return { electionTicks, heartbeatTicks, random, limits };
}

/**
 * The commit index to start with. The core never stores one that is higher than the last stored
 * entry. If the disk has such a commit index, the log has lost entries. The member must not
 * continue as if it had never acknowledged them, because the group could lose committed entries
 * (dissertation, 3.8).
 */
export function restoredCommitIndex(
  { hardState, snapshot }: RestoredState,
  lastIndex: LogIndex,
  isRecovering: boolean,
): LogIndex {
  assert(
    isRecovering || hardState.commitIndex <= lastIndex,
    `the log holds all that was committed, up to ${hardState.commitIndex} (it ends at ${lastIndex}:` +
      " start the member as one that recovers)",
  );
  return logIndex(Math.max(snapshot.index, Math.min(hardState.commitIndex, lastIndex)));
}

/**
 * The role of a member, with the state that it needs only in that role (Raft, figure 4, and the
 * pre-candidate of the dissertation, 9.6). This state is gone when the role changes.
 */

import type { LogIndex, MemberId } from "../../../base/ids.ts";
import type { LeaderReads } from "./reads/leader-reads.ts";
import type { PeerProgress } from "./replication/peer-progress.ts";

/** The answers to a request for votes. Only the first answer of a member counts. */
export type Votes = Map<MemberId, boolean>;

export interface FollowerState {
  readonly name: "follower";
  /** The leader of the current term, once this member has received a message from it. */
  readonly leader: MemberId | undefined;
  /** Up to here, the log is known to match the leader's. Committed entries always match (5.4.3). */
  verifiedIndex: LogIndex;
}

/**
 * The members that have no entries and can help to bootstrap a new group, with the ids of their
 * recoveries (see recovery.ts).
 */
export type EmptyMembers = ReadonlyMap<MemberId, number>;

export interface PreCandidateState {
  readonly name: "pre-candidate";
  readonly attempt: number;
  /** The answers of all members that are not in `emptyMembers`. */
  readonly votes: Votes;
  readonly emptyMembers: Map<MemberId, number>;
  /** `emptyMembers` of the previous pre-vote, if all voters had empty logs then. */
  readonly emptyMembersBefore: EmptyMembers | undefined;
}

export interface CandidateState {
  readonly name: "candidate";
  readonly votes: Votes;
}

export interface LeaderState {
  readonly name: "leader";
  /** All other members, and those that were recently removed, by increasing id. */
  peers: ReadonlyMap<MemberId, PeerProgress>;
  readonly reads: LeaderReads;
  /**
   * Set while leadership is being handed over. The leader refuses proposals meanwhile
   * (dissertation, 3.10).
   */
  transfer: LeadershipTransfer | undefined;
  /** The size of the entries after the commit index. */
  uncommittedBytes: number;
  /** Ticks since the election. */
  ticks: number;
  /** Heartbeats must be sent now, because the interval has passed or a read needs them. */
  isHeartbeatDue: boolean;
}

export interface LeadershipTransfer {
  readonly to: MemberId;
  ticksLeft: number;
  /** The request to start an election was sent to the member. */
  isTimeoutNowSent: boolean;
}

export type Role = FollowerState | PreCandidateState | CandidateState | LeaderState;

/**
 * The messages between members: plain data, distinguished by `type`. Any message may be lost,
 * duplicated, delayed or reordered, and every rule that handles one allows for that.
 *
 * `term` is always the sender's current term (Raft, 5.1). A receiver with a lower term becomes a
 * follower of that term. A receiver with a higher term answers with its own. limits.ts has the
 * bounds, and well-formed.ts says which messages are accepted at all.
 */

import type { LogIndex, MemberId, Term } from "../../../base/ids.ts";
import type { LogEntry } from "./log/log-entry.ts";
import type { StoredSnapshot } from "./snapshot/stored-snapshot.ts";

interface Envelope {
  readonly from: MemberId;
  readonly to: MemberId;
  readonly term: Term;
}

/**
 * An answer to a leader or candidate, which must know whether the sender counts towards a majority.
 */
interface FollowerReply extends Envelope {
  /**
   * Identifies the recovery that the sender is in. Until that ends, the sender counts towards no
   * majority (see recovery.ts).
   */
  readonly recovering: number | undefined;
}

/** The last entry of a candidate's log, for the election restriction (Raft, 5.4.1). */
interface Candidacy extends Envelope {
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

/** "Would you vote for me in the next term?" It changes no term and no vote (dissertation, 9.6). */
export interface PreVoteRequest extends Candidacy {
  readonly type: "pre-vote-request";
  /**
   * Identifies this pre-vote. The answer repeats it, so that the sender recognizes late answers.
   */
  readonly attempt: number;
}

export interface PreVoteResponse extends FollowerReply {
  readonly type: "pre-vote-response";
  readonly attempt: number;
  readonly granted: boolean;
}

/** RequestVote (Raft, figure 2). */
export interface VoteRequest extends Candidacy {
  readonly type: "vote-request";
  /**
   * The leader requested this election, so a receiver may vote although it still receives messages
   * from that leader (dissertation, 3.10 and 4.2.3).
   */
  readonly transfer: boolean;
  /**
   * In a new group: the recovery id that the receiver sent in its pre-vote response. The receiver
   * votes only if it is still in that recovery (see recovery.ts).
   */
  readonly founder: number | undefined;
}

export interface VoteResponse extends Envelope {
  readonly type: "vote-response";
  readonly granted: boolean;
}

/**
 * AppendEntries (Raft, figure 2). Without entries it asks whether the logs match at `prevIndex`.
 */
export interface Append extends Envelope {
  readonly type: "append";
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  readonly entries: readonly LogEntry[];
  readonly commitIndex: LogIndex;
}

/** The follower's log matches the leader's up to `matchIndex`, and is durable up to there. */
export interface AppendAccepted extends FollowerReply {
  readonly type: "append-accepted";
  readonly matchIndex: LogIndex;
}

/** The follower's log has another entry, or none, at `prevIndex` of the append. */
export interface AppendRejected extends FollowerReply {
  readonly type: "append-rejected";
  /** `prevIndex` of the append. The leader recognizes late rejections by it. */
  readonly rejectedIndex: LogIndex;
  /** The follower's last entry that may also be in the leader's log (Raft, end of 5.3). */
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
}

/**
 * Sent by a leader at regular intervals. It prevents elections, carries the commit index, and
 * confirms reads.
 */
export interface Heartbeat extends Envelope {
  readonly type: "heartbeat";
  /** The commit index, or the last entry that the receiver is known to have if that is lower. */
  readonly commitIndex: LogIndex;
  /** The latest round of reads. The answer repeats it (dissertation, 6.4). */
  readonly readRound: number;
  /**
   * For a member in recovery: the recovery ends when the entry at `index` is committed and in its
   * log.
   */
  readonly recovery: { readonly id: number; readonly index: LogIndex } | undefined;
}

export interface HeartbeatResponse extends FollowerReply {
  readonly type: "heartbeat-response";
  /** As in `AppendAccepted`, so that the next heartbeat makes up for a lost acknowledgement. */
  readonly matchIndex: LogIndex;
  readonly readRound: number;
  /** The recovery id that the heartbeat carried. */
  readonly recoveryId: number | undefined;
}

/** The answer to a request of a past term. It contains the newer term (Raft, 5.1). */
export interface NewerTerm extends Envelope {
  readonly type: "newer-term";
}

/**
 * A part of a snapshot (InstallSnapshot; Raft, figure 13). Without data it asks how much of the
 * snapshot the receiver already has. Every transfer starts, and resumes, with that question.
 */
export interface SnapshotChunk extends Envelope {
  readonly type: "snapshot-chunk";
  readonly snapshot: StoredSnapshot;
  readonly offset: number;
  readonly data: Uint8Array;
}

/**
 * A chunk without its bytes. The shell (the code that does the I/O) reads `byteCount` bytes at
 * `offset` and adds them.
 */
export interface SnapshotChunkRequest extends Omit<SnapshotChunk, "data"> {
  readonly byteCount: number;
}

/** Bytes `[0, receivedBytes)` of the snapshot are durable at the follower. */
export interface SnapshotProgress extends FollowerReply {
  readonly type: "snapshot-progress";
  readonly snapshotIndex: LogIndex;
  readonly checksum: number;
  readonly receivedBytes: number;
  /** The chunk began after `receivedBytes`, so the bytes between them must be sent again. */
  readonly isGap: boolean;
}

/**
 * Tells the receiver to start an election at once: the last step of a leadership transfer
 * (dissertation, 3.10).
 */
export interface TimeoutNow extends Envelope {
  readonly type: "timeout-now";
}

/** A follower asks its leader for a read index (dissertation, 6.4). */
export interface ReadRequest extends Envelope {
  readonly type: "read-request";
  readonly requestId: number;
}

export interface ReadResponse extends Envelope {
  readonly type: "read-response";
  readonly requestId: number;
  /** `undefined` if the member that was asked does not lead, or has too many waiting reads. */
  readonly readIndex: LogIndex | undefined;
}

export type Message =
  | PreVoteRequest
  | PreVoteResponse
  | VoteRequest
  | VoteResponse
  | Append
  | AppendAccepted
  | AppendRejected
  | Heartbeat
  | HeartbeatResponse
  | NewerTerm
  | SnapshotChunk
  | SnapshotProgress
  | TimeoutNow
  | ReadRequest
  | ReadResponse;

/** A message to send. The shell must first add the bytes to a `SnapshotChunkRequest`. */
export type OutgoingMessage = Exclude<Message, SnapshotChunk> | SnapshotChunkRequest;

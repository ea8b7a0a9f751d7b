/**
 * The work that the core returns to its shell, the code that does the I/O. The shell takes a
 * `Ready`, does the work in the order below, calls `advance()`, and takes the next. Meanwhile it
 * may call `tick`, `step` and `propose`. Their effects are collected in the next `Ready`, so that
 * one disk write serves many of them.
 *
 *     ready()
 *        |------------------------------.
 *        v                              v
 *     1. send `messages`             2. write `persist`, then fsync once
 *        (at once: their terms          in this order: hardState, chunks, snapshot,
 *        are durable already)           truncateFrom, entries, recovered
 *                                       |
 *                        .--------------+---------------.
 *                        v                              v
 *                     3. send `messagesAfterPersist` 4. load `persist.snapshot`, apply `committed`,
 *                                                       answer `reads`
 *                        '--------------+---------------'
 *                                       v
 *                                    advance()
 *
 * Persist before send (Raft, figure 2: "updated on stable storage before responding"; dissertation,
 * 3.8): a member that forgets its vote could vote twice, and an entry that was acknowledged and
 * then lost could already be committed. So all requests for votes and all answers of followers are
 * in `messagesAfterPersist`. A leader's messages may be sent at once (dissertation, 10.2.1): its
 * term was durable before it was elected, and its own copy of an entry counts towards a majority
 * only after `advance()` has confirmed that it is durable.
 */

import type { LogIndex, MemberId, Term } from "../../../base/ids.ts";
import type { HardState, LogEntry } from "./log/log-entry.ts";
import type { Message, OutgoingMessage } from "./message.ts";
import type { StoredSnapshot } from "./snapshot/stored-snapshot.ts";

/** The roles of Raft, figure 4, and the pre-candidate of the dissertation, 9.6. */
export type RoleName = "follower" | "pre-candidate" | "candidate" | "leader";

/**
 * The state of a member that is not persistent: its role, its term, and the leader that it knows.
 */
export interface SoftState {
  readonly role: RoleName;
  readonly term: Term;
  readonly leader: MemberId | undefined;
  /** The removal of this member from the group is committed. */
  readonly isRemoved: boolean;
}

/** What must be durable before `messagesAfterPersist` may be sent. */
export interface Persist {
  /**
   * Term, vote and commit index. Present if term or vote changed, or if the commit index changed
   * and there is something else to write.
   */
  readonly hardState: HardState | undefined;
  /** Chunks of a snapshot that is being received. */
  readonly chunks: readonly ChunkWrite[];
  /** A completely received snapshot. It replaces the log, and the state of the state machine. */
  readonly snapshot: StoredSnapshot | undefined;
  /** Entries on the disk from this index on are invalid. */
  readonly truncateFrom: LogIndex | undefined;
  /** New entries. They follow the rest of the log without a gap. */
  readonly entries: readonly LogEntry[];
  /**
   * The member has recovered. When everything else is durable, the note that it is recovering must
   * be removed.
   */
  readonly recovered: boolean;
}

/** Bytes to write into the file of a snapshot that is being received. */
export interface ChunkWrite {
  readonly snapshot: StoredSnapshot;
  /** 0 starts a new file and discards any other snapshot that was being received. */
  readonly offset: number;
  readonly data: Uint8Array;
  /**
   * The file is complete with this chunk. The shell verifies its checksum before `advance()`, and
   * calls `snapshotDamaged()` if it does not match.
   */
  readonly isLast: boolean;
}

/** A read that may be served from the applied state now, or that has failed. */
export type ReadOutcome =
  | { readonly id: number; readonly readIndex: LogIndex }
  | { readonly id: number; readonly failed: "leader-changed" | "timed-out" | "refused" };

export interface Ready {
  /** Messages to send at once. The shell adds the bytes to chunks of snapshots. */
  readonly messages: readonly OutgoingMessage[];
  readonly persist: Persist | undefined;
  readonly messagesAfterPersist: readonly Message[];
  /**
   * Committed entries of every kind, to be applied in order. They are durable on this member's disk
   * after `persist`.
   */
  readonly committed: readonly LogEntry[];
  /** To be answered after `committed` is applied. */
  readonly reads: readonly ReadOutcome[];
  /** Present if it changed. */
  readonly softState: SoftState | undefined;
}

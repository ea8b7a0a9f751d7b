/**
 * The state of one member, and the state changes that several rules share. The rules themselves are
 * in the folders beside this file, one for each concern. raft.ts takes the inputs and returns the
 * effects.
 */

import { assert } from "../../../base/assert.ts";
import { type LogIndex, type MemberId, type Term, term } from "../../../base/ids.ts";
import { READ_TIMEOUTS } from "./limits.ts";
import { EntryLog } from "./log/entry-log.ts";
import { type HardState, type Membership, minIndex } from "./log/log-entry.ts";
import { isVoter } from "./membership/membership.ts";
import { MembershipHistory } from "./membership/membership-history.ts";
import type { Message, OutgoingMessage } from "./message.ts";
import { type RaftOptions, type RaftSettings, restoredCommitIndex, settingsOf } from "./options.ts";
import { Outbox } from "./outbox.ts";
import { LocalReads } from "./reads/local-reads.ts";
import type { Role } from "./role.ts";
import { IncomingSnapshot } from "./snapshot/incoming-snapshot.ts";
import type { StoredSnapshot } from "./snapshot/stored-snapshot.ts";

export class RaftState {
  readonly id: MemberId;
  readonly settings: RaftSettings;

  /**
   * Persistent state (Raft, figure 2). It must be durable before a message that depends on it is
   * sent.
   */
  term: Term;
  votedFor: MemberId | undefined;
  readonly log: EntryLog;
  readonly members: MembershipHistory;

  /**
   * Entries up to here are committed. It never decreases. Invariant: `appliedIndex <= returnedIndex
   * <= commitIndex <= log.lastIndex`, and `log.baseIndex <= commitIndex`.
   */
  commitIndex: LogIndex;
  /** Committed entries up to here were returned in a `Ready`, to be applied. */
  returnedIndex: LogIndex;
  /** Entries up to here are applied (Raft, figure 2: lastApplied). */
  appliedIndex: LogIndex;

  role: Role;
  /**
   * Ticks since the last message from a leader, or the last granted vote. Unused while this member
   * leads.
   */
  electionElapsed = 0;
  /** In [electionTicks, 2 * electionTicks), chosen at random for each wait (Raft, 5.2). */
  electionTimeout: number;

  /**
   * Identifies the recovery that this member is in (see recovery.ts). `undefined` if it has its
   * log.
   */
  recoveryId: number | undefined;
  /** The recovery has ended, and no `Ready` has reported that yet. */
  hasRecovered = false;

  /**
   * The newest snapshot on this member's disk. It is sent to members that need compacted entries.
   */
  savedSnapshot: StoredSnapshot | undefined;
  /** A snapshot that is being received. Invariant: `snapshot.meta.index > commitIndex`. */
  incoming: IncomingSnapshot | undefined;

  readonly localReads: LocalReads;
  /** The messages that may be sent at once: `Ready.messages`. */
  readonly atOnce: Outbox<OutgoingMessage>;
  /** The messages that must wait for the next write: `Ready.messagesAfterPersist`. */
  readonly afterPersist: Outbox<Message>;
  #nextNumber: number;

  constructor(options: RaftOptions) {
    const { id, restored, recovering = false } = options;
    const { hardState, snapshot, entries, incoming } = restored;
    this.id = id;
    this.settings = settingsOf(options);
    this.log = new EntryLog(snapshot, entries);
    assert(
      recovering || hardState.term >= this.log.lastTerm,
      "no entry has a later term than the member",
    );
    this.term = term(Math.max(hardState.term, this.log.lastTerm));
    this.votedFor = hardState.votedFor;
    this.members = new MembershipHistory(snapshot, entries);
    this.commitIndex = restoredCommitIndex(restored, this.log.lastIndex, recovering);
    this.returnedIndex = snapshot.index;
    this.appliedIndex = snapshot.index;
    if (incoming !== undefined && incoming.snapshot.meta.index > this.commitIndex) {
      this.incoming = new IncomingSnapshot(incoming.snapshot, term(0), incoming.receivedBytes);
    }
    const { limits, electionTicks, random } = this.settings;
    this.localReads = new LocalReads(limits.readsMax, READ_TIMEOUTS * electionTicks);
    this.atOnce = new Outbox(limits.outboxMessagesMax);
    this.afterPersist = new Outbox(limits.outboxMessagesMax);
    // Request ids start at a random multiple of 2^16, out of 2^31 such values, so that a restarted
    // member is unlikely to reuse an id.
    this.#nextNumber = Math.floor(random() * 2 ** 31) * 2 ** 16;
    this.recoveryId = recovering ? this.uniqueNumber() : undefined;
    this.role = { name: "follower", leader: undefined, verifiedIndex: this.commitIndex };
    this.electionTimeout = this.#drawElectionTimeout();
  }

  /** The members in effect: those of the last membership in the log, committed or not (4.1). */
  get membership(): Membership {
    return this.members.current;
  }

  get isVoter(): boolean {
    return isVoter(this.membership, this.id);
  }

  /** The leader of the current term, if known. */
  get leader(): MemberId | undefined {
    if (this.role.name === "leader") return this.id;
    return this.role.name === "follower" ? this.role.leader : undefined;
  }

  /** A number that no other request of this member has, in any of its incarnations. */
  uniqueNumber(): number {
    return this.#nextNumber++;
  }

  get hardState(): HardState {
    // The stored commit index never exceeds the entries that are durable before this write. So even
    // after a torn write, a commit index beyond the end of the log proves that the log has lost
    // entries.
    const commitIndex = minIndex(this.commitIndex, this.log.durableIndex);
    return { term: this.term, votedFor: this.votedFor, commitIndex };
  }

  /** The fields that every message has. */
  envelope(to: MemberId): { readonly from: MemberId; readonly to: MemberId; readonly term: Term } {
    return { from: this.id, to, term: this.term };
  }

  /**
   * Restarts the election timeout, with a new random length so that members rarely time out
   * together (Raft, 5.2).
   */
  resetElectionTimer(): void {
    this.electionElapsed = 0;
    this.electionTimeout = this.#drawElectionTimeout();
  }

  /**
   * Shortens the wait to a random time of at most half an election timeout. It is random because
   * other members may do the same at this moment.
   */
  shortenElectionTimeout(): void {
    const { electionTicks, random } = this.settings;
    const ticksLeft = 1 + Math.floor((random() * electionTicks) / 2);
    this.electionElapsed = Math.max(this.electionElapsed, this.electionTimeout - ticksLeft);
  }

  /**
   * Becomes a follower, in this term or a later one. Only a former leader or candidate restarts its
   * election timeout: a higher term alone does not prove that there is a leader (Raft, figure 2,
   * rules for followers).
   */
  becomeFollower(newTerm: Term, leader: MemberId | undefined): void {
    assert(newTerm >= this.term, "the term never decreases");
    if (newTerm > this.term) {
      this.term = newTerm;
      this.votedFor = undefined;
    }
    if (this.role.name !== "follower") this.resetElectionTimer();
    else if (this.role.leader !== leader) this.localReads.leaderChanged();
    if (this.role.name === "leader") this.#endLeadership(this.role.reads.origins());
    this.role = { name: "follower", leader, verifiedIndex: this.commitIndex };
  }

  /** Marks the entries up to `index` as committed. */
  commitTo(index: LogIndex): void {
    if (index <= this.commitIndex) return;
    assert(index <= this.log.lastIndex, `the log contains all committed entries, up to ${index}`);
    this.commitIndex = index;
    if (this.incoming !== undefined && this.incoming.snapshot.meta.index <= index) {
      this.incoming = undefined;
    }
  }

  #endLeadership(readers: readonly { member: MemberId; requestId: number }[]): void {
    this.localReads.leaderChanged();
    for (const { member, requestId } of readers) {
      if (member === this.id) continue;
      const readIndex = undefined;
      this.afterPersist.put({
        ...this.envelope(member),
        type: "read-response",
        requestId,
        readIndex,
      });
    }
  }

  #drawElectionTimeout(): number {
    const { electionTicks, random } = this.settings;
    return electionTicks + Math.floor(random() * electionTicks);
  }
}

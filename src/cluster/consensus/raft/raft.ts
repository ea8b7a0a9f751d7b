/**
 * One member of a Raft group, as a pure state machine. Its inputs are messages, ticks and requests.
 * Its output is a `Ready`: what must be sent, written and applied. It uses no clock, disk or
 * socket, and draws random numbers only from `options.random`, so the same inputs give the same
 * outputs. ready.ts says how the shell, the code that does the I/O, processes a `Ready`.
 *
 * The algorithm is that of D. Ongaro and J. Ousterhout, "In Search of an Understandable Consensus
 * Algorithm (Extended Version)" ("Raft" in the comments), and of Ongaro's dissertation of 2014.
 *
 * What always holds (Raft, figure 3): a term has at most one leader; a leader only appends to its
 * log; if two logs have an entry with the same index and term, they are the same up to that entry;
 * a committed entry is in the log of every later leader; no two members apply different entries at
 * the same index.
 */

import { assert } from "../../../base/assert.ts";
import { type LogIndex, logIndex, type MemberId } from "../../../base/ids.ts";
import {
  countOwnVote,
  mayCampaign,
  onDisconnect,
  startPreVote,
  tickElection,
} from "./election/election.ts";
import { type TransferTicket, transferLeadership } from "./election/leadership-transfer.ts";
import { snapshotsInUse, tickLeader } from "./leader.ts";
import { advanceCommit, propose } from "./log/commit.ts";
import { type HardState, type LogEntry, maxIndex, type SnapshotMeta } from "./log/log-entry.ts";
import { isMember, type MembershipChange } from "./membership/membership.ts";
import { proposeChange } from "./membership/membership-change.ts";
import type { Message, OutgoingMessage } from "./message.ts";
import type { RaftOptions } from "./options.ts";
import { RaftState } from "./raft-state.ts";
import { type ReadTicket, requestRead } from "./reads/reads.ts";
import type { Persist, Ready, SoftState } from "./ready.ts";
import type { Proposal } from "./refusal.ts";
import { flush } from "./replication/replication.ts";
import { discardDamaged, installIfComplete } from "./snapshot/snapshot-receiving.ts";
import type { StoredSnapshot } from "./snapshot/stored-snapshot.ts";
import { type RaftStatus, raftStatusOf } from "./status.ts";
import { step } from "./step.ts";

export class Raft {
  readonly #state: RaftState;
  /** The hard state of the last `Ready`, or the one read from the disk. */
  #hardState: HardState;
  #softState: SoftState | undefined;
  /** A `Ready` was taken, and `advance()` has not been called for it. */
  #readyInProgress: { readonly returnedIndex: LogIndex } | undefined;

  constructor(options: RaftOptions) {
    this.#state = new RaftState(options);
    this.#hardState = this.#state.hardState;
    const { membership, isVoter } = this.#state;
    // The only voter of a group need not wait for an election timeout.
    if (isVoter && membership.voters.length === 1 && mayCampaign(this.#state)) {
      startPreVote(this.#state);
    }
  }

  /** Counts one tick. Call it at regular intervals, because all timeouts are counted in ticks. */
  tick(): void {
    const state = this.#state;
    state.localReads.tick();
    if (state.role.name === "leader") tickLeader(state, state.role);
    else tickElection(state);
  }

  /**
   * Handles a message from another member. Malformed and outdated messages do no harm. Only a
   * message that contradicts committed entries fails an assertion.
   */
  step(message: Message): void {
    step(this.#state, message);
  }

  /**
   * Reports that the connection from another member broke. That reveals a dead process sooner than
   * missing heartbeats do.
   */
  disconnected(member: MemberId): void {
    onDisconnect(this.#state, member);
  }

  /** Proposes a command. Only a leader accepts it. */
  propose(data: Uint8Array): Proposal {
    return propose(this.#state, data);
  }

  /** Requests a linearizable read. Its outcome comes in `Ready.reads`. */
  read(): ReadTicket {
    return requestRead(this.#state);
  }

  /**
   * Proposes to add, promote or remove a member. The id of a removed member must not be used again.
   */
  changeMembership(change: MembershipChange): Proposal {
    return proposeChange(this.#state, change);
  }

  /** Starts to hand leadership over to another member. */
  transferLeadership(to: MemberId): TransferTicket {
    return transferLeadership(this.#state, to);
  }

  /**
   * Starts an election without waiting for the timeout, if this member may. Members that still
   * receive messages from a leader refuse to vote.
   */
  campaign(): void {
    if (mayCampaign(this.#state)) startPreVote(this.#state);
  }

  /**
   * The index, term and membership for a snapshot of the state after `index`. `undefined` if this
   * member does not know the membership yet, or if the entry is compacted.
   */
  snapshotMetaAt(index: LogIndex): SnapshotMeta | undefined {
    const { log, members, appliedIndex } = this.#state;
    assert(index <= appliedIndex, `entry ${index} is applied, so that a snapshot may hold it`);
    const term = log.termAt(index);
    if (term === undefined || index === 0) return undefined;
    const membership = members.at(index);
    return membership.voters.length === 0 ? undefined : { index, term, membership };
  }

  /**
   * Reports that a snapshot of this member's state is durable. From now on it may be sent to other
   * members. After a restart, call this for the snapshot on the disk.
   */
  snapshotSaved(snapshot: StoredSnapshot): void {
    const state = this.#state;
    assert(snapshot.meta.index <= state.appliedIndex, "a snapshot holds what is applied");
    assert(snapshot.sizeBytes > 0, "a snapshot has bytes");
    const isOlder = snapshot.meta.index < (state.savedSnapshot?.meta.index ?? 0);
    if (!isOlder) state.savedSnapshot = snapshot;
  }

  /**
   * The log indices of the snapshots whose files must be kept: the newest snapshot, and all that
   * are being sent to other members.
   */
  snapshotsInUse(): readonly LogIndex[] {
    return snapshotsInUse(this.#state);
  }

  /**
   * Discards the entries up to `index` (Raft, 7), which a saved snapshot must contain. A caller
   * that keeps the last few entries can send those to a member that is a little behind, instead of
   * the whole snapshot.
   */
  compact(index: LogIndex): void {
    const { savedSnapshot, log, members } = this.#state;
    const savedIndex = savedSnapshot?.meta.index ?? 0;
    assert(index <= savedIndex, `a saved snapshot stands for entry ${index}`);
    log.compactTo(index);
    members.compactTo(index);
  }

  /** Reports that a received snapshot does not match its checksum. All of it must be sent again. */
  snapshotDamaged(): void {
    discardDamaged(this.#state);
  }

  status(): RaftStatus {
    return raftStatusOf(this.#state);
  }

  /** Whether `ready()` would return any work. */
  hasReady(): boolean {
    const state = this.#state;
    if (this.#readyInProgress !== undefined) return false;
    this.#flush();
    return (
      !state.atOnce.isEmpty ||
      !state.afterPersist.isEmpty ||
      this.#mustPersist() ||
      state.returnedIndex < state.commitIndex ||
      state.localReads.hasOutcomes(state.returnedIndex) ||
      !isSameSoftState(this.#softState, this.#currentSoftState())
    );
  }

  /** The work to do now. Call `advance()` before the next `ready()`. */
  ready(): Ready {
    assert(this.#readyInProgress === undefined, "a Ready is taken after the one before was done");
    const state = this.#state;
    const messages = this.takeMessages();
    const persist = this.#takePersist();
    const committed = this.#takeCommitted();
    this.#readyInProgress = { returnedIndex: state.returnedIndex };
    return {
      messages,
      persist,
      messagesAfterPersist: state.afterPersist.take(),
      committed,
      reads: state.localReads.takeOutcomes(state.returnedIndex),
      softState: this.#takeSoftState(),
    };
  }

  /** The messages that may be sent at once, even while a `Ready` is being written. */
  takeMessages(): readonly OutgoingMessage[] {
    this.#flush();
    return this.#state.atOnce.take();
  }

  /**
   * Reports that the last `Ready` is done: its writes are durable, and its committed entries are
   * applied.
   */
  advance(): void {
    assert(this.#readyInProgress !== undefined, "a Ready was taken");
    const state = this.#state;
    const { returnedIndex } = this.#readyInProgress;
    this.#readyInProgress = undefined;
    state.appliedIndex = maxIndex(state.appliedIndex, returnedIndex);
    state.log.batchDurable();
    state.incoming?.writesDurable();
    installIfComplete(state);
    const { term, votedFor } = this.#hardState;
    if (term === state.term && votedFor === state.id) countOwnVote(state);
    if (state.role.name === "leader") advanceCommit(state, state.role);
  }

  #flush(): void {
    if (this.#state.role.name === "leader") flush(this.#state, this.#state.role);
  }

  #mustPersist(): boolean {
    const { log, incoming, hasRecovered } = this.#state;
    return this.#hasNewTermOrVote() || log.hasBatch || hasRecovered || incoming?.hasWrites === true;
  }

  #hasNewTermOrVote(): boolean {
    const { term, votedFor } = this.#state;
    return term !== this.#hardState.term || votedFor !== this.#hardState.votedFor;
  }

  #takePersist(): Persist | undefined {
    if (!this.#mustPersist()) return undefined;
    const state = this.#state;
    const hardState = this.#takeHardState();
    const chunks = state.incoming?.takeWrites() ?? [];
    const recovered = state.hasRecovered;
    state.hasRecovered = false;
    return { hardState, chunks, ...state.log.takeBatch(), recovered };
  }

  /** A new commit index alone causes no write, because the stored one may lag behind. */
  #takeHardState(): HardState | undefined {
    const { hardState } = this.#state;
    const hasNewCommit = hardState.commitIndex > this.#hardState.commitIndex;
    if (!this.#hasNewTermOrVote() && !hasNewCommit) return undefined;
    this.#hardState = hardState;
    return hardState;
  }

  #takeCommitted(): readonly LogEntry[] {
    const state = this.#state;
    if (state.returnedIndex >= state.commitIndex) return [];
    const { committedBytesMax } = state.settings.limits;
    const first = logIndex(state.returnedIndex + 1);
    const entries = state.log.entriesFrom(first, state.commitIndex, committedBytesMax);
    state.returnedIndex = entries.at(-1)!.index;
    return entries;
  }

  #currentSoftState(): SoftState {
    const state = this.#state;
    const { role, term, leader, members, commitIndex, id } = state;
    const isRemoved =
      members.currentIndex <= commitIndex &&
      members.hasEverIncluded(id) &&
      !isMember(members.current, id);
    return { role: role.name, term, leader, isRemoved };
  }

  #takeSoftState(): SoftState | undefined {
    const softState = this.#currentSoftState();
    if (isSameSoftState(this.#softState, softState)) return undefined;
    this.#softState = softState;
    return softState;
  }
}

function isSameSoftState(a: SoftState | undefined, b: SoftState): boolean {
  return (
    a !== undefined &&
    a.role === b.role &&
    a.term === b.term &&
    a.leader === b.leader &&
    a.isRemoved === b.isRemoved
  );
}

/**
 * How a member that lost its log returns with the same id. It may have forgotten votes and
 * acknowledged entries. If it just continued, it could vote twice in a term, or help to elect a
 * leader that lacks a committed entry. (The dissertation, 3.8, therefore does not let such a server
 * return.)
 *
 * The rule. A recovering member grants no votes, starts no elections, and puts the id of its
 * recovery into all its answers. A leader that sees such an id does not count the member towards
 * any majority: not to commit entries, not to confirm reads, and not to check its quorum. A
 * majority is still more than half of all voters. The leader also forgets how far the member's log
 * matched, and appends an entry, the *barrier*, which its heartbeats name. The recovery ends when
 * the barrier is committed by the other members and is in the member's log. From then on, the
 * member regards its vote in this term as given to the leader, answers heartbeats without a
 * recovery id, and counts again. If a majority of a group loses its logs, no rule can help.
 *
 * Bootstrap. A new member cannot be told apart from one whose disk was replaced, so it starts in
 * recovery too. But a new group has no member to recover from. So members without entries
 * (`mayBootstrap`) may vote for a candidate without entries, if no voter has any. The candidate
 * makes sure of that with two pre-votes in a row: in both, every voter must answer that it has no
 * entries, and recovering voters must name the same recovery both times. So at one moment between
 * the two rounds of answers, all voters were in their current incarnation and had no entries. Then
 * either no majority ever had an entry, or a majority has lost its disks. Votes that a member has
 * forgotten do no harm either. The member that received such a vote was in the term of the vote.
 * Its second answer contained at least that term, so the new candidate uses a later one. The
 * request for a vote names the recovery of the receiver. So it has no effect on a later
 * incarnation, which may have forgotten more. A member that votes in this way has recovered, and
 * that is durable before its answer is sent.
 *
 * Why it is safe. Let e be the barrier, created in term T after the loss and committed by a
 * majority Q without the member.
 * - No candidate can win a term P > T with a vote that the member gave before the loss. It needs a
 *   voter X of Q. If X voted before it accepted e, its term was past T and it did not accept e. If
 *   X voted after that, it refused, because the candidate's log cannot hold e: the candidate asked
 *   the member before the loss (5.4.1).
 * - No leader of a term S > T can commit with an acknowledgement from before the loss. It was
 *   elected before the loss by some X of Q, which then did not accept e in T.
 * - In term T itself the member may have voted. It does not vote again, because its vote is set.
 * - Everything that was committed with the member's help in terms up to T is in the log of T's
 *   leader before e (Leader Completeness, 5.4.3; in T itself it is the leader's own log). So it is
 *   in the member's log now too.
 */

import { assert } from "../../../../base/assert.ts";
import { type LogIndex, logIndex, type MemberId } from "../../../../base/ids.ts";
import { NO_INDEX } from "../log/log-entry.ts";
import type { RaftState } from "../raft-state.ts";
import type { PeerProgress } from "../replication/peer-progress.ts";
import type { EmptyMembers, PreCandidateState } from "../role.ts";

/** Whether a member counts towards majorities. */
export function countsForMajority(peer: PeerProgress | undefined): peer is PeerProgress {
  return peer !== undefined && peer.recovery === undefined;
}

/**
 * At a leader: handles the recovery id of an answer. Returns true if a new recovery begins, for
 * which the leader must append the barrier.
 */
export function startRecovery(
  state: RaftState,
  peer: PeerProgress,
  recovering: number | undefined,
): boolean {
  if (recovering === undefined || peer.recovery?.id === recovering) return false;
  peer.forget();
  peer.recovery = { id: recovering, index: logIndex(state.log.lastIndex + 1) };
  return true;
}

/**
 * At a leader: called when a member answers a heartbeat and no longer reports a recovery. If the
 * heartbeat named the member's recovery, that recovery is complete. This also corrects the leader
 * if a late answer made it think that the member was recovering again.
 */
export function endRecovery(peer: PeerProgress, recoveryId: number | undefined): void {
  if (peer.recovery !== undefined && peer.recovery.id === recoveryId) peer.recovery = undefined;
}

/**
 * At a leader: whether an answer may have been sent before the member lost its log. Such an answer
 * may report entries that are lost now.
 */
export function isFromBeforeLoss(peer: PeerProgress, recovering: number | undefined): boolean {
  return peer.recovery !== undefined && recovering === undefined;
}

/**
 * At the member: whether it is recovering and has an empty log. It may then help to bootstrap a
 * group in which all logs are empty.
 */
export function mayBootstrap({ recoveryId, log, membership }: RaftState): boolean {
  return recoveryId !== undefined && log.lastIndex === NO_INDEX && membership.voters.length > 1;
}

/** At a candidate: whether each voter has answered, and has no entry. */
export function areAllVotersEmpty(
  voters: readonly MemberId[],
  { votes, emptyMembers }: PreCandidateState,
): boolean {
  return voters.every((voter) => emptyMembers.has(voter) || votes.get(voter) === true);
}

/**
 * At a candidate: whether the same members were without entries in the previous pre-vote, and none
 * has restarted since.
 */
export function areSameIncarnations(
  emptyMembers: EmptyMembers,
  before: EmptyMembers | undefined,
): boolean {
  const isKnown = ([member, recovery]: readonly [MemberId, number]): boolean =>
    before?.get(member) === recovery;
  return emptyMembers.size === before?.size && [...emptyMembers].every(isKnown);
}

/**
 * At the member: ends the recovery, because the member votes in the first election of a new group.
 */
export function bootstrap(state: RaftState): void {
  if (state.recoveryId === undefined) return;
  assert(mayBootstrap(state), "only a member with an empty log bootstraps a group");
  state.recoveryId = undefined;
  state.hasRecovered = true;
}

/** At the member: ends the recovery if the barrier that the leader names is committed here. */
export function finishRecovery(
  state: RaftState,
  leader: MemberId,
  recovery: { readonly id: number; readonly index: LogIndex } | undefined,
): void {
  if (recovery === undefined || recovery.id !== state.recoveryId) return;
  if (state.commitIndex < recovery.index) return;
  assert(state.leader === leader, "only the leader of the term ends a recovery");
  state.recoveryId = undefined;
  state.hasRecovered = true;
  state.votedFor ??= leader;
}

/**
 * Elections (Raft, 5.2 and 5.4.1; dissertation, 3.4, 4.2.3 and 9.6). If a member receives nothing
 * from a leader within its election timeout, it first asks whether it would win an election
 * (pre-vote). It starts a new term only if it would win. So a member that was cut off returns
 * without disturbing the leader of its group.
 */

import { assert } from "../../../../base/assert.ts";
import { type MemberId, term } from "../../../../base/ids.ts";
import { becomeLeader } from "../leader.ts";
import { NO_INDEX } from "../log/log-entry.ts";
import { isVoter } from "../membership/membership.ts";
import {
  areAllVotersEmpty,
  areSameIncarnations,
  bootstrap,
  mayBootstrap,
} from "../membership/recovery.ts";
import type {
  PreVoteRequest,
  PreVoteResponse,
  TimeoutNow,
  VoteRequest,
  VoteResponse,
} from "../message.ts";
import type { RaftState } from "../raft-state.ts";
import type { EmptyMembers, PreCandidateState } from "../role.ts";
import { tally } from "./quorum.ts";

/** One tick of a member that does not lead. */
export function tickElection(state: RaftState): void {
  state.electionElapsed++;
  if (state.electionElapsed < state.electionTimeout) return;
  if (mayCampaign(state)) return startPreVote(state);
  // This member may not start an election, but it no longer has a leader either.
  state.becomeFollower(state.term, undefined);
  state.resetElectionTimer();
}

/**
 * Handles a closed connection from another member, which usually means that its process has died.
 * If that member was the leader, this one starts an election soon, without waiting for the full
 * timeout. This is not in the paper. It is safe, because it only shortens an election timeout. If
 * only the connection failed, the members that still receive its heartbeats refuse the pre-vote
 * (dissertation, 9.6), and the leader stays.
 */
export function onDisconnect(state: RaftState, member: MemberId): void {
  if (state.role.name !== "follower" || state.leader !== member) return;
  state.becomeFollower(state.term, undefined);
  state.shortenElectionTimeout();
}

/**
 * Whether this member may start an election. It may if it is a voter. A removed voter may too, as
 * long as its removal is not known to be committed, because the group may need its vote or its log
 * until then (dissertation, 4.2.2).
 */
export function mayCampaign(state: RaftState): boolean {
  const { recoveryId, role, members, commitIndex, id } = state;
  if (role.name === "leader" || (recoveryId !== undefined && !mayBootstrap(state))) return false;
  const isUndecided = members.currentIndex > commitIndex && members.previous !== undefined;
  return state.isVoter || (isUndecided && isVoter(members.previous!, id));
}

/** Asks all voters whether they would vote for this member in the next term. */
export function startPreVote(state: RaftState, emptyMembersBefore?: EmptyMembers): void {
  assert(mayCampaign(state), "only voters stand for election");
  state.becomeFollower(state.term, undefined);
  const attempt = state.uniqueNumber();
  const role: PreCandidateState = {
    name: "pre-candidate",
    attempt,
    votes: new Map(),
    emptyMembers: new Map(),
    emptyMembersBefore,
  };
  state.role = role;
  state.resetElectionTimer();
  for (const to of otherVoters(state)) {
    state.afterPersist.put({
      ...state.envelope(to),
      type: "pre-vote-request",
      attempt,
      lastIndex: state.log.lastIndex,
      lastTerm: state.log.lastTerm,
    });
  }
  // A pre-vote is no promise, so the member's own answer need not be durable.
  if (state.isVoter) countPreVote(state, role, state.id, true, state.recoveryId);
}

interface ElectionOptions {
  readonly transfer?: boolean;
  readonly emptyMembers?: EmptyMembers;
}

/** Begins a new term and asks for votes in it (Raft, figure 2, rules for candidates). */
function startElection(state: RaftState, options: ElectionOptions = {}): void {
  const { transfer = false, emptyMembers } = options;
  assert(mayCampaign(state), "only voters stand for election");
  state.becomeFollower(term(state.term + 1), undefined);
  if (emptyMembers !== undefined) bootstrap(state);
  assert(
    !isRecovering(state),
    "a member that may have forgotten a vote does not stand for election",
  );
  state.role = { name: "candidate", votes: new Map() };
  // A removed voter sets this as well. In this term it must not vote for another member, nor twice
  // for itself.
  state.votedFor = state.id;
  state.resetElectionTimer();
  for (const to of otherVoters(state)) {
    state.afterPersist.put({
      ...state.envelope(to),
      type: "vote-request",
      lastIndex: state.log.lastIndex,
      lastTerm: state.log.lastTerm,
      transfer,
      founder: emptyMembers?.get(to),
    });
  }
}

/** Counts a candidate's vote for itself. Like any other vote, it counts when it is durable. */
export function countOwnVote(state: RaftState): void {
  if (state.role.name !== "candidate" || !state.isVoter) return;
  countVote(state, state.id, true);
}

export function onPreVoteRequest(state: RaftState, message: PreVoteRequest): void {
  // Unlike a vote, a pre-vote is no promise. Any number of members may get one (9.6).
  const { attempt, lastIndex } = message;
  const mayVote = !isRecovering(state) || (mayBootstrap(state) && lastIndex === NO_INDEX);
  const granted = mayVote && isUpToDate(state, message);
  state.afterPersist.put({
    ...state.envelope(message.from),
    type: "pre-vote-response",
    attempt,
    recovering: state.recoveryId,
    granted,
  });
}

export function onPreVoteResponse(state: RaftState, message: PreVoteResponse): void {
  const { role } = state;
  if (role.name !== "pre-candidate" || role.attempt !== message.attempt) return;
  countPreVote(state, role, message.from, message.granted, message.recovering);
}

function countPreVote(
  state: RaftState,
  role: PreCandidateState,
  voter: MemberId,
  granted: boolean,
  recovering: number | undefined,
): void {
  const { votes, emptyMembers, emptyMembersBefore } = role;
  if (granted && recovering !== undefined) emptyMembers.set(voter, recovering);
  else if (!votes.has(voter)) votes.set(voter, granted);
  const { voters } = state.membership;
  const outcome = tally(voters, votes);
  if (outcome === "lost") return state.becomeFollower(state.term, undefined);
  if (outcome === "won" && !isRecovering(state)) return startElection(state);
  if (emptyMembers.size === 0 || !areAllVotersEmpty(voters, role)) return;
  if (areSameIncarnations(emptyMembers, emptyMembersBefore)) startElection(state, { emptyMembers });
  else startPreVote(state, emptyMembers);
}

/**
 * Handles RequestVote (Raft, figure 2). A member votes once in a term, for the first candidate
 * whose log is at least as up to date as its own. Learners vote too, because a learner may have
 * been promoted and not have received that entry yet.
 */
export function onVoteRequest(state: RaftState, message: VoteRequest): void {
  const { from } = message;
  const isFree = state.votedFor === undefined || state.votedFor === from;
  const mayVote = !isRecovering(state) || mayVoteToBootstrap(state, message);
  const granted = isFree && mayVote && isUpToDate(state, message);
  if (granted) {
    bootstrap(state);
    state.votedFor = from;
    if (state.role.name === "pre-candidate") state.becomeFollower(state.term, undefined);
    state.resetElectionTimer();
  }
  state.afterPersist.put({ ...state.envelope(from), type: "vote-response", granted });
}

export function onVoteResponse(state: RaftState, message: VoteResponse): void {
  if (state.role.name === "candidate") countVote(state, message.from, message.granted);
}

/**
 * The leader hands leadership over to this member (dissertation, 3.10). This needs no pre-vote,
 * because the current leader wants the election.
 */
export function onTimeoutNow(state: RaftState, message: TimeoutNow): void {
  // The leader may not know yet that this member is in recovery.
  if (state.leader !== message.from || isRecovering(state) || !mayCampaign(state)) return;
  startElection(state, { transfer: true });
}

/**
 * Whether this member leads, or has received a message from a leader within the minimum election
 * timeout. Then it ignores requests for votes, and their term too (dissertation, 4.2.3). So a
 * leader that has a majority cannot be deposed by a removed member, or by a single member that
 * misses the heartbeats.
 */
export function hasRecentLeader(state: RaftState): boolean {
  if (state.role.name === "leader") return true;
  return state.leader !== undefined && state.electionElapsed < state.settings.electionTicks;
}

function countVote(state: RaftState, voter: MemberId, granted: boolean): void {
  if (state.role.name !== "candidate") return;
  const { votes } = state.role;
  if (!votes.has(voter)) votes.set(voter, granted);
  const outcome = tally(state.membership.voters, votes);
  if (outcome === "won") becomeLeader(state);
  else if (outcome === "lost") state.becomeFollower(state.term, undefined);
}

/**
 * Whether this member lost its log and has not recovered. Then it may neither vote nor start an
 * election, except to bootstrap a new group (see recovery.ts).
 */
function isRecovering(state: RaftState): boolean {
  return state.recoveryId !== undefined;
}

/**
 * Whether a recovering member may vote for a candidate to bootstrap a new group: neither has an
 * entry, and the request names this member's current recovery id.
 */
function mayVoteToBootstrap(state: RaftState, { lastIndex, founder }: VoteRequest): boolean {
  return mayBootstrap(state) && lastIndex === NO_INDEX && founder === state.recoveryId;
}

/**
 * Whether a candidate's log is at least as up to date as this member's (Raft, 5.4.1): its last term
 * is higher, or the last terms are equal and its log is at least as long.
 */
function isUpToDate(
  { log }: RaftState,
  { lastIndex, lastTerm }: Pick<VoteRequest, "lastIndex" | "lastTerm">,
): boolean {
  if (lastTerm !== log.lastTerm) return lastTerm > log.lastTerm;
  return lastIndex >= log.lastIndex;
}

function otherVoters(state: RaftState): readonly MemberId[] {
  return state.membership.voters.filter((voter) => voter !== state.id);
}

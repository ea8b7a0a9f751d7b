/**
 * Linearizable reads without a log entry (dissertation, 6.4, "ReadIndex"). They can be requested at
 * the leader or at a follower, which asks its leader for the read index. In both cases, the read is
 * served from the state of the member where it was requested, once that index is applied there.
 */

import type { MemberId } from "../../../../base/ids.ts";
import { reachedByMajority } from "../election/quorum.ts";
import { countsForMajority } from "../membership/recovery.ts";
import type { ReadRequest, ReadResponse } from "../message.ts";
import type { RaftState } from "../raft-state.ts";
import { type Refusal, refuse } from "../refusal.ts";
import type { LeaderState } from "../role.ts";
import type { ReadOrigin } from "./leader-reads.ts";

/** The id of a read, which its outcome repeats, or the reason for a refusal. */
export type ReadTicket = { readonly accepted: true; readonly id: number } | Refusal;

/** Requests a read at this member. */
export function requestRead(state: RaftState): ReadTicket {
  const { role, leader } = state;
  if (leader === undefined) return refuse(state, "no-leader");
  const isFull = state.localReads.isFull || (role.name === "leader" && role.reads.isFull);
  if (isFull) return refuse(state, "overloaded");
  const id = state.uniqueNumber();
  state.localReads.add(id);
  if (role.name === "leader") takeRead(state, role, { member: state.id, requestId: id });
  else state.atOnce.put({ ...state.envelope(leader), type: "read-request", requestId: id });
  return { accepted: true, id };
}

/** Handles a follower's request for a read index. */
export function onReadRequest(state: RaftState, { from, requestId }: ReadRequest): void {
  const { role } = state;
  if (role.name === "leader" && !role.reads.isFull && role.peers.has(from)) {
    takeRead(state, role, { member: from, requestId });
    return;
  }
  const readIndex = undefined;
  state.afterPersist.put({ ...state.envelope(from), type: "read-response", requestId, readIndex });
}

export function onReadResponse(state: RaftState, message: ReadResponse): void {
  state.localReads.answer(message.requestId, message.readIndex);
}

function takeRead(state: RaftState, leader: LeaderState, origin: ReadOrigin): void {
  if (!hasCommittedInTerm(state)) return leader.reads.hold(origin);
  leader.reads.begin(origin, state.commitIndex);
  leader.isHeartbeatDue = true;
  answerConfirmed(state, leader);
}

/**
 * Called when the leader has committed entries. Starts the reads that have waited for the first
 * commit of its term.
 */
export function releaseReads(state: RaftState, leader: LeaderState): void {
  if (!leader.reads.hasHeldReads) return;
  leader.reads.release(state.commitIndex);
  leader.isHeartbeatDue = true;
  answerConfirmed(state, leader);
}

/** Answers the reads that a majority has confirmed by now. */
export function answerConfirmed(state: RaftState, leader: LeaderState): void {
  const round = reachedByMajority(state.membership.voters, (voter) => {
    if (voter === state.id) return leader.reads.round;
    const peer = leader.peers.get(voter);
    return countsForMajority(peer) ? peer.confirmedRound : 0;
  });
  for (const { member, requestId, readIndex } of leader.reads.confirm(round)) {
    if (member === state.id) state.localReads.answer(requestId, readIndex);
    else answer(state, member, requestId, readIndex);
  }
}

function answer(
  state: RaftState,
  to: MemberId,
  requestId: number,
  readIndex: ReadResponse["readIndex"],
): void {
  state.atOnce.put({ ...state.envelope(to), type: "read-response", requestId, readIndex });
}

/**
 * Whether the leader has committed an entry of its own term. Before that, it does not know which
 * entries are committed (6.4, step 1).
 */
export function hasCommittedInTerm(state: RaftState): boolean {
  return state.log.termAt(state.commitIndex) === state.term;
}

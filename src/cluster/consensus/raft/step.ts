/**
 * How a member handles a message: it compares the term first (Raft, 5.1), then applies the rule for
 * the type.
 */

import { unreachable } from "../../../base/assert.ts";
import {
  hasRecentLeader,
  onPreVoteRequest,
  onPreVoteResponse,
  onTimeoutNow,
  onVoteRequest,
  onVoteResponse,
} from "./election/election.ts";
import { TERM_LEAP_MAX } from "./limits.ts";
import type { Message } from "./message.ts";
import type { RaftState } from "./raft-state.ts";
import { onReadRequest, onReadResponse } from "./reads/reads.ts";
import { onAnswer } from "./replication/acknowledgement.ts";
import { onAppend, onHeartbeat } from "./replication/follower.ts";
import { onSnapshotChunk } from "./snapshot/snapshot-receiving.ts";
import { isWellFormed } from "./well-formed.ts";

/** Handles one message of another member. */
export function step(state: RaftState, message: Message): void {
  if (!isWellFormed(message) || message.to !== state.id || message.from === state.id) return;
  if (message.term > state.term + TERM_LEAP_MAX) return;
  if (isDisruptive(state, message)) return;
  if (message.term < state.term) return onPastTerm(state, message);
  if (message.term > state.term) state.becomeFollower(message.term, undefined);
  dispatch(state, message);
}

/**
 * While this member receives messages from a leader, it ignores requests for votes, and their term
 * too (dissertation, 4.2.3). It does not ignore them if the leader itself requested the election
 * (3.10).
 */
function isDisruptive(state: RaftState, message: Message): boolean {
  if (message.type === "pre-vote-request") return hasRecentLeader(state);
  if (message.type !== "vote-request" || message.transfer) return false;
  return message.term > state.term && hasRecentLeader(state);
}

/**
 * Handles a message of a past term (Raft, figure 2: "reply false if term < currentTerm"). Requests
 * are answered with the newer term. From that, a stale leader learns that it no longer leads, a
 * candidate that its election is outdated, and a reader that it must ask again. Answers of a past
 * term are ignored.
 */
function onPastTerm(state: RaftState, message: Message): void {
  switch (message.type) {
    case "append":
    case "heartbeat":
    case "snapshot-chunk":
    case "pre-vote-request":
    case "vote-request":
    case "read-request":
      state.afterPersist.put({ ...state.envelope(message.from), type: "newer-term" });
  }
}

function dispatch(state: RaftState, message: Message): void {
  switch (message.type) {
    case "pre-vote-request":
      return onPreVoteRequest(state, message);
    case "pre-vote-response":
      return onPreVoteResponse(state, message);
    case "vote-request":
      return onVoteRequest(state, message);
    case "vote-response":
      return onVoteResponse(state, message);
    case "append":
      return onAppend(state, message);
    case "heartbeat":
      return onHeartbeat(state, message);
    case "snapshot-chunk":
      return onSnapshotChunk(state, message);
    case "timeout-now":
      return onTimeoutNow(state, message);
    case "read-request":
      return onReadRequest(state, message);
    case "read-response":
      return onReadResponse(state, message);
    case "append-accepted":
    case "append-rejected":
    case "heartbeat-response":
    case "snapshot-progress":
      if (state.role.name === "leader") onAnswer(state, state.role, message);
      return;
    case "newer-term":
      // Only its term matters, and that has been handled.
      return;
    default:
      unreachable(message);
  }
}

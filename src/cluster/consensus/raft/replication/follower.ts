/**
 * How a follower handles entries and heartbeats (Raft, figure 2, "receiver implementation").
 * step.ts has checked that they are of the current term, so the sender is its only leader.
 */

import { assert } from "../../../../base/assert.ts";
import { type LogIndex, logIndex, type MemberId } from "../../../../base/ids.ts";
import { type LogEntry, maxIndex, minIndex } from "../log/log-entry.ts";
import { finishRecovery } from "../membership/recovery.ts";
import type { Append, Heartbeat } from "../message.ts";
import type { RaftState } from "../raft-state.ts";
import type { FollowerState } from "../role.ts";

/** Makes this member a follower of the leader (Raft, 5.2), and restarts its election timeout. */
export function followLeader(state: RaftState, leader: MemberId): FollowerState {
  assert(state.role.name !== "leader", `this member is the only leader of term ${state.term}`);
  if (state.leader !== leader) state.becomeFollower(state.term, leader);
  state.electionElapsed = 0;
  return state.role as FollowerState;
}

/** AppendEntries (Raft, figure 2). */
export function onAppend(state: RaftState, message: Append): void {
  const follower = followLeader(state, message.from);
  const { prevIndex, prevTerm, entries } = message;
  // Every later leader has the entries that are committed here (5.4.3). So an append that begins
  // before the commit index always matches. The leader sends such an append while it searches for
  // the last matching entry. A late append may also begin there.
  const agrees = prevIndex < state.commitIndex || state.log.matches(prevIndex, prevTerm);
  if (!agrees) return reject(state, message);
  appendNew(state, entries);
  recordMatch(follower, logIndex(prevIndex + entries.length));
  // Rule 5, but only up to the last entry that is known to match this leader's log. Later entries
  // may come from another leader.
  state.commitTo(minIndex(message.commitIndex, follower.verifiedIndex));
  acceptAppend(state, follower);
}

/** Rules 3 and 4: replaces conflicting entries, keeps matching ones, and appends the rest. */
function appendNew(state: RaftState, entries: readonly LogEntry[]): void {
  const { log, members } = state;
  // Only a conflict truncates the log, because a late append must not remove the entries after it.
  const first = entries.findIndex(({ index, term }) => {
    return index > log.baseIndex && !log.matches(index, term);
  });
  if (first < 0) return;
  const { index } = entries[first]!;
  if (index <= log.lastIndex) {
    log.truncateFrom(index, state.commitIndex);
    members.truncateFrom(index);
  }
  const fresh = entries.slice(first);
  log.append(fresh);
  for (const entry of fresh) members.append(entry);
}

/**
 * Rule 2: rejects an append if the log has no entry with `prevTerm` at `prevIndex`. The hint is the
 * last entry that may be in both logs (Raft, end of 5.3). Up to `prevIndex`, the leader has no
 * entry of a higher term than `prevTerm`, so entries of such terms are only in this log.
 */
function reject(state: RaftState, { from, prevIndex, prevTerm }: Append): void {
  const { log } = state;
  const hintIndex = log.lastIndexWithTermAtMost(prevTerm, minIndex(prevIndex, log.lastIndex));
  state.afterPersist.put({
    ...state.envelope(from),
    type: "append-rejected",
    recovering: state.recoveryId,
    rejectedIndex: prevIndex,
    hintIndex,
    hintTerm: log.termAt(hintIndex)!,
  });
}

/**
 * Records that the log matches the leader's up to `index`. That remains true for the rest of the
 * term.
 */
export function recordMatch(follower: FollowerState, index: LogIndex): void {
  follower.verifiedIndex = maxIndex(follower.verifiedIndex, index);
}

/**
 * Tells the leader how far the logs match. That is not the end of the log, because the last entries
 * may come from another leader.
 */
export function acceptAppend(state: RaftState, follower: FollowerState): void {
  state.afterPersist.put({
    ...state.envelope(follower.leader!),
    type: "append-accepted",
    recovering: state.recoveryId,
    matchIndex: matchIndexOf(state, follower),
  });
}

/** Handles a heartbeat: an AppendEntries without entries and without `prevIndex`. */
export function onHeartbeat(state: RaftState, message: Heartbeat): void {
  const follower = followLeader(state, message.from);
  // The leader knows that this member has these entries. But after a restart, the member itself
  // does not know yet whether its log matches this leader's.
  state.commitTo(minIndex(message.commitIndex, follower.verifiedIndex));
  finishRecovery(state, message.from, message.recovery);
  state.afterPersist.put({
    ...state.envelope(message.from),
    type: "heartbeat-response",
    recovering: state.recoveryId,
    matchIndex: matchIndexOf(state, follower),
    readRound: message.readRound,
    recoveryId: message.recovery?.id,
  });
}

function matchIndexOf(state: RaftState, follower: FollowerState): LogIndex {
  return maxIndex(follower.verifiedIndex, state.commitIndex);
}

/**
 * How a leader appends commands to its log, and when entries are committed (Raft, 5.3 and 5.4.2).
 */

import { type LogIndex, logIndex, type MemberId } from "../../../../base/ids.ts";
import { reachedByMajority } from "../election/quorum.ts";
import { ENTRY_OVERHEAD_BYTES } from "../limits.ts";
import { countsForMajority } from "../membership/recovery.ts";
import type { RaftState } from "../raft-state.ts";
import { releaseReads } from "../reads/reads.ts";
import { type Proposal, refuse } from "../refusal.ts";
import type { PeerProgress } from "../replication/peer-progress.ts";
import { flush, updatePeers } from "../replication/replication.ts";
import type { LeaderState } from "../role.ts";
import type { LogEntry } from "./log-entry.ts";

/**
 * Appends a command to the log, if this member leads and has room (Raft, figure 2, rules for
 * leaders). Otherwise the refusal says who leads (Raft, 8).
 */
export function propose(state: RaftState, data: Uint8Array): Proposal {
  const { role, settings } = state;
  const { proposalBytesMax, uncommittedBytesMax } = settings.limits;
  if (role.name !== "leader") return refuse(state, "not-leader");
  if (role.transfer !== undefined) return refuse(state, "transferring");
  if (data.length > proposalBytesMax) return refuse(state, "too-large");
  // If no entry is uncommitted, a command of any allowed size is accepted. Otherwise a large
  // command might be refused forever.
  const bytes = role.uncommittedBytes + data.length + ENTRY_OVERHEAD_BYTES;
  if (role.uncommittedBytes > 0 && bytes > uncommittedBytesMax) return refuse(state, "overloaded");
  return { accepted: true, index: createEntry(state, role, "command", data), term: state.term };
}

/**
 * Appends an entry to the leader's own log. From there it is written to the disk and sent to the
 * others.
 */
export function createEntry(
  state: RaftState,
  leader: LeaderState,
  kind: LogEntry["kind"],
  data: Uint8Array,
): LogIndex {
  const index = logIndex(state.log.lastIndex + 1);
  const entry: LogEntry = { index, term: state.term, kind, data };
  state.log.append([entry]);
  state.members.append(entry);
  leader.uncommittedBytes += data.length + ENTRY_OVERHEAD_BYTES;
  // A membership takes effect when it is appended (dissertation, 4.1).
  if (kind === "membership") updatePeers(state, leader);
  return index;
}

/** The last entry that is durable on a majority (Raft, figure 2, last rule for leaders). */
function replicatedIndex(state: RaftState, leader: LeaderState): LogIndex {
  const matchIndexOf = (voter: MemberId): LogIndex => {
    // A leader sends entries before they are on its own disk. So its own copy counts only when it
    // is durable, like any other (dissertation, 10.2.1). A leader that is being removed does not
    // count (4.2.2).
    if (voter === state.id) return state.log.durableIndex;
    const peer = leader.peers.get(voter);
    return countsForMajority(peer) ? peer.matchIndex : logIndex(0);
  };
  return logIndex(reachedByMajority(state.membership.voters, matchIndexOf));
}

/**
 * Commits the entries that a majority has. Called whenever a member has acknowledged more, or the
 * membership has changed.
 */
export function advanceCommit(state: RaftState, leader: LeaderState): void {
  const index = replicatedIndex(state, leader);
  if (index <= state.commitIndex) return;
  // Entries of earlier terms are not committed by counting copies (5.4.2, figure 8), because such
  // an entry may be on a majority and still be replaced by a later leader. They are committed with
  // the first entry of this term.
  if (state.log.termAt(index) !== state.term) return;
  leader.uncommittedBytes -= state.log.bytesBetween(logIndex(state.commitIndex + 1), index);
  state.commitTo(index);
  releaseReads(state, leader);
  if (!state.isVoter && state.members.currentIndex <= state.commitIndex) stepDown(state, leader);
}

/**
 * A removed leader leads until its removal is committed, and then steps down (dissertation, 4.2.2).
 * Before that, it sends the new commit index to the others, and asks the member with the most
 * complete log to start an election, so that the group need not wait for an election timeout
 * (3.10).
 */
function stepDown(state: RaftState, leader: LeaderState): void {
  leader.isHeartbeatDue = true;
  flush(state, leader);
  const successor = mostCompleteVoter(state, leader);
  if (successor !== undefined)
    state.atOnce.put({ ...state.envelope(successor), type: "timeout-now" });
  state.becomeFollower(state.term, undefined);
}

function mostCompleteVoter(state: RaftState, leader: LeaderState): MemberId | undefined {
  let best: [MemberId, PeerProgress] | undefined;
  for (const [id, peer] of leader.peers) {
    if (!state.membership.voters.includes(id) || !countsForMajority(peer)) continue;
    if (best === undefined || peer.matchIndex > best[1].matchIndex) best = [id, peer];
  }
  return best?.[0];
}

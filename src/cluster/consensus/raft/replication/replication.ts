/**
 * What a leader sends (Raft, 5.3; dissertation, 3.5 and 10.2.2). The rules that handle inputs send
 * no entries themselves. They only update the progress of the members. When the shell (the code
 * that does the I/O) takes messages, `flush` sends to each member what its progress allows. So many
 * proposals share one append.
 */

import { logIndex, type MemberId } from "../../../../base/ids.ts";
import { CATCH_UP_ROUND_TIMEOUTS, REMOVED_PEER_TIMEOUTS } from "../limits.ts";
import { entryBytes } from "../log/entry-log.ts";
import { type LogEntry, minIndex } from "../log/log-entry.ts";
import { CatchUp } from "../membership/catch-up.ts";
import { isVoter, membersOf } from "../membership/membership.ts";
import type { RaftState } from "../raft-state.ts";
import type { LeaderState } from "../role.ts";
import { SnapshotTransfer } from "../snapshot/snapshot-transfer.ts";
import { PeerProgress } from "./peer-progress.ts";

/** Creates all messages that are due. */
export function flush(state: RaftState, leader: LeaderState): void {
  for (const [id, peer] of leader.peers) {
    sendEntries(state, id, peer);
    sendChunks(state, id, peer);
    // Heartbeats come last, so that their answers already acknowledge the entries.
    if (leader.isHeartbeatDue) sendHeartbeat(state, leader, id, peer);
  }
  leader.isHeartbeatDue = false;
  sendTimeoutNow(state, leader);
}

function sendHeartbeat(
  state: RaftState,
  leader: LeaderState,
  to: MemberId,
  peer: PeerProgress,
): void {
  // The commit index that is sent never exceeds the entries that the member is known to have. Later
  // entries in its log may come from another leader.
  const commitIndex = minIndex(state.commitIndex, peer.matchIndex);
  state.atOnce.put({
    ...state.envelope(to),
    type: "heartbeat",
    commitIndex,
    readRound: leader.reads.round,
    recovery: peer.recovery,
  });
}

function sendEntries(state: RaftState, to: MemberId, peer: PeerProgress): void {
  const { log, settings } = state;
  for (;;) {
    const { mode } = peer;
    if (mode.kind === "snapshot") return;
    // Check this before the window: if appends were lost before the log was compacted, the window
    // stays full.
    if (peer.nextIndex <= log.baseIndex) return beginSnapshot(state, peer);
    if (mode.kind === "probe" ? mode.isWaiting : mode.inFlight.isFull) return;
    const hasMore = peer.nextIndex <= log.lastIndex;
    // The next entries, or the next heartbeat, carry the new commit index. With a separate append
    // for each new commit index, a busy group would send twice as many messages.
    if (!hasMore && mode.kind === "replicate") return;
    const entries = hasMore
      ? log.entriesFrom(peer.nextIndex, log.lastIndex, settings.limits.appendBytesMax)
      : [];
    sendAppend(state, to, peer, entries);
    if (mode.kind === "probe") {
      mode.isWaiting = true;
    } else if (entries.length > 0) {
      peer.nextIndex = logIndex(peer.nextIndex + entries.length);
      mode.inFlight.add(logIndex(peer.nextIndex - 1), bytesOf(entries));
    }
  }
}

/**
 * Sends AppendEntries from `nextIndex` on. Without entries, it asks whether the logs match up to
 * there.
 */
export function sendAppend(
  state: RaftState,
  to: MemberId,
  peer: PeerProgress,
  entries: readonly LogEntry[],
): void {
  const prevIndex = logIndex(peer.nextIndex - 1);
  state.atOnce.put({
    ...state.envelope(to),
    type: "append",
    prevIndex,
    prevTerm: state.log.termAt(prevIndex)!,
    entries,
    commitIndex: state.commitIndex,
  });
}

/**
 * Starts to send a snapshot, because the entries that the member needs are compacted (Raft, 7). If
 * there is no snapshot yet, the member has to wait.
 */
function beginSnapshot(state: RaftState, peer: PeerProgress): void {
  const { savedSnapshot, settings } = state;
  if (savedSnapshot === undefined) return;
  const { chunkBytesMax, chunksInFlightMax } = settings.limits;
  const retryTicks = settings.electionTicks;
  peer.sendSnapshot(
    new SnapshotTransfer(savedSnapshot, { chunkBytesMax, chunksInFlightMax, retryTicks }),
  );
}

function sendChunks(state: RaftState, to: MemberId, peer: PeerProgress): void {
  if (peer.mode.kind !== "snapshot") return;
  const { transfer } = peer.mode;
  for (let range = transfer.next(); range !== undefined; range = transfer.next()) {
    state.atOnce.put({
      ...state.envelope(to),
      type: "snapshot-chunk",
      snapshot: transfer.snapshot,
      ...range,
    });
  }
}

/**
 * The last step of a leadership transfer: asks the member to start an election, once it has the
 * whole log (3.10).
 */
function sendTimeoutNow(state: RaftState, leader: LeaderState): void {
  const { transfer } = leader;
  if (transfer === undefined || transfer.isTimeoutNowSent) return;
  if (leader.peers.get(transfer.to)?.matchIndex !== state.log.lastIndex) return;
  transfer.isTimeoutNowSent = true;
  state.atOnce.put({ ...state.envelope(transfer.to), type: "timeout-now" });
}

/**
 * Updates the peers after a change of the membership. Removed members stay for a while, so that
 * they learn of their removal.
 */
export function updatePeers(state: RaftState, leader: LeaderState): void {
  const { membership, log, settings } = state;
  const peers = new Map<MemberId, PeerProgress>();
  for (const id of membersOf(membership)) {
    if (id === state.id) continue;
    const known = leader.peers.get(id);
    // A removed member that is added again may have lost its log.
    const isNew = known === undefined || known.sendUntilTick !== undefined;
    const peer = isNew ? new PeerProgress(logIndex(log.lastIndex + 1), leader.ticks) : known;
    if (isVoter(membership, id)) peer.catchUp = undefined;
    else {
      const roundTicksMax = settings.electionTicks * CATCH_UP_ROUND_TIMEOUTS;
      peer.catchUp ??= new CatchUp(log.lastIndex, leader.ticks, roundTicksMax);
    }
    peers.set(id, peer);
  }
  for (const [id, peer] of leader.peers) {
    if (peers.has(id)) continue;
    peer.sendUntilTick ??= leader.ticks + settings.electionTicks * REMOVED_PEER_TIMEOUTS;
    peers.set(id, peer);
  }
  leader.peers = new Map([...peers].sort(([a], [b]) => a - b));
  if (leader.transfer !== undefined && !isVoter(membership, leader.transfer.to)) {
    leader.transfer = undefined;
  }
}

function bytesOf(entries: readonly LogEntry[]): number {
  return entries.reduce((bytes, entry) => bytes + entryBytes(entry), 0);
}

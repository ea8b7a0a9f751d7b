/**
 * How a leader handles the answers of other members. An answer only updates the progress that the
 * leader keeps for the member. replication.ts decides from that what to send.
 */

import { type LogIndex, logIndex } from "../../../../base/ids.ts";
import { advanceCommit, createEntry } from "../log/commit.ts";
import { minIndex, NO_INDEX } from "../log/log-entry.ts";
import { endRecovery, isFromBeforeLoss, startRecovery } from "../membership/recovery.ts";
import type {
  AppendAccepted,
  AppendRejected,
  HeartbeatResponse,
  SnapshotProgress,
} from "../message.ts";
import type { RaftState } from "../raft-state.ts";
import { answerConfirmed } from "../reads/reads.ts";
import type { LeaderState } from "../role.ts";
import { InFlight } from "./in-flight.ts";
import type { PeerProgress } from "./peer-progress.ts";
import { sendAppend } from "./replication.ts";

type Answer = AppendAccepted | AppendRejected | HeartbeatResponse | SnapshotProgress;

export function onAnswer(state: RaftState, leader: LeaderState, message: Answer): void {
  const peer = leader.peers.get(message.from);
  if (peer === undefined) return;
  peer.lastAnswerTick = leader.ticks;
  if (startRecovery(state, peer, message.recovering)) {
    createEntry(state, leader, "no-op", new Uint8Array(0));
  }
  if (message.type === "heartbeat-response" && message.recovering === undefined) {
    endRecovery(peer, message.recoveryId);
  }
  if (isFromBeforeLoss(peer, message.recovering)) return;
  switch (message.type) {
    case "append-accepted":
      return onMatch(state, leader, peer, message);
    case "append-rejected":
      return onAppendRejected(state, peer, message);
    case "heartbeat-response":
      return onHeartbeatResponse(state, leader, peer, message);
    case "snapshot-progress":
      return onSnapshotProgress(peer, message);
  }
}

/**
 * The member's log matches the leader's up to `matchIndex`, and is durable up to there (Raft,
 * figure 2, rules for leaders: update matchIndex and nextIndex, then advance commitIndex).
 */
function onMatch(
  state: RaftState,
  leader: LeaderState,
  peer: PeerProgress,
  { matchIndex }: AppendAccepted | HeartbeatResponse,
): void {
  if (matchIndex > state.log.lastIndex) return;
  peer.acknowledge(matchIndex);
  resume(state, peer, matchIndex);
  peer.catchUp?.reached(peer.matchIndex, state.log.lastIndex, leader.ticks);
  advanceCommit(state, leader);
}

/**
 * Switches a member from probing or from a snapshot transfer back to pipelined appends
 * (dissertation, 10.2.2), if its log now matches. After a snapshot, the appends begin with the next
 * entry (Raft, 7).
 */
function resume({ log, settings }: RaftState, peer: PeerProgress, matchIndex: LogIndex): void {
  const { mode } = peer;
  if (mode.kind === "replicate") return;
  // A probe is answered only when the entry that it asked about is acknowledged.
  if (mode.kind === "probe" && matchIndex < peer.nextIndex - 1) return;
  if (peer.matchIndex >= log.baseIndex) {
    const { inFlightAppendsMax, inFlightBytesMax } = settings.limits;
    peer.replicate(new InFlight(inFlightAppendsMax, inFlightBytesMax));
  } else if (mode.kind === "snapshot" && matchIndex >= mode.transfer.snapshot.meta.index) {
    // The member has the snapshot, but the entries after it have been compacted. It needs a newer
    // snapshot.
    peer.probeFrom(NO_INDEX);
  }
}

/** The logs do not match at `rejectedIndex` (Raft, 5.3: decrement nextIndex and retry). */
function onAppendRejected(state: RaftState, peer: PeerProgress, message: AppendRejected): void {
  const { rejectedIndex, hintIndex, hintTerm } = message;
  if (!peer.isNewRejection(rejectedIndex)) return;
  // Up to the hint, the member has no entry with a term above `hintTerm`. So entries of the leader
  // with higher terms cannot match. This takes at most one probe for each term in which the logs
  // differ (Raft, end of 5.3).
  const lastPossibleMatch = state.log.lastIndexWithTermAtMost(hintTerm, hintIndex);
  peer.probeFrom(minIndex(logIndex(lastPossibleMatch + 1), rejectedIndex));
}

function onHeartbeatResponse(
  state: RaftState,
  leader: LeaderState,
  peer: PeerProgress,
  message: HeartbeatResponse,
): void {
  const isBehind = message.matchIndex < peer.nextIndex - 1;
  onMatch(state, leader, peer, message);
  if (state.role !== leader) return;
  // A probe that has not been answered by now may be lost, so another one may be sent.
  if (peer.mode.kind === "probe") peer.mode.isWaiting = false;
  // Appends may be lost too. If so, the member rejects this empty append, and the leader sends them
  // again. A restarted member needs the empty append as well, because it cannot know how far its
  // log matches the leader's.
  if (peer.mode.kind === "replicate" && isBehind && peer.nextIndex > state.log.baseIndex) {
    sendAppend(state, message.from, peer, []);
  }
  confirm(leader, peer, message.readRound);
  answerConfirmed(state, leader);
}

/**
 * Records that the member still followed this leader after a round of reads began (dissertation,
 * 6.4).
 */
function confirm(leader: LeaderState, peer: PeerProgress, round: number): void {
  if (round > peer.confirmedRound && round <= leader.reads.round) peer.confirmedRound = round;
}

function onSnapshotProgress(peer: PeerProgress, message: SnapshotProgress): void {
  if (peer.mode.kind !== "snapshot") return;
  const { transfer } = peer.mode;
  const { meta, checksum } = transfer.snapshot;
  if (message.snapshotIndex !== meta.index || message.checksum !== checksum) return;
  transfer.acknowledge(message.receivedBytes, message.isGap);
}

/**
 * How a candidate becomes leader, and what a leader does at each tick: it sends heartbeats (Raft,
 * 5.2), checks that a majority still answers (dissertation, 6.2), and ends transfers that have
 * timed out.
 */

import { assert } from "../../../base/assert.ts";
import { type LogIndex, logIndex } from "../../../base/ids.ts";
import { hasResponsiveMajority } from "./election/responsive-peers.ts";
import { createEntry } from "./log/commit.ts";
import { NO_INDEX } from "./log/log-entry.ts";
import { encodeMembership } from "./membership/membership.ts";
import type { RaftState } from "./raft-state.ts";
import { LeaderReads } from "./reads/leader-reads.ts";
import type { PeerProgress } from "./replication/peer-progress.ts";
import { updatePeers } from "./replication/replication.ts";
import type { LeaderState } from "./role.ts";

/** Called when an election is won (Raft, figure 2, rules for leaders). */
export function becomeLeader(state: RaftState): void {
  assert(state.role.name === "candidate", "only candidates become leaders");
  const { log, commitIndex, settings } = state;
  const leader: LeaderState = {
    name: "leader",
    peers: new Map(),
    reads: new LeaderReads(settings.limits.readsMax),
    transfer: undefined,
    uncommittedBytes: log.bytesBetween(logIndex(commitIndex + 1), log.lastIndex),
    ticks: 0,
    isHeartbeatDue: false,
  };
  state.role = leader;
  updatePeers(state, leader);
  // A new leader first appends an entry of its own term. The entries of earlier terms are committed
  // together with this one. Until then, the leader does not know what is committed (5.4.2, 8). In a
  // new group, this entry is the initial membership, for members that start with an empty log.
  const { members } = state;
  if (members.currentIndex > 0) createEntry(state, leader, "no-op", new Uint8Array(0));
  else createEntry(state, leader, "membership", encodeMembership(members.current));
}

/** One tick of a leader. */
export function tickLeader(state: RaftState, leader: LeaderState): void {
  const { electionTicks, heartbeatTicks } = state.settings;
  leader.ticks++;
  // If no majority answers, another member may lead by now. This one steps down, so that clients
  // ask the other one (6.2).
  if (!hasResponsiveMajority(state, leader, state.membership)) {
    return state.becomeFollower(state.term, undefined);
  }
  if (leader.ticks % heartbeatTicks === 0) {
    leader.isHeartbeatDue = true;
    if (leader.transfer !== undefined) leader.transfer.isTimeoutNowSent = false;
  }
  if (leader.transfer !== undefined) {
    leader.transfer.ticksLeft--;
    if (leader.transfer.ticksLeft <= 0) leader.transfer = undefined;
  }
  for (const peer of leader.peers.values()) {
    if (peer.mode.kind === "snapshot") tickSnapshot(peer, leader.ticks, electionTicks);
  }
  dropRemovedPeers(leader);
}

/**
 * Ends the snapshot transfer to a member that no longer answers. It will need a newer snapshot when
 * it returns.
 */
function tickSnapshot(peer: PeerProgress, tick: number, electionTicks: number): void {
  const silentTicks = tick - peer.lastAnswerTick;
  if (silentTicks > 0 && silentTicks % electionTicks === 0) peer.probeFrom(NO_INDEX);
  else if (peer.mode.kind === "snapshot") peer.mode.transfer.tick();
}

/** Stops sending to removed members after they have had the time to receive their removal. */
function dropRemovedPeers(leader: LeaderState): void {
  const isPast = (tick: number | undefined): boolean => tick !== undefined && leader.ticks >= tick;
  const peers = [...leader.peers].filter(([, { sendUntilTick }]) => !isPast(sendUntilTick));
  if (peers.length < leader.peers.size) leader.peers = new Map(peers);
}

/** The log indices of this member's newest snapshot, and of all snapshots that are being sent. */
export function snapshotsInUse(state: RaftState): readonly LogIndex[] {
  const indices = new Set<LogIndex>();
  if (state.savedSnapshot !== undefined) indices.add(state.savedSnapshot.meta.index);
  if (state.role.name === "leader") {
    for (const { mode } of state.role.peers.values()) {
      if (mode.kind === "snapshot") indices.add(mode.transfer.snapshot.meta.index);
    }
  }
  return [...indices].sort((a, b) => a - b);
}

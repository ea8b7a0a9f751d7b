/**
 * How a follower receives a snapshot (InstallSnapshot; Raft, figure 13). After a crash or a change
 * of leaders, the transfer continues from the bytes that are durable. It starts over only for a
 * newer snapshot, or if a later leader sends a different snapshot.
 */

import type { LogIndex } from "../../../../base/ids.ts";
import type { SnapshotMeta } from "../log/log-entry.ts";
import type { SnapshotChunk } from "../message.ts";
import type { RaftState } from "../raft-state.ts";
import { acceptAppend, followLeader, recordMatch } from "../replication/follower.ts";
import type { FollowerState } from "../role.ts";
import { IncomingSnapshot } from "./incoming-snapshot.ts";
import { isSameSnapshot, type StoredSnapshot } from "./stored-snapshot.ts";

export function onSnapshotChunk(state: RaftState, message: SnapshotChunk): void {
  const follower = followLeader(state, message.from);
  const { meta } = message.snapshot;
  if (meta.index <= state.commitIndex || keepMatchingLog(state, follower, meta)) {
    return acceptAppend(state, follower);
  }
  const incoming = incomingFor(state, message);
  if (incoming === undefined) return;
  const isGap = !incoming.receive(message.offset, message.data);
  sendProgress(state, message.from, incoming, isGap);
  installIfComplete(state);
}

/**
 * Rule 6: keeps the log if it has the last entry of the snapshot, because the entries after that
 * may have been acknowledged. All entries of a snapshot are committed. Returns whether the log was
 * kept.
 */
function keepMatchingLog(
  state: RaftState,
  follower: FollowerState,
  { index, term }: SnapshotMeta,
): boolean {
  if (!state.log.matches(index, term)) return false;
  recordMatch(follower, index);
  state.commitTo(index);
  return true;
}

/** The transfer that a chunk belongs to; `undefined` for a late chunk of an abandoned one. */
function incomingFor(state: RaftState, message: SnapshotChunk): IncomingSnapshot | undefined {
  const { incoming } = state;
  if (incoming !== undefined && isSameSnapshot(incoming.snapshot, message.snapshot)) {
    incoming.term = message.term;
    return incoming;
  }
  const isNotOlderThan = (index: LogIndex): boolean => message.snapshot.meta.index >= index;
  const replaces =
    incoming === undefined ||
    message.term > incoming.term ||
    isNotOlderThan(incoming.snapshot.meta.index);
  if (!replaces) return undefined;
  state.incoming = new IncomingSnapshot(message.snapshot, message.term);
  return state.incoming;
}

function sendProgress(
  state: RaftState,
  to: SnapshotChunk["from"],
  incoming: IncomingSnapshot,
  isGap: boolean,
): void {
  state.afterPersist.put({
    ...state.envelope(to),
    type: "snapshot-progress",
    recovering: state.recoveryId,
    snapshotIndex: incoming.snapshot.meta.index,
    checksum: incoming.snapshot.checksum,
    receivedBytes: incoming.receivedBytes,
    isGap,
  });
}

/**
 * Installs a snapshot when all of it is durable. It replaces the log (rule 7) and, with the next
 * `Ready`, the state of the state machine (rule 8). A candidate keeps its log, because it has
 * already sent the index of its last entry to the voters. If another member becomes leader, its
 * next chunk calls this function again.
 */
export function installIfComplete(state: RaftState): void {
  const { incoming, role } = state;
  if (incoming === undefined || !incoming.isComplete || role.name !== "follower") return;
  const { snapshot } = incoming;
  // The entries may have arrived while the last bytes were being written.
  if (!keepMatchingLog(state, role, snapshot.meta)) restore(state, role, snapshot);
  if (role.leader !== undefined) acceptAppend(state, role);
}

function restore(state: RaftState, follower: FollowerState, snapshot: StoredSnapshot): void {
  const { index } = snapshot.meta;
  state.log.restore(snapshot, state.commitIndex);
  state.members.restore(snapshot.meta);
  state.savedSnapshot = snapshot;
  state.returnedIndex = index;
  state.appliedIndex = index;
  state.commitTo(index);
  recordMatch(follower, index);
}

/** Called when a completely received snapshot does not match its checksum. */
export function discardDamaged(state: RaftState): void {
  const { incoming, role } = state;
  if (incoming === undefined) return;
  incoming.discard();
  if (role.name === "follower" && role.leader !== undefined) {
    sendProgress(state, role.leader, incoming, true);
  }
}

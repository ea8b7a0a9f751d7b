/**
 * Which members are responsive: those that answered the leader within the minimum election timeout.
 * A leader steps down if they are not a majority (dissertation, 6.2). It refuses a membership
 * change if they would not be a majority of the new members.
 */

import type { Membership } from "../log/log-entry.ts";
import { countsForMajority } from "../membership/recovery.ts";
import type { RaftState } from "../raft-state.ts";
import type { PeerProgress } from "../replication/peer-progress.ts";
import type { LeaderState } from "../role.ts";
import { isMajority } from "./quorum.ts";

/** Whether a member answered within the minimum election timeout. */
export function isResponsive(state: RaftState, leader: LeaderState, peer: PeerProgress): boolean {
  return leader.ticks - peer.lastAnswerTick <= state.settings.electionTicks;
}

/**
 * Whether a majority of the voters is responsive and not in recovery. The leader counts if it is a
 * voter.
 */
export function hasResponsiveMajority(
  state: RaftState,
  leader: LeaderState,
  { voters }: Membership,
): boolean {
  return isMajority(voters, (voter) => {
    if (voter === state.id) return true;
    const peer = leader.peers.get(voter);
    return countsForMajority(peer) && isResponsive(state, leader, peer);
  });
}

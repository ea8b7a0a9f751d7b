/**
 * Membership changes, one at a time (dissertation, 4.1). Two rules ensure that the majorities
 * before and after a change overlap. First, a leader refuses a change while another one is
 * uncommitted. Second, it refuses a change before it has committed an entry of its own term
 * (Ongaro's correction of 2015 to the single-server algorithm). Otherwise an earlier leader's
 * change, unknown to the current leader, could still take effect.
 */

import type { MemberId } from "../../../../base/ids.ts";
import { hasResponsiveMajority } from "../election/responsive-peers.ts";
import { createEntry } from "../log/commit.ts";
import type { RaftState } from "../raft-state.ts";
import { hasCommittedInTerm } from "../reads/reads.ts";
import { type Proposal, refuse } from "../refusal.ts";
import type { LeaderState } from "../role.ts";
import { changedMembership, encodeMembership, type MembershipChange } from "./membership.ts";

/**
 * Appends a change to the log, if this member leads and the rules allow it. It takes effect at
 * once.
 */
export function proposeChange(state: RaftState, change: MembershipChange): Proposal {
  const { role, members, settings } = state;
  if (role.name !== "leader") return refuse(state, "not-leader");
  if (role.transfer !== undefined) return refuse(state, "transferring");
  if (!hasCommittedInTerm(state)) return refuse(state, "not-established");
  if (members.currentIndex > state.commitIndex) return refuse(state, "change-pending");
  const next = changedMembership(members.current, change, settings.limits.membersMax);
  if (typeof next === "string") return refuse(state, next);
  if (change.kind === "promote" && !isCaughtUp(role, change.member)) {
    return refuse(state, "not-caught-up");
  }
  // The change takes effect at once. Without a responsive majority, the group could commit nothing
  // any more, not even a change that reverts this one.
  if (!hasResponsiveMajority(state, role, next)) return refuse(state, "no-majority");
  const index = createEntry(state, role, "membership", encodeMembership(next));
  return { accepted: true, index, term: state.term };
}

/** Whether a learner can be promoted without delaying the group (dissertation, 4.2.1). */
export function isCaughtUp(leader: LeaderState, learner: MemberId): boolean {
  const peer = leader.peers.get(learner);
  if (peer === undefined || peer.recovery !== undefined) return false;
  return peer.mode.kind === "replicate" && peer.catchUp?.isCaughtUp === true;
}

/**
 * Chooses the member that takes over the leadership from a leader that shuts down.
 */

import type { MemberId } from "../../../base/ids.ts";
import { isVoter } from "../../consensus/raft/membership/membership.ts";
import type { RaftStatus } from "../../consensus/raft/status.ts";

/**
 * The reachable voter with the most complete log. Undefined if this member does not lead, or if
 * there is no such voter. Recovering members are left out, because they cannot be elected.
 */
export function successorOf({
  role,
  membership,
  peers,
}: Pick<RaftStatus, "role" | "membership" | "peers">): MemberId | undefined {
  if (role !== "leader") return undefined;
  const candidates = peers.filter(
    ({ id, isResponsive, isRecovering }) =>
      isResponsive && !isRecovering && isVoter(membership, id),
  );
  return candidates.sort((a, b) => b.matchIndex - a.matchIndex)[0]?.id;
}

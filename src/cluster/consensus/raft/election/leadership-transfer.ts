/**
 * Leadership transfer (dissertation, 3.10). The leader refuses new proposals, brings the log of the
 * other member up to date, and tells it to start an election at once. If that does not succeed
 * within an election timeout, the leader accepts proposals again.
 */

import type { MemberId } from "../../../../base/ids.ts";
import { isVoter } from "../membership/membership.ts";
import type { RaftState } from "../raft-state.ts";
import { type Refusal, refuse } from "../refusal.ts";

/** Whether a transfer has begun. `Ready.softState` shows when it has succeeded. */
export type TransferTicket = { readonly accepted: true } | Refusal;

export function transferLeadership(state: RaftState, to: MemberId): TransferTicket {
  const { role, settings } = state;
  if (role.name !== "leader") return refuse(state, "not-leader");
  if (to === state.id) return { accepted: true };
  if (!isVoter(state.membership, to)) return refuse(state, "unknown-member");
  if (role.transfer?.to === to) return { accepted: true };
  // This replaces an earlier transfer that has not ended.
  role.transfer = { to, ticksLeft: settings.electionTicks, isTimeoutNowSent: false };
  return { accepted: true };
}

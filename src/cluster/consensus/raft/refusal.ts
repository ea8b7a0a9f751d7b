/**
 * Why a member refuses a proposal, a read, a membership change or a leadership transfer.
 */

import type { LogIndex, MemberId, Term } from "../../../base/ids.ts";
import type { InvalidChangeReason } from "./membership/membership.ts";
import type { RaftState } from "./raft-state.ts";

export type RefusalReason =
  /** Ask `leader`, if it is known. */
  | "not-leader"
  | "no-leader"
  /** Leadership is being handed over (dissertation, 3.10). */
  | "transferring"
  /** Too many requests are waiting; try again. */
  | "overloaded"
  /** The command is larger than `proposalBytesMax`, so it is always refused. */
  | "too-large"
  /** The leader has not committed anything in its term yet; try again. */
  | "not-established"
  /** Another change of the members is not committed yet; try again. */
  | "change-pending"
  /** The learner does not have enough of the log yet; try again. */
  | "not-caught-up"
  /** After the change, no majority of the voters would answer the leader. */
  | "no-majority"
  | InvalidChangeReason;

export interface Refusal {
  readonly accepted: false;
  readonly reason: RefusalReason;
  readonly leader: MemberId | undefined;
}

/**
 * The log position of an accepted proposal, or the reason for a refusal. An accepted proposal can
 * still be lost. It is committed only when `Ready.committed` has an entry with the same index and
 * term.
 */
export type Proposal =
  { readonly accepted: true; readonly index: LogIndex; readonly term: Term } | Refusal;

export function refuse(state: RaftState, reason: RefusalReason): Refusal {
  return { accepted: false, reason, leader: state.leader };
}

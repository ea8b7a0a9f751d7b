/**
 * The errors of a replica. `data.reason` is the Raft core's reason for a refusal. `data.mayBeInLog`
 * says whether the proposed command can still be applied.
 */

import { type ErrorCode, SheafError } from "../../../base/error.ts";
import type { MemberId, Term } from "../../../base/ids.ts";
import type { Refusal, RefusalReason } from "../raft/refusal.ts";

/** The leader that a member knows, and the term. */
export interface KnownLeader {
  readonly leader: MemberId | undefined;
  readonly term: Term;
}

/** The proposal was refused, and will not be applied. */
export function refused({ reason, leader }: Refusal, term: Term): SheafError {
  const [code, text] = REFUSALS[reason];
  const isWithoutLeader = reason === "not-leader" || reason === "no-leader";
  const message = isWithoutLeader ? whoLeads(leader) : text;
  const data = { reason, leaderMember: leader, term, mayBeInLog: false };
  return new SheafError(code, message, { data });
}

/**
 * Leadership was lost before a command was applied. This member cannot know whether it will still
 * be applied.
 */
export function leadershipLost({ leader, term }: KnownLeader): SheafError {
  const data = { reason: "leadership-lost", leaderMember: leader, term, mayBeInLog: true };
  return new SheafError(
    "NOT_LEADER",
    "This master stopped leading before the command was applied. It may still be applied later. " +
      whoLeads(leader),
    { data },
  );
}

export function tooManyProposals(count: number): SheafError {
  return new SheafError(
    "LIMIT_REACHED",
    `Cannot propose a command: ${count} wait to be applied already. Wait for some of them.`,
    { data: { waiting: count, mayBeInLog: false } },
  );
}

export function tooManyReads(count: number): SheafError {
  return new SheafError(
    "LIMIT_REACHED",
    `Cannot read the state: ${count} reads wait already. Wait for some of them.`,
    { data: { waiting: count } },
  );
}

/** A read or a leadership transfer that no majority confirmed in time. */
export function noQuorum(what: string, timeoutMs: number): SheafError {
  return new SheafError(
    "CLUSTER_UNREACHABLE",
    `Cannot ${what}: no leader had it confirmed by a majority of the masters within ` +
      `${timeoutMs / 1000} s. Check that most of the masters run and reach each other.`,
    { data: { timeoutMs } },
  );
}

export function replicaClosed(): SheafError {
  return new SheafError("CANCELLED", "This master is shutting down. Ask another one.", {
    data: { mayBeInLog: true },
  });
}

function whoLeads(leader: MemberId | undefined): string {
  if (leader === undefined) return "There is no leader at the moment: ask again.";
  return `Ask master ${leader}, the leader.`;
}

const REFUSALS: Readonly<Record<RefusalReason, readonly [ErrorCode, string]>> = {
  "not-leader": ["NOT_LEADER", ""],
  "no-leader": ["NOT_LEADER", ""],
  transferring: ["NOT_LEADER", "Another master is taking over as the leader: ask again."],
  overloaded: ["LIMIT_REACHED", "Too much is waiting at this master: ask again."],
  "too-large": ["LIMIT_REACHED", "The command is larger than an entry of the log may be."],
  "not-established": ["NOT_LEADER", "This master has just become the leader: ask again."],
  "change-pending": ["USAGE", "Another change of the group is still in progress: ask again."],
  "not-caught-up": ["USAGE", "The new master does not have enough of the log yet: ask again."],
  "no-majority": [
    "CLUSTER_UNREACHABLE",
    "After the change, the leader could not reach a majority of the masters. Start the masters that are down.",
  ],
  "already-member": ["USAGE", "It is already a master of the group."],
  "unknown-member": ["USAGE", "It is not a master of the group."],
  "already-voter": ["USAGE", "It already has a vote."],
  "last-voter": ["USAGE", "It is the only master with a vote, and cannot be removed."],
  "too-many-members": ["USAGE", "The group has the maximum number of masters."],
};

/**
 * The data that the consensus core and the durable log exchange: entries, the persistent state of a
 * member, and the membership.
 *
 * What always holds: indices start at 1 and have no gaps; terms never decrease from entry to entry.
 */

import type { LogIndex, MemberId, Term } from "../../../../base/ids.ts";

/** The index before the first entry. */
export const NO_INDEX = 0 as LogIndex;
/** The term before the first election. */
export const NO_TERM = 0 as Term;

/**
 * One entry of the replicated log. A new leader begins its term with an empty entry of kind
 * `"no-op"` (dissertation, section 6.4); `"membership"` carries an encoded `Membership`.
 */
export interface LogEntry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: "command" | "membership" | "no-op";
  readonly data: Uint8Array;
}

/**
 * The state that must be durable before any message that depends on it is sent (Raft, figure 2:
 * persistent state).
 */
export interface HardState {
  readonly term: Term;
  readonly votedFor: MemberId | undefined;
  /** Stored so that a restarted member can apply committed entries at once. It may lag behind. */
  readonly commitIndex: LogIndex;
}

/** The members of the group. Learners receive the log and have no vote (dissertation, 4.2.1). */
export interface Membership {
  readonly voters: readonly MemberId[];
  readonly learners: readonly MemberId[];
}

/**
 * Describes a snapshot: it has the state after the entry at `index`, and the membership at that
 * index.
 */
export interface SnapshotMeta {
  readonly index: LogIndex;
  readonly term: Term;
  readonly membership: Membership;
}

export function minIndex(a: LogIndex, b: LogIndex): LogIndex {
  return a < b ? a : b;
}

export function maxIndex(a: LogIndex, b: LogIndex): LogIndex {
  return a > b ? a : b;
}

/**
 * The bounds of the consensus core. Every queue, message and window has one. Options can change the
 * bounds in `RaftLimits` (see options.ts).
 */

const KIB = 1024;
const MIB = 1024 * KIB;

/** Counted for each entry in addition to its data, so that many empty entries reach a bound too. */
export const ENTRY_OVERHEAD_BYTES = 32;

/**
 * The highest term, index or offset that a correct member sends. A message with a higher one is
 * dropped.
 */
export const NUMBER_MAX = 2 ** 48;

/**
 * How far the term of a message may be ahead of this member's. No group holds that many elections
 * while one member is away. Without this bound, one forged message could use up all terms.
 */
export const TERM_LEAP_MAX = 2 ** 30;

/** Member ids fit four bytes. */
export const MEMBER_ID_MAX = 2 ** 32 - 1;

/**
 * A learner has caught up when it has received a round of entries within this time, in minimum
 * election timeouts (dissertation, 4.2.1).
 */
export const CATCH_UP_ROUND_TIMEOUTS = 1;

/** How long a leader still sends to a member that was removed, in minimum election timeouts. */
export const REMOVED_PEER_TIMEOUTS = 2;

/** How long a read waits before it fails, in minimum election timeouts. */
export const READ_TIMEOUTS = 2;

/** The bounds that options can change. */
export interface RaftLimits {
  /** Bytes of the entries in one append. A larger entry is sent alone. */
  readonly appendBytesMax: number;
  /** Unacknowledged appends to one member. */
  readonly inFlightAppendsMax: number;
  /** Bytes of the unacknowledged appends to one member. The last append may exceed this bound. */
  readonly inFlightBytesMax: number;
  /** Bytes of one proposal. */
  readonly proposalBytesMax: number;
  /** Bytes of a leader's uncommitted entries. It refuses proposals beyond this bound. */
  readonly uncommittedBytesMax: number;
  /** Bytes of the committed entries in one `Ready`. A larger entry is returned alone. */
  readonly committedBytesMax: number;
  /** Bytes of one chunk of a snapshot. */
  readonly chunkBytesMax: number;
  /** Unacknowledged chunks to one member. */
  readonly chunksInFlightMax: number;
  /**
   * Waiting reads that were requested at this member. At a leader, the same bound applies to the
   * reads of all members together.
   */
  readonly readsMax: number;
  /**
   * Messages that wait for the next `Ready`, in each of its two lists. If there are more, the
   * oldest are dropped.
   */
  readonly outboxMessagesMax: number;
  /** Voters and learners of a group. */
  readonly membersMax: number;
}

export const RAFT_LIMITS_DEFAULT: RaftLimits = {
  appendBytesMax: 1 * MIB,
  inFlightAppendsMax: 64,
  inFlightBytesMax: 8 * MIB,
  proposalBytesMax: 8 * MIB,
  uncommittedBytesMax: 64 * MIB,
  committedBytesMax: 16 * MIB,
  chunkBytesMax: 256 * KIB,
  chunksInFlightMax: 8,
  readsMax: 10_000,
  outboxMessagesMax: 10_000,
  membersMax: 15,
};

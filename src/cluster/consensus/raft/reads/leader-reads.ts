/**
 * Reads at a leader (dissertation, 6.4). The read index of a read is the commit index at its
 * arrival. The read is answered when a majority has answered heartbeats that were sent after that.
 * This proves that the leader still led, so no other leader can have committed anything newer
 * before the read was requested.
 *
 * A new leader does not know which entries are committed until it has committed one of its own term
 * (6.4, step 1; Raft, 8). Reads that arrive before that wait for it.
 *
 * What always holds: rounds only increase, and a later read has a higher round and no lower read
 * index.
 */

import type { LogIndex, MemberId } from "../../../../base/ids.ts";

/** Where a read was requested: at the leader itself, or at a follower. */
export interface ReadOrigin {
  readonly member: MemberId;
  readonly requestId: number;
}

/** A read for which a majority has confirmed the leader. */
export interface ConfirmedRead extends ReadOrigin {
  readonly readIndex: LogIndex;
}

interface PendingRead extends ConfirmedRead {
  readonly round: number;
}

export class LeaderReads {
  readonly #readsMax: number;
  /** Reads that arrived before the leader had committed an entry of its term. */
  #held: ReadOrigin[] = [];
  #pending: PendingRead[] = [];
  #round = 0;

  constructor(readsMax: number) {
    this.#readsMax = readsMax;
  }

  get isFull(): boolean {
    return this.#held.length + this.#pending.length >= this.#readsMax;
  }

  /** The round that heartbeats carry; 0 before the first read. */
  get round(): number {
    return this.#round;
  }

  get hasHeldReads(): boolean {
    return this.#held.length > 0;
  }

  /** Holds a read back until `release`. */
  hold(origin: ReadOrigin): void {
    this.#held.push(origin);
  }

  /** Begins a round for one read. */
  begin(origin: ReadOrigin, commitIndex: LogIndex): void {
    this.#round++;
    this.#pending.push({ ...origin, readIndex: commitIndex, round: this.#round });
  }

  /**
   * Starts the reads that were held back, now that the leader has committed an entry of its term.
   */
  release(commitIndex: LogIndex): void {
    for (const origin of this.#held) this.begin(origin, commitIndex);
    this.#held = [];
  }

  /** A majority has confirmed `round`. Removes and returns the reads up to that round. */
  confirm(round: number): readonly ConfirmedRead[] {
    let confirmed = 0;
    while (confirmed < this.#pending.length && this.#pending[confirmed]!.round <= round) {
      confirmed++;
    }
    return confirmed === 0 ? [] : this.#pending.splice(0, confirmed);
  }

  /** All waiting reads, which must be refused when the leader steps down. */
  origins(): readonly ReadOrigin[] {
    return [...this.#held, ...this.#pending];
  }
}

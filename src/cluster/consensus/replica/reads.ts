/**
 * Linearizable reads ("ReadIndex"; dissertation, 6.4), at the leader or any other member. Each read
 * waits until everything that was committed at its request is applied here. Reads that are
 * requested in the same turn of the event loop share one request to the core. If that fails,
 * because the leader changed or messages were lost, it is repeated until the read's timeout.
 */

import type { Cancel } from "../../../base/clock.ts";
import type { Raft } from "../raft/raft.ts";
import type { ReadOutcome } from "../raft/ready.ts";
import type { ReplicaClock } from "./clock.ts";
import type { ReplicaLimits } from "./limits.ts";
import type { Settle } from "./options.ts";
import { noQuorum, tooManyReads } from "./replica-errors.ts";

interface Reader extends Settle {
  cancelDeadline: Cancel;
}

export class Reads {
  readonly #raft: Raft;
  readonly #clock: ReplicaClock;
  readonly #readsMax: number;
  /** All waiting reads. A read that timed out is no longer in this set. */
  readonly #readers = new Set<Reader>();
  /** New reads, to be sent to the core in the next turn. */
  #unsent: Reader[] = [];
  /** Reads that were sent to the core, by the id that the core gave to their request. */
  readonly #sent = new Map<number, readonly Reader[]>();
  /** Failed reads, to be sent again after the next tick. */
  #toRetry: Reader[] = [];

  constructor(raft: Raft, clock: ReplicaClock, { readsMax }: ReplicaLimits) {
    this.#raft = raft;
    this.#clock = clock;
    this.#readsMax = readsMax;
  }

  /** Resolves when the state may be read. Rejects if that takes longer than `timeoutMs`. */
  read(timeoutMs: number): Promise<void> {
    if (this.#readers.size >= this.#readsMax) {
      return Promise.reject(tooManyReads(this.#readers.size));
    }
    return new Promise((resolve, reject) => {
      const reader: Reader = { resolve, reject, cancelDeadline: () => {} };
      reader.cancelDeadline = this.#clock.after(timeoutMs, () => {
        this.#readers.delete(reader);
        reject(noQuorum("read the state", timeoutMs));
      });
      this.#readers.add(reader);
      this.#unsent.push(reader);
    });
  }

  /** Sends one request to the core for all new reads. */
  ask(): void {
    const readers = this.#unsent.filter((reader) => this.#readers.has(reader));
    this.#unsent = [];
    if (readers.length === 0) return;
    const ticket = this.#raft.read();
    if (ticket.accepted) this.#sent.set(ticket.id, readers);
    else this.#toRetry.push(...readers);
  }

  /** Called at each tick: failed reads may be sent again. */
  tick(): void {
    this.#unsent.push(...this.#toRetry);
    this.#toRetry = [];
  }

  /** Handles an outcome from the core. The entries that the read needs are applied. */
  ended(outcome: ReadOutcome): void {
    const readers = this.#sent.get(outcome.id) ?? [];
    this.#sent.delete(outcome.id);
    for (const reader of readers) {
      if (!this.#readers.has(reader)) continue;
      if ("failed" in outcome) this.#toRetry.push(reader);
      else {
        this.#forget(reader);
        reader.resolve();
      }
    }
  }

  /** Rejects all reads, because the replica has ended. */
  end(error: unknown): void {
    for (const reader of this.#readers) {
      this.#forget(reader);
      reader.reject(error);
    }
  }

  #forget(reader: Reader): void {
    this.#readers.delete(reader);
    reader.cancelDeadline();
  }
}

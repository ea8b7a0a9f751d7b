/**
 * The reads requested at this member, whether it leads or not, until they can be served from the
 * applied state (dissertation, 6.4). A read waits for its read index, and then until that index is
 * applied here. It fails after a timeout, for example because a message was lost or there is no
 * leader.
 *
 * What always holds: a read ends exactly once, as an outcome in `Ready.reads`.
 */

import type { LogIndex } from "../../../../base/ids.ts";
import type { ReadOutcome } from "../ready.ts";

interface LocalRead {
  /**
   * The leader's commit index after the read was requested. `undefined` until the leader has
   * answered.
   */
  readIndex: LogIndex | undefined;
  ticksLeft: number;
}

export class LocalReads {
  readonly #readsMax: number;
  readonly #timeoutTicks: number;
  readonly #waiting = new Map<number, LocalRead>();
  #outcomes: ReadOutcome[] = [];

  constructor(readsMax: number, timeoutTicks: number) {
    this.#readsMax = readsMax;
    this.#timeoutTicks = timeoutTicks;
  }

  get isFull(): boolean {
    return this.#waiting.size >= this.#readsMax;
  }

  add(id: number): void {
    this.#waiting.set(id, { readIndex: undefined, ticksLeft: this.#timeoutTicks });
  }

  /** The leader's answer. Late answers, to reads that have ended, are ignored. */
  answer(id: number, readIndex: LogIndex | undefined): void {
    const read = this.#waiting.get(id);
    if (read === undefined) return;
    if (readIndex === undefined) this.#end({ id, failed: "refused" });
    else read.readIndex ??= readIndex;
  }

  /** Fails the reads that wait for an answer of the former leader. */
  leaderChanged(): void {
    for (const [id, { readIndex }] of this.#waiting) {
      if (readIndex === undefined) this.#end({ id, failed: "leader-changed" });
    }
  }

  tick(): void {
    for (const [id, read] of this.#waiting) {
      read.ticksLeft--;
      if (read.ticksLeft <= 0) this.#end({ id, failed: "timed-out" });
    }
  }

  /** Whether there are outcomes once entries up to `appliedIndex` are applied. */
  hasOutcomes(appliedIndex: LogIndex): boolean {
    if (this.#outcomes.length > 0) return true;
    for (const { readIndex } of this.#waiting.values()) {
      if (readIndex !== undefined && readIndex <= appliedIndex) return true;
    }
    return false;
  }

  takeOutcomes(appliedIndex: LogIndex): readonly ReadOutcome[] {
    for (const [id, { readIndex }] of this.#waiting) {
      if (readIndex !== undefined && readIndex <= appliedIndex) this.#end({ id, readIndex });
    }
    const outcomes = this.#outcomes;
    this.#outcomes = [];
    return outcomes;
  }

  #end(outcome: ReadOutcome): void {
    this.#waiting.delete(outcome.id);
    this.#outcomes.push(outcome);
  }
}

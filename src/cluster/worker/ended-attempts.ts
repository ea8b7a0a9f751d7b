/**
 * Keeps the reports of ended attempts until the leader confirms that they are in the replicated
 * log. A leader may crash before it has logged a report, so the worker sends them again in each new
 * session.
 */

import type { Clock } from "../../base/clock.ts";
import type { JobId } from "../../base/ids.ts";
import { attemptKey } from "../rpc/attempt-name.ts";
import { LIST_ITEMS_MAX } from "../rpc/limits.ts";
import type { AnyAttemptRef } from "../rpc/wire/attempt.ts";
import type { WorkerMessage } from "../rpc/wire/from-worker.ts";

/** The report of an attempt that has ended. */
export type AttemptEnd = Extract<
  WorkerMessage,
  { readonly type: "attempt-succeeded" | "attempt-failed" | "attempt-killed" }
>;

interface KeptEnd {
  readonly end: AttemptEnd;
  readonly endedMs: number;
}

export class EndedAttempts {
  readonly #clock: Pick<Clock, "nowMs">;
  /** Reports in the order in which the attempts ended. */
  readonly #ends = new Map<string, KeptEnd>();

  constructor(clock: Pick<Clock, "nowMs">) {
    this.#clock = clock;
  }

  /**
   * Keeps a report. If there are too many, the oldest report is dropped: its attempt then counts as
   * lost, and the task runs again.
   */
  add(end: AttemptEnd): void {
    this.#ends.set(attemptKey(end.attempt), { end, endedMs: this.#clock.nowMs() });
    if (this.#ends.size <= LIST_ITEMS_MAX) return;
    const [oldest] = this.#ends.keys();
    this.#ends.delete(oldest!);
  }

  /** The report of an attempt; undefined if it has not ended, or if the log has the report. */
  of(ref: AnyAttemptRef): AttemptEnd | undefined {
    const kept = this.#ends.get(attemptKey(ref));
    return kept && this.#toRepeat(kept);
  }

  recorded(refs: readonly AnyAttemptRef[]): void {
    for (const ref of refs) this.#ends.delete(attemptKey(ref));
  }

  /** Drops the reports of a job that has ended. */
  forget(job: JobId): void {
    for (const [key, { end }] of this.#ends) if (end.attempt.job === job) this.#ends.delete(key);
  }

  all(): AttemptEnd[] {
    return [...this.#ends.values()].map((kept) => this.#toRepeat(kept));
  }

  /** Returns the report with an up-to-date `endedAgoMs`. */
  #toRepeat({ end, endedMs }: KeptEnd): AttemptEnd {
    if (end.type === "attempt-killed" || end.metrics === undefined) return end;
    const endedAgoMs = Math.max(0, Math.round(this.#clock.nowMs() - endedMs));
    return { ...end, metrics: { ...end.metrics, endedAgoMs } };
  }
}

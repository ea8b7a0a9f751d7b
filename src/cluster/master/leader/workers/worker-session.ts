/**
 * The leader's view of one worker: its stream, what the worker has been sent, and which of its
 * slots are taken. All of this is only in the leader's memory. The log knows only which workers are
 * registered.
 */

import type { Incarnation, JobId, Term, WorkerName } from "../../../../base/ids.ts";
import { attemptKey } from "../../../rpc/attempt-name.ts";
import { LIST_ITEMS_MAX } from "../../../rpc/limits.ts";
import type { OutgoingQueue } from "../../../rpc/outgoing-queue.ts";
import type { AnyAttemptRef } from "../../../rpc/wire/attempt.ts";
import type { FromMaster, MasterMessage } from "../../../rpc/wire/from-master.ts";
import type { AttemptProgress, Register } from "../../../rpc/wire/from-worker.ts";
import type { MachineLoad } from "../../../rpc/wire/metrics.ts";
import type { JobSetup } from "../../../rpc/wire/task.ts";

/** A taken slot, and the progress of its attempt. */
export interface TakenSlot {
  readonly sinceMs: number;
  /** When the worker last reported progress of the attempt. */
  progressedMs: number;
  progress: AttemptProgress;
}

export class WorkerSession {
  readonly name: WorkerName;
  readonly incarnation: Incarnation;
  readonly register: Register;
  /** Jobs whose setup the worker has. */
  readonly setups = new Set<JobId>();
  /** Jobs whose partition boundaries the worker has. */
  readonly boundaries = new Set<JobId>();
  /** Attempts that were assigned to the worker, and that it has not reported as ended. */
  readonly #taken = new Map<string, TakenSlot>();
  /** Ended attempts that the log has, and that `sendRecorded` has yet to confirm to the worker. */
  #recorded: AnyAttemptRef[] = [];
  readonly #queue: OutgoingQueue<FromMaster>;
  readonly #term: Term;
  #sequence = 0;
  answeredMs: number;
  /** How busy its machine was when the worker last measured it. */
  machine: MachineLoad | undefined;

  constructor(
    incarnation: Incarnation,
    register: Register,
    queue: OutgoingQueue<FromMaster>,
    term: Term,
    nowMs: number,
  ) {
    this.name = register.worker;
    this.incarnation = incarnation;
    this.register = register;
    this.#queue = queue;
    this.#term = term;
    this.answeredMs = nowMs;
    for (const attempt of register.running) this.takeSlot(attempt, nowMs);
  }

  /** Sends the setup of a job, once. */
  sendSetup(setup: JobSetup): void {
    if (this.setups.has(setup.job)) return;
    this.setups.add(setup.job);
    this.send({ type: "job-setup", setup });
  }

  get freeSlots(): number {
    return Math.max(0, this.register.slots - this.#taken.size);
  }

  get attemptCount(): number {
    return this.#taken.size;
  }

  get attempts(): readonly AnyAttemptRef[] {
    return [...this.#taken.values()].map(({ progress }) => progress.attempt);
  }

  get takenSlots(): Iterable<TakenSlot> {
    return this.#taken.values();
  }

  takeSlot(attempt: AnyAttemptRef, nowMs: number): void {
    const progress = { attempt, records: 0, bytes: 0, spills: 0 };
    this.#taken.set(attemptKey(attempt), { sinceMs: nowMs, progressedMs: nowMs, progress });
  }

  progressed(progress: AttemptProgress, nowMs: number): void {
    const slot = this.#taken.get(attemptKey(progress.attempt));
    if (slot === undefined) return;
    slot.progress = progress;
    slot.progressedMs = nowMs;
  }

  releaseSlot(attempt: AnyAttemptRef): void {
    this.#taken.delete(attemptKey(attempt));
  }

  runs(attempt: AnyAttemptRef): boolean {
    return this.#taken.has(attemptKey(attempt));
  }

  /**
   * The log has the end of the attempt, so the worker need not report it again. The worker does not
   * wait for this confirmation, so `sendRecorded` confirms many attempts at once.
   */
  recorded(attempt: AnyAttemptRef): void {
    this.#recorded.push(attempt);
    if (this.#recorded.length >= LIST_ITEMS_MAX) this.sendRecorded();
  }

  sendRecorded(): void {
    if (this.#recorded.length === 0) return;
    this.send({ type: "recorded", attempts: this.#recorded });
    this.#recorded = [];
  }

  /** Sends a message. Ends the stream if the worker does not read what it is sent. */
  send(message: MasterMessage): void {
    const { incarnation } = this;
    if (!this.#queue.push({ term: this.#term, incarnation, message })) this.end();
  }

  ping(): void {
    this.send({ type: "ping", sequence: ++this.#sequence });
  }

  end(): void {
    this.#queue.end();
  }
}

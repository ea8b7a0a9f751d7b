/**
 * The slots of a worker, which keep their threads from one attempt to the next. A thread serves
 * one run only, with all its steps. Another run gets a new thread, even with the same code: the
 * code may have read a file or changed global state, and a run must see only its own state.
 *
 * A worker knows each step of a run as a job of its own.
 */

import type { Failure } from "../../api/results/failure.ts";
import type { Cancel, Clock } from "../../base/clock.ts";
import type { SheafError } from "../../base/error.ts";
import { describeUncaught, lateEmitError } from "../../engine/plan/report/failure-message.ts";
import type { SlotJob } from "../../engine/slot/slot.ts";
import type { SlotAnswer } from "../../engine/slot/slot-message.ts";
import type { ProgressReading } from "../../engine/task/progress.ts";
import type { AnyTaskSpec } from "../../engine/task/task-spec.ts";

/** The thread of a reusable slot: a `Slot`, or a simulated thread in tests. */
export interface SlotThread {
  load(job: SlotJob): void;
  run(spec: AnyTaskSpec): Promise<SlotAnswer>;
  progress(): ProgressReading;
  /** May resolve with a warning. */
  close(): Promise<unknown>;
  readonly uncaughtFailure: Failure | undefined;
  readonly lateEmits: number;
}

export type StartThread = () => SlotThread;

/** A job whose attempts run in a slot. */
export interface SlotUser {
  /** The steps of one run have the same key, and may share a thread. */
  readonly threadKey: string;
  /**
   * An error that nothing caught, or an emit that came too late. Once it is set, no result of the
   * job can be trusted.
   */
  uncaughtError: SheafError | undefined;
}

/** How long a thread waits for the next step of its run. */
export const SPARE_MS = 60_000;

/** A thread, and what has happened in it so far. */
interface ThreadState {
  readonly thread: SlotThread;
  /** The key of the jobs that it can run. */
  readonly key: string;
  /** The job whose attempt ran here last; undefined after that job has ended. */
  job: SlotUser | undefined;
  /** Whether an attempt has succeeded in this thread. */
  hasSucceeded: boolean;
  /** False once an attempt in this thread may have left something running. */
  hasLeftNothingRunning: boolean;
}

/** One slot. It belongs to one attempt from `take` to `giveBack`. */
export class ReusableSlot {
  /** Its index among the worker's slots. */
  readonly index: number;
  readonly #start: StartThread;
  readonly #clock: Clock;
  readonly #warn: (message: string) => void;
  #thread: ThreadState | undefined;
  #expiry: Cancel | undefined;
  #isTaken = false;
  /** Whether an attempt runs in the thread now. */
  isRunning = false;

  constructor(index: number, start: StartThread, clock: Clock, warn: (message: string) => void) {
    this.index = index;
    this.#warn = warn;
    this.#start = start;
    this.#clock = clock;
  }

  get isTaken(): boolean {
    return this.#isTaken;
  }

  /** The key of the jobs that its thread can run. */
  get key(): string | undefined {
    return this.#thread?.key;
  }

  /** Whether its thread is kept although its job has ended. */
  get isSpare(): boolean {
    return this.#expiry !== undefined;
  }

  take(): void {
    this.#isTaken = true;
    this.#cancelExpiry();
  }

  giveBack(): void {
    this.#isTaken = false;
    if (this.#thread !== undefined && this.#thread.job === undefined)
      this.#keepForNextJob(this.#thread);
  }

  /** The job has ended. A thread without failures waits for the next step, if one may come. */
  release(isLastStep: boolean): void {
    if (this.#thread === undefined) return;
    this.reportUncaught();
    if (isLastStep && !this.#isTaken) return void this.end();
    this.#thread.job = undefined;
    if (!this.#isTaken) this.#keepForNextJob(this.#thread);
  }

  /** Provides a thread that has loaded the job, or is loading it. */
  prepare(job: SlotUser, slotJob: () => SlotJob): void {
    this.reportUncaught();
    const kept = this.#thread;
    if (kept !== undefined && kept.key === job.threadKey && !isTainted(kept.thread)) {
      kept.job = job;
      return;
    }
    void this.end();
    const thread = this.#start();
    thread.load(slotJob());
    const history = { hasSucceeded: false, hasLeftNothingRunning: true };
    this.#thread = { thread, key: job.threadKey, job, ...history };
  }

  /**
   * Sets `uncaughtError` of the last job that ran here, if its code has thrown an uncaught error or
   * has called emit after the end of an attempt.
   */
  reportUncaught(): void {
    if (this.#thread?.job === undefined) return;
    const { thread, job } = this.#thread;
    if (thread.uncaughtFailure !== undefined)
      job.uncaughtError ??= describeUncaught(thread.uncaughtFailure);
    else if (thread.lateEmits > 0) job.uncaughtError ??= lateEmitError(thread.lateEmits);
  }

  /** Runs an attempt of the prepared job. Never resolves if `end` is called first. */
  async run(spec: AnyTaskSpec): Promise<SlotAnswer> {
    const kept = this.#thread!;
    this.isRunning = true;
    const answer = await kept.thread.run(spec);
    this.isRunning = false;
    // Code that failed may have left something running.
    if (answer.type === "failed" || answer.leftRunning.length > 0)
      kept.hasLeftNothingRunning = false;
    else kept.hasSucceeded = true;
    return answer;
  }

  progress(): ProgressReading | undefined {
    return this.isRunning ? this.#thread?.thread.progress() : undefined;
  }

  /** Ends its thread, whatever the thread is doing. */
  async end(): Promise<void> {
    const kept = this.#thread;
    this.#thread = undefined;
    this.#cancelExpiry();
    this.isRunning = false;
    const warning = await kept?.thread.close();
    if (typeof warning === "string") this.#warn(warning);
  }

  #keepForNextJob({ thread, hasSucceeded, hasLeftNothingRunning }: ThreadState): void {
    this.#cancelExpiry();
    if (!hasSucceeded || !hasLeftNothingRunning || isTainted(thread)) return void this.end();
    this.#expiry = this.#clock.after(SPARE_MS, () => void this.end());
  }

  #cancelExpiry(): void {
    this.#expiry?.();
    this.#expiry = undefined;
  }
}

function isTainted({ uncaughtFailure, lateEmits }: SlotThread): boolean {
  return uncaughtFailure !== undefined || lateEmits > 0;
}

export class ReusableSlots {
  readonly #slots: readonly ReusableSlot[];

  constructor(
    count: number,
    start: StartThread,
    clock: Clock,
    warn = (_message: string): void => {},
  ) {
    this.#slots = Array.from(
      { length: count },
      (_, index) => new ReusableSlot(index, start, clock, warn),
    );
  }

  /**
   * Takes a free slot, if there is one. It prefers a slot whose thread can run this key, then a
   * slot without a thread, then a slot whose thread no job needs.
   */
  take(key: string): ReusableSlot | undefined {
    const free = this.#slots.filter((slot) => !slot.isTaken);
    const slot =
      free.find((each) => each.key === key) ??
      free.find((each) => each.key === undefined) ??
      free.find((each) => each.isSpare) ??
      free[0];
    slot?.take();
    return slot;
  }

  /** The last job with this key has ended. The id of a run stands for all its keys. */
  release(key: string, isLastStep = false): void {
    for (const slot of this.#slots)
      if (slot.key === key || slot.key?.startsWith(`${key}.`)) slot.release(isLastStep);
  }

  async close(): Promise<void> {
    await Promise.all(this.#slots.map((slot) => slot.end()));
  }
}

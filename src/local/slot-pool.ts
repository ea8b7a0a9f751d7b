/**
 * The slots of this machine. It starts threads when tasks need them, up to the number of slots.
 */

import type { Failure } from "../api/results/failure.ts";
import { assert } from "../base/assert.ts";
import type { JobBundle } from "../engine/bundle/job-bundle.ts";
import { CACHED_CHARS_MIN } from "../engine/bundle/program/cached-script.ts";
import { type CurrentRecord, Slot, type SlotJob } from "../engine/slot/slot.ts";
import type { SlotAnswer } from "../engine/slot/slot-message.ts";
import {
  endThreadsAhead,
  hasThreadAhead,
  type SlotOptions,
  startThreadAhead,
} from "../engine/slot/start-thread.ts";
import type { ProgressReading } from "../engine/task/progress.ts";
import type { AnyTaskSpec } from "../engine/task/task-spec.ts";

/** A slot with a thread, or the one of the caller's thread, which has its job already. */
export type PooledSlot = Omit<Slot, "load" | "expect" | "closeResources"> &
  Partial<Pick<Slot, "load" | "expect">>;

export class SlotPool {
  size: number;
  readonly #options: SlotOptions;
  readonly #slots: PooledSlot[] = [];
  #closing: Promise<(string | undefined)[]> | undefined;
  #job: SlotJob | undefined;

  constructor(size: number, options: SlotOptions) {
    this.size = size;
    this.#options = options;
  }

  /** Starts threads before their first task, so that they load while the job is planned. */
  prepare(count: number): void {
    // The listing of the input calls this, and may finish after the run has failed.
    if (this.#closing !== undefined) return;
    while (this.#slots.length < Math.min(count, this.size)) this.#add();
  }

  /** Lets threads use the time in which this thread loads the job. */
  expect(bundle: JobBundle): void {
    for (const slot of this.#slots) slot.expect?.(bundle);
    // A second thread can start meanwhile. It loads the job only if a slot takes it.
    const isSlow = bundle.code.length >= CACHED_CHARS_MIN;
    if (isSlow && this.started === 1 && this.size > 1 && !hasThreadAhead())
      startThreadAhead(this.#options);
  }

  /** Replaces all slots by this one, before the first task. */
  useOnly(slot: PooledSlot): void {
    for (const unused of this.#slots.splice(0, this.size, slot)) void unused.close();
    this.size = 1;
  }

  load(job: SlotJob): void {
    this.#job = job;
    for (const slot of this.#slots) slot.load?.(job);
  }

  /** How many slots have a thread. */
  get started(): number {
    return this.#slots.length;
  }

  get free(): number {
    return this.size - this.#slots.filter((slot) => slot.busy).length;
  }

  /** Runs an attempt on a free slot, which must exist. `index` is the slot's index. */
  run(spec: AnyTaskSpec): { slot: PooledSlot; index: number; answer: Promise<SlotAnswer> } {
    const slot = this.#slots.find((candidate) => !candidate.busy) ?? this.#add();
    return { slot, index: this.#slots.indexOf(slot), answer: slot.run(spec) };
  }

  /** The first error that the job's code threw on any slot while no attempt was running. */
  get uncaughtFailure(): Failure | undefined {
    return this.#slots.find((slot) => slot.uncaughtFailure !== undefined)?.uncaughtFailure;
  }

  /** How often `emit` was called after the end of an attempt, summed over all slots. */
  get lateEmits(): number {
    return this.#slots.reduce((sum, slot) => sum + slot.lateEmits, 0);
  }

  /** The progress of the slots that run a step's tasks. */
  progress(step: number): ProgressReading[] {
    return this.#busyWith(step).map((slot) => slot.progress());
  }

  /** The record of a step that has kept a slot busy for longest. */
  slowestRecord(step: number): CurrentRecord | undefined {
    const records = this.#busyWith(step).flatMap((slot) => slot.currentRecord ?? []);
    return records.sort((a, b) => b.elapsedMs - a.elapsedMs)[0];
  }

  #busyWith(step: number): PooledSlot[] {
    return this.#slots.filter((slot) => slot.runningSpec?.step === step);
  }

  /** Lets the threads end while the output is published. Resources are closed only after that. */
  closeAhead(): void {
    if (!this.#slots.some((slot) => slot.hasResources)) void this.close();
  }

  /** Ends all threads. Resolves with the warnings about resources that could not be closed. */
  async close(): Promise<string[]> {
    endThreadsAhead();
    this.#closing ??= Promise.all(this.#slots.map((slot) => slot.close()));
    const warnings = await this.#closing;
    return [...new Set(warnings)].filter((warning) => warning !== undefined);
  }

  #add(): Slot {
    assert(this.#slots.length < this.size, "attempts are assigned to free slots only");
    const slot = new Slot(this.#options);
    this.#slots.push(slot);
    if (this.#job !== undefined) slot.load(this.#job);
    return slot;
  }
}

/**
 * Finds map tasks whose single records take long, for example because each line is the address of a
 * page to fetch. Such a task gives half of its remaining records to an idle slot. Tasks with
 * ordinary records are never divided, so they need no additional threads. On a cluster the number
 * of tasks is fixed when a step begins, so there users ask for more tasks with `--map-tasks`.
 */

import { mayBeCut, type Split } from "../api/input.ts";
import type { Slot } from "../engine/slot/slot.ts";
import { isPiece } from "../formats/source/piece.ts";
import type { MapShares } from "./map-shares.ts";

/**
 * A task must have run this long before it is judged. Starting a thread takes a fifth of this time.
 */
const AGE_MS_MIN = 500;
/**
 * If records take less time on average, a task is not slow: reading them takes longer than
 * processing them.
 */
const RECORD_MS_MIN = 1;
/** A new task must get at least this much work. */
const WORTH_MS = 50;
/**
 * If a slot has spent this long on its current record, a request to stop is assumed to arrive
 * before the next record begins.
 */
const SETTLED_MS = 20;

/** A running map attempt. */
interface Running {
  readonly slot: Pick<Slot, "progress" | "endAt">;
  /** When it was first seen at all. It then reads the records before its share, and drops them. */
  seenMs: number | undefined;
  /** When it was first seen to process a record. */
  beganMs: number | undefined;
  /** The record that it was processing at the last call of `observe`. */
  ordinal: number;
  /** When it was first seen to process that record. */
  sinceMs: number;
  /** When it was last seen to process its share. */
  observedMs?: number;
  /** Its time since `beganMs` without reading, which a new task would only have to repeat. */
  mappingMs: number;
}

/** The records that a task could give away. */
interface Offer {
  readonly task: number;
  /** The first record that the new task would get. */
  readonly ordinal: number;
  /** The time that the task still needs; infinite if its number of records is unknown. */
  readonly leftMs: number;
}

export class SlowMaps {
  readonly #shares: MapShares;
  readonly #running = new Map<number, Running>();
  /** The average time of a record of this step. Undefined until a slow task is found. */
  #recordMs: number | undefined;
  /** The task in which it was measured. */
  #slowTask: number | undefined;
  /**
   * The average size of a record of this step. Undefined until a slow task has finished a record.
   */
  #recordBytes: number | undefined;
  #mayDivide = true;

  constructor(shares: MapShares) {
    this.#shares = shares;
  }

  began(task: number, slot: Running["slot"]): void {
    this.#running.set(task, {
      slot,
      seenMs: undefined,
      beganMs: undefined,
      ordinal: -1,
      sinceMs: 0,
      mappingMs: 0,
    });
  }

  ended(task: number): void {
    this.#running.delete(task);
  }

  /** A thread has died, perhaps because its heap was full. More tasks could crash more threads. */
  threadDied(): void {
    this.#mayDivide = false;
  }

  /** Measures how long records take. Call it regularly. */
  observe(nowMs: number): void {
    for (const [task, running] of this.#running) {
      const { ordinal, bytes, reading } = running.slot.progress();
      const { start } = this.#shares.of(task);
      running.seenMs ??= nowMs;
      if (ordinal < start) continue;
      running.beganMs ??= nowMs;
      if (ordinal !== running.ordinal) running.sinceMs = nowMs;
      running.ordinal = ordinal;
      if (!reading) running.mappingMs += nowMs - (running.observedMs ?? nowMs);
      running.observedMs = nowMs;
      const recordMs = running.mappingMs / (ordinal - start + 1);
      // The first record may have waited for something, such as a side that is loaded.
      if (recordMs < RECORD_MS_MIN && task === this.#slowTask) this.#recordMs = undefined;
      if (running.mappingMs < AGE_MS_MIN || recordMs < RECORD_MS_MIN) continue;
      [this.#recordMs, this.#slowTask] = [recordMs, task];
      if (ordinal > start && bytes > 0) this.#recordBytes = bytes / (ordinal - start);
    }
  }

  /**
   * Divides the task with the most remaining work: it gives away half of its records. If their
   * number is unknown, it keeps as many as lie before it. Returns whether there is a new task.
   */
  divide(nowMs: number): boolean {
    if (!this.#mayDivide) return false;
    this.observe(nowMs);
    let best: Offer | undefined;
    for (const [task, running] of this.#running) {
      const offer = this.#offerOf(task, running, nowMs);
      if (offer !== undefined && offer.leftMs > (best?.leftMs ?? 0)) best = offer;
    }
    if (best === undefined) return false;
    const { task, ordinal } = best;
    this.#shares.divide(task, ordinal);
    this.#running.get(task)!.slot.endAt(ordinal);
    return true;
  }

  #offerOf(task: number, running: Running, nowMs: number): Offer | undefined {
    const { ordinal, sinceMs, seenMs = nowMs, beganMs = nowMs } = running;
    const recordMs = this.#recordMs;
    if (recordMs === undefined) return undefined;
    const { split, start, end } = this.#shares.of(task);
    // A `source()` may return its records in a different order when the new task reads it.
    if (split.segments.some(({ file }) => isPiece(file))) return undefined;
    const hasBegun = ordinal >= start;
    const current = Math.max(ordinal, start);
    const isSettled = hasBegun && nowMs - sinceMs >= SETTLED_MS;
    // If the current record ends right now, the slot may begin the next one before it receives the
    // request.
    const first = current + (isSettled ? 1 : 2);
    // A new task needs at least as long as this one to reach its first record.
    const reachMs = start === 0 ? 0 : beganMs - seenMs;
    const worthwhileCount = Math.ceil(Math.max(WORTH_MS, reachMs) / recordMs);
    const count = Math.min(end, this.#countOf(split));
    if (!Number.isFinite(count)) {
      // Each new task reads the split from its start. With shares that double, all of them together
      // read it only twice.
      const kept = Math.max(worthwhileCount, current);
      return hasBegun ? { task, ordinal: first + kept - 1, leftMs: count } : undefined;
    }
    const remaining = count - current - 1;
    const newTaskStart = Math.max(first, current + 1 + Math.floor(remaining / 2));
    if (newTaskStart >= end || count - newTaskStart < worthwhileCount) return undefined;
    return { task, ordinal: newTaskStart, leftMs: remaining * recordMs };
  }

  /** The estimated number of records in a split; infinite if it is unknown. */
  #countOf({ segments, sizeBytes }: Split): number {
    if (segments.every(({ run }) => run !== undefined)) {
      return segments.reduce((sum, { run }) => sum + run!.records, 0);
    }
    const isPlain = segments.every(({ file }) => mayBeCut(file));
    if (!isPlain || this.#recordBytes === undefined) return Number.POSITIVE_INFINITY;
    return Math.ceil(sizeBytes / this.#recordBytes);
  }
}

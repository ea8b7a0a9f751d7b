/**
 * Finds the slot in which each attempt ran, so that the web pages can show it. A worker reports the
 * slot when the attempt ends. For a killed or lost attempt there is no report, so it is placed in a
 * slot of its worker that was free at the time. If no slot was free, the attempt was still waiting,
 * and is left out.
 */

import type { JournalAttempt, JournalWorker } from "../state/attempt-journal.ts";

export interface PlacedAttempt {
  readonly attempt: JournalAttempt;
  /** The index of its slot among all slots of the step. */
  readonly slot: number;
  /** When the attempt started, counted from the start of the step. */
  readonly startMs: number;
}

/** The slots of a step, and the attempts in them. */
export interface PlacedAttempts {
  /** In the order of their slots. */
  readonly workers: readonly { readonly name: string; readonly slots: number }[];
  /** In the order of their ends. */
  readonly attempts: readonly PlacedAttempt[];
}

/** The interval during which an attempt occupied a slot. */
interface BusyInterval {
  readonly startMs: number;
  readonly endMs: number;
}

export function placeAttempts(
  workers: readonly JournalWorker[],
  attempts: readonly JournalAttempt[],
): PlacedAttempts {
  const slots = new WorkerSlots(workers);
  const placed: PlacedAttempt[] = [];
  const unplaced: JournalAttempt[] = [];
  for (const attempt of [...attempts].sort((a, b) => a.endedMs - b.endedMs)) {
    const place = slots.reported(attempt);
    if (place === undefined) unplaced.push(attempt);
    else placed.push(place);
  }
  for (const attempt of unplaced) {
    const place = slots.find(attempt);
    if (place !== undefined) placed.push(place);
  }
  if (unplaced.length > 0) placed.sort((a, b) => a.attempt.endedMs - b.attempt.endedMs);
  return { workers: slots.workers, attempts: placed };
}

class WorkerSlots {
  readonly workers: readonly { readonly name: string; readonly slots: number }[];
  /** The first slot of each worker. */
  readonly #first = new Map<string, number>();
  /** For each slot, the intervals in which it was occupied, sorted by time. */
  readonly #intervals: readonly BusyInterval[][];

  constructor(incarnations: readonly JournalWorker[]) {
    // All incarnations of a worker share the same slots.
    const slotsOf = new Map<string, number>();
    for (const { name, slots } of incarnations)
      slotsOf.set(name, Math.max(slots, slotsOf.get(name) ?? 0));
    this.workers = [...slotsOf].map(([name, slots]) => ({ name, slots }));
    let count = 0;
    for (const { name, slots } of this.workers) {
      this.#first.set(name, count);
      count += slots;
    }
    this.#intervals = Array.from({ length: count }, () => []);
  }

  /**
   * Places an attempt in the slot that its worker has reported. Call it in the order in which the
   * attempts ended.
   */
  reported(attempt: JournalAttempt): PlacedAttempt | undefined {
    const { worker, measures, endedMs } = attempt;
    if (measures === undefined) return undefined;
    const index = measures.slotNumber - 1;
    if (index < 0 || index >= worker.slots) return undefined;
    const slot = this.#first.get(worker.name)! + index;
    const intervals = this.#intervals[slot]!;
    // Because clocks differ and times are rounded, the attempt may seem to start before the slot
    // was free.
    const freeMs = intervals.at(-1)?.endMs ?? 0;
    const startMs = Math.min(endedMs, Math.max(freeMs, endedMs - measures.elapsedMs));
    intervals.push({ startMs, endMs: endedMs });
    return { attempt, slot, startMs };
  }

  /**
   * Places an attempt that has no report. Among its worker's slots, it picks the one that had been
   * free the longest.
   */
  find(attempt: JournalAttempt): PlacedAttempt | undefined {
    const { worker, assignedMs, endedMs } = attempt;
    const first = this.#first.get(worker.name)!;
    let best: { readonly slot: number; readonly at: number; readonly freeMs: number } | undefined;
    for (let slot = first; slot < first + worker.slots; slot++) {
      const intervals = this.#intervals[slot]!;
      const at = countBefore(intervals, endedMs);
      const freeMs = intervals[at - 1]?.endMs ?? 0;
      const isFree = freeMs < endedMs || assignedMs === endedMs;
      if (isFree && (best === undefined || freeMs < best.freeMs)) best = { slot, at, freeMs };
    }
    if (best === undefined) return undefined;
    const { slot, at, freeMs } = best;
    const startMs = Math.min(endedMs, Math.max(assignedMs, freeMs));
    this.#intervals[slot]!.splice(at, 0, { startMs, endMs: endedMs });
    return { attempt, slot, startMs };
  }
}

/** Counts the intervals that began before this time. */
function countBefore(intervals: readonly BusyInterval[], timeMs: number): number {
  let [low, high] = [0, intervals.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (intervals[middle]!.startMs < timeMs) low = middle + 1;
    else high = middle;
  }
  return low;
}

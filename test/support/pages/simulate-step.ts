/**
 * Attempts of a step as a cluster would have run them: a small scheduler gives tasks to slots. Seeded,
 * so a picture of them is always the same.
 */

import { type AttemptRow, type AttemptTimes, endMsOf } from "../../../src/history/attempt-table.ts";

export const SECOND = 1000;
export const MINUTE = 60 * SECOND;
export const MB = 2 ** 20;

/** Random numbers that are the same for the same seed. */
export class Seeded {
  #state: number;

  constructor(seed: number) {
    this.#state = seed;
  }

  /** From 0 to below 1. */
  next(): number {
    this.#state = (this.#state * 48_271) % 2_147_483_647;
    return this.#state / 2_147_483_647;
  }

  between(from: number, to: number): number {
    return from + (to - from) * this.next();
  }

  /** Around 1, now and then well above it, as durations are. */
  around(sigma: number): number {
    const angle = Math.cos(2 * Math.PI * this.next());
    return Math.exp(sigma * Math.sqrt(-2 * Math.log(1 - this.next())) * angle);
  }
}

export interface StepPlan {
  readonly slots: number;
  readonly maps: number;
  readonly mapMs: number;
  /** The time of the reduce of each partition. */
  readonly reduceMs: readonly number[];
  /** The share of garbage collection in a map. */
  readonly garbage?: number;
  /** How many times slower than others a slot is. */
  readonly slownessOf?: (slot: number) => number;
  /** How an attempt ends, if not well. */
  readonly endOf?: (task: number, attempt: number, slot: number) => "failed" | "lost" | undefined;
  readonly spills?: number;
  /** When the picture is taken. */
  readonly untilMs?: number;
  readonly seed?: number;
}

const NO_TIME: AttemptTimes = { waitMs: 0, fetchMs: 0, runMs: 0, gcMs: 0, writeMs: 0 };
const ATTEMPTS_MAX = 4;

/** After the fourth failure of a task the step ends. */
export function simulateStep(plan: StepPlan): AttemptRow[] {
  const { slots, maps, mapMs, reduceMs, garbage = 0.04, spills = 0 } = plan;
  const { slownessOf = () => 1, endOf = () => undefined, untilMs = Infinity } = plan;
  const random = new Seeded(plan.seed ?? 7);
  const freeMs = Array.from({ length: slots }, () => random.between(180, 420));
  const rows: AttemptRow[] = [];
  const retries: { task: number; attempt: number; readyMs: number }[] = [];
  let stopMs = untilMs;
  const firstFree = (): number => {
    let first = 0;
    for (let slot = 1; slot < slots; slot++) if (freeMs[slot]! < freeMs[first]!) first = slot;
    return first;
  };
  const add = (
    row: Omit<AttemptRow, "attempt" | "isBackup" | keyof AttemptTimes> & Partial<AttemptRow>,
  ) => {
    const whole = { ...NO_TIME, attempt: 0, isBackup: false, ...row };
    rows.push(whole);
    freeMs[row.slot] = endMsOf(whole) + random.between(5, 60);
    return whole;
  };
  for (let next = 0; next < maps || retries.length > 0;) {
    const slot = firstFree();
    const startMs = freeMs[slot]!;
    if (startMs >= stopMs) break;
    const retry = retries.findIndex(({ readyMs }) => readyMs <= startMs);
    if (retry < 0 && next >= maps) {
      freeMs[slot] = startMs + 200;
      continue;
    }
    const first = { task: next, attempt: 0 };
    const { task, attempt } = retry < 0 ? first : retries.splice(retry, 1)[0]!;
    if (retry < 0) next++;
    const outcome = endOf(task, attempt, slot) ?? "succeeded";
    const ms = mapMs * random.around(0.16) * slownessOf(slot) * (outcome === "succeeded" ? 1 : 0.6);
    const gcMs = ms * garbage * random.around(0.5);
    const row = add({
      slot,
      phase: "map",
      task,
      attempt,
      outcome,
      startMs,
      runMs: ms - gcMs,
      gcMs,
      spills,
      memoryBytes: Math.round(random.between(70, 88)) * MB,
    });
    if (outcome === "succeeded") continue;
    if (outcome === "failed" && attempt === ATTEMPTS_MAX - 1)
      stopMs = Math.min(stopMs, endMsOf(row));
    else retries.push({ task, attempt: attempt + 1, readyMs: endMsOf(row) + SECOND });
  }
  const mapsEndMs = rows.reduce((last, row) => Math.max(last, endMsOf(row)), 0);
  if (stopMs > mapsEndMs)
    reduceMs.forEach((ms, task) => {
      const slot = firstFree();
      const startMs = freeMs[slot]!;
      const fetchMs = Math.min(ms * 0.22, 40 * SECOND);
      const waitMs = Math.max(0, mapsEndMs - startMs - fetchMs * 0.8);
      const times = { waitMs, fetchMs, runMs: ms * 0.7, gcMs: ms * 0.03, writeMs: ms * 0.05 };
      const common = { phase: "reduce", outcome: "succeeded", spills: 0 } as const;
      add({ ...common, slot, task, startMs, ...times, memoryBytes: 60 * MB });
    });
  const shown = rows.filter(({ startMs }) => startMs < stopMs);
  return shown.map((row) => whole(endMsOf(row) > stopMs ? cut(row, stopMs, untilMs) : row));
}

/** What runs when the picture is taken, or is ended with the step. */
function cut(row: AttemptRow, endMs: number, untilMs: number): AttemptRow {
  let left = endMs - row.startMs;
  const times = { ...NO_TIME } as { -readonly [name in keyof AttemptTimes]: number };
  for (const name of ["waitMs", "fetchMs", "runMs", "gcMs", "writeMs"] as const) {
    times[name] = Math.min(row[name], left);
    left -= times[name];
  }
  return { ...row, ...times, outcome: endMs === untilMs ? "running" : "killed" };
}

function whole(row: AttemptRow): AttemptRow {
  return {
    ...row,
    startMs: Math.round(row.startMs),
    waitMs: Math.round(row.waitMs),
    fetchMs: Math.round(row.fetchMs),
    runMs: Math.round(row.runMs),
    gcMs: Math.round(row.gcMs),
    writeMs: Math.round(row.writeMs),
  };
}

/** The records of partitions; `large` has the shares of those that have more than theirs. */
export function partitionRecords(
  count: number,
  records: number,
  large: Readonly<Record<number, number>> = {},
): number[] {
  const random = new Seeded(11);
  const weights = Array.from({ length: count }, () => random.around(0.08));
  const sum = weights.reduce((a, b) => a + b, 0);
  const left = 1 - Object.values(large).reduce((all, share) => all + share, 0);
  return weights.map((weight, index) =>
    Math.round(records * ((left * weight) / sum + (large[index] ?? 0))),
  );
}

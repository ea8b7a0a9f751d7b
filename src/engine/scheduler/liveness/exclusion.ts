/**
 * Excludes a worker for a while if attempts of several tasks fail on it and other workers have
 * fewer failures. A task that fails on many workers is itself to blame, so its failures do not
 * count. This data is only in the leader's memory. The caller passes the time.
 */

import type { WorkerName } from "../../../base/ids.ts";
import { type Incident, WorkerRecord } from "./worker-record.ts";

export type { Incident } from "./worker-record.ts";

/** A worker may be excluded after incidents (such as failed attempts) with this many tasks. */
const INCIDENTS_MIN = 3;
/**
 * Replaces `INCIDENTS_MIN` until another worker has had a success. The other workers may have no
 * failures only because they are slower.
 */
const INCIDENTS_MIN_FIRST = 10;
/** A task that failed on this many workers is itself to blame. */
const WORKERS_OF_A_BAD_TASK = 3;
/**
 * A worker is excluded only if at least this share of its attempts goes wrong.
 */
const SHARE_MIN = 0.1;
/** That share must also be at least this many times as large as the share of the other workers. */
const TIMES_OTHERS_SHARE_MIN = 3;
/** The length of the first exclusion. Each further one is twice as long. */
const EXCLUSION_MS_MIN = 60_000;
/** The length of the longest exclusion. */
const EXCLUSION_MS_MAX = 3_600_000;
/** After this long without an exclusion, the next one is as short as the first. */
const RESET_MS = 2 * EXCLUSION_MS_MAX;
/** For how many tasks the failures are remembered. The oldest are forgotten first. */
const TASKS_MAX = 10_000;
/** For how many workers a record is kept. The oldest are forgotten first. */
const WORKERS_MAX = 10_000;

/** A worker that gets no attempts for a while. */
export interface ExcludedWorker {
  readonly worker: WorkerName;
  readonly untilMs: number;
  /** What has gone wrong, for people to read. */
  readonly reason: string;
}

export class Exclusion {
  readonly #workers = new Map<WorkerName, WorkerRecord>();
  /** For each task, the workers on which it went wrong. */
  readonly #tasks = new Map<string, Set<WorkerName>>();

  /** An attempt has succeeded. */
  succeeded(worker: WorkerName, nowMs: number): void {
    this.#recordOf(worker).succeeded(nowMs);
  }

  /** Counts an incident, which may exclude the worker. */
  addIncident(worker: WorkerName, incident: Incident, nowMs: number): void {
    for (const task of incident.tasks) this.#workersOf(task).add(worker);
    const record = this.#recordOf(worker);
    record.addIncident(incident, nowMs);
    if (record.untilMs > nowMs || !this.#isWorse(worker, record, nowMs)) return;
    const isOld = nowMs - record.untilMs > RESET_MS;
    const lengthMs = isOld ? EXCLUSION_MS_MIN : Math.min(2 * record.lengthMs, EXCLUSION_MS_MAX);
    record.exclude(lengthMs, nowMs);
  }

  /** The live workers that are excluded. Never more than half of the live workers. */
  excluded(live: Iterable<WorkerName>, nowMs: number): ExcludedWorker[] {
    let count = 0;
    const found: ExcludedWorker[] = [];
    for (const worker of live) {
      count++;
      const record = this.#workers.get(worker);
      if (record === undefined || record.untilMs <= nowMs) continue;
      found.push({ worker, untilMs: record.untilMs, reason: record.reason });
    }
    // The workers whose exclusions end last are the worst, so they stay excluded.
    found.sort((a, b) => b.untilMs - a.untilMs);
    return found.slice(0, Math.floor(count / 2));
  }

  /**
   * Whether more attempts fail on a worker than on others, so that the worker is the likely cause.
   */
  #isWorse(worker: WorkerName, record: WorkerRecord, nowMs: number): boolean {
    const own = this.#shareOf([record], nowMs);
    if (own.incidents < INCIDENTS_MIN || own.share < SHARE_MIN) return false;
    // Excluded workers are left out of the comparison, because they are bad themselves.
    const comparable = [...this.#workers].filter(
      ([name, { untilMs }]) => name !== worker && untilMs <= nowMs,
    );
    const others = this.#shareOf(
      comparable.map(([, other]) => other),
      nowMs,
    );
    const hasEnoughData = others.successes > 0 || own.incidents >= INCIDENTS_MIN_FIRST;
    return hasEnoughData && own.share >= TIMES_OTHERS_SHARE_MIN * others.share;
  }

  #shareOf(records: readonly WorkerRecord[], nowMs: number) {
    let incidents = 0;
    let successes = 0;
    for (const record of records) {
      incidents += record.incidents(nowMs, (task) => this.#isBad(task));
      successes += record.successes(nowMs);
    }
    return { incidents, successes, share: incidents / Math.max(1, incidents + successes) };
  }

  #isBad(task: string): boolean {
    return (this.#tasks.get(task)?.size ?? 0) >= WORKERS_OF_A_BAD_TASK;
  }

  #recordOf(worker: WorkerName): WorkerRecord {
    return getOrMake(this.#workers, worker, WORKERS_MAX, () => new WorkerRecord());
  }

  #workersOf(task: string): Set<WorkerName> {
    return getOrMake(this.#tasks, task, TASKS_MAX, () => new Set());
  }
}

/**
 * The map's value for a key, which is made if it is missing. If the map grows too large, its oldest
 * entry is removed.
 */
function getOrMake<K, V>(map: Map<K, V>, key: K, max: number, make: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = make();
    map.set(key, value);
    const [oldest] = map.keys();
    if (map.size > max && oldest !== undefined) map.delete(oldest);
  }
  return value;
}

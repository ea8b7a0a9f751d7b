/**
 * Reads runs for all browsers, so that the source is asked only once for the same data. It keeps a
 * few runs in memory for a short time. It also keeps the last list of runs, which is shown while a
 * cluster has no leader.
 */

import { setTimeout as after } from "node:timers/promises";
import { SheafError } from "../../base/error.ts";
import { durationInWords } from "../../base/wording/duration.ts";
import { unlessCancelled } from "../../engine/plan/cancellation.ts";
import { type AttemptRow, unpackAttempts } from "../../history/attempt-table.ts";
import type { RunRecord, RunSummary, StepRecord } from "../../history/run-record.ts";
import type { RunSource } from "../../history/run-source.ts";
import {
  FRESH_ENDED_MS,
  FRESH_MS,
  LIST_WAIT_MS,
  LOST_MS,
  RUNS_KEPT_MAX,
  SOURCE_MS_MAX,
} from "./limits.ts";

/** The list as it was last read. */
export interface CachedList {
  readonly runs: readonly RunSummary[];
  /** Set only if the list cannot be read now: the time at which it was last read. */
  readonly lostSinceMs?: number;
}

/** An iteration of a step, with its attempts as rows. */
export interface UnpackedStep {
  readonly step: StepRecord;
  readonly rows: readonly AttemptRow[];
}

interface CacheEntry<T> {
  readonly value: Promise<T>;
  /** Until this time, all requests get this value. */
  expiresMs: number;
}

export class RunCache {
  readonly #source: RunSource;
  readonly #nowMs: () => number;
  readonly #closing = new AbortController();
  #list: CacheEntry<readonly RunSummary[]> | undefined;
  #lastList: { readonly runs: readonly RunSummary[]; readonly readMs: number } | undefined;
  /** The cached runs, the least recently requested first. */
  readonly #runs = new Map<string, CacheEntry<RunRecord | undefined>>();
  /** The step whose table was last asked for: it may have hundreds of thousands of rows. */
  #lastStep: UnpackedStep | undefined;

  constructor(source: RunSource, nowMs: () => number) {
    this.#source = source;
    this.#nowMs = nowMs;
  }

  /** Throws if the list cannot be read and no earlier list is cached. */
  async list(): Promise<CachedList> {
    const entry = this.#readList();
    const last = this.#lastList;
    if (last === undefined) return { runs: await entry };
    const waiting = new AbortController();
    const late = after(LIST_WAIT_MS, "late", { signal: waiting.signal }).catch(() => "late");
    const outcome = await Promise.race([entry.catch(() => "failed"), late]);
    waiting.abort();
    if (typeof outcome !== "string") return { runs: outcome };
    const isLost = outcome === "failed" || this.#nowMs() - last.readMs > LOST_MS;
    return { runs: last.runs, ...(isLost && { lostSinceMs: last.readMs }) };
  }

  /** Undefined if there is no such run. */
  async run(id: string): Promise<RunRecord | undefined> {
    const known = this.#runs.get(id);
    const entry =
      known !== undefined && this.#nowMs() < known.expiresMs ? known : this.#readRun(id);
    this.#runs.delete(id);
    this.#runs.set(id, entry);
    for (const old of this.#runs.keys()) {
      if (this.#runs.size <= RUNS_KEPT_MAX) break;
      this.#runs.delete(old);
    }
    return await entry.value;
  }

  /** Undefined if the run has no such step. */
  async step(id: string, index: number, iteration: number): Promise<UnpackedStep | undefined> {
    const run = await this.run(id);
    const step = run?.steps.find((it) => it.step === index && it.iteration === iteration);
    if (step === undefined) return undefined;
    if (this.#lastStep?.step !== step) {
      this.#lastStep = { step, rows: unpackAttempts(step.attempts) };
    }
    return this.#lastStep;
  }

  close(): void {
    this.#closing.abort();
  }

  #readList(): Promise<readonly RunSummary[]> {
    if (this.#list !== undefined && this.#nowMs() < this.#list.expiresMs) return this.#list.value;
    const entry = this.#begin((signal) => this.#source.list(signal));
    this.#list = entry;
    entry.value.then(
      (runs) => {
        this.#lastList = { runs, readMs: this.#nowMs() };
        entry.expiresMs = this.#nowMs() + FRESH_MS;
      },
      () => {
        entry.expiresMs = this.#nowMs() + FRESH_MS;
      },
    );
    return entry.value;
  }

  #readRun(id: string): CacheEntry<RunRecord | undefined> {
    const entry = this.#begin((signal) => this.#source.read(id, signal));
    entry.value.then(
      (run) => {
        const isLive = run === undefined || isLiveState(run.state);
        entry.expiresMs = this.#nowMs() + (isLive ? FRESH_MS : FRESH_ENDED_MS);
      },
      () => {
        entry.expiresMs = 0;
      },
    );
    return entry;
  }

  /**
   * Starts a read. It does not use the request's abort signal, because other requests may wait for
   * the same data.
   */
  #begin<T>(read: (signal: AbortSignal) => Promise<T>): CacheEntry<T> {
    const signal = AbortSignal.any([this.#closing.signal, AbortSignal.timeout(SOURCE_MS_MAX)]);
    const value = unlessCancelled(read(signal), signal).catch((thrown: unknown) => {
      throw signal.aborted ? timeoutError() : thrown;
    });
    return { value, expiresMs: Number.POSITIVE_INFINITY };
  }
}

function timeoutError(): SheafError {
  const words = `The runs could not be read within ${durationInWords(SOURCE_MS_MAX)}.`;
  return new SheafError("CLUSTER_UNREACHABLE", words);
}

/** Whether the record of a run still grows. */
export function isLiveState(state: RunSummary["state"]): boolean {
  return state === "waiting" || state === "running";
}

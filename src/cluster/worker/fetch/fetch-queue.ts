/**
 * The queue of region fetches. One fetch brings many regions of an attempt from the same source
 * worker, because there may be ten thousand small ones. The queue limits the number of concurrent
 * fetches, in total and per source worker. The attempts of this worker take turns. If a source
 * refuses a fetch or cannot be reached, the queue waits before it fetches from that source again.
 *
 * What always holds: each `fetch` ends exactly once, unless it is cancelled.
 */

import type { Cancel, Clock } from "../../../base/clock.ts";
import { SheafError } from "../../../base/error.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import type { RegionSource } from "../../rpc/wire/region.ts";
import type { RegionFile } from "./region-file.ts";
import {
  type FetchedRegions,
  type FetchRegions,
  faultOf,
  type WantedRegion,
} from "./wanted-region.ts";

/** The bounds of a queue. */
export interface FetchLimits {
  readonly streamsMax: number;
  readonly streamsPerSourceMax: number;
  /** The maximum number of regions in one fetch. */
  readonly regionsMax: number;
  /**
   * Regions come in one fetch if their total size is below this. Otherwise they are divided among
   * as many concurrent fetches as their source allows.
   */
  readonly bytesMin: number;
  /** One fetch takes no further region when it has this many bytes. */
  readonly bytesMax: number;
  /** How often one region is tried again because its source is busy, before the fetch fails. */
  readonly busyTriesMax: number;
  /** The wait after the first failure of a source. Each further failure in a row doubles it. */
  readonly restMsMin: number;
  /** The longest wait after a failure of a source. */
  readonly restMsMax: number;
}

const FETCH_LIMITS: FetchLimits = {
  streamsMax: 6,
  streamsPerSourceMax: 2,
  regionsMax: 1000,
  bytesMin: 1024 * 1024,
  bytesMax: 32 * 1024 * 1024,
  busyTriesMax: 10,
  restMsMin: 100,
  restMsMax: 5000,
};

/**
 * Gets the region, which is complete and verified, or else the error: `REGION_UNAVAILABLE`,
 * `NO_SPACE` or `OUTPUT_FAILED`. It is a callback, because a promise and a signal for each of
 * thousands of small regions take noticeable time.
 */
export type OnFetchEnd = (region: RunRegion | undefined, error?: unknown) => void;

interface PendingRegion {
  readonly wanted: WantedRegion;
  readonly requester: FetchRequester;
  readonly onEnd: OnFetchEnd;
  isCancelled: boolean;
  busyTries: number;
  /** Ends the fetch that this region is part of, if one runs. */
  abortFetch: (() => void) | undefined;
}

/** Regions of one attempt from one source. */
type Batch = readonly [PendingRegion, ...PendingRegion[]];

/** A worker that regions are fetched from. */
interface Source {
  streams: number;
  /** Failures in a row. */
  failures: number;
  restUntilMs: number;
}

export class FetchQueue {
  readonly #fetch: FetchRegions;
  readonly #clock: Clock;
  readonly #limits: FetchLimits;
  /** Requesters in the order of their turns. */
  readonly #requesters = new Set<FetchRequester>();
  readonly #sources = new Map<string, Source>();
  #streams = 0;
  #isStarting = false;
  #cancelWake: Cancel | undefined;

  constructor(fetch: FetchRegions, clock: Clock, limits: Partial<FetchLimits> = {}) {
    this.#fetch = fetch;
    this.#clock = clock;
    this.#limits = { ...FETCH_LIMITS, ...limits };
  }

  /**
   * Adds a requester, which gets as many turns as any other. Its regions are written into the file.
   */
  requester(into: RegionFile): FetchRequester {
    return new FetchRequester(into, (requester) => {
      this.#requesters.add(requester);
      this.#startSoon();
    });
  }

  /**
   * Starts fetches after the current callback. An attempt usually requests many regions in one
   * callback, and a single fetch should bring them all.
   */
  #startSoon(): void {
    if (this.#isStarting) return;
    this.#isStarting = true;
    queueMicrotask(() => {
      this.#isStarting = false;
      this.#startFetches();
    });
  }

  /** Starts as many fetches as the limits allow. */
  #startFetches(): void {
    // One time for all: a rest that ended between two readings would get no fetch and no wake-up.
    const nowMs = this.#clock.nowMs();
    while (this.#streams < this.#limits.streamsMax) {
      const batch = this.#next(nowMs);
      if (batch === undefined) break;
      void this.#run(batch);
    }
    this.#scheduleWake(nowMs);
  }

  #next(nowMs: number): Batch | undefined {
    const streamsLeft = (source: RegionSource) => this.#streamsLeft(source, nowMs);
    for (const requester of this.#requesters) {
      const batch = requester.take(streamsLeft, this.#limits);
      if (requester.isEmpty) this.#requesters.delete(requester);
      if (batch === undefined) continue;
      if (this.#requesters.delete(requester)) this.#requesters.add(requester);
      return batch;
    }
    return undefined;
  }

  /** How many more fetches may run from a source now. */
  #streamsLeft({ incarnation }: RegionSource, nowMs: number): number {
    const { streamsPerSourceMax } = this.#limits;
    const source = this.#sources.get(incarnation);
    if (source === undefined) return streamsPerSourceMax;
    return source.restUntilMs > nowMs ? 0 : streamsPerSourceMax - source.streams;
  }

  async #run(batch: Batch): Promise<void> {
    const [{ wanted, requester }] = batch;
    const key = wanted.source.incarnation;
    const source = this.#sources.get(key) ?? { streams: 0, failures: 0, restUntilMs: 0 };
    this.#sources.set(key, source);
    source.streams++;
    this.#streams++;
    const { regions, error } = await this.#fetchAll(batch);
    source.streams--;
    this.#streams--;
    if (regions.length > 0) source.failures = 0;
    for (const [i, fetched] of regions.entries()) end(batch[i]!, fetched);
    const [next, ...others] = batch.slice(regions.length);
    if (next !== undefined) {
      if (error === undefined || this.#mustRetry(source, next, error)) requester.put(next);
      else end(next, undefined, error);
      for (const other of others) requester.put(other);
    }
    if (source.streams === 0 && source.failures === 0) this.#sources.delete(key);
    this.#startFetches();
  }

  /** If one region is cancelled, the whole fetch ends, and the other regions are fetched again. */
  async #fetchAll(batch: Batch): Promise<FetchedRegions> {
    const controller = new AbortController();
    const abort = () => controller.abort();
    for (const pending of batch) pending.abortFetch = abort;
    const [first, ...others] = batch;
    const regions = [first.wanted, ...others.map(({ wanted }) => wanted)] as const;
    const fetched = await this.#fetch(regions, first.requester.into, controller.signal);
    for (const pending of batch) pending.abortFetch = undefined;
    return controller.signal.aborted ? { ...fetched, error: undefined } : fetched;
  }

  /**
   * Pauses the fetches from the source if the error may be temporary. Returns whether to fetch this
   * region again.
   */
  #mustRetry(source: Source, pending: PendingRegion, error: unknown): boolean {
    const fault = faultOf(error);
    if (fault !== "refused" && fault !== "unreachable" && fault !== "timeout") return false;
    const { restMsMin, restMsMax, busyTriesMax } = this.#limits;
    const restMs = Math.min(restMsMax, restMsMin * 2 ** Math.min(source.failures, 20));
    source.failures++;
    source.restUntilMs = this.#clock.nowMs() + restMs * (0.5 + this.#clock.random() / 2);
    return isBusy(error) && pending.busyTries++ < busyTriesMax;
  }

  /** Schedules the next start for the moment when the first waiting source may be asked again. */
  #scheduleWake(nowMs: number): void {
    this.#cancelWake?.();
    this.#cancelWake = undefined;
    if (this.#requesters.size === 0 || this.#streams >= this.#limits.streamsMax) return;
    let firstMs = Number.POSITIVE_INFINITY;
    for (const [key, { streams, restUntilMs }] of this.#sources) {
      // A source without trouble for this long starts again with the shortest wait.
      const isOver = streams === 0 && restUntilMs + this.#limits.restMsMax < nowMs;
      if (isOver) this.#sources.delete(key);
      if (restUntilMs > nowMs) firstMs = Math.min(firstMs, restUntilMs);
    }
    if (firstMs === Number.POSITIVE_INFINITY) return;
    this.#cancelWake = this.#clock.after(firstMs - nowMs + 1, () => this.#startFetches());
  }

  /** Starts no more fetches. */
  close(): void {
    this.#requesters.clear();
    this.#cancelWake?.();
  }
}

/** The regions that one attempt still needs, by source worker. */
export class FetchRequester {
  readonly into: RegionFile;
  readonly #onWanted: (requester: FetchRequester) => void;
  /** The regions by source incarnation. The sources are in the order of their turns. */
  readonly #wanted = new Map<string, PendingRegion[]>();

  constructor(into: RegionFile, onWanted: (requester: FetchRequester) => void) {
    this.into = into;
    this.#onWanted = onWanted;
  }

  get isEmpty(): boolean {
    return this.#wanted.size === 0;
  }

  /** Fetches a region into this requester's file. Returns a function that cancels the fetch. */
  fetch(wanted: WantedRegion, onEnd: OnFetchEnd): Cancel {
    const pending: PendingRegion = {
      wanted,
      requester: this,
      onEnd,
      isCancelled: false,
      busyTries: 0,
      abortFetch: undefined,
    };
    this.put(pending);
    return () => {
      pending.isCancelled = true;
      pending.abortFetch?.();
    };
  }

  /** Queues a region for a later fetch. */
  put(pending: PendingRegion): void {
    const { incarnation } = pending.wanted.source;
    const list = this.#wanted.get(incarnation);
    if (list === undefined) this.#wanted.set(incarnation, [pending]);
    else list.push(pending);
    this.#onWanted(this);
  }

  /**
   * Removes and returns the regions for the next fetch; undefined if no source can be asked now.
   * Large regions are divided among the fetches that the limit per source still allows.
   */
  take(
    streamsLeft: (source: RegionSource) => number,
    { regionsMax, bytesMin, bytesMax }: FetchLimits,
  ): Batch | undefined {
    for (const [incarnation, all] of this.#wanted) {
      const list = all.filter(({ isCancelled }) => !isCancelled);
      this.#wanted.set(incarnation, list);
      if (list.length === 0) {
        this.#wanted.delete(incarnation);
        continue;
      }
      const streams = streamsLeft(list[0]!.wanted.source);
      if (streams <= 0) continue;
      const share = Math.ceil(list.length / streams);
      const countMax = Math.min(regionsMax, list.length);
      let count = 0;
      for (let bytes = 0; count < countMax; count++) {
        if (bytes >= bytesMin && (count >= share || bytes >= bytesMax)) break;
        bytes += list[count]!.wanted.size.lengthBytes;
      }
      const [first, ...others] = list.splice(0, count);
      // The source moves to the end, so that the next turn goes to another source.
      this.#wanted.delete(incarnation);
      if (list.length > 0) this.#wanted.set(incarnation, list);
      return [first!, ...others];
    }
    return undefined;
  }
}

function end(pending: PendingRegion, region: RunRegion | undefined, error?: unknown): void {
  if (!pending.isCancelled) pending.onEnd(region, error);
}

/** Whether the source refused because it already serves as many regions as it can. */
function isBusy(thrown: unknown): boolean {
  const cause = thrown instanceof SheafError ? thrown.cause : undefined;
  return cause instanceof SheafError && cause.code === "LIMIT_REACHED";
}

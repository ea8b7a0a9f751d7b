/**
 * The regions that one reduce attempt reads, one from each map task: their locations as the leader
 * reports them, and which have been fetched. Locations arrive while maps still run, and may be
 * replaced or lost. A fetched region stays valid, because every attempt of its map task writes the
 * same bytes.
 *
 * What always holds: a location is reported as failed at most once per session. After that the
 * attempt waits until the leader sends a location for that map task.
 */

import type { Cancel, Clock } from "../../../base/clock.ts";
import { SheafError } from "../../../base/error.ts";
import type { Incarnation } from "../../../base/ids.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import type { RegionStore } from "../../rpc/regions/region-store.ts";
import type { AnyAttemptRef } from "../../rpc/wire/attempt.ts";
import type { RegionLocation } from "../../rpc/wire/from-master.ts";
import type { FetchFailed } from "../../rpc/wire/from-worker.ts";
import type { FetchRequester } from "./fetch-queue.ts";
import { faultOf, fetchFailed, regionFault, type WantedRegion } from "./wanted-region.ts";

export interface MapRegionsOptions {
  /** The reduce attempt; its task is the partition. */
  readonly attempt: AnyAttemptRef;
  readonly mapTasks: number;
  /**
   * This worker's incarnation. Its own regions are then read in place. Undefined to fetch them over
   * the network too.
   */
  readonly incarnation: Incarnation | undefined;
  readonly regionStore: Pick<RegionStore, "find">;
  readonly requester: Pick<FetchRequester, "fetch">;
  readonly clock: Pick<Clock, "after">;
  readonly report: (failed: FetchFailed) => void;
}

/** The state of the region of one map task. */
interface Entry {
  readonly location: RegionLocation;
  /** Cancels its fetch, or the wait before it. */
  cancel: Cancel | undefined;
  /** How often this location has been tried before. */
  readonly tries: number;
  region: RunRegion | undefined;
  failed: FetchFailed | undefined;
}

const EMPTY_REGION = { path: "", offset: 0, lengthBytes: 0, records: 0, blockBytesMax: 0 };
/**
 * After a failed fetch, the leader may send the same location again. This is the wait before the
 * next fetch from there. It grows with each try.
 */
const RETRY_WAIT_MS = 500;
const RETRY_WAIT_MS_MAX = 10_000;

export class MapRegions {
  readonly #options: MapRegionsOptions;
  readonly #entries = new Map<number, Entry>();
  #ready = 0;
  #error: unknown;
  #wake: () => void = () => {};

  constructor(options: MapRegionsOptions) {
    this.#options = options;
  }

  /** Whether the leader has sent a location for every map task. */
  get isLocated(): boolean {
    return this.#entries.size === this.#options.mapTasks;
  }

  /** Takes the location of a region, which may replace an earlier one. */
  take(location: RegionLocation): void {
    const { mapTask, source, region } = location;
    if (mapTask >= this.#options.mapTasks) return;
    const known = this.#entries.get(mapTask);
    if (known?.region !== undefined) return;
    const isSame = known !== undefined && isSameLocation(known.location, location);
    if (isSame && known.failed === undefined) return;
    known?.cancel?.();
    const entry: Entry = {
      location,
      cancel: undefined,
      tries: isSame ? known.tries + 1 : 0,
      region: undefined,
      failed: undefined,
    };
    this.#entries.set(mapTask, entry);
    if (region.lengthBytes === 0) this.#arrived(entry, EMPTY_REGION);
    else if (source.incarnation === this.#options.incarnation) this.#find(entry);
    else if (entry.tries === 0) this.#fetch(entry);
    else this.#fetchLater(entry);
  }

  /** A map output is lost. A region that has been fetched from it stays valid. */
  lose(mapTask: number, mapAttempt: number): void {
    const entry = this.#entries.get(mapTask);
    if (entry === undefined || entry.region !== undefined) return;
    if (entry.location.mapAttempt !== mapAttempt) return;
    entry.cancel?.();
    this.#entries.delete(mapTask);
  }

  /**
   * Resolves to all regions, in the order of their map tasks, when the last one is here. Throws the
   * error that ends the attempt.
   */
  async all(): Promise<RunRegion[]> {
    while (this.#ready < this.#options.mapTasks) {
      if (this.#error !== undefined) throw this.#error;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
    return Array.from({ length: this.#options.mapTasks }, (_, task) => {
      return this.#entries.get(task)!.region!;
    });
  }

  /**
   * Reports that a map output of this worker was damaged when the reduce read it. Returns false if
   * the file is not a map output of this worker. Then only the attempt's own copy is damaged.
   */
  reject(path: string, why: string): boolean {
    for (const entry of this.#entries.values()) {
      const { region, location } = entry;
      if (region?.path !== path || location.source.incarnation !== this.#options.incarnation)
        continue;
      entry.region = undefined;
      this.#ready--;
      this.#failed(entry, regionFault(this.#wanted(location), "corrupt", why));
      return true;
    }
    return false;
  }

  /** Reports each failed fetch again, unless the leader has sent a location since. */
  reportAgain(): void {
    for (const { failed } of this.#entries.values()) {
      if (failed !== undefined) this.#options.report(failed);
    }
  }

  /** Ends all fetches; `all` throws the reason. */
  close(reason: unknown): void {
    this.#error ??= reason;
    for (const { cancel } of this.#entries.values()) cancel?.();
    this.#wake();
  }

  #wanted({ mapTask, mapAttempt, source, region }: RegionLocation): WantedRegion {
    const { job, task } = this.#options.attempt;
    const producer = { job, phase: "map", task: mapTask, attempt: mapAttempt } as const;
    return { source, producer, partition: task, size: region };
  }

  #find(entry: Entry): void {
    const { region } = entry.location;
    const wanted = this.#wanted(entry.location);
    try {
      const { producer, partition } = wanted;
      const { lengthBytes, records, blockBytesMax } = region;
      const { path, offset } = this.#options.regionStore.find({ producer, partition, lengthBytes });
      this.#arrived(entry, { path, offset, lengthBytes, records, blockBytesMax });
    } catch (thrown) {
      if (!(thrown instanceof SheafError)) throw thrown;
      this.#failed(entry, regionFault(wanted, "gone", thrown.message));
    }
  }

  #fetch(entry: Entry): void {
    entry.cancel = this.#options.requester.fetch(this.#wanted(entry.location), (region, error) => {
      if (region !== undefined) return this.#arrived(entry, region);
      if (error instanceof SheafError && faultOf(error) !== undefined) this.#failed(entry, error);
      else this.close(error);
    });
  }

  #fetchLater(entry: Entry): void {
    const waitMs = Math.min(RETRY_WAIT_MS_MAX, RETRY_WAIT_MS * entry.tries);
    entry.cancel = this.#options.clock.after(waitMs, () => this.#fetch(entry));
  }

  #arrived(entry: Entry, region: RunRegion): void {
    entry.region = region;
    this.#ready++;
    if (this.#ready === this.#options.mapTasks) this.#wake();
  }

  #failed(entry: Entry, error: SheafError): void {
    const { attempt, report } = this.#options;
    entry.failed = fetchFailed(attempt, this.#wanted(entry.location), error);
    report(entry.failed);
  }
}

function isSameLocation(a: RegionLocation, b: RegionLocation): boolean {
  return a.mapAttempt === b.mapAttempt && a.source.incarnation === b.source.incarnation;
}

/**
 * What a worker knows about one job: the setup that all its attempts share, its bundle, and the
 * locations of the map regions for the partitions that this worker reduces.
 */

import { unpackParams } from "../../api/packed-params.ts";
import type { RawParams } from "../../api/params.ts";
import type { SheafError } from "../../base/error.ts";
import { runKeyOf } from "../../base/ids.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import type { LostRegions, RegionLocation, RegionLocations } from "../rpc/wire/from-master.ts";
import type { JobSetup } from "../rpc/wire/task.ts";
import type { BundleStore } from "./bundle-store.ts";

/**
 * How many region locations are kept for partitions that have no running attempt. A later attempt
 * may need them.
 */
const IDLE_LOCATIONS_MAX = 100_000;

export class WorkerJob {
  readonly setup: JobSetup;
  /** Only the steps of one run may share a thread, and only until the run restarts. */
  readonly threadKey: string;
  /** The boundaries of the partitions, if the job partitions by range. */
  boundaries: readonly Uint8Array[] | undefined;
  /**
   * An error that the job's code threw and nothing caught. Once it is set, no result of the job can
   * be trusted.
   */
  uncaughtError: SheafError | undefined;
  readonly #bundles: BundleStore;
  #bundle: Promise<JobBundle> | undefined;
  /**
   * The locations by partition and map task. The partition with the newest locations is the last
   * one.
   */
  readonly #locations = new Map<number, Map<number, RegionLocation>>();
  #locationsHeld = 0;

  constructor(setup: JobSetup, bundles: BundleStore) {
    this.setup = setup;
    this.threadKey = runKeyOf(setup.job);
    this.#bundles = bundles;
  }

  /** The params as they were submitted. Throws `MESSAGE_INVALID` if they cannot be decoded. */
  params(): RawParams {
    return unpackParams(this.setup.params);
  }

  bundle(): Promise<JobBundle> {
    if (this.#bundle !== undefined) return this.#bundle;
    const bundle = this.#bundles.take(this.setup.bundle);
    this.#bundle = bundle;
    bundle.catch(() => {
      // The next attempt asks again.
      this.#bundle = undefined;
    });
    return bundle;
  }

  /** Stores the region locations of one partition. */
  locate({ partition, locations }: RegionLocations): void {
    const known = this.#locations.get(partition) ?? new Map<number, RegionLocation>();
    this.#locations.delete(partition);
    this.#locations.set(partition, known);
    this.#locationsHeld -= known.size;
    for (const location of locations) known.set(location.mapTask, location);
    this.#locationsHeld += known.size;
  }

  locationsOf(partition: number): Iterable<RegionLocation> {
    return this.#locations.get(partition)?.values() ?? [];
  }

  lose({ regions }: LostRegions): void {
    for (const known of this.#locations.values()) {
      for (const { mapTask, mapAttempt } of regions) {
        if (known.get(mapTask)?.mapAttempt !== mapAttempt) continue;
        known.delete(mapTask);
        this.#locationsHeld--;
      }
    }
  }

  /**
   * Drops the oldest locations beyond the bound, except those of partitions for which `isNeeded` is
   * true.
   */
  trimLocations(isNeeded: (partition: number) => boolean): void {
    if (this.#locationsHeld <= IDLE_LOCATIONS_MAX) return;
    let idle = 0;
    for (const [partition, known] of [...this.#locations].reverse()) {
      if (isNeeded(partition)) continue;
      idle += known.size;
      if (idle <= IDLE_LOCATIONS_MAX) continue;
      this.#locations.delete(partition);
      this.#locationsHeld -= known.size;
    }
  }

  /** Releases the bundle after the job has ended. */
  close(): void {
    if (this.#bundle !== undefined) this.#bundles.giveBack(this.setup.bundle);
    this.#bundle = undefined;
  }
}

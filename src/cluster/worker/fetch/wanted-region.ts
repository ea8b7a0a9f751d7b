/**
 * A region that an attempt needs, and the errors for a region that cannot be fetched.
 */

import { SheafError } from "../../../base/error.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import { attemptInWords } from "../../rpc/attempt-name.ts";
import { MESSAGE_CHARS_MAX } from "../../rpc/limits.ts";
import type { AnyAttemptRef } from "../../rpc/wire/attempt.ts";
import type { FetchFailed, FetchFault } from "../../rpc/wire/from-worker.ts";
import type { RegionSize, RegionSource } from "../../rpc/wire/region.ts";
import type { RegionFile } from "./region-file.ts";

/** A region to fetch, and the worker that has it. */
export interface WantedRegion {
  readonly source: RegionSource;
  /** The attempt that wrote it. */
  readonly producer: AnyAttemptRef;
  readonly partition: number;
  readonly size: RegionSize;
}

/** At least one region. All are of the same partition, and from the same source. */
export type WantedRegions = readonly [WantedRegion, ...WantedRegion[]];

/** The result of a fetch of several regions. */
export interface FetchedRegions {
  /** The regions that have arrived, complete and verified: a prefix of the wanted regions. */
  readonly regions: readonly RunRegion[];
  /**
   * Why the next region has not arrived. Undefined if all regions have arrived, or if the source
   * has ended the fetch without an error after at least one region.
   */
  readonly error: unknown;
}

/** Fetches regions into the file. It may end after any of them. It never rejects. */
export type FetchRegions = (
  wanted: WantedRegions,
  into: RegionFile,
  signal: AbortSignal,
) => Promise<FetchedRegions>;

/** Why a region could not be fetched; undefined for any other kind of error. */
export function faultOf(thrown: unknown): FetchFault | undefined {
  if (!(thrown instanceof SheafError) || thrown.code !== "REGION_UNAVAILABLE") return undefined;
  return thrown.data.fault as FetchFault | undefined;
}

/** The error for a region that is missing, damaged or cannot be fetched. */
export function regionFault(wanted: WantedRegion, fault: FetchFault, why: string): SheafError {
  const { source, producer, partition } = wanted;
  return new SheafError(
    "REGION_UNAVAILABLE",
    `Cannot use region ${partition} of ${attemptInWords(producer)} from ${source.worker} at ` +
      `${source.address}: ${why.replace(/\.$/, "")}.`,
    { data: { fault, worker: source.worker, partition } },
  );
}

/** The message that reports a failed fetch to the leader. */
export function fetchFailed(
  attempt: AnyAttemptRef,
  { source, producer }: WantedRegion,
  error: SheafError,
): FetchFailed {
  return {
    type: "fetch-failed",
    attempt,
    producer,
    worker: source.worker,
    workerIncarnation: source.incarnation,
    reason: faultOf(error) ?? "refused",
    message: error.message.slice(0, MESSAGE_CHARS_MAX),
  };
}

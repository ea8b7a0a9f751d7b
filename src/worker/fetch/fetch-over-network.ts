/**
 * Fetches regions from another worker into a file, and verifies them as they arrive. It does not
 * retry. The fetch queue retries if that worker is busy; after other failures, the leader decides.
 */

import { messageOf } from "../../base/error.ts";
import type { Channel } from "../../rpc/client/channel.ts";
import { fetchRegion } from "../../rpc/regions/fetch-region.ts";
import type { RegionSource } from "../../rpc/wire/region.ts";
import type { RegionRequest } from "../../rpc/wire/region-calls.ts";
import type { RunRegion } from "../../shuffle/map-output.ts";
import { BlockCheck } from "./block-check.ts";
import {
  type FetchRegions,
  regionFault,
  type WantedRegion,
  type WantedRegions,
} from "./wanted-region.ts";

/**
 * Makes a function that fetches over the channels of `channelTo`. A fetch fails if no byte arrives
 * within `progressTimeoutMs`.
 */
export function fetchOverNetwork(
  channelTo: (source: RegionSource) => Channel,
  progressTimeoutMs: number,
): FetchRegions {
  // A worker whose address cannot be called from here counts as unreachable.
  const open = (wanted: WantedRegion): Channel => {
    try {
      return channelTo(wanted.source);
    } catch (thrown) {
      throw regionFault(wanted, "unreachable", messageOf(thrown));
    }
  };
  return async (wanted, into, signal) => {
    const [first] = wanted;
    const lengthBytes = wanted.reduce((sum, { size }) => sum + size.lengthBytes, 0);
    let position = into.reserve(lengthBytes);
    const arriving = new RegionVerifier(wanted, into.path, position);
    const options = { worker: first.source.worker, signal, progressTimeoutMs };
    try {
      for await (const data of fetchRegion(open(first), requestFor(wanted), options)) {
        await into.write(data, position);
        position += data.length;
        arriving.add(data);
      }
    } catch (error) {
      // If the source sends too many bytes, all regions may be complete. The error is then about
      // the last one.
      return { regions: arriving.complete.slice(0, wanted.length - 1), error };
    }
    return { regions: arriving.complete, error: undefined };
  };
}

function requestFor([first, ...others]: WantedRegions): RegionRequest {
  const { source, producer, partition, size } = first;
  const more = others.map((other) => ({
    task: other.producer.task,
    attempt: other.producer.attempt,
    lengthBytes: other.size.lengthBytes,
  }));
  const { lengthBytes } = size;
  const { incarnation } = source;
  return { incarnation, producer, partition, lengthBytes, offsetBytes: 0, more };
}

/** Divides the bytes of a stream into regions, and verifies each region. */
class RegionVerifier {
  readonly complete: RunRegion[] = [];
  readonly #wanted: readonly WantedRegion[];
  readonly #path: string;
  /** The offset of the current region in the file. */
  #offset: number;
  #receivedBytes = 0;
  #check: BlockCheck | undefined;

  constructor(wanted: readonly WantedRegion[], path: string, offset: number) {
    this.#wanted = wanted;
    this.#path = path;
    this.#offset = offset;
  }

  /** Takes the next bytes. Throws if the current region is damaged. */
  add(data: Uint8Array): void {
    for (let at = 0; at < data.length; ) {
      const wanted = this.#wanted[this.complete.length]!;
      const { lengthBytes, blockBytesMax } = wanted.size;
      this.#check ??= new BlockCheck(blockBytesMax);
      const end = Math.min(data.length, at + lengthBytes - this.#receivedBytes);
      const damage = this.#check.add(data.subarray(at, end));
      if (damage !== undefined) throw regionFault(wanted, "corrupt", damage);
      this.#receivedBytes += end - at;
      at = end;
      if (this.#receivedBytes === lengthBytes) this.#completed(wanted, this.#check);
    }
  }

  #completed(wanted: WantedRegion, check: BlockCheck): void {
    if (!check.isWhole) throw regionFault(wanted, "corrupt", "its last block is incomplete");
    this.complete.push({ path: this.#path, offset: this.#offset, ...wanted.size });
    this.#offset += this.#receivedBytes;
    this.#receivedBytes = 0;
    this.#check = undefined;
  }
}

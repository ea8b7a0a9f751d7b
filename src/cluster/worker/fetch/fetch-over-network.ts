/**
 * Fetches regions from another worker into a file. It tries a region socket first. If no region
 * arrives there, it calls the other worker with gRPC, which says what is wrong. It does not retry
 * beyond that: the fetch queue retries if that worker is busy, and otherwise the leader decides.
 */

import { messageOf } from "../../../base/error.ts";
import { fetchRegion } from "../../rpc/regions/fetch-region.ts";
import { type RegionRequest, requestedBytes } from "../../rpc/wire/region-calls.ts";
import { ArrivingRegions } from "./arriving-regions.ts";
import { type FetchRegions, regionFault, type WantedRegions } from "./wanted-region.ts";
import type { WorkerConnection, WorkerConnections } from "./worker-connections.ts";

/** Makes a function that fetches. A call fails if no byte arrives within `progressTimeoutMs`. */
export function fetchOverNetwork(
  connections: WorkerConnections,
  progressTimeoutMs: number,
): FetchRegions {
  return async (wanted, into, signal) => {
    const [first] = wanted;
    let connection: WorkerConnection;
    try {
      connection = connections.to(first.source);
    } catch (thrown) {
      return { regions: [], error: regionFault(first, "unreachable", messageOf(thrown)) };
    }
    const request = requestFor(wanted);
    const offset = into.reserve(requestedBytes(request));
    const onSocket = new ArrivingRegions(wanted, into, offset);
    await connection.fetchOnSocket(request, (it) => onSocket.add(it), signal);
    const fetched = await onSocket.finish();
    if (fetched.regions.length > 0 || fetched.error !== undefined) return fetched;
    const byCall = new ArrivingRegions(wanted, into, offset);
    try {
      const options = { worker: first.source.worker, signal, progressTimeoutMs };
      for await (const data of fetchRegion(connection.channel, request, options)) {
        await byCall.add(data);
      }
    } catch (thrown) {
      // If the source sends too many bytes, all regions may be complete. The error is then about
      // the last one.
      const { regions, error = thrown } = await byCall.finish();
      return { regions: regions.slice(0, wanted.length - 1), error };
    }
    return await byCall.finish();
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

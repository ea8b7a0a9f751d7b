/**
 * Fetches regions from another worker with gRPC. A region is one partition of a map output. The
 * other worker may send fewer regions than were requested, but it must send the first, and each
 * region completely. Anything else is an error that names the region and the reason. There is no
 * retry, because the leader decides for all workers whether a map task with missing output runs
 * again. The caller verifies the checksums of the blocks.
 */

import type { ErrorCode } from "../../../base/error.ts";
import { SheafError } from "../../../base/error.ts";
import type { WorkerName } from "../../../base/ids.ts";
import { FETCH_TIMEOUT_MS_DEFAULT } from "../../../base/limits.ts";
import type { Channel } from "../client/channel.ts";
import { stub } from "../client/stub.ts";
import { regionService } from "../services/region-service.ts";
import type { FetchFault } from "../wire/from-worker.ts";
import type { RegionRequest } from "../wire/region-calls.ts";

/** The options of a fetch. */
export interface FetchOptions {
  /** The other worker's name, for error messages. */
  readonly worker: WorkerName;
  readonly signal?: AbortSignal;
  /**
   * The time limit for the next byte. The time in which the reader handles earlier bytes does not
   * count.
   */
  readonly progressTimeoutMs?: number;
}

/**
 * Yields the bytes of a region from an offset on, in pieces, followed by as many regions of
 * `request.more` as the other worker sends. Leaving the loop ends the transfer.
 *
 * @throws SheafError `REGION_UNAVAILABLE`, with the `FetchFault` as `data.fault`, about the first
 *   region that has not arrived whole; or the signal's reason.
 */
export async function* fetchRegion(
  channel: Channel,
  request: RegionRequest,
  options: FetchOptions,
): AsyncGenerator<Uint8Array> {
  const { signal, progressTimeoutMs = FETCH_TIMEOUT_MS_DEFAULT } = options;
  signal?.throwIfAborted();
  const watch = new ProgressWatch(progressTimeoutMs, signal);
  const arriving = new TransferPosition(request);
  const fail = (fault: FetchFault, why: string, cause?: unknown) =>
    failed(channel, arriving.current, options, fault, why, cause);
  try {
    const chunks = stub(regionService, channel).fetchRegion(request, { signal: watch.signal });
    watch.start();
    for await (const { data } of chunks) {
      watch.stop();
      if (!arriving.take(data.length)) {
        throw fail("length", `it sent more than the ${arriving.lengthBytes} bytes that it should`);
      }
      yield data;
      watch.start();
    }
  } catch (thrown) {
    signal?.throwIfAborted();
    if (watch.hasFired) {
      const place = `after ${arriving.receivedBytes} of ${arriving.lengthBytes}`;
      throw fail("timeout", `it sent no byte for ${progressTimeoutMs} ms, ${place}`, thrown);
    }
    if (!(thrown instanceof SheafError) || "fault" in thrown.data) throw thrown;
    throw fail(FAULTS[thrown.code] ?? "refused", thrown.message, thrown);
  } finally {
    watch.close();
  }
  if (arriving.mayEnd) return;
  const { receivedBytes, lengthBytes } = arriving;
  throw fail("length", `it sent ${receivedBytes} bytes and not ${lengthBytes}`);
}

/** Tracks which region of a request the arriving bytes belong to. */
class TransferPosition {
  readonly #request: RegionRequest;
  /** The index of the current region; 0 for the first, and i for `more[i - 1]`. */
  #index = 0;
  /** The total number of bytes expected for the current region. */
  lengthBytes: number;
  /** How many have been received. */
  receivedBytes = 0;

  constructor(request: RegionRequest) {
    this.#request = request;
    this.lengthBytes = request.lengthBytes - request.offsetBytes;
  }

  /** The first incomplete region, or the last region if all are complete. */
  get current(): RegionRequest {
    const { producer, more = [] } = this.#request;
    if (this.#index === 0) return this.#request;
    const { task, attempt } = more[this.#index - 1]!;
    return { ...this.#request, producer: { ...producer, task, attempt } };
  }

  /** Counts the next bytes. Returns false if they go past the end of the last region. */
  take(bytes: number): boolean {
    const { more = [] } = this.#request;
    this.receivedBytes += bytes;
    while (this.receivedBytes >= this.lengthBytes && this.#index < more.length) {
      this.receivedBytes -= this.lengthBytes;
      this.lengthBytes = more[this.#index++]!.lengthBytes;
    }
    return this.receivedBytes <= this.lengthBytes;
  }

  /** Whether the stream may end here: after a whole region. */
  get mayEnd(): boolean {
    const isBetween = this.#index > 0 && this.receivedBytes === 0;
    return isBetween || this.receivedBytes === this.lengthBytes;
  }
}

const FAULTS: Partial<Record<ErrorCode, FetchFault>> = {
  CLUSTER_UNREACHABLE: "unreachable",
  CANCELLED: "unreachable",
  REGION_UNAVAILABLE: "gone",
  NOT_FOUND: "gone",
  REGION_CORRUPT: "corrupt",
};

function failed(
  channel: Channel,
  { producer, partition }: RegionRequest,
  { worker }: FetchOptions,
  fault: FetchFault,
  why: string,
  cause: unknown,
): SheafError {
  const { job, phase, task, attempt } = producer;
  return new SheafError(
    "REGION_UNAVAILABLE",
    `Cannot fetch region ${partition} of ${phase} task ${task} (attempt ${attempt}, job ${job}) from ` +
      `${worker} at ${channel.peer}: ${why.replace(/\.$/, "")}.`,
    { data: { fault, worker, partition, task, attempt }, cause },
  );
}

/** Aborts a call when no data arrives for too long, or when the outer signal aborts. */
class ProgressWatch {
  readonly #controller = new AbortController();
  readonly #timeoutMs: number;
  readonly #outer: AbortSignal | undefined;
  readonly #abort = () => this.#controller.abort(this.#outer?.reason);
  #timer: NodeJS.Timeout | undefined;
  hasFired = false;

  constructor(timeoutMs: number, outer: AbortSignal | undefined) {
    this.#timeoutMs = timeoutMs;
    this.#outer = outer;
    outer?.addEventListener("abort", this.#abort, { once: true });
  }

  get signal(): AbortSignal {
    return this.#controller.signal;
  }

  start(): void {
    this.#timer ??= setTimeout(() => {
      this.hasFired = true;
      this.#controller.abort();
    }, this.#timeoutMs);
    this.#timer.refresh();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  close(): void {
    this.stop();
    this.#outer?.removeEventListener("abort", this.#abort);
  }
}

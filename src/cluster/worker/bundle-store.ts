/**
 * The job bundles on this worker. Each is fetched once from the leader, verified by its hash, and
 * shared by all attempts that need it. A few bundles of finished jobs are kept, because the same
 * job is often run again.
 */

import type { Clock } from "../../base/clock.ts";
import { SheafError } from "../../base/error.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import { bundleHash, unpackBundle } from "../../engine/bundle/packed-bundle.ts";
import { joinChunks } from "../rpc/bundle-pieces.ts";
import type { Channel } from "../rpc/client/channel.ts";
import { stub } from "../rpc/client/stub.ts";
import { workerService } from "../rpc/services/worker-service.ts";

export interface BundleStoreOptions {
  /** The leader, as soon as there is one. */
  readonly leader: (signal: AbortSignal) => Promise<Channel>;
  readonly clock: Clock;
  /** Aborted when the worker ends. */
  readonly signal: AbortSignal;
}

/** How many bundles of finished jobs are kept. Most bundles have some hundred KB. */
const UNUSED_BUNDLES_MAX = 8;
/** The wait before a failed download is tried again. */
const RETRY_MS = 500;
/** The time limit for the download of a whole bundle. */
const FETCH_DEADLINE_MS = 120_000;

interface Entry {
  readonly bundle: Promise<JobBundle>;
  users: number;
}

export class BundleStore {
  readonly #options: BundleStoreOptions;
  /** Bundles by hash. Among the unused bundles, the least recently used one is the first. */
  readonly #entries = new Map<string, Entry>();

  constructor(options: BundleStoreOptions) {
    this.#options = options;
  }

  /** Returns the bundle, and keeps it until each `take` was matched by a `giveBack`. */
  take(hash: string): Promise<JobBundle> {
    let entry = this.#entries.get(hash);
    if (entry === undefined) {
      const made: Entry = { bundle: this.#fetch(hash), users: 0 };
      entry = made;
      this.#entries.set(hash, made);
      // All callers that wait for this download get its error. The next `take` tries again.
      made.bundle.catch(() => {
        if (this.#entries.get(hash) === made) this.#entries.delete(hash);
      });
    }
    entry.users++;
    return entry.bundle;
  }

  giveBack(hash: string): void {
    const entry = this.#entries.get(hash);
    if (entry === undefined || --entry.users > 0) return;
    this.#entries.delete(hash);
    this.#entries.set(hash, entry);
    const idle = [...this.#entries].filter(([, { users }]) => users === 0);
    for (const [oldest] of idle.slice(0, Math.max(0, idle.length - UNUSED_BUNDLES_MAX))) {
      this.#entries.delete(oldest);
    }
  }

  /** Asks the current leader until one sends the bundle, or answers that it has none. */
  async #fetch(hash: string): Promise<JobBundle> {
    const { leader, clock, signal } = this.#options;
    for (;;) {
      const channel = await leader(signal);
      try {
        const bytes = await download(channel, hash, signal);
        const found = bundleHash(bytes);
        if (found !== hash) throw bundleDamaged(channel, hash);
        return unpackBundle(bytes);
      } catch (thrown) {
        signal.throwIfAborted();
        if (!isRetryable(thrown)) throw thrown;
      }
      await clock.wait(RETRY_MS, signal);
    }
  }
}

function download(channel: Channel, hash: string, signal: AbortSignal): Promise<Uint8Array> {
  const options = { signal, deadlineMs: FETCH_DEADLINE_MS };
  return joinChunks(stub(workerService, channel).getBundle(hash, options));
}

/**
 * Whether the master was lost, is busy, or no longer leads. The next leader will have the bundle.
 */
function isRetryable(thrown: unknown): boolean {
  if (!(thrown instanceof SheafError)) return false;
  return ["CLUSTER_UNREACHABLE", "NOT_LEADER", "CANCELLED", "LIMIT_REACHED"].includes(thrown.code);
}

function bundleDamaged({ peer }: Channel, hash: string): SheafError {
  return new SheafError(
    "NOT_FOUND",
    `Cannot use the bundle ${hash.slice(0, 16)} from ${peer}: the bytes that came have another hash.`,
  );
}

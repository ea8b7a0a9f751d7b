/**
 * The job bundles on this worker. Each is fetched once from the leader, verified by its hash, and
 * shared by all attempts that need it. A few bundles of finished jobs are kept, because the same
 * job is often run again. Their files are on the disk, and are fetched again if a job has changed
 * them.
 */

import { lstat, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Clock } from "../../base/clock.ts";
import { SheafError } from "../../base/error.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import { bundleHash } from "../../engine/bundle/packed-bundle.ts";
import { receiveBundle } from "../../engine/bundle/shipped/shipment-folder.ts";
import { joinChunks } from "../rpc/bundle-pieces.ts";
import type { Channel } from "../rpc/client/channel.ts";
import { stub } from "../rpc/client/stub.ts";
import { workerService } from "../rpc/services/worker-service.ts";

export interface BundleStoreOptions {
  /** The leader, as soon as there is one. */
  readonly leader: (signal: AbortSignal) => Promise<Channel>;
  /** The folder for the files of jobs. */
  readonly folder: string;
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

interface Kept {
  readonly bundle: JobBundle;
  /** The state of its files after they were written. */
  readonly stamp: string;
}

interface Entry {
  readonly kept: Promise<Kept>;
  users: number;
}

export class BundleStore {
  readonly #options: BundleStoreOptions;
  /** Bundles by hash. Among the unused bundles, the least recently used one is the first. */
  readonly #entries = new Map<string, Entry>();
  #folders = 0;
  /** Bundles are fetched one at a time, because each is in memory until it is written. */
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(options: BundleStoreOptions) {
    this.#options = options;
  }

  /** Returns the bundle, and keeps it until each `take` was matched by a `giveBack`. */
  take(hash: string): Promise<JobBundle> {
    let entry = this.#entries.get(hash);
    if (entry === undefined || entry.users === 0) {
      const made: Entry = { kept: this.#provide(hash, entry?.kept), users: 0 };
      entry = made;
      this.#entries.set(hash, made);
      // All callers that wait for this download get its error. The next `take` tries again.
      made.kept.catch(() => {
        if (this.#entries.get(hash) === made) this.#entries.delete(hash);
      });
    }
    entry.users++;
    return entry.kept.then(({ bundle }) => bundle);
  }

  giveBack(hash: string): void {
    const entry = this.#entries.get(hash);
    if (entry === undefined || --entry.users > 0) return;
    this.#entries.delete(hash);
    this.#entries.set(hash, entry);
    const idle = [...this.#entries].filter(([, { users }]) => users === 0);
    for (const [oldest, { kept }] of idle.slice(0, Math.max(0, idle.length - UNUSED_BUNDLES_MAX))) {
      this.#entries.delete(oldest);
      kept.then(({ bundle }) => remove(bundle.shipment?.folder)).catch(() => {});
    }
  }

  async #provide(hash: string, earlier: Promise<Kept> | undefined): Promise<Kept> {
    const kept = await earlier?.catch(() => undefined);
    if (kept !== undefined && kept.stamp === (await stampOf(kept.bundle))) return kept;
    // A thread of the same run may still know the folder, so it keeps its path.
    const folder =
      kept?.bundle.shipment?.folder ?? join(this.#options.folder, `${++this.#folders}`);
    const writing = this.#lastWrite.then(() => this.#write(hash, folder));
    this.#lastWrite = writing.catch(() => {});
    return await writing;
  }

  async #write(hash: string, folder: string): Promise<Kept> {
    const bytes = await this.#fetch(hash);
    await remove(folder);
    try {
      const bundle = await receiveBundle(bytes, folder);
      return { bundle, stamp: await stampOf(bundle) };
    } catch (error) {
      await remove(folder);
      throw error;
    }
  }

  /** Asks the current leader until one sends the bundle, or answers that it has none. */
  async #fetch(hash: string): Promise<Uint8Array> {
    const { leader, clock, signal } = this.#options;
    for (;;) {
      const channel = await leader(signal);
      try {
        const bytes = await download(channel, hash, signal);
        const found = bundleHash(bytes);
        if (found !== hash) throw bundleDamaged(channel, hash);
        return bytes;
      } catch (thrown) {
        signal.throwIfAborted();
        if (!isRetryable(thrown)) throw thrown;
      }
      await clock.wait(RETRY_MS, signal);
    }
  }
}

/** Changes if a file of the bundle is changed, added or removed. */
async function stampOf({ shipment }: JobBundle): Promise<string> {
  const folder = shipment?.folder;
  if (folder === undefined) return "";
  const names = ["", ...shipment!.entries.map(({ name }) => name)];
  const stats = await Promise.all(names.map((name) => lstat(join(folder, name)).catch(() => {})));
  return stats.map((each) => `${each?.size} ${each?.ctimeMs}`).join();
}

/** Ignores errors: any remaining files are removed with the folder of the process. */
async function remove(folder: string | undefined): Promise<void> {
  if (folder !== undefined) await rm(folder, { recursive: true, force: true }).catch(() => {});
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
    `Cannot use the bundle ${hash.slice(0, 16)} from ${peer}: the received bytes have a ` +
      "different hash.",
  );
}

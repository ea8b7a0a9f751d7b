/**
 * Keeps the bundles of jobs on a majority of the masters. Any later leader must be able to run a
 * job that is in the log, and every majority of masters contains one that has the bundle. Bundles
 * are too large for the log itself. The other masters fetch missing bundles later.
 */

import { pause, REAL_RETRY_CLOCK } from "../../../base/backoff.ts";
import { messageOf, SheafError } from "../../../base/error.ts";
import type { MemberId } from "../../../base/ids.ts";
import { tally } from "../../consensus/raft/election/quorum.ts";
import { piecesOfChunks } from "../../rpc/bundle-pieces.ts";
import { stub } from "../../rpc/client/stub.ts";
import { jobService } from "../../rpc/services/job-service.ts";
import { workerService } from "../../rpc/services/worker-service.ts";
import type { BundleFolder } from "../bundle-folder.ts";
import { OtherMasters, type OtherMastersOptions } from "./other-masters.ts";

/** What `GroupBundles` needs from the group. */
export interface GroupBundlesOptions extends OtherMastersOptions {
  readonly bundles: BundleFolder;
  readonly onTrouble: (trouble: string) => void;
}

/** The time limit for a master to answer whether it has a bundle. */
const ASK_MS = 3000;
/** The time limit for the transfer of a bundle. */
const TRANSFER_MS = 120_000;
/** The wait before the other masters are asked for a bundle again. */
const RETRY_MS = 500;

export class GroupBundles {
  readonly #options: GroupBundlesOptions;
  readonly #others: OtherMasters;
  readonly #closing = new AbortController();
  readonly #sending = new Map<string, Promise<void>>();
  #isFetchingMissing = false;

  constructor(options: GroupBundlesOptions) {
    this.#options = options;
    this.#others = new OtherMasters(options);
  }

  /**
   * Copies a bundle to a majority of the masters. Any master may have it: the client may have
   * uploaded it to an earlier leader.
   *
   * @throws SheafError `NOT_FOUND` if no master has it; `CLUSTER_UNREACHABLE` without a majority.
   */
  async replicate(hash: string): Promise<void> {
    const { bundles, member } = this.#options;
    if (!bundles.has(hash)) await this.#fetchQuickly(hash);
    bundles.require(hash);
    const voters = this.#options.voters();
    const has = new Map([[member, true]]);
    const reasons: string[] = [];
    await new Promise<void>((resolve, reject) => {
      const decide = (): void => {
        const majority = tally(voters, has);
        if (majority === "won") resolve();
        else if (majority === "lost") reject(notReplicated(hash, reasons));
      };
      for (const other of this.#others.members) {
        const failed = (thrown: unknown): boolean => {
          reasons.push(`master ${other}: ${messageOf(thrown)}`);
          return false;
        };
        void this.#sendOnce(other, hash)
          .then(() => true, failed)
          .then((hasBundle) => {
            has.set(other, hasBundle);
            decide();
          });
      }
      decide();
    });
  }

  /**
   * Reads the bundle from this master or fetches it from another. Retries until a master has it.
   *
   * @throws SheafError `NOT_FOUND` if all masters answer that they do not have it any more.
   */
  async obtain(hash: string, signal: AbortSignal): Promise<Uint8Array> {
    const { bundles, onTrouble } = this.#options;
    for (let tries = 0; ; tries++) {
      const found = bundles.has(hash) ? await bundles.read(hash).catch(() => {}) : undefined;
      if (found !== undefined) return found;
      if (tries > 0) await pause(REAL_RETRY_CLOCK, RETRY_MS, signal);
      const mayExist = await this.#fetchFromAny(hash, signal, tries === 0 ? onTrouble : () => {});
      if (!mayExist) throw bundleLost(hash);
    }
  }

  /**
   * Fetches the bundles that this master does not have, one at a time. It is not an error if no
   * master has one of them now.
   */
  async fetchMissing(hashes: Iterable<string>): Promise<void> {
    if (this.#isFetchingMissing) return;
    this.#isFetchingMissing = true;
    const { signal } = this.#closing;
    try {
      for (const hash of hashes) {
        if (!this.#options.bundles.has(hash)) await this.#fetchFromAny(hash, signal, () => {});
      }
    } catch {
      // This master is shutting down.
    } finally {
      this.#isFetchingMissing = false;
    }
  }

  close(): void {
    this.#closing.abort();
  }

  /**
   * Fetches the bundle with a short time limit, because the client can upload it again faster than
   * a slow master sends it.
   */
  async #fetchQuickly(hash: string): Promise<void> {
    const signal = AbortSignal.any([this.#closing.signal, AbortSignal.timeout(ASK_MS)]);
    await this.#fetchFromAny(hash, signal, () => {}).catch(() => {});
  }

  /**
   * Tries the other masters in turn. Resolves with false if all of them have answered that they do
   * not have the bundle.
   */
  async #fetchFromAny(
    hash: string,
    signal: AbortSignal,
    onTrouble: (trouble: string) => void,
  ): Promise<boolean> {
    let mayExist = false;
    for (const other of this.#others.members) {
      signal.throwIfAborted();
      try {
        await this.#fetch(other, hash, signal);
        return true;
      } catch (thrown) {
        signal.throwIfAborted();
        mayExist ||= !(thrown instanceof SheafError && thrown.code === "NOT_FOUND");
        const why = messageOf(thrown);
        onTrouble(`Cannot fetch the bundle ${hash.slice(0, 16)} from master ${other}: ${why}`);
      }
    }
    return mayExist;
  }

  /** A client repeats its request while a large bundle is still being sent. */
  #sendOnce(other: MemberId, hash: string): Promise<void> {
    const key = `${other} ${hash}`;
    const sending =
      this.#sending.get(key) ?? this.#send(other, hash).finally(() => this.#sending.delete(key));
    this.#sending.set(key, sending);
    return sending;
  }

  async #send(other: MemberId, hash: string): Promise<void> {
    const channel = this.#others.channel(other);
    try {
      const jobs = stub(jobService, channel);
      if (await jobs.hasBundle(hash, { deadlineMs: ASK_MS })) return;
      const { bundles } = this.#options;
      const pieces = piecesOfChunks(bundles.chunks(hash), hash, await bundles.sizeOf(hash));
      await jobs.putBundle(pieces, { deadlineMs: TRANSFER_MS });
    } finally {
      channel.close();
    }
  }

  async #fetch(other: MemberId, hash: string, signal: AbortSignal): Promise<void> {
    const channel = this.#others.channel(other);
    try {
      const options = { signal, deadlineMs: TRANSFER_MS };
      await this.#options.bundles.add(hash, stub(workerService, channel).getBundle(hash, options));
    } finally {
      channel.close();
    }
  }
}

function bundleLost(hash: string): SheafError {
  return new SheafError(
    "NOT_FOUND",
    `The job's code is lost: no master has an undamaged copy of its bundle ` +
      `${hash.slice(0, 16)}. Run the job again, and check the disks of the masters.`,
  );
}

function notReplicated(hash: string, reasons: readonly string[]): SheafError {
  return new SheafError(
    "CLUSTER_UNREACHABLE",
    `Cannot store the bundle ${hash.slice(0, 16)} on a majority of the masters: ` +
      `${reasons.join("; ")}. Check that most of the masters run and reach each other.`,
  );
}

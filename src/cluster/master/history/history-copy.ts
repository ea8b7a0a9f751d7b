/**
 * `sheaf master --history`: copies the files of a master's history to a folder on S3, where they
 * outlive the cluster. Every master copies its own files, so it does not matter which master leads.
 *
 * What always holds: no object is replaced or removed, and a failure harms neither a job nor the
 * master. After a failure, the files are still on the master's disk, and are copied later.
 */

import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { messageOf, systemCodeOf } from "../../../base/error.ts";
import { planningPolicy } from "../../../files/stores/s3/s3-settings.ts";
import { S3Store } from "../../../files/stores/s3/s3-store.ts";
import { type S3Location, s3Url } from "../../../files/stores/s3/s3-url.ts";
import { listCopied } from "../../../history/store/copied-runs.ts";
import { parseRunName, RUNS_FOLDER } from "../../../history/store/run-names.ts";

export interface HistoryCopyOptions {
  /** The folder of the master's history. */
  readonly folder: string;
  readonly to: S3Location;
  readonly onTrouble: (trouble: string) => void;
}

/**
 * How long a master that shuts down goes on copying. A cluster is often shut down right after its
 * last job.
 */
const CLOSE_MS = 5000;

export class HistoryCopy {
  readonly #options: HistoryCopyOptions;
  readonly #closing = new AbortController();
  /**
   * The names of this master's files that are already on S3. Undefined until S3 has been listed.
   */
  #copied: Set<string> | undefined;
  #queue: Promise<void> = Promise.resolve();
  #isQueued = false;
  #hasFailed = false;

  constructor(options: HistoryCopyOptions) {
    this.#options = options;
  }

  /**
   * Starts to copy the files that are not on S3 yet. If this fails several times in a row, only the
   * first failure is reported.
   */
  copyMissing(): void {
    if (this.#isQueued) return;
    this.#isQueued = true;
    this.#queue = this.#queue.then(async () => {
      this.#isQueued = false;
      try {
        await this.#copy();
        this.#hasFailed = false;
      } catch (thrown) {
        if (!this.#hasFailed) this.#report(thrown);
        this.#hasFailed = true;
      }
    });
  }

  /** Copies the remaining files, for at most `CLOSE_MS`. */
  async close(): Promise<void> {
    const late = new Error("the master shuts down, and S3 has not answered in time.");
    const timer = setTimeout(() => this.#closing.abort(late), CLOSE_MS);
    this.copyMissing();
    await this.#queue;
    clearTimeout(timer);
  }

  async #copy(): Promise<void> {
    const { folder, to } = this.#options;
    const { signal } = this.#closing;
    signal.throwIfAborted();
    const store = new S3Store({ role: "write", policy: planningPolicy(), signal });
    const before = this.#copied ?? new Set((await listCopied(store, to)).map(({ name }) => name));
    const names = (await readdir(join(folder, RUNS_FOLDER)).catch(orIfAbsent([]))).filter(isEnded);
    const copied = new Set(names.filter((name) => before.has(name)));
    this.#copied = copied;
    for (const name of names.sort().reverse()) {
      if (copied.has(name)) continue;
      // An old file may be removed meanwhile.
      const bytes = await readFile(join(folder, RUNS_FOLDER, name)).catch(orIfAbsent(undefined));
      if (bytes === undefined) continue;
      await store.write({ ...to, key: to.key + name }, bytes, { absent: true });
      copied.add(name);
    }
  }

  #report(thrown: unknown): void {
    const { to, onTrouble } = this.#options;
    onTrouble(`Cannot copy the history to ${s3Url(to)} for now: ${messageOf(thrown)}`);
  }
}

function isEnded(name: string): boolean {
  return (parseRunName(name)?.ending ?? "live") !== "live";
}

function orIfAbsent<T>(other: T): (thrown: unknown) => T {
  return (thrown) => {
    if (systemCodeOf(thrown) === "ENOENT") return other;
    throw thrown;
  };
}

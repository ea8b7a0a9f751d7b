/**
 * The folder of one incarnation of a worker, below the folder of its process:
 *
 *     INCARNATION/JOB/map-3-0          the output of an attempt; that of a successful map is kept
 *     INCARNATION/JOB/map-3-0.spill-1  its temporary files
 *     INCARNATION/JOB/finished         a record of each finished map (`finished/`)
 *
 * Attempts of a job share one folder, because making a folder for each takes an eighth of the time
 * of an empty map. Large trees are removed asynchronously, so that the main thread can answer pings
 * meanwhile.
 */

import { realpathSync, renameSync } from "node:fs";
import { readdir, rm } from "node:fs/promises";
import { join } from "node:path";
import type { Incarnation, JobId } from "../../base/ids.ts";
import { makeFolder } from "../../files/commit/folders.ts";
import { attemptFileName } from "../rpc/attempt-name.ts";
import type { AnyAttemptRef } from "../rpc/wire/attempt.ts";

export class IncarnationFolder {
  readonly path: string;
  readonly #made = new Set<JobId>();
  #removals = 0;

  constructor(processFolder: string, incarnation: Incarnation) {
    const path = join(processFolder, incarnation);
    makeFolder(path);
    // Without symbolic links, as `RegionStore` requires.
    this.path = realpathSync(path);
  }

  /** The folder of a job. The names of an attempt's files begin with its `attemptFileName`. */
  job(job: JobId): string {
    return join(this.path, job);
  }

  /** Whether the folder of a job has been made. */
  hasJob(job: JobId): boolean {
    return this.#made.has(job);
  }

  /** Makes the folder of a job. Throws `NO_SPACE` or `OUTPUT_FAILED`. */
  makeJob(job: JobId): void {
    if (this.#made.has(job)) return;
    makeFolder(this.job(job));
    this.#made.add(job);
  }

  /** Removes all files of an attempt, including unfinished ones. */
  async removeAttempt(ref: AnyAttemptRef): Promise<void> {
    if (!this.#made.has(ref.job)) return;
    const folder = this.job(ref.job);
    const fileName = attemptFileName(ref);
    const names = await readdir(folder).catch(() => []);
    const made = names.filter((name) => name === fileName || name.startsWith(`${fileName}.`));
    await Promise.all(made.map((name) => removeTree(join(folder, name))));
  }

  /**
   * Removes the folder of a job. The folder is renamed first, so that its name is free at once: a
   * new leader may set up the same job again while the files are being removed.
   */
  async removeJob(job: JobId): Promise<void> {
    if (!this.#made.delete(job)) return;
    const removed = join(this.path, `${job}.removed-${++this.#removals}`);
    try {
      renameSync(this.job(job), removed);
    } catch {
      // The folder is gone already.
      return;
    }
    await removeTree(removed);
  }

  async remove(): Promise<void> {
    await removeTree(this.path);
  }
}

/** Ignores errors: any remaining files are removed later, with the folder of the process. */
async function removeTree(path: string): Promise<void> {
  await rm(path, { recursive: true, force: true, maxRetries: 2 }).catch(() => {});
}

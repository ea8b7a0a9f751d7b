/**
 * Stores the runs of this machine in a folder that only the user can read. Each ended run has a
 * file. Each running one has a folder with its record so far.
 *
 * What always holds: a file is complete, because it gets its final name only after it has been
 * written.
 */

import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { FolderOwner, isAbandoned, removeOwned } from "../../base/lock/folder-owner.ts";
import { writeWhole } from "../../base/paths/write-whole.ts";
import { removeQuietly } from "../../files/commit/folders.ts";
import { filesToRemove } from "../retention.ts";
import { packRun } from "../run-file.ts";
import type { RunRecord } from "../run-record.ts";
import { abandonedRecord, LIVE_FILE, readLive } from "./live-record.ts";
import { parseRunName, RUNS_FOLDER, type RunName, runName } from "./run-names.ts";

/** The modification time of this file is the time at which old runs were last removed. */
const CLEANED_FILE = "cleaned";
const DRAFT_ENDING = ".draft";
const DAY_MS = 24 * 60 * 60 * 1000;
/** After a record larger than this is saved, the next `clean` does not wait for a day to pass. */
const LARGE_BYTES = 4 * 1024 * 1024;

/** A run that has not ended. Other processes can read its record. */
export interface LiveRun {
  /** File system errors are not caught. */
  save(record: RunRecord): void;
  /** Never throws. */
  remove(): void;
}

export class RunStore {
  readonly #folder: string;

  /** `folder` is the history folder (see `historyPlace`). It is created with the first record. */
  constructor(folder: string) {
    this.#folder = join(folder, RUNS_FOLDER);
  }

  /** Writes the record of a run that has ended. File system errors are not caught. */
  save(record: RunRecord): void {
    makePrivate(this.#folder);
    const bytes = packRun(record);
    writeRunFile(join(this.#folder, runName(record, record.state)), bytes);
    if (bytes.length > LARGE_BYTES) rmSync(join(this.#folder, CLEANED_FILE), { force: true });
  }

  /** Creates the folder of a live run. File system errors are not caught. */
  openLive(run: Pick<RunRecord, "id" | "submittedMs">): LiveRun {
    const folder = join(this.#folder, runName(run, "live"));
    makePrivate(folder);
    const owner = new FolderOwner(folder);
    return {
      save: (record) => writeRunFile(join(folder, LIVE_FILE), packRun(record)),
      remove: () => {
        removeQuietly(folder);
        owner.close();
      },
    };
  }

  /**
   * Once a day, removes old runs, and writes the final records of runs whose process has died.
   * Never throws.
   */
  async clean(nowMs: number = Date.now()): Promise<void> {
    try {
      const cleaned = join(this.#folder, CLEANED_FILE);
      const cleanedMs = statSync(cleaned, { throwIfNoEntry: false })?.mtimeMs ?? 0;
      if (Math.abs(nowMs - cleanedMs) < DAY_MS) return;
      // The file is written first, so that other runs that end now do not clean as well.
      writeFileSync(cleaned, "");
      for (const name of readdirSync(this.#folder)) {
        if (name.endsWith(DRAFT_ENDING)) this.#removeOldDraft(name, nowMs);
        const run = parseRunName(name);
        if (run?.ending === "live") await this.#endAbandoned(run);
      }
      for (const { name } of filesToRemove(this.#endedRuns(), nowMs)) {
        rmSync(join(this.#folder, name), { force: true });
      }
    } catch {
      // The disk is full, or the folder is read-only. The next run tries again.
    }
  }

  #endedRuns(): (RunName & { readonly hasFailed: boolean; readonly bytes: number })[] {
    return readdirSync(this.#folder).flatMap((name) => {
      const run = parseRunName(name);
      if (run === undefined || run.ending === "live") return [];
      const bytes = statSync(join(this.#folder, name), { throwIfNoEntry: false })?.size ?? 0;
      return [{ ...run, hasFailed: run.ending === "failed", bytes }];
    });
  }

  async #endAbandoned({ name }: RunName): Promise<void> {
    const folder = join(this.#folder, name);
    if (!(await isAbandoned(folder))) return;
    const record = readLive(folder);
    if (record !== undefined) this.save(abandonedRecord(record));
    removeOwned(folder);
  }

  #removeOldDraft(name: string, nowMs: number): void {
    const path = join(this.#folder, name);
    const { mtimeMs = nowMs } = statSync(path, { throwIfNoEntry: false }) ?? {};
    if (nowMs - mtimeMs > DAY_MS) rmSync(path, { force: true });
  }
}

function makePrivate(folder: string): void {
  mkdirSync(folder, { recursive: true, mode: 0o700 });
}

function writeRunFile(path: string, bytes: Buffer): void {
  writeWhole(path, `${path}${DRAFT_ENDING}`, bytes);
}

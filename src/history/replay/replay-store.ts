/**
 * Stores the runs that can be replayed, one file each, in a folder that only this user can read.
 * Only the latest runs are kept.
 *
 * What always holds: a file is complete, because it gets its final name only after it has been
 * written.
 */

import { mkdirSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { deserialize, serialize } from "node:v8";
import { SheafError } from "../../base/error.ts";
import { writeWhole } from "../../base/paths/write-whole.ts";
import { REPLAY_FILE_FORMAT, type ReplayableRun } from "./replayable-run.ts";

const FOLDER = "replays";
const ID = /^[rj]-[0-9a-f]{1,64}$/;
const ENDING = ".replay";
/** Larger runs are not kept. */
const FILE_BYTES_MAX = 128 * 1024 * 1024;
const FILES_MAX = 20;
const FILES_BYTES_MAX = 256 * 1024 * 1024;
const AGE_MS_MAX = 30 * 24 * 3600 * 1000;

export class ReplayStore {
  readonly #folder: string;

  /** `folder` is the history folder (see `historyPlace`). */
  constructor(folder: string) {
    this.#folder = join(folder, FOLDER);
  }

  /** Writes a run, and removes old ones. Returns false if the run is too large. */
  save(run: ReplayableRun): boolean {
    const bytes = serialize(run);
    if (bytes.length > FILE_BYTES_MAX) return false;
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    const path = this.#pathOf(run.id);
    writeWhole(path, `${path}.${process.pid}`, bytes);
    this.#removeOld();
    return true;
  }

  /** Throws `NOT_FOUND` if the run is not stored. */
  read(id: string): ReplayableRun {
    const run = ID.test(id) ? this.#read(`${id}${ENDING}`) : undefined;
    if (run !== undefined) return run;
    throw new SheafError(
      "NOT_FOUND",
      `Nothing is kept of the run ${id}. The latest ${FILES_MAX} runs with failures are kept for ` +
        "30 days, on the machine and for the user that ran them.",
    );
  }

  /** All runs, the latest first. Each is read only when the iterator reaches it. */
  *all(): Generator<ReplayableRun> {
    for (const { name } of this.#files()) {
      const run = this.#read(name);
      if (run !== undefined) yield run;
    }
  }

  remove(id: string): void {
    if (ID.test(id)) rmSync(this.#pathOf(id), { force: true });
  }

  #pathOf(id: string): string {
    return join(this.#folder, `${id}${ENDING}`);
  }

  /** Returns undefined if the file no longer exists, or if another version has written it. */
  #read(name: string): ReplayableRun | undefined {
    try {
      const run = deserialize(readFileSync(join(this.#folder, name))) as ReplayableRun;
      return run.format === REPLAY_FILE_FORMAT ? run : undefined;
    } catch {
      return undefined;
    }
  }

  /** Lists the files, the latest first. */
  #files(): { readonly name: string; readonly savedMs: number; readonly sizeBytes: number }[] {
    let names: string[];
    try {
      names = readdirSync(this.#folder);
    } catch {
      return [];
    }
    return names
      .flatMap((name) => {
        const stats = statSync(join(this.#folder, name), { throwIfNoEntry: false });
        return stats === undefined ? [] : [{ name, savedMs: stats.mtimeMs, sizeBytes: stats.size }];
      })
      .sort((a, b) => b.savedMs - a.savedMs);
  }

  #removeOld(): void {
    let bytes = 0;
    for (const [index, { name, savedMs, sizeBytes }] of this.#files().entries()) {
      bytes += sizeBytes;
      const isOld = Date.now() - savedMs > AGE_MS_MAX;
      if (index < FILES_MAX && bytes <= FILES_BYTES_MAX && !isOld) continue;
      rmSync(join(this.#folder, name), { force: true });
    }
  }
}

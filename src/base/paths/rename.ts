/**
 * Renames files and folders, with retries on Windows. There a rename fails while a virus scanner or
 * a search index has opened the file, or a file in the folder. They close it soon, so the rename is
 * retried for a while. On other systems nothing blocks a rename, so it is tried once.
 */

import { renameSync } from "node:fs";
import * as promises from "node:fs/promises";
import { setTimeout } from "node:timers/promises";
import { systemCodeOf } from "../error.ts";

/**
 * The errors of Windows for files that another program has open. A lack of permission gives the
 * same errors.
 */
const HELD: ReadonlySet<string> = new Set(["EACCES", "EBUSY", "EPERM"]);

/** The pauses between the tries, 3 s in total. */
const PAUSES_MS = process.platform === "win32" ? [10, 20, 50, 100, 200, 400, 700, 1500] : [];

/** Renames synchronously, and blocks the thread during the pauses. */
export function renameWhenFree(
  from: string,
  to: string,
  rename: typeof renameSync = renameSync,
  pausesMs: readonly number[] = PAUSES_MS,
): void {
  for (const pauseMs of pausesMs) {
    try {
      rename(from, to);
      return;
    } catch (error) {
      if (!isInUse(error)) throw error;
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, pauseMs);
  }
  rename(from, to);
}

/** Renames without blocking the thread. */
export async function renameWhenFreeAsync(
  from: string,
  to: string,
  rename: typeof promises.rename = promises.rename,
  pausesMs: readonly number[] = PAUSES_MS,
): Promise<void> {
  for (const pauseMs of pausesMs) {
    try {
      await rename(from, to);
      return;
    } catch (error) {
      if (!isInUse(error)) throw error;
    }
    await setTimeout(pauseMs);
  }
  await rename(from, to);
}

function isInUse(error: unknown): boolean {
  return HELD.has(systemCodeOf(error) ?? "");
}

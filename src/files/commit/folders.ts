/**
 * Makes and removes folders for outputs and intermediate files.
 */

import { promises, rmdirSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { messageOf, SheafError, systemCodeOf } from "../../base/error.ts";
import { makeFolders } from "../../base/paths/make-folders.ts";

/** Makes a folder and its missing parents. @throws SheafError `NO_SPACE` or `OUTPUT_FAILED`. */
export function makeFolder(path: string): void {
  try {
    makeFolders(path);
  } catch (error) {
    const code = systemCodeOf(error) === "ENOSPC" ? "NO_SPACE" : "OUTPUT_FAILED";
    throw new SheafError(code, `Cannot make the folder ${path}: ${messageOf(error)}.`, {
      data: { path },
      cause: error,
    });
  }
}

/**
 * Removes empty folders from `lowest` up to `topmost`, which is `lowest` or a folder above it. It
 * stops at the first folder that is not empty, because it holds other data.
 */
export function removeEmptyFolders(lowest: string, topmost: string): void {
  try {
    for (let folder = lowest; folder.startsWith(topmost); folder = dirname(folder))
      rmdirSync(folder);
  } catch {
    // The folder is not empty, and stays.
  }
}

const REMOVAL = { recursive: true, force: true, maxRetries: 2 };

/**
 * Removes a file, or a folder with its contents, as far as that is possible. It never throws: a
 * leftover only takes space, and the next run removes it.
 */
export function removeQuietly(path: string): void {
  try {
    rmSync(path, REMOVAL);
  } catch {
    // The next run removes it.
  }
}

const removals = new Set<Promise<unknown>>();

/**
 * As `removeQuietly`, in the background. A disk may take a second for each gigabyte, in which this
 * thread must give the slots their next tasks.
 */
export function removeSoon(path: string): void {
  const removal = promises.rm(path, REMOVAL).catch(() => undefined);
  removals.add(removal);
  void removal.then(() => removals.delete(removal));
}

/**
 * Wait for it before making one of those folders again, or removing one above them: a removal ends
 * at a file that is gone.
 */
export async function removedSoFar(): Promise<void> {
  await Promise.all(removals);
}

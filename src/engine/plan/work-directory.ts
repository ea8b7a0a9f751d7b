/**
 * The private folder for the intermediate files of a run. It is removed when the run ends; if the
 * process was killed, the next run removes it.
 */

import { mkdtempSync, readdirSync } from "node:fs";
import { hostname } from "node:os";
import { dirname, join, resolve } from "node:path";
import { messageOf, SheafError, systemCodeOf } from "../../base/error.ts";
import { FolderOwner, isAbandoned, removeOwned } from "../../base/lock/folder-owner.ts";
import { mayHaveLiveOwner } from "../../base/lock/former-owner.ts";
import { makeFolders } from "../../base/paths/make-folders.ts";
import { removeEmptyFolders, removeQuietly } from "../../files/commit/folders.ts";

const PREFIX = "sheaf-work-";
/** A name that `mkdtemp` makes from the prefix. */
const NAME = /^sheaf-work-[0-9A-Za-z]{6}$/;
/**
 * Older versions of Sheaf put the host name, the process id and the process's start time in the
 * folder name. The id and the time are meaningful only on that host.
 */
const FORMER_PREFIX = `${PREFIX}${hostname()}.`;
const FORMER_END = /^([1-9]\d*)\.(\d*)\.[0-9A-Za-z]+$/;

/** How often to try, because another run may remove the parent folder just after it was made. */
const TRIES_MAX = 10;

/** A work folder, and the folders that were made for it. */
export interface WorkDirectory {
  readonly path: string;
  /** The topmost folder above it that had to be made, if any. */
  readonly madeParent: string | undefined;
  readonly owner: FolderOwner;
}

/** Makes the folder below `parent`. Makes `parent` too if it does not exist. */
export function makeWorkDirectory(parent: string): WorkDirectory {
  try {
    for (let tries = 1; ; tries++) {
      try {
        return makeBelow(resolve(parent));
      } catch (error) {
        // Another run had made the parent, and has just removed it.
        if (systemCodeOf(error) !== "ENOENT" || tries === TRIES_MAX) throw error;
      }
    }
  } catch (error) {
    throw new SheafError(
      systemCodeOf(error) === "ENOSPC" ? "NO_SPACE" : "OUTPUT_FAILED",
      `Cannot make a folder for intermediate files in ${parent}: ${messageOf(error)}. ` +
        "Choose another place with --work-dir.",
      { cause: error },
    );
  }
}

/** Removes the folder with its contents, and the empty folders above it that were made for it. */
export function removeWorkDirectory({ path, madeParent, owner }: WorkDirectory): void {
  removeQuietly(path);
  owner.close();
  if (madeParent !== undefined) removeEmptyFolders(dirname(path), madeParent);
}

/**
 * Removes the folders of processes that have ended, but not those of other users. Before that,
 * `salvage` may take files from each.
 */
export async function clearWorkDirectories(
  parent: string,
  salvage: (path: string) => Promise<void> = async () => {},
): Promise<void> {
  for (const name of namesIn(parent)) {
    const path = join(parent, name);
    try {
      if (!(await hasNoOwner(path, name))) continue;
      await salvage(path);
      removeOwned(path);
    } catch {
      // The folder belongs to another user, or has just been removed.
    }
  }
}

/** Whether the process that made the folder has ended. */
async function hasNoOwner(path: string, name: string): Promise<boolean> {
  if (NAME.test(name)) return isAbandoned(path);
  const [, pid, birth] = FORMER_END.exec(name.slice(FORMER_PREFIX.length)) ?? [];
  return pid !== undefined && !mayHaveLiveOwner(path, { pid: Number(pid), birth: birth! });
}

function makeBelow(parent: string): WorkDirectory {
  const madeParent = makeFolders(parent);
  const path = mkdtempSync(join(parent, PREFIX));
  try {
    return { path, madeParent, owner: new FolderOwner(path) };
  } catch (error) {
    removeQuietly(path);
    throw error;
  }
}

/** Lists the work folders in `parent`, including those of older versions. */
function namesIn(parent: string): string[] {
  try {
    return readdirSync(parent).filter((name) => NAME.test(name) || name.startsWith(FORMER_PREFIX));
  } catch {
    // The parent does not exist yet, or is unreadable; then making a folder in it reports the
    // error.
    return [];
  }
}

/**
 * The staging folder of one job, which contains its output until it is published. It is a sibling
 * of the output folder, on the same file system, so that one rename publishes. It is inside the
 * output folder if the output folder cannot be replaced, because it is a mount point, the user's
 * current folder, or the only folder that the user may write to.
 *
 *     .NAME.sheaf-JOB/owner.json, attempts/, new/     or     NAME/.sheaf-JOB/...
 *
 * Attempts write to a subfolder of their own, because a losing attempt may still write at any time,
 * even while the output is published.
 */

import { existsSync, mkdirSync, mkdtempSync, readdirSync, renameSync, rmdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { systemCodeOf } from "../../../base/error.ts";
import { FolderOwner, isAbandoned, removeOwned } from "../../../base/lock/folder-owner.ts";
import { makeFolders } from "../../../base/paths/make-folders.ts";
import { outputError } from "../../commit/output-error.ts";
import { canonicalPath, INNER_STAGING_PREFIX } from "./check-folder.ts";
import { isPublished, NEW_FOLDER, rollBack } from "./output-publish.ts";

/** The subfolder to which attempts write, each under its own name. */
export const ATTEMPTS_FOLDER = "attempts";
/**
 * File names have at most 255 bytes. This many characters of the output's name are enough to
 * recognise it.
 */
const NAME_CHARS_MAX = 40;

/** A staging folder that was made. */
export interface Staging {
  readonly path: string;
  /**
   * Whether it is inside the output folder. Then publishing replaces only that folder's entries.
   */
  readonly inside: boolean;
  /** The topmost parent folder that had to be made for the output. */
  readonly madeParent: string | undefined;
  /** Marks this process as the owner until the folder is removed. */
  readonly owner: FolderOwner;
}

/**
 * Makes the staging folder, and the output's parents if they are missing.
 *
 * @throws SheafError `OUTPUT_FAILED` or `NO_SPACE` when nothing can be written there.
 */
export function makeStaging(output: string, jobId: string, cwd: string): Staging {
  try {
    const madeParent = makeFolders(dirname(output));
    const beside = `${besidePrefix(output)}${jobId}`;
    const inside = join(output, `${INNER_STAGING_PREFIX}${jobId}`);
    if (!existsSync(output) || (canonicalPath(cwd) !== output && canReplace(output, inside))) {
      return { path: beside, inside: false, madeParent, owner: makeFolder(beside, output) };
    }
    return { path: inside, inside: true, madeParent, owner: makeFolder(inside, output) };
  } catch (error) {
    throw outputError("make a folder for the output at", output, error);
  }
}

/**
 * Takes over the staging folder that an earlier process has made for a job, and rolls back an
 * unfinished publication. Returns undefined if there is no staging folder, or if the output is
 * published; in the second case it removes the staging folder.
 *
 * @throws SheafError `OUTPUT_FAILED` or `NO_SPACE`.
 */
export function adoptStaging(output: string, jobId: string): Staging | undefined {
  const { path, inside } = findStaging(output, jobId);
  if (path === undefined) return undefined;
  let owner: FolderOwner | undefined;
  try {
    owner = new FolderOwner(path, output);
    const staging = { path, inside: path === inside, madeParent: undefined, owner };
    rollBack(path, output);
    if (!isPublished(path)) return staging;
    removeStaging(staging);
    return undefined;
  } catch (error) {
    owner?.close();
    throw outputError("resume the output in", path, error);
  }
}

/** The path of the staging folder of a job, if there is one. */
export function findStaging(output: string, jobId: string) {
  const beside = `${besidePrefix(output)}${jobId}`;
  const inside = join(output, `${INNER_STAGING_PREFIX}${jobId}`);
  return { path: [beside, inside].find((each) => existsSync(each)), inside };
}

function makeFolder(path: string, output: string): FolderOwner {
  mkdirSync(path);
  let owner: FolderOwner | undefined;
  try {
    owner = new FolderOwner(path, output);
    // The subfolder `new` is made last: a process that takes over the output relies on a complete
    // staging folder if `new` exists.
    mkdirSync(join(path, ATTEMPTS_FOLDER));
    mkdirSync(join(path, NEW_FOLDER));
    return owner;
  } catch (error) {
    removeAll(path);
    owner?.close();
    throw error;
  }
}

/**
 * Whether this process can make folders beside the output, and move them into it. The first fails
 * if the parent belongs to another user, the second if the output is a mount point.
 */
function canReplace(output: string, inside: string): boolean {
  const beside = mkdtempBeside(output);
  if (beside === undefined) return false;
  try {
    renameSync(beside, inside);
    rmdirSync(inside);
    return true;
  } catch (error) {
    rmdirSync(beside);
    if (systemCodeOf(error) === "EXDEV") return false;
    throw error;
  }
}

function mkdtempBeside(output: string): string | undefined {
  try {
    return mkdtempSync(besidePrefix(output));
  } catch (error) {
    if (["EACCES", "EPERM", "EROFS"].includes(systemCodeOf(error) ?? "")) return undefined;
    throw error;
  }
}

/**
 * Removes the staging folders that dead jobs have left for this output, and restores an old output
 * that one of them had moved away. Folders that cannot be removed stay; they only take space.
 * Returns undefined if there is nothing to remove.
 */
export function clearAbandoned(output: string): Promise<void> | undefined {
  const paths = stagingFolders(output);
  return paths.length === 0 ? undefined : clearEach(paths, output);
}

async function clearEach(paths: readonly string[], output: string): Promise<void> {
  for (const path of paths) {
    try {
      if ((await isAbandoned(path, output)) && rollBack(path, output)) removeAll(path);
    } catch {
      // The folder belongs to another user, or has just been removed.
    }
  }
}

/** Removes a staging folder of this process, as far as possible. */
export function removeStaging({ path, owner }: Staging): void {
  removeAll(path);
  owner.close();
}

/** Removes the new output first, so that no process can publish an incomplete one. */
function removeAll(path: string): void {
  try {
    removeOwned(path, [NEW_FOLDER]);
  } catch {
    // The next job tries again.
  }
}

function besidePrefix(output: string): string {
  const name = [...basename(output)].slice(0, NAME_CHARS_MAX).join("");
  return join(dirname(output), `.${name}.sheaf-`);
}

/** The folders with new outputs that runs have not published: these still run, or have died. */
export function unpublishedFolders(output: string): string[] {
  return stagingFolders(output).map((path) => join(path, NEW_FOLDER));
}

function stagingFolders(output: string): string[] {
  const prefix = besidePrefix(output);
  return [
    ...foldersWithPrefix(dirname(prefix), basename(prefix)),
    ...foldersWithPrefix(output, INNER_STAGING_PREFIX),
  ];
}

function foldersWithPrefix(parent: string, prefix: string): string[] {
  try {
    const entries = readdirSync(parent, { withFileTypes: true });
    const folders = entries.filter((entry) => entry.isDirectory() && entry.name.startsWith(prefix));
    return folders.map((entry) => join(parent, entry.name));
  } catch {
    return [];
  }
}

/**
 * Publishes a finished output folder, and rolls back a publication that failed or crashed.
 *
 * If the output folder can be replaced, it publishes by rename: it moves the old folder away, and
 * gives the new folder its name. Some folders cannot be replaced: a mount point, the user's current
 * folder, or a folder of a container's image. Then it moves the entries: first the old ones away,
 * then the new ones in, the manifest last.
 *
 * What always holds: whenever the process dies, the output folder has a `_SUCCESS` only if it is
 * complete, and the staging folder still contains everything that is needed to roll back. The
 * content of the staging folder shows how far the publication got:
 *
 *     old/              by rename: the old output is moved away; if new/ is gone, all is done
 *     moving/           by moving: some old entries are moved away, the old manifest first
 *     moved/            by moving: all of them are; new entries are moved in, manifest last
 */

import {
  chmodSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmdirSync,
  statSync,
} from "node:fs";
import { join } from "node:path";
import { SUCCESS_FILE, topNames } from "../../../api/results/manifest.ts";
import { messageOf, SheafError, systemCodeOf } from "../../../base/error.ts";
import { renameWhenFree } from "../../../base/paths/rename.ts";
import { isEntryBeside } from "../../commit/one-file/folder-beside.ts";
import { outputAppeared, outputError } from "../../commit/output-error.ts";
import { entriesOf, mayReplace } from "./check-folder.ts";
import { storedManifest } from "./manifest-beside.ts";

/** The new output is built in this subfolder of the staging folder, from winning attempts only. */
export const NEW_FOLDER = "new";
const OLD_FOLDER = "old";
const MOVING_FOLDER = "moving";
const MOVED_FOLDER = "moved";

/** The arguments of `publish`. */
export interface Publication {
  /** The staging folder; `new` in it is the finished output, manifest included. */
  readonly staging: string;
  readonly output: string;
  readonly overwrite: boolean;
  /** Whether the output folder itself cannot be replaced, so that its entries are moved. */
  readonly keepFolder: boolean;
}

/**
 * Publishes the output. If that fails, it rolls back and throws.
 *
 * @throws SheafError `OUTPUT_EXISTS` if data was written to the output meanwhile; `OUTPUT_FAILED`.
 */
export function publish(publication: Publication): void {
  const { staging, output } = publication;
  try {
    if (publication.keepFolder || !replaceByRename(publication)) replaceEntries(publication);
  } catch (error) {
    let rollBackProblem = "";
    try {
      if (!rollBack(staging, output)) rollBackProblem = "there is other data in its place now";
    } catch (second) {
      rollBackProblem = messageOf(second);
    }
    if (rollBackProblem === "") throw outputError("commit the output at", output, error);
    throw new SheafError(
      "OUTPUT_FAILED",
      `Cannot commit the output at ${output}: ${messageOf(error)} The earlier content could ` +
        `not be restored: ${rollBackProblem}. It is kept in ${staging}; move it back by hand.`,
      { data: { path: output, kept: staging }, cause: error },
    );
  }
}

/** Returns false, and changes nothing, if the system does not allow replacing the folder. */
function replaceByRename({ staging, output, overwrite }: Publication): boolean {
  const fresh = join(staging, NEW_FOLDER);
  const old = join(staging, OLD_FOLDER);
  copyMode(output, fresh);
  try {
    // On Windows this fails if another process uses the folder, for example as a terminal's current
    // folder. Then the caller moves the entries instead.
    renameSync(output, old);
  } catch (error) {
    if (cannotBeReplaced(error)) return false;
    if (systemCodeOf(error) !== "ENOENT") throw error;
  }
  if (existsSync(old) && !mayReplace(readdirSync(old), overwrite)) throw outputAppeared(output);
  try {
    renameWhenFree(fresh, output);
  } catch (error) {
    const code = systemCodeOf(error);
    throw code === "ENOTEMPTY" || code === "EEXIST" ? outputAppeared(output) : error;
  }
  return true;
}

/** Gives the new folder the permissions of the old one, if that is allowed. */
function copyMode(from: string, to: string): void {
  try {
    chmodSync(to, statSync(from).mode & 0o7777);
  } catch {
    // There is no old folder, or this user may not change permissions.
  }
}

/**
 * Whether the error says that the folder cannot be replaced: it is a mount point, belongs to
 * another user, or is in a lower layer of an overlay file system.
 */
function cannotBeReplaced(error: unknown): boolean {
  return ["EBUSY", "EXDEV", "EPERM", "EACCES"].includes(systemCodeOf(error) ?? "");
}

function replaceEntries({ staging, output, overwrite }: Publication): void {
  const moving = join(staging, MOVING_FOLDER);
  const entries = entriesOf(output);
  if (!mayReplace(entries, overwrite)) throw outputAppeared(output);
  mkdirSync(moving);
  moveAll(manifestFirst(entries), output, moving);
  renameWhenFree(moving, join(staging, MOVED_FOLDER));
  const fresh = join(staging, NEW_FOLDER);
  moveAll(manifestFirst(entriesOf(fresh)).reverse(), fresh, output);
}

/**
 * Rolls back an unfinished publication, using the content of the staging folder. It changes nothing
 * if the publication was finished or never began. Returns false if the old output cannot be
 * restored, so the staging folder must be kept.
 */
export function rollBack(staging: string, output: string): boolean {
  const has = (name: string) => existsSync(join(staging, name));
  if (has(OLD_FOLDER)) {
    if (!existsSync(output)) renameWhenFree(join(staging, OLD_FOLDER), output);
    // The publication is finished, or another program has made a folder in place of the old one.
    else return !has(NEW_FOLDER);
  }
  if (has(MOVED_FOLDER)) {
    if (existsSync(join(output, SUCCESS_FILE))) return true;
    // A rollback touches only what the job has written.
    const own = topNames(storedManifest(join(staging, NEW_FOLDER)));
    const newEntries = entriesOf(output).filter((name) => own.has(name) || isEntryBeside(name));
    moveAll(newEntries, output, join(staging, NEW_FOLDER));
    renameWhenFree(join(staging, MOVED_FOLDER), join(staging, MOVING_FOLDER));
  }
  if (has(MOVING_FOLDER)) {
    const moving = join(staging, MOVING_FOLDER);
    moveAll(manifestFirst(entriesOf(moving)).reverse(), moving, output, true);
    rmdirSync(moving);
  }
  return true;
}

/** Whether the output of a staging folder is published. Call it after `rollBack`. */
export function isPublished(staging: string): boolean {
  return !existsSync(join(staging, NEW_FOLDER)) || existsSync(join(staging, MOVED_FOLDER));
}

/** Whether a staging folder holds an old output that could not be put back. */
export function holdsOldOutput(staging: string): boolean {
  return [OLD_FOLDER, MOVING_FOLDER, MOVED_FOLDER].some((name) => existsSync(join(staging, name)));
}

function manifestFirst(names: readonly string[]): string[] {
  return [...names].sort((a, b) => Number(b === SUCCESS_FILE) - Number(a === SUCCESS_FILE));
}

function moveAll(names: readonly string[], from: string, to: string, isRollback = false): void {
  for (const name of names) moveEntry(join(from, name), join(to, name), isRollback);
}

/**
 * Moves a file, or a folder with its contents. An overlay file system can move the files of its
 * lower layers, but not their folders. Such a folder is created again at the target, and its
 * contents are moved. If that is interrupted, the folder exists in both places, and the rollback
 * merges them.
 */
function moveEntry(from: string, to: string, isRollback: boolean): void {
  try {
    renameWhenFree(from, to);
  } catch (error) {
    const code = systemCodeOf(error);
    const isInBoth = isRollback && (code === "ENOTEMPTY" || code === "EEXIST");
    if ((!isInBoth && code !== "EXDEV") || !lstatSync(from).isDirectory()) throw error;
    if (!isInBoth) mkdirSync(to);
    copyMode(from, to);
    moveAll(readdirSync(from), from, to, isRollback);
    rmdirSync(from);
  }
}

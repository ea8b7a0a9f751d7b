/**
 * Finds the files that an input on a disk names: a file, all files below a folder, or those that
 * match a glob, sorted by the bytes of their names. A file is read once, no matter how many links
 * lead to it.
 */

import type { Stats } from "node:fs";
import { accessSync, statSync } from "node:fs";
import { constants, lstat, readdir, readlink, stat } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import { compressionOf } from "../../../api/input.ts";
import { compareUtf8 } from "../../../base/bytes/compare-utf8.ts";
import { SheafError, systemCodeOf } from "../../../base/error.ts";
import { inParallel } from "../../../base/in-parallel.ts";
import { INPUT_FILES_MAX } from "../../../base/limits.ts";
import {
  pathText,
  portableName,
  portablePath,
  systemPath,
} from "../../../base/paths/path-bytes.ts";
import { nearest } from "../../../base/wording/suggest.ts";
import type { FoundFile, FoundInput } from "../../find/file-names.ts";
import type { LeftOutNames } from "../../find/left-out-names.ts";
import { isGlob, matchGlob, splitGlob } from "../../find/match-glob.ts";
import {
  emptyFolder,
  linkToNowhere,
  noMatch,
  notAFile,
  tooMany,
  unreadable,
} from "../../input-error.ts";
import { refuseOtherStore } from "../other-stores.ts";
import type { Listing } from "../store.ts";
import { DiskCalls } from "./disk-calls.ts";
import { asOnDisk } from "./disk-names.ts";
import { FolderTree } from "./folder-tree.ts";
import { withoutTextLinks } from "./text-links.ts";

/** Parallel system calls: enough to hide the latency of a network file system. */
const PARALLEL_CALLS = 32;
/** At most this many names are compared for a "did you mean". */
const SUGGESTIONS_MAX = 10_000;

export async function findLocalFiles(
  pattern: string,
  { cwd, first, leftOut, repeated }: Listing,
): Promise<FoundInput> {
  refuseOtherStore(pattern);
  const { folder, names } = await namesOf(pattern, cwd, leftOut);
  if (first + names.length > INPUT_FILES_MAX) throw tooMany();
  const calls = new DiskCalls();
  const files = await inParallel(names, PARALLEL_CALLS, async (name, index): Promise<FoundFile> => {
    const found = join(folder, name);
    const path = portablePath(found);
    const stats = await statsOf(found, calls);
    repeated.see(path, stats);
    return {
      path,
      name: portableName(name),
      index: first + index,
      sizeBytes: stats.size,
      modifiedMs: stats.mtimeMs,
      compression: compressionOf(name),
      inode: stats.ino,
      inodeChangedMs: stats.ctimeMs,
    };
  });
  const own = repeated.withoutHardLinks(files, leftOut);
  return { folder, files: await withoutTextLinks(own, leftOut) };
}

/** The folder of a pattern, and the files below it in the order in which they are read. */
interface FoundNames {
  readonly folder: string;
  readonly names: readonly string[];
}

async function namesOf(pattern: string, cwd: string, leftOut: LeftOutNames): Promise<FoundNames> {
  if (pattern === "") {
    const message = "An input has an empty name. Name a file, a folder or a glob.";
    throw new SheafError("INPUT_MISSING", message);
  }
  const path = await asOnDisk(resolve(cwd, pathText(pattern)));
  const stats = await statIfThere(path, isGlob(pattern));
  if (stats?.isDirectory()) return await namesInFolder(pattern, path, leftOut);
  if (stats !== undefined) return { folder: dirname(path), names: [basename(path)] };
  if (isGlob(pattern)) return await namesOfGlob(pattern, cwd, leftOut);
  throw await missing(pattern, path, cwd);
}

async function namesInFolder(
  pattern: string,
  folder: string,
  leftOut: LeftOutNames,
): Promise<FoundNames> {
  const tree = new FolderTree(folder);
  const names = inOrder(tree, await tree.listFiles("", leftOut), leftOut);
  if (names.length > 0) return { folder, names };
  throw emptyFolder(pattern, portablePath(folder));
}

async function namesOfGlob(
  pattern: string,
  cwd: string,
  leftOut: LeftOutNames,
): Promise<FoundNames> {
  const { folder, rest } = splitGlob(pathText(pattern));
  const root = await asOnDisk(resolve(cwd, folder));
  const stats = await statIfThere(root, false);
  if (stats === undefined) throw await missing(pattern, root, cwd);
  const tree = new FolderTree(root);
  const matched = stats.isDirectory() ? await matchGlob(tree, rest, leftOut) : [];
  if (matched.length > 0) return { folder: root, names: inOrder(tree, matched, leftOut) };
  throw noMatch(pattern, cwd);
}

function inOrder(tree: FolderTree, names: string[], leftOut: LeftOutNames): readonly string[] {
  return tree.withoutLinks(names.sort(compareUtf8), leftOut);
}

/** The stats of a file; throws if it cannot be read. */
async function statsOf(path: string, calls: DiskCalls): Promise<Stats> {
  const systemName = systemPath(path);
  let stats: Stats;
  try {
    stats = await calls.call(
      () => statSync(systemName),
      () => stat(systemName),
    );
    // After `stat`, the system has the answer at hand.
    if (stats.isFile()) accessSync(systemName, constants.R_OK);
  } catch (error) {
    const target = systemCodeOf(error) === "ENOENT" ? await targetOf(path) : undefined;
    if (target !== undefined) throw linkToNowhere(portablePath(path), target);
    throw unreadable(portablePath(path), error);
  }
  if (!stats.isFile()) throw notAFile(portablePath(path), kindOf(stats));
  return stats;
}

/** The target of a link; undefined for anything else. */
async function targetOf(path: string): Promise<string | undefined> {
  return await readlink(systemPath(path)).catch(() => undefined);
}

function kindOf(stats: Stats): string {
  if (stats.isFIFO()) return "a named pipe";
  if (stats.isSocket()) return "a socket";
  return stats.isDirectory() ? "a folder" : "a device";
}

/**
 * The stats of a path; undefined if it does not exist. A glob that is too long for a file name
 * counts as missing too.
 */
async function statIfThere(path: string, mayBeGlob: boolean): Promise<Stats | undefined> {
  try {
    return await stat(systemPath(path));
  } catch (error) {
    const code = systemCodeOf(error);
    if (code === "ENOENT" || code === "ENOTDIR") return undefined;
    if (code === "ENAMETOOLONG" && mayBeGlob) return undefined;
    throw unreadable(portablePath(path), error);
  }
}

/**
 * The error for a path that does not exist. It says which part is missing, and suggests a similar
 * name.
 */
async function missing(pattern: string, path: string, cwd: string): Promise<SheafError> {
  const data = { data: { file: path } };
  const target = await targetOf(path);
  if (target !== undefined) {
    return new SheafError(
      "INPUT_MISSING",
      `Cannot find the input "${pattern}": it is a link to "${target}", which is not there.`,
      data,
    );
  }
  const missingPath = await firstMissing(path);
  const names = await readdir(dirname(missingPath)).catch(() => []);
  const near = nearest(basename(missingPath), names.slice(0, SUGGESTIONS_MAX));
  const found = near === undefined ? undefined : join(dirname(missingPath), near);
  return new SheafError(
    "INPUT_MISSING",
    `Cannot find the input "${pattern}": there is no ${missingPath}. ` +
      (found === undefined ? "Check the path." : `Did you mean "${asGiven(found, pattern, cwd)}"?`),
    data,
  );
}

/** The topmost folder or file on the way to `path` that does not exist. */
async function firstMissing(path: string): Promise<string> {
  let missingPath = path;
  for (;;) {
    const parent = dirname(missingPath);
    if (parent === missingPath) return missingPath;
    const isThere = await lstat(parent).then(
      () => true,
      () => false,
    );
    if (isThere) return missingPath;
    missingPath = parent;
  }
}

/** The path relative to the current folder, unless the pattern was absolute. */
function asGiven(path: string, pattern: string, cwd: string): string {
  return resolve(pattern) === pattern ? path : relative(cwd, path);
}

/**
 * Reads names of files from the disk. Node returns them as text; if a name is not UTF-8, it is read
 * again as bytes. `base/paths/path-bytes.ts` describes how such names are written.
 */

import { readdirSync } from "node:fs";
import { readdir, realpath, stat } from "node:fs/promises";
import { SheafError } from "../../../base/error.ts";
import {
  mayHaveLostBytes,
  portablePath,
  systemPath,
  textOfBytes,
} from "../../../base/paths/path-bytes.ts";
import { DiskCalls } from "./disk-calls.ts";

/** An entry of a folder; links are not followed. */
export interface FolderEntry {
  readonly name: string;
  readonly isFolder: boolean;
  readonly isLink: boolean;
}

/** The real path, with all links resolved, and whether it is a folder. */
export interface Target {
  readonly path: string;
  readonly isFolder: boolean;
}

/** The entries of a folder. */
export async function readFolder(
  folder: string,
  calls: DiskCalls = new DiskCalls(),
): Promise<FolderEntry[]> {
  const path = systemPath(folder);
  const entries = await calls.call(
    () => readdirSync(path, { withFileTypes: true }),
    () => readdir(path, { withFileTypes: true }),
  );
  const named = entries.some(({ name }) => mayHaveLostBytes(name))
    ? await readdir(path, { withFileTypes: true, encoding: "buffer" })
    : entries;
  return named.map((entry) => ({
    name: typeof entry.name === "string" ? entry.name : textOfBytes(entry.name),
    isFolder: entry.isDirectory(),
    isLink: entry.isSymbolicLink(),
  }));
}

/** Follows all links of a path. */
export async function targetOf(path: string): Promise<Target> {
  const systemName = systemPath(path);
  const stats = await stat(systemName);
  const target = await realpath(systemName);
  return {
    path: mayHaveLostBytes(target)
      ? textOfBytes(await realpath(systemName, { encoding: "buffer" }))
      : target,
    isFolder: stats.isDirectory(),
  };
}

/**
 * Recovers the real path for a command-line argument. Node replaces an argument's invalid UTF-8
 * bytes with U+FFFD. If the path contains U+FFFD, this returns the path on the disk that Node would
 * decode to the same text. Any other path is returned unchanged.
 *
 * @throws SheafError `INPUT_MISSING` if there are several such paths.
 */
export async function asOnDisk(path: string): Promise<string> {
  // On Windows, file names are Unicode, not bytes.
  if (!mayHaveLostBytes(path) || !path.startsWith("/")) return path;
  let found = "";
  for (const name of path.split("/").slice(1)) {
    const exact = `${found}/${name}`;
    const entries = mayHaveLostBytes(name) ? await readFolder(found || "/").catch(() => []) : [];
    const alike = entries.filter((entry) => asRead(entry.name) === asRead(name));
    if (alike.length > 1 && !alike.some((entry) => entry.name === name)) {
      throw ambiguous(alike.map((entry) => portablePath(`${found}/${entry.name}`)));
    }
    found = alike.length === 1 ? `${found}/${alike[0]!.name}` : exact;
  }
  return found;
}

/**
 * A name as Node shows it. Several U+FFFD in a row become one, because an argument may have more or
 * fewer of them than the name on the disk.
 */
function asRead(name: string): string {
  return Buffer.from(systemPath(name))
    .toString()
    .replace(/\ufffd+/g, "\ufffd");
}

function ambiguous(paths: readonly string[]): SheafError {
  const [first, second] = paths;
  return new SheafError(
    "INPUT_MISSING",
    `Cannot tell which file is meant: ${paths.length} names are not UTF-8 and look the same. ` +
      `Give each file as a URL: ${first}, ${second}${paths.length > 2 ? ", ..." : ""}.`,
    { data: { file: first! } },
  );
}

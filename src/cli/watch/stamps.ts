/**
 * A *stamp* is a text that changes whenever a file does. A watch compares stamps, and does not ask
 * the system for events: so it finds the very files that a run finds, also behind links, on network
 * disks and in containers, and an editor may save a file in any way.
 */

import { createHash } from "node:crypto";
import { readdirSync, type Stats, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { findInputFiles } from "../../files/find/find-input-files.ts";
import { INNER_STAGING_PREFIX } from "../../files/stores/disk/check-folder.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";

/** Undefined if the path cannot be reached, which the next run reports. */
export function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** That of a folder says only that it exists. */
export const FOLDER_STAMP = "folder";

export function stampOf(stats: Stats): string {
  const { ino, size, mtimeMs, ctimeMs } = stats;
  return stats.isDirectory() ? FOLDER_STAMP : `${ino} ${size} ${mtimeMs} ${ctimeMs}`;
}

/** The paths in a folder, or the path itself if it is no folder. */
export function pathsAt(path: string, recursive: boolean): string[] {
  try {
    return readdirSync(path, { recursive, encoding: "utf8" }).map((name) => join(path, name));
  } catch {
    return [path];
  }
}

/** The stamp of all published files of an output. It is empty if there are none. */
export async function outputStamp(output: string, cwd: string): Promise<string> {
  if (output === "-") return "";
  const files = isRemoteUrl(output)
    ? await findInputFiles([output], cwd).catch(() => [])
    : filesAt(resolve(cwd, output));
  return files.length === 0 ? "" : createHash("sha256").update(JSON.stringify(files)).digest("hex");
}

function filesAt(output: string): string[] {
  const staging = join(output, INNER_STAGING_PREFIX);
  const files = pathsAt(output, true).flatMap((path) => {
    const stats = path.startsWith(staging) ? undefined : statsOf(path);
    // The time of the inode also changes when a cache links to the file.
    return stats?.isFile() ? `${path} ${stats.ino} ${stats.size} ${stats.mtimeMs}` : [];
  });
  return files.sort();
}

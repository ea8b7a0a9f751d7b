/**
 * A *stamp* is a text that changes whenever a file does. A watch compares stamps, and does not ask
 * the system for events: so it finds the very files that a run finds, also behind links, on network
 * disks and in containers, and an editor may save a file in any way.
 */

import { readdirSync, type Stats, statSync } from "node:fs";
import { join, resolve } from "node:path";
import { findInputFiles } from "../../files/find/find-input-files.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";

/** Undefined if the path cannot be reached, which the next run reports. */
export function statsOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

export function stampOf({ ino, size, mtimeMs, ctimeMs }: Stats): string {
  return `${ino} ${size} ${mtimeMs} ${ctimeMs}`;
}

/** The paths in a folder, or the path itself if it is no folder. */
export function pathsAt(path: string, recursive: boolean): string[] {
  try {
    return readdirSync(path, { recursive, encoding: "utf8" }).map((name) => join(path, name));
  } catch {
    return [path];
  }
}

/** The stamp of all files of an output. It is empty if there are none. */
export async function outputStamp(output: string, cwd: string): Promise<string> {
  if (output === "-") return "";
  if (isRemoteUrl(output))
    return await findInputFiles([output], cwd).then(JSON.stringify, () => "");
  const stamps = pathsAt(resolve(cwd, output), true).flatMap((path) => {
    const stats = statsOf(path);
    return stats?.isFile() ? `${path} ${stampOf(stats)}` : [];
  });
  return stamps.sort().join("\n");
}

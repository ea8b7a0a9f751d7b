/**
 * Takes the page cache's help from a run, so that a small one needs the disk as a large one does.
 * It needs GNU coreutils, and no privilege.
 */

import { execFileSync } from "node:child_process";

/** Waits until the file system of this path has written all it holds, and returns the seconds. */
export function flush(path: string): number {
  const startMs = performance.now();
  execFileSync("sync", ["--file-system", path]);
  return (performance.now() - startMs) / 1000;
}

/** Drops a file, or the files below a folder, from the page cache. They must be flushed. */
export function evict(path: string): void {
  const drop = ["dd", "if={}", "iflag=nocache", "count=0", "status=none"];
  execFileSync("find", [path, "-type", "f", "-exec", ...drop, ";"]);
}

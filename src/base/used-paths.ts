/**
 * Tells `sheaf run --watch` which files a run depends on, as the run learns of them. Without a
 * listener, nothing is kept.
 */

import { oneInProcess } from "./one-in-process.ts";

/**
 * - `code`: a source of the job, or a folder with files that may be such.
 * - `input`: a file, a folder or a glob, as the job names it.
 * - `opened`: a file or a folder of `--file` or of `dependsOn()`.
 * - `read`, `written`: a file that the job's code was seen to read, or to write.
 * - `names`, `tree`: a folder that it has listed, without or with its subfolders.
 */
export type PathUse = "code" | "input" | "opened" | "read" | "written" | "names" | "tree";

type Listener = (use: PathUse, paths: readonly string[]) => void;

const current = oneInProcess<{ listener?: Listener }>("used paths", () => ({}));

export function onUsedPaths(listener: Listener): void {
  current.listener = listener;
}

/** A relative path begins at the run's folder. It need not exist. */
export function noteUsedPaths(use: PathUse, paths: () => readonly string[]): void {
  current.listener?.(use, paths());
}

/**
 * Decides which ended runs are removed from the history: runs that are older than 30 days, and then
 * the oldest runs until the history is small enough. Failed runs are kept longest, because somebody
 * may still look for the cause.
 */

const DAY_MS = 24 * 60 * 60 * 1000;
const AGE_MS_MAX = 30 * DAY_MS;
const FAILED_AGE_MS_MAX = 90 * DAY_MS;
const BYTES_MAX = 1024 * 1024 * 1024;
/** The number of runs is limited, because listing them reads the beginning of every file. */
const RUNS_MAX = 10_000;

export interface RunFileInfo {
  readonly submittedMs: number;
  readonly hasFailed: boolean;
  readonly bytes: number;
}

/** The files to remove. */
export function filesToRemove<T extends RunFileInfo>(files: readonly T[], nowMs: number): T[] {
  const isOld = ({ submittedMs, hasFailed }: T): boolean =>
    nowMs - submittedMs > (hasFailed ? FAILED_AGE_MS_MAX : AGE_MS_MAX);
  const removed = files.filter(isOld);
  const others = files
    .filter((file) => !isOld(file))
    .sort((a, b) => Number(a.hasFailed) - Number(b.hasFailed) || a.submittedMs - b.submittedMs);
  let count = others.length;
  let bytes = others.reduce((sum, file) => sum + file.bytes, 0);
  for (const file of others) {
    if (count <= RUNS_MAX && bytes <= BYTES_MAX) break;
    removed.push(file);
    count--;
    bytes -= file.bytes;
  }
  return removed;
}

/**
 * Finds out whether a file still begins with the bytes that it had when the job was planned. The
 * job reads only these bytes. The file may have grown since, and another machine or mount may show
 * its time less precisely.
 */

import { fstatSync, type Stats } from "node:fs";
import type { InputFile } from "../../api/input.ts";
import type { FileChange } from "../input-error.ts";
import { fingerprintOf } from "./fingerprint.ts";

/** Some file systems store times in steps of one second, and FAT in steps of two. */
const COARSE_MS = 2000;
/**
 * The rounding error of times that are stored in steps of 100 ns, or converted to a floating-point
 * number.
 */
const FINE_MS = 0.001;
/** An append may set the time of a file before its size; the size follows within these tries. */
const APPEND_TRIES = 50;
const APPEND_WAIT_MS = 2;

/**
 * Finds out how an open file has changed since the job was planned. Throws the errors of the system
 * calls.
 */
export function changeOf(
  file: InputFile,
  descriptor: number,
): { change: FileChange; sizeBytes: number } {
  let stats = fstatSync(descriptor);
  for (let tries = 0; tries < APPEND_TRIES && isBeingAppended(file, stats); tries++) {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, APPEND_WAIT_MS);
    stats = fstatSync(descriptor);
  }
  return { change: changeIn(file, stats, descriptor), sizeBytes: stats.size };
}

function isBeingAppended(file: InputFile, { size, mtimeMs }: Stats): boolean {
  return size === file.sizeBytes && mtimeMs > file.modifiedMs && !mayBeSameTime(file, mtimeMs);
}

function changeIn(file: InputFile, stats: Stats, descriptor: number): FileChange {
  const { size, mtimeMs } = stats;
  const { sizeBytes, modifiedMs, fingerprint } = file;
  if (isReplaced(file, stats)) return "replaced";
  if (size < sizeBytes) return "cut";
  if (size === sizeBytes) {
    if (mtimeMs === modifiedMs) return "same";
    if (!mayBeSameTime(file, mtimeMs)) return "written";
    // The times of this mount are too coarse, so the bytes decide.
    if (fingerprint === undefined) return "same";
  }
  if (fingerprint === undefined) return "written";
  return fingerprintOf(descriptor, sizeBytes) === fingerprint ? "same" : "written";
}

/** Whether both times may be the same, shown by two mounts with different precision. */
function mayBeSameTime({ modifiedMs }: InputFile, mtimeMs: number): boolean {
  const apartMs = Math.abs(mtimeMs - modifiedMs);
  if (apartMs <= FINE_MS) return true;
  const isIn = (stepMs: number) => mtimeMs % stepMs === 0 || modifiedMs % stepMs === 0;
  return (apartMs < 1 && isIn(1)) || (apartMs <= COARSE_MS && isIn(1000));
}

/**
 * Whether another file has replaced the planned one. Both the inode and the ctime must differ,
 * because some network file systems change a file's inode, and a new mode or a hard link changes
 * its ctime.
 */
function isReplaced({ inode, inodeChangedMs }: InputFile, { ino, ctimeMs }: Stats): boolean {
  return inode !== undefined && ino !== inode && ctimeMs !== inodeChangedMs;
}

/**
 * Separators in paths. Names that are the same on all systems, such as those of input files and
 * keys on S3, have slashes. Windows uses backslashes, which its file names cannot contain.
 */

import { posix, win32 } from "node:path";

/** The path with slashes between its names. */
export function withSlashes(path: string, platform: NodeJS.Platform = process.platform): string {
  return platform === "win32" ? path.replaceAll("\\", "/") : path;
}

/**
 * The path functions for the system that an absolute path comes from. A job's paths come from the
 * machine that submitted it, and the job may run on another operating system.
 */
export function pathsLike(path: string): typeof posix {
  return path.startsWith("/") ? posix : win32;
}

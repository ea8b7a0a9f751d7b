/**
 * Names for displays: the name of a job, made from the path of its file, and paths relative to the
 * folder in which the command ran. These functions only handle text, and read no files.
 */

import { basename, dirname } from "node:path";
import { JOB_NAME_CHARS_MAX } from "../../base/limits.ts";
import { pathsLike } from "../../base/paths/slashes.ts";

/** File names that say nothing about the job. The name of the folder is used instead. */
const GENERIC_NAMES = new Set(["index", "main", "job"]);

/** A job's name from its path: `sort` for `/a/sort.ts`, `/a/sort/job.ts` and `/a/jobs.ts#sort`. */
export function jobName(path: string): string {
  const stem = basename(path)
    .replace(/^.*\.[cm]?[jt]s#(?=[^.]+$)|\.[cm]?[jt]s$/, "")
    .replace(/(?<=.)\.job$/, "");
  const folder = basename(dirname(path));
  const name = GENERIC_NAMES.has(stem) && folder !== "" ? folder : stem;
  return name.replace(/\p{Cc}/gu, "\ufffd").slice(0, JOB_NAME_CHARS_MAX);
}

/** The path relative to `cwd`, with slashes, or the absolute path if it is outside `cwd`. */
export function displayPath(path: string, cwd: string): string {
  const { isAbsolute, relative, sep } = pathsLike(cwd);
  const below = relative(cwd, path);
  if (below === "") return ".";
  const outside = below === ".." || below.startsWith(`..${sep}`);
  return outside || isAbsolute(below) ? path : below.replaceAll(sep, "/");
}

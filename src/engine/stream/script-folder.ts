/**
 * The working directory of a script. As on a Hadoop cluster, each attempt gets a new one with links
 * to the files that were sent, so that tasks cannot overwrite each other's scratch files. A job that
 * sends no files runs in the folder of the command, because its relative paths mean that folder.
 */

import { existsSync, mkdirSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { outputError } from "../../files/commit/output-error.ts";
import type { TaskSpec } from "../task/task-spec.ts";

export interface JobFolders {
  /** The folder of the command. */
  readonly cwd: string;
  /** The folder of the files of `--file`; without any, the same as `cwd`. */
  readonly shared: string;
}

export async function inScriptFolder<T>(
  { cwd, shared }: JobFolders,
  { directory, fileName }: TaskSpec,
  use: (cwd: string) => Promise<T>,
): Promise<T> {
  const hasFiles = shared !== cwd;
  if (!hasFiles && existsSync(shared)) return await use(shared);
  const own = resolve(directory, `${fileName}.cwd`);
  try {
    mkdirSync(own);
    for (const name of hasFiles ? readdirSync(shared) : [])
      symlinkSync(resolve(shared, name), join(own, name));
  } catch (error) {
    throw outputError("write", own, error);
  }
  try {
    return await use(own);
  } finally {
    try {
      rmSync(own, { recursive: true, force: true });
    } catch {
      // A write-protected scratch file must not fail a task that has done its work.
    }
  }
}

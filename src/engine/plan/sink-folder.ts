/**
 * A run on other machines that writes only to sinks still needs a folder that they all see, for the
 * results of its steps and its manifest. Without an output, that is a hidden one in the current
 * folder.
 */

import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { usage } from "../../base/error.ts";
import { removeQuietly } from "../../files/commit/folders.ts";
import { folderBeside } from "../../files/commit/one-file/folder-beside.ts";

/** `remove` keeps the folder if it has skipped records. */
export function sharedSinkFolder(cwd: string): { output: string; remove: () => void } {
  const output = resolve(cwd, `.sheaf-sink-${randomBytes(8).toString("hex")}`);
  const folders = [output, folderBeside(output)];
  const remove = () => {
    if (!folders.some((it) => existsSync(join(it, "_bad")))) folders.forEach(removeQuietly);
  };
  return { output, remove };
}

/** For `run()`. The function throws `noOutput` unless all results go to sinks. */
export async function withSinkFolder<Result>(
  cwd: string | undefined,
  run: (output: string, noOutput: Error) => Promise<Result>,
): Promise<Result> {
  const { output, remove } = sharedSinkFolder(cwd ?? process.cwd());
  const message =
    "A job on other machines needs an output that they can all access, even to return records.";
  return await run(output, usage(message)).finally(remove);
}

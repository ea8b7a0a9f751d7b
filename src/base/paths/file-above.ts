/**
 * Finds out whether one of a path's parent folders is in fact a file. The errors of system calls do
 * not show this reliably: Windows reports ENOENT for such a path, and `statSync` with
 * `throwIfNoEntry: false` returns undefined.
 */

import { existsSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

/**
 * Returns the absolute path of that file, or undefined if there is none.
 *
 *     fileAbove("/etc/hosts/a/b") // "/etc/hosts"
 */
export function fileAbove(path: string): string | undefined {
  for (let at = dirname(resolve(path)); at !== dirname(at); at = dirname(at)) {
    if (existsSync(at)) return statSync(at).isDirectory() ? undefined : at;
  }
  return undefined;
}

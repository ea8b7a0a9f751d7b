/**
 * Makes the paths of inputs and outputs absolute before a job goes to a cluster. A relative path is
 * relative to the working directory of the command, which the masters do not know.
 */

import { resolve } from "node:path";
import { isFileUrl } from "../../base/paths/path-bytes.ts";
import { isGlob, splitGlob } from "../../files/find/match-glob.ts";
import { isRemoteUrl } from "../../files/stores/remote-stores.ts";

/** Characters with a special meaning in a glob. */
const MAGIC = /[\\*?[{(]/g;

/** The absolute path or glob for an input. It names the same files. */
export function absoluteInput(
  pattern: string,
  cwd: string,
  platform: NodeJS.Platform = process.platform,
): string {
  if (isRemoteUrl(pattern) || isFileUrl(pattern) || isPosixPathOnWindows(pattern, platform))
    return pattern;
  if (!isGlob(pattern)) return resolve(cwd, pattern);
  const { folder, rest } = splitGlob(pattern);
  const root = resolve(cwd, folder).replace(MAGIC, "\\$&");
  return root.endsWith("/") ? `${root}${rest}` : `${root}/${rest}`;
}

/** The absolute path of an output folder. */
export function absoluteOutput(
  output: string,
  cwd: string,
  platform: NodeJS.Platform = process.platform,
): string {
  return isRemoteUrl(output) || isPosixPathOnWindows(output, platform)
    ? output
    : resolve(cwd, output);
}

/**
 * Whether a Windows client has named a POSIX path on the cluster, such as `/data/logs`. `resolve`
 * must not be used for it, because it would add the current drive.
 */
function isPosixPathOnWindows(path: string, platform: NodeJS.Platform): boolean {
  return platform === "win32" && /^\/(?!\/)/.test(path);
}

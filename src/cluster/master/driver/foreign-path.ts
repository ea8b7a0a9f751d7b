/**
 * Refuses Windows paths on a master that does not run Windows. The master would treat them as
 * relative paths in its working directory.
 */

import { usage } from "../../../base/error.ts";

const WINDOWS_PATH = /^(?:[a-z]:|\\\\)/i;

/** @throws SheafError `USAGE` if an input or output is a path of another system. */
export function refuseForeignPaths(
  paths: readonly string[],
  platform: NodeJS.Platform = process.platform,
): void {
  const foreign = platform === "win32" ? undefined : paths.find((path) => WINDOWS_PATH.test(path));
  if (foreign === undefined) return;
  throw usage(
    `Cannot use ${foreign} on this cluster: it is a Windows path, and the masters do not run Windows. ` +
      "Name inputs and output as the cluster's machines see them, /data/logs for example, or on S3.",
  );
}

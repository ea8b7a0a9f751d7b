/**
 * The errors for a run file that cannot be written, and for a run file with damaged data.
 */

import { messageOf, SheafError, systemCodeOf } from "../../base/error.ts";

/** The error for a failed system call while writing `path`. */
export function runWriteError(path: string, thrown: unknown): SheafError {
  const code = systemCodeOf(thrown);
  const data = { path, systemCode: code };
  if (code === "ENOSPC" || code === "EDQUOT") {
    const reason =
      code === "ENOSPC" ? "no space is left on the device" : "the disk quota is exceeded";
    return new SheafError(
      "NO_SPACE",
      `Cannot write ${path}: ${reason}. Free some space, or choose a folder on a larger disk with --work-dir.`,
      { data, cause: thrown },
    );
  }
  const advice =
    code === "EMFILE"
      ? "Raise the limit of open files with `ulimit -n`, or give the run more --memory."
      : "Check the folder and its permissions.";
  return new SheafError("OUTPUT_FAILED", `Cannot write ${path}: ${messageOf(thrown)}. ${advice}`, {
    data,
    cause: thrown,
  });
}

/** The error for damaged data of a region, found at `offset` of `path`. */
export function regionCorrupt(
  path: string,
  region: { readonly offset: number; readonly lengthBytes: number },
  offset: number,
  reason: string,
  cause?: unknown,
): SheafError {
  const end = region.offset + region.lengthBytes;
  return new SheafError(
    "REGION_CORRUPT",
    `Cannot read bytes ${region.offset} to ${end} of ${path}: ${reason} at byte ${offset}. ` +
      "Its task must run again; if this happens twice, check the disk.",
    {
      data: { path, regionOffset: region.offset, lengthBytes: region.lengthBytes, offset },
      cause,
    },
  );
}

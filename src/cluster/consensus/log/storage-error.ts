/**
 * The errors of the storage. After any of them the storage cannot be used any more, because it is
 * unknown what is durable. A full disk has its own code.
 */

import { messageOf, SheafError, systemCodeOf } from "../../../base/error.ts";

/** Whether a call failed because the disk has no space left. */
export function isNoSpace(thrown: unknown): boolean {
  const code = thrown instanceof SheafError ? thrown.code : systemCodeOf(thrown);
  return code === "ENOSPC" || code === "EDQUOT" || code === "NO_SPACE";
}

/**
 * The error for a failed call of the operating system. `action` follows "Cannot" in the message.
 */
export function diskError(folder: string, action: string, thrown: unknown): SheafError {
  const systemCode = systemCodeOf(thrown);
  const options = { data: { path: folder, systemCode }, cause: thrown };
  if (isNoSpace(thrown)) {
    const why = systemCode === "EDQUOT" ? "your disk quota is exceeded" : "its disk is full";
    return new SheafError(
      "NO_SPACE",
      `Cannot ${action} in ${folder}: ${why}. Nothing that was acknowledged is lost. ` +
        "Free some space, and start this process again.",
      options,
    );
  }
  return new SheafError(
    "DATA_FAILED",
    `Cannot ${action} in ${folder}: ${messageOf(thrown)}. The state of the files is no longer ` +
      "known, so this process must stop. Check the disk, and start it again.",
    options,
  );
}

/** The error for a call after `close()`. */
export function closedError(folder: string): SheafError {
  return new SheafError(
    "DATA_FAILED",
    `Cannot use the data in ${folder}: it is closed. Open the folder again.`,
    { data: { path: folder } },
  );
}

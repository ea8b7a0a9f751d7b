/**
 * Turns the system errors of failed writes into messages with advice for the user. A full disk, an
 * exceeded quota and missing permissions each have their own advice.
 */

import { statSync } from "node:fs";
import { dirname } from "node:path";
import { messageOf, SheafError, systemCodeOf } from "../../base/error.ts";

/** The error for a failed write below the output folder. A `SheafError` is returned as it is. */
export function outputError(action: string, path: string, thrown: unknown): SheafError {
  if (thrown instanceof SheafError) return thrown;
  const options = { data: { path, system: systemCodeOf(thrown) }, cause: thrown };
  // The name of `streamFileName`.
  if (path.includes(".sheaf-output-") && /^E(ACCES|NOENT|ROFS)$/.test(systemCodeOf(thrown) ?? "")) {
    return new SheafError(
      "OUTPUT_FAILED",
      `Cannot ${action} ${path}: ${messageOf(thrown)}. A cluster writes the result for standard ` +
        "output to the current folder first. Run the command in one to which all its machines " +
        "can write, or name an output with -o.",
      options,
    );
  }
  switch (systemCodeOf(thrown)) {
    case "ENOSPC":
      return new SheafError(
        "NO_SPACE",
        `Cannot ${action} ${path}: no space is left on its disk. ` +
          "Free some, or choose an output folder on another disk, and run the job again.",
        options,
      );
    case "EDQUOT":
      return new SheafError(
        "NO_SPACE",
        `Cannot ${action} ${path}: your disk quota is exceeded. ` +
          "Free some space, or choose an output folder elsewhere, and run the job again.",
        options,
      );
    case "EACCES": {
      const { path: from = path, dest: refused = from } = thrown as {
        path?: string;
        dest?: string;
      };
      return new SheafError(
        "OUTPUT_FAILED",
        `Cannot ${action} ${path}: ${messageOf(thrown)}.${rightsInWords(refused)} ` +
          "Give this user write permission, or choose another output folder.",
        options,
      );
    }
    default:
      return new SheafError(
        "OUTPUT_FAILED",
        `Cannot ${action} ${path}: ${messageOf(thrown)}. ` +
          "Check the folder and its permissions, or choose another output folder.",
        options,
      );
  }
}

/**
 * Names the owner of the folder and the user of this process. A wrong owner is the most frequent
 * cause of a denied write, for example with a volume that belongs to root. The answer is a sentence
 * that begins with a space, or "" on a system without users and groups.
 */
function rightsInWords(path: string): string {
  const { geteuid, getegid, getgroups } = process;
  if (geteuid === undefined || getegid === undefined || getgroups === undefined) return "";
  const folder = nearestFolder(path);
  if (folder === undefined) return "";
  const { uid, gid, mode } = statSync(folder);
  const groups = [...new Set([getegid(), ...getgroups()])];
  return (
    ` ${folder} belongs to user ${uid} and group ${gid}, with mode ` +
    `${(mode & 0o7777).toString(8).padStart(3, "0")}, and Sheaf runs as user ${geteuid()} and ` +
    `${groups.length === 1 ? "group" : "groups"} ${groups.join(", ")}.`
  );
}

/** The path itself, or the nearest folder above it that exists and is visible to this process. */
function nearestFolder(path: string): string | undefined {
  for (let folder = path; ; folder = dirname(folder)) {
    try {
      if (statSync(folder).isDirectory()) return folder;
    } catch {
      // It does not exist, or a folder above it is not readable.
    }
    if (dirname(folder) === folder) return undefined;
  }
}

/** The error for an output folder that was empty or missing when the job began. */
export function outputAppeared(output: string): SheafError {
  return new SheafError(
    "OUTPUT_EXISTS",
    `Cannot commit the output: something else wrote to ${output} while the job ran. ` +
      "Run the job again with another output folder.",
    { data: { path: output } },
  );
}

export function outputExists(message: string, path: string): SheafError {
  return new SheafError("OUTPUT_EXISTS", message, { data: { path } });
}

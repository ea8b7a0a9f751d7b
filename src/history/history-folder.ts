/**
 * The folder in which this machine keeps the records of its runs, and whether they contain the
 * user's data.
 */

import { isAbsolute } from "node:path";
import { stateFolder } from "../base/paths/user-folders.ts";

/**
 * - `off`: nothing is kept
 * - `records`: excerpts of records, keys and console output are kept, too
 * - an absolute path: the history is kept there, and not in the user's state folder
 *
 * Any other value counts as `off`, so that a misspelt value never keeps more than the user wants.
 */
export const HISTORY_VARIABLE = "SHEAF_HISTORY";

export interface HistoryPlace {
  /** The folder may not exist yet. */
  readonly folder: string;
  readonly keepsRecords: boolean;
}

/** Returns undefined if the history is turned off. */
export function historyPlace(
  env: Readonly<Record<string, string | undefined>>,
): HistoryPlace | undefined {
  const value = env[HISTORY_VARIABLE] ?? "";
  if (isAbsolute(value)) return { folder: value, keepsRecords: false };
  if (value !== "" && value !== "records") return undefined;
  return { folder: stateFolder(env), keepsRecords: value === "records" };
}

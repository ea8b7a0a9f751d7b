/**
 * The error for a command that needs this machine's history when the user has switched it off.
 */

import type { SheafError } from "../../base/error.ts";
import { usage } from "../../base/error.ts";
import { HISTORY_VARIABLE } from "../../history/history-folder.ts";

export function noHistory(what: string): SheafError {
  return usage(
    `${what} shows the history of this machine, which ${HISTORY_VARIABLE} switches off. Unset it.`,
  );
}

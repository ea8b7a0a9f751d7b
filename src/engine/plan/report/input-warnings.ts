/**
 * Bounds the warnings of map tasks about their input, such as the files in archives that are not
 * read. Each task may have others, and a job may have a million tasks.
 */

import { INPUT_WARNINGS_MAX } from "../../../base/limits.ts";

const MORE = "More map tasks have similar warnings about their input.";

/**
 * The warnings of a task that the run reports. `shown` has the earlier ones. The caller reports
 * equal warnings only once.
 */
export function shownWarnings(warnings: readonly string[] = [], shown: Set<string>): string[] {
  return warnings.map((warning) => {
    if (shown.size < INPUT_WARNINGS_MAX) shown.add(warning);
    return shown.has(warning) ? warning : MORE;
  });
}

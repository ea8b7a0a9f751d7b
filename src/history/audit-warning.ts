/**
 * The warning about a task that gave another result in an audit. It is stored as text, so the code
 * that writes it and the code that reads it are together here.
 */

const WARNING =
  /^(The .+? gave another result when it ran again): .*(\. (The job calls|Look for) .*)$/s;

/**
 * `calls` names the calls of the job that may be the cause; it is empty if none is known.
 * `hasBranches` is set if several calls of a dataset get the same record in this task.
 */
export function auditWarning(
  task: string,
  difference: string,
  calls: string,
  hasBranches = false,
): string {
  const changed = hasBranches
    ? "a function that changes a record which another branch uses too (return a new record " +
      "instead), and for "
    : "";
  const cause =
    calls === ""
      ? `Look for ${changed}what may differ between two runs: the order of a Set or of answers, or a ` +
        "variable that keeps something between calls."
      : `The job calls ${calls}.`;
  return `The ${task} gave another result when it ran again: ${difference}. ${cause}`;
}

export function isAuditWarning(warning: string): boolean {
  return WARNING.test(warning);
}

/** Leaves out the difference, which shows keys and values. Other warnings stay as they are. */
export function withoutDifference(warning: string): string {
  return warning.replace(WARNING, "$1$2");
}

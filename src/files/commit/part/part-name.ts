/** The file names of parts and runs. */

import type { StepLabel } from "../../../api/results/report.ts";

/** The beginning of a part's name: `part-00003`. */
export function partStem(partition: number): string {
  return `part-${String(partition).padStart(5, "0")}`;
}

/** The name of a partition's part in an output folder. `ending` is that of its format, if any. */
export function partName(partition: number, compression: "none" | "gzip", ending?: string): string {
  return partStem(partition) + partEnding(compression, ending);
}

/** What follows the number of a part: `.csv.gz`. */
export function partEnding(compression: "none" | "gzip", ending: string | undefined): string {
  return (ending === undefined ? "" : `.${ending}`) + (compression === "gzip" ? ".gz" : "");
}

/** The name of an attempt's part until it is committed. */
export function attemptPartName(partition: number, attempt: number): string {
  return `${partStem(partition)}.attempt-${attempt}`;
}

/** The name of a run that the next step of a pipeline reads, in the folder of its step. */
export function stepRunName(task: number, attempt: number): string {
  return `run-${task}-${attempt}`;
}

/** The name of the folder or prefix for the runs of one iteration. */
export function stepRunsName({ step, iteration }: StepLabel): string {
  return `runs-${step}-${iteration}`;
}

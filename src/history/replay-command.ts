/**
 * The command that runs a failed attempt again on this machine, for error messages and web pages.
 * The user copies it into a shell. Its arguments need no quotes.
 */

import type { Failure } from "../api/results/failure.ts";
import type { StepLabel } from "../api/results/report.ts";
import { type FailedAttempt, type RunRecord, ranHere } from "./run-record.ts";
import type { DescribedStep } from "./step-graph.ts";

/**
 * `sheaf replay r-0123456789abcdef map/1204`. `step` is needed only if tasks of several steps have
 * failed. For a job of a cluster, the command reads the masters' addresses from `SHEAF_MASTERS`.
 */
export function replayCommandLine(
  { id }: Pick<RunRecord, "id">,
  { phase, task }: Pick<FailedAttempt, "phase" | "task">,
  step?: StepLabel,
): string {
  const label = step === undefined ? "" : ` --step ${step.step}.${step.iteration}`;
  return `sheaf replay ${id} ${phase}/${task}${label}`;
}

/** Matches the `file` of a record if it is an input file: a path, or a URL. */
const INPUT_FILE = /^(?:[/\\]|[a-z][a-z0-9]*:)/i;

/**
 * Whether `sheaf replay` may run the failure again. For a job on a cluster or on Spark, only
 * records from input files can be replayed: the cluster removes the input of reduce tasks and of
 * later steps when the job ends, and it does not keep the plan of a dataset's step.
 */
export function canReplay(
  run: Pick<RunRecord, "isLocal" | "on" | "inputs"> & {
    readonly steps?: readonly DescribedStep[];
    readonly command?: readonly string[];
  },
  { phase }: Pick<FailedAttempt, "phase">,
  { kind, record }: Failure,
): boolean {
  // The data from standard input is removed after the run.
  if (kind !== "failed" || run.inputs.includes("-")) return false;
  if (run.command?.[1] === "stream") return false;
  if (ranHere(run)) return true;
  return (
    run.steps?.[0]?.description === undefined &&
    phase === "map" &&
    INPUT_FILE.test(record?.file ?? "")
  );
}

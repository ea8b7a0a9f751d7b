/**
 * A loaded job, ready to be planned. A pipeline of jobs and a dataset are two fronts of one plan:
 * each says what it reads and writes, and hands its steps to the same `StepRunner`.
 */

import type { JoinParts } from "../../files/commit/one-file/output-file.ts";
import type { TableLayout } from "../../files/commit/output-committer.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import type { ProgramInput } from "./input/given-inputs.ts";
import type { Steps } from "./run-steps.ts";

/** The output as the run names it. */
export interface NamedOutput {
  readonly output: string;
  /** False for a folder, whatever its name. A driver gets it as the client has decided it. */
  readonly oneFile?: boolean | undefined;
  readonly partEndings?: boolean | undefined;
  /** Whether a program reads the records, and no format is used. */
  readonly asRecords?: boolean | undefined;
}

/** What writes to sinks: the last step of a pipeline, or these outputs of a dataset. */
export type SinkSteps = { readonly step: number } | { readonly outputs: readonly string[] };

/** A program whose output is decided. */
export interface BoundProgram extends Steps {
  readonly sinks?: SinkSteps | undefined;
  /** Whether all results go to sinks, so that the output has only a manifest and logs. */
  readonly hasOnlySinks?: boolean;
  /** Set if the output is one file. */
  readonly join: JoinParts | undefined;
  readonly compression: "none" | "gzip";
  /** The ending of all parts, if the committer names them. */
  readonly ending?: string | undefined;
  /** For each folder of a dataset's output, a path that one of its parts may have. */
  readonly partPaths?: readonly string[];
  /** Set if the run replaces only the partitions that it writes. */
  readonly table?: TableLayout | undefined;
}

export interface Program {
  readonly bundle: JobBundle;
  readonly inputs: readonly ProgramInput[];
  /** @throws SheafError `USAGE` if the output does not fit the program. */
  writingTo(output: NamedOutput): Promise<BoundProgram>;
}

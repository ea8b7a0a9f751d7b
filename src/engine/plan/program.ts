/**
 * A loaded job, ready to be planned. A pipeline of jobs and a dataset are two fronts of one plan:
 * each says what it reads and writes, and hands its steps to the same `StepRunner`.
 */

import type { InputFormat } from "../../api/input.ts";
import type { RawParams } from "../../api/params.ts";
import type { JoinParts } from "../../files/commit/one-file/output-file.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import type { LoadedJob } from "../bundle/load-bundle.ts";
import { pipelineProgram } from "./pipeline-program.ts";
import type { ReadyRun, StepRunner } from "./run-steps.ts";

/** An input that a program reads. A pipeline has one, without a name. */
export interface ProgramInput {
  readonly format: InputFormat<unknown, unknown>;
  readonly name: string | undefined;
  /** What is read if the run names nothing. */
  readonly paths: readonly string[];
}

/** The output as the run names it. */
export interface NamedOutput {
  readonly output: string;
  /** False for a folder, whatever its name. A driver gets it as the client has decided it. */
  readonly oneFile?: boolean | undefined;
  readonly partEndings?: boolean | undefined;
  /** Whether a program reads the records, and no format is used. */
  readonly asRecords?: boolean | undefined;
}

/** A program whose output is decided. */
export interface BoundProgram {
  /** Set if the output is one file. */
  readonly join: JoinParts | undefined;
  readonly compression: "none" | "gzip";
  /** The ending of all parts, if the committer names them. */
  readonly ending?: string | undefined;
  /** Runs all steps. Afterwards the committer has the parts. */
  run(run: ReadyRun, runner: StepRunner): Promise<void>;
}

export interface Program {
  readonly bundle: JobBundle;
  readonly inputs: readonly ProgramInput[];
  /** @throws SheafError `USAGE` if the output does not fit the program. */
  writingTo(output: NamedOutput): Promise<BoundProgram>;
}

/** Checks the params, and calls what depends on them. Throws `USAGE`, `JOB_INVALID` and `USER_CODE`. */
export async function programOf(loaded: LoadedJob, params: RawParams): Promise<Program> {
  if (loaded.steps.length > 0) return await pipelineProgram(loaded, params);
  const { datasetProgram } = await import("./dataset/dataset-program.ts");
  return await datasetProgram(loaded, params);
}

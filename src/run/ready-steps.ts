/**
 * Prepares the steps of a loaded job for planning. It checks the params, calls the functions that
 * depend on them, and connects the input of each step to the output of the step before. Errors in
 * these are found here, before anything runs.
 */

import { SheafError } from "../base/error.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import type { LoadedJob } from "../bundle/load-bundle.ts";
import type { InputFormat } from "../job/input/input.ts";
import type { ErasedDefinition } from "../job/job.ts";
import type { OutputFormat } from "../job/output/output.ts";
import { type RawParams, validateParams } from "../job/params.ts";
import type { PipelineStep } from "../job/pipeline.ts";
import { callInterruptibly } from "./job-function.ts";

export interface ReadyStep {
  readonly step: PipelineStep;
  readonly params: unknown;
  readonly format: InputFormat<unknown, unknown>;
  /** How many times the step runs at most. */
  readonly times: number;
}

/** Throws `USAGE` for wrong params, `JOB_INVALID` and `USER_CODE`. */
export async function readySteps(loaded: LoadedJob, raw: RawParams): Promise<ReadyStep[]> {
  const { bundle, steps } = loaded;
  if (steps.every(({ job }) => job.definition.params === undefined)) {
    await validateParams(undefined, raw);
  }
  const ready: ReadyStep[] = [];
  for (const [index, step] of steps.entries()) {
    const { definition } = step.job;
    // A step of a pipeline gets only the params that its schema names. Without a schema, it gets
    // none.
    const params = await validateParams(
      definition.params,
      definition.params === undefined ? {} : raw,
    );
    const [format] = definition.computed.input
      ? await callInterruptibly(bundle, "input", () => definition.input(params))
      : [definition.input(params)];
    if (typeof format?.open !== "function") {
      throw invalid('The function "input" must return an input format such as text().');
    }
    const times = await timesOf(bundle, step, params, index);
    checkSource(index, format, ready.at(-1)?.step.job.definition);
    if (times > 1) checkSource(index, format, definition);
    ready.push({ step, params, format, times });
  }
  return ready;
}

/** The format of the job's output. */
export async function outputFormatOf(
  bundle: JobBundle,
  last: ReadyStep,
): Promise<OutputFormat<unknown, unknown>> {
  const { output, computed } = last.step.job.definition;
  const [format] = computed.output
    ? await callInterruptibly(bundle, "output", () => output(last.params))
    : [output(last.params)];
  if (typeof format?.formatter === "function") return format;
  throw invalid('The function "output" must return an output format such as textOutput().');
}

async function timesOf(
  bundle: JobBundle,
  step: PipelineStep,
  params: unknown,
  index: number,
): Promise<number> {
  const { times } = step;
  const [count] =
    typeof times === "function"
      ? await callInterruptibly(bundle, "times", () => times(params))
      : [times];
  if (Number.isSafeInteger(count) && count >= 1) return count;
  throw invalid(
    `Step ${index + 1} of the pipeline is to run ${String(count)} times; it must be a whole ` +
      "number, 1 or more.",
  );
}

/**
 * Checks that a step's input matches the output of the previous step. The types ensure this too,
 * but not every job is type-checked.
 */
function checkSource(
  index: number,
  { name, step: source }: InputFormat<unknown, unknown>,
  before: ErasedDefinition | undefined,
): void {
  if (before === undefined) {
    if (source === undefined) return;
    throw invalid(
      "This job reads the output of another one. Export pipeline(theOther).step(thisOne) instead.",
    );
  }
  const step = `Step ${index + 1} of the pipeline`;
  if (source === undefined) {
    throw invalid(`${step} reads ${name}; its input must be outputOf(...) of the step before it.`);
  }
  const read = `${source.key.name} and ${source.value.name}`;
  const written = `${before.key.name} and ${before.result.name}`;
  if (read === written) return;
  throw invalid(
    `${step} reads records of ${read}, but the step before it writes records of ${written}. ` +
      "Its input must be outputOf(...) of that step.",
  );
}

function invalid(message: string): SheafError {
  return new SheafError("JOB_INVALID", message);
}

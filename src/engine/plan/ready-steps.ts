/**
 * Prepares the steps of a loaded job for planning. It checks the params, calls the functions that
 * depend on them, and connects the input of each step to the output of the step before. Errors in
 * these are found here, before anything runs.
 */

import type { InputFormat } from "../../api/input.ts";
import type { OutputFormat } from "../../api/output.ts";
import { type RawParams, validateParams } from "../../api/params.ts";
import type { PipelineStep } from "../../api/pipeline.ts";
import { checkCodecs, checkSource } from "../../api/step-source.ts";
import { jobInvalid } from "../../base/error.ts";
import { textOutput } from "../../formats/text/text-output.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import type { LoadedJob } from "../bundle/load-bundle.ts";
import { callInterruptibly } from "./job-function.ts";

export interface ReadyStep {
  readonly step: PipelineStep;
  readonly params: unknown;
  readonly format: InputFormat<unknown, unknown>;
  /** How many times the step runs at most. */
  readonly times: number;
  /** Set if the step reads another job than the one it names. */
  readonly warning?: string;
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
      throw jobInvalid('The function "input" must return an input format such as text().');
    }
    const times = await timesOf(bundle, step, params, index);
    const warning = checkSource(steps, index, format);
    if (times > 1) checkCodecs(index, format.step!, step.job);
    ready.push({ step, params, format, times, ...(warning !== undefined && { warning }) });
  }
  return ready;
}

/** The format of the job's output. */
export async function outputFormatOf(
  bundle: JobBundle,
  last: ReadyStep,
): Promise<OutputFormat<unknown, unknown>> {
  const { output = () => textOutput(), computed } = last.step.job.definition;
  const [format] = computed.output
    ? await callInterruptibly(bundle, "output", () => output(last.params))
    : [output(last.params)];
  if (typeof format?.formatter === "function") return format;
  throw jobInvalid('The function "output" must return an output format such as textOutput().');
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
  throw jobInvalid(
    `Step ${index + 1} of the pipeline is to run ${String(count)} times; it must be an ` +
      "integer, 1 or more.",
  );
}

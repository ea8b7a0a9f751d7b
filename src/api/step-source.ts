/**
 * Checks what each step of a pipeline reads. A pipeline is a line: a step gets the output of the
 * step before it. So a step that names another job in `outputOf()` is refused, unless it can only
 * mean the step before it.
 */

import { jobInvalid } from "../base/error.ts";
import { stackOf } from "./defined-in.ts";
import type { InputFormat, StepSource } from "./input.ts";
import type { AnyJob } from "./job.ts";
import type { PipelineStep } from "./pipeline.ts";

/**
 * Checks the input of the step at `index`. Returns a warning if the step reads another job than
 * the one it names.
 *
 * @throws SheafError `JOB_INVALID` if the step cannot read the one before it, or names an earlier
 *   one.
 */
export function checkSource(
  steps: readonly PipelineStep[],
  index: number,
  { name, step: source }: InputFormat<unknown, unknown>,
): string | undefined {
  const before = steps[index - 1];
  if (before === undefined) {
    if (source === undefined) return undefined;
    throw jobInvalid(
      "This job reads the output of another one. Export pipeline(theOther).step(thisOne) instead.",
    );
  }
  const step = `Step ${index + 1} of the pipeline`;
  if (source === undefined) {
    throw jobInvalid(
      `${step} reads ${name}; its input must be outputOf(...) of the step before it.`,
    );
  }
  checkCodecs(index, source, before.job);
  const { job } = steps[index]!;
  const earlier = steps.slice(0, index);
  // A job that comes again is a round of a repetition, and reads what the round before has made.
  const isAgain = source.job === job || earlier.some((each) => each.job === job);
  if (source.job === before.job || isAgain) return undefined;
  const named = steps.findIndex((each) => each.job === source.job);
  const warning = (what: string): string =>
    `${step} names outputOf(${what}), and reads the output of step ${index}, which precedes ` +
    "it. If you mean that, name the job of that step.";
  if (named === -1) return warning("a job that is not in the pipeline");
  const last = earlier.findLastIndex((each) => each.job === source.job);
  const what = `the job of step ${(last === -1 ? named : last) + 1}`;
  const between = earlier.slice(last + 1);
  if (last !== -1 && between.every((each) => isRound(each, job))) return warning(what);
  throw jobInvalid(
    `${step} names outputOf(${what}), but a step can only read the step before it, which is ` +
      `step ${index}. If you mean step ${index}, name its job in outputOf(). If two steps are to ` +
      "read the same output, make a pipeline for each of them.",
  );
}

/** Checks that the step can decode what `before` writes. Not every job is type-checked. */
export function checkCodecs(index: number, source: StepSource, before: AnyJob): void {
  const read = `${source.key.name} and ${source.value.name}`;
  const written = `${before.definition.key.name} and ${before.definition.result.name}`;
  if (read === written) return;
  throw jobInvalid(
    `Step ${index + 1} of the pipeline reads records of ${read}, but the step before it writes ` +
      `records of ${written}. Its input must be outputOf(...) of that step.`,
  );
}

/**
 * Whether a step only improves the records that it reads, so that a later job means its result:
 * it is a `repeat`, or the same loop has defined both jobs.
 */
function isRound(step: PipelineStep, later: AnyJob): boolean {
  return step.isRepeated === true || stackOf(step.job) === stackOf(later);
}

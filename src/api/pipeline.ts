/**
 * Pipelines: jobs that run one after another, each on the output of the one before. The records
 * keep their types; they are not written as text in between. A single job runs as a pipeline with
 * one step.
 */

import { jobInvalid } from "../base/error.ts";
import { show } from "../base/wording/show.ts";
import { checkArity } from "./arity.ts";
import { rememberDefinition } from "./defined-in.ts";
import { checkNames } from "./format-options.ts";
import type { InputFormat } from "./input.ts";
import type { AnyJob, Job } from "./job.ts";

/** A job of a pipeline, and how many times it runs. */
export interface PipelineStep {
  readonly job: AnyJob;
  /** The maximum number of runs, or a function of the params that returns it. */
  readonly times: number | ((params: unknown) => number);
  /** Called after each run; true ends the repetition. */
  readonly until: ((progress: StepProgress<unknown>) => boolean) | undefined;
  /** Whether `repeat` has added it. */
  readonly isRepeated?: boolean;
}

/** The argument of `until`, after each run of the step; P is the type of the step's params. */
export interface StepProgress<P> {
  /** How many times the step has run, from 1. */
  readonly iteration: number;
  /** The params, as the schema of the step's job returned them. */
  readonly params: P;
  /** The user counters of the run that has just ended. */
  readonly counters: Readonly<Record<string, number>>;
}

/** How many times `repeat` runs a step; P is the type of the step's params. */
export interface RepeatOptions<P> {
  /**
   * The maximum number of runs: a positive integer, or a function of the params that returns one.
   */
  readonly times: number | ((params: P) => number);
  /** Called after each run. True ends the repetition. If it is never true, the run warns. */
  readonly until?: (progress: StepProgress<P>) => boolean;
}

/**
 * A pipeline: jobs that run one after another. K1 and V1 are the types of the first job's input
 * records, K and V those of the last job's output records, and P is the type of the params of all
 * jobs. Each job that has a schema gets all params of the run.
 */
export interface Pipeline<K1, V1, K, V, P> {
  readonly kind: "pipeline";
  /** For the engine. @internal */
  readonly steps: readonly PipelineStep[];
  /** Adds a job that reads the output of the last one. Its input must be `outputOf(lastJob)`. */
  step<K2, V3, P2>(job: Job<K, V, K2, V3, P2>): Pipeline<K1, V1, K2, V3, P & P2>;
  /** Adds a job that runs several times. From its second run on, it reads its own output. */
  repeat<P2>(
    job: Job<K, V, K, V, P2>,
    options: RepeatOptions<NoInfer<P2>>,
  ): Pipeline<K1, V1, K, V, P & P2>;
  /** Never set; only for type inference. @internal */
  readonly types?: { readonly input: [K1, V1]; readonly output: [K, V]; readonly params: P };
}

/**
 * Starts a pipeline with its first job, which reads the input files. Each further step reads the
 * output records of the step before, with their types; they are not written as text in between. The
 * output format of the last step writes the parts.
 *
 * On one machine, if R is not given and is 1, a step before the last may be divided into ranges of
 * keys, one for each slot. To find them, `map` runs on some records one more time, unless it is
 * async. The output is the same.
 *
 * @throws SheafError `JOB_INVALID` if the argument is not a job; `.step` and `.repeat` throw it
 *   too.
 * @example
 * ```ts
 * import { defineJob, int, outputOf, pipeline, string, sum, text } from "sheaf";
 *
 * const lines = defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map: (_position, line, emit) => emit(line, 1),
 *   reduce: sum,
 * });
 *
 * // Each run of it halves the counts.
 * const halve = defineJob({
 *   input: outputOf(lines),
 *   intermediate: { key: string(), value: int() },
 *   map(line, count, emit, context) {
 *     emit(line, Math.floor(count / 2));
 *     if (count > 1) context.count("not yet zero");
 *   },
 *   reduce: sum,
 * });
 *
 * export default pipeline(lines).repeat(halve, {
 *   times: 10,
 *   until: ({ counters }) => counters["not yet zero"] === undefined,
 * });
 * ```
 */
export function pipeline<K1, V1, K, V, P>(first: Job<K1, V1, K, V, P>): Pipeline<K1, V1, K, V, P>;
export function pipeline(first: AnyJob, ...others: unknown[]): unknown {
  checkJob("pipeline()", first);
  if (others.length > 0) {
    throw jobInvalid("pipeline() takes the first job alone: pipeline(first).step(second).");
  }
  const started = extend([{ job: first, times: 1, until: undefined }]);
  rememberDefinition(started, pipeline);
  return started;
}

function extend<K1, V1, K, V, P>(steps: readonly PipelineStep[]): Pipeline<K1, V1, K, V, P> {
  function step<K2, V3, P2>(job: Job<K, V, K2, V3, P2>): Pipeline<K1, V1, K2, V3, P & P2> {
    checkArity(".step()", arguments, 1);
    checkJob(".step()", job);
    const once = { job: job as AnyJob, times: 1, until: undefined };
    const longer = extend<K1, V1, K2, V3, P & P2>([...steps, once]);
    rememberDefinition(longer, step);
    return longer;
  }
  function repeat<P2>(
    job: Job<K, V, K, V, P2>,
    options: RepeatOptions<NoInfer<P2>>,
  ): Pipeline<K1, V1, K, V, P & P2> {
    checkJob(".repeat()", job);
    if (typeof options !== "object" || options === null) {
      const example = ".repeat(job, { times: 10 })";
      throw jobInvalid(`.repeat() takes the number of iterations: ${example}.`);
    }
    checkArity(".repeat()", arguments, 2);
    checkNames(".repeat()", options, ["times", "until"]);
    const { times, until } = options as Pick<PipelineStep, "times" | "until">;
    const repeated = { job: job as AnyJob, times, until, isRepeated: true };
    const longer = extend<K1, V1, K, V, P & P2>([...steps, repeated]);
    rememberDefinition(longer, repeat);
    return longer;
  }
  return Object.freeze({ kind: "pipeline" as const, steps: Object.freeze(steps), step, repeat });
}

/**
 * The input of a step: the output records of `job`, with their types. A job with this input can run
 * only in a pipeline, as the step after `job`. If another step stands between them, the pipeline is
 * rejected, because a step always reads the step before it. A job that is repeated, with `repeat`
 * or by adding it again, names what its first run reads.
 *
 * @example
 * ```ts
 * import { defineJob, int, outputOf, pipeline, string, sum, text } from "sheaf";
 *
 * const words = defineJob({
 *   input: text(),
 *   intermediate: { key: string(), value: int() },
 *   map(_position, line, emit) {
 *     for (const word of line.split(" ")) emit(word, 1);
 *   },
 *   reduce: sum,
 * });
 *
 * // How many words occur once, twice, and so on.
 * const frequencies = defineJob({
 *   input: outputOf(words),
 *   intermediate: { key: int(), value: int() },
 *   map: (_word, count, emit) => emit(count, 1),
 *   reduce: sum,
 * });
 *
 * export default pipeline(words).step(frequencies);
 * ```
 */
export function outputOf<K, V>(job: Job<unknown, unknown, K, V, unknown>): InputFormat<K, V> {
  checkArity("outputOf()", arguments, 1);
  checkJob("outputOf()", job);
  const { key, result } = job.definition;
  return {
    name: "outputOf(...)",
    splittable: false,
    step: { job, key, value: result },
    open() {
      throw jobInvalid(
        "This job reads the output of another one. Export pipeline(theOther).step(thisOne) instead.",
      );
    },
  };
}

/** Checks at run time that a value is a job, for modules that were not type-checked. */
function checkJob(call: string, value: unknown): void {
  const { kind } = (value ?? {}) as { kind?: unknown };
  if (kind === "job") return;
  const given = kind === "pipeline" ? "a pipeline" : show(value);
  throw jobInvalid(`${call} takes a job, which is what defineJob() returns, not ${given}.`);
}

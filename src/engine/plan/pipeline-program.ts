/**
 * Plans a job of `defineJob`, or a pipeline of them: a line of steps, of which each reads the one
 * before it. The parts of the last step are the output.
 */

import { sizeOf } from "../../api/input.ts";
import type { RawParams } from "../../api/params.ts";
import { type Counters, countersOfRuns } from "../../api/results/counters.ts";
import type { StepLabel } from "../../api/results/report.ts";
import { byName } from "../../base/by-name.ts";
import { jobInvalid } from "../../base/error.ts";
import { SPLIT_BYTES_DEFAULT } from "../../base/limits.ts";
import { show } from "../../base/wording/show.ts";
import { STORED_RECORDS } from "../../files/commit/part/stored-records.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import type { LoadedJob } from "../bundle/load-bundle.ts";
import { codeOfJob } from "../task/step-code.ts";
import type { StepOutcome } from "./executor.ts";
import { NO_PLACES, placesOf } from "./input/input-places.ts";
import { type KeyRanges, keyRanges } from "./input/key-ranges.ts";
import {
  inputOfFiles,
  inputOfRuns,
  type PlannedInput,
  type PreviousStep,
} from "./input/step-input.ts";
import { callInterruptibly } from "./job-function.ts";
import { endingOf, isOneFile, joinOf } from "./output-plan.ts";
import type { Program } from "./program.ts";
import { outputFormatOf, type ReadyStep, readySteps } from "./ready-steps.ts";
import { unconverged } from "./report/unconverged.ts";
import type { ReadyRun, StepRunner } from "./run-steps.ts";

/** By default there is one part for each `SPLIT_BYTES_DEFAULT` of input, up to this many. */
const PARTITIONS_DEFAULT_MAX = 32;

export async function pipelineProgram(loaded: LoadedJob, params: RawParams): Promise<Program> {
  const { bundle } = loaded;
  const steps = await readySteps(loaded, params);
  return {
    bundle,
    inputs: [{ format: steps[0]!.format, name: undefined, paths: [] }],
    async writingTo({ output, oneFile, partEndings, asRecords = false }) {
      const format = asRecords ? STORED_RECORDS : await outputFormatOf(bundle, steps.at(-1)!);
      return {
        join: !asRecords && isOneFile(output, format, oneFile) ? joinOf(format) : undefined,
        sinks: format.sink && { step: steps.length - 1 },
        hasOnlySinks: format.sink !== undefined,
        compression: format.compression,
        ending: asRecords ? undefined : endingOf(format, partEndings),
        functions: loaded.steps.flatMap(({ job }) => {
          const { map, combine, reduce } = job.definition;
          return [map, combine, reduce];
        }),
        run: (run, runner) => new PipelineRun(steps, run, runner).runAll(),
      };
    },
  };
}

/** Depends on the input alone, so that the same input has the same parts on any machine. */
export function defaultPartitions(inputBytes: number): number {
  return Math.min(PARTITIONS_DEFAULT_MAX, Math.max(1, Math.ceil(inputBytes / SPLIT_BYTES_DEFAULT)));
}

class PipelineRun {
  readonly #steps: readonly ReadyStep[];
  readonly #run: ReadyRun;
  readonly #runner: StepRunner;
  readonly #partitions: number;
  /** The results of the previous step, which the next step reads. */
  #previousStep: (PreviousStep & { readonly location: string }) | undefined;

  constructor(steps: readonly ReadyStep[], run: ReadyRun, runner: StepRunner) {
    this.#steps = steps;
    this.#run = run;
    this.#runner = runner;
    this.#partitions = run.options.partitions ?? defaultPartitions(sizeOf(run.files[0]!));
  }

  async runAll(): Promise<void> {
    const steps = this.#steps;
    await this.#runner.start({
      inputs: [{ format: steps[0]!.format, files: this.#run.files[0]! }],
      partitions: this.#partitions,
      steps: steps.length,
      namesSteps: steps.length > 1,
      warnings: steps.flatMap(({ warning }) => warning ?? []),
    });
    for (const [index, step] of steps.entries()) await this.#runIterations(step, index);
  }

  async #runIterations(ready: ReadyStep, index: number): Promise<void> {
    const isLastStep = index === this.#steps.length - 1;
    for (let iteration = 1; iteration <= ready.times; iteration++) {
      const label = { step: index, iteration };
      const final = isLastStep && iteration === ready.times;
      const outcome = await this.#runOnce(label, ready, final, undefined);
      if (!(await this.#isEnough(ready, iteration, outcome.counters.user))) continue;
      // `until` has ended the step early. If it is the last step, its sorted runs must still be
      // written as parts.
      const next = { ...label, iteration: iteration + 1 };
      if (isLastStep && !final) await this.#runOnce(next, ready, true, outcome.runs);
      return;
    }
    if (ready.step.until === undefined) return;
    const message = unconverged(ready.times, "until", `step ${index + 1}`);
    this.#run.onEvent({ type: "warning", message });
  }

  /** Calls the step's `until` function. */
  async #isEnough(
    { step, params }: ReadyStep,
    iteration: number,
    counters: Counters["user"],
  ): Promise<boolean> {
    const { until } = step;
    if (until === undefined) return false;
    const { bundle } = this.#run;
    const [answer] = await callInterruptibly(bundle, "until", () =>
      until({ iteration, params, counters: byName(counters) }),
    );
    if (typeof answer === "boolean") return answer;
    throw jobInvalid(
      `The function "until" returned ${show(answer)}; it must return true or false, and cannot be ` +
        "async.",
    );
  }

  /** A user who asks for one partition may need all keys in one task, and gets that. */
  #rangesOf({ step, iteration }: StepLabel, input: PlannedInput): KeyRanges | undefined {
    const { executor, options } = this.#run;
    const { partitions, cache, skipBadRecords, slots } = options;
    const isUsual = partitions === undefined && cache === undefined && skipBadRecords === 0;
    if (this.#partitions > 1 || !isUsual || executor.takesKeyRanges !== true) return undefined;
    const ready = this.#steps[step]!;
    const readers = this.#steps.slice(iteration < ready.times ? step : step + 1, step + 2);
    const jobs = readers.map((each) => each.step.job.definition);
    return keyRanges(ready, jobs, input, slots);
  }

  async #runOnce(
    label: StepLabel,
    ready: ReadyStep,
    final: boolean,
    runs: readonly RunRegion[] | undefined,
  ): Promise<StepOutcome> {
    const { bundle, options, committer, stepRuns } = this.#run;
    const runner = this.#runner;
    const files = this.#run.files[0]!;
    const before = this.#previousStep;
    const { definition } = ready.step.job;
    const input =
      before === undefined ? inputOfFiles(ready, files, options) : inputOfRuns(ready, before);
    const format = before === undefined ? await runner.located(ready.format, files) : undefined;
    const ranges = final ? undefined : this.#rangesOf(label, input);
    const location = final ? "" : stepRuns.open(label);
    const [outcome] = await runner.run([
      {
        label,
        code: codeOfJob({ definition, params: ready.params }),
        // If `map` is called for several records at a time, a new task would repeat some calls.
        mayDivide: definition.calls === undefined,
        splits: runs === undefined ? input.splits : [],
        windows: runs === undefined ? (ranges ?? input).windows : [],
        partitions: ranges?.partitions ?? this.#partitions,
        runs,
        places: (splits) => (format === undefined ? NO_PLACES : placesOf(bundle, format, splits)),
        inputBytes: input.sizeBytes,
        previous: runner.ended.at(-1)?.counters.user ?? {},
        output: final
          ? { kind: "part", committer, asRecords: options.asRecords ?? false }
          : { kind: "step", location },
      },
    ]);
    // Each attempt respects the limit of user counters, but all attempts together may exceed it.
    // That error should come now, and not after the last step.
    runner.counters = countersOfRuns(runner.ended);
    // The input of this step is no longer needed. A step with many iterations must not accumulate
    // such files.
    if (before !== undefined) await stepRuns.remove(before.location);
    this.#previousStep = { label, runs: outcome!.runs, location };
    return outcome!;
  }
}

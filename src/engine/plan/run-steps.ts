/**
 * Runs the steps of a job, one after the other. The output of a step is the input of the next one.
 * The parts of the last step are committed.
 */

import { type InputFile, sizeOf } from "../../api/input.ts";
import { type Counters, countersOfRuns, userCountersOfRuns } from "../../api/results/counters.ts";
import { buildManifest } from "../../api/results/manifest.ts";
import type { JobEvent, JobResult, StepLabel } from "../../api/results/report.ts";
import { byName } from "../../base/by-name.ts";
import { jobInvalid } from "../../base/error.ts";
import { SPLIT_BYTES_DEFAULT } from "../../base/limits.ts";
import { packageFacts } from "../../base/package-facts.ts";
import { show } from "../../base/wording/show.ts";
import type { OutputCommitter, StepRuns } from "../../files/commit/output-committer.ts";
import type { RunRegion } from "../../files/commit/region.ts";
import type { LeftOutNames } from "../../files/find/left-out-names.ts";
import { locateFiles } from "../../files/stores/remote-stores.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { codeOfJob } from "../task/step-code.ts";
import { AttemptFiles } from "./attempt-files.ts";
import { throwIfCancelled, unlessCancelled } from "./cancellation.ts";
import type { Executor, StepOutcome, StepPlan } from "./executor.ts";
import { NO_PLACES, placesOf } from "./input/input-places.ts";
import { inputOfFiles, inputOfRuns, type PreviousStep } from "./input/step-input.ts";
import { inspectInput } from "./inspect-input.ts";
import { callInterruptibly } from "./job-function.ts";
import type { ResolvedOptions } from "./options.ts";
import type { ReadyStep } from "./ready-steps.ts";

/** By default there is one part for each `SPLIT_BYTES_DEFAULT` of input, up to this many. */
const PARTITIONS_DEFAULT_MAX = 32;

/** Everything that a run needs to start. */
export interface ReadyRun {
  readonly bundle: JobBundle;
  readonly steps: readonly ReadyStep[];
  /** The input of the first step, as `listInput` gives it. */
  readonly files: readonly InputFile[];
  /** The files that were left out when the inputs were listed. */
  readonly leftOut: LeftOutNames;
  readonly options: ResolvedOptions;
  readonly executor: Executor;
  readonly committer: OutputCommitter;
  /** Stores the sorted runs that each step writes for the next step. */
  readonly stepRuns: StepRuns;
  /** For files that are needed on this machine. The caller removes it. */
  readonly workDirectory: string;
  readonly signal: AbortSignal | undefined;
  readonly onEvent: (event: JobEvent) => void;
  readonly startMs: number;
  /** Identifies the run in its manifest, so that another master can recognise it. */
  readonly runId?: string;
}

/** Runs all steps and commits the output. */
export async function runSteps(run: ReadyRun): Promise<JobResult> {
  const { bundle, steps, files, leftOut, options, onEvent } = run;
  const inputBytes = sizeOf(files);
  const partitions = options.partitions ?? defaultPartitions(inputBytes);
  const inspected = inspectInput(steps[0]?.format, files, options.skipBadRecords > 0);
  const input = await unlessCancelled(inspected, run.signal);
  const { pieces, offsetUnit } = steps[0]!.format;
  const isSource = pieces !== undefined;
  onEvent({
    type: "job-started",
    job: bundle.entryName,
    files: isSource ? 0 : files.length,
    ...(isSource && { pieces: files.length }),
    inputBytes,
    partitions,
    slots: options.slots,
    steps: steps.length,
    ...(leftOut.facts !== undefined && { leftOut: leftOut.facts }),
    ...(input !== undefined && { input }),
    ...(offsetUnit !== undefined && { offsetUnit }),
  });
  const warnings = [...leftOut.warnings, ...steps.flatMap(({ warning }) => warning ?? [])];
  for (const message of warnings) onEvent({ type: "warning", message });
  const runner = new StepRunner(run, partitions);
  for (const [index, step] of steps.entries()) await runner.runAll(step, index);
  return await runner.commit();
}

class StepRunner {
  readonly #run: ReadyRun;
  readonly #partitions: number;
  readonly #files: AttemptFiles;
  readonly #endedSteps: (StepLabel & { counters: Counters })[] = [];
  #skipped = 0;
  /** The results of the previous step, which the next step reads. */
  #previousStep: (PreviousStep & { readonly location: string }) | undefined;

  constructor(run: ReadyRun, partitions: number) {
    this.#run = run;
    this.#partitions = partitions;
    this.#files = new AttemptFiles(run.committer, run.steps.length > 1);
  }

  /** Runs all iterations of a step. */
  async runAll(ready: ReadyStep, index: number): Promise<void> {
    const isLastStep = index === this.#run.steps.length - 1;
    for (let iteration = 1; iteration <= ready.times; iteration++) {
      const label = { step: index, iteration };
      const final = isLastStep && iteration === ready.times;
      const outcome = await this.#runOnce(label, ready, final, undefined);
      if (final || !(await this.#isEnough(ready, iteration, outcome.counters.user))) continue;
      // `until` has ended the step early. If it is the last step, its sorted runs must still be
      // written as parts.
      const next = { ...label, iteration: iteration + 1 };
      if (isLastStep) await this.#runOnce(next, ready, true, outcome.runs);
      return;
    }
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

  /** Adds the locations of the files to the format, unless the job has its own `located()`. */
  async #located(format: ReadyStep["format"]): Promise<ReadyStep["format"]> {
    const { executor, files, signal } = this.#run;
    if (executor.isLocal === true || format.locate !== undefined) return format;
    const locate = await unlessCancelled(locateFiles(files, signal), signal);
    return locate === undefined ? format : { ...format, locate };
  }

  async #runOnce(
    label: StepLabel,
    ready: ReadyStep,
    final: boolean,
    runs: readonly RunRegion[] | undefined,
  ): Promise<StepOutcome> {
    const { bundle, files, options, committer, stepRuns, workDirectory } = this.#run;
    const before = this.#previousStep;
    const input =
      before === undefined ? inputOfFiles(ready, files, options) : inputOfRuns(ready, before);
    const format = before === undefined ? await this.#located(ready.format) : undefined;
    const { definition } = ready.step.job;
    const location = final ? "" : stepRuns.open(label);
    const outcome = await this.#execute({
      label,
      code: codeOfJob({ definition, params: ready.params }),
      mayDivide: definition.calls === undefined,
      splits: runs === undefined ? input.splits : [],
      windows: runs === undefined ? input.windows : [],
      partitions: this.#partitions,
      runs,
      places: () => (format === undefined ? NO_PLACES : placesOf(bundle, format, input.splits)),
      inputBytes: input.sizeBytes,
      previous: this.#endedSteps.at(-1)?.counters.user ?? {},
      skippedMax: options.skipBadRecords,
      skipped: this.#skipped,
      files: this.#files,
      workDirectory,
      output: final
        ? { kind: "part", committer, asRecords: options.asRecords ?? false }
        : { kind: "step", location },
    });
    this.#skipped = outcome.skipped;
    // If runs are only written as parts, their records were counted when the runs were made.
    if (runs === undefined) this.#endedSteps.push({ ...label, counters: outcome.counters });
    // Each attempt respects the limit of user counters, but all attempts together may exceed it.
    // That error should come now, and not after the last step.
    userCountersOfRuns(this.#endedSteps);
    // The input of this step is no longer needed. A step with many iterations must not accumulate
    // such files.
    if (before !== undefined) await stepRuns.remove(before.location);
    this.#previousStep = { label, runs: outcome.runs, location };
    return outcome;
  }

  async #execute(plan: StepPlan): Promise<StepOutcome> {
    const { executor, onEvent, signal } = this.#run;
    throwIfCancelled(signal);
    const startMs = performance.now();
    const { label, splits, partitions, inputBytes } = plan;
    onEvent({
      type: "step-started",
      ...label,
      mapTasks: splits.length,
      reduceTasks: partitions,
      inputBytes,
    });
    const outcome = await executor.runStep(plan);
    const elapsedMs = Math.round(performance.now() - startMs);
    onEvent({ type: "step-ended", ...label, counters: outcome.counters, elapsedMs });
    return outcome;
  }

  /** Publishes the parts. The run can be cancelled until this begins. */
  async commit(): Promise<JobResult> {
    const { bundle, committer, options, signal, startMs, runId } = this.#run;
    throwIfCancelled(signal);
    const counters = countersOfRuns(this.#endedSteps);
    const parts = committer.parts;
    const facts = {
      sheaf: packageFacts().version,
      job: bundle.entryName,
      ...(runId !== undefined && { run: runId }),
      finishedMs: Date.now(),
      parts,
      counters,
      steps: this.#endedSteps,
      skippedRecords: this.#skipped,
      params: options.params,
    };
    await committer.commitJob(buildManifest(facts));
    const { folderBeside: folder } = committer;
    return {
      output: committer.output,
      ...(folder !== undefined && { folder }),
      parts,
      counters,
      steps: this.#endedSteps,
      skippedRecords: this.#skipped,
      elapsedMs: Math.round(performance.now() - startMs),
    };
  }
}

/** Depends on the input alone, so that the same input has the same parts on any machine. */
export function defaultPartitions(inputBytes: number): number {
  return Math.min(PARTITIONS_DEFAULT_MAX, Math.max(1, Math.ceil(inputBytes / SPLIT_BYTES_DEFAULT)));
}

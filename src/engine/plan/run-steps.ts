/**
 * Runs the steps of a program on an executor, reports them, and commits the output. Which steps
 * there are is the program's business (`program.ts`).
 */

import { type InputFile, type InputFormat, sizeOf } from "../../api/input.ts";
import { type Counters, sumCounters } from "../../api/results/counters.ts";
import { buildManifest } from "../../api/results/manifest.ts";
import type { JobEvent, JobResult, StepLabel } from "../../api/results/report.ts";
import { SheafError } from "../../base/error.ts";
import { packageFacts } from "../../base/package-facts.ts";
import { withCommas } from "../../base/wording/numbers.ts";
import type { OutputCommitter, StepRuns } from "../../files/commit/output-committer.ts";
import type { LeftOutNames } from "../../files/find/left-out-names.ts";
import { locateFiles } from "../../files/stores/remote-stores.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import type { KeyedStep, RunCache } from "../cache/plan/run-cache.ts";
import { AttemptFiles } from "./attempt-files.ts";
import { throwIfCancelled, unlessCancelled } from "./cancellation.ts";
import type { Executor, StepOutcome, StepPlan } from "./executor.ts";
import { inspectInput } from "./inspect-input.ts";
import type { ResolvedOptions } from "./options.ts";
import { stateWarnings } from "./report/state-warnings.ts";

/** The steps of a program. */
export interface Steps {
  /** The functions of the user that its tasks call for records. The list may have other values. */
  readonly functions?: readonly unknown[];
  /** Hands all steps to the runner. Afterwards the committer has the parts. */
  run(run: ReadyRun, runner: StepRunner): Promise<void>;
}

/** Everything that a run needs to start. */
export interface ReadyRun {
  readonly bundle: JobBundle;
  readonly program: Steps;
  /** The files of each of the program's inputs, as `listInputs` gives them. */
  readonly files: readonly (readonly InputFile[])[];
  /** What named those files, relative to `options.cwd`. */
  readonly patterns: readonly (readonly string[])[];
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
  /** The environment variables that the run has set for the job. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** Called before the output is published. */
  readonly beforeCommit?: (() => Promise<void>) | undefined;
  /** Set if the tasks run in the planner's thread. */
  readonly isInThisThread?: boolean;
  /** Set if another process may take over the run, and must then plan the same tasks. */
  readonly mayMove?: boolean;
  /** Set if the run is only explained, so that it writes nothing into its cache. */
  readonly isReadOnly?: boolean;
}

/** What a run tells before its first step. */
export interface RunStart {
  /** The inputs that are read. */
  readonly inputs: readonly {
    readonly format: InputFormat<unknown, unknown>;
    readonly files: readonly InputFile[];
  }[];
  readonly partitions: number;
  readonly steps: number;
  /** Whether the names of side files say their step. */
  readonly namesSteps: boolean;
  readonly warnings: readonly string[];
}

/** A step as a program plans it. */
export type PlannedStep = Omit<StepPlan, "skippedMax" | "skipped" | "files" | "workDirectory">;

/** Runs all steps and commits the output. */
export async function runSteps(run: ReadyRun): Promise<JobResult> {
  const runner = new StepRunner(run);
  try {
    await run.program.run(run, runner);
    run.executor.afterSteps?.();
  } finally {
    await runner.cache?.close();
  }
  return await runner.commit();
}

export class StepRunner {
  /** In the order in which they were planned. */
  readonly ended: (StepLabel & { counters: Counters })[] = [];
  /** The counters of the run, as the program adds them up. */
  counters: Counters = sumCounters([]);
  /** Opened by `start`, if the run has one. */
  cache: RunCache | undefined;
  readonly #run: ReadyRun;
  #files: AttemptFiles | undefined;
  #skipped = 0;

  constructor(run: ReadyRun) {
    this.#run = run;
  }

  /** Lets the formats look at their inputs, and reports the start. */
  async start({ inputs, partitions, steps, namesSteps, warnings }: RunStart): Promise<void> {
    const { bundle, committer, leftOut, options, signal, onEvent } = this.#run;
    this.#files = new AttemptFiles(committer, namesSteps);
    const lines: string[] = [];
    for (const { format, files } of inputs) {
      const inspected = inspectInput(format, files, options.skipBadRecords > 0);
      lines.push((await unlessCancelled(inspected, signal)) ?? "");
    }
    const input = [...new Set(lines)].filter((line) => line !== "").join("; ");
    const count = (isSource: boolean): number =>
      inputs.flatMap(({ format, files }) =>
        isSource === (format.pieces !== undefined) ? files : [],
      ).length;
    const offsetUnit = inputs.length === 1 ? inputs[0]!.format.offsetUnit : undefined;
    onEvent({
      type: "job-started",
      job: bundle.entryName,
      files: count(false),
      ...(inputs.some(({ format }) => format.pieces !== undefined) && { pieces: count(true) }),
      inputBytes: sizeOf(inputs.flatMap(({ files }) => files)),
      partitions,
      slots: options.slots,
      steps,
      ...(leftOut.facts !== undefined && { leftOut: leftOut.facts }),
      ...(input !== "" && { input }),
      ...(offsetUnit !== undefined && { offsetUnit }),
    });
    for (const message of [...leftOut.warnings, ...warnings]) onEvent({ type: "warning", message });
    for (const message of await stateWarnings(bundle, this.#run.program.functions))
      onEvent({ type: "warning", message });
    if (options.cache === undefined) return;
    const { RunCache } = await import("../cache/plan/run-cache.ts");
    const opening = RunCache.open(this.#run, (message) => onEvent({ type: "warning", message }));
    this.cache = await unlessCancelled(opening, signal);
  }

  /** Adds the locations of the files to a format, unless the job has its own `located()`. */
  async located(
    format: InputFormat<unknown, unknown>,
    files: readonly InputFile[],
  ): Promise<InputFormat<unknown, unknown>> {
    const { executor, signal } = this.#run;
    if (executor.isLocal === true || format.locate !== undefined) return format;
    const locate = await unlessCancelled(locateFiles(files, signal), signal);
    return locate === undefined ? format : { ...format, locate };
  }

  /** Runs steps at the same time. If one fails, it throws that error when all have stopped. */
  async run(steps: readonly PlannedStep[]): Promise<StepOutcome[]> {
    const { options, signal, workDirectory } = this.#run;
    throwIfCancelled(signal);
    const skipped = this.#skipped;
    const shared = {
      skippedMax: options.skipBadRecords,
      skipped,
      files: this.#files!,
      workDirectory,
    };
    const keyed: KeyedStep[] = [];
    if (this.cache !== undefined)
      for (const step of steps) keyed.push(await unlessCancelled(this.cache.keyed(step), signal));
    const running = steps.map((step, index) => this.#execute({ ...step, ...shared }, keyed[index]));
    const results = await Promise.allSettled(running);
    const errors = results.flatMap((result) =>
      result.status === "rejected" ? [result.reason] : [],
    );
    const isCause = (error: unknown) =>
      !(error instanceof SheafError && error.code === "CANCELLED");
    if (errors.length > 0) throw errors.find(isCause) ?? errors[0];
    const outcomes = await Promise.all(running);
    for (const [index, { label, runs }] of steps.entries()) {
      const { counters, skipped: after } = outcomes[index]!;
      this.#skipped += after - skipped;
      // If runs are only written as parts, their records were counted when the runs were made.
      if (runs === undefined) this.ended.push({ ...label, counters });
    }
    if (this.#skipped <= options.skipBadRecords) return outcomes;
    throw new SheafError(
      "TOO_MANY_BAD_RECORDS",
      `Too many bad records: the steps have found ${withCommas(this.#skipped)} together, and ` +
        `${withCommas(options.skipBadRecords)} may be skipped. Raise --skip-bad-records if you expect that many.`,
    );
  }

  async #execute(usual: StepPlan, keyed: KeyedStep | undefined): Promise<StepOutcome> {
    const { executor, onEvent } = this.#run;
    const files = keyed?.bad === undefined ? usual.files : usual.files.holding(keyed.bad.hold);
    const plan = { ...usual, ...keyed?.plan, files };
    const startMs = performance.now();
    const { label, splits, partitions, inputBytes, description } = plan;
    onEvent({
      type: "step-started",
      ...label,
      mapTasks: splits.length,
      reduceTasks: partitions,
      inputBytes,
      ...(description && { description }),
      ...(keyed && { cacheReason: keyed.reason }),
    });
    const outcome = await executor.runStep(plan);
    for (const [task, bad] of keyed?.bad?.byTask() ?? [])
      usual.files.keep(label, { phase: "map", task, attempt: 0 }, { bad, log: "" });
    await keyed?.ended(outcome, outcome.skipped > plan.skipped);
    const elapsedMs = Math.round(performance.now() - startMs);
    onEvent({ type: "step-ended", ...label, counters: outcome.counters, elapsedMs });
    return outcome;
  }

  /** Publishes the parts. The run can be cancelled until this begins. */
  async commit(): Promise<JobResult> {
    const { bundle, committer, options, signal, startMs, runId } = this.#run;
    await this.#run.beforeCommit?.();
    throwIfCancelled(signal);
    const { counters } = this;
    const parts = committer.parts;
    const facts = {
      sheaf: packageFacts().version,
      job: bundle.entryName,
      ...(runId !== undefined && { run: runId }),
      finishedMs: Date.now(),
      parts,
      counters,
      steps: this.ended,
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
      steps: this.ended,
      skippedRecords: this.#skipped,
      elapsedMs: Math.round(performance.now() - startMs),
    };
  }
}

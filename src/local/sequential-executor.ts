/**
 * Runs a step in this thread, for `--inline`. Breakpoints in the job's .ts files work, and the
 * debugger shows the output of `console.log`.
 */

import type { AttemptLabel } from "../api/context.ts";
import type { RecordReader, Split } from "../api/input.ts";
import { sumCounters } from "../api/results/counters.ts";
import { SheafError } from "../base/error.ts";
import { type Settings, settingsIn } from "../base/settings.ts";
import { show } from "../base/wording/show.ts";
import type { JobBundle } from "../engine/bundle/job-bundle.ts";
import { describeUserError, formatUserError } from "../engine/bundle/user-error.ts";
import { cancelled } from "../engine/plan/cancellation.ts";
import type { Executor, StepOutcome, StepPlan } from "../engine/plan/executor.ts";
import { interruptible, signalsDelivered } from "../engine/plan/interruptible.ts";
import { describeFailure, describeRecord } from "../engine/plan/report/failure-message.ts";
import { shownWarnings } from "../engine/plan/report/input-warnings.ts";
import { RunReader } from "../engine/shuffle/run-file/run-reader.ts";
import type { Sampler } from "../engine/slot/sampler.ts";
import { isPromise } from "../engine/task/is-promise.ts";
import type { OpenResources } from "../engine/task/open-resources.ts";
import { ProgressCells } from "../engine/task/progress.ts";
import { openReader } from "../engine/task/read/open-reader.ts";
import { isCausedByRecord, originOf, SharedFailure } from "../engine/task/record-failure.ts";
import { openSink, type ReduceSink } from "../engine/task/reduce/reduce-sink.ts";
import { taskSpec } from "../engine/task/task-spec.ts";
import type { RunRegion } from "../files/commit/region.ts";
import { uploadPart } from "../files/commit/run-transfer.ts";
import { stepRunPath } from "../files/commit/step-runs.ts";
import type { AttemptRecorder, EndedAttempt } from "../history/attempt-recorder.ts";
import { runInline } from "./inline-step.ts";
import { runSequentially, type SequentialPlace, type Turn } from "./sequential.ts";

/** The job's code blocks the event loop for at most this long, unless one call takes longer. */
const TURN_MS = 50;

/** The options of the executor. */
export interface SequentialExecutorOptions {
  readonly bundle: JobBundle;
  readonly signal: AbortSignal | undefined;
  /** Identifies the run. */
  readonly run: string;
  readonly options: Settings;
  readonly warn: (message: string) => void;
  readonly resources: OpenResources;
  readonly sampler: Sampler;
  /** Gets each task as an attempt, for the history. */
  readonly recorder?: AttemptRecorder | undefined;
}

export class SequentialExecutor implements Executor {
  readonly isLocal = true;
  readonly #options: SequentialExecutorOptions;
  /** The end of the latest step of a dataset. Those that are given at once take turns. */
  #turn: Promise<unknown> = Promise.resolve();

  constructor(options: SequentialExecutorOptions) {
    this.#options = options;
  }

  runStep(plan: StepPlan): Promise<StepOutcome> {
    if (plan.code.job !== undefined) return this.#runJob(plan);
    const outcome = this.#turn.then(() => this.#runTasks(plan));
    this.#turn = outcome;
    return outcome;
  }

  async #runTasks(plan: StepPlan): Promise<StepOutcome> {
    const { recorder, options } = this.#options;
    const tasks = new RecordedTasks(recorder, plan.label);
    const onTask = (phase: "map" | "reduce", task: number) => tasks.begin(phase, task);
    try {
      const outcome = await runInline(plan, {
        ...this.#options,
        settings: settingsIn(options),
        onTask,
      });
      tasks.end("succeeded");
      return outcome;
    } finally {
      tasks.end("failed");
    }
  }

  async #runJob(plan: StepPlan): Promise<StepOutcome> {
    const { definition: job, params } = plan.code.job!;
    const sinks = await this.#openSinks(plan);
    let split: Split | undefined;
    let place: SequentialPlace | undefined;
    const tasks = new RecordedTasks(this.#options.recorder, plan.label);
    const { warn } = this.#options;
    const warnings = new Set<string>();
    const readers = function* (): Generator<RecordReader<unknown, unknown>> {
      for (const [task, next] of plan.splits.entries()) {
        split = next;
        tasks.begin("map", task);
        const reader = openReader(job.input(params), split);
        yield reader;
        for (const warning of shownWarnings(reader.warnings, warnings)) warn(warning);
      }
    };
    try {
      if (plan.runs !== undefined) return await this.#writeRuns(plan, sinks, plan.runs);
      const counters = await runSequentially({
        job,
        params,
        previous: plan.previous,
        partitions: plan.partitions,
        boundaries: await this.#sample(plan),
        readers: readers(),
        onPartition: (partition) => tasks.begin("reduce", partition),
        turn: turnTaker(),
        at: (now) => {
          place = now;
          this.#options.signal?.throwIfAborted();
        },
        put: (partition, key, value) => {
          sinks[partition]!.write(key, 0, key.length, value, 0, value.length);
        },
      });
      place = undefined;
      tasks.end("succeeded");
      return { runs: await finishAll(plan, sinks), counters, skipped: plan.skipped };
    } catch (error) {
      for (const sink of sinks) sink.discard();
      tasks.end(this.#options.signal?.aborted === true ? "killed" : "failed");
      if (this.#options.signal?.aborted === true) {
        throw cancelled();
      }
      throw this.#describe(error, split, place);
    }
  }

  async #writeRuns(
    plan: StepPlan,
    sinks: readonly ReduceSink[],
    runs: readonly RunRegion[],
  ): Promise<StepOutcome> {
    for (const [index, region] of runs.entries()) {
      if (region.lengthBytes === 0) continue;
      const run = new RunReader(region.path, region);
      const sink = sinks[index]!;
      while (run.next()) {
        sink.write(
          run.keyBytes,
          run.keyStart,
          run.keyEnd,
          run.valueBytes,
          run.valueStart,
          run.valueEnd,
        );
      }
      run.close();
    }
    const written = await finishAll(plan, sinks);
    return { runs: written, counters: sumCounters([]), skipped: plan.skipped };
  }

  async #openSinks(plan: StepPlan): Promise<ReduceSink[]> {
    const { output, workDirectory: directory } = plan;
    const { definition, params } = plan.code.job!;
    const { run } = this.#options;
    const opening = Array.from({ length: plan.partitions }, async (_, task) => {
      const outputPath = pathOf(plan, task);
      const asRecords = output.kind === "part" && output.asRecords;
      const place = { outputPath, asRecords, directory, fileName: `reduce-${task}` };
      const spec = { output: output.kind, run, task, attempt: 0, ...place };
      return await openSink(spec, definition, params, () => undefined);
    });
    return await Promise.all(opening);
  }

  async #sample(plan: StepPlan): Promise<Uint8Array[] | undefined> {
    const { windows, partitions, previous } = plan;
    if (windows.length === 0 || partitions === 1) return undefined;
    const { sampler, run, options } = this.#options;
    const spec = taskSpec(
      {
        step: plan.label.step,
        previous,
        partitions,
        boundaries: undefined,
        run,
        settings: settingsIn(options),
      },
      {
        task: 0,
        attempt: 0,
        directory: plan.workDirectory,
        fileName: "sample",
        skip: [],
        skipsLeft: 0,
      },
      { kind: "sample", windows },
    );
    return await sampler.boundaries(plan.code, spec, { progress: new ProgressCells() });
  }

  #describe(
    thrown: unknown,
    split: Split | undefined,
    place: SequentialPlace | undefined,
  ): unknown {
    if (thrown instanceof SharedFailure) return this.#describeShared(thrown);
    if (!isCausedByRecord(thrown) || place === undefined) return thrown;
    const { message, stack, codeFrame } = describeUserError(thrown, this.#options.bundle);
    const failure = {
      kind: "failed",
      code: "USER_CODE",
      message,
      stack,
      codeFrame,
      record: undefined,
      logTail: "",
    } as const;
    const record =
      place.phase === "map"
        ? originOf(place.reader, split!, 0)
        : { ordinal: 0, file: "", offset: 0, excerpt: `key ${show(place.key)}` };
    const where = describeRecord(record, place.phase === "map" ? split : undefined);
    const code = thrown instanceof SheafError ? thrown.code : "USER_CODE";
    return new SheafError(
      code,
      `The job's ${place.phase} failed:\n\n${describeFailure(failure)}\n\n${where}`,
      { cause: thrown },
    );
  }

  /** Describes an error of the job's own sink. */
  #describeShared({ cause }: SharedFailure): unknown {
    if (cause instanceof SheafError) return cause;
    const text = formatUserError(describeUserError(cause, this.#options.bundle));
    return new SheafError("USER_CODE", `The job's output failed:\n\n${text}`, { cause });
  }
}

/** Reports the tasks to the recorder, as attempts that run one after the other in slot 0. */
class RecordedTasks {
  readonly #recorder: AttemptRecorder | undefined;
  readonly #step: StepPlan["label"];
  #current: AttemptLabel | undefined;

  constructor(recorder: AttemptRecorder | undefined, step: StepPlan["label"]) {
    this.#recorder = recorder;
    this.#step = step;
  }

  /** Starts a task, and records the previous task as succeeded. */
  begin(phase: "map" | "reduce", task: number): void {
    this.end("succeeded");
    this.#current = { phase, task, attempt: 0 };
    this.#recorder?.attemptStarted(this.#step, { slot: 0, ...this.#current });
  }

  end(outcome: EndedAttempt["outcome"]): void {
    if (this.#current !== undefined)
      this.#recorder?.attemptEnded(this.#step, { ...this.#current, outcome });
    this.#current = undefined;
  }
}

function pathOf({ output }: StepPlan, task: number): string {
  if (output.kind === "part") return output.committer.partPath(task, 0);
  return output.kind === "step" ? stepRunPath(output.location, task, 0) : "";
}

async function finishAll(plan: StepPlan, sinks: readonly ReduceSink[]): Promise<RunRegion[]> {
  const { output } = plan;
  const runs: RunRegion[] = [];
  for (const [index, sink] of sinks.entries()) {
    const written = await sink.finish();
    if (written.kind === "step") runs.push(written.run);
    if (output.kind !== "part" || written.kind === "step") continue;
    const { committer } = output;
    const place = { outputPath: pathOf(plan, index), upload: committer.uploadTarget(index, 0) };
    committer.commitTask(index, 0, await uploadPart(written.part, place, () => undefined));
  }
  return runs;
}

/**
 * Runs the job's code in short time slices (turns), so that the event loop runs between them.
 * Ctrl-C can interrupt a turn.
 */
function turnTaker(): Turn {
  let endMs = 0;
  let isAsync = false;
  const isOver = (): boolean => performance.now() >= endMs;
  return async (calls) => {
    if (isOver()) {
      await signalsDelivered();
      endMs = performance.now() + TURN_MS;
    }
    // Each call of an async function is a turn of its own, and making it interruptible would take
    // longer than most such calls.
    const outcome = isAsync ? calls(isOver) : interruptible(() => calls(isOver));
    isAsync ||= isPromise(outcome);
    return outcome;
  };
}

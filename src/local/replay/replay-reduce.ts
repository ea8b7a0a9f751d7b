/**
 * Reduces one group of a partition again, or all of them, in this thread. The results are encoded
 * and formatted as in the run, and written to a temporary folder. The job's own sink gets nothing.
 */

import { join } from "node:path";
import type { ReduceFunction } from "../../api/functions.ts";
import type { ErasedDefinition } from "../../api/job.ts";
import type { AttemptEnvironment } from "../../engine/task/map/map-attempt.ts";
import { runReduceAttempt } from "../../engine/task/reduce/reduce-attempt.ts";
import type { ReduceTaskSpec } from "../../engine/task/task-spec.ts";
import type { ReplayWatcher } from "./replay-watcher.ts";

type AnyReduce = ReduceFunction<unknown, unknown, unknown, unknown>;

export async function replayReduceTask(
  spec: ReduceTaskSpec,
  environment: AttemptEnvironment,
  watcher: ReplayWatcher,
): Promise<void> {
  const { job, params, progress } = environment;
  const isSink = spec.output === "part" && job.output?.(params).sink !== undefined;
  progress.reset();
  await runReduceAttempt(
    {
      ...spec,
      output: isSink ? "step" : spec.output,
      outputPath: join(spec.directory, "results"),
      upload: undefined,
    },
    { ...environment, job: watchedJob(job, watcher) },
  );
}

/** Built-in functions such as `sum` stay as they are, because nobody debugs them. */
function watchedJob(job: ErasedDefinition, watcher: ReplayWatcher): ErasedDefinition {
  const { reduce } = job;
  if (typeof reduce !== "function" || "builtin" in reduce) return job;
  const watched: AnyReduce = (key, values, emit, context) => {
    const watchedEmit = (value: unknown): void => {
      watcher.emits(value);
      emit(value);
    };
    watcher.next({ key });
    // A debugger stops here. "Step into" then leads to the job's function.
    // biome-ignore lint/suspicious/noDebugger: it does nothing without a debugger.
    if (watcher.isAlone) debugger;
    return reduce(key, values, watchedEmit, context);
  };
  return { ...job, reduce: watched };
}

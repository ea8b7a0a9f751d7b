/** The beginning of a local run, up to the point where its job and its input files are known. */

import { statSync } from "node:fs";
import { resolve } from "node:path";
import type { DatasetNode, OutputNode } from "../api/dataset/nodes.ts";
import { type InputFile, sizeOf } from "../api/input.ts";
import type { JobEvent } from "../api/results/report.ts";
import { usage } from "../base/error.ts";
import { ALL_SLOTS_BYTES, DATASET_ALL_SLOTS_BYTES } from "../base/limits.ts";
import { noteUsedPaths } from "../base/used-paths.ts";
import type { JobBundle } from "../engine/bundle/job-bundle.ts";
import type { LoadedJob } from "../engine/bundle/load-bundle.ts";
import type { ModuleText } from "../engine/bundle/module-text.ts";
import { beginNoting } from "../engine/bundle/observe/load-reads.ts";
import { isJobValue, liveJob } from "../engine/live/live-job.ts";
import { unlessCancelled } from "../engine/plan/cancellation.ts";
import { bindInputs, unnamedOf } from "../engine/plan/input/given-inputs.ts";
import { planInput, planInputs } from "../engine/plan/input/plan-input.ts";
import type { JobFiles } from "../engine/plan/job-files.ts";
import type { ResolvedOptions, RunOptions } from "../engine/plan/options.ts";
import type { Program } from "../engine/plan/program.ts";
import { programOf } from "../engine/plan/program-of.ts";
import { type AroundLoad, type JobSource, resolveJob } from "../engine/plan/resolve-job.ts";
import type { UncaughtErrors } from "../engine/plan/uncaught-errors.ts";
import { nodesUnder } from "../engine/query/logical/plan.ts";
import { LeftOutNames } from "../files/find/left-out-names.ts";
import type { RunRecorder } from "../history/run-recorder.ts";
import type { AuditResult } from "./audit/audit-step.ts";
import { LiveRun } from "./live/live-run.ts";
import type { RemoteEngine } from "./remote-engine.ts";
import type { FailedTasksOptions } from "./replay/failed-tasks.ts";
import type { SlotPool } from "./slot-pool.ts";

/** Additional options of `run()` that only Sheaf itself sets. */
export interface RunHooks {
  readonly aroundLoad?: AroundLoad;
  /** Set by `toArray()`: a small input means little work. */
  readonly expectsQuick?: boolean;
  /** Set if nobody has named the output. It is thrown unless all results go to sinks. */
  readonly noOutput?: Error | undefined;
  /** Called before the output is written to standard output. */
  readonly beforeOutput?: () => void;
  /** Called before the output is published. If it throws, the run fails and publishes nothing. */
  readonly beforeCommit?: () => Promise<void>;
  /** Gets all events and attempts, for the history. */
  readonly recorder?: RunRecorder | undefined;
  /** Where failed tasks are kept for `sheaf replay`; undefined if they are not. */
  readonly failedTasks?: FailedTasksOptions | undefined;
  /** Called after each step of a run with `audit`. */
  readonly onAudit?: (result: AuditResult) => void;
  /** The variables of `--env`, for the keys of the cache. */
  readonly environment?: Readonly<Record<string, string>> | undefined;
  /** Runs the tasks instead of the slots of this machine. */
  readonly remote?: RemoteEngine | undefined;
}

/** The arguments of `run()`, and the slots for the job. */
export interface RunRequest extends RunHooks {
  readonly source: JobSource | ModuleText;
  readonly options: RunOptions;
  /** The same options, checked and with defaults. */
  readonly resolved: ResolvedOptions;
  /** `runJob` closes the pool, and so does its caller. */
  readonly pool: SlotPool;
  readonly onEvent: (event: JobEvent) => void;
  readonly startMs: number;
}

export interface PlannedJob {
  readonly loaded: LoadedJob;
  readonly stated: Program;
  /** The paths and patterns of all inputs, and those and the files of each input. */
  readonly inputs: string[];
  readonly bound: readonly (readonly string[])[];
  readonly found: readonly (readonly InputFile[])[];
  readonly leftOut: LeftOutNames;
  /** An input of this size is worth all slots. */
  readonly muchBytes: number;
  readonly liveRun: LiveRun | undefined;
}

/** Loads the job, and finds its inputs. For a live job, their size decides where it runs. */
export async function planJob(
  request: RunRequest,
  run: {
    uncaught: UncaughtErrors;
    signal: AbortSignal;
    jobFiles: JobFiles;
    warn: (message: string) => void;
  },
): Promise<PlannedJob> {
  const {
    source,
    options,
    resolved,
    pool,
    onEvent,
    remote,
    aroundLoad = (load) => load(),
  } = request;
  const { uncaught, signal, jobFiles, warn } = run;
  const [{ slots, cwd }, { inline = false }] = [resolved, options];
  const liveRun =
    isJobValue(source) && remote === undefined
      ? new LiveRun(liveJob(source, cwd, resolved.params), options, {
          files: jobFiles,
          warn,
          hasParts: !resolved.asRecords || !/dataset|output/.test(source.kind),
        })
      : undefined;
  const leftOut = new LeftOutNames();
  let muchBytes = ALL_SLOTS_BYTES;
  const prepareSlots = (files: readonly Pick<InputFile, "sizeBytes">[]): void => {
    // With a cache, the size of the input does not tell how much there is to do.
    if (inline || liveRun || remote !== undefined || resolved.cache !== undefined) return;
    if (sizeOf(files) >= muchBytes) pool.prepare(slots);
  };
  // The inputs without a name are listed while the job is loaded.
  const patterns = unnamedOf(options.inputs);
  const begun = { patterns, files: planInput(patterns, cwd, leftOut) };
  const bundling = {
    leavesMachine: remote !== undefined,
    bundle: remote?.bundle,
    params: resolved.params,
    files: jobFiles,
  };
  const beforeLoad = (bundle: JobBundle): void => {
    uncaught.watch(bundle);
    if (resolved.cache === undefined) pool.expect(bundle);
    if (resolved.cache !== undefined) beginNoting(bundle);
  };
  const planning = Promise.all([
    liveRun
      ? aroundLoad(async () => liveRun.live)
      : resolveJob(source, cwd, beforeLoad, aroundLoad, bundling),
    begun.files.then(prepareSlots),
  ]);
  if (resolved.cache !== undefined) setImmediate(loadCacheAhead);
  const [loaded] = await unlessCancelled(planning, signal);
  const { bundle } = loaded;
  if (loaded.steps.length === 0) muchBytes = DATASET_ALL_SLOTS_BYTES;
  prepareSlots(namedFiles(loaded.exported, cwd));
  for (const message of bundle.warnings) onEvent({ type: "warning", message });
  const stated = await unlessCancelled(programOf(loaded, resolved.params), signal);
  if (resolved.cache !== undefined && loaded.exported.kind === "stream")
    throw usage("Sheaf cannot see what a script depends on, so it cannot use a cache.");
  const bound = bindInputs(stated.inputs, options.inputs);
  const inputs = bound.flat();
  noteUsedPaths("input", () => inputs);
  const found = await unlessCancelled(planInputs(bound, cwd, leftOut, begun), signal);
  prepareSlots(found.flat());
  const plan = { loaded, stated, inputs, bound, found, leftOut, muchBytes, liveRun };
  if (liveRun === undefined) return plan;
  const bytes = sizeOf(found.flat());
  const startThreads = () => pool.prepare(inline ? 0 : bytes >= muchBytes ? slots : 1);
  const copy = await unlessCancelled(
    liveRun.copyForThreads(bytes, request.expectsQuick === true, startThreads),
    signal,
  );
  if (copy === undefined) return plan;
  if (resolved.cache !== undefined) beginNoting(copy.bundle);
  return { ...plan, loaded: copy, stated: await programOf(copy, resolved.params) };
}

/**
 * The local files that a dataset names without a pattern. They are known before the planner is
 * loaded, which takes half as long as the start of a thread.
 */
function namedFiles(
  { node }: LoadedJob["exported"] & { node?: DatasetNode | OutputNode },
  cwd: string,
) {
  const root = node?.kind === "write" ? node.of : node;
  if (root === undefined || root.kind === "outputs") return [];
  const paths = nodesUnder(root).flatMap((it) => (it.kind === "files" ? it.paths : []));
  try {
    return paths.map((path) => ({ sizeBytes: statSync(resolve(cwd, path)).size }));
  } catch {
    return [];
  }
}

/** After an edit, this thread has time while esbuild starts. The first use reports an error. */
function loadCacheAhead(): void {
  import("../engine/cache/plan/run-cache.ts").catch(() => undefined);
  import("./cached-step.ts").catch(() => undefined);
}

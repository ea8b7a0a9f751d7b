/**
 * The thread of a slot. It loads the job once, then runs one attempt after the other, and answers
 * each with a result or a failure.
 */

import { createRequire } from "node:module";
import { setTimeout } from "node:timers/promises";
import { parentPort, workerData } from "node:worker_threads";
import type { RawParams } from "../../api/params.ts";
import { type Counters, zeroTaskCounters } from "../../api/results/counters.ts";
import { type Failure, failureInWords } from "../../api/results/failure.ts";
import { assert } from "../../base/assert.ts";
import { attemptUse, whileFetching } from "../../base/attempt-use.ts";
import { SheafError } from "../../base/error.ts";
import { monotonicMs } from "../../base/monotonic-ms.ts";
import { onUsedPaths } from "../../base/used-paths.ts";
import { fetchRun } from "../../files/commit/run-transfer.ts";
import type { JobBundle } from "../bundle/job-bundle.ts";
import { type LoadedJob, loadBundle, loadRuntimeAhead } from "../bundle/load-bundle.ts";
import { isSheafFile } from "../bundle/source-map.ts";
import type { TaskReads } from "../cache/attempt/task-reads.ts";
import { useQuickHash, useQuickMethods } from "../query/expressions/quick/quick-methods.ts";
import { AttemptLog, tailOf } from "../task/attempt-log.ts";
import { LateEmit } from "../task/emit/emit-gate.ts";
import { OpenResources } from "../task/open-resources.ts";
import { ProgressCells } from "../task/progress.ts";
import { isFatal, rootCauseOf } from "../task/record-failure.ts";
import type { AttemptHost, StepCode } from "../task/step-code.ts";
import type {
  AnyTaskResult,
  AnyTaskSpec,
  MapResult,
  MapTaskSpec,
  ReduceResult,
  ReduceTaskSpec,
} from "../task/task-spec.ts";
import { exitFailure, failureOf } from "./failure-of.ts";
import { GarbageMeter } from "./garbage-meter.ts";
import { HeapLimit, outOfMemoryWords } from "./heap-limit.ts";
import { LeftRunning } from "./left-running.ts";
import {
  loadAhead,
  loadedStep,
  loadOperators,
  prepareAhead,
  saveCodeAfter,
} from "./loaded-step.ts";
import type { NondeterminismWatch } from "./nondeterminism-watch.ts";
import { Sampler } from "./sampler.ts";
import { Sharing } from "./share-once.ts";
import type {
  MeasuredInThread,
  SlotData,
  SlotReport,
  SlotRequest,
  ThreadReport,
} from "./slot-message.ts";

/** How long a running attempt may take to stop, before the resources that it uses are closed. */
const STOP_MS_MAX = 1000;
const AWAIT_ADVICE =
  "Await everything that the job's functions start. Promise.all() awaits several promises at once.";

assert(parentPort !== null, "slot-thread.ts runs as a worker thread");
const port = parentPort;
const endThread = process.exit.bind(process);
const { progress: cells, heapMiB } = workerData as SlotData;
const heapLimit = new HeapLimit(heapMiB);
const progress = new ProgressCells(cells, checkHeap);
const log = new AttemptLog();
const garbage = new GarbageMeter();
let bundle: JobBundle | undefined;
let loading: Promise<LoadedJob> | undefined;
let params: RawParams = {};
/**
 * Holds the answer of a failed attempt while the thread waits for Node's garbage collection times.
 */
let unsent: SlotReport | undefined;
let running: Promise<void> | undefined;
const sharing = new Sharing(send, progress);
const resources = new OpenResources();
/** Set in a run with a cache. */
let reads: TaskReads | undefined;
let sampler: Sampler | undefined;
const globalCount = Object.keys(globalThis).length;

loadRuntimeAhead();
// Node loads this global at its first use, which would be in the first task.
monotonicMs();
// The job of this command is a dataset.
if (process.argv[2] === "eval") loadOperators().catch(() => undefined);
if (process.argv.some((word) => /^--cache(=|$)/.test(word)))
  import("../cache/attempt/cached-attempt.ts").catch(() => undefined);
log.capture();
useQuickMethods();
// The default of 10 frames may not reach the user's own code behind a deep dependency.
Error.stackTraceLimit = 30;
process.exit = exit;
process.on("uncaughtException", (thrown, origin) => {
  // A rejected promise may belong to an earlier record, so the current record is not blamed.
  const isRejection = origin === "unhandledRejection";
  const isLateEmit = thrown instanceof LateEmit;
  const failure = uncaught(thrown, isRejection && !isLateEmit);
  die(failure, { fatal: isLateEmit, blamesRecord: !isRejection && !isLateEmit });
});
port.on("message", (request: SlotRequest) => {
  switch (request.type) {
    case "expect":
      return void loadAhead(request.bundle).catch(() => undefined);
    case "load":
      if (request.environment !== undefined) setEnvironment(request.environment);
      params = request.params;
      bundle = request.bundle;
      // A key of the cache must not depend on the thread that has computed it.
      if (request.hasCache !== true) useQuickHash(bundle.code);
      loading = loadWithoutWarning(request);
      sampler = new Sampler(() => loadBundle(request.bundle, { isForSamples: true }), params);
      return;
    case "run":
      sharing.isOn = request.sharesValues === true;
      running = runTask(request.spec).then(send);
      return;
    case "shared":
      return sharing.answer(request);
    case "close-resources":
      void close().then((error) => send({ type: "resources-closed", error }));
      return;
  }
});
send({ type: "started" });

function send(report: SlotReport | ThreadReport): void {
  port.postMessage(report);
}

function onResource(closeAll: () => Promise<void>): void {
  if (resources.isEmpty) send({ type: "resource-opened" });
  resources.add(closeAll);
}

/** Closes the job's resources. Returns the error, if there is one. */
async function close(): Promise<string | undefined> {
  await Promise.race([running, setTimeout(STOP_MS_MAX)]);
  try {
    await resources.close();
    return undefined;
  } catch (thrown) {
    const { message, stack } = failureOf(thrown, bundle);
    return `${message} ${stack.trim().split("\n", 1)[0]}`.trim();
  }
}

/**
 * Replaces the environment variables of this thread. The process and other threads have their own
 * copies.
 */
function setEnvironment(variables: Readonly<Record<string, string>>): void {
  for (const name of Object.keys(process.env)) delete process.env[name];
  Object.assign(process.env, variables);
}

/**
 * Reports the failure, and ends the thread. The main thread knows which record was being processed.
 */
function die(failure: Failure, how = { fatal: false, blamesRecord: true }): never {
  if (unsent !== undefined) send(unsent);
  const text = log.take();
  const measured = measuredSoFar();
  send({
    type: "died",
    failure: { ...failure, logTail: tailOf(text) },
    ...how,
    log: text,
    measured,
  });
  return endThread(1);
}

/**
 * Called between records and values. Ends the thread if its heap is full. The module's own
 * variables may fill the heap, so a new thread must load the module again.
 */
function checkHeap(): void {
  garbage.tick(monotonicMs());
  if (!heapLimit.isPassed()) return;
  die(failureInWords("failed", "THREAD_DIED", outOfMemoryWords(heapMiB)));
}

/** Replaces `process.exit`, so that the failure names the line that called it. */
function exit(code?: number | string | null): never {
  return die(exitFailure(code, bundle));
}

/**
 * The failure for an error that nothing caught, from a callback or from a promise that was not
 * awaited.
 */
function uncaught(thrown: unknown, isRejection: boolean): Failure {
  const failure = failureOf(thrown, bundle);
  const { message } = failure;
  if (!isRejection) return { ...failure, message: `Uncaught error: ${message}` };
  const words = `Uncaught error in a promise that was not awaited: ${message}`;
  return { ...failure, message: `${words}\n${AWAIT_ADVICE}` };
}

/**
 * Loads the job. A failure is reported by the next `run`, so until then it must not count as an
 * unhandled rejection.
 */
function loadWithoutWarning(request: SlotRequest & { type: "load" }): Promise<LoadedJob> {
  const { bundle, definitionIndex, hasCache } = request;
  const load = () => loadBundle(bundle, { definitionIndex });
  const promise = hasCache === true ? observeReads(bundle).then(load) : load();
  promise.then((loaded) => prepareAhead(loaded, request)).catch(() => undefined);
  return promise;
}

async function observeReads(observed: JobBundle): Promise<void> {
  const { TaskReads } = await import("../cache/attempt/task-reads.ts");
  reads = new TaskReads(observed);
  onUsedPaths((use, paths) => send({ type: "uses", use, paths }));
}

/** Those of the current attempt, once it has succeeded. */
let operators: MeasuredInThread["operators"];

async function runTask(spec: AnyTaskSpec): Promise<SlotReport> {
  progress.reset();
  attemptUse.reset();
  operators = undefined;
  garbage.begin(monotonicMs());
  let counters: Counters["task"] | undefined;
  let watch: NondeterminismWatch | undefined;
  try {
    assert(loading !== undefined, "a job is loaded before its tasks run");
    const loaded = await loading;
    if (spec.reportsNondeterminism === true) watch = await watchNondeterminism(loaded.bundle);
    const leftRunning = new LeftRunning();
    const code = await loadedStep(loaded, params, spec);
    const result = await attempt(loaded, code, spec, (counted) => {
      counters = counted.task;
    });
    garbage.end();
    saveCodeAfter(spec, code);
    const kinds = await leftRunning.settle(!resources.isEmpty);
    const measured = measuredSoFar();
    const succeeded = { type: "succeeded", result, leftRunning: kinds, measured } as const;
    return watch === undefined ? succeeded : { ...succeeded, nondeterministicCalls: watch.stop() };
  } catch (thrown) {
    const text = log.take();
    const answer = {
      type: "failed",
      failure: failureOf(thrown, bundle, text),
      fatal: isFatal(thrown),
      counters: counters ?? zeroTaskCounters(),
      path: pathOf(thrown),
      log: text,
    } as const;
    unsent = { ...answer, measured: measuredSoFar() };
    garbage.end();
    await garbage.settle();
    unsent = undefined;
    return { ...answer, measured: measuredSoFar() };
  } finally {
    watch?.stop();
  }
}

/** Imports the module lazily, because only `--audit` needs it. */
async function watchNondeterminism(watched: JobBundle): Promise<NondeterminismWatch> {
  const { NondeterminismWatch } = await import("./nondeterminism-watch.ts");
  return new NondeterminismWatch(watched);
}

function measuredSoFar(): MeasuredInThread {
  const { fetchMs, writeMs, memoryBytes } = attemptUse;
  const gcMs = garbage.read(monotonicMs());
  return {
    fetchMs,
    gcMs,
    writeMs,
    memoryBytes,
    spills: progress.read().spills,
    ...(operators && { operators }),
  };
}

async function attempt(
  loaded: LoadedJob,
  code: StepCode,
  spec: AnyTaskSpec,
  onFailure: (counters: Counters) => void,
): Promise<AnyTaskResult> {
  reads?.begin(spec);
  const host: AttemptHost = {
    progress,
    fetchRun: (run) => whileFetching(fetchRun(run, spec, () => progress.showAlive())),
    onFailure,
    onResource,
    ...(sharing.isOn && { shareOnce: sharing.once }),
    onOperators(measured) {
      operators = measured;
    },
  };
  if (spec.kind === "sample") {
    if (spec.windows.length === 0)
      return { kind: "sample", boundaries: await code.sample(spec, host) };
    const boundaries = await sampler!.boundaries(code, spec, host);
    if (!code.isSamplePure?.() && hasSharedState(loaded.bundle)) send({ type: "tainted" });
    log.take();
    return { kind: "sample", boundaries };
  }
  // An audit calls the functions, to compare their results with those from the cache.
  if (spec.cache === undefined || reads === undefined || spec.reportsNondeterminism)
    return await compute(code, spec, host);
  const { cachedAttempt } = await import("../cache/attempt/cached-attempt.ts");
  return await cachedAttempt(spec, {
    host,
    reads,
    job: code.job,
    compute: compute.bind(undefined, code),
  });
}

/** Whether the job has what all its instances share: globals, or modules outside the bundle. */
function hasSharedState({ code }: JobBundle): boolean {
  if (Object.keys(globalThis).length > globalCount || code.includes("import(")) return true;
  return !Object.keys(createRequire(import.meta.url).cache).every(isSheafFile);
}

async function compute(
  code: StepCode,
  spec: MapTaskSpec | ReduceTaskSpec,
  host: AttemptHost,
): Promise<MapResult | ReduceResult> {
  const { lastFailure, ...result } =
    spec.kind === "map" ? await code.map(spec, host) : await code.reduce(spec, host);
  const text = log.take();
  const lastSkipped = lastFailure === undefined ? undefined : failureOf(lastFailure, bundle, text);
  return { log: text, lastSkipped, ...result };
}

function pathOf(thrown: unknown): string | undefined {
  const root = rootCauseOf(thrown);
  const path = root instanceof SheafError ? root.data.path : undefined;
  return typeof path === "string" ? path : undefined;
}

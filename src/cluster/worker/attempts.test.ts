/**
 * Tests how attempts end, also when the job's code fails at a bad moment. The threads are replaced
 * by ones that answer when the test says so.
 */

import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { ChangeSignal } from "../../../test/support/change-signal.ts";
import { ManualClock, turn } from "../../../test/support/manual-clock.ts";
import { NO_METRICS } from "../../../test/support/slot-answers.ts";
import { packParams } from "../../api/packed-params.ts";
import { zeroTaskCounters } from "../../api/results/counters.ts";
import type { Failure } from "../../api/results/failure.ts";
import { attemptNumber, incarnation, jobId, taskIndex } from "../../base/ids.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import type { SlotAnswer } from "../../engine/slot/slot-message.ts";
import type { AnyTaskSpec } from "../../engine/task/task-spec.ts";
import { RegionStore } from "../rpc/regions/region-store.ts";
import type { AnyAttemptRef } from "../rpc/wire/attempt.ts";
import type { WorkerMessage } from "../rpc/wire/from-worker.ts";
import type { JobSetup } from "../rpc/wire/task.ts";
import { Attempts } from "./attempts.ts";
import type { BundleStore } from "./bundle-store.ts";
import { FetchQueue } from "./fetch/fetch-queue.ts";
import { FinishedOutputs } from "./finished/finished-outputs.ts";
import { IncarnationFolder } from "./incarnation-folder.ts";
import { ReusableSlots, type SlotThread } from "./reusable-slots.ts";
import { WorkerJob } from "./worker-job.ts";

/** Notified when a thread begins a task, and when a message is sent. */
const bell = new ChangeSignal();

class ManualThread implements SlotThread {
  uncaughtFailure: Failure | undefined;
  lateEmits = 0;
  spec: AnyTaskSpec | undefined;
  isClosed = false;
  answer: (answer: SlotAnswer) => void = () => {};

  load(): void {}

  run(spec: AnyTaskSpec): Promise<SlotAnswer> {
    this.spec = spec;
    return new Promise((resolve) => {
      this.answer = resolve;
      bell.notify();
    });
  }

  progress() {
    return { ordinal: 1, records: 2, bytes: 3, spills: 0, steps: 0, reading: 0, late: 0 };
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }
}

const SETUP: JobSetup = {
  job: jobId("j"),
  bundle: "ab".repeat(32),
  step: 0,
  params: packParams({}),
  environment: {},
  partitions: 1,
  mapTasks: 2,
  previous: {},
  output: "part",
  outputPath: "/nowhere",
  settings: { taskTimeoutMs: 1000, memoryBytes: 2 ** 25 },
};

const FAILURE: Failure = {
  kind: "failed",
  code: "USER_CODE",
  message: "Error: afterwards",
  stack: "",
  logTail: "",
  codeFrame: undefined,
  record: undefined,
};

let root: string;
let folder: IncarnationFolder;
let threads: ManualThread[];
let said: WorkerMessage[];
let slots: ReusableSlots;
let finished: FinishedOutputs;
let attempts: Attempts;
let job: WorkerJob;

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "sheaf-attempts-"));
  const id = incarnation("life-1");
  folder = new IncarnationFolder(root, id);
  threads = [];
  said = [];
  const clock = new ManualClock();
  const regionStore = new RegionStore(folder.path);
  const start = () => {
    const thread = new ManualThread();
    threads.push(thread);
    return thread;
  };
  slots = new ReusableSlots(1, start, clock);
  finished = new FinishedOutputs(id, folder, regionStore);
  attempts = new Attempts({
    context: {
      incarnation: id,
      folder,
      regionStore,
      clock,
      memoryBytes: 2 ** 26,
      fetchesOwn: false,
      finished,
      fetches: new FetchQueue(() => Promise.reject(new Error("nothing is fetched")), clock),
      environmentOf: ({ environment }) => environment,
      send: (message) => {
        said.push(message);
        bell.notify();
      },
    },
    slots,
    queuedMax: 1,
    log: { info: () => {}, warn: () => {} },
    onBug: (thrown) => {
      throw thrown;
    },
  });
  job = jobOf({});
});
afterEach(async () => {
  await finished.close();
  rmSync(root, { recursive: true });
});

/** A job whose bundle the worker has. */
function jobOf(changes: Partial<JobSetup>): WorkerJob {
  const bundles = { take: async () => ({}) as JobBundle, giveBack: () => {} };
  return new WorkerJob({ ...SETUP, ...changes }, bundles as unknown as BundleStore);
}

function assign(task: number, to = job): AnyAttemptRef {
  const attempt: AnyAttemptRef = {
    job: to.setup.job,
    phase: "map",
    task: taskIndex(task),
    attempt: attemptNumber(0),
  };
  const split = { index: task, segments: [], sizeBytes: 0 };
  attempts.assign({ attempt, skip: [], skipsLeft: 0, task: { kind: "map", split } }, to);
  return attempt;
}

/** Resolves to a thread when it runs the task. */
async function running(index = 0, task = 0): Promise<ManualThread> {
  await bell.until(() => threads[index]?.spec?.task === task);
  return threads[index]!;
}

/** Resolves to the last of the first `count` messages, when these have been sent. */
async function hasSaid(count: number): Promise<WorkerMessage> {
  await bell.until(() => said.length >= count);
  return said[count - 1]!;
}

function success(): SlotAnswer {
  const counted = { counters: { task: zeroTaskCounters(), user: {} }, spills: 0, skipped: 0 };
  const output = { path: join(folder.path, "j", "map-0-0"), regions: [] };
  const result = { ...counted, bad: [], lastSkipped: undefined, log: "", output };
  const metrics = NO_METRICS;
  return {
    type: "succeeded",
    leftRunning: [],
    metrics,
    result: { kind: "map", end: 0, ...result },
  };
}

describe("an attempt", () => {
  test("gets the limits of the job and the worker, and its own name", async () => {
    assign(0);
    const thread = await running();
    expect(thread.spec).toMatchObject({
      kind: "map",
      step: 0,
      task: 0,
      attempt: 0,
      memoryBytes: 2 ** 25,
      partitions: 1,
      directory: join(folder.path, "j"),
      fileName: "map-0-0",
    });
    expect(existsSync(thread.spec!.directory)).toBe(true);
    expect(attempts.progress()).toMatchObject([{ records: 2, bytes: 3 }]);
    expect(attempts.progress()).toEqual([]);
    thread.answer(success());
    expect(await hasSaid(1)).toMatchObject({ type: "attempt-succeeded", attempt: { task: 0 } });
    expect(attempts.unfinished()).toEqual([]);
  });

  test("fails permanently after a late emit, even if it reports success", async () => {
    assign(0);
    const thread = await running();
    thread.lateEmits = 2;
    thread.answer(success());
    expect(await hasSaid(1)).toMatchObject({
      type: "attempt-failed",
      failure: { code: "USER_CODE", message: expect.stringContaining("called 2 times after") },
      fatal: true,
    });
  });

  test("fails permanently if the job's code crashed after an earlier attempt had succeeded", async () => {
    assign(0);
    const thread = await running();
    thread.answer(success());
    await hasSaid(1);
    thread.uncaughtFailure = FAILURE;
    assign(1);
    expect(await hasSaid(2)).toMatchObject({
      type: "attempt-failed",
      failure: { code: "USER_CODE", message: expect.stringContaining("Error: afterwards") },
      fatal: true,
    });
    // The failure does not count against another job, even one with the same code.
    assign(0, jobOf({ job: jobId("again") }));
    (await running(2)).answer(success());
    expect(await hasSaid(3)).toMatchObject({ type: "attempt-succeeded" });
    expect(thread.isClosed).toBe(true);
  });

  test("shares the thread of its job, and another job gets a new one", async () => {
    assign(0);
    const thread = await running();
    thread.answer(success());
    await hasSaid(1);
    assign(1);
    await running(0, 1);
    expect(threads).toHaveLength(1);
    thread.answer(success());
    await hasSaid(2);
    assign(2, jobOf({ job: jobId("other") }));
    await running(1, 2);
    expect(thread.isClosed).toBe(true);
  });

  test("that arrives after the end of all attempts does not start", async () => {
    await attempts.close();
    assign(0);
    await turn();
    expect(threads).toEqual([]);
    expect(said).toEqual([]);
  });

  test("that is killed while it ends is reported once", async () => {
    const ref = assign(0);
    const thread = await running();
    thread.answer(success());
    attempts.kill(ref);
    await hasSaid(1);
    await turn();
    expect(said).toHaveLength(1);
    expect(attempts.ended.all()).toEqual(said);
  });

  test("of a forgotten job ends without a report", async () => {
    const [ref, waiting] = [assign(0), assign(1)];
    const thread = await running();
    await attempts.forget(ref.job);
    expect(thread.isClosed).toBe(true);
    expect(said.map(({ type }) => type)).toEqual(["attempt-killed", "attempt-killed"]);
    expect(said).toMatchObject([{ attempt: waiting }, { attempt: ref }]);
    attempts.reportAgain();
    expect(said).toHaveLength(2);
  });
});

import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, beforeEach, expect, test } from "vitest";
import { BAD_RECORD, OutputFolder } from "../../test/support/output-folder.ts";
import { zeroTaskCounters } from "../api/results/counters.ts";
import { type BadRecord, failureInWords } from "../api/results/failure.ts";
import type { StepPlan } from "../engine/plan/executor.ts";
import { emptyMapOutput } from "../engine/shuffle/map-output.ts";
import { ProgressCells } from "../engine/task/progress.ts";
import type { AnyTaskResult, AnyTaskSpec } from "../engine/task/task-spec.ts";
import type { AttemptSideFiles } from "../files/commit/side-files.ts";
import type { SlotPool } from "./slot-pool.ts";
import { ThreadExecutor } from "./thread-executor.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc") as () => void;

let folder: OutputFolder;
beforeEach(() => {
  folder = new OutputFolder();
});
afterEach(() => folder.remove());

/** A slot whose map tasks each skip one record, and emit nothing. */
class SkippingSlot {
  readonly size = 1;
  readonly free = 1;
  readonly stray = undefined;
  readonly late = 0;
  readonly #skipped: WeakRef<readonly BadRecord[]>[] = [];
  /** How many lists of bad records were in memory when the maps were done. */
  listsKept: number | undefined;

  progress(): [] {
    return [];
  }

  slowestRecord(): undefined {}

  run(spec: AnyTaskSpec) {
    const answer = this.#resultOf(spec).then((result) => ({
      type: "succeeded",
      result,
      leftRunning: [],
    }));
    const slot = { progress: () => new ProgressCells().read(), endAt() {} };
    return { slot, answer };
  }

  async #resultOf({ kind }: AnyTaskSpec): Promise<AnyTaskResult> {
    const counters = { task: zeroTaskCounters(), user: {} };
    const base = { counters, spills: 0, skipped: 0, lastSkipped: undefined, log: "" };
    const output = emptyMapOutput("", 1);
    if (kind === "map") {
      const bad = [{ ...BAD_RECORD }];
      this.#skipped.push(new WeakRef(bad));
      return { ...base, kind, bad, output, end: 0 };
    }
    // The target of a new WeakRef cannot be collected before the next turn of the event loop.
    await setImmediate();
    collectGarbage();
    this.listsKept = this.#skipped.filter((list) => list.deref() !== undefined).length;
    const run = { path: "", ...output.regions[0]! };
    return { ...base, kind: "reduce", keys: [], bad: [], written: { kind: "step", run } };
  }
}

test("ThreadExecutor releases the bad records of a task after they were written", async () => {
  const slot = new SkippingSlot();
  const executor = new ThreadExecutor({
    pool: slot as unknown as SlotPool,
    run: "run",
    settings: { maxAttempts: 1 },
    workDirectory: folder.around,
    signal: undefined,
    onEvent: () => undefined,
    warn: () => undefined,
  });
  let written = 0;
  const plan = {
    label: { step: 0, iteration: 1 },
    step: { job: { definition: {} } },
    splits: [{}, {}, {}],
    windows: [],
    partitions: 1,
    skippedMax: 3,
    skipped: 0,
    files: {
      keep(_step: unknown, _attempt: unknown, { bad }: AttemptSideFiles): void {
        written += bad.length;
      },
    },
    output: { kind: "step", location: folder.around },
  };
  await executor.runStep(plan as unknown as StepPlan);
  expect(written).toBe(3);
  expect(slot.listsKept).toBe(0);
});

/** Two slots whose attempts each list one file. The maps of `failingStep` fail. */
function filesExecutor(failingStep?: number) {
  const started: string[] = [];
  const answerTo = ({ kind, task, work, step }: AnyTaskSpec) => {
    const failure = failureInWords("failed", "USER_CODE", "broken");
    if (step === failingStep) return { type: "failed", failure, fatal: true, log: "" };
    const counters = { task: zeroTaskCounters(), user: {} };
    const files = [{ name: `${work} ${kind} ${task}` }];
    const result = { kind, counters, files, bad: [], skipped: 0, output: emptyMapOutput("", 1) };
    return { type: "succeeded", result, leftRunning: [] };
  };
  const pool = {
    size: 2,
    free: 2,
    progress: () => [],
    slowestRecord: () => undefined,
    run(spec: AnyTaskSpec) {
      pool.free--;
      started.push(spec.work!);
      return { answer: setImmediate(answerTo(spec)).finally(() => pool.free++) };
    },
  };
  const executor = new ThreadExecutor({
    pool: pool as unknown as SlotPool,
    run: "run",
    settings: {},
    workDirectory: folder.around,
    signal: undefined,
    onEvent: () => undefined,
    warn: () => undefined,
  });
  const run = async (step: number, partitions: number) => {
    const splits = [0, 1, 2].map((index) => ({ index, segments: [] }));
    const plan = {
      ...{ label: { step, iteration: 1 }, work: `work-${step}`, code: {}, splits, partitions },
      ...{ windows: [], skippedMax: 0, skipped: 0, files: { keep() {} } },
      output: { kind: "files" },
    };
    const { files } = await executor.runStep(plan as unknown as StepPlan);
    return files!.map(({ name }) => name);
  };
  return { run, started };
}

test("ThreadExecutor runs steps at the same time, and lists their files in order", async () => {
  const { run, started } = filesExecutor();
  expect(await Promise.all([run(0, 0), run(1, 1)])).toEqual([
    ["work-0 map 0", "work-0 map 1", "work-0 map 2"],
    ["work-1 map 0", "work-1 map 1", "work-1 map 2", "work-1 reduce 0"],
  ]);
  expect(started.indexOf("work-1")).toBeLessThan(started.lastIndexOf("work-0"));
});

test("ThreadExecutor cancels the other steps after the one that failed", async () => {
  const { run } = filesExecutor(1);
  const steps = [run(0, 1), run(1, 0)];
  await expect(Promise.all(steps)).rejects.toMatchObject({ code: "USER_CODE" });
  await expect(steps[0]).rejects.toMatchObject({ code: "CANCELLED" });
});

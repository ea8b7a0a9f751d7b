import { setImmediate } from "node:timers/promises";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { afterEach, beforeEach, expect, test } from "vitest";
import { BAD_RECORD, OutputFolder } from "../../test/support/output-folder.ts";
import { zeroTaskCounters } from "../api/results/counters.ts";
import type { BadRecord } from "../api/results/failure.ts";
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

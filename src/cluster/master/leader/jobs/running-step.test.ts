import { describe, expect, test } from "vitest";
import {
  assign,
  fail,
  JOB,
  ref,
  register,
  submit,
} from "../../../../../test/scheduler/support/commands.ts";
import { apply } from "../../../../engine/scheduler/apply.ts";
import type { AttemptRef } from "../../../../engine/scheduler/state.ts";
import type { AttemptProgress } from "../../../rpc/wire/from-worker.ts";
import type { PlannedStep } from "../../driver/driver-message.ts";
import { emptyClusterState } from "../../state/cluster-state.ts";
import { RunningStep } from "./running-step.ts";

const PLAN: PlannedStep = {
  label: { step: 0, iteration: 1 },
  splits: [],
  windows: [],
  partitions: 1,
  runs: undefined,
  inputBytes: 100,
  previous: {},
  skippedMax: 0,
  skipped: 0,
  mapHosts: [],
  hash: "",
  output: { kind: "part", path: "", uploads: undefined },
};

/** A step of two maps on three workers, after these commands. */
function stepAfter(...commands: readonly Parameters<typeof apply>[1][]) {
  const { scheduler } = emptyClusterState();
  for (const worker of ["a", "b", "c"]) apply(scheduler, register(worker));
  apply(scheduler, submit(2, 1));
  const job = scheduler.jobs.get(JOB)!;
  for (const command of commands) apply(scheduler, command);
  return new RunningStep(PLAN, job, { startMs: 0, findRecord: () => undefined });
}

function slot(attempt: AttemptRef, records: number) {
  const progress: AttemptProgress = { attempt, records, bytes: 10 * records, spills: 0 };
  return { sinceMs: 0, progressedMs: 0, progress };
}

describe("the progress of a step", () => {
  const [first, again, backup] = [0, 1, 2].map((attempt) => ref("map", 0, attempt));
  const other = ref("map", 1, 0);

  test("input that a backup reads again counts once", () => {
    const step = stepAfter(
      assign(first!, "a"),
      fail(first!),
      assign(again!, "a"),
      assign(backup!, "b", true),
      assign(other, "c"),
    );
    const slots = [slot(again!, 4), slot(backup!, 3), slot(other, 2)];
    const { map } = step.progress(1000, slots);
    expect(map).toMatchObject({ retries: 2, backups: 1, records: 6, bytes: 60 });
  });
});

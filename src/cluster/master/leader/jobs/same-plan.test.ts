import { expect, test } from "vitest";
import { inputFile, splitOf } from "../../../../../test/support/input-bytes.ts";
import type { JobState } from "../../../../engine/scheduler/state.ts";
import type { NumberedEvent } from "../../../rpc/wire/event.ts";
import type { PlannedStep } from "../../driver/driver-message.ts";
import { planDifference } from "./same-plan.ts";

const LABEL = { step: 0, iteration: 1 };
const STEP = { inputBytes: 9, hash: "new", isFoundAgain: true, label: LABEL, partitions: 2 };
const BEGUN = { map: { count: 1 }, reduce: { count: 2 } } as JobState;

/** The difference that is reported for a step whose input files were listed again. */
function saidOf(changes: Partial<PlannedStep>, begun = BEGUN, writtenMs = 5) {
  const splits = [splitOf(inputFile(9, { modifiedMs: writtenMs }))];
  const event = { type: "step-started", ...LABEL, mapTasks: 1, reduceTasks: 2, inputBytes: 9 };
  const job = {
    submittedMs: 10,
    events: [{ event }] as unknown as NumberedEvent[],
    running: [{ label: LABEL, planHash: "old", boundaries: undefined }],
  };
  return planDifference(job, { ...STEP, splits, ...changes } as PlannedStep, begun);
}

test("a step with the same hash is the same", () => {
  expect(saidOf({ hash: "old", isFoundAgain: false })).toBeUndefined();
});

test("the hash may differ if the files are the same", () => {
  expect(saidOf({})).toBeUndefined();
});

test("the error names what has changed", () => {
  expect(saidOf({}, BEGUN, 11)).toBe(
    "The input has changed while the job ran: /data/a.txt was written to at " +
      "1970-01-01T00:00:00.011Z, after the job was submitted. Run the job again.",
  );
  expect(saidOf({ inputBytes: 8 })).toContain("had 9 bytes when the job was planned, and have 8 ");
  expect(saidOf({ splits: [] })).toContain("map tasks when the job was planned: 1; now: 0.");
});

test("if the plan differs and the files do not, the error blames the master", () => {
  const words = "This master plans the job differently from the master that started it.";
  expect(saidOf({ isFoundAgain: false })).toContain(words);
  expect(saidOf({ label: { step: 1, iteration: 1 } })).toContain(words);
});

import { expect, test } from "vitest";
import { failureInWords } from "../../../api/results/failure.ts";
import { workerName } from "../../../base/ids.ts";
import type { JobFailure } from "../../scheduler/state.ts";
import type { StepPlan } from "../executor.ts";
import { describeJobFailure } from "./failure-message.ts";

test("only the end of long console output is shown", async () => {
  const failure = failureInWords("failed", "USER_CODE", "Error: no");
  const logTail = `${"x".repeat(100_000)}\nits last word`;
  const jobFailure = {
    phase: "map",
    task: 3,
    failures: 4,
    occurrences: 4,
    reason: "attempts",
    failure: { ...failure, logTail },
  } as JobFailure;
  const { message } = await describeJobFailure(jobFailure, {} as StepPlan, {});
  expect(message).toMatch(/^The map task 3 failed 4 times.*\n\nError: no\n\n/);
  expect(message).toMatch(/on the console:\n {2}\.\.\.x+\n {2}its last word$/);
  expect(message.length).toBeLessThan(10_000);
});

test("the advice also appears for a key that cannot be shown, and says what it is about", async () => {
  const failure = failureInWords("failed", "THREAD_DIED", "The thread died.");
  const record = { ordinal: 7, file: "", offset: 0, excerpt: "" };
  const jobFailure = {
    phase: "reduce",
    task: 3,
    failures: 4,
    occurrences: 4,
    reason: "attempts",
    failure: { ...failure, record },
  } as JobFailure;
  const plan = { code: { job: {} } } as StepPlan;
  const { message } = await describeJobFailure(jobFailure, plan, {});
  expect(message).toMatch(
    /died\.\n\nIt failed at one key, which cannot be shown\. To skip such keys, pass/,
  );
});

test.each([
  ["attempts", "The map task 3 failed 4 times (last in attempt 5, on worker w2), and will"],
  ["fatal", "The map task 3 failed (last in attempt 5, on worker w2):"],
  ["losses", "The map task 3 was lost 4 times (last in attempt 5, on worker w2), and will"],
  ["skipped", "one more than may be skipped (last in attempt 5, on worker w2)."],
] as const)(
  "a task that ran on a worker (%s) is told with it, and one that ran here is not",
  async (reason, words) => {
    const failure = failureInWords("failed", "USER_CODE", "Error: no");
    const facts = { phase: "map", task: 3, attempt: 5, failures: 4, occurrences: 4 } as const;
    const jobFailure = { ...facts, reason, failure } as JobFailure;
    const there = await describeJobFailure(jobFailure, {} as StepPlan, {
      worker: workerName("w2"),
    });
    const [headline] = there.message.split("\n");
    expect(headline).toContain(words);
    const here = await describeJobFailure(jobFailure, {} as StepPlan, {});
    expect(here.message).toBe(there.message.replace(" (last in attempt 5, on worker w2)", ""));
  },
);

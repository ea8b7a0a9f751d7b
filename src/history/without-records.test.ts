import { describe, expect, it } from "vitest";
import { datasetStep } from "../../test/support/pages/sample-dataset.ts";
import { runRecord, stepRecord } from "../../test/support/run-records.ts";
import type { Failure } from "../api/results/failure.ts";
import { failureInWords } from "../api/results/failure.ts";
import { auditWarning } from "./audit-warning.ts";
import type { RunRecord } from "./run-record.ts";
import { withoutRecords } from "./without-records.ts";

const SECRET = "ada@example.org 4111-1111";
const record = { ordinal: 7, file: "a.log", offset: 12, excerpt: `${SECRET} and more` };

function failedRun(message: string, codeFrame?: string): RunRecord {
  const failure: Failure = {
    kind: "failed",
    code: "USER_CODE",
    message,
    stack: "at map (job.ts:5:9)",
    codeFrame,
    record,
    logTail: `saw ${SECRET}`,
  };
  const attempts = [{ phase: "map" as const, task: 4, attempt: 0, retry: false }];
  const step = stepRecord([], {
    failures: [{ failure, attempts, count: 1 }],
    keys: [{ key: SECRET, records: 5, partition: 0 }],
    slowestRecord: { phase: "map", task: 4, elapsedMs: 20_000, record },
  });
  const text = [
    `The map task 4 failed:`,
    `${message}\n  at map (job.ts:5:9)`,
    ...(codeFrame === undefined ? [] : [codeFrame]),
    `The record: ${record.excerpt}\n  in a.log, at byte 12`,
    `Its last lines on the console:\n  saw ${SECRET}`,
    "To skip such records, pass --skip-bad-records N.",
  ].join("\n\n");
  const error = { code: "USER_CODE", message: text };
  return runRecord([step], { state: "failed", error, findings: [] });
}

describe("withoutRecords", () => {
  it("leaves nothing of a record, a key or the console, and keeps where they are", () => {
    const run = withoutRecords(failedRun(`Error: cannot read "${SECRET}"`));
    expect(JSON.stringify(run)).not.toMatch(/ada@|4111/);
    expect(run.isWithoutRecords).toBe(true);
    const [step] = run.steps;
    expect(step?.failures[0]?.failure).toMatchObject({
      message: 'Error: cannot read "…"',
      record: { ordinal: 7, file: "a.log", offset: 12, excerpt: "" },
    });
    expect(step?.keys).toEqual([{ records: 5, partition: 0 }]);
    expect(run.error?.message).toBe(
      'The map task 4 failed:\n\nError: cannot read "…"\n  at map (job.ts:5:9)\n\n' +
        "To skip such records, pass --skip-bad-records N.",
    );
    expect(run.findings).toMatchObject([{ rule: "failure" }, { rule: "slow-record" }]);
  });

  it("keeps the words of the source code, even if a record has them", () => {
    const frame = '> 5 | throw new Error("ada@example.org is unknown")';
    const run = withoutRecords(failedRun("Error: ada@example.org is unknown", frame));
    expect(run.steps[0]?.failures[0]?.failure.message).toBe("Error: ada@example.org is unknown");
    expect(run.error?.message).toContain(`\n\n${frame}\n\n`);
  });
});

it("the warning of an audit keeps its cause, and loses the key", () => {
  const warning = auditWarning("map task 3", 'the key "anna" had 1, and then 2', "Date.now()");
  expect(withoutRecords({ ...runRecord([]), warnings: [warning] }).warnings).toEqual([
    "The map task 3 gave another result when it ran again. The job calls Date.now().",
  ]);
});

it("leaves out the values that a dataset's step has refused, which need not be in its record", () => {
  const message =
    "asMap() has two records with the key 7: { name: 'Ann' } and { name: 'Bo' }. Use join().";
  const failure = { ...failureInWords("failed", "VALUE_INVALID", message) };
  const step = stepRecord([], {
    description: datasetStep(0, []).description!,
    failures: [{ failure, attempts: [], count: 1 }],
  });
  const error = { code: "VALUE_INVALID", message: `The map task 0 failed.\n\n${message}` };
  const run = withoutRecords(runRecord([step], { state: "failed", error }));
  expect(run.error?.message).toContain("with the key … …. Use join().");
  expect(JSON.stringify(run)).not.toContain("Ann");
});

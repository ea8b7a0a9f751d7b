import { beforeEach, describe, expect, it } from "vitest";
import {
  attemptFailed,
  jobStarted,
  mapPhase,
  reducePhase,
  stepStarted,
} from "../../test/support/fake-process.ts";
import { datasetEvents, datasetRun } from "../../test/support/pages/sample-dataset.ts";
import { NO_METRICS } from "../../test/support/slot-answers.ts";
import { type Counters, zeroTaskCounters } from "../api/results/counters.ts";
import { failureInWords } from "../api/results/failure.ts";
import type { JobEvent, JobResult } from "../api/results/report.ts";
import type { EndedAttempt, StartedAttempt } from "./attempt-recorder.ts";
import { unpackAttempts } from "./attempt-table.ts";
import { RunRecorder } from "./run-recorder.ts";

const SUBMITTED_MS = Date.UTC(2026, 0, 2, 3, 4, 5);
const LABEL = { step: 0, iteration: 1 };

let nowMs: number;
let recorder: RunRecorder;
beforeEach(() => {
  nowMs = SUBMITTED_MS;
  recorder = new RunRecorder(
    {
      id: "r-1",
      name: "word-count",
      command: ["sheaf", "run", "word-count.ts"],
      inputs: ["logs"],
      output: "out",
      memoryBytes: 2 ** 28,
      isLocal: true,
    },
    () => nowMs,
  );
});

/** Runs an attempt from now on for so long. */
function attempt(
  started: Partial<StartedAttempt>,
  lastsMs: number,
  ended: Partial<EndedAttempt> = {},
): void {
  const name = { phase: "map" as const, task: 0, attempt: 0, ...started };
  recorder.attemptStarted(LABEL, { slot: 0, ...name });
  nowMs += lastsMs;
  recorder.attemptEnded(LABEL, { outcome: "succeeded", ...name, ...ended });
}

function begin(): void {
  recorder.event(jobStarted());
  nowMs += 50;
  recorder.event(stepStarted());
}

const counted = (counters: Partial<Counters["task"]>): Counters["task"] => ({
  ...zeroTaskCounters(),
  ...counters,
});

const stepEnded = (
  task: Partial<Counters["task"]>,
  user = {},
  step = 0,
  iteration = 1,
): JobEvent => {
  const counters = { task: counted(task), user };
  return { type: "step-ended", step, iteration, counters, elapsedMs: 0 };
};

function succeed(): void {
  const part = { name: "part-00000", records: 7, bytes: 70, crc32: "00000000" };
  const counters = { task: zeroTaskCounters(), user: { lines: 3 } };
  const result: JobResult = {
    output: "/out",
    parts: [part],
    counters,
    steps: [],
    skippedRecords: 2,
    elapsedMs: 0,
  };
  recorder.event({ type: "job-ended", ok: true, result });
}

describe("RunRecorder", () => {
  it("has a run that waits for its first task", () => {
    expect(recorder.read()).toMatchObject({
      id: "r-1",
      state: "waiting",
      submittedMs: SUBMITTED_MS,
      steps: [],
    });
    expect(recorder.hasEnded).toBe(false);
  });

  it("has the duration of each attempt, also of a running one", () => {
    begin();
    const metrics = { ...NO_METRICS, gcMs: 5, writeMs: 10, spills: 2, memoryBytes: 2 ** 20 };
    attempt({ slot: 1 }, 100, { metrics });
    recorder.attemptStarted(LABEL, { slot: 0, phase: "map", task: 1, attempt: 0 });
    nowMs += 30;
    const [step] = recorder.read().steps;
    expect(step).toMatchObject({ ...LABEL, name: "word-count", startMs: 50, elapsedMs: 130 });
    expect(unpackAttempts(step!.attempts)).toMatchObject([
      { slot: 0, task: 1, outcome: "running", startMs: 100, runMs: 30 },
      { slot: 1, task: 0, outcome: "succeeded", startMs: 0, runMs: 85, gcMs: 5, writeMs: 10 },
    ]);
  });

  it("adds up the map outputs by partition, once for a map that ran again", () => {
    begin();
    const regions = [1, 2].map((records) => ({ records, lengthBytes: records * 10 }));
    const counters = counted({ MAP_OUTPUT_RECORDS: 3 });
    attempt({ task: 0 }, 1, { regions, counters });
    attempt({ task: 1 }, 1, { regions, counters });
    attempt({ task: 0, attempt: 1 }, 1, { regions, counters });
    attempt({ task: 2 }, 1, { regions, counters, outcome: "killed" });
    const [step] = recorder.read().steps;
    expect(step?.partitions).toEqual({ records: [2, 4], bytes: [20, 40] });
    expect(step?.counters.MAP_OUTPUT_RECORDS).toBe(6);
  });

  it("has the ten keys with the most records, of all partitions", () => {
    begin();
    for (const task of [0, 1]) {
      const keys = [3, 2, 1].map((tens) => ({ key: `${tens}`, records: tens * 10 + task }));
      attempt({ phase: "reduce", task }, 1, { keys: [...keys, { key: undefined, records: 2 }] });
    }
    attempt({ phase: "reduce", task: 2 }, 1, { keys: Array(10).fill({ key: "x", records: 5 }) });
    const [{ keys = [] } = {}] = recorder.read().steps;
    expect(keys.map(({ records }) => records)).toEqual([31, 30, 21, 20, 11, 10, 5, 5, 5, 5]);
    expect(keys[0]).toEqual({ key: "3", records: 31, partition: 1 });
  });

  it("has the counters so far of a running step", () => {
    begin();
    const phases = { map: mapPhase(50), reduce: reducePhase(0) };
    recorder.event({ type: "progress", ...LABEL, elapsedMs: 1, ...phases });
    const run = recorder.read();
    expect(run.steps[0]?.counters.MAP_INPUT_RECORDS).toBe(phases.map.records);
    expect(run.sums).toMatchObject({ inputRecords: phases.map.records, outputRecords: 0 });
    expect(run.progress).toEqual({
      map: { completed: 2, tasks: 4 },
      reduce: { completed: 0, tasks: 2 },
    });
  });

  it("groups failures by message, and knows which tasks have not succeeded later", () => {
    begin();
    const failure = failureInWords("failed", "USER_CODE", "Error: no");
    for (const task of [0, 1, 2]) {
      attempt({ task }, 1, { outcome: "failed" });
      const name = { phase: "map" as const, task, attempt: 0, retry: true };
      recorder.event({ type: "attempt-failed", ...LABEL, ...name, failure });
    }
    attempt({ task: 1, attempt: 1 }, 1);
    const run = recorder.read();
    expect(run.failingTasks).toBe(2);
    expect(run.steps[0]?.failures).toMatchObject([{ failure, count: 3, attempts: [{}, {}, {}] }]);
  });

  it("keeps the latest hundred messages", () => {
    begin();
    for (let task = 0; task < 150; task++) {
      const failure = failureInWords("failed", "USER_CODE", `Error: ${task} ${"x".repeat(9000)}`);
      const name = { phase: "map" as const, task, attempt: 0, retry: true };
      recorder.event({ type: "attempt-failed", ...LABEL, ...name, failure });
    }
    const failures = recorder.read().steps[0]!.failures;
    expect(failures).toHaveLength(100);
    expect(failures.at(-1)!.failure.message).toMatch(/^Error: 149 x+\.\.\.$/);
    expect(failures.at(-1)!.failure.message.length).toBeLessThan(9000);
  });

  it("keeps the record that took longest in the whole run", () => {
    begin();
    const phases = { map: mapPhase(50), reduce: reducePhase(0) };
    const record = { ordinal: 7, file: "a.log", offset: 12, excerpt: "x" };
    const slow = (elapsedMs: number) => ({ phase: "map" as const, task: 3, elapsedMs, record });
    for (const slowRecord of [slow(11_000), slow(25_000), slow(12_000)]) {
      recorder.event({ type: "progress", ...LABEL, elapsedMs: 1, ...phases, slowRecord });
    }
    expect(recorder.read().silentMs).toBe(12_000);
    recorder.event({ type: "progress", ...LABEL, elapsedMs: 1, ...phases });
    const run = recorder.read();
    expect(run.silentMs).toBeUndefined();
    expect(run.steps[0]?.slowestRecord).toEqual(slow(25_000));
  });

  it("has the result of a run that has succeeded", () => {
    begin();
    attempt({}, 100);
    recorder.event(stepEnded({ MAP_INPUT_RECORDS: 100, MAP_INPUT_BYTES: 1000 }, { lines: 1 }));
    recorder.event({ type: "warning", message: "careful" });
    succeed();
    nowMs += 1000;
    expect(recorder.hasEnded).toBe(true);
    const run = recorder.read();
    expect(run).toMatchObject({
      state: "succeeded",
      endedMs: SUBMITTED_MS + 150,
      skippedRecords: 2,
      files: 12,
      sums: { inputRecords: 100, inputBytes: 1000, outputRecords: 7, outputBytes: 70 },
      userCounters: { lines: 3 },
      warnings: ["careful"],
      steps: [{ state: "succeeded", counters: { MAP_INPUT_RECORDS: 100 }, elapsedMs: 100 }],
    });
    expect(run.progress).toBeUndefined();
  });

  it.each([
    ["USER_CODE", "failed"],
    ["CANCELLED", "cancelled"],
  ])("has the step in which a run ended with %s, and kills what still ran", (code, state) => {
    begin();
    recorder.attemptStarted(LABEL, { slot: 0, phase: "map", task: 1, attempt: 0 });
    nowMs += 10;
    recorder.event({ type: "job-ended", ok: false, error: { code, message: "no" } });
    const run = recorder.read();
    expect(run).toMatchObject({ state, error: { code }, steps: [{ state }] });
    expect(unpackAttempts(run.steps[0]!.attempts)).toMatchObject([
      { outcome: "killed", runMs: 10 },
    ]);
  });

  it("names the steps of a pipeline, and sums its first input and its last output", () => {
    recorder.event(jobStarted(2));
    recorder.event(stepStarted(0));
    recorder.event(stepEnded({ MAP_INPUT_RECORDS: 100, REDUCE_OUTPUT_RECORDS: 50 }));
    recorder.event(stepStarted(1));
    recorder.event(stepEnded({ MAP_INPUT_RECORDS: 50, REDUCE_OUTPUT_RECORDS: 20 }, {}, 1));
    const run = recorder.read();
    expect(run.steps.map(({ name }) => name)).toEqual(["step 1", "step 2"]);
    expect(run.sums).toMatchObject({ inputRecords: 100, outputRecords: 20 });
  });

  it("keeps the attempts of steps that run at once apart, and blames the one that failed", () => {
    for (const [event] of datasetEvents(1).slice(0, 3)) recorder.event(event);
    const name = { phase: "map", task: 3, attempt: 0 } as const;
    const second = { step: 1, iteration: 1 };
    recorder.attemptStarted(LABEL, { slot: 0, ...name });
    recorder.attemptStarted(second, { slot: 1, ...name });
    recorder.attemptEnded(second, { outcome: "succeeded", ...name });
    expect(recorder.read().progress?.map).toEqual({ completed: 1, tasks: 8 });
    recorder.event({ ...attemptFailed(0, "No."), retry: false } as JobEvent);
    recorder.event({ type: "job-ended", ok: false, error: { code: "USER_CODE", message: "No." } });
    const steps = recorder.read().steps;
    expect(
      steps.map(({ name, state, attempts }) => [name, state, unpackAttempts(attempts)]),
    ).toMatchObject([
      ["rank.ts:4 groupBy", "failed", [{ slot: 0, outcome: "killed" }]],
      ["rank.ts:5 map", "cancelled", [{ slot: 1, outcome: "succeeded" }]],
    ]);
  });

  it("keeps the first round and the last ones of a long dataset, and counts each input once", () => {
    const { steps, sums, outputs } = datasetRun(700);
    expect(steps).toHaveLength(1000);
    expect(steps.slice(0, 5).map(({ step }) => step)).toEqual([0, 1, 2, 3, 4]);
    expect(steps.at(-2)).toMatchObject({ step: 4, iteration: 700 });
    expect(sums).toMatchObject({ inputRecords: 10_000, inputBytes: 100_000, outputRecords: 1000 });
    expect(outputs).toContainEqual({ name: "top", records: 10, bytes: 100 });
  });
});

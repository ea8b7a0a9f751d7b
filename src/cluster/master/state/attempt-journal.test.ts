import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { zeroTaskCounters } from "../../../api/results/counters.ts";
import { attemptNumber, jobId, taskIndex, workerId, workerName } from "../../../base/ids.ts";
import type { AttemptState, WorkerState } from "../../../engine/scheduler/state.ts";
import {
  attemptAssigned,
  attemptEnded,
  attemptsIn,
  emptyJournal,
  measuresOf,
} from "./attempt-journal.ts";

const METRICS = {
  slot: 3,
  elapsedMs: 900,
  waitMs: 100,
  fetchMs: 50,
  gcMs: 20,
  writeMs: 80,
  spills: 2,
  memoryBytes: 64 * 2 ** 20,
  endedAgoMs: 0,
  keys: [],
};

function workerOf(id: string): WorkerState {
  return {
    id: workerId(id),
    name: workerName(`name-of-${id}`),
    slots: 4,
    address: "a:1",
    host: "",
    rack: "",
    running: new Set(),
    outputs: new Map(),
  };
}

function attemptOf(task: number, change: Partial<AttemptState> = {}): AttemptState {
  return {
    job: jobId("j.0.1"),
    phase: "map",
    task: taskIndex(task),
    attempt: attemptNumber(0),
    worker: workerId("w"),
    backup: false,
    serial: 0,
    state: "running",
    ...change,
  };
}

describe("a journal of attempts", () => {
  it("has the worker, the times and the measurements of each attempt", () => {
    const journal = emptyJournal(1000);
    const reduce = attemptOf(7, { phase: "reduce", backup: true });
    attemptAssigned(journal, attemptOf(0), workerOf("w"), 1010);
    attemptAssigned(journal, reduce, workerOf("constructor"), 1020);
    attemptAssigned(journal, attemptOf(1), workerOf("w"), 1030);
    const ended = { ...reduce, state: "succeeded" } as const;
    const counters = { ...zeroTaskCounters(), REDUCE_INPUT_RECORDS: 5, REDUCE_SHUFFLE_BYTES: 60 };
    const measures = measuresOf(METRICS, counters);
    attemptEnded(journal, { type: "attempt-ended", attempt: ended, why: "reported" }, 2000, {
      measures,
    });
    const lost = attemptOf(0, { state: "lost" });
    attemptEnded(journal, { type: "attempt-ended", attempt: lost, why: "worker-lost" }, 3000, {});
    expect(attemptsIn(journal)).toMatchObject([
      {
        phase: "map",
        task: 0,
        assignedMs: 10,
        endedMs: 2000,
        outcome: "lost",
        measures: undefined,
      },
      {
        phase: "reduce",
        task: 7,
        isBackup: true,
        assignedMs: 20,
        endedMs: 1000,
        outcome: "succeeded",
        worker: { index: 1, name: "name-of-constructor", slots: 4 },
        measures: { slotNumber: 4, elapsedMs: 900, memoryMib: 64, records: 5, bytes: 60 },
      },
      { task: 1, assignedMs: 30, endedMs: 2000, outcome: "running" },
    ]);
  });

  it("never goes back in time, even if the next leader's clock is behind", async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(10_000), { minLength: 1 }), (times) => {
        const journal = emptyJournal(5000);
        for (const [task, timeMs] of times.entries())
          attemptAssigned(journal, attemptOf(task), workerOf("w"), timeMs);
        const told = attemptsIn(journal).map(({ assignedMs }) => assignedMs);
        expect(told).toHaveLength(times.length);
        expect(told).toEqual(times.map((_, i) => Math.max(5000, ...times.slice(0, i + 1)) - 5000));
      }),
    );
  });

  it("needs at most 25 bytes for a map", () => {
    const journal = emptyJournal(0);
    const maps = 10_000;
    for (let task = 0; task < maps; task++) {
      attemptAssigned(journal, attemptOf(task), workerOf("w"), task * 10);
      const attempt = attemptOf(task, { state: "succeeded" });
      const end = { type: "attempt-ended", attempt, why: "reported" } as const;
      attemptEnded(journal, end, task * 10 + 5, {
        measures: measuresOf(METRICS),
      });
    }
    expect(journal.bytes / maps).toBeLessThanOrEqual(25);
    expect(attemptsIn(journal)).toHaveLength(maps);
  });
});

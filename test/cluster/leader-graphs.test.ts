/** How a leader and its state handle the steps of datasets. The tests control the driver. */

import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { zeroTaskCounters } from "../../src/api/results/counters.ts";
import type { JobEvent, StepDescription } from "../../src/api/results/report.ts";
import type { ToDriver } from "../../src/cluster/master/driver/driver-message.ts";
import { newSlice } from "../../src/cluster/master/history/master-history.ts";
import { rebuildRecord } from "../../src/cluster/master/history/rebuild-record.ts";
import { ClusterDecoder, encodeCluster } from "../../src/cluster/master/state/cluster-snapshot.ts";
import { unpackFiles } from "../../src/cluster/master/state/packed-files.ts";
import { eventFromWire, eventToWire } from "../../src/cluster/rpc/wire/event.ts";
import { BenchWorker, LeaderBench } from "./support/leader-bench.ts";

const COUNTERS = { task: zeroTaskCounters(), user: {} };
const CALL = { method: "map", place: "job.ts:3", code: ".map(f)" };
const DESCRIPTION: StepDescription = { name: CALL, calls: [], inputs: [], outputs: [], steps: 1 };

function planMaps(bench: LeaderBench, maps: number, step: number, iteration = 1, hash = ""): void {
  const output = { kind: "files", path: "", uploads: undefined } as const;
  const label = { step, iteration };
  bench.plan(maps, 0, { label, output, work: "w", hash: `${step}.${iteration}${hash}` });
}

const jobOf = ({ machine }: LeaderBench) => [...machine.state.jobs.values()][0]!;
const say = (bench: LeaderBench, event: JobEvent) => bench.driverSays({ type: "event", event });

test("a snapshot keeps several running steps, and a failed one cancels the others", async () => {
  const bench = new LeaderBench();
  const worker = await BenchWorker.register(bench, "a", { slots: 2 });
  await bench.accept();
  for (const step of [0, 1]) planMaps(bench, 1, step);
  await expect.poll(() => worker.heard.filter(({ type }) => type === "assign")).toHaveLength(2);
  const decoder = new ClusterDecoder();
  for (const piece of encodeCluster(bench.machine.state)) decoder.push(piece);
  const [copy] = decoder.finish().jobs.values();
  expect(copy!.running.map(({ label }) => label.step)).toEqual([0, 1]);
  worker.rejects(await worker.assigned("map", 0));
  await bench.hears("step-failed");
  const statuses = [...bench.machine.state.scheduler.jobs.values()].map(({ status }) => status);
  expect(statuses).toEqual(["failed", "cancelled"]);
});

test("the next leader has the 100,000 files of an ended step, if it plans the same", async () => {
  const bench = new LeaderBench();
  const worker = await BenchWorker.register(bench, "a", { slots: 4, partitions: 0 });
  await bench.accept();
  planMaps(bench, 4, 0);
  const files = [0, 1, 2, 3].map((task) =>
    Array.from({ length: 25_000 }, (_, number) => ({
      ...{ output: 0, name: `map-${task}-0-${number}`, records: number, bytes: 7 * number },
      ...{ blockBytesMax: 0, crc32: "0123abcd", folder: `country=NO/customer=${number}` },
    })),
  );
  for (const task of [3, 1, 0, 2])
    worker.succeeds(await worker.assigned("map", task), 1, files[task]);
  await bench.hears("step-done");
  await bench.elect(5000);
  await turn();
  planMaps(bench, 4, 0);
  const { outcome } = bench.told.at(-1) as Extract<ToDriver, { type: "step-done" }>;
  expect(JSON.stringify(unpackFiles(outcome.files!)) === JSON.stringify(files.flat())).toBe(true);
  planMaps(bench, 4, 0, 1, "another plan");
  await expect.poll(() => jobOf(bench).abandoned).toHaveLength(1);
  expect(jobOf(bench).steps).toEqual([]);
});

test("the next leader has the summed rows and times of a step's operators", async () => {
  const bench = new LeaderBench();
  const worker = await BenchWorker.register(bench, "a", { slots: 2, partitions: 0 });
  await bench.accept();
  const [label, sizes] = [
    { step: 0, iteration: 1 },
    { mapTasks: 2, reduceTasks: 0, inputBytes: 0 },
  ];
  say(bench, { type: "step-started", ...label, ...sizes, description: DESCRIPTION });
  planMaps(bench, 2, 0);
  const times = { elapsedMs: 1, waitMs: 0, fetchMs: 0, gcMs: 0, writeMs: 0, endedAgoMs: 0 };
  const operators = [{ id: 3, rows: 5, micros: 70, groups: 2, skippedGroups: 1, skippedRows: 9 }];
  const metrics = { ...times, slot: 0, memoryBytes: 0, spills: 0, keys: [], operators };
  for (const task of [0, 1]) worker.succeeds(await worker.assigned("map", task), 1, [], 0, metrics);
  await bench.hears("step-done");
  say(bench, { type: "step-ended", ...label, counters: COUNTERS, elapsedMs: 0 });
  await turn();
  await bench.elect(5000);
  const job = jobOf(bench);
  const run = { job, inputs: [], command: [], steps: job.steps, unended: [] };
  expect((await rebuildRecord(run, newSlice())).steps[0]!.operators).toEqual([
    { id: 3, rows: 10, micros: 140, groups: 4, skippedGroups: 2, skippedRows: 18 },
  ]);
});

test("a long repeat keeps its first and last rounds, and its end reaches clients", async () => {
  const bench = new LeaderBench();
  await bench.accept();
  const runRound = async (iteration: number): Promise<void> => {
    const label = { step: 0, iteration };
    const sizes = { mapTasks: 0, reduceTasks: 0, inputBytes: 0 };
    say(bench, { type: "step-started", ...label, ...sizes, description: DESCRIPTION });
    planMaps(bench, 0, 0, iteration);
    await turn();
    say(bench, { type: "step-ended", ...label, counters: COUNTERS, elapsedMs: 0 });
  };
  for (let iteration = 1; iteration <= 1500; iteration++) await runRound(iteration);
  await bench.elect(5000);
  await turn();
  for (const iteration of [1, 2, 1500]) await runRound(iteration);
  const steps = Array.from({ length: 30_000 }, (_, i) => ({
    step: 0,
    iteration: i + 1,
    counters: COUNTERS,
  }));
  const parts = [{ name: "day=1/part-00000.csv", records: 1, bytes: 2, crc32: "0123abcd" }];
  const result = {
    output: "/out",
    parts,
    counters: COUNTERS,
    steps,
    skippedRecords: 0,
    elapsedMs: 0,
  };
  say(bench, { type: "job-ended", ok: true, result });
  await turn();
  const job = jobOf(bench);
  const started = job.events.flatMap(({ event }) =>
    event.type === "step-started" ? event.iteration : [],
  );
  expect(started).toEqual([1, ...Array.from({ length: 1249 }, (_, i) => 252 + i)]);
  const { event } = eventFromWire("event", eventToWire(job.events.at(-1)!));
  expect(event).toMatchObject({ ok: true, result: { parts, steps: { length: 10_000 } } });
  const run = { job, inputs: [], command: [], steps: job.steps, unended: [] };
  expect((await rebuildRecord(run, newSlice())).steps.at(-1)).toMatchObject({ iteration: 1500 });
});

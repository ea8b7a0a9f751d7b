/**
 * The events and the record of a dataset's run: two steps at once, then rounds of three steps, and
 * a last step that writes two outputs.
 */

import { type Counters, zeroTaskCounters } from "../../../src/api/results/counters.ts";
import type {
  JobEvent,
  JobResult,
  StepDescription,
  StepInput,
  StepStarted,
} from "../../../src/api/results/report.ts";
import type { RunRecord } from "../../../src/history/run-record.ts";
import { RunRecorder } from "../../../src/history/run-recorder.ts";
import { jobResult, mapPhase, progress, reducePhase } from "../fake-process.ts";

const LINKS: StepInput = {
  kind: "files",
  name: "links",
  format: "csv()",
  files: 2,
  bytes: 90_000,
  columns: ["from", "to"],
};
const PAGES: StepInput = {
  kind: "files",
  name: "pages",
  format: "parquet()",
  files: 1,
  bytes: 10_000,
};
const LINES = [
  ["groupBy", 'const targets = links.groupBy("from").aggregate((of) => ({ to: of.list("to") }));'],
  ["map", "const start = pages.map(({ id }) => ({ id, rank: 1 }));"],
  ["leftJoin", 'const linked = ranks.leftJoin(targets, "id", "from");'],
  ["aggregate", 'const loose = linked.aggregate((of) => ({ rank: of.sum("rank") }));'],
  ["groupBy", '.groupBy("id")'],
  ["write", 'top: ranks.filter(({ rank }) => rank > 1).write({ format: "csv" }),'],
] as const;

/** Every step writes 1,000 records. */
function from(step: number, iteration = 1, kind: "step" | "side" = "step"): StepInput {
  return { kind, step, iteration, records: 1000, bytes: 8000 };
}

export function datasetStep(
  step: number,
  inputs: readonly StepInput[],
  more: Partial<StepDescription> = {},
): StepStarted {
  const [method, code] = LINES[step]!;
  const name = {
    method,
    code,
    place: `rank.ts:${step + 4}`,
    ...(step === 2 && { join: "shuffle" as const }),
  };
  return {
    ...{ type: "step-started", step, iteration: more.round?.number ?? 1 },
    ...{ mapTasks: 4, reduceTasks: /map|write/.test(method) ? 0 : 2, inputBytes: 100 * 2 ** 20 },
    description: { name, calls: [name], inputs, outputs: [], steps: 6, ...more },
  };
}

function wavesOf(times: number): StepStarted[][] {
  const waves = [[datasetStep(0, [LINKS]), datasetStep(1, [PAGES])]];
  for (let number = 1; number <= times; number++) {
    const round = { round: { number, times } };
    waves.push([datasetStep(2, [number === 1 ? from(1) : from(4, number - 1), from(0)], round)]);
    waves.push([datasetStep(3, [from(2, number)], round)]);
    waves.push([datasetStep(4, [from(2, number), from(3, number, "side")], round)]);
  }
  return [...waves, [datasetStep(5, [from(4, times), PAGES], { outputs: ["all", "top"] })]];
}

/** A file holds a record in every ten bytes. */
function countersOf({ description }: StepStarted): Counters {
  const task = { ...zeroTaskCounters(), REDUCE_OUTPUT_RECORDS: 1000, REDUCE_OUTPUT_BYTES: 8000 };
  for (const input of description!.inputs.filter(({ kind }) => kind !== "side")) {
    task.MAP_INPUT_RECORDS += input.kind === "files" ? input.bytes / 10 : input.records;
    task.MAP_INPUT_BYTES += input.bytes;
  }
  return { task, user: {} };
}

/** Each event with its time. A step takes about 20 ms. */
export function datasetEvents(rounds: number): [event: JobEvent, atMs: number][] {
  const facts = { files: 3, inputBytes: 100_000, partitions: 0, slots: 2, steps: 6 };
  const events: [JobEvent, number][] = [[{ type: "job-started", job: "rank.ts", ...facts }, 0]];
  const steps: JobResult["steps"][number][] = [];
  let nowMs = 0;
  for (const wave of wavesOf(rounds)) {
    const elapsedMs = 17 + ((7 * nowMs) % 11);
    for (const started of wave) events.push([started, nowMs]);
    nowMs += elapsedMs;
    for (const started of wave) {
      const label = { step: started.step, iteration: started.iteration };
      const reduce = { ...reducePhase(started.reduceTasks), tasks: started.reduceTasks };
      const ended = { ...label, counters: countersOf(started) };
      events.push([progress(mapPhase(100), reduce, label), nowMs]);
      events.push([{ type: "step-ended", ...ended, elapsedMs }, nowMs]);
      steps.push(ended);
    }
  }
  const parts = [
    { name: "all/part-00000.csv", records: 990, bytes: 7900, crc32: "00000000" },
    { name: "top/part-00000.csv", records: 10, bytes: 100, crc32: "00000000" },
  ];
  const result = jobResult({ parts, steps, elapsedMs: nowMs });
  return [...events, [{ type: "job-ended", ok: true, result }, nowMs]];
}

/** The record after the first `eventsMax` events. */
export function datasetRun(rounds: number, eventsMax = Infinity): RunRecord {
  let nowMs = 0;
  const command = ["sheaf", "run", "rank.ts"];
  const recorder = new RunRecorder(
    {
      id: "r-5d1",
      name: "rank",
      command,
      inputs: [],
      output: "out",
      memoryBytes: 2 ** 28,
      isLocal: true,
    },
    () => Date.UTC(2026, 0, 2) + nowMs,
  );
  for (const [event, atMs] of datasetEvents(rounds).slice(0, eventsMax)) {
    nowMs = atMs;
    recorder.event(event);
  }
  return recorder.read();
}

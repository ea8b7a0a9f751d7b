/**
 * Runs for the tests of the pages: one for each state that a page can show, with the findings that
 * the engine would find.
 */

import type { TaskCounter } from "../../../src/api/results/counters.ts";
import type { Failure, RecordOrigin } from "../../../src/api/results/failure.ts";
import { type AttemptRow, endMsOf } from "../../../src/history/attempt-table.ts";
import { findingsOf } from "../../../src/history/findings.ts";
import type { FailureGroup, RunRecord, StepRecord } from "../../../src/history/run-record.ts";
import { runRecord, stepRecord } from "../run-records.ts";
import { MB, MINUTE, partitionRecords, SECOND, Seeded, simulateStep } from "./simulate-step.ts";

/** The clock of the samples. */
export const SAMPLE_NOW_MS = Date.parse("2026-11-25T08:41:30+01:00");

const WORKERS = Array.from({ length: 10 }, (_, index) => ({
  name: `worker-${index + 1}`,
  slots: 8,
}));
const MASTERS = ["--masters", "master-1:7077,master-2:7077,master-3:7077"];

type Counted = Partial<Record<TaskCounter, number>>;

function atTime(time: string): number {
  return Date.parse(`2026-11-25T${time}+01:00`);
}

function elapsedOf(rows: readonly AttemptRow[]): number {
  return rows.reduce((last, row) => Math.max(last, endMsOf(row)), 0);
}

/** Of a step with a combiner, `combined` records travel; of others, all that `mapped` says. */
function countersOf(
  {
    records,
    bytes,
    mapped,
    each,
    groups,
    output = groups,
  }: Record<"records" | "bytes" | "mapped" | "each" | "groups", number> & {
    readonly output?: number;
  },
  combined?: number,
): Counted {
  const travelling = combined ?? mapped;
  return {
    MAP_INPUT_RECORDS: records,
    MAP_INPUT_BYTES: bytes,
    MAP_OUTPUT_RECORDS: mapped,
    MAP_OUTPUT_BYTES: mapped * each,
    COMBINE_INPUT_RECORDS: combined === undefined ? 0 : mapped,
    COMBINE_OUTPUT_RECORDS: combined ?? 0,
    MAP_OUTPUT_MATERIALIZED_BYTES: travelling * each,
    SPILLED_RECORDS: travelling,
    ...(groups > 0 && {
      REDUCE_INPUT_RECORDS: travelling,
      REDUCE_SHUFFLE_BYTES: travelling * each,
      REDUCE_INPUT_GROUPS: groups,
      REDUCE_OUTPUT_RECORDS: output,
      REDUCE_OUTPUT_BYTES: output * 50,
    }),
  };
}

/** A job of the cluster, with what follows from its steps. */
function clusterRun(
  name: string,
  time: string,
  steps: readonly StepRecord[],
  more: Partial<RunRecord> = {},
): RunRecord {
  const submittedMs = atTime(time);
  const last = steps.at(-1);
  const endedMs = submittedMs + (last === undefined ? 3000 : last.startMs + last.elapsedMs + 900);
  const first = steps[0]?.counters;
  const isLive = more.state === "running" || more.state === "waiting";
  const run = runRecord(steps, {
    name,
    submittedMs,
    isLocal: false,
    files: 212,
    output: `/data/reports/${name}`,
    inputs: ["/data/access"],
    memoryBytes: 256 * MB,
    command: [
      "sheaf",
      "run",
      `jobs/${name}.ts`,
      "/data/access",
      "-o",
      `/data/reports/${name}`,
      ...MASTERS,
    ],
    sums: {
      inputRecords: first?.MAP_INPUT_RECORDS ?? 0,
      inputBytes: first?.MAP_INPUT_BYTES ?? 0,
      outputRecords: last?.counters.REDUCE_OUTPUT_RECORDS ?? 0,
      outputBytes: last?.counters.REDUCE_OUTPUT_BYTES ?? 0,
    },
    ...more,
  });
  const { endedMs: _, ...open } = run;
  const whole = isLive ? open : { ...run, endedMs: more.endedMs ?? endedMs };
  const findings = findingsOf(whole);
  return { ...whole, findings, ...(findings[0] && { remark: findings[0].remark }) };
}

/** 10,000 maps, and one key with more than a third of all records. */
export function slowForOneKey(): RunRecord {
  const records = partitionRecords(48, 3_094_118_220, { 17: 0.381 });
  const rows = simulateStep({
    slots: 80,
    maps: 10_000,
    mapMs: 2620,
    reduceMs: records.map((own) => (own > 1e9 ? 15 * MINUTE : (own / 40e6) * MINUTE)),
    slownessOf: (slot) => (slot >> 3 === 8 ? 1.5 : 1),
    endOf: (task, attempt) => (attempt === 0 && task % 2500 === 311 ? "lost" : undefined),
  });
  const keys = [
    ...[["/health", 1_178_000_000, 17] as const, ["/", 69_000_000, 40] as const],
    ...[["/login", 36_000_000, 9] as const, ["", 9_900_000, 0] as const],
  ].map(([key, own, partition]) => ({ key, records: own, partition }));
  const step = stepRecord(rows, {
    name: "access-by-url",
    workers: WORKERS,
    elapsedMs: elapsedOf(rows) + 1400,
    keys,
    partitions: { records, bytes: records.map((own) => own * 45) },
    counters: countersOf({
      records: 3_094_136_424,
      bytes: 623 * 1024 * MB,
      mapped: 3_094_118_220,
      each: 45,
      groups: 8_204_117,
    }),
    failures: [
      groupOf(rows, "lost", { message: "worker-4 closed the stream: ECONNRESET", retry: true }),
    ],
  });
  return clusterRun("access-by-url", "01:00:04", [step], {
    id: "j-71c0a94be2d85f36",
    userCounters: { "unparsable lines": 18_204 },
    warnings: ["worker-9 was 1.5 times slower than the others at maps. Nothing failed there."],
  });
}

function groupOf(
  rows: readonly AttemptRow[],
  outcome: "failed" | "lost",
  { retry, ...failure }: Partial<Failure> & { readonly retry: boolean },
): FailureGroup {
  const all = rows.filter((row) => row.outcome === outcome);
  const lastOf = (row: AttemptRow): boolean => row.attempt === 3;
  return {
    failure: {
      kind: outcome,
      code: outcome === "failed" ? "USER_CODE" : "THREAD_DIED",
      message: "",
      stack: "",
      codeFrame: undefined,
      record: undefined,
      logTail: "",
      ...failure,
    },
    count: all.length,
    attempts: all.slice(-100).map((row) => ({
      phase: row.phase,
      task: row.task,
      attempt: row.attempt,
      retry: retry || !lastOf(row),
    })),
  };
}

export const BAD_RECORD: RecordOrigin = {
  ordinal: 88_213,
  file: "/data/events/2026-11-24/web-3.ndjson",
  offset: 48_211_904,
  excerpt:
    '{"user":{"id":"u-88213"},"url":{"raw":"about:blank"},"time":1764030721118,"agent":"<b>Mozilla/5.0</b> (compatible)"}',
};

/** One record makes `map` throw, in all four attempts. */
export function failedInUserCode(): RunRecord {
  const rows = simulateStep({
    slots: 80,
    maps: 1848,
    mapMs: 9100,
    reduceMs: [],
    endOf: (task) => (task === 1204 ? "failed" : undefined),
  });
  const done = rows.filter(({ outcome }) => outcome === "succeeded").length;
  const failure = groupOf(rows, "failed", {
    message: "TypeError: Cannot read properties of undefined (reading 'split')",
    stack: "    at map (jobs/sessions.ts:31:30)",
    codeFrame: `  29 |   map(_position, event, emit) {
  30 |     const { user, url, time } = event;
> 31 |     const section = url.path.split("/")[1] ?? "";
     |                              ^
  32 |     emit([user.id, time], section);
  33 |   },`,
    record: BAD_RECORD,
    logTail: "reading web-3.ndjson\nsession gap: 30 min\n",
    retry: false,
  });
  const step = stepRecord(rows, {
    name: "sessions",
    state: "failed",
    workers: WORKERS,
    elapsedMs: elapsedOf(rows) + 900,
    maps: 1848,
    reduces: 32,
    failures: [failure],
    counters: countersOf({
      records: done * 214_000,
      bytes: done * 64 * MB,
      mapped: done * 214_000,
      each: 38,
      groups: 0,
    }),
  });
  return clusterRun("sessions", "01:30:02", [step], {
    id: "j-5e03d7f1b8a6c294",
    state: "failed",
    error: { code: "USER_CODE", message: failure.failure.message },
  });
}

/** Three maps fail, and will run again. */
export function runningAndFailing(): RunRecord {
  const elapsedMs = SAMPLE_NOW_MS - atTime("08:07:12");
  const rows = simulateStep({
    slots: 80,
    maps: 1550,
    mapMs: 124 * SECOND,
    garbage: 0.09,
    reduceMs: [],
    spills: 3,
    endOf: (task, attempt) =>
      [212, 607, 840].includes(task) && attempt < 3 ? "failed" : undefined,
    untilMs: elapsedMs,
  });
  const done = rows.filter(({ outcome }) => outcome === "succeeded").length;
  const step = stepRecord(rows, {
    name: "crawl-index",
    state: "running",
    workers: WORKERS,
    elapsedMs,
    maps: 1550,
    reduces: 32,
    counters: countersOf(
      {
        records: done * 20_840,
        bytes: done * 253 * MB,
        mapped: done * 7_616_000,
        each: 31,
        groups: 0,
      },
      done * 2_444_000,
    ),
    failures: [
      groupOf(rows, "failed", {
        message: "RangeError: Invalid time value",
        stack: "    at map (jobs/crawl-index.ts:44:38)",
        record: BAD_RECORD,
        retry: true,
        codeFrame: "> 44 |     const day = new Date(fetched).toISOString();",
      }),
    ],
  });
  return clusterRun("crawl-index", "08:07:12", [step], {
    id: "j-c4f81b6e02d97a35",
    state: "running",
    failingTasks: 3,
    progress: { map: { completed: done, tasks: 1550 }, reduce: { completed: 0, tasks: 32 } },
  });
}

/** Three steps, the last of which ran seven times. */
export function pipeline(): RunRecord {
  const steps: StepRecord[] = [];
  let startMs = 0;
  const add = (
    step: number,
    iteration: number,
    name: string,
    maps: number,
    mapMs: number,
  ): void => {
    const random = new Seeded(step + iteration);
    const pages = 18_204_117;
    const links = step === 1 ? pages : 402_118_204;
    const records = partitionRecords(16, links);
    const reduceMs = records.map(() => 11 * SECOND * random.around(0.1));
    const rows = simulateStep({ slots: 80, maps, mapMs, reduceMs, seed: step + iteration });
    const elapsedMs = elapsedOf(rows) + 300;
    const counted = { records: pages, bytes: 9100 * MB, mapped: links, each: 49, groups: pages };
    steps.push(
      stepRecord(rows, {
        step,
        iteration,
        name,
        workers: WORKERS,
        startMs,
        elapsedMs,
        partitions: { records, bytes: [] },
        counters: countersOf(counted),
      }),
    );
    startMs += elapsedMs;
  };
  add(0, 1, "graph", 480, 9000);
  add(1, 1, "start", 16, 8000);
  for (let iteration = 1; iteration <= 7; iteration++) add(2, iteration, "rank", 16, 17_000);
  const userCounters = { dangling: 412_204_118_220, moving: 0, pages: 18_204_117 };
  return clusterRun("link-graph", "02:00:03", steps, { id: "j-2ad96c70e41fb385", userCounters });
}

/** One map and one reduce, in a fifth of a second, on this machine. */
export function oneTask(): RunRecord {
  const rows = simulateStep({ slots: 1, maps: 1, mapMs: 118, reduceMs: [40] });
  const step = stepRecord(rows, {
    name: "word-count",
    workers: [{ name: "this machine", slots: 1 }],
    elapsedMs: 514,
    ...{
      partitions: { records: [412], bytes: [4102] },
      keys: [{ key: "the", records: 25, partition: 0 }],
    },
    counters: countersOf({ records: 180, bytes: 11_204, mapped: 1904, each: 14, groups: 412 }, 412),
  });
  return clusterRun("word-count", "08:21:09", [step], {
    id: "r-9b17f3e5046dc8a2",
    isLocal: true,
    files: 3,
    command: "sheaf run word-count.ts notes/ -o counts".split(" "),
    inputs: ["notes/"],
    output: "counts",
  });
}

/** 200,000 maps on 320 slots. */
export function manyTasks(): RunRecord {
  const workers = [
    ...WORKERS,
    ...Array.from({ length: 30 }, (_, index) => ({ name: `spot-${index + 1}`, slots: 8 })),
  ];
  const records = partitionRecords(320, 22e9, { 88: 0.004 });
  const rows = simulateStep({
    slots: 320,
    maps: 200_000,
    mapMs: 17 * SECOND,
    reduceMs: records.map((own) => own / 110_000),
    endOf: (task, attempt, slot) =>
      attempt === 0 && slot % 97 > 88 && task % 9000 < 100 ? "lost" : undefined,
  });
  const step = stepRecord(rows, {
    name: "archive-2019",
    workers,
    elapsedMs: elapsedOf(rows) + 1400,
    partitions: { records, bytes: [] },
    counters: countersOf(
      { records: 61e9, bytes: 12e6 * MB, mapped: 61e9, each: 38, groups: 412e6 },
      22e9,
    ),
    failures: [groupOf(rows, "lost", { message: "The worker is gone.", retry: true })],
  });
  return clusterRun("archive-2019", "01:02:40", [step], { id: "j-e6a50d183c7b92f4" });
}

/** Those of which only little is known. */
export function runsWithoutSteps(): RunRecord[] {
  return [
    clusterRun("daily-totals", "08:39:00", [], {
      id: "j-1000000000000001",
      state: "waiting",
      waits: "for a slot: 72 of 80 are busy",
    }),
    clusterRun("backfill-2025", "08:12:10", [], {
      id: "j-1000000000000002",
      state: "waiting",
      priority: -10,
      waits: "for jobs of a higher priority",
    }),
    clusterRun("export-users", "04:00:02", [], {
      id: "j-1000000000000003",
      state: "failed",
      error: {
        code: "STORE_DENIED",
        message:
          "Cannot write s3://exports/users: https://s3.example says that the session has expired. Get new credentials, and run the job again.",
      },
    }),
    clusterRun("join-orders", "05:00:01", [], { id: "j-1000000000000004", state: "cancelled" }),
  ];
}

/** All of them, the latest first, with earlier runs of two of them. */
export function sampleRuns(): RunRecord[] {
  const random = new Seeded(3);
  const earlier = ["access-by-url", "sessions", "crawl-index"].flatMap((name, index) =>
    Array.from({ length: 19 }, (_, days): RunRecord => {
      const submittedMs = atTime(`0${index + 1}:00:04`) - (days + 1) * 24 * 60 * MINUTE;
      const endedMs = submittedMs + 7 * MINUTE * (1 + index) * random.around(0.07);
      const id = `j-2${index}000000000000${String(days).padStart(2, "0")}`;
      const hasFailed = random.next() < 0.06;
      return clusterRun(name, "01:00:00", [], {
        id,
        submittedMs,
        endedMs,
        state: hasFailed ? "failed" : "succeeded",
        ...(hasFailed && { error: { code: "NO_SPACE", message: "The disk is full." } }),
        sums: { inputRecords: 2e9, inputBytes: 4e11, outputRecords: 8e6, outputBytes: 4e8 },
      });
    }),
  );
  const all = [
    ...[slowForOneKey(), failedInUserCode(), runningAndFailing(), pipeline(), oneTask()],
    ...[manyTasks(), ...runsWithoutSteps(), ...earlier],
  ];
  return all.sort((a, b) => b.submittedMs - a.submittedMs);
}

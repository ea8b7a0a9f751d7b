import { describe, expect, it } from "vitest";
import { datasetStep } from "../../test/support/pages/sample-dataset.ts";
import { attemptRow, plainText, runRecord, stepRecord } from "../../test/support/run-records.ts";
import type { Failure } from "../api/results/failure.ts";
import { findingsOf } from "./findings.ts";
import type { RunRecord, StepRecord } from "./run-record.ts";

const MB = 1024 * 1024;

/** Rule and text of each finding. */
function told(run: RunRecord): string[] {
  return findingsOf(run).map(({ rule, sentences }) =>
    [rule, ...sentences.map(plainText)].join(" | "),
  );
}

/** Four reduces, one in each slot, that take this many seconds. */
function reducesOf(seconds: readonly number[], step: Partial<StepRecord>): StepRecord {
  const rows = seconds.map((s, task) =>
    attemptRow({ phase: "reduce", slot: task, task, runMs: s * 1000 }),
  );
  return stepRecord(rows, step);
}

describe("findingsOf", () => {
  it("finds nothing in a run whose slots were all busy", () => {
    const records = [100, 110, 90, 100];
    const step = reducesOf([10, 9.5, 9.8, 10], { partitions: { records, bytes: records } });
    expect(told(runRecord([step]))).toEqual([]);
  });

  it("names the key because of which one reduce ran alone", () => {
    const partitions = { records: [100, 4000, 90, 100], bytes: [] };
    const keys = [{ key: "/health", records: 3900, partition: 1 }];
    const run = runRecord([reducesOf([2, 10, 2, 2], { partitions, keys })]);
    expect(told(run)).toEqual([
      "hot-key | One key took 8.0 s of the 10 s. | /health has 91 % of all records: reduce 1 " +
        "worked on them alone, while 3 slots were idle. | If its values can be added up or " +
        "combined, add combine to the job: then each map sends one value of the key.",
    ]);
  });

  it("counts the rows of lists for the share of a key", () => {
    const partitions = { records: [1, 40, 1, 1], bytes: [] };
    const step = reducesOf([2, 10, 2, 2], { partitions });
    const counters = { ...step.counters, REDUCE_INPUT_RECORDS: 4300 };
    const toldFor = (records: number) =>
      told(runRecord([{ ...step, counters, keys: [{ key: "a", records, partition: 1 }] }]))[0];
    expect(toldFor(3900)).toContain("a has 91 % of all records");
    expect(toldFor(100)).toMatch(/^skewed-partition/);
  });

  it("names a hot key once, though it is also the key that took longest", () => {
    const partitions = { records: [100, 4000, 90, 100], bytes: [] };
    const keys = [{ key: "/health", records: 3900, partition: 1 }];
    const slowestRecord = {
      phase: "reduce",
      task: 1,
      elapsedMs: 10_000,
      record: undefined,
    } as const;
    const run = runRecord([reducesOf([2, 10, 2, 2], { partitions, keys, slowestRecord })]);
    expect(findingsOf(run)).toMatchObject([{ rule: "hot-key" }]);
  });

  it("names the partition if no single key is the cause", () => {
    const partitions = { records: [100, 4000, 90, 100], bytes: [] };
    const run = runRecord([reducesOf([2, 10, 2, 2], { partitions })]);
    expect(told(run)).toEqual([
      "skewed-partition | One partition took 8.0 s of the 10 s. | Partition 1 has 40 times the " +
        "records of the median: its reduce task worked alone, while 3 slots were idle. | More " +
        "partitions (-R) or another partitioner spread its keys.",
    ]);
  });

  it("says nothing of a large partition that ended with the others", () => {
    const partitions = { records: [100, 4000, 90, 100], bytes: [] };
    expect(told(runRecord([reducesOf([10, 10, 10, 10], { partitions })]))).toEqual([]);
  });

  it("says how much memory the maps would have needed", () => {
    const maps = [0, 1, 2, 3].map((slot) =>
      attemptRow({ slot, task: slot, runMs: 10_000, spills: 3 }),
    );
    const counters = {
      MAP_OUTPUT_RECORDS: 1e7,
      SPILLED_RECORDS: 2e7,
      MAP_OUTPUT_MATERIALIZED_BYTES: 1200 * MB,
    };
    const run = runRecord([stepRecord(maps, { counters })], { memoryBytes: 64 * MB });
    expect(told(run)).toEqual([
      "spills | The map tasks did not fit in slot memory. | They filled their 64 MB 12 " +
        "times, and 1.2 GB were written and read once more to merge them. | With --memory 256MB " +
        "the output of a task fits in memory.",
    ]);
  });

  it("names spills on a slow machine, and not the few of a long run", () => {
    const runOf = (runMs: number): RunRecord => {
      const maps = [0, 1, 2, 3].map((slot) => attemptRow({ slot, task: slot, runMs, spills: 2 }));
      const counters = {
        MAP_OUTPUT_RECORDS: 6e6,
        SPILLED_RECORDS: 12e6,
        MAP_OUTPUT_MATERIALIZED_BYTES: 600 * MB,
      };
      return runRecord([stepRecord(maps, { counters })], { submittedMs: 0, endedMs: runMs });
    };
    expect(findingsOf(runOf(15_000))).toMatchObject([{ rule: "spills" }]);
    expect(findingsOf(runOf(600_000))).toEqual([]);
  });

  it("names the flag that gives all slots work", () => {
    const maps = [attemptRow({ runMs: 9000 })];
    const counters = { MAP_INPUT_BYTES: 60 * MB };
    expect(told(runRecord([stepRecord(maps, { counters })]))).toEqual([
      "few-tasks | The map phase used 1 of 4 slots. | It had 1 task, and a task runs in one slot. " +
        "| With --split-size 15MB there is work for all of them, if the files can be split: gzip " +
        "files cannot.",
    ]);
    const reduces = [attemptRow({ phase: "reduce", runMs: 9000 })];
    expect(told(runRecord([stepRecord(reduces)]))[0]).toContain("With -R 4 there is work");
  });

  it("does not advise more partitions for one key", () => {
    const reduces = [attemptRow({ phase: "reduce", runMs: 9000 })];
    const counters = { REDUCE_INPUT_GROUPS: 1, REDUCE_INPUT_RECORDS: 1e6 };
    const [finding] = told(runRecord([stepRecord(reduces, { counters })]));
    expect(finding).toContain("It had 1 key, and a key is reduced in one slot.");
    expect(finding).not.toContain("-R");
  });

  it("advises one size of splits if maps spill and slots are idle", () => {
    const maps = [attemptRow({ runMs: 9000, spills: 2 })];
    const counters = {
      MAP_INPUT_BYTES: 400 * MB,
      MAP_OUTPUT_RECORDS: 6e6,
      SPILLED_RECORDS: 12e6,
      MAP_OUTPUT_MATERIALIZED_BYTES: 600 * MB,
    };
    const sizes = told(runRecord([stepRecord(maps, { counters })])).map(
      (text) => /--split-size \w+/.exec(text)?.[0],
    );
    expect(sizes).toEqual(["--split-size 100MB", "--split-size 100MB"]);
  });

  it("advises partitions, and no size of splits, for the maps of a later step", () => {
    const step = stepRecord([attemptRow({ runMs: 9000 })], { step: 1 });
    expect(told(runRecord([step]))[0]).toContain("-R 4 makes more of them");
  });

  it("names the record that a task has worked on for minutes", () => {
    const maps = [0, 1, 2, 3].map((slot) => attemptRow({ slot, task: slot, runMs: 10_000 }));
    const record = { ordinal: 7, file: "logs/a.log", offset: 12_345, excerpt: "" };
    const slowestRecord = { phase: "map", task: 2, elapsedMs: 200_000, record } as const;
    const step = stepRecord(maps, { slowestRecord, state: "running" });
    const { endedMs: _, ...running } = runRecord([step], { state: "running", silentMs: 200_000 });
    expect(told(running)).toEqual([
      "slow-record | Map 2 has worked on one record for 3 min 20 s. | It is in logs/a.log at " +
        "offset 12,345. | If it never ends, the task fails at --task-timeout; with --skip-bad-records 1 " +
        "the record is then left out.",
    ]);
  });

  describe("of a run that has lasted for hours", () => {
    const maps = [0, 1, 2, 3].map((slot) => attemptRow({ slot, task: slot, runMs: 7_200_000 }));
    const running = (elapsedMs: number, changes: Partial<RunRecord>): RunRecord => {
      const slowestRecord = { phase: "map", task: 2, elapsedMs, record: undefined } as const;
      const step = stepRecord(maps, { slowestRecord, state: "running", elapsedMs: 7_200_000 });
      const { endedMs: _, ...run } = runRecord([step], { state: "running", ...changes });
      return run;
    };

    it("names a record on which a task is stuck, though it is a small share of the time", () => {
      expect(told(running(90_000, { silentMs: 90_000 }))[0]).toContain("Map 2 has worked on one");
      expect(told(running(90_000, {}))).toEqual([]);
    });

    it("does not say that a task still works on a record that has ended", () => {
      expect(told(running(1_800_000, {}))[0]).toContain("One record took 30 min");
    });
  });

  it("names a worker whose maps take longer than those of the others", () => {
    const workers = ["a", "b", "c"].map((name) => ({ name, slots: 1 }));
    const maps = Array.from({ length: 30 }, (_, task) =>
      attemptRow({ task, slot: task % 3, runMs: task % 3 === 1 ? 2000 : 1000 }),
    );
    const run = runRecord([stepRecord(maps, { workers })]);
    expect(told(run)[0]).toMatch(/^slow-worker \| b was 2\.0 times slower at maps\./);
    const even = maps.map((row) => ({ ...row, runMs: 1000 }));
    expect(told(runRecord([stepRecord(even, { workers })]))).toEqual([]);
  });

  it("names the line where the job's function failed, and the flag that skips the record", () => {
    const failure: Failure = {
      kind: "failed",
      code: "USER_CODE",
      message: "TypeError: x is undefined\nmore",
      stack: "at map (jobs/sessions.ts:31:30)",
      codeFrame: undefined,
      record: { ordinal: 1, file: "a", offset: 2, excerpt: "b" },
      logTail: "",
    };
    const attempts = [0, 1].map((attempt) => ({
      phase: "map" as const,
      task: 4,
      attempt,
      retry: attempt === 0,
    }));
    const step = stepRecord([], { state: "failed", failures: [{ failure, attempts, count: 2 }] });
    expect(told(runRecord([step], { state: "failed" }))).toEqual([
      "failure | map threw at jobs/sessions.ts:31. | One record causes it, in 2 attempts of one " +
        "task. | Run it with --skip-bad-records 1 to leave the record out and keep it in _bad/.",
    ]);
  });

  it("adds up the costs of a step's iterations", () => {
    const turn = (iteration: number): StepRecord =>
      stepRecord([attemptRow({ phase: "reduce", runMs: 1000 })], { iteration, elapsedMs: 1000 });
    const run = runRecord([1, 2, 3, 4].map(turn));
    expect(findingsOf(run)).toMatchObject([{ rule: "few-tasks", costMs: 3000 }]);
  });
});

describe("findingsOf a dataset", () => {
  const described = (step: number) => {
    const { description } = datasetStep(step, []);
    return { step, description: description!, name: `rank.ts:${step + 4}` };
  };
  const keys = [{ key: "0", records: 3900, partition: 1 }];

  it("names the line of a hot key, and advises what a dataset can do", () => {
    const partitions = { records: [100, 4000, 90, 100], bytes: [] };
    const [words] = told(
      runRecord([reducesOf([2, 10, 2, 2], { ...described(2), partitions, keys })]),
    );
    expect(words).toMatch(/^hot-key .* That is at rank.ts:6\. .* filter it out before the join\.$/);
  });

  it("suspects no placeholder in a range join, whose only key may be empty", () => {
    const { description, ...step } = described(2);
    const name = { ...description.name, method: "rangeJoin" };
    const partitions = { records: [100, 4000, 90, 100], bytes: [] };
    const ranges = { ...step, description: { ...description, name }, partitions, keys };
    const [words] = told(runRecord([reducesOf([2, 10, 2, 2], ranges)]));
    expect(words).toMatch(/rangeJoin divides its work only by the key parts that must be equal/);
  });

  it("takes one task for enough in short rounds, a global aggregate, or beside another step", () => {
    const rounds = Array.from({ length: 100 }, (_, index) =>
      reducesOf([0.1], {
        ...described(4),
        iteration: index + 1,
        startMs: 100 * index,
        elapsedMs: 100,
      }),
    );
    expect(told(runRecord(rounds))).toEqual([]);
    expect(told(runRecord([reducesOf([10], described(3))]))).toEqual([]);
    const [one, other] = [
      reducesOf([10], described(0)),
      reducesOf([9.5, 9.5, 9.5, 9.5], described(4)),
    ];
    expect(told(runRecord([one, other]))).toEqual([]);
    expect(findingsOf(runRecord([one]))).toMatchObject([{ rule: "few-tasks" }]);
  });

  it("names an opaque function that takes most of a step, with its line and the reason", () => {
    const { description, ...step } = described(2);
    const scan = { id: 0, name: "scan", place: "" };
    const map = { id: 1, name: "map", place: "rank.ts:3", opaque: "it calls parse()" };
    const taking = (micros: number) => {
      const operators = [
        { id: 0, rows: 9, micros: 2e6 },
        { id: 1, rows: 9, micros },
      ];
      const more = {
        elapsedMs: 5000,
        description: { ...description, operators: [scan, map] },
        operators,
      };
      return told(runRecord([stepRecord([], { ...step, ...more })]));
    };
    expect(taking(8e6)[0]).toMatch(/rank.ts:3 map took 80 % of its step, about 4.0 s.*parse\(\)/);
    expect(taking(1e6)).toEqual([]);
    map.opaque = 'reads "byId", which may change';
    expect(taking(8e6)[0]).toContain("asMap");
  });

  it("names a join that multiplies records and its keys, however quick it was", () => {
    const joined = (JOIN_INPUT_RECORDS: number, JOIN_OUTPUT_RECORDS: number): string[] => {
      const counters = { MAP_INPUT_RECORDS: 4000, JOIN_INPUT_RECORDS, JOIN_OUTPUT_RECORDS };
      const { description, ...step } = described(2);
      const calls = Array(JOIN_INPUT_RECORDS > 4000 ? 2 : 1).fill(description.name);
      const run = runRecord([
        stepRecord([], { ...step, description: { ...description, calls }, keys, counters }),
      ]);
      return told({ ...run, endedMs: run.submittedMs + 500 });
    };
    const [words] = joined(4000, 2_000_000);
    expect(words).toContain("The join at rank.ts:6 made 2,000,000 records of 4,000, 500 times");
    expect(words).toContain("every pair of them: 0 has 3,900 records.");
    // A second join of the step passes all these records on.
    expect(joined(2_004_000, 4_000_000)).toEqual([words!.replace("join at", "joins at")]);
    expect(joined(4000, 12_000)).toEqual([]);
  });

  it("names a placeholder among the good keys of a large join", () => {
    const joined = (records: number, JOIN_OUTPUT_RECORDS: number) => {
      const counters = { MAP_INPUT_RECORDS: 3e6, JOIN_INPUT_RECORDS: 3e6, JOIN_OUTPUT_RECORDS };
      const step = stepRecord([], { ...described(2), keys: [{ records, partition: 0 }], counters });
      return findingsOf(runRecord([step])).map(({ rule }) => rule);
    };
    expect(joined(7500, 15e6)).toEqual(["multiplying-join"]);
    expect([...joined(20, 15e6), ...joined(2e6, 2.9e6)]).toEqual([]);
  });
});

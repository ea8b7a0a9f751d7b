/**
 * Decisions of a leader that depend on exact times, or that it makes a hundred thousand times. The
 * leader and its state machine are real; the tests control the workers and the log.
 */

import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { workerId, workerName } from "../../src/base/ids.ts";
import { LOSSES_MAX, WORKERS_MAX } from "../../src/base/limits.ts";
import { readLogs, watchJob } from "../../src/cluster/master/services/job-streams.ts";
import type { AnyAttemptRef } from "../../src/cluster/rpc/wire/attempt.ts";
import type { AttemptRef } from "../../src/engine/scheduler/command.ts";
import { register } from "../scheduler/support/commands.ts";
import { BenchWorker, LeaderBench } from "./support/leader-bench.ts";

const HOUR_MS = 3_600_000;
/** A piece of the input that a sample reads. */
const WINDOW = { split: { index: 0, segments: [], sizeBytes: 1 }, stride: 1 };

/** A job of one map and one reduce. `a` has completed the map and runs the reduce. */
async function reducing() {
  const bench = new LeaderBench();
  const a = await BenchWorker.register(bench, "a");
  await bench.submit(1, 1);
  a.succeeds(await a.assigned("map", 0));
  const first = await a.assigned("reduce", 0);
  return { bench, a, first };
}

/** The same, with a second attempt of the reduce on `b`. */
async function racing() {
  const { bench, a, first } = await reducing();
  const b = await BenchWorker.register(bench, "b");
  const second = { ...(first as AttemptRef), attempt: 1 as AttemptRef["attempt"] };
  bench.inject({ type: "assign-task", ...second, worker: workerId(b.life), backup: true });
  await b.assigned("reduce", 0, 1);
  return { bench, a, b, first, second: second as AnyAttemptRef };
}

const winnersOf = ({ told }: LeaderBench) =>
  told.flatMap((it) => (it.type === "won" && it.attempt.phase === "reduce" ? [it.attempt] : []));
const recorded = ({ heard }: BenchWorker, ref: AnyAttemptRef) =>
  heard.some(
    (it) =>
      it.type === "recorded" &&
      it.attempts.some(({ phase, attempt }) => phase === ref.phase && attempt === ref.attempt),
  );

describe("two attempts of a task that succeed in the same tick", () => {
  test.each([
    ["the first", 0],
    ["the second", 1],
  ] as const)("have one winner, %s to report, and count once", async (_, winner) => {
    const { bench, a, b, first, second } = await racing();
    const release = bench.holdLog();
    if (winner === 0) a.succeeds(first, 10);
    b.succeeds(second, 20);
    if (winner === 1) a.succeeds(first, 10);
    await turn();
    // Nothing is reported before it is in the log.
    expect(winnersOf(bench)).toEqual([]);
    release();
    const done = await bench.hears("step-done");
    expect(winnersOf(bench)).toEqual([{ phase: "reduce", task: 0, attempt: winner }]);
    const records = winner === 0 ? 10 : 20;
    expect(done).toMatchObject({
      outcome: {
        counters: { task: { REDUCE_INPUT_RECORDS: records }, user: { seen: 1 + records } },
      },
    });
    await turn();
    // No worker waits for this confirmation.
    expect(recorded(a, first) || recorded(b, second)).toBe(false);
    bench.pass(1);
    await turn();
    // Both workers may forget their reports now.
    expect(recorded(a, first)).toBe(true);
    expect(recorded(b, second)).toBe(true);
  });
});

test("a backup is reported as one, not as a retry, while it runs and when it loses", async () => {
  const { bench, a, b, first, second } = await racing();
  const [job] = bench.machine.state.jobs.keys();
  expect(bench.leader.progressOf(job!)[0]?.reduce).toMatchObject({ retries: 1, backups: 1 });
  b.loses(second);
  a.loses(first);
  await turn();
  const failed = bench.logged.flatMap((it) =>
    it.type === "record-event" && it.event.type === "attempt-failed" ? [it.event] : [],
  );
  expect(failed.map(({ attempt, backup }) => [attempt, backup])).toEqual([
    [1, true],
    [0, undefined],
  ]);
  // After two lost attempts, a task waits for a while.
  bench.pass(1000);
  await turn();
  expect(bench.leader.progressOf(job!)[0]?.reduce).toMatchObject({ retries: 2, backups: 1 });
  expect(bench.leader.progressOf(job!)[0]?.map).not.toHaveProperty("backups");
});

test.each([
  ["that says nothing, as in the log of an older master", {}, true],
  ["that wants them", { backups: true }, true],
  ["that wants none", { backups: false }, false],
])("a job %s gets backups: %o", async (_, spec, speculation) => {
  const bench = new LeaderBench();
  await bench.submit(1, 1, { spec });
  await turn();
  const begun = bench.logged.find(({ type }) => type === "begin-step");
  expect(begun).toMatchObject({ submit: { speculation } });
});

test.each(["a", "b"])("a reduce runs where most of its bytes are: on %s", async (most) => {
  const bench = new LeaderBench();
  for (const name of ["a", "b"]) {
    const regionBytes = name === most ? 400 : 40;
    await BenchWorker.register(bench, name, { works: true, regionBytes });
  }
  await bench.submit(2, 1);
  await bench.hears("step-done");
  const workers = (phase: string) =>
    bench.logged.flatMap((it) =>
      it.type === "assign-task" && it.phase === phase ? [it.worker] : [],
    );
  expect(workers("map").sort()).toEqual(["life-of-a", "life-of-b"]);
  expect(workers("reduce")).toEqual([`life-of-${most}`]);
});

test("a map that runs again after its worker's loss may skip its bad records again", async () => {
  const bench = new LeaderBench();
  const a = await BenchWorker.register(bench, "a");
  await bench.accept();
  bench.plan(1, 1, { skippedMax: 100 });
  a.succeeds(await a.assigned("map", 0), 1, undefined, 60);
  await a.assigned("reduce", 0);
  a.answersPings = false;
  const b = await BenchWorker.register(bench, "b");
  for (let i = 0; i < 7; i++) {
    bench.pass(1000);
    await turn();
  }
  await b.assigned("map", 0, 1);
  expect(b.heard.find(({ type }) => type === "assign")).toMatchObject({
    assignment: { skipsLeft: 100 },
  });
});

test("a lost worker cannot win, whatever it reports", async () => {
  const { bench, a, first } = await reducing();
  a.answersPings = false;
  const b = await BenchWorker.register(bench, "b");
  for (let i = 0; i < 7; i++) {
    bench.pass(1000);
    await turn();
  }
  const again = await b.assigned("map", 0, 1);
  a.succeeds(first, 10);
  await turn();
  expect(winnersOf(bench)).toEqual([]);
  b.succeeds(again);
  const second = await b.assigned("reduce", 0, 1);
  a.succeeds(first, 10);
  b.succeeds(second, 20);
  await bench.hears("step-done");
  expect(winnersOf(bench)).toEqual([{ phase: "reduce", task: 0, attempt: 1 }]);
});

test.each([
  ["usual", 5000, 10_000],
  ["long", 30_000, 35_000],
] as const)(
  "workers have time to find their leader silent, and then the next one: %s ping timeout",
  async (_, pingTimeoutMs, waitMs) => {
    const bench = new LeaderBench();
    await BenchWorker.register(bench, "a");
    const { live } = bench.machine.state.scheduler.workers;
    await bench.elect(pingTimeoutMs);
    const beganMs = bench.nowMs;
    bench.pass(waitMs);
    await turn();
    expect(live.size).toBe(1);
    bench.pass(1);
    await turn();
    expect(live.size).toBe(0);
    expect(bench.leader.roster.lost.get(workerName("a"))?.answeredMs).toBe(beganMs);
  },
);

test("a worker that answers no ping is declared lost within an interval after the timeout", async () => {
  const bench = new LeaderBench();
  const silent = await BenchWorker.register(bench, "a");
  const answering = await BenchWorker.register(bench, "b");
  const { live } = bench.machine.state.scheduler.workers;
  bench.pass(1000);
  await turn();
  silent.answersPings = false;
  for (let i = 0; i < 5; i++) {
    bench.pass(1000);
    await turn();
    expect(live.size).toBe(2);
  }
  bench.pass(1000);
  await turn();
  expect([...live.keys()]).toEqual([workerId(answering.life)]);
});

test("a leader that was suspended reads its workers' messages before it declares any lost", async () => {
  const bench = new LeaderBench();
  const [answering, silent, leaving] = [
    await BenchWorker.register(bench, "a"),
    await BenchWorker.register(bench, "b"),
    await BenchWorker.register(bench, "c"),
  ];
  const live = () => [...bench.machine.state.scheduler.workers.live.keys()];
  silent.answersPings = false;
  bench.sleep(60_000);
  // The worker has left the silent leader, and looks for another one.
  leaving.disconnects();
  await turn();
  const passSecond = async () => {
    bench.pass(1000);
    await turn();
  };
  // The workers may have been suspended too, so each has the usual time to answer.
  for (let i = 0; i < 5; i++) {
    await passSecond();
    expect(live()).toHaveLength(3);
  }
  await passSecond();
  expect(live()).toEqual([workerId(answering.life), workerId(leaving.life)]);
  for (let i = 0; i < 4; i++) {
    await passSecond();
    expect(live()).toHaveLength(2);
  }
  await passSecond();
  expect(live()).toEqual([workerId(answering.life)]);
});

test("a full cluster refuses new workers until one is lost", async () => {
  const bench = new LeaderBench();
  const { live } = bench.machine.state.scheduler.workers;
  for (let i = 0; i < WORKERS_MAX; i++) bench.inject(register(`w${i}`));
  const answerTo = async (name: string) => {
    const { heard } = await BenchWorker.register(bench, name);
    await turn();
    return heard;
  };
  expect(await answerTo("late")).toMatchObject([{ type: "refused", reason: "full" }]);
  expect(live.size).toBe(WORKERS_MAX);
  // A new incarnation of a worker replaces the old one.
  expect(await answerTo("w7")).toMatchObject([{ type: "registered" }]);
  bench.inject({ type: "lose-worker", worker: workerId("w0") });
  expect(await answerTo("late")).toMatchObject([{ type: "registered" }]);
  expect(live.size).toBe(WORKERS_MAX);
});

test.each([
  ["map", [], { type: "step-failed", jobFailure: { reason: "losses", failures: LOSSES_MAX } }],
  ["sample", [WINDOW], { type: "step-impossible", code: "NO_SPACE" }],
] as const)(
  "a %s that gets lost wherever it runs fails its job in the end, after each worker had it",
  async (phase, windows, end) => {
    const bench = new LeaderBench();
    const workers = [
      await BenchWorker.register(bench, "a"),
      await BenchWorker.register(bench, "b"),
    ];
    await bench.submit(1, 2, { windows });
    const took = new Set<BenchWorker>();
    for (let attempt = 0; attempt < LOSSES_MAX; attempt++) {
      expect(bench.told).toEqual([]);
      const assigned = workers.map(async (worker) => {
        return { worker, ref: await worker.assigned(phase, 0, attempt) };
      });
      // Longer than a task waits after failures.
      for (let i = 0; i < 12; i++) {
        bench.pass(1000);
        await turn();
      }
      const { worker, ref } = await Promise.race(assigned);
      took.add(worker);
      worker.loses(ref);
    }
    expect(await bench.hears(end.type)).toMatchObject(end);
    expect(JSON.stringify(bench.told)).toContain("no space is left");
    expect(took.size).toBe(2);
  },
);

const LAST = LOSSES_MAX - 1;
test.each([
  ["map", [], { type: "step-failed", jobFailure: { attempt: LAST }, worker: `w${LAST}` }],
  [
    "sample",
    [WINDOW],
    {
      type: "step-impossible",
      code: "THREAD_DIED",
      message: expect.stringContaining(`(last in attempt ${LAST}, on worker w${LAST})`),
    },
  ],
] as const)(
  "a %s that ends each worker which has it fails its job, and the last is named",
  async (phase, windows, end) => {
    const bench = new LeaderBench();
    await bench.submit(1, 2, { windows });
    for (let attempt = 0; attempt < LOSSES_MAX; attempt++) {
      expect(bench.told).toEqual([]);
      const worker = await BenchWorker.register(bench, `w${attempt}`);
      await worker.assigned(phase, 0, attempt);
      worker.disconnects();
      // Until the worker is declared lost, and longer than a task waits after that.
      for (let i = 0; i < 20; i++) {
        bench.pass(1000);
        await turn();
      }
    }
    expect(await bench.hears(end.type)).toMatchObject(end);
  },
);

test("a sample is not assigned again before its disconnected worker is declared lost", async () => {
  const bench = new LeaderBench();
  const a = await BenchWorker.register(bench, "a");
  await bench.submit(1, 2, { windows: [WINDOW] });
  await a.assigned("sample", 0);
  const b = await BenchWorker.register(bench, "b");
  a.disconnects();
  await turn();
  expect(b.heard.map(({ type }) => type)).toEqual(["registered"]);
  bench.inject({ type: "lose-worker", worker: workerId(a.life) });
  await b.assigned("sample", 0, 1);
});

test("a sample that was lost twice is retried after a delay", async () => {
  const bench = new LeaderBench();
  const a = await BenchWorker.register(bench, "a");
  await bench.submit(1, 2, { windows: [WINDOW] });
  a.loses(await a.assigned("sample", 0, 0));
  a.loses(await a.assigned("sample", 0, 1));
  const assigned = () => a.heard.filter(({ type }) => type === "assign").length;
  bench.pass(999);
  await turn();
  expect(assigned()).toBe(2);
  bench.pass(1);
  await turn();
  expect(assigned()).toBe(3);
});

test("no worker is declared lost because the wall clock jumps by an hour", async () => {
  const { bench, a, first } = await reducing();
  const before = bench.logged.length;
  for (const jumpMs of [HOUR_MS, -2 * HOUR_MS]) {
    bench.wallMs += jumpMs;
    for (let i = 0; i < 3; i++) {
      bench.pass(1000);
      await turn();
    }
  }
  expect(bench.logged.slice(before)).toEqual([]);
  a.succeeds(first);
  await bench.hears("step-done");
  expect(winnersOf(bench)).toEqual([{ phase: "reduce", task: 0, attempt: 0 }]);
});

test("progress is reported at every tick, even if the wall clock jumps", async () => {
  const { bench } = await reducing();
  const [job] = bench.machine.state.jobs.keys();
  const { signal } = new AbortController();
  const events = watchJob(bench.leader, { job: job!, fromSequence: 1 }, signal);
  const nextProgress = async (): Promise<number> => {
    for (;;) {
      const { value } = await events.next();
      if (value.event.type === "progress") return value.timeMs;
    }
  };
  await nextProgress();
  for (const jumpMs of [HOUR_MS, -2 * HOUR_MS]) {
    bench.wallMs += jumpMs;
    const told = nextProgress();
    bench.pass(200);
    expect(await told).toBe(bench.wallMs);
  }
});

test.each([
  ["events", watchJob],
  ["logs", readLogs],
] as const)(
  "who follows the %s of a job at a leader that leads no more is told so",
  async (_, read) => {
    const { bench } = await reducing();
    const [job] = bench.machine.state.jobs.keys();
    const request = { job: job!, fromSequence: 1, phase: undefined, task: undefined, follow: true };
    const told: unknown[] = [];
    const over = (async () => {
      for await (const item of read(bench.leader, request, new AbortController().signal)) {
        told.push(item);
      }
    })();
    await bench.leader.close();
    await expect(over).rejects.toMatchObject({ code: "NOT_LEADER" });
    // Events that were committed earlier are still sent.
    if (read === watchJob) expect(told).toContainEqual(expect.objectContaining({ sequence: 1 }));
  },
);

test("a hundred thousand tiny splits are mapped, each by one attempt", async () => {
  const MAPS = 100_000;
  const bench = new LeaderBench();
  for (let i = 0; i < 8; i++) {
    await BenchWorker.register(bench, `w${i}`, { slots: 2, partitions: 2, works: true });
  }
  await bench.submit(MAPS, 2);
  await bench.hears("step-done");
  for (const type of ["assign-task", "succeed-attempt"]) {
    expect(bench.logged.filter((command) => command.type === type)).toHaveLength(MAPS + 2);
  }
});

/**
 * Regions that cannot be fetched: the worker reports the kind of failure to the leader, and
 * completes the attempt with the right bytes when it gets a new location.
 */

import { readFileSync, truncateSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { SheafError } from "../../src/base/error.ts";
import { attemptNumber } from "../../src/base/ids.ts";
import { attemptFileName } from "../../src/cluster/rpc/attempt-name.ts";
import type { AnyAttemptRef } from "../../src/cluster/rpc/wire/attempt.ts";
import type { FetchFailed, FetchFault } from "../../src/cluster/rpc/wire/from-worker.ts";
import {
  isOf,
  type MappedTask,
  type ScriptedJob,
  sourceOf,
  succeeded,
} from "../support/scripted-job.ts";
import { ScriptedMaster, type ScriptedSession } from "../support/scripted-master.ts";
import { ClusterFolder } from "./support/cluster-folder.ts";
import { calledOff, ScriptedSource, type Serve } from "./support/scripted-source.ts";
import { WorkerProcess } from "./support/worker-process.ts";

let folder: ClusterFolder;
let master: ScriptedMaster;
let processes: readonly WorkerProcess[];
/** `reader` reduces; `a` and `b` map. */
let reader: ScriptedSession;
let a: ScriptedSession;
let b: ScriptedSession;
let expected: string;

beforeAll(async () => {
  folder = new ClusterFolder();
  master = await ScriptedMaster.start();
  const names = ["reader", "a", "b"];
  processes = names.map((name) => new WorkerProcess(master, ["--slots", "2", "--name", name]));
  const sessions = await Promise.all(names.map(() => master.worker()));
  [reader, a, b] = names.map((name) => {
    return sessions.find(({ register }) => register.worker === name)!;
  }) as [ScriptedSession, ScriptedSession, ScriptedSession];
  expected = (await folder.expected("word-count.ts", 1))[0]!;
});
afterAll(async () => {
  for (const worker of processes) await worker[Symbol.asyncDispose]();
  await master.close();
  folder[Symbol.dispose]();
});

/** A job of one partition whose maps are completed on `a`, and its reduce attempt in the reader. */
interface Ready {
  readonly job: ScriptedJob;
  readonly maps: readonly MappedTask[];
  readonly reduce: AnyAttemptRef;
  /** Another attempt of map task 0, on `b`. */
  readonly again: MappedTask;
}

async function ready(on: ScriptedSession = a): Promise<Ready> {
  const job = await folder.plan(master, "word-count.ts", { partitions: 1 });
  for (const worker of [reader, a, b]) job.tell(worker);
  const maps = await Promise.all(job.splits.map((_, task) => job.map(on, task)));
  const again = await job.map(b, 0, 1);
  return { job, maps, again, reduce: job.assignReduce(reader, 0) };
}

/** The bytes of the one region of a map output on `a`. */
function bytesOf(job: ScriptedJob, { producer }: { readonly producer: AnyAttemptRef }): Buffer {
  return readFileSync(processes[1]!.path(`${job.id}/${attemptFileName(producer)}`));
}

/** Expects one report of a failure, and sends the other location of the region. */
async function mends(
  { job, again, reduce }: Ready,
  expecting: Partial<FetchFailed>,
): Promise<void> {
  const failed = await reader.hears("fetch-failed", isOf(reduce));
  expect(failed).toMatchObject({ ...expecting, attempt: reduce });
  await reader.pong();
  await reader.pong();
  const told = reader.heard.filter(
    ({ message }) => message.type === "fetch-failed" && isOf(reduce)(message),
  );
  expect(told).toHaveLength(1);
  job.locate(reader, 0, [again]);
  await succeeded(reader, reduce);
  expect(job.part(0)).toBe(expected);
}

describe("a region", () => {
  test("that its worker does not have is missing", async () => {
    const it = await ready();
    const [first, ...rest] = it.maps as [MappedTask, ...MappedTask[]];
    const missing = { ...first, ref: { ...first.ref, attempt: attemptNumber(9) } };
    it.job.locate(reader, 0, [missing, ...rest]);
    await mends(it, { producer: missing.ref, worker: a.register.worker, reason: "gone" });
  });

  test.each([
    ["is damaged", (bytes: Buffer) => bytes.fill(bytes[20]! ^ 1, 20, 21), "corrupt"],
    ["has a block of an impossible length", (bytes: Buffer) => bytes.fill(255, 0, 3), "corrupt"],
  ] as const)("that %s is corrupt, and never reduced", async (_what, damage, reason) => {
    const it = await ready();
    const path = processes[1]!.path(`${it.job.id}/map-0-0`);
    const bytes = readFileSync(path);
    damage(bytes);
    writeFileSync(path, bytes);
    it.job.locate(reader, 0, it.maps);
    await mends(it, { producer: it.maps[0]!.ref, reason });
  });

  test("in a truncated file is corrupt", async () => {
    const it = await ready();
    truncateSync(processes[1]!.path(`${it.job.id}/map-0-0`), 30);
    it.job.locate(reader, 0, it.maps);
    await mends(it, { producer: it.maps[0]!.ref, reason: "corrupt" });
  });

  test("of the reducing worker itself is checked before it is reduced", async () => {
    const it = await ready(reader);
    const path = processes[0]!.path(`${it.job.id}/map-0-0`);
    const bytes = readFileSync(path);
    bytes[bytes.length - 1]! ^= 1;
    writeFileSync(path, bytes);
    it.job.locate(reader, 0, it.maps);
    const { incarnation } = reader;
    await mends(it, { reason: "corrupt", workerIncarnation: incarnation });
  });

  test("of the reducing worker itself is fetched over the network with --fetch-own", async () => {
    const flags = ["--slots", "2", "--name", "own", "--fetch-own"];
    await using _process = new WorkerProcess(master, flags);
    const own = await master.worker();
    const job = await folder.plan(master, "word-count.ts", { partitions: 1 });
    job.tell(own);
    const maps = await Promise.all(job.splits.map((_, task) => job.map(own, task)));
    const reduce = job.assignReduce(own, 0);
    // A worker reads its own regions from its disk, whatever address they have.
    await using elsewhere = await ScriptedSource.start(async function* () {});
    const { address } = elsewhere.source;
    const [first, ...rest] = maps as [MappedTask, ...MappedTask[]];
    job.locate(own, 0, [{ ...first, source: { ...first.source, address } }, ...rest]);
    await own.hears("fetch-failed", isOf(reduce));
    expect(elsewhere.requests.length).toBeGreaterThan(0);
    job.locate(own, 0, [await job.map(own, 0, 1)]);
    await succeeded(own, reduce);
    expect(job.part(0)).toBe(expected);
  });

  test("of an unreachable worker is unreachable", async () => {
    const it = await ready();
    const [first, ...rest] = it.maps as [MappedTask, ...MappedTask[]];
    const gone = await ScriptedSource.start(async function* () {});
    const { source } = gone;
    await gone[Symbol.asyncDispose]();
    it.job.locate(reader, 0, [{ ...first, source }, ...rest]);
    await mends(it, { reason: "unreachable", workerIncarnation: source.incarnation });
  });

  const FAULTS: readonly (readonly [string, (bytes: Buffer) => ReturnType<Serve>, FetchFault])[] = [
    [
      "that comes short has the wrong length",
      async function* (bytes) {
        yield bytes.subarray(0, bytes.length - 1);
      },
      "length",
    ],
    [
      "that never ends has the wrong length",
      async function* (bytes) {
        yield bytes;
        yield bytes;
      },
      "length",
    ],
    [
      "that its worker will not give is refused",
      // biome-ignore lint/correctness/useYield: it refuses before it has anything to give
      async function* () {
        throw new SheafError("ACCESS_DENIED", "Not to you.");
      },
      "refused",
    ],
  ];
  test.each(FAULTS)("%s", async (_what, serve, reason) => {
    const it = await ready();
    const [first, ...rest] = it.maps as [MappedTask, ...MappedTask[]];
    await using scripted = await ScriptedSource.start((request) => serve(bytesOf(it.job, request)));
    it.job.locate(reader, 0, [{ ...first, source: scripted.source }, ...rest]);
    await mends(it, { reason, producer: first.ref });
  });

  test("of a busy worker is requested again without a report", async () => {
    const it = await ready();
    await using scripted = await ScriptedSource.start(async function* (request) {
      if (scripted.requests.length < 3) throw new SheafError("LIMIT_REACHED", "Try again.");
      yield bytesOf(it.job, request);
    });
    const [first, ...rest] = it.maps as [MappedTask, ...MappedTask[]];
    it.job.locate(reader, 0, [{ ...first, source: scripted.source }, ...rest]);
    await succeeded(reader, it.reduce);
    expect(it.job.part(0)).toBe(expected);
    expect(scripted.requests).toHaveLength(3);
  });
});

describe("a reduce attempt", () => {
  test("requests all regions of a worker together, and again those that an earlier version leaves out", async () => {
    const it = await ready();
    await using scripted = await ScriptedSource.start(async function* (request) {
      yield bytesOf(it.job, request);
    });
    const { source } = scripted;
    it.job.locate(
      reader,
      0,
      it.maps.map((mapped) => ({ ...mapped, source })),
    );
    await succeeded(reader, it.reduce);
    expect(it.job.part(0)).toBe(expected);
    expect(it.maps.length).toBeGreaterThan(4);
    const asked = scripted.requests.map(({ more }) => 1 + more!.length);
    expect(asked).toEqual(it.maps.map((_, i) => it.maps.length - i));
  });

  test("leaves a slow worker if the region has a new location", async () => {
    const it = await ready();
    let wasCalledOff = false;
    await using slow = await ScriptedSource.start(async function* (request, signal) {
      yield bytesOf(it.job, request).subarray(0, 10);
      await calledOff(signal);
      wasCalledOff = true;
    });
    const [first, ...rest] = it.maps as [MappedTask, ...MappedTask[]];
    it.job.locate(reader, 0, [{ ...first, source: slow.source }, ...rest]);
    await slow.asked(1);
    it.job.locate(reader, 0, [it.again]);
    await succeeded(reader, it.reduce);
    expect(it.job.part(0)).toBe(expected);
    expect(wasCalledOff).toBe(true);
  });

  test("drops lost regions, and keeps the others", async () => {
    const it = await ready();
    const [first, second, third, ...rest] = it.maps as [
      MappedTask,
      MappedTask,
      MappedTask,
      ...MappedTask[],
    ];
    await using scripted = await ScriptedSource.start(async function* (request, signal) {
      if (request.producer.task === second.ref.task) await calledOff(signal);
      else yield bytesOf(it.job, request);
    });
    const { source } = scripted;
    it.job.locate(
      reader,
      0,
      [first, second, third].map((mapped) => ({ ...mapped, source })),
    );
    // After the first region has arrived, the second one is requested again, and its request stays
    // open.
    await scripted.asked(2);
    const lost = [first, second].map(({ ref }) => ({ mapTask: ref.task, mapAttempt: ref.attempt }));
    reader.say({ type: "lost-regions", job: it.job.id, regions: lost });
    it.job.locate(reader, 0, [second, ...rest]);
    await succeeded(reader, it.reduce);
    expect(it.job.part(0)).toBe(expected);
  });

  test("reports its missing regions again to a new leader", async () => {
    const it = await ready();
    const [first, ...rest] = it.maps as [MappedTask, ...MappedTask[]];
    const missing = { ...first, ref: { ...first.ref, attempt: attemptNumber(9) } };
    it.job.locate(reader, 0, [missing, ...rest]);
    const told = await reader.hears("fetch-failed", isOf(it.reduce));
    reader.end();
    reader = await master.worker();
    expect(await reader.hears("fetch-failed", isOf(it.reduce))).toEqual(told);
    it.job.locate(reader, 0, [it.again]);
    await succeeded(reader, it.reduce);
    expect(it.job.part(0)).toBe(expected);
  });

  test("fetches again if it gets the same location again", async () => {
    const it = await ready();
    const [first, ...rest] = it.maps as [MappedTask, ...MappedTask[]];
    await using scripted = await ScriptedSource.start(async function* (request) {
      const bytes = bytesOf(it.job, request);
      yield scripted.requests.length === 1 ? bytes.subarray(1) : bytes;
    });
    const there = { ...first, source: scripted.source };
    it.job.locate(reader, 0, [there, ...rest]);
    await reader.hears("fetch-failed", isOf(it.reduce));
    it.job.locate(reader, 0, [there]);
    await succeeded(reader, it.reduce);
    expect(it.job.part(0)).toBe(expected);
    expect(sourceOf(a).incarnation).toBe(first.source.incarnation);
  });
});

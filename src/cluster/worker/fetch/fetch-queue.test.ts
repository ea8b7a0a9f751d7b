import { describe, expect, test } from "vitest";
import { ManualClock, turn } from "../../../../test/support/manual-clock.ts";
import { SheafError } from "../../../base/error.ts";
import { attemptNumber, incarnation, jobId, taskIndex, workerName } from "../../../base/ids.ts";
import type { FetchFault } from "../../rpc/wire/from-worker.ts";
import { type FetchLimits, FetchQueue } from "./fetch-queue.ts";
import { RegionFile } from "./region-file.ts";
import {
  type FetchedRegions,
  type FetchRegions,
  regionFault,
  type WantedRegion,
} from "./wanted-region.ts";

function wanted(from: string, task: number): WantedRegion {
  return {
    source: { worker: workerName(from), incarnation: incarnation(from), address: "127.0.0.1:1" },
    producer: {
      job: jobId("j"),
      phase: "map",
      task: taskIndex(task),
      attempt: attemptNumber(0),
    },
    partition: 0,
    size: { lengthBytes: 10, records: 1, blockBytesMax: 10 },
  };
}

/** A fetch that runs until the test ends it. */
interface RunningFetch {
  /** The source and the map tasks of the regions, such as `w1-0-1`. */
  readonly name: string;
  readonly into: RegionFile;
  readonly signal: AbortSignal;
  /** Ends the fetch when the first `count` regions have arrived; all of them by default. */
  readonly arrive: (count?: number) => Promise<void>;
  /** Ends the fetch with an error about the region after the first `arrived` ones. */
  readonly fail: (fault: FetchFault, cause?: SheafError, arrived?: number) => Promise<void>;
}

class Network {
  readonly clock = new ManualClock();
  readonly running: RunningFetch[] = [];
  readonly queue: FetchQueue;

  /** Each fetch has one region unless `limits` say otherwise. */
  constructor(limits: Partial<FetchLimits> = {}) {
    const fetch: FetchRegions = (what, into, signal) =>
      new Promise<FetchedRegions>((resolve) => {
        const end = async (arrived: number, error?: unknown) => {
          this.running.splice(this.running.indexOf(running), 1);
          const regions = what.slice(0, arrived).map(({ size }) => {
            return { path: into.path, offset: 0, ...size };
          });
          resolve({ regions, error });
          await turn();
        };
        const [{ source }] = what;
        const running: RunningFetch = {
          name: `${source.worker}-${what.map(({ producer }) => producer.task).join("-")}`,
          into,
          signal,
          arrive: (count = what.length) => end(count),
          fail: (fault, cause, arrived = 0) => {
            const { code, message, data } = regionFault(what[arrived]!, fault, "it is so");
            return end(arrived, new SheafError(code, message, { data, cause }));
          },
        };
        this.running.push(running);
      });
    this.queue = new FetchQueue(fetch, this.clock, { regionsMax: 1, ...limits });
  }

  get names(): string[] {
    return this.running.map(({ name }) => name);
  }

  requester(name: string) {
    const requester = this.queue.requester(new RegionFile(name));
    const fetch = (what: WantedRegion) =>
      new Promise((resolve, reject) => {
        requester.fetch(what, (region, error) => (region ? resolve(region) : reject(error)));
      });
    /** Returns the function that cancels the fetch, which must not end. */
    const fetchToCancel = (what: WantedRegion) => requester.fetch(what, () => expect.unreachable());
    return { fetch, fetchToCancel };
  }
}

const BUSY = new SheafError("LIMIT_REACHED", "Try again.");

describe("a queue of fetches", () => {
  test.each([
    [5, ["w1-0", "w1-1", "w2-0", "w3-0", "w4-0"]],
    [99, ["w1-0", "w1-1", "w2-0", "w2-1", "w3-0", "w3-1", "w4-0", "w4-1"]],
  ])("runs at most %d fetches in all, and two from one worker", async (streamsMax, names) => {
    const network = new Network({ streamsMax, streamsPerSourceMax: 2 });
    const requester = network.requester("a");
    for (const from of ["w1", "w2", "w3", "w4"]) {
      for (const task of [0, 1, 2]) void requester.fetch(wanted(from, task));
    }
    await turn();
    expect(network.names.sort()).toEqual(names);
    await network.running[0]!.arrive();
    expect(network.running).toHaveLength(names.length);
  });

  test("serves attempts in turn, however many regions one of them needs", async () => {
    const network = new Network({ streamsMax: 2 });
    const [large, small] = [network.requester("large"), network.requester("small")];
    for (let task = 0; task < 100; task++) void large.fetch(wanted(`w${task}`, task));
    for (let task = 0; task < 3; task++) void small.fetch(wanted(`w${task}`, task));
    await turn();
    const order: string[] = [];
    for (let i = 0; i < 8; i++) {
      order.push(network.running[0]!.into.path);
      await network.running[0]!.arrive();
    }
    expect(order.filter((path) => path === "small")).toHaveLength(3);
  });

  test("resolves to the region, or rejects with the reason", async () => {
    const network = new Network();
    const requester = network.requester("a");
    const good = requester.fetch(wanted("w1", 0));
    const bad = requester.fetch(wanted("w1", 1));
    await turn();
    await network.running[0]!.arrive();
    await expect(good).resolves.toMatchObject({ path: "a", lengthBytes: 10 });
    const refusal = expect(bad).rejects.toMatchObject({ data: { fault: "gone" } });
    await network.running[0]!.fail("gone");
    await refusal;
  });

  test("asks a busy worker again after increasing pauses, and finally gives up", async () => {
    const network = new Network({ busyTriesMax: 3, restMsMin: 100, restMsMax: 300 });
    const outcome = network.requester("a").fetch(wanted("w1", 0));
    const refusal = expect(outcome).rejects.toMatchObject({ data: { fault: "refused" } });
    const rests: number[] = [];
    await turn();
    for (let tries = 0; tries < 3; tries++) {
      await network.running[0]!.fail("refused", BUSY);
      expect(network.running).toEqual([]);
      const restMs = network.clock.nextInMs!;
      rests.push(Math.round(restMs / 10) * 10);
      await network.clock.advance(restMs);
    }
    expect(rests).toEqual([100, 200, 300]);
    await network.running[0]!.fail("refused", BUSY);
    await refusal;
  });

  test.each([30, 40, 60])(
    "asks again although its clock runs on by %d ms at each look",
    async (ms) => {
      const network = new Network({ restMsMin: 100 });
      void network.requester("a").fetch(wanted("w1", 0));
      await turn();
      let nowMs = 0;
      network.clock.nowMs = () => (nowMs += ms);
      await network.running[0]!.fail("refused", BUSY);
      expect(network.running.length > 0 || network.clock.nextInMs !== undefined).toBe(true);
    },
  );

  test("pauses before it asks an unreachable worker again, and asks others meanwhile", async () => {
    const network = new Network({ streamsPerSourceMax: 1, restMsMin: 1000 });
    const requester = network.requester("a");
    const failing = requester.fetch(wanted("w1", 0));
    const refusal = expect(failing).rejects.toMatchObject({ data: { fault: "unreachable" } });
    for (const task of [1, 2]) void requester.fetch(wanted("w1", task));
    for (const task of [3, 4]) void requester.fetch(wanted("w2", task));
    await turn();
    expect(network.names).toEqual(["w1-0", "w2-3"]);
    await network.running[0]!.fail("unreachable");
    await refusal;
    expect(network.names).toEqual(["w2-3"]);
    await network.running[0]!.arrive();
    expect(network.names).toEqual(["w2-4"]);
    await network.clock.advance(1001);
    expect(network.names).toEqual(["w2-4", "w1-1"]);
    // It answers again, so no pause is needed.
    await network.running[1]!.arrive();
    expect(network.names).toEqual(["w2-4", "w1-2"]);
  });

  test("forgets cancelled fetches, both waiting and running", async () => {
    const network = new Network({ streamsMax: 1 });
    const requester = network.requester("a");
    const cancelRunning = requester.fetchToCancel(wanted("w1", 0));
    const cancelWaiting = requester.fetchToCancel(wanted("w1", 1));
    void requester.fetch(wanted("w1", 2));
    await turn();
    cancelWaiting();
    cancelRunning();
    expect(network.running[0]!.signal.aborted).toBe(true);
    await network.running[0]!.fail("unreachable");
    expect(network.names).toEqual(["w1-2"]);
  });

  test("fetches small regions of a worker together, and divides large ones among several fetches", async () => {
    const network = new Network({ regionsMax: 4, bytesMin: 30, streamsPerSourceMax: 2 });
    const [small, large] = [network.requester("small"), network.requester("large")];
    for (const task of [0, 1, 2]) void small.fetch(wanted("w1", task));
    for (const task of [0, 1, 2, 3, 4, 5]) void large.fetch(wanted("w2", task));
    await turn();
    expect(network.names).toEqual(["w1-0-1-2", "w2-0-1-2", "w2-3-4-5"]);
  });

  test("fetches missing regions again, and reports only the failed one", async () => {
    const network = new Network({ regionsMax: 9 });
    const requester = network.requester("a");
    const all = [0, 1, 2, 3].map((task) => requester.fetch(wanted("w1", task)));
    await turn();
    await network.running[0]!.arrive(1);
    expect(network.names).toEqual(["w1-1-2-3"]);
    const refusal = expect(all[2]).rejects.toMatchObject({ data: { fault: "gone" } });
    await network.running[0]!.fail("gone", undefined, 1);
    await refusal;
    expect(network.names).toEqual(["w1-3"]);
    await network.running[0]!.arrive();
    await Promise.all([all[0], all[1], all[3]]);
  });

  test("continues with the others if one region is cancelled", async () => {
    const network = new Network({ regionsMax: 9 });
    const requester = network.requester("a");
    const cancel = requester.fetchToCancel(wanted("w1", 0));
    const other = requester.fetch(wanted("w1", 1));
    await turn();
    cancel();
    expect(network.running[0]!.signal.aborted).toBe(true);
    await network.running[0]!.fail("unreachable");
    expect(network.names).toEqual(["w1-1"]);
    await network.running[0]!.arrive();
    await other;
  });
});

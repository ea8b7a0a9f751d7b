import type { EventEmitter } from "node:events";
import { beforeEach, expect, test, vi } from "vitest";
import { ManualClock } from "../../../../test/support/manual-clock.ts";
import { IDLE_MS } from "../../../engine/slot/warm-threads.ts";
import { DriverMemory } from "./driver-memory.ts";
import type { DriverData } from "./driver-message.ts";
import { DriverThreads } from "./driver-threads.ts";

const { started } = vi.hoisted(() => ({ started: [] as FakeWorker[] }));

interface FakeWorker extends EventEmitter {
  readonly told: unknown[];
  terminate(): Promise<void>;
}

vi.mock("node:worker_threads", async () => {
  const { EventEmitter } = await import("node:events");
  return {
    getEnvironmentData: () => undefined,
    setEnvironmentData: () => undefined,
    Worker: class extends EventEmitter {
      readonly told: unknown[] = [];
      readonly stdout = { resume: () => {} };
      readonly stderr = { resume: () => {} };

      constructor() {
        super();
        started.push(this);
      }

      postMessage(message: unknown): void {
        this.told.push(message);
      }

      async terminate(): Promise<void> {
        this.emit("exit", 1);
      }
    },
  };
});

let clock: ManualClock;
let threads: DriverThreads;
beforeEach(() => {
  started.splice(0);
  clock = new ManualClock();
  threads = new DriverThreads(new DriverMemory(), clock);
});

function drive(name: string) {
  const data = { spec: { name }, bundle: new Uint8Array(0) } as unknown as DriverData;
  const deaths: string[] = [];
  const thread = threads.drive(data, { onMessage: () => {}, onDeath: (how) => deaths.push(how) });
  const told = { type: "drive", data: { ...data, filesFolder: expect.any(String) } };
  return { thread, deaths, told };
}

test("the next job uses the thread that is ready", async () => {
  const first = drive("first");
  await clock.advance(IDLE_MS);
  expect(started.map(({ told }) => told)).toEqual([[first.told]]);
  await first.thread.close();
  await clock.advance(IDLE_MS);
  expect(started.map(({ told }) => told)).toEqual([[first.told], []]);
  const second = drive("second");
  expect(started.map(({ told }) => told)).toEqual([[first.told], [second.told]]);
});

test("no thread is started in advance while a job runs, nor after the end", async () => {
  const [first, second] = [drive("first"), drive("second")];
  await first.thread.close();
  await clock.advance(IDLE_MS);
  expect(started).toHaveLength(2);
  await threads.close();
  await second.thread.close();
  await clock.advance(IDLE_MS);
  expect(started).toHaveLength(2);
});

test("a thread that has died gets no job", async () => {
  await drive("first").thread.close();
  await clock.advance(IDLE_MS);
  started[1]!.emit("error", new Error("no"));
  started[1]!.emit("exit", 1);
  const { told, deaths } = drive("second");
  expect(started.map((worker) => worker.told.length)).toEqual([1, 0, 1]);
  expect(started[2]!.told).toEqual([told]);
  expect(deaths).toEqual([]);
});

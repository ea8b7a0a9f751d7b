import { once } from "node:events";
import type { Worker } from "node:worker_threads";
import { afterEach, describe, expect, it } from "vitest";
import { type SlotOptions, startThread, startThreadAhead } from "./start-thread.ts";

const OPTIONS: SlotOptions = { heapMiB: 256, argv: ["run", "job.ts"] };

describe("startThread", () => {
  const started: Worker[] = [];
  afterEach(async () => {
    await Promise.all(started.splice(0).map((worker) => worker.terminate()));
  });

  async function startAhead(): Promise<Worker> {
    const made = once(process, "worker");
    startThreadAhead(OPTIONS);
    return (await made)[0] as Worker;
  }

  function start(options = OPTIONS): Worker {
    const { worker } = startThread(options);
    // The source folder holds no built code for threads; the test does not need it.
    worker.on("error", () => {});
    started.push(worker);
    return worker;
  }

  /** Node's `once` would reject, because an error is emitted first. */
  const endOf = (worker: Worker) => new Promise((resolve) => worker.once("exit", resolve));

  it("returns the thread that was started in advance to the first caller with the same options", async () => {
    const ahead = await startAhead();
    expect(start({ ...OPTIONS }) === ahead).toBe(true);
    expect(start() === ahead).toBe(false);
  });

  it("returns several such threads in the order of their start", async () => {
    const ahead = [await startAhead(), await startAhead()];
    expect([start(), start()].map((worker) => ahead.indexOf(worker))).toEqual([0, 1]);
  });

  it("ends that thread if a caller needs another one", async () => {
    const ahead = await startAhead();
    const ended = endOf(ahead);
    expect(start({ ...OPTIONS, heapMiB: 512 }) === ahead).toBe(false);
    await ended;
  });

  it("does not return a thread that has ended", async () => {
    const ahead = await startAhead();
    await endOf(ahead);
    expect(start() === ahead).toBe(false);
  });
});

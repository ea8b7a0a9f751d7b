import { expect, test } from "vitest";
import { ManualClock } from "../../../test/support/manual-clock.ts";
import { IDLE_MS, WarmThreads } from "./warm-threads.ts";

interface NumberedThread {
  readonly number: number;
  isClosed: boolean;
}

function warmThreads(slots: number, processors = slots) {
  const started: NumberedThread[] = [];
  const clock = new ManualClock();
  const start = () => {
    const thread = { number: started.length, isClosed: false, close: async () => void close() };
    const close = () => {
      thread.isClosed = true;
    };
    started.push(thread);
    return thread;
  };
  return { started, clock, threads: new WarmThreads(slots, start, clock, processors) };
}

test("are started after an idle moment, and used once; without one, a new thread is started", async () => {
  const { started, clock, threads } = warmThreads(2);
  threads.idle();
  await clock.advance(IDLE_MS - 1);
  expect(started).toHaveLength(0);
  await clock.advance(1);
  expect(started).toHaveLength(2);
  const given = [threads.take(), threads.take(), threads.take()];
  expect(new Set(given).size).toBe(3);
  expect(started).toHaveLength(3);
});

test("are not started between two steps of a job", async () => {
  const { started, clock, threads } = warmThreads(2);
  threads.idle();
  await clock.advance(IDLE_MS / 2);
  threads.busy();
  await clock.advance(IDLE_MS);
  expect(started).toHaveLength(0);
});

test("are at most as many as there are slots", async () => {
  const { started, clock, threads } = warmThreads(2);
  for (let times = 0; times < 3; times++) {
    threads.idle();
    await clock.advance(IDLE_MS);
    if (times === 0) threads.take();
  }
  expect(started).toHaveLength(3);
});

test("are at most as many as there are processors", async () => {
  const { started, clock, threads } = warmThreads(1024, 2);
  threads.idle();
  await clock.advance(IDLE_MS);
  expect(started).toHaveLength(2);
});

test("end when they are closed, except those that were taken", async () => {
  const { started, clock, threads } = warmThreads(2);
  threads.idle();
  await clock.advance(IDLE_MS);
  const given = threads.take();
  threads.idle();
  await threads.close();
  threads.idle();
  await clock.advance(IDLE_MS);
  expect(started.map(({ isClosed }) => isClosed)).toEqual(
    started.map(({ number }) => number !== given.number),
  );
  expect(started).toHaveLength(2);
});

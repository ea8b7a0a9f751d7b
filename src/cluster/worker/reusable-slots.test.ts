/**
 * Which thread a slot keeps, for which jobs, and for how long. The tests control the threads.
 */

import { beforeEach, describe, expect, test } from "vitest";
import { ManualClock } from "../../../test/support/manual-clock.ts";
import { failedAnswer, NO_METRICS } from "../../../test/support/slot-answers.ts";
import type { Failure } from "../../api/results/failure.ts";
import type { JobBundle } from "../../engine/bundle/job-bundle.ts";
import type { SlotAnswer } from "../../engine/slot/slot-message.ts";
import type { AnyTaskSpec } from "../../engine/task/task-spec.ts";
import {
  type ReusableSlot,
  ReusableSlots,
  type SlotThread,
  type SlotUser,
  SPARE_MS,
} from "./reusable-slots.ts";

const WELL: SlotAnswer = {
  type: "succeeded",
  leftRunning: [],
  result: { kind: "sample", boundaries: [] },
  metrics: NO_METRICS,
};
const FAILURE: Failure = {
  kind: "failed",
  code: "USER_CODE",
  message: "Error: no",
  stack: "",
  logTail: "",
  codeFrame: undefined,
  record: undefined,
};
const SPEC = {} as AnyTaskSpec;

class AnsweringThread implements SlotThread {
  uncaughtFailure: Failure | undefined;
  lateEmits = 0;
  isClosed = false;
  answer = WELL;

  load(): void {}

  async run(): Promise<SlotAnswer> {
    return this.answer;
  }

  progress() {
    return { ordinal: 1, records: 2, bytes: 3, spills: 0, steps: 0, reading: 0, late: 0 };
  }

  async close(): Promise<void> {
    this.isClosed = true;
  }
}

let clock: ManualClock;
let threads: AnsweringThread[];
let slots: ReusableSlots;

beforeEach(() => {
  clock = new ManualClock();
  threads = [];
  slots = new ReusableSlots(2, startThread, clock);
});

function startThread(): AnsweringThread {
  const thread = new AnsweringThread();
  threads.push(thread);
  return thread;
}

function job(threadKey: string): SlotUser {
  return { threadKey, uncaughtError: undefined };
}

/** Takes a slot for an attempt; the slot prepares a thread. */
function sitDown(of: SlotUser): ReusableSlot {
  const slot = slots.take(of.threadKey)!;
  slot.prepare(of, () => {
    return { bundle: {} as JobBundle, params: {}, taskTimeoutMs: 1000 };
  });
  return slot;
}

/** A whole attempt. */
async function attempt(of: SlotUser, answer = WELL): Promise<void> {
  const slot = sitDown(of);
  threads.at(-1)!.answer = answer;
  await slot.run(SPEC);
  slot.giveBack();
}

const isClosed = () => threads.map((thread) => thread.isClosed);

describe("a thread whose job has ended", () => {
  test("is reused for the next step of the same run", async () => {
    await attempt(job("a"));
    slots.release("a");
    await clock.advance(SPARE_MS - 1);
    await attempt(job("a"));
    expect(threads).toHaveLength(1);
    // The slot is in use again.
    await clock.advance(2 * SPARE_MS);
    expect(isClosed()).toEqual([false]);
    expect(clock.nextInMs).toBeUndefined();
  });

  test("ends after a while", async () => {
    await attempt(job("a"));
    slots.release("a");
    await clock.advance(SPARE_MS);
    expect(isClosed()).toEqual([true]);
    expect(slots.take("a")!.key).toBeUndefined();
    expect(clock.nextInMs).toBeUndefined();
  });

  test("waits from the end of the last job that could have used it", async () => {
    await attempt(job("a"));
    slots.release("a");
    await clock.advance(SPARE_MS / 2);
    // A step that gave the thread no task.
    slots.release("a");
    const slot = sitDown(job("a"));
    await clock.advance(SPARE_MS);
    expect(isClosed()).toEqual([false]);
    slot.giveBack();
    slots.release("a");
    await clock.advance(SPARE_MS / 2);
    slots.release("a");
    await clock.advance(SPARE_MS - 1);
    expect(isClosed()).toEqual([false]);
    await clock.advance(1);
    expect(isClosed()).toEqual([true]);
  });

  test("is replaced before one whose job may need it", async () => {
    const slot = sitDown(job("a"));
    await attempt(job("b"));
    slot.giveBack();
    slots.release("b");
    await attempt(job("c"));
    expect(isClosed()).toEqual([false, true, false]);
  });

  test("is kept while another slot has no thread", async () => {
    await attempt(job("a"));
    slots.release("a");
    await attempt(job("b"));
    expect(isClosed()).toEqual([false, false]);
  });

  test.each<[string, SlotAnswer]>([
    ["has left something running", { ...WELL, leftRunning: ["Timeout"] } as SlotAnswer],
    ["has failed", failedAnswer(FAILURE)],
  ])("ends at once if an attempt there %s", async (_what, answer) => {
    await attempt(job("a"), answer);
    await attempt(job("a"));
    expect(isClosed()).toEqual([false]);
    slots.release("a");
    expect(isClosed()).toEqual([true]);
    expect(clock.nextInMs).toBeUndefined();
  });

  test("ends at once if the code has failed outside of a task, and the job is notified", async () => {
    const gone = job("a");
    await attempt(gone);
    threads[0]!.lateEmits = 1;
    slots.release("a");
    expect(gone.uncaughtError?.message).toContain("after");
    expect(isClosed()).toEqual([true]);
  });

  test("ends at once if no attempt has ended there", async () => {
    sitDown(job("a")).giveBack();
    slots.release("a");
    expect(isClosed()).toEqual([true]);
    expect(clock.nextInMs).toBeUndefined();
  });

  test("ends at once after the last step of its run", async () => {
    await attempt(job("a"));
    slots.release("a", true);
    expect(isClosed()).toEqual([true]);
  });

  test("is replaced if the code fails after the end of its job", async () => {
    await attempt(job("a"));
    slots.release("a");
    threads[0]!.uncaughtFailure = FAILURE;
    const next = job("a");
    await attempt(next);
    expect(next.uncaughtError).toBeUndefined();
    expect(isClosed()).toEqual([true, false]);
  });

  test("also ends if an attempt that took its slot never started", async () => {
    for (const isReleasedFirst of [true, false]) {
      const [mine, other] = [sitDown(job("a")), sitDown(job("b"))];
      await mine.run(SPEC);
      mine.giveBack();
      if (isReleasedFirst) slots.release("a");
      const taken = slots.take("c")!;
      expect(taken).toBe(mine);
      if (!isReleasedFirst) slots.release("a");
      await clock.advance(SPARE_MS);
      expect(threads.at(-2)!.isClosed).toBe(false);
      taken.giveBack();
      await clock.advance(SPARE_MS);
      expect(threads.at(-2)!.isClosed).toBe(true);
      other.giveBack();
      await slots.close();
    }
  });

  test("ends with the worker", async () => {
    await attempt(job("a"));
    slots.release("a");
    await slots.close();
    expect(isClosed()).toEqual([true]);
    expect(clock.nextInMs).toBeUndefined();
  });
});

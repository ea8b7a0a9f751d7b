import { setImmediate as turn } from "node:timers/promises";
import { expect, test } from "vitest";
import { jobId } from "../../../../base/ids.ts";
import { DriverQueue } from "./driver-queue.ts";

const FRESH = { isCancelled: false, hasRunningStep: false };

function jobs(count: number, atOnceMax: number) {
  const turns = new DriverQueue(atOnceMax);
  const driven: string[] = [];
  const ids = Array.from({ length: count }, (_, i) => jobId(`j${i}`));
  for (const id of ids) void turns.waitForTurn(id, FRESH).then(() => driven.push(id));
  return { turns, driven, ids };
}

test("jobs start in the order of their submission", async () => {
  const { turns, driven, ids } = jobs(5, 2);
  await turn();
  expect(driven).toEqual(["j0", "j1"]);
  expect(turns.isWaiting(ids[2]!)).toBe(true);
  turns.ended(ids[1]!);
  turns.ended(ids[3]!);
  turns.ended(ids[0]!);
  await turn();
  expect(driven).toEqual(["j0", "j1", "j2", "j4"]);
});

test("a cancelled job waits only for other cancelled ones", async () => {
  const { turns, driven, ids } = jobs(8, 1);
  for (const id of ids.slice(2)) turns.cancelled(id);
  await turn();
  expect(driven).toEqual(["j0", "j2", "j3", "j4", "j5"]);
  turns.ended(ids[2]!);
  await turn();
  expect(driven).toEqual(["j0", "j2", "j3", "j4", "j5", "j6"]);
  for (const id of ids.filter((_, i) => i !== 1 && i !== 7)) turns.ended(id);
  await turn();
  expect(driven.slice(6)).toEqual(["j7"]);
  turns.ended(ids[7]!);
  await turn();
  expect(driven.slice(7)).toEqual(["j1"]);
});

test("a job with a running step comes first", async () => {
  const { turns, driven, ids } = jobs(2, 1);
  const resumed = ["r0", "r1"].map(jobId);
  for (const id of resumed) {
    void turns.waitForTurn(id, { ...FRESH, hasRunningStep: true }).then(() => driven.push(id));
  }
  await turn();
  expect(driven).toEqual(["j0", "r0", "r1"]);
  for (const id of [ids[0]!, resumed[0]!]) turns.ended(id);
  await turn();
  expect(driven).toEqual(["j0", "r0", "r1"]);
  turns.ended(resumed[1]!);
  await turn();
  expect(driven).toEqual(["j0", "r0", "r1", "j1"]);
});

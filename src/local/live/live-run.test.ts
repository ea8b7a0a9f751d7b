import { afterEach, expect, test, vi } from "vitest";
import { MIB } from "../../base/limits.ts";
import { liveJob } from "../../engine/live/live-job.ts";
import { from } from "../../index.ts";
import { LiveRun } from "./live-run.ts";

afterEach(() => vi.restoreAllMocks());

/** Runs the query of one line on so many MiB, and tells whether it wanted threads. */
async function wantsThreads(mib: number, cpuMs: number): Promise<boolean> {
  vi.spyOn(process, "cpuUsage").mockReturnValue({ user: 1000 * cpuMs, system: 0 });
  const context = { files: undefined as never, warn: () => undefined, hasParts: false };
  const run = new LiveRun(liveJob(from([1]), "."), { output: "out" }, context);
  const started = run.copyForThreads(mib * MIB, true, () => {
    throw new Error("threads");
  });
  const wants = await started.then(() => false).catch(({ message }) => message === "threads");
  run.ended(cpuMs / 2);
  return wants;
}

test("a query on a large input stays in the caller's thread while its runs are quick", async () => {
  const runs = [
    [20, 700],
    [20, 50],
    [30, 50],
    [90, 1500],
    [90, 1500],
    [1, 10],
  ] as const;
  const found: boolean[] = [];
  for (const [mib, cpuMs] of runs) found.push(await wantsThreads(mib, cpuMs));
  expect(found).toEqual([true, false, false, true, true, false]);
});

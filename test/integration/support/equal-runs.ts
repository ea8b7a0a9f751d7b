/** Compares runs in threads with one of the sequential executor. */

import { expect } from "vitest";
import { RunFolder, type RunResult } from "./run-folder.ts";

/** Counters that do not depend on how the work was divided. */
export function stableCounters({ result }: RunResult, combines: boolean): unknown {
  const { task, user } = result.counters;
  const { MAP_INPUT_RECORDS, MAP_OUTPUT_RECORDS, REDUCE_INPUT_GROUPS, REDUCE_OUTPUT_RECORDS } =
    task;
  const reduceInput = combines ? "fewer" : task.REDUCE_INPUT_RECORDS;
  return {
    MAP_INPUT_RECORDS,
    MAP_OUTPUT_RECORDS,
    REDUCE_INPUT_GROUPS,
    REDUCE_OUTPUT_RECORDS,
    reduceInput,
    user,
  };
}

/**
 * Runs a job in this thread, and in other threads with two settings, and expects equal results.
 */
export async function expectEqual(
  source: string,
  input: string,
  splitBytes = 1024,
): Promise<RunResult> {
  using folder = new RunFolder({ "job.ts": source, "in/text.txt": input });
  const inline = await folder.run({ partitions: 3, inline: true, splitBytes });
  for (const setting of [
    { slots: 1, splitBytes: 1 << 20 },
    { slots: 2, splitBytes },
  ]) {
    const threads = await folder.run({ partitions: 3, ...setting });
    expect(threads.parts).toEqual(inline.parts);
    expect(stableCounters(threads, true)).toEqual(stableCounters(inline, true));
    expect(threads.result.steps.map(({ step, iteration }) => [step, iteration])).toEqual(
      inline.result.steps.map(({ step, iteration }) => [step, iteration]),
    );
  }
  return inline;
}

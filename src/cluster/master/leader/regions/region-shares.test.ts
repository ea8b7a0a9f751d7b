/**
 * How the bytes of a partition are spread over the workers, as maps complete and outputs are lost.
 */

import { expect, test } from "vitest";
import {
  assign,
  JOB,
  ref,
  register,
  submit,
  succeed,
} from "../../../../../test/scheduler/support/commands.ts";
import { zeroTaskCounters } from "../../../../api/results/counters.ts";
import { taskIndex } from "../../../../base/ids.ts";
import { apply } from "../../../../engine/scheduler/apply.ts";
import { columnsOf } from "../../../rpc/wire/region.ts";
import { emptyClusterState } from "../../state/cluster-state.ts";
import { keepResult, packResult } from "../../state/task-result.ts";
import { RegionShares } from "./region-shares.ts";

/** The result of a map with regions of these lengths. */
function resultOf(lengths: readonly number[]) {
  const regions = lengths.map((lengthBytes) => ({ lengthBytes, records: 1, blockBytesMax: 1 }));
  const nothing = { bad: [], skipped: 0, lastSkipped: undefined, log: "", leftRunning: [] };
  const counters = { task: zeroTaskCounters(), user: {} };
  const output = { kind: "map", regions: columnsOf(regions) } as const;
  return keepResult(packResult({ counters, spills: 0, output, ...nothing }));
}

/** Completes maps with these region lengths: `a` has run the first, `b` the others. */
function mapped(...lengths: readonly (readonly [number, number])[]) {
  const { scheduler } = emptyClusterState();
  const shares = new RegionShares();
  for (const command of [register("a"), register("b"), submit(lengths.length, 2)]) {
    apply(scheduler, command);
  }
  const job = scheduler.jobs.get(JOB)!;
  const winners = lengths.map((regions, task) => {
    const attempt = ref("map", task, 0);
    apply(scheduler, assign(attempt, task === 0 ? "a" : "b"));
    apply(scheduler, { ...succeed(attempt), result: resultOf(regions) } as ReturnType<
      typeof succeed
    >);
    const [winner] = job.map.tasks[task]!.attempts;
    shares.completed(job, winner!);
    return winner!;
  });
  const of = (partition: number) =>
    shares.of(JOB, taskIndex(partition)).map(({ worker, share }) => `${worker} ${share}`);
  return { shares, job, winners, of };
}

test("workers are sorted by their bytes of a partition, without those that have none", () => {
  const { shares, of } = mapped([100, 0], [200, 30], [100, 10]);
  expect(of(0)).toEqual(["b 0.75", "a 0.25"]);
  expect(of(1)).toEqual(["b 1"]);
  expect([0, 1].map((partition) => shares.bytesOf(JOB, taskIndex(partition)))).toEqual([400, 40]);
});

test("lost outputs and forgotten jobs do not count", () => {
  const { shares, job, winners, of } = mapped([100, 0], [200, 30], [100, 10]);
  shares.lost(job, winners[1]!);
  expect(of(0)).toEqual(["a 0.5", "b 0.5"]);
  shares.lost(job, winners[2]!);
  expect([of(0), of(1)]).toEqual([["a 1"], []]);
  shares.forget(JOB);
  expect(of(0)).toEqual([]);
  expect(shares.bytesOf(JOB, taskIndex(0))).toBe(0);
});

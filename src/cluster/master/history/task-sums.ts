/**
 * Adds up the counters of the completed tasks, and the records and bytes of each partition, for a
 * step that is still running or was aborted.
 */

import { type Counters, TASK_COUNTERS, zeroTaskCounters } from "../../../api/results/counters.ts";
import type { JobState } from "../../../engine/scheduler/state.ts";
import type { WorkSlice } from "../../consensus/replica/clock.ts";
import { addRegions, type PackedResult, unpackResult } from "../state/task-result.ts";

export interface TaskSums {
  readonly counters: Counters["task"];
  readonly partitions: { readonly records: number[]; readonly bytes: number[] };
}

/** Adding up more regions would take over half a second. The regions of later maps are left out. */
const REGIONS_MAX = 10_000_000;

export async function sumsOfTasks(step: JobState, slice: WorkSlice): Promise<TaskSums> {
  const counters = zeroTaskCounters();
  const partitions = { records: [], bytes: [] };
  const mapsMax = REGIONS_MAX / Math.max(1, step.reduce.count);
  for (const [phase, { tasks }] of [["map", step.map] as const, ["reduce", step.reduce] as const]) {
    for (const task of tasks) {
      if (task?.wasCompleted !== true) continue;
      const result = task.result as PackedResult;
      const counted = unpackResult(result).counters.task;
      for (const name of TASK_COUNTERS) counters[name] += counted[name];
      if (phase === "map" && task.index < mapsMax) addRegions(result, partitions);
      if (slice.isOver) await slice.pause();
    }
  }
  return { counters, partitions };
}

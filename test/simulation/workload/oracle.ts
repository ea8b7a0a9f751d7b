/**
 * The expected output of a job. The same functions are called in a simple loop that knows nothing
 * of tasks, attempts or machines. It also computes the counters itself, because the product's own
 * sums could hide an error.
 */

import type { Counters } from "../../../src/api/results/counters.ts";
import type { Numbers } from "../world/mounted-folder.ts";
import {
  GRAPH,
  inputOf,
  MAP_FILE_STEPS,
  MAPS_ONLY_STEP,
  mapCounters,
  mapOutputOf,
  reduceCounters,
  reduceOutputOf,
  type Workload,
} from "./workload.ts";

/** The output by partition, and the counters. */
export interface Expected {
  readonly parts: readonly Numbers[];
  readonly counters: Counters;
}

export function expectedOf(workload: Workload): Expected {
  const counted: Counters[] = [];
  let inputs: readonly Numbers[] = Array.from({ length: workload.maps }, (_, map) =>
    inputOf(workload, map),
  );
  /** Returns the files of a step. */
  const run = (step: number, splits: readonly Numbers[]): Numbers[] => {
    const outputs = splits.map((input) => mapOutputOf(workload, step, input));
    counted.push(...outputs.map((output, map) => mapCounters(splits[map]!, output)));
    const hasMapFiles = workload.isGraph && MAP_FILE_STEPS.includes(step);
    const mapFiles = hasMapFiles ? outputs.map((output) => output.flat()) : [];
    if (workload.isGraph && step === MAPS_ONLY_STEP) return mapFiles;
    const parts = Array.from({ length: workload.partitions }, (_, partition) => {
      const regions = outputs.map((output) => output[partition]!);
      const part = reduceOutputOf(regions);
      counted.push(reduceCounters(regions, part));
      return part;
    });
    return [...mapFiles, ...parts];
  };
  const [branches, [last]] = GRAPH;
  for (let step = 0; step < workload.steps; step++) {
    inputs = workload.isGraph
      ? run(
          last,
          branches.map((branch) => run(branch, inputs).flat()),
        )
      : run(step, inputs);
  }
  const task = totals(counted.map((each) => each.task)) as Counters["task"];
  return { parts: inputs, counters: { task, user: totals(counted.map((each) => each.user)) } };
}

/** The sum for each name, in the order in which the names first occurred. */
function totals(sets: readonly Readonly<Record<string, number>>[]): Record<string, number> {
  const all: Record<string, number> = {};
  for (const [name, count] of sets.flatMap((set) => Object.entries(set))) {
    all[name] = (all[name] ?? 0) + count;
  }
  return all;
}

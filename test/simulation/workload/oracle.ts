/**
 * The expected output of a job. The same functions are called in a simple loop that knows nothing
 * of tasks, attempts or machines. It also computes the counters itself, because the product's own
 * sums could hide an error.
 */

import type { Counters } from "../../../src/api/results/counters.ts";
import type { Numbers } from "../world/mounted-folder.ts";
import {
  inputOf,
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
  for (let step = 0; step < workload.steps; step++) {
    const outputs = inputs.map((input) => mapOutputOf(workload, step, input));
    counted.push(...outputs.map((output, map) => mapCounters(inputs[map]!, output)));
    inputs = Array.from({ length: workload.partitions }, (_, partition) => {
      const regions = outputs.map((output) => output[partition]!);
      const part = reduceOutputOf(regions);
      counted.push(reduceCounters(regions, part));
      return part;
    });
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

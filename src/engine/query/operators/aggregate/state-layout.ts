/** The doubles that each measure has in an entry of a partial aggregate's hash table. */

import type { MeasureKind } from "../../../../api/dataset/nodes.ts";
import type { Kernel } from "../../aggregates/aggregate.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";

/** The steps of the kernel's plan: a count, a value that may be missing, and lists of doubles. */
export const STEP = { COUNT: 1, CHOSEN: -1, CHOSEN_DATE: -2, SUM: 2, SQUARES: 5, DISTINCT: 8 };
const { COUNT, CHOSEN, SUM, SQUARES, DISTINCT } = STEP;
export const STEPS: Record<Kernel, readonly number[]> = {
  ...{ count: [COUNT], least: [CHOSEN], most: [CHOSEN], distinct: [DISTINCT] },
  ...{ sum: [COUNT, SUM], squares: [COUNT, SUM, SQUARES] },
};

export function stepsOf(kind: MeasureKind): readonly number[] {
  const { kernel, shuffles } = AGGREGATES[kind];
  return kernel ? STEPS[kernel] : shuffles ? STEPS.count : [];
}

export function initialOf(step: number): number[] {
  return step === CHOSEN ? [Number.NaN] : new Array<number>(step).fill(0);
}

/** Whether the accumulator of a measure may get values. */
export function accumulates(kind: MeasureKind): boolean {
  const { kernel, shuffles, takes } = AGGREGATES[kind];
  return !shuffles && (!kernel || takes === "keys");
}

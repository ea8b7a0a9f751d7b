/** Lets a large step write the output whose columns it infers (`physical/guessed-columns.ts`). */

import { MIB } from "../../../base/limits.ts";
import { type Settings, settingOf } from "../../../base/settings.ts";
import { guessingWriter } from "../../query/physical/guessed-columns.ts";
import type { Operator } from "../../query/physical/operators.ts";
import type { LabelledStep } from "../../query/physical/plan-graph.ts";
import { type DescribedGraph, rootsOf } from "./describe-step.ts";
import type { Stored } from "./step-tasks.ts";

/** Less is stored faster than it is sampled. */
const BYTES_MIN = 16 * MIB;

export interface RunStep extends LabelledStep {
  /** See `Stored`. So the parts are the same with and without a guess. */
  readonly keepsBorders?: boolean;
  /** See `Work`. Its outputs are then the records, their shapes and the writer. */
  readonly guesses?: boolean;
}

export function withGuess(
  step: LabelledStep,
  stored: ReadonlyMap<Operator, Stored>,
  { graph, inputs }: Omit<DescribedGraph, "bundle">,
  settings: Settings,
): RunStep {
  const writer = settings.partitions ? undefined : guessingWriter(graph, step);
  const root = writer && rootsOf(step, stored, inputs)[0]!;
  if (!root || ("files" in root ? root.weightBytes : root.bytes) < BYTES_MIN) return step;
  // A cached task may not depend on the sample, and a bad record may be skipped only once.
  const mayGuess = settings.cache === undefined && settingOf(settings, "skipBadRecords") === 0;
  if (!mayGuess || graph.isOptimized === false) return { ...step, keepsBorders: true };
  const [operators, outputs] = [
    [...step.operators, writer],
    [...step.outputs, writer],
  ];
  return { ...step, operators, outputs, keepsBorders: true, guesses: true };
}

/**
 * What a slot must know to run a step of a graph, as plain data: `StepPlan.work` is its JSON. The
 * slot builds the same graph as the planner, so operators are named by their ids.
 */

import type { InputFile } from "../../../api/input.ts";
import type { RunRegion } from "../../../files/commit/region.ts";
import type { Destination } from "../../../formats/records/destination.ts";
import { declaredType } from "../../../formats/rows/columns.ts";
import { structOf, UNKNOWN } from "../../../types/data-type.ts";
import { parseColumnType } from "../../../types/type-names.ts";
import type { EncodedPlan } from "../logical/serialize.ts";
import type { Rewrites } from "../physical/schema/rewrite.ts";

/** Records flow from the first operator to the second, as its parent with the index `port`. */
export type WorkLink = readonly [from: number, to: number, port: number];

export interface WorkInput {
  /** A source, or a stored operator. */
  readonly root: number;
  readonly isStored: boolean;
  readonly links: readonly WorkLink[];
}

/** The records of a `from(array)`, as the planner has them. See `planned-arrays.ts`. */
export interface PlannedArray {
  /** Its index among the graph's sources. */
  readonly source: number;
  readonly digest: string;
  readonly data: string | undefined;
}

/** Files that the planner's filters have ruled out. A task in another time zone checks them. */
export interface RuledOut {
  /** The planner's `localZone`. */
  readonly zone: string;
  /** For each source, its `borderingFiles`. */
  readonly files: readonly (readonly InputFile[])[];
}

export interface Work {
  readonly arrays?: readonly PlannedArray[];
  readonly ruledOut?: RuledOut;
  /** The kinds of all operators, as a hash. It shows whether the slot has the same graph. */
  readonly graph: number;
  /** The `projectionsHash` of `exchangedBy`. */
  readonly projections?: number;
  readonly destinations: readonly Destination[];
  readonly rewrites: Rewrites;
  /** Set if the optimizer has changed the logical plan. */
  readonly plan?: EncodedPlan | undefined;
  /** How often the planner has replaced that plan during the run. */
  readonly revision?: number;
  readonly isOptimized?: boolean | undefined;
  /** By `Split.input`. */
  readonly inputs: readonly WorkInput[];
  /**
   * The operators that get their records through the shuffle. Each has the *channel* of its index.
   */
  readonly shuffles: readonly number[];
  /** Set if the shuffle hashes its records instead of sorting them (`hash-shuffle/packs.ts`). */
  readonly isHashed?: boolean;
  /** The `tellingPathParts` of the splits that are sampled, unless it is 0. */
  readonly drawnPathParts?: number;
  /** Those joins among them with a stored side, whose keys are a runtime filter for the other. */
  readonly filtered?: readonly number[];
  /** The links in the reduce tasks. */
  readonly reduced: readonly WorkLink[];
  /** By `TaskFile.output`: an operator that writes parts or is stored, and where its files go. */
  readonly outputs: readonly { readonly id: number; readonly location: string }[];
  /** Set if the last output is written with the columns of a sample (`guessing-writer.ts`). */
  readonly guesses?: boolean;
  /** R, if the step has reduce tasks. */
  readonly partitions?: number;
  /**
   * Set by an audit: the records of parts are written as runs, which it can read. Tasks then take
   * no batches, whose sizes depend on timing.
   */
  readonly writesRuns?: boolean;
  /** The stored operators that each slot has whole. */
  readonly sides: readonly { readonly id: number; readonly runs: readonly RunRegion[] }[];
}

/** The operators whose records pass between threads in this step. */
export function exchangedBy({ inputs, shuffles, outputs, sides }: Work): number[] {
  const stored = inputs.flatMap(({ root, isStored }) => (isStored ? root : []));
  return [...stored, ...shuffles, ...[...outputs, ...sides].map(({ id }) => id)];
}

/** In the work of an earlier version, a destination has declared types in place of a schema. */
interface OldDestination {
  readonly fields?: readonly { readonly name: string; readonly type?: string }[];
}

/** Also reads what an earlier version has kept for `sheaf replay`. */
export function parseWork(text: string): Work {
  const work = JSON.parse(text) as Work;
  if (work.rewrites !== undefined) return work;
  const destinations = work.destinations.map((destination: Destination & OldDestination) => {
    const fields = destination.fields?.map(({ name, type = "json" }) => ({
      name,
      type: declaredType(parseColumnType(type)!.kind),
    }));
    return { ...destination, schema: fields ? structOf(fields) : UNKNOWN };
  });
  return { ...work, destinations, rewrites: { casts: {}, twins: [] } };
}

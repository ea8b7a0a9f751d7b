/** A `flatMap` from its expression: one loop stores its results, and notes the row of each. */

import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { Expression } from "../../expressions/expression.ts";
import type { ValueType } from "../../expressions/value-type.ts";
import type { Projection } from "../../physical/projections.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { compiledMap } from "./compiled-map.ts";
import { type FlatMapParts, flatMapParts } from "./rewrites/flat-map-parts.ts";
import type { LoopHost } from "./row-loop.ts";
import { mayCompareObjects } from "./writers/identities.ts";

/** The functions that follow in the task, and could see what this one has done. */
export interface Followers {
  readonly arePure: boolean;
  /** Set if none of them could tell an object from a copy. */
  readonly mayCopy: boolean;
  /** See `MapOptions`. */
  readonly mayFill?: boolean;
}

/** Compiled loops are kept by expression, so all tasks of a thread must get the same one. */
const known = new WeakMap<Expression, FlatMapParts | undefined>();

/**
 * Undefined for a function that must run as written. The results of one row share no object, so no
 * later function may change one, or keep it to compare.
 */
export function compiledFlatMap(
  e: Expression,
  host: LoopHost,
  { arePure, mayCopy, mayFill = false }: Followers,
  used: Projection = "all",
): ChangeBatch | undefined {
  if (!known.has(e)) known.set(e, flatMapParts(e));
  const parts = known.get(e);
  if (parts === undefined || (parts.gives === "listed" && !arePure)) return undefined;
  if (parts.copies && !mayCopy) return undefined;
  const takes = (record: ValueType) => !parts.copies || !mayCompareObjects(e, record);
  const map = compiledMap(parts.e, host, { mayCopy, mayFill, used, gives: parts.gives, takes });
  if (parts.gives === "guarded") return map;
  return (batch, base) => {
    const result = map(batch, base);
    if (result) noteFastPath("listed rows", result.rows.length);
    return result;
  };
}

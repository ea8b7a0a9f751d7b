/** A `flatMap` from its expression: one loop stores its results, and notes the row of each. */

import type { Batch } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { type Expression, resultOf } from "../../expressions/expression.ts";
import type { FieldUse } from "../../expressions/uses.ts";
import type { ValueType } from "../../expressions/value-type.ts";
import { has } from "../../expressions/walk.ts";
import type { Projection } from "../../physical/projections.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { hasObjects } from "../batches/columns.ts";
import { compiledMap } from "./compiled-map.ts";
import { type FlatMapParts, flatMapParts, sitesOf } from "./rewrites/flat-map-parts.ts";
import type { LoopHost } from "./row-loop.ts";
import { mayCompareObjects } from "./writers/identities.ts";

/** The functions that follow in the task, and could see what this one has done. */
export interface Followers {
  readonly arePure: boolean;
  /** Set if none of them could tell an object from a copy. */
  readonly mayCopy: boolean;
  /** See `MapOptions`. */
  readonly mayFill?: boolean;
  /** What they do with a result. */
  readonly use?: FieldUse;
}

/** Compiled loops are kept by expression, so all tasks of a thread must get the same one. */
const known = new WeakMap<Expression, FlatMapParts | undefined>();

/**
 * Undefined for a function that must run as written. The results of one row share no object, so no
 * later function may change one, or keep it to compare: they are all pure, or can reach none.
 */
export function compiledFlatMap(
  e: Expression,
  host: LoopHost,
  { arePure, mayCopy, mayFill = false, use = "kept" }: Followers,
  used: Projection = "all",
): ChangeBatch | undefined {
  if (!known.has(e)) known.set(e, flatMapParts(e));
  const parts = known.get(e);
  if (parts === undefined || (parts.copies && !mayCopy)) return undefined;
  const mustCheck = parts.gives === "listed" && !arePure;
  if (mustCheck && (has(e, "count") || !sitesOf(parts.e).every(isNewRecord))) return undefined;
  const takes = (record: ValueType) => !parts.copies || !mayCompareObjects(e, record);
  const map = compiledMap(parts.e, host, { mayCopy, mayFill, used, gives: parts.gives, takes });
  if (parts.gives === "guarded") return map;
  let isRefused = false;
  return (batch, base) => {
    const result = isRefused ? undefined : map(batch, base);
    isRefused ||= mustCheck && result !== undefined && mayKeepObject(result, use);
    if (result === undefined || isRefused) return undefined;
    noteFastPath("listed rows", result.rows.length);
    return result;
  };
}

function isNewRecord(site: Expression): boolean {
  return resultOf(site).kind === "object";
}

/** Whether later functions may change or keep an object within one of these records. */
function mayKeepObject({ names, columns, recordAt }: Batch, use: FieldUse): boolean {
  const mayKeep = (name: string) => {
    const own = typeof use === "object" ? use.get(name) : "kept";
    return own === "kept" || typeof own === "object";
  };
  if (recordAt !== undefined) return true;
  return names.some((name, at) => hasObjects(columns[at]!) && mayKeep(name));
}

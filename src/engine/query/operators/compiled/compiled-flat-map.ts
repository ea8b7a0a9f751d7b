/**
 * A `flatMap` as a guarded map (`flat-map-parts.ts`). If it may give several records for one, each
 * row is first repeated: for each item of its list, and for each record that is spelt out. Where
 * the list is no column, one loop computes it and stores the results (`flat-map-loops.ts`).
 */

import { type Batch, type Column, type Items, itemsOf } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { Expression } from "../../expressions/expression.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { asColumn, columnNamed, knownFieldsOf } from "../batches/columns.ts";
import { compiledFilter } from "./compiled-filter.ts";
import { compiledMap } from "./compiled-map.ts";
import { collectedOf } from "./flat-map-loops.ts";
import { type FlatMapParts, flatMapParts } from "./flat-map-parts.ts";
import { Repeater } from "./repeater.ts";
import type { LoopHost } from "./row-loop.ts";

/** The functions that follow in the task, and could see what this one has done. */
export interface Followers {
  /** Set if there are none. */
  readonly isLast: boolean;
  readonly arePure: boolean;
}

/** After so many batches in a row, rows are no longer repeated in vain. A single one may be odd. */
const REFUSALS_MAX = 8;

/** Compiled loops are kept by expression, so all tasks of a thread must get the same one. */
const known = new WeakMap<
  Expression,
  readonly [FlatMapParts | undefined, Expression | undefined]
>();

/**
 * Undefined for any other function. The results of a repeated row share no object, so no later
 * function may change one, or keep it to compare.
 */
export function compiledFlatMap(
  e: Expression,
  host: LoopHost,
  { isLast, arePure }: Followers,
): ChangeBatch | undefined {
  if (!known.has(e)) known.set(e, [flatMapParts(e), collectedOf(e)]);
  const [parts, collected] = known.get(e)!;
  if (parts && !parts.unnested && parts.times === 1)
    return compiledMap(parts.guarded, host, isLast, "guarded");
  if (!arePure) return undefined;
  if (parts) return repeating(parts, host, isLast);
  const map = collected && compiledMap(collected, host, isLast, "listed");
  if (map === undefined) return undefined;
  let refusals = 0;
  return (batch, base) => {
    const result = refusals === REFUSALS_MAX ? undefined : map(batch, base);
    refusals = result ? 0 : Math.min(REFUSALS_MAX, refusals + 1);
    if (result) noteFastPath("listed rows", result.rows.length);
    return result;
  };
}

function repeating(parts: FlatMapParts, host: LoopHost, isLast: boolean): ChangeBatch {
  const { unnested, guarded } = parts;
  const map = compiledMap(guarded, host, isLast, "guarded");
  const filter = unnested && compiledFilter(unnested.test, host);
  const repeater = new Repeater(parts);
  let refusals = 0;
  return (batch, base) => {
    const items = unnested && itemsAt(batch, unnested.path);
    if (refusals === REFUSALS_MAX || (unnested && !items)) return undefined;
    if (!repeater.takes(batch, items)) return undefined;
    const rows = filter ? filter(batch, base)?.rows : batch.rows;
    const repeated = rows && repeater.repeat(batch, rows, items);
    if (repeated === undefined) return undefined;
    const result = map(repeated.batch, base);
    refusals = result === undefined || result.left !== undefined ? refusals + 1 : 0;
    if (refusals > 0) return undefined;
    noteFastPath(items ? "unnested rows" : "repeated rows", repeated.origins.length);
    const next = batch.rows.indexOf(rows![repeated.count] ?? -1);
    const left = next < 0 ? undefined : batch.rows.subarray(next);
    return { ...result!, origins: repeated.origins, left };
  };
}

/** A row that lacks an owner of the list does not pass the test. */
function itemsAt(batch: Batch, path: readonly string[]): Items | undefined {
  let column: Column | undefined = path.length === 0 ? asColumn(batch) : undefined;
  for (const [at, name] of path.entries()) {
    const fields = at === 0 ? batch : column && knownFieldsOf(column);
    column = fields && columnNamed(fields, name);
  }
  return column && itemsOf(column);
}

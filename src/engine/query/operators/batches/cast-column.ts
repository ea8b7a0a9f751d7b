/** The batch form of the casts in `physical/schema/casts.ts`. */

import { BATCH_ROWS_MAX, type Column, valueAt } from "../../../../api/batch.ts";
import type { Cast } from "../../physical/operators.ts";
import { converterOf } from "../../physical/schema/casts.ts";

/** The result of each cast, which is valid until its next batch. */
const results = new WeakMap<Cast, Float64Array>();

export function castColumn(
  column: Column,
  rows: Int32Array,
  cast: Cast | null | undefined,
): Column {
  if (!cast || isUnchanged(column, cast)) return column;
  if (cast.to === "unscaled" && column.kind === "number" && cast.scale <= 22) {
    if (!results.has(cast)) results.set(cast, new Float64Array(BATCH_ROWS_MAX));
    const values = results.get(cast)!;
    if (unscale(column.values, rows, Number(`1e${cast.scale}`), values))
      return { ...column, values };
  }
  const convert = converterOf(cast);
  return { kind: "values", at: (row) => convert(valueAt(column, row)) };
}

function isUnchanged(column: Column, cast: Cast | null | undefined): boolean {
  if (!cast || (column.kind === "values" && column.decimals !== undefined)) return true;
  if (cast.to === "unscaled") return false;
  if (cast.to === "order")
    return column.kind === "values" ? column.longs !== undefined : column.kind !== "text";
  const items = column.kind === "values" ? column.inner?.columns : undefined;
  return items?.every((item, index) => isUnchanged(item, cast.items[index])) === true;
}

/** A sum with this number has no fraction. That rounds faster than `Math.round`. */
const ROUNDER = 1.5 * 2 ** 52;

/** False if a value has more digits than the scale or a number allows. */
function unscale(from: Float64Array, rows: Int32Array, factor: number, to: Float64Array): boolean {
  for (let i = 0; i < rows.length; i++) {
    const row = rows[i]!;
    const value = from[row]!;
    const unscaled = value * factor + ROUNDER - ROUNDER;
    // NaN fails both comparisons, and stays a missing value.
    if (Math.abs(unscaled / factor - value) > 0 || Math.abs(unscaled) >= 1e15) return false;
    to[row] = unscaled;
  }
  return true;
}

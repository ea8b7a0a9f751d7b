/** The batch form of the casts in `physical/schema/casts.ts`. */

import {
  BATCH_ROWS_MAX,
  type Column,
  type ValueColumn,
  valueAt,
  type WideDecimals,
  withoutNull,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import { Staging, spanOf } from "../../../../kernels/staging.ts";
import { EXACT_DIGITS, EXACT_POWERS } from "../../../../types/decimal.ts";
import { splitBigEndian } from "../../../../types/wide-decimals.ts";
import type { Cast } from "../../physical/operators.ts";
import { converterOf } from "../../physical/schema/casts.ts";

const POINT = 0x2e;

/** The result of each cast, which is valid until its next batch. */
const results = new WeakMap<Cast, Float64Array>();

/** The zeros of each cast. They stay for as long as they fit, since a change empties a table. */
const zerosOfCasts = new WeakMap<Cast, number>();

export function castColumn(given: Column, rows: Int32Array, cast: Cast | null | undefined): Column {
  // Only sums are unscaled, and they skip null as they do `undefined`.
  const column = cast?.to === "unscaled" ? withoutNull(given) : given;
  if (!cast || isUnchanged(column, cast)) return column;
  if (cast.to === "stray" && !mayHaveStrays(withoutNull(column), rows, cast.scales)) return column;
  const convert = converterOf(cast);
  const byRow: ValueColumn = { kind: "values", at: (row) => convert(valueAt(column, row)) };
  if (cast.to === "unscaled" && column.kind === "values" && column.isPrimitive)
    return { ...byRow, addends: addendsOf(column.wide, rows, cast.scale) };
  if (cast.to !== "unscaled" || column.kind !== "number" || cast.scale >= EXACT_POWERS.length)
    return byRow;
  if (!results.has(cast)) results.set(cast, new Float64Array(BATCH_ROWS_MAX));
  const unscaled = { ...column, values: results.get(cast)! };
  const fits = (zeros: number) =>
    unscale(column.values, rows, EXACT_POWERS[cast.scale - zeros]!, unscaled.values);
  let zeros = zerosOfCasts.get(cast) ?? 0;
  if (!fits(zeros)) {
    zeros = zerosFor(column.values, rows, cast.scale);
    if (!fits(zeros)) return byRow;
    zerosOfCasts.set(cast, zeros);
  }
  if (zeros === 0) return unscaled;
  noteFastPath("padded decimals", rows.length);
  return { ...byRow, padded: { unscaled, zeros } };
}

function addendsOf(
  wide: WideDecimals | undefined,
  rows: Int32Array,
  scale: number,
): Float64Array[] | undefined {
  if (wide?.scale !== scale) return undefined;
  const { bytes, places, codes } = wide.digits;
  const addends = [0, 1, 2].map(() => new Float64Array((rows.at(-1) ?? 0) + 1).fill(Number.NaN));
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!);
    const length = places[at + 1]!;
    if (length > 16) return undefined;
    if (length > 0) splitBigEndian(bytes, places[at]!, places[at]! + length, addends, rows[i]!);
  }
  return addends;
}

function mayHaveStrays(column: Column, rows: Int32Array, scales: readonly number[]): boolean {
  if (column.kind !== "text") return true;
  const { bytes, places, codes } = column;
  for (let i = 0; i < rows.length; i++) {
    const at = 2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!);
    if (places[at + 1]! <= EXACT_DIGITS) continue;
    const last = places[at]! + places[at + 1]! - 1;
    for (const scale of scales) if (bytes[last - scale] === POINT) return true;
  }
  return false;
}

/** So many zeros must go from the unscaled form of the greatest value. */
function zerosFor(values: Float64Array, rows: Int32Array, scale: number): number {
  const most = rows.reduce((size, row) => Math.max(size, Math.abs(values[row]!) || 0), 1);
  return Math.max(0, Math.min(scale, Math.floor(Math.log10(most)) + 1 + scale - EXACT_DIGITS));
}

export function isUnchanged(given: Column, cast: Cast | null | undefined): boolean {
  const isOrder = cast?.to === "order" || cast?.to === "stray";
  const column = isOrder ? withoutNull(given) : given;
  if (!cast || (column.kind === "values" && column.decimals !== undefined)) return true;
  if (cast.to === "unscaled") return column.kind === "values" && column.mixed !== undefined;
  if (cast.to !== "tuple")
    return column.kind === "values" ? column.longs !== undefined : column.kind !== "text";
  const items = column.kind === "values" ? column.inner?.columns : undefined;
  return items?.every((item, index) => isUnchanged(item, cast.items[index])) === true;
}

/** A sum with this number has no fraction. That rounds faster than `Math.round`. */
const ROUNDER = 1.5 * 2 ** 52;

/** False if a value has more digits than the scale or a number allows. */
function unscale(from: Float64Array, rows: Int32Array, factor: number, to: Float64Array): boolean {
  const staging = Staging.ofRows(rows);
  if (staging === undefined) return unscaleRows(from, rows, factor, to);
  const span = spanOf(from, rows);
  const at = staging.put(span);
  // The kernel also takes the values between the rows, which may be anything.
  if (!staging.kernel.unscale(at, span.length, factor)) return unscaleRows(from, rows, factor, to);
  staging.get(at, spanOf(to, rows));
  noteFastPath("staged digits", rows.length);
  return true;
}

function unscaleRows(from: Float64Array, rows: Int32Array, factor: number, to: Float64Array) {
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

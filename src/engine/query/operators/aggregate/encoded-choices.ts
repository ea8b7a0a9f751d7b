/**
 * Decides whether a batch of `first`, `last`, `minBy` or `maxBy` can be folded by the kernel, which
 * keeps a short value in the table as a record has it, and makes no object.
 *
 * What always holds: the table then has one entry for each group. With two, as for the keys 0 and
 * -0, or 1 and 1n, the order of the group's rows would be lost.
 */

import { type Column, longsOf } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { innerOf, scalarKindOf } from "../batches/columns.ts";
import { SPARE_BYTES } from "../batches/gather.ts";
import { FORM, type RowBytes, type RowPart, type RowPlan } from "../batches/row-bytes.ts";
import { valueParts } from "../batches/row-parts.ts";
import type { RecordEncoder } from "../encoding/record-encoder.ts";
import { ENCODED_BYTES_MAX } from "./state-layout.ts";

export interface Choice {
  readonly values: RowPlan;
  /** The address of the numbers that choose; 0 if the order of the rows does. */
  readonly keys: number;
  /** Whether these are 64-bit integers, and whether `NO_LONG` is then a missing one. */
  readonly areLongs: boolean;
  readonly mayLack: boolean;
}

/** For one measure. After a batch that does not qualify, no later one is tried. */
export class EncodedChoices {
  readonly #measure: MeasureNode;
  readonly #rows: RowBytes;
  readonly #encoder: RecordEncoder;
  #isOff: boolean;
  /** The types of the first batch's keys. */
  #types: string | undefined;

  constructor(measure: MeasureNode, rows: RowBytes, encoder: RecordEncoder) {
    this.#measure = measure;
    this.#rows = rows;
    this.#encoder = encoder;
    this.#isOff = AGGREGATES[measure.kind].chooses === undefined;
  }

  /** For the batch that was entered, whose keys have these `keyTypesOf`. */
  of(column: Column, types: string | undefined, rows: Int32Array): Choice | undefined {
    const choice = this.#isOff ? undefined : this.#plan(column, types, rows);
    this.#isOff = choice === undefined;
    return choice;
  }

  #plan(column: Column, types: string | undefined, rows: Int32Array): Choice | undefined {
    const by = this.#measure.key === undefined ? undefined : innerOf(column)!.columns[1]!;
    const longs = by && longsOf(by);
    const numbers = by?.kind === "number" || by?.kind === "date" ? by : longs;
    if (by !== undefined && numbers === undefined) return undefined;
    const all = `${numbers?.kind} ${longs !== undefined} ${types}`;
    this.#types ??= all;
    if (types === undefined || all !== this.#types) return undefined;
    const values = this.#rows.plan(valueParts(column, rows, this.#encoder));
    if (values === undefined || values.stride - SPARE_BYTES > ENCODED_BYTES_MAX) return undefined;
    const keys = numbers ? this.#rows.placeRows(numbers.values) : 0;
    if (keys === undefined) return undefined;
    return { values, keys, areLongs: longs !== undefined, mayLack: longs !== by };
  }
}

/** Among batches with the same result, equal keys have equal bytes. Undefined if they may not. */
export function keyTypesOf(parts: readonly RowPart[], rows: Int32Array): string | undefined {
  const types = parts.map((part) => typeOf(part, rows));
  return types.includes(undefined) ? undefined : types.join(" ");
}

function typeOf(part: RowPart, rows: Int32Array): string | undefined {
  if (typeof part === "number" || part instanceof Uint8Array) return String(part);
  const { column, form } = part;
  if (form === FORM.undo) return undefined;
  // Of other values, only booleans and shapes have codes. Their bytes tell which shapes these are.
  if (form === FORM.raw)
    return column.kind === "text" && column.codes ? column.bytes.join() : undefined;
  return column.kind === "number" && hasMinusZero(column.values, rows)
    ? undefined
    : scalarKindOf(column);
}

function hasMinusZero(values: Float64Array, rows: Int32Array): boolean {
  for (let i = 0; i < rows.length; i++) if (Object.is(values[rows[i]!], -0)) return true;
  return false;
}

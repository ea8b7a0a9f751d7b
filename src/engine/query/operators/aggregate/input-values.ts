/** Prepares the inputs of measures for the batch form, which cannot name a record that fails. */

import {
  BATCH_ROWS_MAX,
  type Column,
  type Decimals,
  FLAGS,
  longsOf,
  type MixedDecimals,
  NO_COLUMN,
  valueAt,
  withoutNull,
} from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { copyDate, FineDate } from "../../../../base/fine-date.ts";
import { lacksLong, nearestLong, wordsOf } from "../../../../base/longs.ts";
import { splitNumbers } from "../../../../formats/rows/odd-rows.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { isUnchanged } from "../batches/cast-column.ts";
import { decimalsAmong, mixedAmong } from "../batches/column-values.ts";
import {
  columnOf,
  fieldsOf,
  innerOf,
  listOf,
  nearestOf,
  scalarKindOf,
  withNested,
} from "../batches/columns.ts";
import { ROW_BYTES_MAX } from "../batches/row-bytes.ts";
import type { RecordCopier } from "../encoding/record-decoder.ts";
import { isOfDate } from "../frozen-values.ts";
import type { Measure } from "./accumulators.ts";
import { accumulates, BIGINTS, SCALE_RANK } from "./state-layout.ts";

/** Whether a measure's accumulator takes this column. Only a `fold` may then fail on a value. */
export function accumulatorTakes({ kind, key }: MeasureNode, column: Column): boolean {
  if (!accumulates(kind)) return false;
  if (AGGREGATES[kind].callsUser) return true;
  if (AGGREGATES[kind].takes === "numbers") return column.kind === "number";
  const [value = column, by = NO_COLUMN] = key === undefined ? [] : innerOf(column)!.columns;
  if (!AGGREGATES[kind].chooses) return isPlain(value);
  return isPlain(by) && withNested(value).every((it) => isPlain(it) || innerOf(it));
}

export function takesAnyRecord({ kind, key }: MeasureNode): boolean {
  return AGGREGATES[kind].takes === "values" && key === undefined;
}

/** Whether a reduce task can add each value of this column that can be sent to it. */
export function isValidInput(measure: MeasureNode, given: Column): boolean {
  const [{ takes, callsUser }, column] = [AGGREGATES[measure.kind], withoutNull(given)];
  if (callsUser) return false;
  if (takesAnyRecord(measure) || (column.kind === "values" && column.decimals)) return true;
  if (takes === "numbers") return /^(number|bigint)$/.test(scalarKindOf(column) ?? "");
  return accumulatorTakes(measure, column) || isPlain(column);
}

function isPlain(given: Column): boolean {
  const column = withoutNull(given);
  return column.kind !== "values" || column.isPrimitive === true || column.longs !== undefined;
}

/** Whether its objects are new each time, and its strings keep no block of the input in memory. */
export function givesOwnValues(column: Column): boolean {
  if (column.kind !== "values") return column.kind !== "text" || column.codes !== undefined;
  return column.inner?.columns.every(givesOwnValues) === true && !column.inner.present;
}

/** Whether a key is missing that the measure must not skip. Only its accumulator ranks these. */
export function ranksMissing({ end }: MeasureNode, column: Column, rows: Int32Array): boolean {
  if (end === undefined) return false;
  const keys = withoutNull(innerOf(column)!.columns[1]!);
  if (keys.kind === "bigint") return false;
  if (keys.kind === "text")
    return rows.some((row) => keys.places[2 * (keys.codes?.[row] ?? row) + 1]! < 0);
  if (keys.kind !== "values")
    return keys.mayLack && rows.some((row) => Number.isNaN(keys.values[row]));
  const words = keys.longs && wordsOf(keys.longs.values);
  return words === undefined || rows.some((row) => lacksLong(words, row));
}

/** What `BestValues` gets for a batch. */
export interface Rivals {
  readonly input: Column;
  /** Undefined if the order of the rows decides. */
  readonly keys?: Column;
  /** Keys of one type compare as they are, and those of "list" by their bytes in a sort. */
  readonly type: string;
}

/** Undefined unless the measure keeps one value, and its keys are of one such type. */
export function rivalsOf(measure: Measure, column: Column, rows: Int32Array): Rivals | undefined {
  const { chooses, kernel, takes } = AGGREGATES[measure.kind];
  if (chooses && measure.key === undefined) return { input: column, type: "order" };
  if (!chooses && !(kernel && takes === "keys")) return undefined;
  const [value, given] = chooses ? innerOf(column)!.columns : [undefined, column];
  const keys = withoutNull(given!);
  const input = value ? columnOf(listOf([value, keys])) : keys;
  if (value && keys.kind === "values" && keys.decimals)
    return { input, keys: nearestOf(keys.decimals, rows), type: "decimal" };
  const parts =
    value && !measure.end && isUnchanged(keys, measure.order) ? fieldsOf(keys) : undefined;
  if (parts?.isList && parts.columns.every(isPlain)) return { input, keys, type: "list" };
  const isTaken =
    keys.kind === "text" ? !measure.order : longsOf(keys) || (value && scalarKindOf(keys));
  return isTaken ? { input, keys, type: `${scalarKindOf(keys)} ${!longsOf(keys)}` } : undefined;
}

/**
 * For a measure that skips missing values: numbers among which some are null, as a column in the
 * array that `to` gives. So is a dictionary of only the missing value, which a lookup gives until
 * it finds its first number. Any other column itself.
 */
export function nullsAsMissing(given: Column, rows: Int32Array, to: () => Float64Array): Column {
  const column = withoutNull(given);
  const hasOneEntry = column.kind === "text" && column.codes && column.places.length === 2;
  if (column.kind !== "values" && !hasOneEntry) return column;
  if (column.kind === "values" && (column.inner || column.flags || column.decimals || column.longs))
    return column;
  if (column.kind === "values" && column.padded) return column;
  const split = splitNumbers(column, rows);
  if (split) return split.odd.every((row) => column.at(row) === null) ? split.numbers : column;
  const values = to();
  for (let i = 0; i < rows.length; i++) {
    const value = column.at(rows[i]!);
    if (value === null || value === undefined) values[rows[i]!] = Number.NaN;
    else if (typeof value === "number" && !Number.isNaN(value)) values[rows[i]!] = value;
    else return column;
  }
  return { kind: "number", values, mayLack: true };
}

interface Held {
  /** About the size of what has been copied. */
  chars: number;
  readonly copier: RecordCopier;
}

export const UNHELD: unique symbol = Symbol("unheld");

/** The value, or a copy that no function can change; `UNHELD` if an accumulator may refuse it. */
export function heldValue(value: unknown, held: Held): unknown {
  if (typeof value === "string") held.chars += value.length;
  if (typeof value === "function" || typeof value === "symbol") return UNHELD;
  if (typeof value !== "object" || value === null) return value;
  const isDate = isOfDate(Object.getPrototypeOf(value)) || value instanceof FineDate;
  return isDate ? copyDate(value as Date) : UNHELD;
}

/** As `heldValue`, for a measure that takes any record. */
export function heldRecord(value: unknown, held: Held): unknown {
  if (typeof value === "string" && value.length > ROW_BYTES_MAX) return UNHELD;
  const plain = heldValue(value, held);
  if (plain !== UNHELD || typeof value !== "object") return plain;
  const copy = held.copier.copyIfFit(value);
  held.chars += held.copier.sizeBytes;
  return copy === value || held.copier.sizeBytes > ROW_BYTES_MAX ? UNHELD : copy;
}

export function heldPair(pair: readonly unknown[], held: Held): unknown {
  const copy = [heldRecord(pair[0], held), heldValue(pair[1], held)];
  return copy.includes(UNHELD) ? UNHELD : copy;
}

/** They are copied to the slot's memory at once. */
const scratch = new Float64Array(BATCH_ROWS_MAX);

/** A column with a number for the rows that `count` counts; undefined if one may be a promise. */
export function truthsOf(column: Column, rows: Int32Array): Column | undefined {
  const flags = column.kind === "values" ? column.flags : undefined;
  if (flags !== undefined) return numbersOfFlags(flags, rows);
  for (let i = 0; i < rows.length; i++) {
    const value = valueAt(column, rows[i]!);
    if (typeof value === "object" && value instanceof Promise) return undefined;
    scratch[rows[i]!] = value ? 1 : Number.NaN;
  }
  return { kind: "number", values: scratch, mayLack: true };
}

const COUNTED = Float64Array.from(FLAGS, (flag) => (flag ? 1 : Number.NaN));

function numbersOfFlags(flags: Int32Array, rows: Int32Array): Column {
  for (let i = 0; i < rows.length; i++) scratch[rows[i]!] = COUNTED[flags[rows[i]!]!]!;
  return { kind: "number", values: scratch, mayLack: true };
}

/** Undefined unless the values of these rows are such decimals or missing, or safe bigints. */
export function decimalsOf(column: Column, rows: Int32Array): Decimals | undefined {
  const [longs, mayLack] = [longsOf(column), column.kind !== "bigint"];
  if (longs !== undefined) {
    if (longs.kind === "date" || !toNumbers(wordsOf(longs.values), rows, mayLack)) return undefined;
    return { unscaled: { kind: "number", values: scratch, mayLack }, scale: BIGINTS };
  }
  if (column.kind !== "values" || column.isPrimitive) return undefined;
  if (column.decimals !== undefined) return column.decimals;
  const { padded } = column;
  if (padded !== undefined) return { unscaled: padded.unscaled, scale: BIGINTS - padded.zeros };
  return decimalsAmong((row) => column.at(row), rows, scratch);
}

/** For a sum, unless kernels know the column's type. `before` is the scale of the last batch. */
export function mixedOf(given: Column, rows: Int32Array, before = 0): MixedDecimals | undefined {
  const column = withoutNull(given);
  if (
    column.kind !== "values" ||
    column.isPrimitive ||
    column.decimals ||
    column.longs ||
    column.padded
  )
    return undefined;
  return column.mixed ?? mixedAmong((row) => column.at(row), rows, before);
}

/** See `SCALE_RANK`. */
export function ranksOfScales(
  { unscaled: { values }, scales }: MixedDecimals,
  rows: Int32Array,
): Float64Array {
  for (let i = 0; i < rows.length; i++)
    scratch[rows[i]!] = Number.isNaN(values[rows[i]!]) ? 0 : (scales[rows[i]!]! + 1) * SCALE_RANK;
  return scratch;
}

/** `words` are the halves of bigints. False if one has more than 53 bits. */
function toNumbers(words: Int32Array, rows: Int32Array, mayLack: boolean): boolean {
  for (let i = 0; i < rows.length; i++) {
    const high = words[2 * rows[i]! + 1]!;
    if (high >> 21 === high >> 31) scratch[rows[i]!] = nearestLong(words, rows[i]!);
    else if (mayLack && lacksLong(words, rows[i]!)) scratch[rows[i]!] = Number.NaN;
    else return false;
  }
  return true;
}

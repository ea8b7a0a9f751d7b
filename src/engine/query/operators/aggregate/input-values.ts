/** Prepares the inputs of measures for the batch form, which cannot name a record that fails. */

import { BATCH_ROWS_MAX, type Column, valueAt } from "../../../../api/batch.ts";
import type { MeasureNode } from "../../../../api/dataset/nodes.ts";
import { copyDate, FineDate } from "../../../../base/fine-date.ts";
import { AGGREGATES } from "../../aggregates/registry.ts";
import { innerOf } from "../batches/columns.ts";
import { isOfDate } from "../frozen-values.ts";
import { accumulates } from "./group-states.ts";

/** Whether a measure's accumulator takes this column, and cannot refuse a value of it. */
export function accumulatorTakes({ kind, key }: MeasureNode, column: Column): boolean {
  if (!accumulates(kind)) return false;
  if (AGGREGATES[kind].takes === "numbers") return column.kind === "number";
  const parts = key === undefined ? [column] : innerOf(column)!.columns;
  return parts.every((it) => it.kind !== "values" || it.isPrimitive === true);
}

export const UNHELD: unique symbol = Symbol("unheld");

/** The value, or a copy that no function can change; `UNHELD` if an accumulator may refuse it. */
export function heldValue(value: unknown, held: { chars: number }): unknown {
  if (typeof value === "string") held.chars += value.length;
  if (typeof value === "function" || typeof value === "symbol") return UNHELD;
  if (typeof value !== "object" || value === null) return value;
  const isDate = isOfDate(Object.getPrototypeOf(value)) || value instanceof FineDate;
  return isDate ? copyDate(value as Date) : UNHELD;
}

export function heldPair(pair: readonly unknown[], held: { chars: number }): unknown {
  const copy = [heldValue(pair[0], held), heldValue(pair[1], held)];
  return copy.includes(UNHELD) ? UNHELD : copy;
}

/** They are copied to the slot's memory at once. */
const truths = new Float64Array(BATCH_ROWS_MAX);

/** A column with a number for the rows that `count` counts; undefined if one may be a promise. */
export function truthsOf(column: Column, rows: Int32Array): Column | undefined {
  for (let i = 0; i < rows.length; i++) {
    const value = valueAt(column, rows[i]!);
    if (typeof value === "object" && value instanceof Promise) return undefined;
    truths[rows[i]!] = value ? 1 : Number.NaN;
  }
  return { kind: "number", values: truths, mayLack: true };
}

/**
 * Batches in a task that may skip a record, wait at one or stop at one. They pass only operators
 * that leave no trace of a row, and give at most one row for it. If such an operator throws, it
 * gets the same rows again as records, and the error then concerns one record alone. A task that
 * only skips also lets them pass foreign calls.
 */

import { type Batch, type Column, valueAt } from "../../../../api/batch.ts";
import { has } from "../../expressions/walk.ts";
import { functionsAt, type Graph, type Operator } from "../../physical/operators.ts";
import type { Sink } from "../flow-task.ts";
import type { Taker } from "./batch-ways.ts";
import { asColumn, withNested } from "./columns.ts";

/** No key or record of such strings reaches a limit. */
const TEXT_BYTES_MAX = 4096;

/** Whether its functions may run again for a row, or for one that is never needed. */
export function leavesNoTrace({ expressions }: Graph, operator: Operator): boolean {
  const isSilent = (f: object) =>
    expressions.has(f) && !has(expressions.get(f)!, "opaque", "count");
  return operator.kind !== "flatMap" && functionsAt(operator).every(isSilent);
}

/**
 * Whether its foreign calls may run ahead of a record that is skipped. A row whose call throws then
 * goes on as a record, and no other row is called again.
 */
export function mayRetryAlone({ expressions }: Graph, operator: Operator): boolean {
  const hasNoCount = (f: object) => !has(expressions.get(f)!, "count", "scope");
  return operator.kind !== "flatMap" && functionsAt(operator).every(hasNoCount);
}

/** Declines a batch of which the sink would refuse a row after it has taken others. */
export function checkedTaker(sink: Sink, take: Taker): Taker {
  return (batch, base) => !sink.callsUser && fits(sink, batch) && take(batch, base);
}

function fits(sink: Sink, batch: Batch): boolean {
  const [records, { rows }] = [asColumn(batch), batch];
  if (withNested(records).every((column) => isHarmless(column, rows))) return true;
  try {
    for (const row of rows) sink.check(valueAt(records, row));
    return true;
  } catch {
    return false;
  }
}

function isHarmless(column: Column, rows: Int32Array): boolean {
  if (column.kind === "text") {
    const { places, codes } = column;
    for (let i = 0; i < rows.length; i++)
      if (places[2 * (codes ? codes[rows[i]!]! : rows[i]!) + 1]! > TEXT_BYTES_MAX) return false;
  } else if (column.kind === "values" && !column.inner && !column.longs) {
    for (let i = 0; i < rows.length; i++) if (!isSmall(column.at(rows[i]!))) return false;
  }
  return true;
}

function isSmall(value: unknown): boolean {
  if (typeof value === "string") return value.length <= TEXT_BYTES_MAX && !/\p{Cs}/u.test(value);
  return (
    value === undefined || value === null || typeof value === "boolean" || Number.isFinite(value)
  );
}

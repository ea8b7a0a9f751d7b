/**
 * A `flatMap` that spells out several records, as in `[{ at: from }, { at: to }]`. Each row is
 * repeated, and a map chooses the values by the number of the repetition.
 */

import { BATCH_ROWS_USUAL, type Column, rowRange } from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import {
  constant,
  type Expression,
  INPUT,
  operator,
  resultOf,
  sequence,
  stepsOf,
} from "../../expressions/expression.ts";
import {
  childrenOf,
  field,
  has,
  isSame,
  sharedObjects,
  transform,
  withChildren,
} from "../../expressions/walk.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import { asBatch, asColumn, columnOf, gathered, isWhole, listOf } from "../batches/columns.ts";
import { ReusingBudget } from "../vectors/store.ts";
import { compiledMap } from "./compiled-map.ts";
import type { LoopHost } from "./row-loop.ts";

/** A row compares its number with each. */
const ITEMS_MAX = 32;
const [RECORD, REPETITION] = [field(INPUT, "0"), field(INPUT, "1")];

/** Compiled loops are kept by expression, so all tasks of a thread must get the same one. */
const maps = new WeakMap<Expression, Expression>();

/**
 * Undefined for any other. The results of a row share no object, so no later function may change
 * one, or keep it to compare. See `compiledMap`.
 */
export function compiledUnpivot(
  e: Expression,
  host: LoopHost,
  isLast: boolean,
): ChangeBatch | undefined {
  const times = itemsOf(e).length;
  if (times < 2 || times > ITEMS_MAX || has(e, "count") || sharedObjects(e).size > 0)
    return undefined;
  if (!maps.has(e)) {
    const moved = transform(e, (it) => (it.kind === "input" ? RECORD : it));
    maps.set(e, sequence(stepsOf(moved), chosenOf(itemsOf(moved))));
  }
  const map = compiledMap(maps.get(e)!, host, isLast);
  const from = new Int32Array(BATCH_ROWS_USUAL);
  const values = new Float64Array(BATCH_ROWS_USUAL).map((_, row) => row % times);
  const repetitions: Column = { kind: "number", values, mayLack: false };
  const buffers = new ReusingBudget();
  let isRefused = false;
  return (batch, base) => {
    if (isRefused || !isWhole(batch)) return undefined;
    const count = Math.min(batch.rows.length, Math.floor(BATCH_ROWS_USUAL / times));
    const origins = repeat(batch.rows, times, from.subarray(0, count * times));
    buffers.release();
    const pairs = columnOf(listOf([gathered(asColumn(batch), origins, buffers), repetitions]));
    const result = map(asBatch(pairs, rowRange(0, origins.length)), base);
    isRefused = result === undefined || result.left !== undefined;
    if (isRefused) return undefined;
    noteFastPath("repeated rows", count);
    const left = count < batch.rows.length ? batch.rows.subarray(count) : undefined;
    return { ...result!, origins, left };
  };
}

function itemsOf(e: Expression): readonly Expression[] {
  const list = resultOf(e);
  return list.kind === "array" ? list.args : [];
}

function repeat(rows: Int32Array, times: number, to: Int32Array): Int32Array {
  for (let i = 0, at = 0; at < to.length; i++) for (let n = 0; n < times; n++) to[at++] = rows[i]!;
  return to;
}

/** The item of a repetition. Literals with the same fields are chosen field by field. */
function chosenOf(items: readonly Expression[]): Expression {
  const first = items[0]!;
  if (items.every((it) => isSame(it, first))) return first;
  const names = fieldNamesOf(first);
  if (names !== undefined && items.every((it) => fieldNamesOf(it) === names)) {
    const parts = childrenOf(first).map((_, at) =>
      chosenOf(items.map((it) => childrenOf(it)[at]!)),
    );
    return withChildren(first, parts);
  }
  return items.reduceRight((others, it, at) =>
    operator("?:", operator("===", REPETITION, constant(at)), it, others),
  );
}

function fieldNamesOf(e: Expression): string | number | undefined {
  if (e.kind === "array") return e.args.length;
  return e.kind === "object"
    ? JSON.stringify(e.parts.map((it) => [it.name, it.except]))
    : undefined;
}

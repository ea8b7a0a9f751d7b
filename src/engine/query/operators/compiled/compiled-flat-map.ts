/**
 * A `flatMap` as a guarded map (`flat-map-parts.ts`). If it may give several records for one, each
 * row is first repeated: for each item of its list, and for each record that is spelt out.
 */

import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  type Items,
  itemsOf,
  rowRange,
} from "../../../../api/batch.ts";
import { noteFastPath } from "../../../../base/fast-paths.ts";
import type { Expression } from "../../expressions/expression.ts";
import { fieldOf, fieldUsesOf } from "../../expressions/field-uses.ts";
import { AS_LIST, type FieldUse, type FieldUses, NO_USES } from "../../expressions/uses.ts";
import { changeableColumns, hasAll } from "../batches/batch-loops.ts";
import type { ChangeBatch } from "../batches/batch-ways.ts";
import {
  asBatch,
  asColumn,
  columnNamed,
  columnOf,
  gathered,
  innerOf,
  isWhole,
  NO_COLUMN,
} from "../batches/columns.ts";
import { ReusingBudget } from "../vectors/store.ts";
import { compiledFilter } from "./compiled-filter.ts";
import { compiledMap } from "./compiled-map.ts";
import { type FlatMapParts, flatMapParts, REPEATED_NAMES } from "./flat-map-parts.ts";
import type { LoopHost } from "./row-loop.ts";

/** The functions that follow in the task, and could see what this one has done. */
export interface Followers {
  /** Set if there are none. */
  readonly isLast: boolean;
  readonly arePure: boolean;
}

/** Compiled loops are kept by expression, so all tasks of a thread must get the same one. */
const known = new WeakMap<Expression, FlatMapParts | undefined>();

/**
 * Undefined for any other function. The results of a repeated row share no object, so no later
 * function may change one, or keep it to compare.
 */
export function compiledFlatMap(
  e: Expression,
  host: LoopHost,
  { isLast, arePure }: Followers,
): ChangeBatch | undefined {
  if (!known.has(e)) known.set(e, flatMapParts(e));
  const parts = known.get(e);
  if (parts === undefined) return undefined;
  const { unnested, times, guarded } = parts;
  if (!arePure && (unnested || times > 1)) return undefined;
  const map = compiledMap(guarded, host, isLast, true);
  if (!unnested && times === 1) return map;
  const filter = unnested && compiledFilter(unnested.test, host);
  const repeater = new Repeater(parts);
  let isRefused = false;
  return (batch, base) => {
    const items = unnested && itemsAt(batch, unnested.path);
    if (isRefused || (unnested && !items) || !repeater.takes(batch, items)) return undefined;
    const rows = filter ? filter(batch, base)?.rows : batch.rows;
    const repeated = rows && repeater.repeat(batch, rows, items);
    if (repeated === undefined) return undefined;
    const result = map(repeated.batch, base);
    isRefused = result === undefined || result.left !== undefined;
    if (isRefused) return undefined;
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
    const fields = at === 0 ? batch : column && innerOf(column);
    column = fields && columnNamed(fields, name);
  }
  return column && itemsOf(column);
}

class Repeater {
  readonly #times: number;
  readonly #uses: FieldUses;
  readonly #readsList: boolean;
  readonly #origins = new Int32Array(BATCH_ROWS_MAX);
  readonly #itemRows = new Int32Array(BATCH_ROWS_MAX);
  readonly #indices = new Float64Array(BATCH_ROWS_MAX);
  readonly #repetitions: Column;
  readonly #buffers = new ReusingBudget();

  constructor({ unnested, times, guarded }: FlatMapParts) {
    const uses = fieldUsesOf(guarded)!;
    const values = new Float64Array(times > 1 ? BATCH_ROWS_MAX : 0).map((_, row) => row % times);
    this.#times = times;
    this.#uses = uses;
    const list = unnested?.path.reduce(fieldOf, uses.get("record"));
    this.#readsList = typeof list === "object" ? list.has(AS_LIST) : list !== undefined;
    this.#repetitions = times > 1 ? { kind: "number", values, mayLack: false } : NO_COLUMN;
  }

  takes(batch: Batch, items: Items | undefined): boolean {
    const use = this.#uses.get("record") ?? NO_USES;
    // An item would not be the object that the list has.
    const item = items && this.#readsList && { names: ["item"], columns: [items.column] };
    if (item && changeableColumns(item, this.#uses).length > 0) return false;
    return typeof use === "object" ? hasAll(batch, use) : isWhole(batch);
  }

  /** Repeats the first `count` of these rows. Undefined if not even one fits a batch. */
  repeat(batch: Batch, rows: Int32Array, items: Items | undefined) {
    const [count, length] = this.#fill(rows, items?.places);
    if (count === 0 && rows.length > 0) return undefined;
    this.#buffers.release();
    const origins = this.#origins.subarray(0, length);
    const at = (column: Column | undefined, use: FieldUse | undefined, from: Int32Array) =>
      column ? gathered(used(column, use), from, this.#buffers) : NO_COLUMN;
    const columns: Column[] = [
      at(columnOf(batch), this.#uses.get("record"), origins),
      this.#repetitions,
      at(items?.column, this.#uses.get("item"), this.#itemRows.subarray(0, length)),
      { kind: "number", values: this.#indices, mayLack: false },
    ];
    const all = columnOf({ names: REPEATED_NAMES, columns });
    return { batch: asBatch(all, rowRange(0, length)), origins, count };
  }

  #fill(rows: Int32Array, places: Int32Array | undefined): [count: number, length: number] {
    const [times, origins, itemRows, indices] = [
      this.#times,
      this.#origins,
      this.#itemRows,
      this.#indices,
    ];
    let [count, at] = [0, 0];
    for (; count < rows.length; count++) {
      const row = rows[count]!;
      const start = places === undefined ? 0 : places[2 * row]!;
      const length = places === undefined ? 1 : places[2 * row + 1]!;
      if (at + length * times > BATCH_ROWS_MAX) break;
      for (let index = 0; index < length; index++)
        for (let n = 0; n < times; n++, at++) {
          origins[at] = row;
          itemRows[at] = start + index;
          indices[at] = index;
        }
    }
    return [count, at];
  }
}

/** The column without the values of the fields that are not used. */
function used(column: Column, use: FieldUse | undefined): Column {
  const inner = innerOf(column);
  if (use === undefined) return NO_COLUMN;
  if (inner === undefined || typeof use !== "object") return column;
  const columns = inner.columns.map((it, at) => used(it, use.get(inner.names[at]!)));
  return columnOf({ names: inner.names, columns, isList: inner.isList, present: inner.present });
}

/** Repeats the rows of a batch for a `flatMap`, as the fields in `REPEATED_NAMES`. */

import {
  BATCH_ROWS_MAX,
  type Batch,
  type Column,
  type Items,
  NO_COLUMN,
  rowRange,
} from "../../../../api/batch.ts";
import { fieldOf, fieldUsesOf } from "../../expressions/field-uses.ts";
import { AS_LIST, type FieldUse, type FieldUses, NO_USES } from "../../expressions/uses.ts";
import { changeableColumns, hasAll } from "../batches/batch-loops.ts";
import { asBatch, columnOf, innerOf, isWhole } from "../batches/columns.ts";
import { gathered } from "../batches/gathered.ts";
import { ReusingBudget } from "../vectors/store.ts";
import { type FlatMapParts, REPEATED_NAMES } from "./flat-map-parts.ts";

export interface Repeated {
  readonly batch: Batch;
  /** For each of its rows, that of the given batch. */
  readonly origins: Int32Array;
  /** How many of the given rows it has come to. */
  readonly count: number;
}

export class Repeater {
  readonly #times: number;
  readonly #uses: FieldUses;
  /** Whether the results may depend on items that are taken from the list itself. */
  readonly #readsList: boolean;
  readonly #origins = new Int32Array(BATCH_ROWS_MAX + 1);
  readonly #itemRows = new Int32Array(BATCH_ROWS_MAX + 1);
  readonly #repetitions: Column = NO_COLUMN;
  readonly #buffers = new ReusingBudget();

  constructor({ unnested, times, guarded }: FlatMapParts) {
    this.#times = times;
    this.#uses = fieldUsesOf(guarded)!;
    const list = unnested?.path.reduce(fieldOf, this.#uses.get("record"));
    this.#readsList = typeof list === "object" ? list.has(AS_LIST) : list !== undefined;
    if (times === 1) return;
    const values = new Float64Array(BATCH_ROWS_MAX).map((_, row) => row % times);
    this.#repetitions = { kind: "number", values, mayLack: false };
  }

  takes(batch: Batch, items: Items | undefined): boolean {
    const use = this.#uses.get("record") ?? NO_USES;
    // An item would not be the object that the list has.
    const item = items && this.#readsList && { names: ["item"], columns: [items.column] };
    if (item && changeableColumns(item, this.#uses).length > 0) return false;
    return typeof use === "object" ? hasAll(batch, use) : isWhole(batch);
  }

  /** Undefined if the repetitions of the first row do not fit a batch. */
  repeat(batch: Batch, rows: Int32Array, items: Items | undefined): Repeated | undefined {
    const [times, most] = [this.#times, Math.floor(BATCH_ROWS_MAX / this.#times)];
    const first = rows.subarray(0, most);
    if (!items) this.#origins.set(first);
    const [count, length] = items
      ? unnest(rows, items.places, most, this.#origins, this.#itemRows)
      : [first.length, first.length];
    if (count === 0 && rows.length > 0) return undefined;
    const origins = stretched(this.#origins, length, times);
    const itemRows = stretched(this.#itemRows, items ? length : 0, times);
    this.#buffers.release();
    const at = (name: string, column: Column | undefined, from: Int32Array) =>
      gathered(used(column ?? NO_COLUMN, this.#uses.get(name)), from, this.#buffers);
    const columns = [
      at("record", columnOf(batch), origins),
      this.#repetitions,
      at("item", items?.column, itemRows),
      items && this.#uses.has("index") ? this.#indices(items.places, origins) : NO_COLUMN,
    ];
    const all = columnOf({ names: REPEATED_NAMES, columns });
    return { batch: asBatch(all, rowRange(0, origins.length)), origins, count };
  }

  #indices(places: Int32Array, origins: Int32Array): Column {
    const values = new Float64Array(this.#buffers.takeBuffer(8 * origins.length));
    const itemRows = this.#itemRows;
    for (let at = 0; at < origins.length; at++)
      values[at] = itemRows[at]! - places[2 * origins[at]!]!;
    return { kind: "number", values, mayLack: false };
  }
}

/**
 * Writes the row and the item's row for at most `most` items, and returns how many rows and items
 * these are. It marks where each list begins, and fills the gaps afterwards, since a loop for each
 * list would mispredict its end.
 */
function unnest(
  rows: Int32Array,
  places: Int32Array,
  most: number,
  origins: Int32Array,
  itemRows: Int32Array,
): [count: number, length: number] {
  let count = 0;
  let length = 0;
  origins.fill(0);
  for (; count < rows.length && length + places[2 * rows[count]! + 1]! <= most; count++) {
    origins[length] = rows[count]!;
    length += places[2 * rows[count]! + 1]!;
  }
  for (let at = 0, row = 0, start = 0; at < length; at++) {
    const isFirst = (row - origins[at]!) >> 31;
    row ^= (row ^ origins[at]!) & isFirst;
    start ^= (start ^ at) & isFirst;
    origins[at] = row;
    itemRows[at] = places[2 * row]! + at - start;
  }
  return [count, length];
}

/** Repeats each of the first `length` numbers so many times, in place. */
function stretched(numbers: Int32Array, length: number, times: number): Int32Array {
  for (let from = length - 1, to = length * times; times > 1 && from >= 0; from--)
    for (let n = 0; n < times; n++) numbers[--to] = numbers[from]!;
  return numbers.subarray(0, length * times);
}

/** The column without the values of the fields that are not used. */
function used(column: Column, use: FieldUse | undefined): Column {
  const inner = innerOf(column);
  if (use === undefined) return NO_COLUMN;
  if (inner === undefined || typeof use !== "object") return column;
  const columns = inner.columns.map((it, at) => used(it, use.get(inner.names[at]!)));
  return columnOf({ names: inner.names, columns, isList: inner.isList, present: inner.present });
}

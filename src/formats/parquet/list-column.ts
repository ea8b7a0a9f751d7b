/**
 * Reads a list of plain values as the bounds of its rows, and makes an array only when a function
 * asks for it. `nested-column.ts` defines the values, and reads the last row of each page.
 */

import { BATCH_ROWS_USUAL } from "../../api/batch.ts";
import { isSwitchedOff } from "../../kernels/slot-memory.ts";
import type { Piece } from "./column-piece.ts";
import { type LeafCursor, type LoadedPage, levelsDisagree } from "./leaf-cursor.ts";
import { groupOf, type SchemaNode } from "./parquet-schema.ts";

export class PlainLists {
  readonly #cursor: LeafCursor;
  /** The definition levels from which there is a list, an item and a value. */
  readonly #levels: readonly [number, number, number];
  readonly #starts = new Int32Array(2 * BATCH_ROWS_USUAL + 2);
  #loaded: LoadedPage | undefined;

  private constructor(list: SchemaNode, leaf: SchemaNode, cursor: LeafCursor) {
    this.#cursor = cursor;
    this.#levels = [list.definition, list.children[0]!.definition, leaf.definition];
  }

  /** Undefined for any other column. */
  static of(node: SchemaNode, cursor: LeafCursor): PlainLists | undefined {
    const group = groupOf(node);
    const leaf = group.kind === "list" ? (group.item ?? node.children[0]) : undefined;
    return leaf?.type && leaf.repetition === 1 && !isSwitchedOff()
      ? new PlainLists(node, leaf, cursor)
      : undefined;
  }

  /** Moves past the next rows, and returns their number, which may be 0. */
  load(rowsMax: number): number {
    const { rows, ...loaded } = this.#cursor.takeRows(rowsMax, this.#starts);
    const { definitions } = loaded.page;
    if (definitions && !agree(definitions, this.#starts, rows, this.#levels[1]))
      throw levelsDisagree();
    this.#loaded = loaded;
    return rows;
  }

  /** Those of the loaded rows from `first` to `end`. */
  take(first: number, end: number): Piece {
    const [{ page, valueAt }, starts] = [this.#loaded!, this.#starts.subarray(2 * first)];
    const [{ definitions }, [list, item, whole]] = [page, this.#levels];
    const at = (row: number): unknown[] | undefined => {
      const start = starts[2 * row]!;
      const level = definitions === undefined ? whole : definitions[start]!;
      if (level < item) return level < list ? undefined : [];
      const items = new Array<unknown>(starts[2 * row + 2]! - start);
      for (let i = 0, value = starts[2 * row + 1]!; i < items.length; i++)
        items[i] =
          definitions === undefined || definitions[start + i] === whole ? valueAt(value++) : null;
      return items;
    };
    const mayLack =
      list > 0 && definitions?.subarray(starts[0], starts[2 * (end - first)]).includes(0) === true;
    return { kind: "values", at, isData: true, mayLack };
  }
}

/** Whether in each row either all entries are items, or none is. */
function agree(definitions: Int32Array, starts: Int32Array, rows: number, item: number): boolean {
  let differences = 0;
  for (let row = 0; row < rows; row++)
    for (let entry = starts[2 * row]! + 1; entry < starts[2 * row + 2]!; entry++)
      differences |= (definitions[entry]! - item) ^ (definitions[entry - 1]! - item);
  return differences >= 0;
}

/** The lists of substrings that a map gives. Their items keep the bytes of their text. */

import { BATCH_ROWS_MAX, type Column, type TextColumn } from "../../../../../api/batch.ts";
import { noteFastPath } from "../../../../../base/fast-paths.ts";
import { columnOfLists } from "../../../../../formats/rows/list-items.ts";
import { UNFIT } from "../../../expressions/code-writer.ts";
import type { TextBytes } from "../../batches/text-bytes.ts";

export class ResultParts {
  /** Those of the lists; see `Items`. */
  readonly places: Int32Array = new Int32Array(2 * BATCH_ROWS_MAX);
  readonly #parts = new Int32Array(2 * BATCH_ROWS_MAX);
  /** The number of items. */
  count = 0;
  text: TextBytes | undefined;

  add(start: number, length: number): void {
    if (this.count === BATCH_ROWS_MAX) throw UNFIT;
    this.#parts[2 * this.count] = start;
    this.#parts[2 * this.count++ + 1] = length;
  }

  take(rows: Int32Array): Column {
    const [{ text }, places] = [this, this.#parts.subarray(0, 2 * this.count)];
    const at = (row: number) => text!.read(places[2 * row]!, places[2 * row + 1]!);
    const column: TextColumn = {
      kind: "text",
      bytes: text?.bytes ?? new Uint8Array(0),
      places,
      at,
    };
    this.count = 0;
    noteFastPath("stored parts", rows.length);
    return columnOfLists({ places: this.places, mayLack: false, column });
  }
}

/** A block of the rows of a window's shuffle, with their records and picked values as columns. */

import { type Column, NO_COLUMN, rowRange, valueAt } from "../../../../api/batch.ts";
import type { Getter, Picked } from "../../physical/operators.ts";
import { ColumnDecoder, ROW_LENGTH_MAX } from "../batches/column-decoder.ts";
import { asBatch, pickedColumns, withNested } from "../batches/columns.ts";
import type { RecordDecoder } from "../encoding/record-decoder.ts";
import { BLOCK_ROWS_MAX, decodersOf, EncodedRows } from "../shuffle/encoded-rows.ts";

export class RowBlock extends EncodedRows {
  /** The number of rows in the blocks before it. */
  start = 0;
  sizeBytes = 0;
  records: Column = NO_COLUMN;
  /** The picked values. */
  columns: readonly Column[] = [];
  readonly #decoder = new ColumnDecoder(BLOCK_ROWS_MAX);

  /** Called after the last row. `decoders` are by map task. */
  decode(decoders: readonly RecordDecoder[], picked: Picked): void {
    const whole = this.#columnOf(decoders);
    const batch = asBatch(whole, rowRange(0, this.count));
    const byRow = (get: Getter): Column => ({
      kind: "values",
      at: (row) => get(valueAt(whole, row)),
    });
    this.records = pickedColumns(batch, { ...picked, fields: [] })?.record ?? byRow(picked.record);
    this.columns = picked.fields.map((name, index) => {
      const cast = picked.casts?.[index];
      const [column] =
        pickedColumns(batch, { ...picked, fields: [name], casts: cast ? [cast] : [] })?.values ??
        [];
      // A cast overwrites its numbers with those of the next block.
      if (cast && column?.kind === "number")
        return { ...column, values: column.values.slice(0, this.count) };
      return column ?? byRow(picked.values[index]!);
    });
    // Once V8 takes this field for a double, it may keep failing to optimize a block's readers.
    this.sizeBytes = (this.encoded.position + 8 * this.count * withNested(whole).length) | 0;
  }

  #columnOf(decoders: readonly RecordDecoder[]): Column {
    this.findRows();
    this.#decoder.begin(this.encoded.bytes, rowRange(0, this.count));
    this.#decoder.cursors.set(this.values.subarray(0, this.count));
    const tasks = this.tasks.subarray(0, this.count);
    return this.#decoder.read(decodersOf(tasks, decoders), true, ROW_LENGTH_MAX);
  }
}

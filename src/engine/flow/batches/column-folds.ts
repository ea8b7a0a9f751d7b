/**
 * Folds a column of numbers into the states of its rows' groups. NaN stands for a missing value.
 * Each writes its state as its twin in `shuffle/folds.ts` does, which merges it in the reduce task.
 */

import type { MeasureNode } from "../../../api/dataset/nodes.ts";
import type { ByteWriter } from "../../../base/bytes/bytes.ts";
import { writeNumber } from "../encoding/record-encoder.ts";
import type { Sums } from "../shuffle/sums.ts";

/** The rows of a batch. A fold's states begin at `entries[row] + offset` of `sums.pairs`. */
export interface FoldedRows {
  readonly rows: number;
  readonly entries: Int32Array;
  readonly sums: Sums;
}

export interface ColumnFold {
  /** The states of a new group. */
  readonly initial: readonly number[];
  fold(batch: FoldedRows, offset: number, column: Float64Array): void;
  write(sums: Sums, at: number, writer: ByteWriter): void;
}

const COUNT: ColumnFold = {
  initial: [0],
  fold({ rows, entries, sums: { pairs } }, offset, column) {
    for (let row = 0; row < rows; row++) pairs[entries[row]! + offset]! += column[row]!;
  },
  write: ({ pairs }, at, writer) => writeNumber(writer, pairs[at]!),
};

const SUM: ColumnFold = {
  initial: [0, 0, 0],
  fold({ rows, entries, sums }, offset, column) {
    const { pairs } = sums;
    for (let row = 0; row < rows; row++) {
      const value = column[row]!;
      if (Number.isNaN(value)) continue;
      const at = entries[row]! + offset;
      pairs[at]!++;
      sums.add(at + 1, value);
    }
  },
  write(sums, at, writer) {
    writeNumber(writer, sums.pairs[at]!);
    sums.write(at + 1, writer);
  },
};

const SQUARES: ColumnFold = {
  initial: [...SUM.initial, 0, 0],
  fold(batch, offset, column) {
    const { rows, entries, sums } = batch;
    SUM.fold(batch, offset, column);
    for (let row = 0; row < rows; row++) {
      const value = column[row]!;
      if (!Number.isNaN(value)) sums.addProduct(entries[row]! + offset + 3, value, value);
    }
  },
  write(sums, at, writer) {
    SUM.write(sums, at, writer);
    sums.write(at + 3, writer);
  },
};

/** Of equal values, the least is the first, and the greatest the last. Only 0 and -0 tell. */
const MIN: ColumnFold = {
  initial: [Number.NaN],
  fold({ rows, entries, sums: { pairs } }, offset, column) {
    for (let row = 0; row < rows; row++) {
      const value = column[row]!;
      const at = entries[row]! + offset;
      if (!(value >= pairs[at]!) && !Number.isNaN(value)) pairs[at] = value;
    }
  },
  write({ pairs }, at, writer) {
    writer.writeByte(Number.isNaN(pairs[at]) ? 0 : 1);
    if (!Number.isNaN(pairs[at])) writeNumber(writer, pairs[at]!);
  },
};

const MAX: ColumnFold = {
  ...MIN,
  fold({ rows, entries, sums: { pairs } }, offset, column) {
    for (let row = 0; row < rows; row++) {
      const value = column[row]!;
      const at = entries[row]! + offset;
      if (!(value < pairs[at]!) && !Number.isNaN(value)) pairs[at] = value;
    }
  },
};

/** A measure that is missing here is computed one record at a time. */
export const COLUMN_FOLDS: Partial<Record<MeasureNode["kind"], ColumnFold>> = {
  count: COUNT,
  sum: SUM,
  average: SUM,
  standardDeviation: SQUARES,
  min: MIN,
  max: MAX,
};

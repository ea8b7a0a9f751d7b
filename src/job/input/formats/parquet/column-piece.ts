/** A Parquet column is read in pieces. A piece has the values of some rows of a row group. */

/**
 * The values of a column in the rows [start, end) of a group. It is a class so that all pieces have
 * the same shape for V8, because each row reads them.
 */
export class ColumnPiece {
  readonly start: number;
  readonly end: number;
  /** One value per row, or the dictionary for `indices`. A missing value is undefined. */
  readonly values: ArrayLike<unknown>;
  /** For each row, the index of its value. */
  readonly indices: Int32Array | undefined;
  /** Whether all values are present and valid for the job. If not, the reader checks each one. */
  readonly areAllValid: boolean;

  constructor(
    [start, end]: readonly [number, number],
    values: ArrayLike<unknown>,
    indices: Int32Array | undefined,
    areAllValid: boolean,
  ) {
    this.start = start;
    this.end = end;
    this.values = values;
    this.indices = indices;
    this.areAllValid = areAllValid;
  }
}

/** A column of a row group. */
export interface GroupColumn {
  /** Returns the piece that contains this row. Rows are read in order. */
  pieceWith(row: number): ColumnPiece;
}

/**
 * Memory for the numbers of a column's current page. All pages of the column use it in turn,
 * because allocating memory costs more than decoding a page.
 */
export class PageRoom {
  #numbers = new Int32Array(0);

  take(count: number): Int32Array {
    if (this.#numbers.length < count) this.#numbers = new Int32Array(count);
    return this.#numbers.subarray(0, count);
  }
}

/** A Parquet column is read in pieces. A piece has the values of some rows of a row group. */

import { UnfitValue } from "./values/unfit-value.ts";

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

/** How many rows are converted at once, at most. */
export const PIECE_ROWS = 2048;

/** A column of a row group. */
export interface GroupColumn {
  /**
   * The piece with this row. After the first call, `row` is the end of the piece before. No row
   * from `rowsEnd` on is needed.
   */
  pieceWith(row: number, rowsEnd: number): Promise<ColumnPiece>;
}

/** Whether a row with this value is a bad record. */
export function isFault(value: unknown, isOptional: boolean): boolean {
  return value === undefined ? !isOptional : value instanceof UnfitValue;
}

/** The piece with one value for each row from `start` on. */
export function pieceOf(start: number, values: unknown[], isOptional: boolean): ColumnPiece {
  const areAllValid = !values.some((value) => isFault(value, isOptional));
  return new ColumnPiece([start, start + values.length], values, undefined, areAllValid);
}

/** A column that the file does not store: all rows have one value, or none. */
export function constantColumn(value: unknown): GroupColumn {
  // Each row gets an object of its own, which `map` may change.
  const copy = (): unknown => {
    if (value instanceof Date) return new Date(value);
    return value instanceof Buffer ? Buffer.from(value) : value;
  };
  const shared = typeof value === "object" ? undefined : new Array(PIECE_ROWS).fill(value);
  return {
    pieceWith: async (row) => {
      const values = shared ?? Array.from({ length: PIECE_ROWS }, copy);
      return new ColumnPiece([row, row + PIECE_ROWS], values, undefined, true);
    },
  };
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

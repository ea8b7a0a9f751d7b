/**
 * A Parquet column is read in pieces. A piece has the values of some rows of a row group, as a
 * column of a batch. Records are made from the same pieces.
 */

import {
  type BigintColumn,
  columnOfDecimals,
  FLAGS,
  type NumberColumn,
  type ValueColumn,
  valueAt,
} from "../../api/batch.ts";
import { copyDate, FineDate } from "../../base/fine-date.ts";
import { kernelOf } from "../../kernels/page-memory.ts";
import { TextPiece, Texts } from "./text-piece.ts";
import { UnfitValue } from "./values/unfit-value.ts";

export type Piece = NumberColumn | BigintColumn | TextPiece | ValuePiece | (ValueColumn & Nullable);

interface Nullable {
  readonly mayLack: boolean;
}

/** A column of a row group. Its rows are taken in order, and without gaps if it is nested. */
export interface GroupColumn {
  /**
   * Reads as far as this row, and returns the end of the rows that are then in memory. No row from
   * `rowsEnd` on is needed.
   */
  load(row: number, rowsEnd: number): number | Promise<number>;
  /** The rows [row, end), which are in memory. They are valid until the next call of any method. */
  take(row: number, end: number): Piece;
}

/** Numbers of a dictionary. `values` has them only for the rows that were decoded. */
export class CodedNumbers implements NumberColumn {
  readonly kind: NumberColumn["kind"];
  readonly values: Float64Array;
  readonly mayLack: boolean;
  readonly #entries: Float64Array;
  readonly #codes: Int32Array;
  #isComplete = false;

  /** A kernel must be able to work on all three arrays. */
  constructor({ kind, values, mayLack }: NumberColumn, entries: Float64Array, codes: Int32Array) {
    this.kind = kind;
    this.values = values;
    this.mayLack = mayLack;
    this.#entries = entries;
    this.#codes = codes;
  }

  get entries(): Float64Array {
    return this.#entries;
  }

  get codes(): Int32Array {
    return this.#codes;
  }

  /** Decodes at least these rows, or else all. */
  decode(rows?: Int32Array): void {
    if (this.#isComplete) return;
    const codes = this.#codes;
    const from = this.#entries.byteOffset;
    const to = this.values.byteOffset;
    const sparse = rows && 1.5 * rows.length < codes.length && kernelOf(codes, rows);
    if (sparse) sparse.gatherRows(from, codes.byteOffset, rows.byteOffset, rows.length, to);
    else kernelOf(codes, this.values)!.gather(from, codes.byteOffset, to, codes.length);
    this.#isComplete = !sparse;
  }
}

/** Values that were converted one by one. A missing one is undefined. */
export class ValuePiece implements ValueColumn {
  readonly kind = "values";
  readonly values: readonly unknown[];
  #isPrimitive: boolean | undefined;

  constructor(values: readonly unknown[]) {
    this.values = values;
  }

  get isPrimitive(): boolean {
    this.#isPrimitive ??= this.values.every((value) => typeof value !== "object");
    return this.#isPrimitive;
  }

  at(row: number): unknown {
    return this.values[row];
  }
}

export class FlagPiece implements ValueColumn {
  readonly kind = "values";
  readonly isPrimitive = true;
  readonly flags: Int32Array;
  readonly mayLack: boolean;

  constructor(flags: Int32Array, mayLack: boolean) {
    this.flags = flags;
    this.mayLack = mayLack;
  }

  at(row: number): boolean | undefined {
    return FLAGS[this.flags[row]!];
  }
}

export function decimalPiece(unscaled: NumberColumn, scale: number): Piece {
  if (unscaled instanceof CodedNumbers) unscaled.decode();
  return { ...columnOfDecimals(unscaled, scale), mayLack: unscaled.mayLack };
}

/** Whether a row with this value is a bad record. */
export function isFault(value: unknown, isOptional: boolean): boolean {
  return value === undefined ? !isOptional : value instanceof UnfitValue;
}

/** Adds each row that is a bad record because of this piece. */
export function findFaults(
  piece: Piece,
  isOptional: boolean,
  rows: number,
  faults: Set<number>,
): void {
  if (piece instanceof ValuePiece) {
    for (let row = 0; row < rows; row++)
      if (isFault(piece.values[row], isOptional)) faults.add(row);
  } else if (piece.kind !== "bigint" && piece.mayLack && !isOptional) {
    if (piece instanceof CodedNumbers) piece.decode();
    for (let row = 0; row < rows; row++)
      if (piece.kind === "text" ? piece.lacks(row) : valueAt(piece, row) === undefined)
        faults.add(row);
  }
}

/** A column that the file does not store: all rows have one value, or none. */
export function constantColumn(value: unknown): GroupColumn {
  const pieceOf = constantPieces(value);
  return { load: (_row, rowsEnd) => rowsEnd, take: (row, end) => pieceOf(end - row) };
}

function constantPieces(value: unknown): (rows: number) => Piece {
  if (value instanceof FineDate)
    return (length) => new ValuePiece(Array.from({ length }, () => copyDate(value)));
  if ((typeof value === "number" || value instanceof Date) && !Number.isNaN(Number(value))) {
    const kind = value instanceof Date ? "date" : "number";
    let values = new Float64Array(0);
    return (rows) => {
      if (values.length < rows) values = new Float64Array(rows).fill(Number(value));
      return { kind, values: values.subarray(0, rows), mayLack: false };
    };
  }
  const bytes = typeof value === "string" ? Buffer.from(value) : undefined;
  if (bytes !== undefined && bytes.toString() === value) {
    const texts = new Texts(bytes, Int32Array.of(0, bytes.length), false);
    let codes = new Int32Array(0);
    return (rows) => {
      if (codes.length < rows) codes = new Int32Array(rows);
      return new TextPiece(texts, codes.subarray(0, rows), false);
    };
  }
  // Each row gets an object of its own, which `map` may change.
  if (value instanceof Buffer) {
    return (length) => new ValuePiece(Array.from({ length }, () => Buffer.from(value)));
  }
  let piece = new ValuePiece([]);
  return (rows) => {
    if (piece.values.length < rows) piece = new ValuePiece(new Array(rows).fill(value));
    return piece;
  };
}

/**
 * Gives the lines of a decoded piece as batches with one column. Their bytes stay in the block, and
 * their strings are slices of the piece, as `text-reader.ts` makes them for single lines.
 */

import { BATCH_ROWS_USUAL, type Batch, rowRange } from "../../../api/batch.ts";
import { NEWLINE } from "./text-bytes.ts";

const NAMES = ["line"];

/** A piece of valid UTF-8, and its text. */
export interface Piece {
  readonly text: string;
  readonly bytes: Buffer;
  /** The character that is removed before a "\n"; -1 for none. */
  readonly dropped: number;
  /** A longer line needs checks, and so ends a batch. */
  readonly unitsMax: number;
}

export class LineBatches {
  /** For each row of the latest batch: its start and its length in the text. */
  readonly units: Int32Array = new Int32Array(2 * BATCH_ROWS_USUAL);
  /** Where the line after the latest batch begins in the text. */
  end = 0;
  readonly #places = new Int32Array(2 * BATCH_ROWS_USUAL);
  readonly #at: (row: number) => string;
  /** The start of one line of this piece, in its text and in its bytes. */
  #known = { bytes: undefined as Buffer | undefined, unit: 0, byte: 0 };

  constructor(at: (row: number) => string) {
    this.#at = at;
  }

  /** The lines from the index `from` of the text on. The last line of a file may be left. */
  take(piece: Piece, from: number, rowsMax: number): Batch | undefined {
    const count = this.#findLines(piece, from, Math.min(rowsMax, BATCH_ROWS_USUAL));
    if (count === 0) return undefined;
    const { text, bytes } = piece;
    const places = text.length === bytes.length ? this.units : this.#findBytes(piece, count);
    const lines = { kind: "text", bytes, places, codes: undefined, at: this.#at } as const;
    return { names: NAMES, columns: [lines], rows: rowRange(0, count) };
  }

  #findLines({ text, dropped, unitsMax }: Piece, from: number, rowsMax: number): number {
    const { units } = this;
    let start = from;
    let count = 0;
    for (; count < rowsMax; count++) {
      const newline = text.indexOf("\n", start);
      if (newline === -1 || newline - start > unitsMax) break;
      const drops = newline > start && text.charCodeAt(newline - 1) === dropped;
      units[2 * count] = start;
      units[2 * count + 1] = newline - start - Number(drops);
      start = newline + 1;
    }
    this.end = start;
    return count;
  }

  /** The text and its bytes have the same lines. */
  #findBytes({ text, bytes, dropped }: Piece, count: number): Int32Array {
    const places = this.#places;
    let { unit, byte } = this.#known.bytes === bytes ? this.#known : { unit: 0, byte: 0 };
    for (; unit < this.units[0]!; unit = text.indexOf("\n", unit) + 1)
      byte = bytes.indexOf(NEWLINE, byte) + 1;
    for (let row = 0; row < count; row++) {
      const newline = bytes.indexOf(NEWLINE, byte);
      places[2 * row] = byte;
      places[2 * row + 1] =
        newline - byte - Number(newline > byte && bytes[newline - 1] === dropped);
      byte = newline + 1;
    }
    this.#known = { bytes, unit: this.end, byte };
    return places;
  }
}

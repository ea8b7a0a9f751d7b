/**
 * Late materialization: selects the rows of a batch by tests on single columns, so that numbers are
 * looked up in their dictionaries only for the rows that pass. A test of values runs once for each
 * entry of a dictionary.
 */

import { BATCH_ROWS_MAX, rowRange } from "../../../api/batch.ts";
import type { ColumnTest } from "../../../api/scan.ts";
import { bytesOf, copyBytes } from "../../../base/bytes/copy-bytes.ts";
import { noteFastPath } from "../../../base/fast-paths.ts";
import { dateAt } from "../../../base/fine-date.ts";
import { kernelOf } from "../../../kernels/page-memory.ts";
import { DAY_MS } from "../../../types/times.ts";
import { CodedNumbers, type Piece } from "../column-piece.ts";
import type { FileRooms } from "../pages/rooms.ts";
import type { TextPiece } from "../text-piece.ts";

/** To test a larger dictionary would cost about as much as to test its rows. */
const ENTRIES_MAX = 8192;
/** The filter sees the rows that pass again. So a test that keeps more rests for some batches. */
const KEPT_SHARE_MAX = 0.5;
const REST_BATCHES = 128;
/** A bitmap is copied for the kernel once a row has come for so many of its bytes. */
const BITMAP_BYTES_PER_ROW = 128;

class Stage {
  readonly test: ColumnTest;
  readonly column: number;
  resting = 0;
  #dictionary: object | undefined;
  #passes: Buffer | undefined;
  /** It begins with a full batch, so that a small bitmap is used from the first row. */
  #askedRows = BATCH_ROWS_MAX;
  /** The row groups of a file mostly have the same numbers, in another order. */
  readonly #numbers = new Float64Array(ENTRIES_MAX).fill(Number.NaN);
  readonly #verdicts = new Uint8Array(ENTRIES_MAX);

  constructor(test: ColumnTest, column: number) {
    this.test = test;
    this.column = column;
  }

  /** For each entry of the piece's dictionary, 1 if it passes. Undefined if that does not pay. */
  passesOf(piece: CodedNumbers | TextPiece, rooms: FileRooms, index: number): Buffer | undefined {
    const dictionary = piece.kind === "text" ? piece.places : piece.entries;
    if (dictionary === this.#dictionary) return this.#passes;
    const size = piece.kind === "text" ? dictionary.length / 2 : dictionary.length;
    this.#dictionary = dictionary;
    this.#passes = size > ENTRIES_MAX ? undefined : rooms.at(index).passes.bytes(size);
    const [passes, test] = [this.#passes, this.test.passes!];
    if (passes === undefined) return undefined;
    if (piece.kind !== "text") this.#testNumbers(piece, passes);
    else
      for (let code = 0; code < size; code++)
        passes[code] = Number(test(piece.texts.make(code, true)));
    return passes;
  }

  /** The test's bitmap and a zero, in the rooms. Undefined until that pays. */
  bitmapFor(rows: number, rooms: FileRooms, index: number): Buffer | undefined {
    const { byteLength } = this.test.bitmap!;
    this.#askedRows += rows;
    if (this.#passes || byteLength > BITMAP_BYTES_PER_ROW * this.#askedRows) return this.#passes;
    this.#passes = rooms.at(index).passes.bytes(byteLength + 1);
    copyBytes(bytesOf(this.test.bitmap!), 0, byteLength, this.#passes, 0);
    this.#passes[byteLength] = 0;
    return this.#passes;
  }

  #testNumbers({ kind, entries }: CodedNumbers, passes: Buffer): void {
    const numbers = this.#numbers;
    const verdicts = this.#verdicts;
    // Consecutive days, integers and hundredths get places of their own.
    const unit = kind === "date" ? DAY_MS : 1 / 101;
    for (let code = 0; code < entries.length; code++) {
      const number = entries[code]!;
      const at = (number / unit + 0.5) & (ENTRIES_MAX - 1);
      // 0 may be -0.
      if (numbers[at] !== number || number === 0) {
        const value = Number.isNaN(number) ? undefined : kind === "date" ? dateAt(number) : number;
        numbers[at] = number;
        verdicts[at] = Number(this.test.passes!(value));
      }
      passes[code] = verdicts[at]!;
    }
  }
}

export class RowSelector {
  readonly #stages: readonly Stage[];
  readonly #rooms: FileRooms;
  readonly #all: Int32Array;
  readonly #selected: Int32Array;

  /** `names` are those of the pieces. */
  constructor(tests: readonly ColumnTest[], names: readonly string[], rooms: FileRooms) {
    this.#stages = tests
      .map((it) => new Stage(it, names.indexOf(it.field)))
      .filter(({ column }) => column >= 0);
    this.#rooms = rooms;
    const rows = rooms.rows.int32s(2 * BATCH_ROWS_MAX);
    rows.set(rowRange(0, BATCH_ROWS_MAX));
    this.#all = rows.subarray(0, BATCH_ROWS_MAX);
    this.#selected = rows.subarray(BATCH_ROWS_MAX);
  }

  /** Those of the rows [start, end) that may pass. All pieces then have their values. */
  select(pieces: readonly Piece[], start: number, end: number): Int32Array {
    let rows = this.#all.subarray(start, end);
    for (let index = 0; index < this.#stages.length && rows.length > 0; index++) {
      const stage = this.#stages[index]!;
      if (stage.resting-- > 0) continue;
      const piece = pieces[stage.column]!;
      const bitmap = stage.test.bitmap && stage.bitmapFor(end - start, this.#rooms, index);
      if (stage.test.bitmap && !bitmap) continue;
      const count = bitmap
        ? this.#byKeys(bitmap, piece, rows)
        : this.#byEntries(stage, index, piece, rows);
      const isWeak = rows.length > 64 && (count ?? rows.length) > KEPT_SHARE_MAX * rows.length;
      stage.resting = isWeak ? REST_BATCHES : 0;
      if (count !== undefined) rows = this.#selected.subarray(0, count);
    }
    for (const piece of pieces) if (piece instanceof CodedNumbers) piece.decode(rows);
    return rows;
  }

  #byKeys(bitmap: Buffer, piece: Piece, rows: Int32Array): number | undefined {
    if (piece.kind !== "number" || !kernelOf(piece.values, rows)) return undefined;
    if (piece instanceof CodedNumbers) piece.decode(rows);
    noteFastPath("scanned keys", rows.length);
    return kernelOf(bitmap, rows)?.selectKeys(
      bitmap.byteOffset,
      bitmap.length - 1,
      piece.values.byteOffset,
      rows.byteOffset,
      rows.length,
      this.#selected.byteOffset,
    );
  }

  #byEntries(stage: Stage, index: number, piece: Piece, rows: Int32Array): number | undefined {
    if (!(piece instanceof CodedNumbers || piece.kind === "text") || !piece.codes) return undefined;
    const passes = kernelOf(piece.codes, rows) && stage.passesOf(piece, this.#rooms, index);
    return (
      passes &&
      kernelOf(passes, rows)?.selectCodes(
        passes.byteOffset,
        piece.codes.byteOffset,
        rows.byteOffset,
        rows.length,
        this.#selected.byteOffset,
      )
    );
  }
}

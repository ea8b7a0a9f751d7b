/**
 * Collects the values of a flat column for one row group, from records or from batches. Both give
 * the same bytes. Nulls have no value, only a level.
 *
 *     numbers   [8 bytes: an integer, or a double]...
 *     texts     [length (4 bytes) | bytes]...
 */

import type { BigintColumn, NumberColumn, TextColumn } from "../../../api/batch.ts";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import type { PageMemory } from "../../../kernels/page-memory.ts";

export const CELL_BYTES = 8;
export const LENGTH_BYTES = 4;
const WORD = 2 ** 32;
/** The upper half of the one NaN that is written. Processors make different ones. */
const NAN_WORD = 0x7ff80000;
/** From this length on, Node copies or encodes a text faster than a loop. */
const LONG_TEXT = 128;
const LONG_STRING = 32;

abstract class Cells {
  /** For each row, 1 if it has a value. */
  readonly levels: Buffer;
  rows = 0;
  /** The number of values. */
  count = 0;

  constructor(memory: PageMemory, rowsMax: number) {
    this.levels = memory.allocate(rowsMax);
  }

  addNulls(rows: number): void {
    this.levels.fill(0, this.rows, this.rows + rows);
    this.rows += rows;
  }

  clear(): void {
    this.rows = 0;
    this.count = 0;
  }
}

export class NumberCells extends Cells {
  readonly areWhole: boolean;
  readonly #bytes: Buffer;
  readonly #view: DataView;

  constructor(memory: PageMemory, rowsMax: number, areWhole: boolean) {
    super(memory, rowsMax);
    this.areWhole = areWhole;
    this.#bytes = memory.allocate(CELL_BYTES * rowsMax);
    this.#view = viewOf(this.#bytes);
  }

  get values(): Buffer {
    return this.#bytes.subarray(0, CELL_BYTES * this.count);
  }

  /** Adds a number, a bigint, a boolean or null. Returns its bytes beyond `CELL_BYTES`. */
  add(value: unknown): number {
    this.levels[this.rows++] = value === null ? 0 : 1;
    if (value === null) return 0;
    const at = CELL_BYTES * this.count++;
    if (typeof value === "bigint") this.#view.setBigInt64(at, value, true);
    else if (this.areWhole) setWhole(this.#view, at, Number(value));
    else if (Number.isNaN(value)) setWhole(this.#view, at, NAN_WORD * WORD);
    else this.#view.setFloat64(at, value as number, true);
    return 0;
  }

  /** For whole cells, each number times `factor` must be a safe integer. */
  addNumbers({ values }: NumberColumn, rows: Int32Array, factor: number): void {
    const { levels, areWhole, rows: first } = this;
    const view = this.#view;
    let { count } = this;
    levels.fill(1, first, first + rows.length);
    for (let i = 0; i < rows.length; i++) {
      const value = values[rows[i]!]!;
      if (Number.isNaN(value)) levels[first + i] = 0;
      else if (areWhole) setWhole(view, CELL_BYTES * count++, value * factor);
      else view.setFloat64(CELL_BYTES * count++, value, true);
    }
    this.rows += rows.length;
    this.count = count;
  }

  addBigints({ values }: BigintColumn, rows: Int32Array): void {
    const halves = new Int32Array(values.buffer, values.byteOffset, 2 * values.length);
    const view = this.#view;
    for (let i = 0, at = CELL_BYTES * this.count; i < rows.length; i++, at += CELL_BYTES) {
      view.setInt32(at, halves[2 * rows[i]!]!, true);
      view.setInt32(at + 4, halves[2 * rows[i]! + 1]!, true);
    }
    this.levels.fill(1, this.rows, this.rows + rows.length);
    this.rows += rows.length;
    this.count += rows.length;
  }
}

function setWhole(view: DataView, at: number, whole: number): void {
  const low = whole | 0;
  view.setInt32(at, low, true);
  view.setInt32(at + 4, low === whole ? low >> 31 : Math.floor(whole / WORD), true);
}

export class TextCells extends Cells {
  readonly #memory: PageMemory;
  #bytes: Buffer = Buffer.alloc(0);
  #view = viewOf(this.#bytes);
  #end = 0;

  constructor(memory: PageMemory, rowsMax: number) {
    super(memory, rowsMax);
    this.#memory = memory;
  }

  get values(): Buffer {
    return this.#bytes.subarray(0, this.#end);
  }

  /** Adds a string, bytes or null. Returns the number of its bytes. */
  add(value: unknown): number {
    this.levels[this.rows++] = value === null ? 0 : 1;
    if (value === null) return 0;
    const start = this.#end + LENGTH_BYTES;
    let length: number;
    if (typeof value === "string") {
      length = this.#encode(value, start);
    } else {
      ({ length } = value as Uint8Array);
      this.#reserve(start + length);
      this.#bytes.set(value as Uint8Array, start);
    }
    this.#view.setInt32(this.#end, length, true);
    this.#end = start + length;
    this.count++;
    return length;
  }

  /** `textBytes` is at least the number of bytes of these texts. */
  addTexts({ bytes, places, codes }: TextColumn, rows: Int32Array, textBytes: number): void {
    this.#reserve(this.#end + LENGTH_BYTES * (rows.length + 1) + textBytes);
    const { levels, rows: first } = this;
    const from = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    const to = this.#view;
    // A short text is copied in words, of which the last may reach beyond it.
    const wordsEnd = bytes.length - 3;
    let end = this.#end;
    let nulls = 0;
    levels.fill(1, first, first + rows.length);
    for (let i = 0; i < rows.length; i++) {
      const index = codes === undefined ? rows[i]! : codes[rows[i]!]!;
      const start = places[2 * index]!;
      const length = places[2 * index + 1]!;
      if (length < 0) {
        levels[first + i] = 0;
        nulls++;
        continue;
      }
      to.setInt32(end, length, true);
      end += LENGTH_BYTES;
      if (length < LONG_TEXT && start + length <= wordsEnd) {
        for (let j = 0; j < length; j += 4)
          to.setInt32(end + j, from.getInt32(start + j, true), true);
      } else if (length > 0) {
        this.#bytes.fill(bytes.subarray(start, start + length), end, end + length);
      }
      end += length;
    }
    this.#end = end;
    this.rows += rows.length;
    this.count += rows.length - nulls;
  }

  override clear(): void {
    super.clear();
    this.#end = 0;
  }

  /** Writes a string as UTF-8, and returns the number of its bytes. */
  #encode(text: string, start: number): number {
    const { length } = text;
    this.#reserve(start + 3 * length);
    const bytes = this.#bytes;
    if (length >= LONG_STRING) return bytes.write(text, start);
    for (let i = 0; i < length; i++) {
      const unit = text.charCodeAt(i);
      if (unit >= 0x80) return bytes.write(text, start);
      bytes[start + i] = unit;
    }
    return length;
  }

  #reserve(end: number): void {
    if (end <= this.#bytes.length) return;
    // Memory that is never written costs nothing, but the bytes that are left behind do.
    const grown = this.#memory.allocate(Math.max(end, Math.min(4 * end, end + 2 ** 25)));
    this.#bytes.copy(grown, 0, 0, this.#end);
    this.#bytes = grown;
    this.#view = viewOf(grown);
  }
}

/** The number of bytes of these texts. */
export function textBytesOf({ places, codes }: TextColumn, rows: Int32Array): number {
  let sum = 0;
  for (let i = 0; i < rows.length; i++) {
    const length = places[2 * (codes === undefined ? rows[i]! : codes[rows[i]!]!) + 1]!;
    if (length > 0) sum += length;
  }
  return sum;
}

/**
 * Collects the values of a flat column for one row group, from records or from batches. Both give
 * the same bytes. Nulls have no value, only a level.
 *
 *     numbers   [8 bytes: an integer, or a double]...
 *     texts     [length (4 bytes) | bytes]...
 */

import type { SchemaElement } from "hyparquet";
import { viewOf } from "../../../base/bytes/byte-views.ts";
import { lacksLong } from "../../../base/longs.ts";
import type { PageMemory, ParquetKernel } from "../../../kernels/page-memory.ts";

export const CELL_BYTES = 8;
export const LENGTH_BYTES = 4;
const WORD = 2 ** 32;
/** The upper half of the one NaN that is written. Processors make different ones. */
const NAN_WORD = 0x7ff80000;
/** From this length on, Node encodes a string faster than a loop. */
const LONG_STRING = 32;

/** Whether the values of a physical type have the layout of texts. */
export function isBinary(type: string | undefined): boolean {
  return type === "BYTE_ARRAY" || type === "FIXED_LEN_BYTE_ARRAY" || type === "INT96";
}

/** Those of a leaf, with room for so many rows. */
export function cellsFor(
  memory: PageMemory,
  { type }: SchemaElement,
  rowsMax: number,
): NumberCells | TextCells {
  if (isBinary(type)) return new TextCells(memory, rowsMax);
  return new NumberCells(memory, rowsMax, type !== "DOUBLE" && type !== "FLOAT");
}

export interface ColumnCells {
  /** Adds a stored value. Returns its bytes, unless they were counted when it was stored. */
  add(value: unknown): number;
  addNulls?(rows: number): void;
  clear(): void;
}

abstract class Cells {
  /** For each row, 1 if it has a value. */
  levels: Buffer;
  rows = 0;
  /** The number of values. */
  count = 0;
  protected readonly memory: PageMemory;

  constructor(memory: PageMemory, rowsMax: number) {
    this.memory = memory;
    this.levels = memory.allocate(rowsMax);
  }

  grow(rowsMax: number): void {
    this.levels = this.grown(this.levels, rowsMax);
  }

  protected grown(old: Buffer, length: number): Buffer {
    const bytes = this.memory.allocate(length);
    old.copy(bytes);
    return bytes;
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
  #bytes: Buffer;
  #view: DataView;

  constructor(memory: PageMemory, rowsMax: number, areWhole: boolean) {
    super(memory, rowsMax);
    this.areWhole = areWhole;
    this.#bytes = memory.allocate(CELL_BYTES * rowsMax);
    this.#view = viewOf(this.#bytes);
  }

  get values(): Buffer {
    return this.#bytes.subarray(0, CELL_BYTES * this.count);
  }

  override grow(rowsMax: number): void {
    super.grow(rowsMax);
    this.#bytes = this.grown(this.#bytes, CELL_BYTES * rowsMax);
    this.#view = viewOf(this.#bytes);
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

  /** Adds rows of the doubles at an address. A `factor` other than 0 makes integers of them. */
  addNumbers(kernel: ParquetKernel, values: number, rows: Int32Array, factor: number): void {
    const start = this.#bytes.byteOffset;
    const [levels, to] = [this.levels.byteOffset + this.rows, start + CELL_BYTES * this.count];
    const end = kernel.addNumbers(values, rows.byteOffset, rows.length, levels, to, factor);
    this.rows += rows.length;
    this.count = (end - start) / CELL_BYTES;
  }

  /** Adds rows of 64-bit integers. With `mayLack`, `NO_LONG` is a null. */
  addLongs(words: Int32Array, rows: Int32Array, mayLack: boolean): void {
    const [view, { levels }] = [this.#view, this];
    let { count } = this;
    for (let i = 0; i < rows.length; i++) {
      const level = mayLack && lacksLong(words, rows[i]!) ? 0 : 1;
      view.setInt32(CELL_BYTES * count, words[2 * rows[i]!]!, true);
      view.setInt32(CELL_BYTES * count + 4, words[2 * rows[i]! + 1]!, true);
      levels[this.rows + i] = level;
      count += level;
    }
    this.rows += rows.length;
    this.count = count;
  }
}

function setWhole(view: DataView, at: number, whole: number): void {
  const low = whole | 0;
  view.setInt32(at, low, true);
  view.setInt32(at + 4, low === whole ? low >> 31 : Math.floor(whole / WORD), true);
}

export class TextCells extends Cells {
  #bytes: Buffer = Buffer.alloc(0);
  #view = viewOf(this.#bytes);
  #end = 0;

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

  /** Makes room for so many more texts with so many bytes. */
  reserve(count: number, textBytes: number): void {
    this.#reserve(this.#end + LENGTH_BYTES * count + textBytes);
  }

  /** Adds rows of the texts at these addresses. They have `textBytes` bytes, and their room. */
  addTexts(
    kernel: ParquetKernel,
    texts: readonly [bytes: number, places: number, codes: number],
    rows: Int32Array,
    textBytes: number,
  ): void {
    const [levels, to] = [this.levels.byteOffset + this.rows, this.#bytes.byteOffset + this.#end];
    const added = kernel.addTexts(...texts, rows.byteOffset, rows.length, levels, to);
    this.#end += LENGTH_BYTES * added + textBytes;
    this.rows += rows.length;
    this.count += added;
  }

  /** Adds rows of safe integers, as big-endian ones of 8 or more bytes. NaN is a null. */
  addIntegers(values: Float64Array, rows: Int32Array, width: number): void {
    this.reserve(rows.length, width * rows.length);
    const [view, { levels }] = [this.#view, this];
    let at = this.#end;
    for (let i = 0; i < rows.length; i++) {
      const value = values[rows[i]!]!;
      levels[this.rows + i] = Number.isNaN(value) ? 0 : 1;
      if (Number.isNaN(value)) continue;
      const [high, last] = [Math.floor(value / WORD), at + LENGTH_BYTES + width - 8];
      view.setInt32(at, width, true);
      for (at += LENGTH_BYTES; at < last; at += 4) view.setInt32(at, high >> 31);
      view.setInt32(last, high);
      view.setInt32(last + 4, value | 0);
      at = last + 8;
    }
    this.rows += rows.length;
    this.count += (at - this.#end) / (LENGTH_BYTES + width);
    this.#end = at;
  }

  /** Adds rows of values with four words each. `levels` has 0 for each row that is null. */
  addQuads(words: Int32Array, levels: Uint8Array, rows: Int32Array): void {
    this.reserve(rows.length, 16 * rows.length);
    const view = this.#view;
    let at = this.#end;
    for (let i = 0; i < rows.length; i++) {
      const row = rows[i]!;
      this.levels[this.rows + i] = levels[row]!;
      if (levels[row] === 0) continue;
      view.setInt32(at, 16, true);
      for (let word = 0; word < 4; word++) view.setInt32(at + 4 * word + 4, words[4 * row + word]!);
      at += LENGTH_BYTES + 16;
    }
    this.rows += rows.length;
    this.count += (at - this.#end) / (LENGTH_BYTES + 16);
    this.#end = at;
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
    this.#bytes = this.grown(this.values, Math.max(end, Math.min(4 * end, end + 2 ** 25)));
    this.#view = viewOf(this.#bytes);
  }
}

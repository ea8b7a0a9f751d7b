/**
 * Reads the rows of a piece as columns, for batches. A kernel reads the usual cells, and the row
 * decoder the others. A row that is bad, or may be no data, is marked and left to the reader.
 *
 *     scratch   [constants][marks][odd rows][line filter][columns][texts that had to be decoded]
 */

import { isAscii, isUtf8 } from "node:buffer";
import { BATCH_ROWS_MAX, type Column, type TextColumn as Texts } from "../../../api/batch.ts";
import { code } from "../../../kernels/generated/csv-columns.ts";
import { CSV_COLUMNS_SCRATCH } from "../../../kernels/scratch.ts";
import { currentSlotMemory, type SlotMemory } from "../../../kernels/slot-memory.ts";
import { plainTime } from "../cells/plain-cells.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import type { FoundColumn, TextColumn } from "../layout/find-columns.ts";
import { ROWS_NUMBERS } from "./csv-kernel.ts";
import { BROKEN, FIELD_ENDS, FIELDS, NEXT } from "./find-rows.ts";
import type { RowDecoder } from "./row-decoder.ts";
import type { RowFinder } from "./row-finder.ts";

interface Functions {
  prepare(constants: number): void;
  findDoubtful(...numbers: number[]): number;
  readNumbers(...numbers: number[]): number;
  findTexts(...numbers: number[]): number;
}

type ReadColumn = FoundColumn | TextColumn;

const CONSTANTS = CSV_COLUMNS_SCRATCH.offset;
const MARKS = CONSTANTS + 1024;
const ODD = MARKS + 256;
const FILTER = ODD + 4 * BATCH_ROWS_MAX;
const COLUMNS = FILTER + 33 * 1024;
const DECODED = COLUMNS + 8 * ROWS_NUMBERS;
const DECODED_END = CONSTANTS + CSV_COLUMNS_SCRATCH.bytes;
/** Up to which length a text that begins so may stand for something else: `NULL`, `\N`, `="1"`. */
const DOUBTS = { N: 4, "\\": 2, "=": 255, " ": 255 };
/** Shorter batches between the rows that are left cost more than they save. */
const BATCH_ROWS_MIN = 16;
/** What a cell gives if it is bad. */
const BAD = Symbol("bad");

export class CsvColumns {
  readonly names: readonly string[];
  columns: Column[] = [];
  /** 1 for each row that the columns do not have. */
  readonly isLeft: Uint8Array = new Uint8Array(BATCH_ROWS_MAX);
  readonly #read: readonly ReadColumn[];
  readonly #layout: CsvLayout;
  readonly #decoder: RowDecoder;
  readonly #functions: Functions;
  /** The slot's memory, up to the end of the block of input. */
  readonly #whole: Buffer;
  readonly #block: Buffer;
  readonly #odd: Int32Array;
  #found!: RowFinder;
  #decodedEnd = DECODED;

  private constructor(
    read: readonly ReadColumn[],
    layout: CsvLayout,
    decoder: RowDecoder,
    memory: SlotMemory,
  ) {
    this.names = read.map(({ name }) => name);
    this.#read = read;
    this.#layout = layout;
    this.#decoder = decoder;
    this.#block = memory.block;
    this.#whole = Buffer.from(memory.buffer, 0, memory.arenaOffset);
    this.#odd = new Int32Array(memory.buffer, ODD, BATCH_ROWS_MAX);
    this.#functions = memory.kernel<Functions>(code)!;
    this.#functions.prepare(CONSTANTS);
    this.#whole.set(layout.otherLines.filter.tables, FILTER);
    for (const [first, length] of Object.entries(DOUBTS))
      this.#whole[MARKS + first.charCodeAt(0)] = length;
  }

  /** Undefined if the cells of this file do not stand for themselves. A kernel has found rows. */
  static of(
    read: readonly ReadColumn[],
    layout: CsvLayout,
    decoder: RowDecoder,
  ): CsvColumns | undefined {
    const { isPadded, spelling, grammar } = layout;
    if (isPadded || spelling.empty !== undefined || grammar.escaping !== -1) return undefined;
    return new CsvColumns(read, layout, decoder, currentSlotMemory()!);
  }

  /** Reads the rows that a kernel has found, which end at `end`. False if it cannot. */
  read(found: RowFinder, end: number): boolean {
    const { encoding } = this.#layout;
    const bytes = this.#block.subarray(found.start, end);
    const ascii = isAscii(bytes);
    const isPlain = ascii || ((encoding.isConverted || encoding.name === "utf-8") && isUtf8(bytes));
    if (!isPlain || found.count * this.#read.length > ROWS_NUMBERS) return false;
    this.#found = found;
    this.#decodedEnd = DECODED;
    this.#markRows();
    const textAt = textReader(this.#whole, bytes, ascii);
    this.columns = this.#read.map((column, index) => {
      const address = COLUMNS + 8 * found.count * index;
      if (column.field === -1 || column.folder !== undefined) return this.#constant(column);
      if (column.kind === "text" || column.kind === "string")
        return this.#texts(column, address, textAt);
      if (column.kind === "date") return this.#dates(column, address);
      const isNumber = column.kind === "int" || column.kind === "number" || column.kind === "float";
      return isNumber ? this.#numbers(column, address) : this.#values(column);
    });
    const marks = Buffer.from(this.isLeft.buffer, 0, found.count);
    let left = 0;
    for (let row = marks.indexOf(1); row !== -1; row = marks.indexOf(1, row + 1)) left++;
    return left <= 1 + found.count / BATCH_ROWS_MIN;
  }

  #markRows(): void {
    const { table, stride, count } = this.#found;
    const { isLeft } = this;
    const block = this.#block;
    const { filter } = this.#layout.otherLines;
    const width = this.#layout.names.length;
    isLeft.fill(0, 0, count);
    const place = [block.byteOffset, this.#found.start, table.byteOffset, 4 * stride, count];
    const { quote } = this.#layout.grammar;
    const odd = this.#functions.findDoubtful(...place, width, quote, FILTER, ODD);
    for (let i = 0; i < odd; i++) {
      const row = this.#odd[i]!;
      const base = row * stride;
      const end = table[base + NEXT]!;
      const fields = table[base + FIELDS]!;
      if (fields === width && !filter.passes(block, this.#startOf(row, 0), end)) continue;
      isLeft[row] = 1;
      table.fill(end, base + FIELD_ENDS + Math.max(1, fields & ~BROKEN), base + stride);
    }
  }

  /** The first arguments of a kernel that reads this column. */
  #placeOf({ field }: ReadColumn): number[] {
    const { table, stride, count, start } = this.#found;
    const ends = table.byteOffset + 4 * (FIELD_ENDS + field);
    const { quote } = this.#layout.grammar;
    return [this.#block.byteOffset, start, ends, 4 * stride, count, field, quote];
  }

  #startOf(row: number, field: number): number {
    const { table, stride, start } = this.#found;
    if (field > 0) return table[row * stride + FIELD_ENDS + field - 1]! + 1;
    return row === 0 ? start : table[(row - 1) * stride + NEXT]!;
  }

  #cell(column: ReadColumn, row: number): unknown {
    if (this.isLeft[row] === 1) return BAD;
    const { table, stride } = this.#found;
    const decoder = this.#decoder;
    const end = table[row * stride + FIELD_ENDS + column.field]!;
    decoder.fault = undefined;
    const value = decoder.cell(column, this.#block, this.#startOf(row, column.field), end);
    return decoder.fault === undefined ? value : BAD;
  }

  #numbers(column: ReadColumn, address: number): Column {
    const values = new Float64Array(this.#whole.buffer, address, this.#found.count);
    const sign = column.kind === "int" ? undefined : this.#layout.spelling.decimal;
    const rest = [sign?.charCodeAt(0) ?? -1, CONSTANTS, address, ODD];
    const odd = this.#functions.readNumbers(...this.#placeOf(column), ...rest);
    let mayLack = false;
    for (let i = 0; i < odd; i++) {
      const row = this.#odd[i]!;
      const value = this.#cell(column, row);
      if (value === undefined) mayLack = true;
      else if (typeof value === "number" && !Number.isNaN(value)) values[row] = value;
      else this.isLeft[row] = 1;
    }
    return { kind: "number", values, mayLack };
  }

  #dates(column: ReadColumn, address: number): Column {
    const { table, stride, count } = this.#found;
    const values = new Float64Array(this.#whole.buffer, address, count);
    const [block, { field }, { quote }] = [this.#block, column, this.#layout.grammar];
    let mayLack = false;
    for (let row = 0; row < count; row++) {
      const start = this.#startOf(row, field);
      const end = table[row * stride + FIELD_ENDS + field]!;
      const quotes = block[start] === quote && block[end - 1] === quote ? 1 : 0;
      values[row] = plainTime(block, start + quotes, end - quotes);
      if (!Number.isNaN(values[row])) continue;
      const value = this.#cell(column, row);
      if (value === undefined) mayLack = true;
      else if (value?.constructor === Date) values[row] = (value as Date).getTime();
      else this.isLeft[row] = 1;
    }
    return { kind: "date", values, mayLack };
  }

  #texts(column: ReadColumn, address: number, textAt: TextAt): Texts {
    const whole = this.#whole;
    const places = new Int32Array(whole.buffer, address, 2 * this.#found.count);
    const odd = this.#functions.findTexts(...this.#placeOf(column), MARKS, address, ODD);
    for (let i = 0; i < odd; i++) {
      const row = this.#odd[i]!;
      const value = this.#cell(column, row);
      places[2 * row] = this.#decodedEnd;
      places[2 * row + 1] = -1;
      if (typeof value === "string" && this.#decodedEnd + 3 * value.length < DECODED_END) {
        places[2 * row + 1] = whole.write(value, this.#decodedEnd, 3 * value.length);
        this.#decodedEnd += places[2 * row + 1]!;
      } else if (value !== undefined) this.isLeft[row] = 1;
    }
    const at = (row: number) => textAt(places[2 * row]!, places[2 * row + 1]!);
    return { kind: "text", bytes: whole, places, at };
  }

  #values(column: ReadColumn): Column {
    const values: unknown[] = [];
    for (let row = 0; row < this.#found.count; row++) {
      values.push(this.#cell(column, row));
      if (values[row] === BAD) this.isLeft[row] = 1;
    }
    const isPrimitive = values.every((value) => typeof value !== "object");
    return { kind: "values", at: (row) => values[row], isPrimitive };
  }

  #constant({ folder }: ReadColumn): Column {
    const value = folder?.value;
    return { kind: "values", at: value instanceof Date ? () => new Date(value) : () => value };
  }
}

type TextAt = (address: number, length: number) => string | undefined;

/** One call of a decoder costs as much as many slices, so a piece of ASCII is decoded whole. */
function textReader(whole: Buffer, piece: Buffer, ascii: boolean): TextAt {
  const first = piece.byteOffset;
  let all: string | undefined;
  return (address, length) => {
    if (length < 0) return undefined;
    let isSlice = address >= first;
    for (let at = address; !ascii && isSlice && at < address + length; at++)
      isSlice = whole[at]! < 0x80;
    if (!isSlice) return whole.toString("utf8", address, address + length);
    all ??= piece.toString("latin1");
    return all.slice(address - first, address - first + length);
  };
}

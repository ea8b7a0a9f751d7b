/**
 * Reads the rows of a piece as columns. A kernel reads the usual cells, and the row decoder the
 * others. A row that is bad, or may be no data, is marked and left to the reader.
 *
 *     scratch   [constants][marks][odd rows][line filter][columns][texts that had to be decoded]
 */

import { isAscii, isUtf8 } from "node:buffer";
import {
  BATCH_ROWS_USUAL,
  type Column,
  columnOfBigints,
  type TextColumn as Texts,
} from "../../../api/batch.ts";
import { copyBytes } from "../../../base/bytes/copy-bytes.ts";
import { copyDate } from "../../../base/fine-date.ts";
import { code } from "../../../kernels/generated/csv-columns.ts";
import { CSV_COLUMNS_SCRATCH } from "../../../kernels/scratch.ts";
import { currentSlotMemory, type SlotMemory } from "../../../kernels/slot-memory.ts";
import { isInstant } from "../../../types/type-names.ts";
import { textColumn } from "../../rows/column-texts.ts";
import { exactColumn, plainKindOf, plainValue } from "../../rows/exact-columns.ts";
import { ForeignCells, isForeign } from "../cells/foreign-cells.ts";
import { ShortCells } from "../cells/short-cells.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import type { FoundColumn, TextColumn } from "../layout/find-columns.ts";
import { type ColumnFunctions, ROWS_NUMBERS } from "./csv-kernel.ts";
import { BROKEN, FIELD_ENDS, FIELDS, NEXT } from "./find-rows.ts";
import { flagCells } from "./flag-cells.ts";
import type { RowDecoder } from "./row-decoder.ts";
import type { RowFinder } from "./row-finder.ts";

type ReadColumn = FoundColumn | TextColumn;

const CONSTANTS = CSV_COLUMNS_SCRATCH.offset;
const MARKS = CONSTANTS + 1024;
const ODD = MARKS + 256;
const FILTER = ODD + 4 * BATCH_ROWS_USUAL;
const COLUMNS = FILTER + 33 * 1024;
const DECODED = COLUMNS + 8 * ROWS_NUMBERS + 32;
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
  readonly #isLeft = new Uint8Array(BATCH_ROWS_USUAL);
  #leftRows = 0;
  readonly #read: readonly ReadColumn[];
  readonly #layout: CsvLayout;
  readonly #decoder: RowDecoder;
  readonly #functions: ColumnFunctions;
  /** The slot's memory, up to the end of the block of input. */
  readonly #whole: Buffer;
  readonly #block: Buffer;
  readonly #odd: Int32Array;
  /** The columns in which a value was missing. They stay so, because loops are compiled for it. */
  readonly #lacking = new Set<ReadColumn>();
  /** For each column of numbers, how many of the quick kernels have met a cell that they refuse. */
  readonly #refused = new Map<ReadColumn, number>();
  /** The columns in which a value did not fit `exactColumn`. */
  readonly #unfit = new Set<ReadColumn>();
  readonly #short: ReadonlyMap<ReadColumn, ShortCells>;
  readonly #foreign = new Map<ReadColumn, ForeignCells>();
  /** Whether the bytes of the piece are the UTF-8 of its texts. */
  #isPlain = true;
  #found!: RowFinder;

  private constructor(
    read: readonly ReadColumn[],
    layout: CsvLayout,
    decoder: RowDecoder,
    memory: SlotMemory,
  ) {
    this.names = read.map(({ name }) => name);
    this.#read = read;
    this.#short = new Map(read.map((column) => [column, new ShortCells()]));
    this.#layout = layout;
    this.#decoder = decoder;
    this.#block = memory.block;
    this.#whole = Buffer.from(memory.buffer, 0, memory.arenaOffset);
    this.#odd = new Int32Array(memory.buffer, ODD, BATCH_ROWS_USUAL);
    this.#functions = memory.kernel<ColumnFunctions>(code)!;
    this.#functions.prepare(CONSTANTS);
    this.#whole.set(layout.otherLines.filter.tables, FILTER);
    this.#whole.fill(0, MARKS, MARKS + 256);
    if (layout.grammar.quote !== -1) this.#whole[MARKS + layout.grammar.quote] = 255;
    for (const [first, length] of Object.entries(DOUBTS))
      this.#whole[MARKS + first.charCodeAt(0)] ||= length;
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
    this.#isPlain =
      encoding.isConverted || encoding.name === "utf-8" ? isUtf8(bytes) : isAscii(bytes);
    if (found.count * this.#read.length > ROWS_NUMBERS) return false;
    this.#found = found;
    this.#functions.decodeInto(DECODED, DECODED_END);
    this.#markRows();
    if (this.#leavesMany) return false;
    this.columns = this.#read.map((column, index) => {
      const address = COLUMNS + 8 * found.count * index;
      if (column.field === -1 || column.folder !== undefined) return this.#constant(column);
      if (column.kind === "text" || column.kind === "string") return this.#texts(column, address);
      return this.#exact(column, address) ?? this.#values(column, address);
    });
    return !this.#leavesMany;
  }

  get #leavesMany(): boolean {
    return this.#leftRows > 1 + this.#found.count / BATCH_ROWS_MIN;
  }

  has(row: number): boolean {
    return this.#isLeft[row] === 0;
  }

  /** The first row in [start, end) that the columns do not have; `end` if there is none. */
  firstLeft(start: number, end: number): number {
    const index = this.#leftRows === 0 ? -1 : this.#isLeft.subarray(start, end).indexOf(1);
    return index === -1 ? end : start + index;
  }

  #leave(row: number): void {
    this.#leftRows += 1 - this.#isLeft[row]!;
    this.#isLeft[row] = 1;
  }

  #markRows(): void {
    const { table, stride, count } = this.#found;
    const block = this.#block;
    const { filter } = this.#layout.otherLines;
    const width = this.#layout.names.length;
    if (this.#leftRows > 0) this.#isLeft.fill(0);
    this.#leftRows = 0;
    const place = [block.byteOffset, this.#found.start, table.byteOffset, 4 * stride, count];
    const { quote } = this.#layout.grammar;
    const odd = this.#functions.findDoubtful(...place, width, quote, FILTER, ODD);
    for (let i = 0; i < odd; i++) {
      const row = this.#odd[i]!;
      const base = row * stride;
      const end = table[base + NEXT]!;
      const fields = table[base + FIELDS]!;
      if (fields === width && !filter.passes(block, this.#startOf(row, 0), end)) continue;
      this.#leave(row);
      table.fill(end, base + FIELD_ENDS + Math.max(1, fields & ~BROKEN), base + stride);
    }
  }

  /** Calls a kernel that reads this column, and returns its result. */
  #call(
    kernel: (...numbers: number[]) => number,
    column: ReadColumn,
    tables: number,
    address: number,
  ): number {
    const { table, stride, count } = this.#found;
    const { field } = column;
    const { grammar } = this.#layout;
    const ends = table.byteOffset + 4 * (FIELD_ENDS + field);
    const nexts = field === 0 ? table.byteOffset + 4 * NEXT : ends + 4 * (stride - 1);
    // An empty cell is odd, missing, or an empty text.
    const empty = column.kind === "text" ? 2 : Number(column.isOptional);
    const [block, start, skip] = [
      this.#block.byteOffset,
      this.#startOf(0, field),
      Math.sign(field),
    ];
    return kernel(
      block,
      start,
      ends,
      nexts,
      skip,
      4 * stride,
      count,
      tables,
      address,
      ODD,
      grammar.quote,
      empty,
      // A long number may not stand for its text, as a decimal must.
      column.kind.startsWith("decimal") ? -1 : this.#decimalOf(column),
      column.kind.startsWith("float") ? 0 : 1,
    );
  }

  #decimalOf({ kind }: ReadColumn): number {
    return (kind.includes("int") ? undefined : this.#layout.spelling.decimal)?.charCodeAt(0) ?? -1;
  }

  #startOf(row: number, field: number): number {
    const { table, stride, start } = this.#found;
    if (field > 0) return table[row * stride + FIELD_ENDS + field - 1]! + 1;
    return row === 0 ? start : table[(row - 1) * stride + NEXT]!;
  }

  #cell(column: ReadColumn, row: number): unknown {
    if (this.#isLeft[row] === 1) return BAD;
    const { table, stride } = this.#found;
    const decoder = this.#decoder;
    const end = table[row * stride + FIELD_ENDS + column.field]!;
    const start = this.#startOf(row, column.field);
    const short = this.#short.get(column)!;
    if (short.has(this.#block, start, end)) return short.value;
    decoder.fault = undefined;
    const value = decoder.cell(column, this.#block, start, end);
    if (decoder.fault !== undefined) return BAD;
    short.keep(value);
    return value;
  }

  #exact(column: FoundColumn, address: number): Column | undefined {
    const kind = plainKindOf(column.kind);
    const isZoned = this.#layout.spelling.timeZone !== undefined && isInstant(column.kind);
    if (kind === undefined || isZoned || this.#unfit.has(column)) return undefined;
    const plain =
      kind === "text" ? this.#texts(column, address) : this.#numbers(column, kind, address);
    const exact = plain && exactColumn(plain, column.kind);
    if (exact === undefined) this.#unfit.add(column);
    return exact;
  }

  #numbers(column: ReadColumn, kind: "number" | "date", address: number): Column | undefined {
    const values = new Float64Array(this.#whole.buffer, address, this.#found.count);
    const { setDecimal, readDigits, readDecimals, readNumbers, readTimes, lacks } = this.#functions;
    setDecimal(CONSTANTS, this.#decimalOf(column));
    for (let refused = this.#refused.get(column) ?? 0; kind === "number" && refused < 2; ) {
      const quick = refused === 0 ? readDigits : readDecimals;
      if (this.#call(quick, column, CONSTANTS, address) === 1)
        return { kind, values, mayLack: this.#lacking.has(column) };
      // The cells of a row that is left say nothing about their column.
      if (this.#leftRows > 0) break;
      this.#refused.set(column, ++refused);
    }
    lacks.value = 0;
    const odd = this.#call(kind === "date" ? readTimes : readNumbers, column, CONSTANTS, address);
    if (lacks.value === 1) this.#lacking.add(column);
    if (column.kind === "date" && !this.#layout.spelling.keepsFineTimes)
      for (let row = 0; row < values.length; row++) values[row] = Math.floor(values[row]!);
    for (let i = 0; i < odd; i++) {
      const row = this.#odd[i]!;
      const value = this.#cell(column, row);
      values[row] = plainValue(value);
      if (value === undefined) this.#lacking.add(column);
      else if (value === BAD) this.#leave(row);
      else if (Number.isNaN(values[row])) return undefined;
    }
    return { kind, values, mayLack: this.#lacking.has(column) };
  }

  #texts(column: ReadColumn, address: number): Texts {
    const whole = this.#whole;
    const places = new Int32Array(whole.buffer, address, 2 * this.#found.count);
    const odd = this.#call(this.#functions.findTexts, column, MARKS, address);
    for (let i = 0; i < odd; i++) this.#decodeText(column, this.#odd[i]!, places);
    if (!this.#isPlain) this.#decodeForeign(column, places);
    return textColumn(whole, places);
  }

  #decodeText(column: ReadColumn, row: number, places: Int32Array): unknown {
    const [value, { decodedEnd }] = [this.#cell(column, row), this.#functions];
    const end = decodedEnd.value;
    places[2 * row] = end;
    places[2 * row + 1] = -1;
    if (typeof value === "string" && end + 3 * value.length < DECODED_END) {
      places[2 * row + 1] = this.#whole.write(value, end, 3 * value.length);
      decodedEnd.value = end + places[2 * row + 1]!;
    } else if (value !== undefined) this.#leave(row);
    return value;
  }

  #decodeForeign(column: ReadColumn, places: Int32Array): void {
    const { table, stride, count } = this.#found;
    const [block, { decodedEnd }] = [this.#block, this.#functions];
    const known = this.#foreign.get(column) ?? new ForeignCells();
    this.#foreign.set(column, known);
    let to = decodedEnd.value;
    for (let row = 0; row < count; row++) {
      const start = this.#startOf(row, column.field);
      const end = table[row * stride + FIELD_ENDS + column.field]!;
      if (!isForeign(block, start, end)) continue;
      const text = known.get(block, start, end);
      if (text !== undefined && to + text.length < DECODED_END) {
        places[2 * row] = to;
        places[2 * row + 1] = text.length;
        to = copyBytes(text, 0, text.length, this.#whole, to);
        continue;
      }
      decodedEnd.value = to;
      const value = this.#decodeText(column, row, places);
      if (typeof value === "string") known.keep(block, start, end, value);
      to = decodedEnd.value;
    }
    decodedEnd.value = to;
  }

  #values(column: ReadColumn, address: number): Column {
    const { readBigints, lacks } = this.#functions;
    lacks.value = 0;
    if (/^(bigint|int64)$/.test(column.kind) && this.#call(readBigints, column, 0, address) === 1) {
      const bigints = new BigInt64Array(this.#whole.buffer, address, this.#found.count);
      return columnOfBigints(bigints, lacks.value === 1);
    }
    const decode = (row: number): unknown => {
      const value = this.#cell(column, row);
      if (value === BAD) this.#leave(row);
      return value;
    };
    if (column.kind === "boolean") return flagCells(this.#block, this.#found, column.field, decode);
    const values: unknown[] = [];
    for (let row = 0; row < this.#found.count; row++) values.push(decode(row));
    const isPrimitive = values.every((value) => typeof value !== "object");
    return { kind: "values", at: (row) => values[row], isPrimitive };
  }

  #constant({ folder }: ReadColumn): Column {
    const value = folder?.value;
    return { kind: "values", at: value instanceof Date ? () => copyDate(value) : () => value };
  }
}

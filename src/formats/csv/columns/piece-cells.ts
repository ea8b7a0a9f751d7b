/**
 * The cells of a piece of rows, as kernels and the row decoder get them. A row that is bad, or may
 * be no data, is marked and left to the reader.
 *
 *     scratch   [constants][marks][odd rows][line filter][columns][texts that had to be decoded]
 */

import { BATCH_ROWS_USUAL } from "../../../api/batch.ts";
import { code } from "../../../kernels/generated/csv-columns.ts";
import { CSV_COLUMNS_SCRATCH } from "../../../kernels/scratch.ts";
import { currentSlotMemory } from "../../../kernels/slot-memory.ts";
import { CellTexts } from "../cells/cell-text.ts";
import { ShortCells } from "../cells/short-cells.ts";
import { isQuoted, textEnd } from "../csv-grammar.ts";
import type { CsvLayout } from "../layout/csv-layout.ts";
import type { FoundColumn, TextColumn } from "../layout/find-columns.ts";
import { MARK } from "../lines/line-filter.ts";
import { type ColumnFunctions, ROWS_NUMBERS } from "../rows/csv-kernel.ts";
import { BROKEN, FIELD_ENDS, FIELDS, NEXT } from "../rows/find-rows.ts";
import type { RowDecoder } from "../rows/row-decoder.ts";
import type { RowFinder } from "../rows/row-finder.ts";
import { fitsWidth } from "../rows/row-width.ts";

export type ReadColumn = FoundColumn | TextColumn;

export const CONSTANTS: number = CSV_COLUMNS_SCRATCH.offset;
export const MARKS: number = CONSTANTS + 1024;
const ODD = MARKS + 256;
const FILTER = ODD + 4 * BATCH_ROWS_USUAL;
export const COLUMNS: number = FILTER + 33 * 1024;
export const DECODED: number = COLUMNS + 8 * ROWS_NUMBERS + 32;
export const DECODED_END: number = CONSTANTS + CSV_COLUMNS_SCRATCH.bytes;
/** Shorter batches between the rows that are left cost more than they save. */
const BATCH_ROWS_MIN = 16;
/** What a cell gives if it is bad. */
export const BAD: unique symbol = Symbol("bad");

export class PieceCells {
  found!: RowFinder;
  leftRows = 0;
  readonly layout: CsvLayout;
  readonly decoder: RowDecoder;
  readonly functions: ColumnFunctions;
  /** The slot's memory, up to the end of the block of input. */
  readonly whole: Buffer;
  readonly block: Buffer;
  /** The rows whose cells the last kernel has not read. */
  readonly odd: Int32Array;
  /** 1 for each row that the columns do not have. */
  readonly #isLeft = new Uint8Array(BATCH_ROWS_USUAL);
  readonly #lineTexts: CellTexts;
  readonly #short: ReadonlyMap<ReadColumn, ShortCells>;

  constructor(read: readonly ReadColumn[], layout: CsvLayout, decoder: RowDecoder) {
    const memory = currentSlotMemory()!;
    this.#short = new Map(read.map((column) => [column, new ShortCells()]));
    this.#lineTexts = new CellTexts({ ...layout, isPadded: false }, layout.encoding.decodeAny);
    this.layout = layout;
    this.decoder = decoder;
    this.block = memory.block;
    this.whole = Buffer.from(memory.buffer, 0, memory.arenaOffset);
    this.odd = new Int32Array(memory.buffer, ODD, BATCH_ROWS_USUAL);
    this.functions = memory.kernel<ColumnFunctions>(code)!;
    this.functions.prepare(CONSTANTS);
    this.whole.set(layout.otherLines.filter.tables, FILTER);
  }

  get leavesMany(): boolean {
    return this.leftRows > 1 + this.found.count / BATCH_ROWS_MIN;
  }

  has(row: number): boolean {
    return this.#isLeft[row] === 0;
  }

  /** The first row in [start, end) that the columns do not have; `end` if there is none. */
  firstLeft(start: number, end: number): number {
    const index = this.leftRows === 0 ? -1 : this.#isLeft.subarray(start, end).indexOf(1);
    return index === -1 ? end : start + index;
  }

  leave(row: number): void {
    this.leftRows += 1 - this.#isLeft[row]!;
    this.#isLeft[row] = 1;
  }

  /** Starts on the rows that a kernel has found. Their cells are valid unless `leavesMany`. */
  enter(found: RowFinder): void {
    this.found = found;
    this.#lineTexts.enter(this.block, found.start, found.end);
    const { table, stride, count } = this.found;
    const block = this.block;
    const { filter } = this.layout.otherLines;
    const width = this.layout.names.length;
    if (this.leftRows > 0) this.#isLeft.fill(0);
    this.leftRows = 0;
    const place = [block.byteOffset, this.found.start, table.byteOffset, 4 * stride, count];
    const { quote } = this.layout.grammar;
    const odd = this.functions.findDoubtful(...place, width, quote, FILTER, ODD);
    for (let i = 0; i < odd && !this.leavesMany; i++) {
      const row = this.odd[i]!;
      const base = row * stride;
      const end = table[base + NEXT]!;
      const fields = table[base + FIELDS]!;
      const start = this.startOf(row, 0);
      const fits = fields === width || fitsWidth(block, start, end, fields, this.layout);
      const isData =
        fits &&
        (!filter.passes(block, start, end) || (fields === width && this.#isSurelyData(row, end)));
      if (isData) {
        // The columns that the row lacks get empty fields.
        for (let at = base + FIELD_ENDS + fields; at < base + stride; at++)
          table[at] = table[at - 1]! + 1;
        continue;
      }
      this.leave(row);
      table.fill(end, base + FIELD_ENDS + Math.max(1, fields & ~BROKEN), base + stride);
    }
  }

  /** A second look at a row that the filter passes, as it does all with the option `skip`. */
  #isSurelyData(row: number, next: number): boolean {
    const [{ block, layout }, texts] = [this, this.#lineTexts];
    const [start, firstEnd] = [this.startOf(row, 0), this.endOf(row, 0)];
    if (block[start] === MARK) return false;
    const first = isQuoted(block, start, firstEnd, layout.grammar)
      ? texts.quoted(start, firstEnd)
      : texts.plain(start, firstEnd);
    return !layout.otherLines.mayHaveKind(texts.raw(start, textEnd(block, start, next)), first);
  }

  /** Calls a kernel that reads this column, and returns its result. */
  call(
    kernel: (...numbers: number[]) => number,
    column: ReadColumn,
    tables: number,
    address: number,
  ): number {
    // An empty cell is odd, missing, or an empty text.
    const empty = column.kind === "text" ? 2 : Number(column.isOptional);
    return kernel(
      ...this.placeOf(column),
      this.found.count,
      tables,
      address,
      ODD,
      this.layout.grammar.quote,
      empty,
      // A long number may not stand for its text, as a decimal must.
      column.kind.startsWith("decimal") ? -1 : this.decimalOf(column),
      // These types round digits that they cannot hold.
      column.kind.startsWith("float") || column.kind === "date" ? 0 : 1,
    );
  }

  /** The first arguments of the kernels, by which they find the cells of a column. */
  placeOf({ field }: ReadColumn): number[] {
    const { table, stride } = this.found;
    const ends = table.byteOffset + 4 * (FIELD_ENDS + field);
    const nexts = field === 0 ? table.byteOffset + 4 * NEXT : ends + 4 * (stride - 1);
    const start = this.startOf(0, field);
    return [this.block.byteOffset, start, ends, nexts, Math.sign(field), 4 * stride];
  }

  decimalOf({ kind }: ReadColumn): number {
    return (kind.includes("int") ? undefined : this.layout.spelling.decimal)?.charCodeAt(0) ?? -1;
  }

  startOf(row: number, field: number): number {
    const { table, stride, start } = this.found;
    if (field > 0) return table[row * stride + FIELD_ENDS + field - 1]! + 1;
    return row === 0 ? start : table[(row - 1) * stride + NEXT]!;
  }

  endOf(row: number, field: number): number {
    return this.found.table[row * this.found.stride + FIELD_ENDS + field]!;
  }

  cell(column: ReadColumn, row: number): unknown {
    if (this.#isLeft[row] === 1) return BAD;
    const decoder = this.decoder;
    const end = this.endOf(row, column.field);
    const start = this.startOf(row, column.field);
    const short = this.#short.get(column)!;
    if (short.has(this.block, start, end)) return short.value;
    decoder.fault = undefined;
    const value = decoder.cell(column, this.block, start, end);
    if (decoder.fault !== undefined) return BAD;
    short.keep(value);
    return value;
  }
}
